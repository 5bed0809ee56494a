//! Sends a modal's input to its bot, and applies the bot's `response_action`.
//!
//! Must hold: a retry never reaches the bot a second time. The call's id is derived from the client's `cid`, and the
//! log records the socket of the first attempt. A retry goes to that socket, which repeats the bot's response.
//! For example, the bot gets a submission through gateway A, A dies, and the bot reconnects to B. The new socket
//! would not recognise the retry, so the user is told that the bot did not respond.

use std::collections::BTreeMap;

use proto::v1::get_views_request::Which;
use proto::v1::write_view::Mode;
use proto::v1::{BotCall, BotView, ViewSubmission, WriteView};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::OpenView;
use super::json::{content, for_bot};
use super::write::{HASH_CONFLICT, NOT_FOUND};
use crate::failure::Failure;
use crate::inputs;
use frames::{ErrorCode, Me, ProgramFailure, SubmitView, ViewsAnswer};
use gateway_core::errors::Error;

/// What became of a submission.
enum Outcome {
    /// The bot accepted the input. Its `response_action` was applied, unless the view had changed or closed by then.
    Accepted,
    /// This attempt was not sent, because the view was closed, covered, updated or submitted again.
    Superseded,
    /// The gateway or the bot rejected the input. The error messages are by input id.
    Rejected(BTreeMap<String, String>),
    /// The bot did not respond, or its response is unusable.
    Failed(ProgramFailure),
}

impl OpenView {
    pub(super) async fn submit(
        &self,
        user: &Me,
        request: &SubmitView,
    ) -> Result<ViewsAnswer, Error> {
        let tab = self.tab()?;
        let outcome = self.deliver(user, request).await?;
        let mut answer = self.user.shown_views(Which::Tab(tab)).await?;
        match outcome {
            Outcome::Accepted | Outcome::Superseded => {}
            Outcome::Rejected(errors) => answer.errors = errors,
            Outcome::Failed(failure) => answer.failure = Some(failure),
        }
        Ok(answer)
    }

    async fn deliver(&self, user: &Me, request: &SubmitView) -> Result<Outcome, Error> {
        let digest = Sha256::digest(format!("{} {}", self.view.id, request.cid.0));
        let id = u64::from_be_bytes(std::array::from_fn(|index| digest[index]));
        let earlier = self.view.submission.filter(|earlier| earlier.call == id);
        let is_covered = self.stack.last().is_some_and(|top| top.id != self.view.id);
        if is_covered || earlier.is_some_and(|earlier| earlier.hash != self.view.hash) {
            return Ok(Outcome::Superseded);
        }
        if content(&self.view)["submit"].is_null() {
            return Err(Error::bad_request("this view has no submit button"));
        }
        let state = inputs::state(
            &self.user,
            self.view.bot,
            &self.layout.controls,
            &request.values,
        )
        .await?;
        if !state.errors.is_empty() {
            return Ok(Outcome::Rejected(state.errors));
        }
        let targets = self.postable(user, state.response_rooms).await?;
        let mut payload = json!({"type": "view_submission", "view": for_bot(&self.view), "response_urls": targets});
        payload["view"]["state"]["values"] = state.values;
        let call = self.modal_call(0, &payload).await?;

        let attempt = ViewSubmission {
            call: id,
            socket: self.socket,
            hash: self.view.hash,
        };
        self.use_modal(Some(attempt), false).await?;
        // A concurrent attempt may have been recorded first.
        let recorded = self
            .if_still_on_top()
            .await?
            .and_then(|view| view.submission);
        let Some(first) = recorded.filter(|first| first.call == id) else {
            return Ok(Outcome::Superseded);
        };
        let call = BotCall {
            id,
            socket: first.socket,
            ..call
        };
        match self.bot.call(call).await? {
            Ok(receipt) if receipt.too_large => Ok(Outcome::Failed(ProgramFailure::Unreadable)),
            Ok(receipt) => {
                let receipt = self.modal_receipt(receipt);
                let response: Value = serde_json::from_str(&receipt.payload).unwrap_or_default();
                self.apply(&response, first.hash).await
            }
            // The first attempt may have arrived.
            Err(_) if earlier.is_some() && first.socket != 0 => {
                Ok(Outcome::Failed(ProgramFailure::TimedOut))
            }
            Err(failure) => Ok(Outcome::Failed(failure)),
        }
    }

    /// The view's current state, unless it has been closed or covered.
    async fn if_still_on_top(&self) -> Result<Option<BotView>, Error> {
        let top = self.user.views(Which::Id(self.view.id)).await?.views.pop();
        Ok(top.filter(|top| top.id == self.view.id))
    }

    /// A `response_url` must not let a user post through the bot where the user cannot post.
    async fn postable(&self, user: &Me, targets: Vec<(u64, Value)>) -> Result<Vec<Value>, Error> {
        if targets.is_empty() {
            return Ok(Vec::new());
        }
        let mut rooms = self.user.rooms().await?;
        rooms.retain(|room| room.joined && room.about.allows_posting(user.id, user.role, false));
        let allowed = targets
            .into_iter()
            .filter(|(id, _)| rooms.iter().any(|room| room.id.0 == *id));
        Ok(allowed.map(|(_, target)| target).collect())
    }

    /// `hash`: that of the submitted view.
    async fn apply(&self, response: &Value, hash: u64) -> Result<Outcome, Error> {
        let view = &response["view"];
        let written = match response["response_action"].as_str().unwrap_or_default() {
            "errors" => return Ok(self.errors(&response["errors"])),
            action @ ("" | "clear") => {
                return match self.use_modal(None, action == "clear").await {
                    Err(error) if error.code != ErrorCode::NotFound => Err(error),
                    _ => Ok(Outcome::Accepted),
                };
            }
            // Bots often respond with "Please wait" and then call `views.update`. If that call overtakes
            // the response, the hash keeps the result from being overwritten.
            "update" => {
                self.bot
                    .update_view(self.view.clone(), Some(hash), view)
                    .await
            }
            "push" => {
                let Some(top) = self.if_still_on_top().await? else {
                    return Ok(Outcome::Accepted);
                };
                let target = WriteView {
                    user: top.user,
                    tab: self.tab()?,
                    expected_hash: Some(top.hash),
                    ..WriteView::default()
                };
                self.bot.create_view(Mode::Push, target, view).await
            }
            _ => Err(Failure::invalid(
                "response_action must be errors, update, push or clear",
            )),
        };
        match written {
            Err(failure) if failure.is_temporary() => Err(Error::overloaded(
                "the bot's response could not be stored; retry with the same cid",
                1000,
            )),
            Err(failure) if ![HASH_CONFLICT, NOT_FOUND].contains(&failure.word) => {
                tracing::info!(bot = %self.bot.id, ?failure, "cannot apply a bot's response to a submission");
                Ok(Outcome::Failed(ProgramFailure::Unreadable))
            }
            _ => Ok(Outcome::Accepted),
        }
    }

    /// Maps block ids to input ids. An error for any other block is shown for the whole form.
    fn errors(&self, by_block: &Value) -> Outcome {
        let mut errors = BTreeMap::new();
        for (block, message) in by_block.as_object().into_iter().flatten() {
            let mut controls = self.layout.controls.iter();
            let input = controls.find(|one| one.is_input() && one.block_id() == *block);
            let id = input.map(|input| input.id.clone()).unwrap_or_default();
            errors.extend(message.as_str().map(|text| (id, text.to_owned())));
        }
        if errors.is_empty() {
            Outcome::Failed(ProgramFailure::Unreadable)
        } else {
            Outcome::Rejected(errors)
        }
    }
}
