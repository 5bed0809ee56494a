//! Creating polls, voting and reading their results.

use std::fmt::Write as _;

use axum::Json;
use axum::extract::{Path, State};
use proto::limits::POLL_VOTERS_LISTED_MAX;
use proto::marks;
use proto::v1::{self, GetPollRequest, command};
use serde::Deserialize;

use crate::Chat;
use crate::messages::{message_id, posted};
use frames::ids::{Cid, Slot, UserId};
use frames::{NewPoll, OnlyCid, PollResult, PollVote, Posted};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::router::accepted;
use gateway_core::validate;
use gateway_shared::api::extract::{Caller, JsonBody, Limit, Params, READ, TrustedOrigin, WRITE};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::rooms::room_id;

/// Enough voters to show beside an option.
const VOTERS_LISTED_DEFAULT: u32 = 10;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        post "/api/v1/rooms/{room}/polls" => create, "createPoll", "Post a poll",
            |op| op.fails(&[NotMember, RoomArchived]);
        get "/api/v1/rooms/{room}/messages/{seq}/poll" => result, "getPoll",
            "Get a poll's result and your own vote",
            |op| op.fails(&[NotMember]);
        put "/api/v1/rooms/{room}/messages/{seq}/poll/vote" => vote, "voteInPoll",
            "Cast, change or withdraw your vote",
            |op| op.fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/messages/{seq}/poll/close" => close, "closePoll",
            "End a poll now",
            |op| op.fails(&[NotMember, RoomArchived]);
    }
}

async fn create(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(room): Path<String>,
    JsonBody(new): JsonBody<NewPoll>,
) -> Result<Created<Posted>, Error> {
    validate::also_in_room(new.also_in_room, new.reply_to)?;
    let poll = v1::Poll {
        question: new.question.trim().to_owned(),
        options: new
            .options
            .iter()
            .map(|option| option.trim().to_owned())
            .collect(),
        multiple: new.multiple,
        anonymous: new.anonymous,
        // In the command, 0 means that the poll has no end. In a request, it is a time in the past.
        ends_ms: new.ends_ms.map_or(0, |ends_ms| ends_ms.max(1)),
    };
    let body = command::Body::PostMessage(v1::PostMessage {
        room: room_id(&room)?.0,
        body: as_text(&poll),
        reply_to: new.reply_to.map_or(0, |seq| seq.0),
        also_in_room: new.also_in_room,
        poll: Some(Box::new(poll)),
        ..v1::PostMessage::default()
    });
    posted(
        replicas
            .router
            .execute(caller.user.id, new.cid, body)
            .await?,
    )
}

/// The message text for search, notifications, bots and clients that cannot show polls. It has no words of its own,
/// so it suits every language.
fn as_text(poll: &v1::Poll) -> String {
    let mut text = format!("📊 {}\n", poll.question);
    for (number, option) in (1..).zip(&poll.options) {
        let _ = write!(text, "\n{number}. {}", marks::inline_only(option));
    }
    text
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct VotersQuery {
    /// Lists only voters with a higher id.
    after: Option<UserId>,
    /// The number of voters to list for each option.
    limit: Limit<VOTERS_LISTED_DEFAULT, POLL_VOTERS_LISTED_MAX>,
    /// The highest slot that the client has seen from any gateway. The response is at least this
    /// recent.
    min_slot: Slot,
}

async fn result(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path(path): Path<(String, String)>,
    Params(query): Params<VotersQuery>,
) -> Result<Json<PollResult>, Error> {
    let request = GetPollRequest {
        after: query.after.map_or(0, |user| user.0),
        limit: query.limit.get()?,
        ..result_request(caller.user.id, &path)?
    };
    Ok(Json(
        replicas
            .reads
            .query_at(query.min_slot, request)
            .await?
            .into(),
    ))
}

async fn vote(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(path): Path<(String, String)>,
    JsonBody(PollVote { cid, choices }): JsonBody<PollVote>,
) -> Result<Json<PollResult>, Error> {
    let request @ GetPollRequest { room, seq, .. } = result_request(caller.user.id, &path)?;
    let body = command::Body::VoteInPoll(v1::VoteInPoll { room, seq, choices });
    submit_and_read(&replicas, cid, body, request).await
}

async fn close(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(path): Path<(String, String)>,
    JsonBody(OnlyCid { cid }): JsonBody<OnlyCid>,
) -> Result<Json<PollResult>, Error> {
    let request @ GetPollRequest { room, seq, .. } = result_request(caller.user.id, &path)?;
    let body = command::Body::ClosePoll(v1::ClosePoll { room, seq });
    submit_and_read(&replicas, cid, body, request).await
}

fn result_request(user: UserId, path: &(String, String)) -> Result<GetPollRequest, Error> {
    let (room, seq) = message_id(path)?;
    Ok(GetPollRequest {
        user: user.0,
        room: room.0,
        seq: seq.0,
        after: 0,
        limit: VOTERS_LISTED_DEFAULT,
    })
}

/// Submits a change to a poll, and returns a result that includes it.
async fn submit_and_read(
    replicas: &Replicas,
    cid: Cid,
    body: command::Body,
    request: GetPollRequest,
) -> Result<Json<PollResult>, Error> {
    let outcome = replicas
        .router
        .execute(UserId(request.user), cid, body)
        .await?;
    let slot = Slot(outcome.slot);
    accepted(outcome)?;
    Ok(Json(replicas.reads.query_at(slot, request).await?.into()))
}
