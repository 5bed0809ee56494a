//! Converts requests of clients into commands for the log, and outcomes into frames.
//!
//! The HTTP routes that do the same as a frame call [`execute`], so both are validated and submitted alike.

use proto::v1::command::{self, Body};
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{
    AddMember, AddReaction, ArchiveRoom, CreateRoom, DeleteMessage, EditMessage, FollowThread,
    JoinRoom, LeaveRoom, MarkRead, MarkThreadRead, OpenDirectRoom, Outcome, PinMessage,
    RemoveMember, RemoveReaction, RenameRoom, SetRoomWishes, SetTopic, TakeAwayMessage,
    UnpinMessage,
};

use crate::convert;
use crate::errors::Error;
use crate::replicas::Replicas;
use crate::validate;
use crate::validate::post_command;
use frames::ids::{Cid, MsgNo, RoomId, Seq, Slot, UserId};
use frames::{ClientFrame, ServerFrame};

/// A request that becomes a command.
#[derive(Debug)]
pub(super) struct Request {
    pub(super) cid: Cid,
    pub(super) body: command::Body,
    /// Whether to report progress. This is set only for posting a message, which is also the only
    /// request that can be traced.
    pub(super) progress: bool,
    /// The trace context as the client sent it, not validated.
    pub(super) traceparent: Option<String>,
}

/// Submits the command of a request frame on the user's behalf, and waits for its outcome.
pub async fn execute(
    replicas: &Replicas,
    user: UserId,
    frame: ClientFrame,
) -> Result<Outcome, Error> {
    let request =
        from_frame(frame).ok_or_else(|| Error::internal("this frame is not a request"))?;
    let Request { cid, body, .. } = request.map_err(|(_, error)| error)?;
    replicas.router.execute(user, cid, body).await
}

/// Converts a frame. `None`: it is not a request. Errors go to the client with the `cid`.
pub(super) fn from_frame(frame: ClientFrame) -> Option<Result<Request, (Cid, Error)>> {
    let mut trace_context = None;
    let (cid, body) = match frame {
        ClientFrame::Send {
            cid,
            room,
            body,
            reply_to,
            also_in_room,
            traceparent,
            files,
        } => {
            trace_context = traceparent;
            (
                cid,
                post_command(room, body, reply_to, also_in_room, &files),
            )
        }
        ClientFrame::Edit {
            cid,
            room,
            seq,
            body,
        } => (cid, edit(room, seq, body)),
        ClientFrame::Delete { cid, room, seq } => {
            let (room, seq) = (room.0, seq.0);
            let body = Body::DeleteMessage(DeleteMessage { room, seq });
            (cid, Ok(body))
        }
        ClientFrame::RemoveMessage { cid, room, seq } => {
            let (room, seq) = (room.0, seq.0);
            let body = Body::TakeAwayMessage(TakeAwayMessage { room, seq });
            (cid, Ok(body))
        }
        ClientFrame::React {
            cid,
            room,
            seq,
            emoji,
            on,
        } => (cid, react(room, seq, emoji, on)),
        ClientFrame::Pin { cid, room, seq, on } => (cid, Ok(pin(room, seq, on))),
        ClientFrame::Read {
            cid,
            room,
            seq,
            unread,
        } => {
            let (room, seq) = (room.0, seq.0);
            (cid, Ok(Body::MarkRead(MarkRead { room, seq, unread })))
        }
        ClientFrame::Start { .. }
        | ClientFrame::Resume { .. }
        | ClientFrame::Ping { .. }
        | ClientFrame::Slots { .. }
        | ClientFrame::Typing { .. }
        | ClientFrame::HuddleHere { .. }
        | ClientFrame::HuddleLeave {}
        | ClientFrame::HuddleSignal { .. }
        | ClientFrame::Away { .. }
        | ClientFrame::Watch { .. }
        | ClientFrame::WatchChanges { .. }
        | ClientFrame::Focus { .. } => {
            return None;
        }
        frame => from_room_frame(frame)?,
    };
    Some(match body {
        Ok(body) => {
            let progress = matches!(body, command::Body::PostMessage(_));
            Ok(Request {
                cid,
                body,
                progress,
                traceparent: trace_context,
            })
        }
        Err(error) => Err((cid, error)),
    })
}

