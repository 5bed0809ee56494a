//! Decides when the HTTPS certificate is ordered and by which server, and records the outcome in the
//! roster.

use std::sync::Arc;
use std::time::Duration;

use cluster_client::local::roster;
use ops::clock::now_ms;
use proto::v1::{CertificateOrder, Roster};
use tokio::time::{Instant, timeout};

use super::order::{self, Failure};
use crate::servers::limits::{ACME_RETRY_MINUTES, SYNC_INTERVAL};
use crate::servers::shared::Shared;

pub(crate) async fn run(shared: Arc<Shared>) {
    let mut changes = shared.local.subscribe();
    // The wait after this server's last attempt, by a clock that cannot jump. Servers whose clocks
    // disagree would otherwise take turns without any pause.
    let mut not_before = Instant::now();
    loop {
        let _ = timeout(SYNC_INTERVAL, changes.changed()).await;
        let local = shared.local();
        let last = local.roster.order.clone().unwrap_or_default();
        // After a failure it is the next server's turn, because this one may be unable to reach the CA.
        let servers = shared.live_servers();
        let turn = servers.iter().cycle().nth(last.failures as usize);
        if !is_due(&local.roster, now_ms())
            || turn.is_none_or(|server| server.id != local.own)
            || (last.wait_ms > 0 && Instant::now() < not_before)
        {
            continue;
        }
        let settings = roster::settings(&local.roster);
        tracing::info!(domain = settings.domain, "ordering an HTTPS certificate");
        let outcome = Box::pin(order::run(&shared, &settings)).await;
        match &outcome {
            Ok(_) => tracing::info!(domain = settings.domain, "got an HTTPS certificate"),
            Err(Failure { reason, .. }) => {
                tracing::warn!(reason, "cannot get an HTTPS certificate, will retry");
            }
        }
        let wait = shared.update(|local| {
            // The operator may have corrected the settings during the attempt.
            let is_current = roster::settings(&local.roster).version == settings.version;
            is_current.then(|| record(&mut local.roster, outcome, now_ms()))
        });
        not_before = Instant::now() + wait.unwrap_or_default();
    }
}

fn is_due(roster: &Roster, now_ms: u64) -> bool {
    let last = roster.order.clone().unwrap_or_default();
    let validity = roster::certificate(roster).and_then(|one| tls::validity(&one.chain));
    let is_old = validity
        .is_none_or(|valid| now_ms >= valid.end - valid.end.saturating_sub(valid.start) / 3);
    // A time in the future comes from a wrong clock, and must not delay the renewal.
    let has_waited = now_ms.abs_diff(last.at_ms) >= last.wait_ms;
    !roster::settings(roster).domain.is_empty() && (is_old || last.requested) && has_waited
}

/// Returns the time until the next attempt may start.
fn record(
    roster: &mut Roster,
    outcome: Result<proto::v1::PublicCertificate, Failure>,
    now_ms: u64,
) -> Duration {
    let last = roster.order.take().unwrap_or_default();
    let mut order = CertificateOrder {
        version: last.version + 1,
        at_ms: now_ms,
        ..CertificateOrder::default()
    };
    let wait = match outcome {
        Ok(mut certificate) => {
            certificate.version = roster.certificate.as_ref().map_or(0, |one| one.version) + 1;
            roster.certificate = Some(certificate);
            // To a server whose clock is far ahead, every certificate looks old.
            lifetime(roster).unwrap_or_default() / 10
        }
        Err(failure) => {
            order.requested = last.requested;
            order.failures = last.failures.saturating_add(1);
            order.error = failure.reason;
            let step = ACME_RETRY_MINUTES.get(last.failures as usize);
            let minutes = step.or(ACME_RETRY_MINUTES.last()).copied();
            // Even a short-lived certificate gets ten attempts in the last third of its lifetime.
            let longest = lifetime(roster).map_or(Duration::MAX, |lifetime| lifetime / 30);
            let backoff = Duration::from_mins(minutes.unwrap_or_default()).min(longest);
            backoff.max(failure.retry_after.unwrap_or_default())
        }
    };
    order.wait_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX);
    roster.order = Some(order);
    wait
}

