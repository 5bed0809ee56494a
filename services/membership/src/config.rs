//! The settings of the membership service.

use std::net::Ipv6Addr;
use std::path::PathBuf;

use ops::config::{ConfigErrors, Settings};

use crate::limits::{DELAY_MS_MAX, NAME_BYTES_MAX, REPLICAS_MAX, VOTERS_MIN};

ops::settings! {
    pub struct Options {
        /// Address to listen on, host:port.
        pub listen: String = "127.0.0.1:1051".to_owned(),
        /// Address to serve Prometheus metrics on, host:port. Metrics are off when empty.
        pub metrics: String = String::new(),
        /// Directory that stores the list of drained addresses and a cached copy of the cluster's
        /// initial configuration.
        pub data: PathBuf = PathBuf::from("./data/membership"),
        /// Cluster name. Replicas that belong to a cluster with a different name are rejected.
        pub cluster: String = "chatterbox".to_owned(),
        /// Directory containing ca.crt, tls.crt and tls.key for mutual TLS with the other services.
        /// Required unless `listen` is a loopback address.
        pub tls: PathBuf = PathBuf::new(),
        /// Allows listening on a network address without `tls`. Anyone who can connect then controls
        /// the cluster, so use it only in a service mesh or a similarly protected network.
        pub allow_plaintext: bool = false,
        /// Number of replicas that a new cluster starts with, 1 to 7. With 0, this service never
        /// creates a cluster, and learns the existing one from its replicas.
        #[range(0..=REPLICAS_MAX)]
        pub replicas: usize = 3,
        /// Heartbeat interval, in milliseconds. A voter that can reach all other voters skips
        /// every second heartbeat. Gateways use ten times this interval.
        #[range(50..=10_000)]
        pub heartbeat_ms: u32 = 500,
        /// How long a replica can go without heartbeats before it is suspected to be down, in
        /// milliseconds.
        pub suspect_after_ms: u64 = 1500,
        /// Target number of voters: 3, 5 or 7. Standbys are promoted to reach it. 0 keeps the
        /// current number.
        pub voters: usize = 0,
        /// Chooses the number of voters automatically: 3, 5 or 7, as many as the running replicas
        /// allow.
        pub voters_auto: bool = false,
        /// How long a voter can be unreachable before it is replaced, in milliseconds. It must be
        /// unreachable from both this service and a majority of the voters.
        pub replace_after_ms: u64 = 10_000,
        /// Minimum time between voter changes, in milliseconds.
        #[range(0..=DELAY_MS_MAX)]
        pub change_pause_ms: u64 = 60_000,
        /// Zone that the leader should be in. Leadership moves to a healthy voter there after
        /// `replace_after_ms`, at most once per `change_pause_ms`. Any voter can lead when empty.
        pub leader_zone: String = String::new(),
        /// Hosts whose replicas count as drained, so that standbys replace their voters. Write each
        /// host as in the replicas' advertised addresses, without the port.
        pub drained_hosts: Vec<String> = Vec::new(),
    }
}

impl Settings for Options {
    const PROGRAM: &'static str = "membership";
    const PREFIX: &'static str = "CHATTERBOX_MEMBERSHIP_";
    const ABOUT: &'static str =
        "Registers replicas, bootstraps the cluster and replaces dead voters.";

    /// One thread is enough, because the service handles only a few small messages per second.
    fn worker_threads(&self) -> Option<usize> {
        Some(1)
    }

    fn validate(&self, errors: &mut ConfigErrors) {
        errors.check(
            ops::net::host_and_port(&self.listen).is_some(),
            "listen",
            format!(
                "`{}` must be host:port, such as 127.0.0.1:1051",
                self.listen
            ),
        );
        let name = self.cluster.trim();
        errors.check(
            !name.is_empty() && name.len() <= NAME_BYTES_MAX,
            "cluster",
            format!("the name must have 1 to {NAME_BYTES_MAX} bytes"),
        );
        errors.check(
            !self.data.as_os_str().is_empty(),
            "data",
            "must name a directory",
        );
        if let Err(error) = proto::placement::check_zone(&self.leader_zone) {
            errors.check(false, "leader_zone", error);
        }
        for host in &self.drained_hosts {
            let name = proto::placement::host_name(host);
            errors.check(
                name.parse::<Ipv6Addr>().is_ok()
                    || ops::net::host_and_port(&format!("{name}:1")).is_some(),
                "drained_hosts",
                format!("`{host}` must be a host name or an IP address, without a port"),
            );
        }
        // A single lost heartbeat must not raise a suspicion.
        errors.check(
            self.suspect_after_ms >= 2 * u64::from(self.heartbeat_ms),
            "suspect_after_ms",
            format!(
                "{} must be at least twice heartbeat_ms",
                self.suspect_after_ms
            ),
        );
        // An even number of voters tolerates no more failures than the odd number below it.
        let is_useful = (VOTERS_MIN..=REPLICAS_MAX).contains(&self.voters) && self.voters % 2 == 1;
        errors.check(
            self.voters == 0 || is_useful,
            "voters",
            format!("{} must be 0, 3, 5 or 7", self.voters),
        );
        errors.check(
            self.voters == 0 || !self.voters_auto,
            "voters_auto",
            "cannot be combined with voters",
        );
        errors.check(
            (self.suspect_after_ms..=DELAY_MS_MAX).contains(&self.replace_after_ms),
            "replace_after_ms",
            format!(
                "{} must be between suspect_after_ms and {DELAY_MS_MAX}",
                self.replace_after_ms
            ),
        );
    }
}

impl Options {
    /// Rejects a certificate of another cluster at startup. Otherwise the other services would
    /// reject this service's connections later, without an obvious reason.
    ///
    /// # Errors
    /// If the certificate names another cluster than the setting.
    pub fn require_cluster(&self, tls: &tls::Mutual) -> anyhow::Result<()> {
        if let Some(identity) = tls.identity()
            && identity.cluster != self.cluster.trim()
        {
            anyhow::bail!(
                "the certificate in {} belongs to cluster {}, but the `cluster` setting is {}: \
                 issue a certificate for this cluster, or correct CHATTERBOX_MEMBERSHIP_CLUSTER",
                self.tls.display(),
                identity.cluster,
                self.cluster
            );
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use ops::config::{ConfigErrors, Settings};

    use super::Options;

    #[test]
    fn manual_is_up_to_date() -> std::io::Result<()> {
        ops::config::check_manual::<Options>()
    }

    #[test]
    fn accepts_the_defaults_and_reports_all_errors() {
        let mut errors = ConfigErrors::new("membership");
        Options::default().validate_all(&mut errors);
        assert!(errors.is_empty(), "{errors}");
        let wrong = Options {
            listen: "nonsense".to_owned(),
            cluster: " ".to_owned(),
            replicas: 8,
            heartbeat_ms: 1000,
            voters: 4,
            voters_auto: true,
            replace_after_ms: 1000,
            change_pause_ms: u64::MAX,
            leader_zone: "two words".to_owned(),
            drained_hosts: ["chat-1", "fd00::1", "[fd00::2]", "chat-2:1061"]
                .map(str::to_owned)
                .into(),
            ..Options::default()
        };
        wrong.validate_all(&mut errors);
        assert_eq!(errors.as_slice().len(), 10, "{errors}");
    }
}
