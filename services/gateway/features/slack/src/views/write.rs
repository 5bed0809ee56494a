//! Stores a bot's view, and notifies the user's clients.

use content::payload::text;
use proto::v1::get_views_request::Which;
use proto::v1::write_view::Mode;
use proto::v1::{BotView, RefusalCode, WriteView, command, outcome};
use serde_json::Value;

use super::json;
use crate::actor::{Actor, retrying};
use crate::failure::Failure;
use frames::ServerFrame;
use frames::ids::UserId;
use gateway_core::convert;
use gateway_core::replicas::router::accepted;

pub(crate) const HASH_CONFLICT: &str = "hash_conflict";
pub(crate) const NOT_FOUND: &str = "not_found";

impl Actor {
    /// Opens, pushes or publishes a view. `target` has the user, the tab and the preconditions.
    pub(crate) async fn create_view(
        &self,
        mode: Mode,
        target: WriteView,
        view: &Value,
    ) -> Result<BotView, Failure> {
        let new = self.new_view(mode, &target);
        let id = new.id;
        let mut written = self.write_view(mode, target, new, view, None).await?;
        let which = match mode {
            Mode::Publish => Which::Home(written.user),
            Mode::Push => Which::Id(id),
            _ => return Ok(written),
        };
        // The state machine decides the position in the stack, and keeps a Home tab's first id.
        let mut found = retrying(|| self.views(which.clone()))
            .await?
            .views
            .into_iter();
        if let Some(stored) = found.find(|one| one.id == id || one.tab.is_none()) {
            (written.id, written.below) = (stored.id, stored.below);
        }
        Ok(written)
    }

    /// Opens the modal for a legacy dialog that was triggered in `room`.
    pub(crate) async fn open_dialog(
        &self,
        target: WriteView,
        room: u64,
        modal: &Value,
    ) -> Result<BotView, Failure> {
        let new = self.new_view(Mode::Open, &target);
        self.write_view(Mode::Open, target, new, modal, Some(room))
            .await
    }

    fn new_view(&self, mode: Mode, target: &WriteView) -> BotView {
        BotView {
            // JavaScript clients need an id below 2^53.
            id: (rand::random::<u64>() >> 12) + 1,
            bot: self.id.0,
            user: target.user,
            tab: (mode != Mode::Publish).then_some(target.tab),
            ..BotView::default()
        }
    }

    pub(crate) async fn update_view(
        &self,
        old: BotView,
        expected_hash: Option<u64>,
        view: &Value,
    ) -> Result<BotView, Failure> {
        let target = WriteView {
            user: old.user,
            expected_hash,
            ..WriteView::default()
        };
        self.write_view(Mode::Update, target, old, view, None).await
    }

    async fn write_view(
        &self,
        mode: Mode,
        target: WriteView,
        mut stored: BotView,
        view: &Value,
        dialog_room: Option<u64>,
    ) -> Result<BotView, Failure> {
        let kind = stored.tab.map_or("home", |_| "modal");
        // A bot that finds its view by the external id need not repeat the id in each update.
        let mut view = view.clone();
        if view.is_object() && view["external_id"].is_null() {
            view["external_id"] = stored.external_id.as_str().into();
        }
        stored.content = json::prepare(self, &view, kind, dialog_room).await?;
        stored.hash = rand::random();
        let command = WriteView {
            mode: mode.into(),
            id: stored.id,
            hash: stored.hash,
            content: stored.content.clone(),
            external_id: text(&view, "external_id"),
            ..target
        };
        let outcome = self.execute(command::Body::WriteView(command)).await?;
        if let Some(outcome::Result::Refusal(refusal)) = &outcome.result
            && let Some(failure) = failure_of(refusal)
        {
            return Err(failure);
        }
        accepted(outcome)?;
        let frame = ServerFrame::View {
            bot: self.id,
            tab: stored.tab,
        };
        if let Some(frame) = convert::serialise(&frame) {
            self.slack
                .presence
                .send_ephemeral(UserId(stored.user), &frame);
        }
        Ok(stored)
    }
}

fn failure_of(refusal: &proto::v1::Refusal) -> Option<Failure> {
    let word = match refusal.code() {
        RefusalCode::NotFound => NOT_FOUND,
        RefusalCode::FileOffset => HASH_CONFLICT,
        RefusalCode::NameTaken => "duplicate_external_id",
        RefusalCode::TooLarge => "push_limit_reached",
        RefusalCode::Forbidden => "not_enabled",
        // The code for any nonce that has been used.
        RefusalCode::PasswordChanged => {
            let remedy = "a trigger_id opens only one view: use views.update to change it";
            return Some(Failure::new("exchanged_trigger_id", remedy));
        }
        _ => return None,
    };
    Some(Failure::new(word, refusal.message.clone()))
}
