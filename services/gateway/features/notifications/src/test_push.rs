//! Sends a test notification to the caller's browser, and reports how far it got.

use axum::Json;
use axum::extract::State;
use ops::clock::now_ms;
use tokio::time::timeout;

use crate::limits::{PUSH_TEST_PAUSE, PUSH_TEST_TIMEOUT, PUSH_TTL};
use crate::preferences::{read_with_key, subscription_of};
use crate::push::{self, Answer, Push};
use crate::{Notifications, app_url, payload, schedule};
use frames::{TestPushAnswer, TestPushResult};
use gateway_core::errors::Error;
use gateway_core::state::SharedState as _;
use gateway_shared::api::extract::{Admin, Caller, TrustedOrigin};
use gateway_shared::i18n::Language;

pub(super) async fn send(
    State(state): State<Notifications>,
    _: TrustedOrigin,
    Caller(caller): Caller,
) -> Result<Json<TestPushAnswer>, Error> {
    let mut found = read_with_key(&state.auth.replicas, caller.user.id).await?;
    let preferences = found.preferences.take().unwrap_or_default();
    let quiet = schedule::is_quiet(&preferences, now_ms());
    let answer = |result, error| {
        Ok(Json(TestPushAnswer {
            result,
            quiet,
            error,
        }))
    };
    let Some(outgoing) = state.senders.outgoing.clone() else {
        return answer(TestPushResult::Unreachable, None);
    };
    let Some(to) = subscription_of(&found, &caller) else {
        return answer(TestPushResult::NotSubscribed, None);
    };
    if !state.tested.try_start(caller.user.id, PUSH_TEST_PAUSE) {
        let message = "a test notification was just sent: try again in a few seconds";
        return Err(Error::rate_limited(
            message,
            PUSH_TEST_PAUSE.as_millis() as u32,
        ));
    }
    let push = Push::new(outgoing, &found.private_key, push::contact(state.config()));
    let push = push.ok_or_else(|| Error::internal("the cluster key is corrupt"))?;
    let message = payload::test_message(Language::of(&preferences.language), app_url::of(to));
    let sending = push.send(to, &message, "test", true, PUSH_TTL);
    let sent = timeout(PUSH_TEST_TIMEOUT, sending).await;
    let (result, error) = match sent {
        Ok(Answer::Accepted) => return answer(TestPushResult::Sent, None),
        Ok(Answer::Gone) => return answer(TestPushResult::Expired, None),
        Ok(Answer::Refused(error)) => (TestPushResult::Rejected, error),
        Ok(Answer::Later(error, _)) => (TestPushResult::Unreachable, error),
        Err(_) => (
            TestPushResult::Unreachable,
            "The push service did not respond in time.".to_owned(),
        ),
    };
    // The caller chose the endpoint, and the error can describe the gateway's network.
    let is_admin = Admin::check(&state.auth, caller).await.is_ok();
    answer(result, is_admin.then_some(error))
}
