//! The metrics of the gateway. docs/operate/monitoring.md explains the important ones.

use std::sync::LazyLock;
use std::time::Duration;

use ops::metrics::{Counter, Family, Gauge, Histogram, Label, Registry, Unit, durations, gauge};
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{JobKind, Outcome};

use super::overload::{QUEUES, SETTINGS};
use crate::errors::Error;

const COMMITTED: Label = [("outcome", "committed")];
const DUPLICATE: Label = [("outcome", "duplicate")];
const REFUSED: Label = [("outcome", "refused")];
const FAILED: Label = [("outcome", "failed")];

/// Why the public port rejected a connection, a request or a socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// Above the setting `connections`.
    Full,
    /// Above the setting `connections_per_address`.
    Address,
    /// The TLS handshake failed or took too long.
    Handshake,
    /// The head of a request took too long.
    SlowHead,
    /// The body of a request took too long.
    SlowBody,
    /// The body of a request was too large.
    LargeBody,
    /// The client stopped reading an answer.
    Stalled,
    /// Too many frames on a socket.
    Frames,
    /// Too many requests from one address.
    Requests,
}

impl Rejection {
    const ALL: [Self; 9] = [
        Self::Full,
        Self::Address,
        Self::Handshake,
        Self::SlowHead,
        Self::SlowBody,
        Self::LargeBody,
        Self::Stalled,
        Self::Frames,
        Self::Requests,
    ];

    fn label(self) -> Label {
        let why = match self {
            Self::Full => "full",
            Self::Address => "address",
            Self::Handshake => "handshake",
            Self::SlowHead => "slow_head",
            Self::SlowBody => "slow_body",
            Self::LargeBody => "large_body",
            Self::Stalled => "stalled",
            Self::Frames => "frames",
            Self::Requests => "requests",
        };
        [("why", why)]
    }
}

/// The name of a job kind, for metrics and logs.
pub fn job_name(kind: JobKind) -> &'static str {
    match kind {
        JobKind::Unspecified => "unknown",
        JobKind::Push => "push",
        JobKind::Mail => "mail",
        JobKind::Webhook => "webhook",
        JobKind::Reminder => "reminder",
        JobKind::LinkPreview => "link_preview",
        JobKind::Directory => "directory",
        JobKind::Session => "session",
        JobKind::Retention => "retention",
        JobKind::Bot => "bot",
        JobKind::Huddle => "huddle",
    }
}

/// The metrics that are updated where their events happen.
#[derive(Debug)]
pub struct Metrics {
    requests: Family<Label, Histogram, fn() -> Histogram>,
    pub reads: Counter,
    pub(crate) queued_events: Counter,
    pub(crate) lagged_clients: Counter,
    pub(crate) closed_slow_clients: Counter,
    pub(crate) dropped_typing: Counter,
    pub wrong_passwords: Counter,
    pub(crate) limited_sign_ins: Counter,
    rejections: Family<Label, Counter>,
    pub(super) overloads: Family<Label, Counter>,
    limits: Family<Label, Counter>,
    notifications: Family<Label, Counter>,
    job_attempts: Family<[(&'static str, &'static str); 2], Counter>,
    waiting_jobs: Family<Label, Gauge>,
    pending_commands: Gauge,
}

pub static METRICS: LazyLock<Metrics> = LazyLock::new(|| Metrics {
    requests: Family::new_with_constructor(durations),
    reads: Counter::default(),
    queued_events: Counter::default(),
    lagged_clients: Counter::default(),
    closed_slow_clients: Counter::default(),
    dropped_typing: Counter::default(),
    wrong_passwords: Counter::default(),
    limited_sign_ins: Counter::default(),
    rejections: Family::default(),
    overloads: Family::default(),
    limits: Family::default(),
    notifications: Family::default(),
    job_attempts: Family::default(),
    waiting_jobs: Family::default(),
    pending_commands: Gauge::default(),
});

