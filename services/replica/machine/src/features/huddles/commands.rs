//! Starts, joins and ends a huddle.

use proto::v1::{
    EndHuddle, Huddle, HuddleMode, JoinHuddle, MessageEvent, PostMessage, ReactionEvent, outcome,
    room_event,
};

use crate::features::huddles::rows;
use crate::features::settings;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{RoomId, Seq, UserId, to_sql_saturating};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::shared::holds::Keep;
use crate::storage::lookup;

/// For bots, exports and clients that cannot show huddles. It has no words, so it suits every language.
const TEXT: &str = "🎧";

impl Context<'_> {
    pub(crate) fn join_huddle(
        &mut self,
        user: UserId,
        cid: &[u8],
        command: JoinHuddle,
    ) -> Result<Answer, CommandError> {
        let room = self.permitted_room(user, command.room)?;
        if self.known_account(user)?.role == Role::Bot {
            return Err(CommandRefusal::HuddleWithBot.into());
        }
        if settings::rows::read(self.connection)?.huddles() == HuddleMode::Off {
            return Err(CommandRefusal::HuddlesOff.into());
        }
        let Some(running) = rows::running(self.connection, room)? else {
            return self.start_huddle(user, cid, room);
        };
        self.require_no_block(user, room)?;
        if running.caller != user.0 {
            rows::store(self.connection, room, Seq(running.seq), UserId(0))?;
        }
        Ok(Answer::room_changed(room))
    }

    fn start_huddle(
        &mut self,
        user: UserId,
        cid: &[u8],
        room: RoomId,
    ) -> Result<Answer, CommandError> {
        let post = PostMessage {
            room: room.0,
            body: TEXT.to_owned(),
            ..PostMessage::default()
        };
        let extra = MessageEvent {
            huddle: Some(Huddle::default()),
            ..MessageEvent::default()
        };
        let answer = self.append_message(user, cid, post, extra)?;
        if let outcome::Result::MessagePosted(posted) = &answer.result {
            rows::store(self.connection, room, Seq(posted.seq), user)?;
        }
        Ok(answer)
    }

    pub(crate) fn end_huddle(
        &mut self,
        author: UserId,
        command: EndHuddle,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let (room, seq) = (
            RoomId(to_sql_saturating(command.room).cast_unsigned()),
            Seq(command.seq),
        );
        let running = rows::running(self.connection, room)?;
        let Some(running) = running.filter(|running| running.seq == seq.0) else {
            return Ok(Answer::done());
        };
        rows::delete(self.connection, room)?;
        if rows::is_archived(self.connection, room)?.is_some()
            && let Some(started_ms) = lookup::huddle_start_ms(self.connection, room, seq)?
        {
            let huddle = Some(Huddle {
                ended_ms: started_ms.max(self.timestamp.0.saturating_sub(command.empty_ms)),
                answered: running.caller == 0,
            });
            self.rewrite_message(room, seq, Keep::Nothing, |message| message.huddle = huddle)?;
            // The documented event for a huddle's change is the removal of a reaction without an emoji.
            let ended = room_event::Kind::ReactionRemoved(ReactionEvent {
                target: seq.0,
                huddle,
                ..ReactionEvent::default()
            });
            let rev = self.emit_room_event(room, UserId(0), ended)?;
            self.set_rev(room, seq, rev)?;
        }
        Ok(Answer::done())
    }
}
