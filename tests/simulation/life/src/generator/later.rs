//! Draws the commands for saved messages, reminders of messages and scheduled messages.

use proto::v1::command::Body;
use proto::v1::{
    ChangeScheduled, DeleteScheduled, MoveReminder, RemindOfMessage, SaveMessage, ScheduleMessage,
    SendScheduled, SendScheduledNow,
};

use crate::generator::draw::Draw;
use crate::team::GATEWAY;

impl Draw<'_> {
    pub(super) fn save_message(&mut self) -> (u64, Body) {
        let (message, saved) = (self.message(), self.chance(800));
        let (room, seq) = (message.room, message.seq);
        let body = Body::SaveMessage(SaveMessage { room, seq, saved });
        (self.member(room, |_| true), body)
    }

    pub(super) fn remind_of_message(&mut self) -> (u64, Body) {
        let message = self.message();
        let body = Body::RemindOfMessage(RemindOfMessage {
            at_ms: self.future(),
            text: self.text(),
            room: message.room,
            seq: message.seq,
        });
        (self.member(message.room, |_| true), body)
    }

    pub(super) fn move_reminder(&mut self) -> (u64, Body) {
        let ids: Vec<u64> = self.team.reminders.keys().copied().collect();
        let (reminder, at_ms) = (self.id(&ids), self.future());
        let owner = self
            .team
            .reminders
            .get(&reminder)
            .map_or(GATEWAY, |one| one.0);
        let body = Body::MoveReminder(MoveReminder { reminder, at_ms });
        (self.or_anybody(owner), body)
    }

    pub(super) fn schedule_message(&mut self) -> (u64, Body) {
        let message = self.message();
        let body = Body::ScheduleMessage(ScheduleMessage {
            room: message.room,
            body: self.text(),
            reply_to: if self.chance(500) { message.seq } else { 0 },
            at_ms: self.future(),
            token_hash: if self.chance(200) {
                self.secret().1
            } else {
                Vec::new()
            },
            blocks: if self.team.version >= 13 {
                self.blocks()
            } else {
                String::new()
            },
            ..ScheduleMessage::default()
        });
        (self.member(message.room, |_| true), body)
    }

    pub(super) fn change_scheduled(&mut self) -> (u64, Body) {
        let (user, id) = self.scheduled();
        let body = Body::ChangeScheduled(ChangeScheduled {
            id,
            at_ms: if self.chance(500) { self.future() } else { 0 },
            body: self.chance(500).then(|| self.text()),
            ..ChangeScheduled::default()
        });
        (self.or_anybody(user), body)
    }

    pub(super) fn delete_scheduled(&mut self) -> (u64, Body) {
        let (user, id) = self.scheduled();
        (
            self.or_anybody(user),
            Body::DeleteScheduled(DeleteScheduled { id }),
        )
    }

    pub(super) fn send_scheduled_now(&mut self) -> (u64, Body) {
        let (user, id) = self.scheduled();
        (
            self.or_anybody(user),
            Body::SendScheduledNow(SendScheduledNow { id, online: None }),
        )
    }

    pub(super) fn send_scheduled(&mut self) -> (u64, Body) {
        let (user, id) = self.scheduled();
        (
            self.or_anybody(GATEWAY),
            Body::SendScheduled(SendScheduled {
                user,
                id,
                online: None,
            }),
        )
    }

    /// Mostly so soon that it comes within a life.
    fn future(&mut self) -> u64 {
        let ahead_ms = self.random.pick(&[1, 1, 1000, 60_000]);
        self.near(self.now_ms.saturating_add(ahead_ms))
    }

    /// The author and the id of a scheduled message, if there is one.
    fn scheduled(&mut self) -> (u64, Vec<u8>) {
        let all: Vec<(u64, Vec<u8>)> = self.team.scheduled.keys().cloned().collect();
        self.one_of(&all).cloned().unwrap_or_default()
    }
}
