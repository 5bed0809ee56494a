//! The limit on open files, which limits connections as well.
//!
//! Shells and systemd start programs with a soft limit of 1024, for the sake of old programs that
//! use `select`. The hard limit is usually far higher, and a process may raise its soft limit to it.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Files besides connections from outside: databases, logs, connections to other services.
const RESERVE: u64 = 200;

/// Raises the soft limit to the hard one.
pub(super) fn raise_limit() {
    let limit = getrlimit(Resource::Nofile);
    // If it fails, the soft limit stays, and `shortage` reports it.
    let _ = setrlimit(
        Resource::Nofile,
        Rlimit {
            current: limit.maximum,
            ..limit
        },
    );
}

/// The warning for a service that accepts more connections than its limit allows.
pub(super) fn shortage(connections: u64) -> Option<String> {
    // `None` means unlimited.
    let limit = getrlimit(Resource::Nofile).current?;
    let needed = connections.saturating_add(RESERVE);
    (limit < needed).then(|| {
        format!(
            "the open file limit is {limit}, but connections={connections} needs {needed}: raise \
             the limit (`ulimit -n {needed}`, or LimitNOFILE={needed} in a systemd unit), or lower \
             `connections`"
        )
    })
}

#[cfg(test)]
mod tests {
    use super::{getrlimit, raise_limit, shortage};

    #[test]
    fn raises_the_soft_limit_and_names_both_numbers_if_that_is_not_enough() {
        raise_limit();
        let limit = getrlimit(rustix::process::Resource::Nofile);
        assert_eq!(limit.current, limit.maximum);
        assert_eq!(shortage(1), None);
        let Some(limit) = limit.current.filter(|limit| *limit < u64::MAX / 2) else {
            return;
        };
        let warning = shortage(limit).unwrap_or_default();
        let needed = (limit + 200).to_string();
        assert!(
            warning.contains(&limit.to_string()) && warning.contains(&needed),
            "{warning}"
        );
    }
}
