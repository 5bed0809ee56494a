//! Actions on the buttons, selects and fields of a bot's message.
//!
//! Must hold: a click counts only from a user who can read the message and write in its room, and the bot gets
//! only values that the message allows.

use axum::Json;
use axum::extract::{Path, State};
use content::body::lenient_json;
use proto::v1::read_messages_request::Which;
use proto::v1::{BotCall, BotReceipt, LinkedEvent};
use serde_json::json;

use super::actor::Actor;
use super::arguments::Arguments;
use super::calls::call_of;
use super::ephemeral::Proof;
use super::methods::assistant;
use super::responses::{Occasion, Responded};
use super::{Slack, ids, inputs, objects};
use frames::ErrorCode::NotFound;
use frames::ids::{RoomId, Seq, UserId};
use frames::{
    BlockAction, BlockActionAnswer, BlockOptionsAnswer, FindBlockOptions, Me, ProgramFailure,
    RoomSummary,
};
use gateway_blocks::{Control, Layout, interactive_message};
use gateway_core::errors::Error;
use gateway_shared::api::extract::{Caller, JsonBody, TrustedOrigin, WRITE};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::bots;
use gateway_shared::rooms::{room_id, writable};

pub fn routes() -> Routes<Slack> {
    api_routes! {
        tag "rooms";
        post "/api/v1/rooms/{room}/actions" => act,
            "createRoomAction", "Click a button or select an option in a bot's message",
            |op| op.fails(&[NotMember, RoomArchived]);
        post "/api/v1/rooms/{room}/options" => find_options,
            "findRoomOptions", "Ask a bot for the options of an external select in its message",
            |op| op.fails(&[NotMember, RoomArchived]);
    }
}

/// The message that was acted on.
struct Target {
    bot: u64,
    controls: Vec<Control>,
    /// Empty for an ephemeral message.
    ts: String,
    /// These three as in `BotCall`.
    seq: u64,
    ephemeral: String,
    thread: u64,
}

async fn act(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(room): Path<String>,
    JsonBody(request): JsonBody<BlockAction>,
) -> Result<Json<BlockActionAnswer>, Error> {
    let user = Actor::new(&slack, &caller.user);
    let room = writable(&slack.replicas, user.id, room_id(&room)?).await?;
    let target = Target::find(&user, room.id, request.seq, request.proof.as_deref()).await?;
    let control = inputs::control(&target.controls, &request.id)?;
    let (mut values, mut chosen) = (request.values, request.chosen);
    chosen.extend(request.option.map(|index| (request.id.clone(), index)));
    values.extend(
        chosen
            .into_iter()
            .map(|(id, index)| (id, vec![index.to_string()])),
    );
    if control.field.is_none() {
        // An action on a select must name its option, even the initial one.
        values.entry(request.id).or_default();
    }
    let state = inputs::state(&user, target.bot, &target.controls, &values).await?;
    let action = state.action(control)?;
    if assistant::is_prompt(&target.ephemeral) {
        return assistant::send_prompt(&user, room.id, target.thread, &action)
            .await
            .map(Json);
    }
    let Some((bot, mut call)) = target.call(&slack, &caller.user, &room).await? else {
        let failure = Some(ProgramFailure::Unreachable);
        return Ok(Json(BlockActionAnswer { failure }));
    };
    let legacy = interactive_message(&action);
    let is_legacy = legacy.is_some();
    let payload =
        legacy.unwrap_or_else(|| json!({"actions": [action], "state": {"values": state.values}}));
    (call.text, call.tab) = (payload.to_string(), request.tab);
    let mut occasion = Occasion::of(&call);
    occasion.ts = target.ts;
    occasion.replaces = is_legacy;
    let failure = match bot.call(call).await? {
        Ok(receipt) if is_legacy => apply_response(&bot, &occasion, &receipt).await.err(),
        other => other.err(),
    };
    Ok(Json(BlockActionAnswer { failure }))
}

