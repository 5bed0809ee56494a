//! Starting and joining huddles. The participants use the WebSocket afterwards.

pub mod job;
mod turn;

use axum::Json;
use axum::extract::{Path, State};
use ops::clock::now_ms;
use proto::v1::{
    GetHuddleRequest, GetHuddleResponse, HuddleMode, JoinHuddle, ListSessionsRequest, command,
    outcome,
};

use crate::Chat;
use frames::ids::{RoomId, Seq, UserId};
use frames::{
    CheckHuddlePeers, ErrorCode, HuddleAnswer, HuddleJoined, HuddlePeer, IceServersAnswer, OnlyCid,
    RevokedHuddlePeers,
};
use gateway_core::errors::Error;
use gateway_core::limits::HUDDLE_PEOPLE_MAX;
use gateway_core::presence::huddles::peers;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, Caller, JsonBody, READ, TrustedOrigin, WRITE};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::rooms::room_id;

const CHECKED_PEERS_MAX: usize = 2 * HUDDLE_PEOPLE_MAX;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        get "/api/v1/rooms/{room}/huddle" => show, "getHuddle", "Get a room's running huddle and its participants",
            |op| op.fails(&[NotMember]);
        post "/api/v1/rooms/{room}/huddle" => join, "joinHuddle", "Start or join a room's huddle",
            |op| op.fails(&[NotMember, RoomArchived, HuddleFull, TurnMissing]);
        post "/api/v1/rooms/{room}/huddle/check" => check, "checkHuddlePeers",
            "Find the peers that have lost access to a huddle",
            |op| op.fails(&[NotMember]);
        get "/api/v1/huddles/ice-servers" => ice_servers, "getIceServers",
            "Get credentials for testing the TURN servers";
    }
}

async fn read(replicas: &Replicas, user: UserId, room: RoomId) -> Result<GetHuddleResponse, Error> {
    let (user, room) = (user.0, room.0);
    replicas.reads.query(GetHuddleRequest { user, room }).await
}

async fn show(
    State(chat): State<Chat>,
    Caller(caller): Caller<READ>,
    Path(room): Path<String>,
) -> Result<Json<HuddleAnswer>, Error> {
    let room = room_id(&room)?;
    let running = read(&chat.auth.replicas, caller.user.id, room)
        .await?
        .running;
    Ok(Json(HuddleAnswer {
        seq: running.map(|running| Seq(running.seq)),
        people: running
            .map(|_| chat.huddles.people(room))
            .unwrap_or_default(),
    }))
}

async fn join(
    State(chat): State<Chat>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(room): Path<String>,
    JsonBody(OnlyCid { cid }): JsonBody<OnlyCid>,
) -> Result<Json<HuddleJoined>, Error> {
    let (replicas, user, room) = (&chat.auth.replicas, caller.user.id, room_id(&room)?);
    let mut found = read(replicas, user, room).await?;
    let ice_servers = turn::ice_servers(&chat.auth.config, user, now_ms());
    let relay_only = found.mode() == HuddleMode::RelayOnly;
    if relay_only && ice_servers.iter().all(|server| server.credential.is_none()) {
        let message = "huddles are set to relay only, but there is no TURN server: an operator must set turn_urls";
        return Err(Error::new(ErrorCode::TurnMissing, message));
    }
    let others = chat
        .huddles
        .people(room)
        .into_iter()
        .filter(|one| one.id != user);
    if found.running.is_some() && others.count() >= HUDDLE_PEOPLE_MAX {
        let message = format!("a huddle can have at most {HUDDLE_PEOPLE_MAX} people");
        return Err(Error::new(ErrorCode::HuddleFull, message));
    }
    // Calling again or calling back must ring, instead of joining the empty huddle.
    if let Some(running) = found.running
        && let seq = Seq(running.seq)
        && let Some(empty) = chat.huddles.deserted_for(room, seq, running.caller == 0)
    {
        job::end(replicas, (room, seq), empty).await?;
        found.running = None;
    }
    if found.running.is_none() {
        chat.auth.user_limiter.count_huddle(user, room)?;
    }
    let seq = match found.running {
        // The log records only the start, and that someone answered.
        Some(running) if [0, user.0].contains(&running.caller) => running.seq,
        _ => {
            let body = command::Body::JoinHuddle(JoinHuddle { room: room.0 });
            match replicas.submit(user, cid, body).await? {
                outcome::Result::MessagePosted(posted) => posted.seq,
                outcome::Result::RoomChanged(_) => {
                    let running = read(replicas, user, room).await?.running;
                    let ended = || {
                        Error::overloaded("the huddle has just ended; try again with a new cid", 0)
                    };
                    running.ok_or_else(ended)?.seq
                }
                _ => return Err(Error::reused_cid()),
            }
        }
    };
    Ok(Json(HuddleJoined {
        seq: Seq(seq),
        peer: peers::new(&caller.token_hash),
        people_max: HUDDLE_PEOPLE_MAX as u32,
        ice_servers,
        relay_only,
    }))
}

async fn check(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(room): Path<String>,
    JsonBody(CheckHuddlePeers { people }): JsonBody<CheckHuddlePeers>,
) -> Result<Json<RevokedHuddlePeers>, Error> {
    if people.len() > CHECKED_PEERS_MAX {
        return Err(Error::bad_request(format!(
            "people: at most {CHECKED_PEERS_MAX}"
        )));
    }
    let room = room_id(&room)?;
    read(&replicas, caller.user.id, room).await?;
    let mut revoked = Vec::new();
    for person in people {
        match has_access(&replicas, room, &person).await {
            Ok(true) => {}
            Err(error) if error.is_temporary() => return Err(error),
            _ => revoked.push(person.peer),
        }
    }
    Ok(Json(RevokedHuddlePeers { revoked }))
}

async fn has_access(replicas: &Replicas, room: RoomId, person: &HuddlePeer) -> Result<bool, Error> {
    read(replicas, person.id, room).await?;
    let request = ListSessionsRequest { user: person.id.0 };
    let mut sessions = replicas.reads.query(request).await?.sessions.into_iter();
    Ok(sessions.any(|session| {
        (session.until_ms == 0 || session.until_ms > now_ms())
            && peers::belongs_to(&person.peer, &session.token_hash)
    }))
}

async fn ice_servers(
    State(chat): State<Chat>,
    Admin(admin): Admin,
) -> Result<Json<IceServersAnswer>, Error> {
    let ice_servers = turn::ice_servers(&chat.auth.config, admin.user.id, now_ms());
    Ok(Json(IceServersAnswer { ice_servers }))
}
