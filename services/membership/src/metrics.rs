//! Metrics of the membership service. docs/operate/monitoring.md explains the most important ones.

use ops::metrics::{Gauge, Registry, gauge};
use proto::v1::server::Role;

use crate::service::Service;

/// The registry, and a function that refreshes its gauges.
pub fn registry(service: Service) -> (Registry, impl Fn() + Send + Sync + 'static) {
    let mut registry = Registry::with_prefix("chatterbox_membership");
    let gauges: [Gauge; 7] = Default::default();
    let names = [
        ("formed", "Whether the cluster is bootstrapped: 1 or 0"),
        ("epoch", "Latest epoch reported by a replica"),
        ("voters", "Number of voters"),
        ("voters_suspected", "Voters without recent heartbeats"),
        (
            "voters_wished",
            "Target number of voters; 0 keeps the current number",
        ),
        ("standbys", "Standbys with recent heartbeats"),
        ("gateways", "Gateways with recent heartbeats"),
    ];
    for ((name, help), gauge) in names.into_iter().zip(&gauges) {
        registry.register(name, help, gauge.clone());
    }
    let refresh = move || {
        let servers = service.servers();
        let of = |role: Role| {
            let all = servers.servers.iter();
            all.filter(move |server| server.role() == role)
        };
        let voters = of(Role::Voter).count();
        let suspected = of(Role::Voter).filter(|server| server.suspected).count();
        let standbys = of(Role::Standby).filter(|server| !server.suspected).count();
        let values = [
            u64::from(servers.formed),
            servers.epoch,
            voters as u64,
            suspected as u64,
            u64::from(servers.wished),
            standbys as u64,
            servers.gateways.len() as u64,
        ];
        for (figure, value) in gauges.iter().zip(values) {
            figure.set(gauge(value));
        }
    };
    (registry, refresh)
}
