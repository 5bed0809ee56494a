//! Messages of a bot that one user alone sees. They pass between gateways, and are stored nowhere.

use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::GetNotificationPreferencesRequest;
use serde::{Deserialize, Serialize};

use super::actor::Actor;
use super::draft::Draft;
use super::failure::Failure;
use super::ids::{self, Ts};
use crate::limits::{EPHEMERAL_VALIDITY, RELAYED_BYTES_MAX};
use frames::ids::{RoomId, Seq, UserId};
use frames::{AccountRole, Ephemeral, RoomKind, RoomSummary, ServerFrame};
use gateway_blocks::{Control, Layout};
use gateway_core::convert;
use gateway_shared::sealed::Content;

/// Where such a message is shown.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Place {
    /// It looks like a `ts`, because a bot gets it as one.
    pub(super) id: String,
    pub(super) room: u64,
    pub(super) user: u64,
    /// The `seq` of the thread; 0: in the room.
    pub(super) thread: u64,
}

/// What the page returns with a click, since no replica knows the message.
#[derive(Serialize, Deserialize)]
pub(super) struct Proof {
    pub(super) bot: u64,
    pub(super) place: Place,
    pub(super) controls: Vec<Control>,
}

impl Content for Proof {
    const PURPOSE: &'static str = "ephemeral message";
    const VALID_FOR: Duration = EPHEMERAL_VALIDITY;
}

impl Place {
    pub(super) fn new(room: u64, user: u64, thread: u64) -> Self {
        let id = Ts::new(now_ms(), rand::random()).to_string();
        Self {
            id,
            room,
            user,
            thread,
        }
    }
}

/// Enforces an announcement room for what is shown there without a command, which the state machine
/// would check.
pub(super) fn require_may_post(
    room: &RoomSummary,
    user: UserId,
    role: AccountRole,
    is_in_thread: bool,
) -> Result<(), Failure> {
    let is_allowed = room.about.allows_posting(user, role, is_in_thread);
    let remedy = "this is an announcement room: ask a moderator for permission to post";
    is_allowed
        .then_some(())
        .ok_or_else(|| Failure::new("restricted_action", remedy))
}

impl Actor {
    /// An empty draft removes the message at that place.
    pub(super) async fn ephemeral(&self, place: Place, draft: Draft) -> Result<Ephemeral, Failure> {
        let Layout {
            blocks, controls, ..
        } = Layout::of(&draft.blocks);
        let mut message = Ephemeral {
            id: place.id.clone(),
            room: RoomId(place.room),
            reply_to: (place.thread > 0).then_some(Seq(place.thread)),
            author: convert::person(self.id.0, self.name.clone()),
            body: draft.whole()?.body,
            blocks,
            proof: String::new(),
        };
        if !controls.is_empty() {
            let bot = self.id.0;
            message.proof = self.slack.key().await?.seal(&Proof {
                bot,
                place,
                controls,
            })?;
        }
        Ok(message)
    }

    /// An ephemeral message has no command, so the state machine cannot check this.
    async fn require_not_blocked_by(&self, user: u64) -> Result<(), Failure> {
        let request = GetNotificationPreferencesRequest { user };
        let blocked = self.slack.replicas.reads.query(request).await?.blocked;
        if blocked.contains(&self.id.0) {
            let remedy = "this person does not accept direct messages from you";
            return Err(Failure::new("restricted_action", remedy));
        }
        Ok(())
    }

    /// Shows it on the open pages of the user, if both are in the room and the bot may post there.
    pub(super) async fn show(&self, place: Place, draft: Draft) -> Result<(), Failure> {
        let (user, room) = (place.user, place.room);
        if !self.is_member(self.id.0, room).await? {
            return Err(Failure::new(
                "not_in_channel",
                "the bot must be in the channel",
            ));
        }
        if !self.is_member(user, room).await? {
            return Err(Failure::new(
                "user_not_in_channel",
                "the user must be in the channel",
            ));
        }
        let is_removal = draft.body.is_empty() && draft.blocks.is_empty();
        if !is_removal {
            let room = self.room(&ids::room(room)).await?;
            require_may_post(&room, self.id, AccountRole::Bot, place.thread > 0)?;
            if room.about.kind == RoomKind::Direct {
                self.require_not_blocked_by(user).await?;
            }
        }
        let message = self.ephemeral(place, draft).await?;
        let frame = convert::serialise(&ServerFrame::Ephemeral { message });
        let frame = frame
            .filter(|frame| frame.len() <= RELAYED_BYTES_MAX)
            .ok_or_else(|| {
                let remedy = format!(
                    "an ephemeral message can have at most {RELAYED_BYTES_MAX} bytes in total"
                );
                Failure::new("msg_too_long", remedy)
            })?;
        self.slack.presence.send_ephemeral(UserId(user), &frame);
        Ok(())
    }
}
