//! Modals and Home tabs: docs/integrate/slack-views.md.
//!
//! Must hold: views are in the replicated state, so any gateway can continue a form. User input is only relayed to
//! the bot, and is never stored. A client gets a view's layout but never its JSON, which has `private_metadata`.

pub(crate) mod dialog;
pub mod http;
pub(crate) mod json;
mod submission;
pub(crate) mod trigger;
pub(crate) mod write;

use proto::v1::get_views_request::Which;
use proto::v1::{
    BotCall, BotView, GetViewsRequest, GetViewsResponse, UseModal, ViewSubmission, command,
};
use serde_json::Value;

use crate::Slack;
use crate::actor::Actor;
use crate::calls::interaction;
use frames::{Me, ViewsAnswer};
use gateway_blocks::Layout;
use gateway_core::errors::Error;
use gateway_core::replicas::router::accepted;
use gateway_shared::api::extract::path_id;

impl Actor {
    /// Asks the leader, because another gateway has usually just written the view.
    pub(crate) async fn views(&self, which: Which) -> Result<GetViewsResponse, Error> {
        let request = GetViewsRequest {
            user: self.id.0,
            which: Some(which),
        };
        let found = self.slack.replicas.reads.query_leader(request).await?;
        Ok(found.unwrap_or_default())
    }

    /// This user's own views, as a client gets them.
    pub(crate) async fn shown_views(&self, which: Which) -> Result<ViewsAnswer, Error> {
        let found = self.views(which).await?;
        let own = found.views.iter().filter(|view| view.user == self.id.0);
        Ok(ViewsAnswer {
            views: own
                .map(|view| json::for_client(view, &found.bot_name))
                .collect(),
            errors: std::collections::BTreeMap::new(),
            failure: None,
        })
    }
}

/// A view that its user is acting on.
pub(crate) struct OpenView {
    user: Actor,
    bot: Actor,
    /// As in `BotCall`.
    socket: u64,
    pub(crate) view: BotView,
    pub(crate) layout: Layout,
    /// Includes `view`.
    stack: Vec<BotView>,
}

impl OpenView {
    pub(crate) async fn find(slack: &Slack, user: &Me, id: &str) -> Result<Self, Error> {
        let (user, id) = (Actor::new(slack, user), path_id(id, "view")?);
        let found = user.views(Which::Id(id)).await?;
        let own = found
            .views
            .iter()
            .find(|view| (view.id, view.user) == (id, user.id.0));
        let view = own.ok_or_else(|| Error::no_such("view"))?.clone();
        Ok(Self {
            user,
            bot: Actor::bot(slack, view.bot, found.bot_name),
            socket: match found.has_request_url {
                true => slack.calls.courier,
                false => found.socket,
            },
            layout: Layout::of_payload(&json::content(&view)),
            view,
            stack: found.views,
        })
    }

    /// The browser tab of a modal.
    fn tab(&self) -> Result<u32, Error> {
        let error = || Error::bad_request("a Home tab cannot be submitted or closed");
        self.view.tab.ok_or_else(error)
    }

    /// Records a submission, or else closes the view.
    async fn use_modal(
        &self,
        submission: Option<ViewSubmission>,
        close_all: bool,
    ) -> Result<(), Error> {
        let command = UseModal {
            view: self.view.id,
            submission,
            close_all,
        };
        accepted(self.user.execute(command::Body::UseModal(command)).await?).map(drop)
    }

    fn call(&self, tab: u32, payload: &Value) -> BotCall {
        interaction(
            &self.bot,
            self.socket,
            &self.user,
            self.view.tab.unwrap_or(tab),
            payload,
        )
    }
}