/// Converts the frames that change rooms, their members, and what a member follows in them.
fn from_room_frame(frame: ClientFrame) -> Option<(Cid, Result<Body, Error>)> {
    Some(match frame {
        ClientFrame::Create { cid, name, private } => {
            let name = validate::room_name(&name).map(str::to_owned);
            let body = name.map(|name| Body::CreateRoom(CreateRoom { name, private }));
            (cid, body)
        }
        ClientFrame::Direct { cid, people } => {
            let people = people.iter().map(|user| user.0).collect();
            (cid, Ok(Body::OpenDirectRoom(OpenDirectRoom { people })))
        }
        ClientFrame::Join { cid, room } => (cid, Ok(Body::JoinRoom(JoinRoom { room: room.0 }))),
        ClientFrame::Leave { cid, room } => (cid, Ok(Body::LeaveRoom(LeaveRoom { room: room.0 }))),
        ClientFrame::Invite { cid, room, user } => {
            let (room, user) = (room.0, user.0);
            (cid, Ok(Body::AddMember(AddMember { room, user })))
        }
        ClientFrame::Remove { cid, room, user } => {
            let (room, user) = (room.0, user.0);
            (cid, Ok(Body::RemoveMember(RemoveMember { room, user })))
        }
        ClientFrame::Rename { cid, room, name } => {
            let name = validate::room_name(&name).map(str::to_owned);
            let room = room.0;
            (
                cid,
                name.map(|name| Body::RenameRoom(RenameRoom { room, name })),
            )
        }
        ClientFrame::Topic { cid, room, topic } => {
            let room = room.0;
            (cid, Ok(Body::SetTopic(SetTopic { room, topic })))
        }
        ClientFrame::SetNotifications { cid, settings } => {
            let body = Body::SetRoomWishes(SetRoomWishes {
                room: settings.room.0,
                level: convert::level_to_wire(settings.level).into(),
                favourite: settings.favourite,
                muted_until_ms: settings.muted_until_ms,
            });
            (cid, Ok(body))
        }
        ClientFrame::ReadThread {
            cid,
            room,
            thread,
            seq,
            unread,
        } => {
            let (room, thread, seq) = (room.0, thread.0, seq.0);
            (
                cid,
                Ok(Body::MarkThreadRead(MarkThreadRead {
                    room,
                    thread,
                    seq,
                    unread,
                })),
            )
        }
        ClientFrame::Follow {
            cid,
            room,
            thread,
            on,
        } => {
            let (room, thread, following) = (room.0, thread.0, on);
            (
                cid,
                Ok(Body::FollowThread(FollowThread {
                    room,
                    thread,
                    following,
                })),
            )
        }
        ClientFrame::Archive {
            cid,
            room,
            archived,
        } => {
            let room = room.0;
            (cid, Ok(Body::ArchiveRoom(ArchiveRoom { room, archived })))
        }
        _ => return None,
    })
}

fn edit(room: RoomId, seq: Seq, body: String) -> Result<command::Body, Error> {
    // Only the state machine knows whether the message has files, which need no text.
    if !body.is_empty() {
        validate::body(&body)?;
    }
    let (room, seq) = (room.0, seq.0);
    Ok(command::Body::EditMessage(EditMessage {
        room,
        seq,
        body,
        online: None,
        blocks: String::new(),
    }))
}

fn pin(room: RoomId, seq: Seq, on: bool) -> command::Body {
    let (room, seq) = (room.0, seq.0);
    if on {
        command::Body::PinMessage(PinMessage { room, seq })
    } else {
        command::Body::UnpinMessage(UnpinMessage { room, seq })
    }
}

fn react(room: RoomId, seq: Seq, emoji: String, on: bool) -> Result<command::Body, Error> {
    validate::emoji(&emoji)?;
    let (room, seq) = (room.0, seq.0);
    Ok(if on {
        command::Body::AddReaction(AddReaction { room, seq, emoji })
    } else {
        command::Body::RemoveReaction(RemoveReaction { room, seq, emoji })
    })
}

pub(super) fn reply(cid: Cid, result: Result<Outcome, Error>) -> ServerFrame {
    let outcome = match result {
        Ok(outcome) => outcome,
        Err(error) => return error.frame(Some(cid)),
    };
    let (slot, dup) = (Slot(outcome.slot), outcome.duplicate);
    match outcome.result {
        Some(CommandResult::MessagePosted(posted)) => ServerFrame::Ack {
            cid,
            room: RoomId(posted.room),
            seq: Seq(posted.seq),
            msg_no: MsgNo(posted.msg_no),
            slot,
            ts: posted.timestamp_ms,
            dup,
        },
        Some(CommandResult::RoomChanged(changed)) => ServerFrame::Done {
            cid,
            room: RoomId(changed.room),
            slot,
            dup,
        },
        Some(CommandResult::Refusal(refusal)) => Error::from_refusal(&refusal).frame(Some(cid)),
        other => {
            // The cid belongs to a command that is not sent over sockets, such as a sign-up.
            tracing::warn!(%cid, ?other, "unexpected result type for a request");
            Error::reused_cid().frame(Some(cid))
        }
    }
}