impl Metrics {
    /// Records a command's result, and the time since it arrived.
    pub(crate) fn request_finished(&self, result: &Result<Outcome, Error>, after: Duration) {
        let label = match result {
            Ok(outcome) if outcome.duplicate => &DUPLICATE,
            Ok(outcome) if matches!(outcome.result, Some(CommandResult::Refusal(_))) => &REFUSED,
            Ok(_) => &COMMITTED,
            Err(_) => &FAILED,
        };
        self.requests
            .get_or_create(label)
            .observe(after.as_secs_f64());
    }

    /// Counts a push notification. `what` is `sent`, `gone`, `refused` or `dropped`.
    pub fn notification(&self, what: &'static str) {
        self.notifications.get_or_create(&[("result", what)]).inc();
    }

    /// Counts a job attempt. `result` is `done`, `retried` or `given_up`.
    pub fn job_attempted(&self, kind: JobKind, result: &'static str) {
        let labels = [("kind", job_name(kind)), ("result", result)];
        self.job_attempts.get_or_create(&labels).inc();
    }

    pub fn set_waiting_jobs(&self, kind: JobKind, keys: usize) {
        let waiting = self.waiting_jobs.get_or_create(&[("kind", job_name(kind))]);
        waiting.set(gauge(keys as u64));
    }

    pub fn rejected(&self, why: Rejection) {
        self.rejections.get_or_create(&why.label()).inc();
    }

    pub(super) fn limited(&self, setting: &'static str) {
        debug_assert!(SETTINGS.contains(&setting));
        self.limits.get_or_create(&[("setting", setting)]).inc();
    }

    pub(crate) fn set_pending_commands(&self, commands: usize) {
        self.pending_commands.set(gauge(commands as u64));
    }
}

/// The state of the gateway at the moment when the metrics are read.
#[derive(Clone, Copy, Debug)]
pub struct Snapshot {
    pub sockets: u64,
    pub connections: u32,
    pub followed_slot: u64,
    pub ready: bool,
    pub quorum: bool,
    pub can_send: bool,
    pub replicas_tunnelled: u64,
    pub membership: bool,
    pub replicas_serving: u64,
}

/// Registers all metrics. The returned function updates those that come from a [`Snapshot`], and
/// must run before each read.
pub fn registry(
    snapshot: impl Fn() -> Snapshot + Send + Sync + 'static,
) -> (Registry, impl Fn() + Send + Sync + 'static) {
    let mut registry = Registry::with_prefix("chatterbox_gateway");
    register_counters(&mut registry);
    let (sockets, connections, followed_slot) = <(Gauge, Gauge, Gauge)>::default();
    let (ready, quorum, membership) = <(Gauge, Gauge, Gauge)>::default();
    let (can_send, replicas_serving, replicas_tunnelled) = <(Gauge, Gauge, Gauge)>::default();
    for (name, help, gauge) in [
        ("sockets", "Open WebSockets", &sockets),
        (
            "connections",
            "Open connections to the public port, including WebSockets",
            &connections,
        ),
        (
            "followed_slot",
            "Last log slot that this gateway has received",
            &followed_slot,
        ),
        ("ready", "1 if the gateway can serve requests", &ready),
        (
            "quorum",
            "1 if a leader can reach a majority of the replicas",
            &quorum,
        ),
        (
            "can_send",
            "1 if this gateway can get a command decided",
            &can_send,
        ),
        (
            "replicas_tunnelled",
            "Replicas that this gateway reaches only through another replica",
            &replicas_tunnelled,
        ),
        (
            "membership",
            "1 if the membership service is reachable",
            &membership,
        ),
        (
            "replicas_serving",
            "Replicas that serve reads",
            &replicas_serving,
        ),
    ] {
        registry.register(name, help, gauge.clone());
    }
    let refresh = move || {
        let now = snapshot();
        sockets.set(gauge(now.sockets));
        connections.set(i64::from(now.connections));
        followed_slot.set(gauge(now.followed_slot));
        ready.set(i64::from(now.ready));
        quorum.set(i64::from(now.quorum));
        can_send.set(i64::from(now.can_send));
        replicas_tunnelled.set(gauge(now.replicas_tunnelled));
        membership.set(i64::from(now.membership));
        replicas_serving.set(gauge(now.replicas_serving));
    };
    (registry, refresh)
}

