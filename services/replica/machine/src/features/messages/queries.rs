//! Answers the queries about the events of one room.

use proto::v1 as pb;
use proto::v1::get_history_request::Range;
use proto::v1::list_messages_request::Which;

use crate::features::messages::history::HistoryRange;
use crate::features::messages::message_states::Related;
use crate::limits::HISTORY_EVENTS_MAX;
use crate::model::error::QueryError;
use crate::model::ids::{RoomId, Seq};
use crate::shared::reader::{Caller, Reader};
use crate::shared::validation::{optional, page_limit};

/// The maximum number of events in a page for a user. A gateway may request [`HISTORY_EVENTS_MAX`].
const HISTORY_EVENTS_USER_MAX: usize = 200;

const _: () = assert!(
    HISTORY_EVENTS_USER_MAX <= HISTORY_EVENTS_MAX,
    "a page for a user fits the limit of the state machine"
);

fn events_max(caller: Caller) -> usize {
    match caller {
        Caller::Gateway => HISTORY_EVENTS_MAX,
        Caller::User(_) => HISTORY_EVENTS_USER_MAX,
    }
}

pub(crate) fn history(
    reader: &mut Reader,
    request: &pb::GetHistoryRequest,
) -> Result<pb::GetHistoryResponse, QueryError> {
    let caller = Caller::from_wire(request.user);
    let limit = page_limit(request.limit, events_max(caller))?;
    let range = match request.range {
        Some(Range::Before(seq)) => HistoryRange::Before(Seq(seq)),
        Some(Range::After(seq)) => HistoryRange::After(Seq(seq)),
        None => HistoryRange::Newest,
    };
    let room = RoomId(request.room);
    let view = if request.skip_replies {
        reader.history_without_replies(caller, room, range, limit)?
    } else {
        reader.history(caller, room, range, limit)?
    };
    let history = view.value?;
    Ok(pb::GetHistoryResponse {
        events: history.events,
        head: history.head.0,
        applied: view.applied.0,
    })
}

pub(crate) fn related(
    reader: &mut Reader,
    request: &pb::ListMessagesRequest,
) -> Result<pb::ListMessagesResponse, QueryError> {
    let caller = Caller::from_wire(request.user);
    let limit = page_limit(request.limit, events_max(caller))?;
    let after = Seq(request.after);
    let before = Seq(optional(request.before).unwrap_or(i64::MAX.cast_unsigned()));
    let which = match request.which {
        Some(Which::RepliesTo(seq)) => Related::Replies(Seq(seq), after),
        Some(Which::NewestRepliesTo(seq)) => Related::NewestReplies(Seq(seq), before),
        Some(Which::VersionsOf(seq)) => Related::Versions(Seq(seq), after),
        Some(Which::Pinned(true)) => Related::Pinned,
        Some(Which::WithFiles(true)) => Related::WithFiles(before),
        Some(Which::Pinned(false) | Which::WithFiles(false)) | None => {
            let why =
                "the `which` field is missing: specify replies, versions, pinned messages or files";
            return Err(QueryError::Invalid(why.to_owned()));
        }
    };
    let view = reader.related(caller, RoomId(request.room), which, limit)?;
    view.value?.ok_or(QueryError::NotFound("message"))
}