/// A bot can acknowledge a legacy action with a message. Slack ignores such a message for `block_actions`.
async fn apply_response(
    bot: &Actor,
    occasion: &Occasion,
    receipt: &BotReceipt,
) -> Result<(), ProgramFailure> {
    if receipt.too_large {
        return Err(ProgramFailure::Unreadable);
    }
    let Ok(response) = lenient_json(&receipt.payload) else {
        return Ok(());
    };
    let applied = match occasion.respond(bot, &Arguments::of(response)).await {
        Ok(Responded::Privately(place, draft)) => bot.show(place, draft).await,
        other => other.map(drop),
    };
    match applied {
        Err(failure) if failure.word != "no_text" => {
            tracing::info!(bot = %bot.id, ?failure, "cannot show a bot's response to a click");
            Err(ProgramFailure::Unreadable)
        }
        _ => Ok(()),
    }
}

async fn find_options(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(room): Path<String>,
    JsonBody(request): JsonBody<FindBlockOptions>,
) -> Result<Json<BlockOptionsAnswer>, Error> {
    let user = Actor::new(&slack, &caller.user);
    let room = writable(&slack.replicas, user.id, room_id(&room)?).await?;
    let target = Target::find(&user, room.id, request.seq, request.proof.as_deref()).await?;
    let control = inputs::control(&target.controls, &request.id)?;
    let text = inputs::suggestion(control, &request.query)?.to_string();
    let response = match target.call(&slack, &caller.user, &room).await? {
        Some((bot, mut call)) => {
            (call.text, call.interaction) = (text, true);
            bot.call(call).await?
        }
        None => Err(ProgramFailure::Unreachable),
    };
    inputs::options(&user, target.bot, control, response)
        .await
        .map(Json)
}

impl Target {
    async fn find(
        user: &Actor,
        room: RoomId,
        seq: Option<Seq>,
        proof: Option<&str>,
    ) -> Result<Self, Error> {
        match (seq, proof) {
            (Some(seq), None) => stored(user, room, seq).await,
            (None, Some(proof)) => ephemeral(user, room, proof).await,
            _ => Err(Error::bad_request("use either seq or proof")),
        }
    }

    /// Returns the author of the message, if it is an active bot, and a call to it without a payload.
    async fn call(
        &self,
        slack: &Slack,
        user: &Me,
        room: &RoomSummary,
    ) -> Result<Option<(Actor, BotCall)>, Error> {
        let bots = bots::list(&slack.replicas, UserId(0)).await?;
        let Some(bot) = bots.into_iter().find(|bot| bot.bot == self.bot) else {
            return Ok(None);
        };
        let call = BotCall {
            seq: self.seq,
            ephemeral: self.ephemeral.clone(),
            thread: self.thread,
            ..call_of(slack, &bot, user, room)
        };
        Ok(Some((Actor::bot(slack, bot.bot, bot.name), call)))
    }
}

/// A message in its present state, if the user can read it.
pub(super) async fn read(user: &Actor, room: RoomId, seq: Seq) -> Result<LinkedEvent, Error> {
    let mut request = user.reading(room.0, Which::One(ids::by_seq(seq.0)));
    request.with_public_rooms = true;
    let mut found = user.slack.replicas.reads.query(request).await?;
    found
        .messages
        .pop()
        .ok_or_else(|| Error::no_such("message"))
}

async fn stored(user: &Actor, room: RoomId, seq: Seq) -> Result<Target, Error> {
    let found = read(user, room, seq).await?;
    let (event, message) = objects::parts(&found).ok_or_else(|| Error::no_such("message"))?;
    Ok(Target {
        bot: event.author,
        controls: Layout::of(&message.blocks).controls,
        ts: objects::ts(&found),
        seq: seq.0,
        ephemeral: String::new(),
        thread: message.reply_to,
    })
}

async fn ephemeral(user: &Actor, room: RoomId, proof: &str) -> Result<Target, Error> {
    let opened = user
        .slack
        .key()
        .await?
        .open::<Proof>(proof)
        .map(|(proof, _)| proof);
    let own = opened.filter(|proof| (proof.place.room, proof.place.user) == (room.0, user.id.0));
    let proof = own.ok_or_else(|| Error::new(NotFound, "proof: the message has expired"))?;
    Ok(Target {
        bot: proof.bot,
        controls: proof.controls,
        ts: String::new(),
        seq: 0,
        ephemeral: proof.place.id,
        thread: proof.place.thread,
    })
}
