//! The settings of a replica.

use std::path::PathBuf;

use bucket::Bucket;
use ops::config::{ConfigErrors, Settings};

use crate::limits;
use crate::peers::Transport;

ops::settings! {
    pub struct Options {
        /// Address to listen on, host:port.
        pub listen: String = "127.0.0.1:1061".to_owned(),
        /// Address that other services use to reach this replica, host:port. Defaults to `listen`
        /// when empty.
        pub advertise: String = String::new(),
        /// Name of the zone that this replica runs in, such as a data centre or an availability
        /// zone. Voters are spread over zones. When empty, the host counts as a zone of its own.
        pub zone: String = String::new(),
        /// Data directory for log.db and state.db, created if necessary. Each replica needs its own
        /// directory.
        pub data: PathBuf = PathBuf::from("data/replica"),
        /// URL of the membership service, http://host:port.
        pub membership: String = "http://127.0.0.1:1051".to_owned(),
        /// Expected cluster name. A data directory from a different cluster is rejected. Any name
        /// is accepted when empty.
        pub cluster: String = String::new(),
        /// Directory containing ca.crt, tls.crt and tls.key for mutual TLS with the other services.
        /// Required unless `listen` is a loopback address.
        pub tls: PathBuf = PathBuf::new(),
        /// Allows listening on a network address without `tls`. Anyone who can connect then controls
        /// the cluster, so use it only in a service mesh or a similarly protected network.
        pub allow_plaintext: bool = false,
        /// Uses gRPC instead of the direct protocol to send to other replicas. Turn this on if a
        /// proxy between the replicas only passes gRPC.
        pub grpc_peers: bool = false,
        /// Number of worker threads. 0 means one thread per two cores, with a minimum of 1 and a
        /// maximum of 4.
        #[range(0..=64)]
        pub worker_threads: usize = 0,
        /// Number of database connections for reads. Search uses two additional connections.
        #[range(1..=limits::READERS_MAX)]
        pub readers: usize = 2,
        /// Amount of committed log to keep so that lagging replicas can catch up, in MiB. A replica
        /// that falls further behind needs a snapshot.
        #[range(1..=limits::KEEP_LOG_MIB_MAX)]
        pub keep_log_mib: u64 = 64,
        /// Stores uploaded files in S3-compatible storage instead of on the replicas' disks. Use
        /// the same s3://BUCKET/FOLDER for all replicas. Credentials, region and endpoint come from
        /// the standard AWS environment variables.
        pub file_storage: String = String::new(),
        /// How long a voter delays its shutdown while the quorum depends on it, in seconds. 0 stops
        /// immediately. Your service manager's stop timeout must be longer than this.
        #[range(0..=3600)]
        pub stop_wait_seconds: u64 = 0,
        /// Address to serve Prometheus metrics on, host:port. Metrics are off when empty.
        pub metrics: String = String::new(),
        /// Lets admins kill, pause and isolate this replica from the web app. Not for production.
        pub demo: bool = false,
    }
}

impl Options {
    pub(crate) const fn peer_transport(&self) -> Transport {
        if self.grpc_peers {
            Transport::Grpc
        } else {
            Transport::Direct
        }
    }
}

impl Settings for Options {
    const PROGRAM: &'static str = "replica";
    const PREFIX: &'static str = "CHATTERBOX_REPLICA_";
    const ABOUT: &'static str = "Stores one copy of the replicated log and the chat state.";

    /// By default, uses half of the cores, because the log writer and the state machine have their
    /// own threads. Extra workers are mostly woken for work that a running worker would have done a
    /// moment later.
    fn worker_threads(&self) -> Option<usize> {
        Some(match self.worker_threads {
            0 => std::thread::available_parallelism()
                .map_or(1, |cores| (cores.get() / 2).clamp(1, 4)),
            threads => threads,
        })
    }

    fn validate(&self, errors: &mut ConfigErrors) {
        check_address(errors, "listen", &self.listen);
        if !self.advertise.is_empty() {
            check_address(errors, "advertise", &self.advertise);
        }
        if let Err(error) = proto::placement::check_zone(&self.zone) {
            errors.check(false, "zone", error);
        }
        if !self.metrics.is_empty() {
            check_address(errors, "metrics", &self.metrics);
        }
        errors.check(
            !is_wildcard(self.advertised()) || self.advertised().ends_with(":0"),
            "advertise",
            format!(
                "other services cannot connect to {}; set advertise",
                self.advertised()
            ),
        );
        errors.check(
            self.membership
                .strip_prefix("http://")
                .is_some_and(has_port),
            "membership",
            format!("`{}` must be http://host:port", self.membership),
        );
        if !self.file_storage.is_empty()
            && let Err(error) = Bucket::open(&self.file_storage)
        {
            errors.check(false, "file_storage", error.to_string());
        }
        errors.check(
            !self.data.as_os_str().is_empty(),
            "data",
            "must name a directory",
        );
    }
}

impl Options {
    /// The address for other services, as configured.
    #[must_use]
    pub fn advertised(&self) -> &str {
        if self.advertise.is_empty() {
            &self.listen
        } else {
            &self.advertise
        }
    }

    #[must_use]
    pub const fn keep_log_bytes(&self) -> u64 {
        self.keep_log_mib << 20
    }
}

fn check_address(errors: &mut ConfigErrors, key: &str, address: &str) {
    errors.check(
        has_port(address),
        key,
        format!("`{address}` must be host:port"),
    );
}

fn has_port(address: &str) -> bool {
    address
        .trim_end_matches('/')
        .rsplit_once(':')
        .is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
}

fn is_wildcard(address: &str) -> bool {
    address.starts_with("0.0.0.0:") || address.starts_with("[::]:")
}

#[cfg(test)]
mod tests {
    use std::ffi::OsString;

    use super::Options;
    use ops::config::{Request, load};

    fn loaded(env: &[(&str, &str)]) -> Result<Options, String> {
        let env = env.iter().map(|(key, value)| {
            let name = format!("CHATTERBOX_REPLICA_{key}");
            (OsString::from(name), OsString::from(value))
        });
        match load::<Options>([OsString::from("replica")], env) {
            Ok(Request::Run(loaded)) => Ok(loaded.into_settings()),
            Ok(Request::Print(text)) => Err(text),
            Err(errors) => Err(errors.to_string()),
        }
    }

    #[test]
    fn manual_is_up_to_date() -> std::io::Result<()> {
        ops::config::check_manual::<Options>()
    }

    #[test]
    fn reads_settings_from_the_environment() {
        let options = loaded(&[
            ("LISTEN", "0.0.0.0:1061"),
            ("ADVERTISE", "replica-1:1061"),
            ("DATA", "/data"),
            ("MEMBERSHIP", "http://membership:1051"),
        ])
        .expect("valid");
        assert_eq!(options.advertised(), "replica-1:1061");
        assert_eq!(options.data.to_str(), Some("/data"));
    }

    #[test]
    fn reports_all_errors_at_once() {
        let text = loaded(&[
            ("LISTEN", "nonsense"),
            ("MEMBERSHIP", "membership"),
            ("READERS", "0"),
            ("ZONE", "two words"),
        ])
        .expect_err("four errors");
        for word in ["listen", "nonsense", "membership", "readers", "zone"] {
            assert!(text.contains(word), "{word} is not in: {text}");
        }
    }

    #[test]
    fn rejects_a_wildcard_without_an_advertised_address() {
        let text = loaded(&[("LISTEN", "0.0.0.0:1061")]).expect_err("0.0.0.0 is not reachable");
        assert!(text.contains("advertise"), "{text}");
    }
}
