//! Draws polls, and the commands that vote in them and close them.

use proto::v1;
use proto::v1::command::Body;

use crate::generator::draw::Draw;
use crate::team::Message;

impl Draw<'_> {
    pub(super) fn poll(&mut self) -> v1::Poll {
        v1::Poll {
            question: self.text(),
            options: ["Yes", "No", "Maybe"].map(String::from).into(),
            multiple: self.chance(500),
            anonymous: self.chance(500),
            ends_ms: 0,
        }
    }

    pub(super) fn vote_in_poll(&mut self) -> (u64, Body) {
        let Message { room, seq, .. } = self.poll_message();
        // The fourth choice does not exist.
        let options = if self.odd() { 4 } else { 3 };
        let choices = (0..options).filter(|_| self.chance(400)).collect();
        let vote = v1::VoteInPoll { room, seq, choices };
        (self.member(room, |_| true), Body::VoteInPoll(vote))
    }

    pub(super) fn close_poll(&mut self) -> (u64, Body) {
        let Message {
            room, seq, author, ..
        } = self.poll_message();
        (
            self.or_anybody(author),
            Body::ClosePoll(v1::ClosePoll { room, seq }),
        )
    }

    /// A poll, or any message if there is none.
    fn poll_message(&mut self) -> Message {
        let messages = self.team.messages.iter();
        let polls: Vec<Message> = messages
            .filter(|message| message.is_poll)
            .copied()
            .collect();
        self.random
            .pick_any(&polls)
            .unwrap_or_else(|| self.message())
    }
}
