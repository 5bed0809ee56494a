//! One call of the Web API: its arguments, its token and its method.

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, RawQuery, State};
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::{IntoResponse as _, Response};
use proto::limits::BOT_METHOD_BYTES_MAX;
use proto::v1::record_bot::Step;
use serde_json::{Value, json};

use super::Slack;
use super::actor::{Actor, retrying};
use super::address::Addresses;
use super::arguments::Arguments;
use super::failure::Failure;
use super::methods::{self, Access, Call};
use super::oauth::exchange;
use super::scopes::{self, MISSING_SCOPE};
use super::warnings;
use frames::TokenScope;
use gateway_core::auth::{Identity, Token};

/// `GET` and `POST /slack/api/{method}`. A cookie counts for nothing here, so no website can cause a call.
pub(super) async fn call(
    State(slack): State<Slack>,
    Path(method): Path<String>,
    RawQuery(query): RawQuery,
    addresses: Addresses,
    headers: HeaderMap,
    body: Bytes,
) -> Result<Response, Failure> {
    let header = |name| headers.get(name).and_then(|value| value.to_str().ok());
    let content_type = header(header::CONTENT_TYPE).unwrap_or_default();
    let arguments = Arguments::read(&query.unwrap_or_default(), content_type, body).await?;
    if method == methods::TEST {
        return Ok(success(json!({})));
    }
    if method == exchange::METHOD {
        let answer = exchange::run(&slack, header(header::AUTHORIZATION), &arguments).await?;
        return Ok(([(header::CACHE_CONTROL, "no-store")], success(answer)).into_response());
    }
    let caller = identify(&slack, header(header::AUTHORIZATION), &arguments).await?;
    let may_write = caller.user.scope != Some(TokenScope::Read);
    let call = Call {
        actor: Actor::new(&slack, &caller.user),
        caller,
        arguments,
        addresses,
    };
    let mut response = match run(&method, &call, may_write).await {
        Ok(answer) => success(answer),
        Err(failure) => failure.into_response(),
    };
    // Permissions cost a read, so only the method with which bots check their token reports them.
    let granted = match method.as_str() {
        "auth.test" => call.actor.permissions().await?,
        _ => Vec::new(),
    };
    let headers = response.headers_mut();
    if let Ok(scopes) = HeaderValue::try_from(scopes::list(may_write, &granted)) {
        headers.insert("x-oauth-scopes", scopes);
    }
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(response)
}

async fn run(name: &str, call: &Call, may_write: bool) -> Result<Value, Failure> {
    let Some(method) = methods::ALL.iter().find(|method| method.name == name) else {
        let is_sign = |c: char| c.is_ascii_alphanumeric() || "._".contains(c);
        if name.len() <= BOT_METHOD_BYTES_MAX
            && name.chars().all(is_sign)
            && let Some(recorded) = call.actor.report(Step::UnknownMethod(name.to_owned()))
        {
            // Whoever reads the error finds the method on the admin page.
            drop(recorded.await);
        }
        let remedy =
            "Chatterbox does not support this method: see the manual for the supported methods";
        return Err(Failure::new("unknown_method", remedy));
    };
    if method.access != Access::Read && !may_write {
        return Err(Failure::new(
            MISSING_SCOPE,
            "this method needs a token with the write scope",
        ));
    }
    if method.access == Access::Bot {
        call.actor.require_bot()?;
    }
    if method.access != Access::Read {
        call.actor.take_turn().await?;
    }
    let mut answer = (method.run)(call).await?;
    warnings::add_for_ignored(&mut answer, name, call);
    Ok(answer)
}

async fn identify(
    slack: &Slack,
    authorization: Option<&str>,
    arguments: &Arguments,
) -> Result<Identity, Failure> {
    let bearer = authorization.and_then(|value| value.split_once(' '));
    let bearer = bearer.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
    let text = bearer.map_or_else(|| arguments.text("token"), |(_, token)| token.to_owned());
    if text.trim().is_empty() {
        let remedy = "send the token as Authorization: Bearer TOKEN";
        return Err(Failure::new("not_authed", remedy));
    }
    let found = match Token::parse(text.trim()) {
        Some(token) => retrying(|| slack.auth.identify(token.hash())).await?,
        None => None,
    };
    let found = found.filter(|caller| !caller.user.second_factor_missing);
    found.ok_or_else(|| {
        let remedy = "the token is invalid, expired or revoked: an admin can create a new \
            one under Bots and tokens";
        Failure::new("invalid_auth", remedy)
    })
}

fn success(mut answer: Value) -> Response {
    answer["ok"] = true.into();
    Json(answer).into_response()
}
