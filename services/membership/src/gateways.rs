//! Tracks the gateways and their last heartbeats. This module is pure: the caller passes the time.

use std::collections::BTreeMap;
use std::time::Duration;

use proto::health::GATEWAY_REPORT_MS_MAX;
use proto::v1;

use crate::detector::Uptime;
use crate::limits::{ABSENT_AFTER, GATEWAYS_MAX};

#[derive(Debug, Clone)]
struct Gateway {
    heartbeat: v1::GatewayHeartbeat,
    first_heartbeat: Uptime,
    last_heartbeat: Uptime,
}

impl Gateway {
    fn silence(&self, now: Uptime) -> Duration {
        now.saturating_sub(self.last_heartbeat)
    }

    fn info(&self, now: Uptime) -> v1::GatewayInfo {
        let heartbeat = self.heartbeat.clone();
        v1::GatewayInfo {
            name: heartbeat.name,
            address: heartbeat.address,
            connections: heartbeat.connections,
            health: heartbeat.health,
            last_heard_ms: u64::try_from(self.silence(now).as_millis()).unwrap_or(u64::MAX),
        }
    }
}

/// The known gateways, by name.
#[derive(Debug, Default)]
pub struct Gateways(BTreeMap<String, Gateway>);

impl Gateways {
    /// Records a heartbeat. If there are too many gateways, evicts the one that has been silent for longest.
    pub fn record(&mut self, heartbeat: v1::GatewayHeartbeat, now: Uptime) {
        let known = self.0.remove(&heartbeat.name);
        if self.0.len() >= GATEWAYS_MAX {
            let oldest = self.0.values().min_by_key(|one| one.last_heartbeat);
            let name = oldest.map(|one| one.heartbeat.name.clone());
            self.0.remove(&name.unwrap_or_default());
        }
        let gateway = Gateway {
            heartbeat,
            first_heartbeat: known.map_or(now, |known| known.first_heartbeat),
            last_heartbeat: now,
        };
        self.0.insert(gateway.heartbeat.name.clone(), gateway);
    }

    /// The gateways that have sent a heartbeat within `forget`.
    #[must_use]
    pub fn running(&self, forget: Duration, now: Uptime) -> Vec<v1::GatewayInfo> {
        let running = self.0.values().filter(|one| one.silence(now) < forget);
        running.map(|one| one.info(now)).collect()
    }

    /// The gateways that have crashed or are cut off. A silent gateway counts as replaced if a new
    /// gateway has started since, because Kubernetes gives each pod a new name.
    #[must_use]
    pub fn silent(&self, now: Uptime) -> Vec<v1::GatewayInfo> {
        let newest = self.0.values().map(|one| one.first_heartbeat).max();
        let silence = Duration::from_millis(GATEWAY_REPORT_MS_MAX)..ABSENT_AFTER;
        let is_missed = |one: &&Gateway| {
            one.heartbeat
                .health
                .as_ref()
                .is_some_and(|health| !health.stopping)
                && silence.contains(&one.silence(now))
                && newest <= Some(one.last_heartbeat)
        };
        self.0
            .values()
            .filter(is_missed)
            .map(|one| one.info(now))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(gateways: &mut Gateways, name: &str, stopping: bool, second: u64) {
        let heartbeat = v1::GatewayHeartbeat {
            name: name.to_owned(),
            health: Some(v1::GatewayHealth {
                stopping,
                ..Default::default()
            }),
            ..Default::default()
        };
        gateways.record(heartbeat, Duration::from_secs(second));
    }

    #[test]
    fn misses_a_gateway_until_it_returns_is_replaced_or_has_been_gone_for_long() {
        let mut gateways = Gateways::default();
        for name in ["crashed", "stopped", "restarted"] {
            record(&mut gateways, name, name == "stopped", 0);
        }
        let silent = |gateways: &Gateways, second| -> Vec<String> {
            let silent = gateways.silent(Duration::from_secs(second));
            silent.into_iter().map(|one| one.name).collect()
        };
        assert!(silent(&gateways, 5).is_empty());
        assert_eq!(silent(&gateways, 20), ["crashed", "restarted"]);
        record(&mut gateways, "restarted", false, 20);
        assert_eq!(silent(&gateways, 21), ["crashed"]);
        assert_eq!(silent(&gateways, ABSENT_AFTER.as_secs()), ["restarted"]);
        record(&mut gateways, "new", false, 22);
        assert!(silent(&gateways, 23).is_empty());
    }

    #[test]
    fn keeps_a_bounded_number_of_gateways() {
        let mut gateways = Gateways::default();
        for number in 0..2 * GATEWAYS_MAX as u64 {
            record(&mut gateways, &format!("g{number}"), false, number);
        }
        let now = Duration::from_secs(2 * GATEWAYS_MAX as u64);
        assert_eq!(gateways.running(Duration::MAX, now).len(), GATEWAYS_MAX);
        assert_eq!(gateways.running(Duration::from_secs(3), now).len(), 2);
    }
}