fn register_counters(registry: &mut Registry) {
    let metrics = &*METRICS;
    // Export every series as 0 from the start. Prometheus sees no increase in a series that begins at 1.
    for why in Rejection::ALL {
        drop(metrics.rejections.get_or_create(&why.label()));
    }
    for queue in QUEUES {
        drop(metrics.overloads.get_or_create(&[("queue", queue)]));
    }
    for setting in SETTINGS {
        drop(metrics.limits.get_or_create(&[("setting", setting)]));
    }
    for result in ["sent", "gone", "refused", "dropped"] {
        drop(metrics.notifications.get_or_create(&[("result", result)]));
    }
    for kind in (1..).map_while(|number| JobKind::try_from(number).ok()) {
        metrics.set_waiting_jobs(kind, 0);
        for result in ["done", "retried", "given_up"] {
            let labels = [("kind", job_name(kind)), ("result", result)];
            drop(metrics.job_attempts.get_or_create(&labels));
        }
    }
    registry.register(
        "job_attempts",
        "Background job attempts, such as sending a push notification, email, webhook or reminder",
        metrics.job_attempts.clone(),
    );
    registry.register(
        "jobs_waiting",
        "Browsers, users or webhooks with a running or queued job",
        metrics.waiting_jobs.clone(),
    );
    registry.register(
        "notifications",
        "Push notifications, by result",
        metrics.notifications.clone(),
    );
    registry.register_with_unit(
        "request",
        "Time from receiving a request to sending its response",
        Unit::Seconds,
        metrics.requests.clone(),
    );
    registry.register(
        "pending_commands",
        "Commands submitted to the leader that are waiting for a result",
        metrics.pending_commands.clone(),
    );
    registry.register(
        "overloaded",
        "Requests and WebSockets told to retry because a queue was full",
        metrics.overloads.clone(),
    );
    registry.register(
        "limited",
        "Connections, requests and WebSockets rejected by a configured limit",
        metrics.limits.clone(),
    );
    registry.register(
        "refused",
        "Connections, requests and WebSockets rejected at the public port",
        metrics.rejections.clone(),
    );
    for (name, help, counter) in [
        ("reads", "Queries sent to replicas", &metrics.reads),
        (
            "fan_out_events",
            "Events queued for delivery over WebSockets",
            &metrics.queued_events,
        ),
        (
            "lagged_sockets",
            "Times that a client read too slowly and missed events",
            &metrics.lagged_clients,
        ),
        (
            "closed_slow_sockets",
            "WebSockets closed because the client did not read its responses",
            &metrics.closed_slow_clients,
        ),
        (
            "ephemeral_dropped",
            "Typing notifications dropped because a client's queue was full",
            &metrics.dropped_typing,
        ),
        (
            "wrong_passwords",
            "Sign-ins with a wrong name or password",
            &metrics.wrong_passwords,
        ),
        (
            "sign_ins_limited",
            "Sign-ins rejected by a rate limit",
            &metrics.limited_sign_ins,
        ),
    ] {
        registry.register(name, help, counter.clone());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_requests_by_outcome() {
        let outcome = |duplicate| Outcome {
            duplicate,
            ..Outcome::default()
        };
        METRICS.request_finished(&Ok(outcome(false)), Duration::from_millis(3));
        METRICS.request_finished(&Ok(outcome(true)), Duration::from_millis(3));
        METRICS.request_finished(&Err(Error::internal("test")), Duration::from_millis(3));
        let mut registry = Registry::default();
        register_counters(&mut registry);
        let mut text = String::new();
        ops::metrics::encode(&mut text, &registry).expect("encoding must succeed");
        for outcome in ["committed", "duplicate", "failed"] {
            let wanted = format!("request_seconds_count{{outcome=\"{outcome}\"}}");
            assert!(text.contains(&wanted), "{wanted} is missing in {text}");
        }
    }
}
