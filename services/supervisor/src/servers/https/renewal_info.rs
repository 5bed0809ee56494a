//! Asks the CA when to renew the certificate (ACME Renewal Information, RFC 9773). It names an early time before it
//! revokes a certificate. Without an answer, `renewal` keeps its own schedule.

use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use cluster_client::local::{roster, settings};
use instant_acme::Error;
use ops::clock::now_ms;
use proto::v1::Roster;
use tokio::time::sleep;

use super::order;
use crate::servers::limits::{RENEWAL_INFO_AGE_MAX, RENEWAL_INFO_AGE_MIN, SERVER_DOWN_AFTER};
use crate::servers::shared::Shared;
use crate::setup::request_certificate;

pub(crate) async fn follow(shared: Arc<Shared>) {
    // The certificate of the last check, and when to ask about it again.
    let mut next = (None, Instant::now());
    let mut failures = 0;
    loop {
        sleep(SERVER_DOWN_AFTER).await;
        let roster = shared.local().roster;
        let valid = roster::certificate(&roster).and_then(|one| tls::validity(&one.chain));
        // The RFC forbids questions about an expired certificate.
        let Some(valid) = valid.filter(|valid| now_ms() < valid.end && shared.is_first()) else {
            continue;
        };
        if next.0 == roster.certificate && Instant::now() < next.1 {
            continue;
        }
        let checked = Box::pin(check(&shared, &roster)).await;
        failures = if checked.is_ok() { 0 } else { failures + 1 };
        let after_failure = RENEWAL_INFO_AGE_MIN * (1 << failures.min(5));
        let wait = checked.as_ref().copied().unwrap_or(after_failure);
        shared.log_once("get the CA's renewal information", checked.map(drop));
        let lifetime = Duration::from_millis(valid.end.saturating_sub(valid.start));
        let wait = wait.clamp(RENEWAL_INFO_AGE_MIN, RENEWAL_INFO_AGE_MAX);
        next = (roster.certificate, Instant::now() + wait.min(lifetime / 30));
    }
}

/// Requests a new certificate if it is time. Returns how long the answer may be used.
async fn check(shared: &Shared, roster: &Roster) -> anyhow::Result<Duration> {
    let Some(id) = order::identifier(roster) else {
        return Ok(RENEWAL_INFO_AGE_MAX);
    };
    let (account, _) = order::connect(shared, &roster::settings(roster), &Arc::default()).await?;
    let (info, wait) = match account.renewal_info(&id).await {
        Err(Error::Unsupported(_)) => return Ok(RENEWAL_INFO_AGE_MAX),
        other => other?,
    };
    let window = [info.suggested_window.start, info.suggested_window.end];
    let [start, end] =
        window.map(|time| u64::try_from(time.unix_timestamp()).unwrap_or_default() * 1000);
    let due_ms = time_in(start..end, &id.serial).context("the CA's window is empty")?;
    let left = Duration::from_millis(due_ms.saturating_sub(now_ms()));
    shared.update(|local| {
        let last = local.roster.order.clone().unwrap_or_default();
        // A failing order keeps its pause.
        let is_idle =
            !last.requested && last.failures == 0 && local.roster.certificate == roster.certificate;
        if left.is_zero() && is_idle {
            tracing::info!(
                explanation = info.explanation_url,
                "the CA asks for a renewal"
            );
            request_certificate(&mut local.roster, true);
        }
    });
    Ok(if left.is_zero() {
        RENEWAL_INFO_AGE_MAX
    } else {
        wait.min(left)
    })
}

/// A random time that is the same on each server and at each check.
fn time_in(window: Range<u64>, serial: &str) -> Option<u64> {
    Some(window.start + settings::hash(serial).checked_rem(window.end.checked_sub(window.start)?)?)
}