fn lifetime(roster: &Roster) -> Option<Duration> {
    let valid = tls::validity(&roster::certificate(roster)?.chain)?;
    Some(Duration::from_millis(valid.end.saturating_sub(valid.start)))
}

#[cfg(test)]
mod tests {
    use proto::v1::{PublicCertificate, SharedSettings};

    use super::*;

    const MINUTE_MS: u64 = 60_000;
    const DAY_MS: u64 = 24 * 60 * MINUTE_MS;
    const DOMAIN: &str = "chat.example.org";

    fn with_domain() -> Roster {
        Roster {
            settings: Some(SharedSettings {
                domain: DOMAIN.to_owned(),
                ..SharedSettings::default()
            }),
            ..Roster::default()
        }
    }

    fn certificate(from_ms: u64, days: u64) -> PublicCertificate {
        let time = |ms| (std::time::UNIX_EPOCH + Duration::from_millis(ms)).into();
        let mut params = rcgen::CertificateParams::default();
        (params.not_before, params.not_after) = (time(from_ms), time(from_ms + days * DAY_MS));
        let key = rcgen::KeyPair::generate().expect("a key");
        PublicCertificate {
            domain: DOMAIN.to_owned(),
            chain: params.self_signed(&key).expect("a certificate").pem(),
            ..PublicCertificate::default()
        }
    }

    fn failure(retry_after: Option<Duration>) -> Failure {
        let reason = "the CA is down".to_owned();
        Failure {
            reason,
            retry_after,
        }
    }

    #[test]
    fn fails_at_most_five_times_in_any_hour_and_obeys_retry_after() {
        let mut roster = with_domain();
        let mut attempts = Vec::new();
        for minute in 0..24 * 60 {
            if is_due(&roster, minute * MINUTE_MS) {
                record(&mut roster, Err(failure(None)), minute * MINUTE_MS);
                attempts.push(minute);
            }
        }
        assert_eq!(attempts, [0, 1, 6, 21, 66, 126, 306, 666, 1026, 1386]);
        let limited = failure(Some(Duration::from_hours(20)));
        record(&mut roster, Err(limited), 2 * DAY_MS);
        assert!(!is_due(&roster, 2 * DAY_MS + 19 * 60 * MINUTE_MS));
        assert!(is_due(&roster, 3 * DAY_MS));
    }

    #[test]
    fn no_certificate_expires_in_a_year_with_two_weeks_of_outage() {
        for days in [90, 64, 45] {
            let (mut roster, mut issued) = (with_domain(), 0);
            let outage = days * 2 / 3 * DAY_MS..(days * 2 / 3 + 14) * DAY_MS;
            for now in (0..365 * 24).map(|hour| hour * 60 * MINUTE_MS) {
                if is_due(&roster, now) && outage.contains(&now) {
                    record(&mut roster, Err(failure(None)), now);
                } else if is_due(&roster, now) {
                    record(&mut roster, Ok(certificate(now, days)), now);
                    issued += 1;
                }
                let chain = &roster::certificate(&roster).expect("a certificate").chain;
                assert!(tls::validity(chain).expect("dates").contains(&now));
            }
            assert!(issued <= 365 * 3 / 2 / days + 1, "{issued} of {days} days");
        }
    }

    #[test]
    fn a_wrong_clock_neither_floods_the_ca_nor_delays_the_renewal() {
        let (mut roster, ahead) = (with_domain(), 1000 * DAY_MS);
        record(&mut roster, Ok(certificate(0, 90)), ahead);
        assert!(!is_due(&roster, ahead + 8 * DAY_MS));
        assert!(!is_due(&roster, 59 * DAY_MS));
        assert!(is_due(&roster, 60 * DAY_MS));
    }
}
