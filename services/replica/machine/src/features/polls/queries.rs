//! Reads the result of a poll, for users and for exports.

use std::fmt::Write as _;

use proto::marks;
use proto::v1::{GetPollRequest, GetPollResponse, Poll, PollVoters};
use rusqlite::Connection;

use crate::features::polls::rows::PollId;
use crate::limits;
use crate::model::error::{QueryError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, to_sql_saturating};
use crate::shared::authorization::readable_head;
use crate::shared::reader::{Caller, Reader};

impl Reader {
    /// A poll's result, with the requesting user's own vote.
    pub fn poll(&mut self, request: &GetPollRequest) -> Result<GetPollResponse, QueryError> {
        let user = UserId(request.user);
        let id = PollId {
            room: RoomId(request.room),
            seq: Seq(to_sql_saturating(request.seq).cast_unsigned()),
        };
        let limit = request.limit.min(limits::POLL_VOTERS_LISTED_MAX);
        let view = self.read(|connection| {
            let head = match readable_head(connection, Caller::User(user), id.room)? {
                Ok(head) => head,
                Err(refusal) => return Ok(Err(refusal)),
            };
            let Some(((_, poll), tally)) = id.definition(connection)?.zip(id.tally(connection)?)
            else {
                return Ok(Ok(None));
            };
            let voters = id.voters(connection, &poll, request.after, limit)?;
            Ok(Ok(Some(GetPollResponse {
                choices: id.choices(connection, &poll, user)?,
                voters: voters
                    .into_iter()
                    .map(|people| PollVoters { people })
                    .collect(),
                tally: Some(tally),
                head: head.0,
                ..GetPollResponse::default()
            })))
        })?;
        let found = view.value?.ok_or(QueryError::NotFound("poll"))?;
        Ok(GetPollResponse {
            applied: view.applied.0,
            ..found
        })
    }
}

/// The poll with its current result, as Markdown. No export format has polls, so exports use this as the message's
/// text. It lists as many voters of a named poll as fit into a message, so that it can be imported again.
pub(crate) fn result_text(
    connection: &Connection,
    id: PollId,
    poll: &Poll,
) -> Result<String, StorageError> {
    let tally = id.tally(connection)?.unwrap_or_default();
    let voters = id.voters(connection, poll, 0, limits::POLL_VOTERS_LISTED_MAX)?;
    let mut text = format!("📊 {}\n", poll.question);
    let line_bytes_max = (limits::MESSAGE_BYTES_MAX - text.len()) / poll.options.len().max(1);
    for (index, (option, count)) in poll.options.iter().zip(&tally.counts).enumerate() {
        let option = marks::inline_only(option);
        let mut line = format!("\n{}. {option}: **{count}**", index + 1);
        let mut unlisted = *count;
        for voter in voters.get(index).into_iter().flatten() {
            let entry = format!(" · {}", marks::literal(&voter.name));
            if line.len() + entry.len() + " · +4294967295".len() > line_bytes_max {
                break;
            }
            line.push_str(&entry);
            unlisted = unlisted.saturating_sub(1);
        }
        if !poll.anonymous && unlisted > 0 {
            let _ = write!(line, " · +{unlisted}");
        }
        text.push_str(&line);
    }
    Ok(text)
}
