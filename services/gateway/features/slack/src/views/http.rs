//! The routes with which a client shows and uses a view.

use axum::Json;
use axum::extract::{Path, State};
use proto::v1::get_views_request::Which;
use serde_json::{Value, json};

use super::OpenView;
use super::json::{content, for_bot};
use crate::actor::Actor;
use crate::{Slack, ids, inputs};
use frames::{
    BlockActionAnswer, BlockOptionsAnswer, CloseView, LoadViewOptions, ModalQuery, SubmitView,
    ViewAction, ViewsAnswer,
};
use gateway_core::errors::Error;
use gateway_shared::api::extract::{Caller, JsonBody, Params, READ, TrustedOrigin, WRITE};
use gateway_shared::api::routes::{Routes, api_routes};

pub fn routes() -> Routes<Slack> {
    api_routes! {
        tag "workspace";
        get "/api/v1/views" => modal, "getViews", "Get the modal that is open in a tab";
        post "/api/v1/views/{id}/submit" => submit, "submitView", "Submit a modal's view";
        post "/api/v1/views/{id}/close" => close, "closeView", "Close a modal's view";
        post "/api/v1/views/{id}/actions" => act,
            "createViewAction", "Use an element in a modal or Home tab";
        post "/api/v1/views/{id}/options" => options,
            "loadViewOptions", "Ask the bot for the options of a select menu in a view";
    }
}

async fn modal(
    State(slack): State<Slack>,
    Caller(caller): Caller<READ>,
    Params(query): Params<ModalQuery>,
) -> Result<Json<ViewsAnswer>, Error> {
    let user = Actor::new(&slack, &caller.user);
    user.shown_views(Which::Tab(query.tab)).await.map(Json)
}

async fn submit(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<SubmitView>,
) -> Result<Json<ViewsAnswer>, Error> {
    let open = OpenView::find(&slack, &caller.user, &id).await?;
    open.submit(&caller.user, &request).await.map(Json)
}

async fn close(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<CloseView>,
) -> Result<Json<ViewsAnswer>, Error> {
    let open = OpenView::find(&slack, &caller.user, &id).await?;
    let tab = open.tab()?;
    let all = request.all || content(&open.view)["clear_on_close"] == true;
    open.use_modal(None, all).await?;
    let mut closed = open
        .stack
        .iter()
        .filter(|one| all || one.id == open.view.id);
    if let Some(view) = closed.find(|one| content(one)["notify_on_close"] == true) {
        let payload = json!({"type": "view_closed", "view": for_bot(view), "is_cleared": all});
        let (bot, call) = (open.bot.clone(), open.modal_call(tab, &payload).await?);
        // The user does not wait for the bot to close a modal.
        tokio::spawn(async move { bot.call(call).await });
    }
    open.user.shown_views(Which::Tab(tab)).await.map(Json)
}

async fn act(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ViewAction>,
) -> Result<Json<BlockActionAnswer>, Error> {
    let open = OpenView::find(&slack, &caller.user, &id).await?;
    let control = inputs::control(&open.layout.controls, &request.id)?;
    let state = inputs::state(
        &open.user,
        open.view.bot,
        &open.layout.controls,
        &request.values,
    )
    .await?;
    let action = state.action(control)?;
    let mut payload = open.with_view(json!({"type": "block_actions", "actions": [action]}));
    payload["view"]["state"]["values"] = state.values;
    let failure = open.bot.call(open.call(request.tab, &payload)).await?.err();
    Ok(Json(BlockActionAnswer { failure }))
}

async fn options(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<LoadViewOptions>,
) -> Result<Json<BlockOptionsAnswer>, Error> {
    let open = OpenView::find(&slack, &caller.user, &id).await?;
    let control = inputs::control(&open.layout.controls, &request.id)?;
    let payload = open.with_view(inputs::suggestion(control, &request.query)?);
    let response = open.bot.call(open.modal_call(0, &payload).await?).await?;
    let response = response.map(|receipt| open.modal_receipt(receipt));
    inputs::options(&open.user, open.view.bot, control, response)
        .await
        .map(Json)
}

impl OpenView {
    fn with_view(&self, mut payload: Value) -> Value {
        payload["container"] = json!({"type": "view", "view_id": ids::view(self.view.id)});
        payload["view"] = for_bot(&self.view);
        payload
    }
}
