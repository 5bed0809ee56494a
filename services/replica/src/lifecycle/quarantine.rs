//! Quarantine is the stage of a replica whose files must not be used. This module maps errors to
//! the reason for the quarantine, and to what an operator can do.
//!
//! The process stays up, so that `chatterbox status` and the health service can report the reason. It does
//! not vote, learn or serve clients, and changes no file until `rejoin.rs` may move them aside. An error that is transient, or that a restart may
//! fix, stops the process instead. Runbook: docs/runbooks/replica-quarantined.md

use paxos::output::HaltReason;

use crate::errors::Error;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Quarantine {
    /// The reason. The runbook refers to parts of these texts.
    pub(crate) why: String,
    /// What an operator can do.
    pub(crate) remedy: &'static str,
    /// The node that the files belong to, for the status of a replica that cannot open its log.
    pub(crate) owner: Option<wal::Owner>,
}

const NEW_NODE: &str = "if log.db or log.db-wal was moved away, stop this replica and put it back; otherwise \
     keep the other voters running: once they have a quorum, this replica moves \
     its files aside and rejoins as a new node by itself; if a majority is lost for good, run \
     `chatterbox restore` (see docs/operate/restore.md)";
const OTHER_DIRECTORY: &str = "mount the directory that belongs to this replica, or an empty one";
const NEWER_PROGRAM: &str = "start the version that wrote the files, or a later one";
const COMPARE: &str = "keep all of this replica's files for analysis (see \
     docs/runbooks/replica-differs.md); to recover, start it on an empty directory: it joins as a \
     new node";
const STOP_COPY: &str = "stop the process that is using the copy and start it on an empty \
     directory: it joins as a new node; then restart this replica";
const STATE_ASIDE: &str = "move state.db, state.db-wal and state.db-shm aside (not log.db) and \
                           start this replica again: it will rebuild its state";
const BUG: &str = "please report it, and keep the files";

impl Quarantine {
    /// The quarantine for a startup error. `None` means that the process should exit instead, because the
    /// error may be transient or another process uses the directory.
    pub(crate) fn of(error: &Error) -> Option<Self> {
        let remedy = match error {
            Error::Log(log) => of_log(log)?,
            Error::State(state) => of_state(state)?,
            Error::Genesis(_) => NEW_NODE,
            Error::Tls(_)
            | Error::InUse(_)
            | Error::LowSpace(_)
            | Error::FileStorage(_)
            | Error::Metrics(_)
            | Error::Serve(_)
            | Error::Reflection(_)
            | Error::System { .. }
            | Error::Panicked(_) => return None,
        };
        let why = ops::errors::chain(error);
        Some(Self {
            why,
            remedy,
            owner: None,
        })
    }

    /// The quarantine for a halt of the core.
    pub(crate) fn halted(reason: HaltReason) -> Self {
        let (why, remedy) = match reason {
            HaltReason::Diverged { slot, peer } => {
                let other =
                    peer.map_or_else(|| " it received".to_owned(), |node| format!(" of {node}"));
                let why = format!(
                    "this replica's log and the log{other} differ at slot {}, or an entry does not \
                     follow the previous entry; a backup may have been restored into one of the \
                     replicas",
                    slot.0
                );
                (why, COMPARE)
            }
            HaltReason::DuplicateIdentity { ballot } => {
                let why = format!(
                    "another process is using this node's identity (ballot {ballot} came from \
                     elsewhere): a data directory was copied"
                );
                (why, STOP_COPY)
            }
            HaltReason::DiskRolledBack { own, seen, peer } => {
                let why = format!(
                    "this disk holds an older state ({own}) than it had when it voted ({seen}, as \
                     seen by {peer}): it was restored from a copy or lost acknowledged writes, so \
                     its promises cannot be trusted"
                );
                (why, NEW_NODE)
            }
            HaltReason::Unreadable { slot } => {
                let why = format!("the entry of slot {} cannot be understood", slot.0);
                (why, NEWER_PROGRAM)
            }
        };
        Self {
            why,
            remedy,
            owner: None,
        }
    }

    /// Whether the only cause is that this node's log is lost or damaged, so that a new node may take
    /// over the directory without an operator.
    pub(crate) fn needs_new_node(&self) -> bool {
        self.remedy == NEW_NODE
    }

    pub(crate) fn log(&self) {
        tracing::error!(
            why = self.why,
            remedy = self.remedy,
            "quarantined: this replica no longer takes part in the cluster; no file was changed"
        );
    }
}

fn of_log(error: &wal::Error) -> Option<&'static str> {
    use wal::Error as Log;
    Some(match error {
        Log::NotALog { .. } | Log::ForeignCluster { .. } => OTHER_DIRECTORY,
        Log::NewerFormat { .. } => NEWER_PROGRAM,
        Log::LogMissing { .. }
        | Log::WalDamaged { .. }
        | Log::WritesLost { .. }
        | Log::Corrupt { .. }
        | Log::IdentityLost { .. }
        | Log::RowMissing { .. }
        | Log::RowsLost { .. } => NEW_NODE,
        Log::Diverged { .. } => COMPARE,
        Log::Contract { .. } => BUG,
        _ => return None,
    })
}

fn of_state(error: &machine::Error) -> Option<&'static str> {
    use machine::Error as State;
    Some(match error {
        State::NotOurs { .. } => OTHER_DIRECTORY,
        State::NewerFormat { .. } | State::UnknownVersion { .. } => NEWER_PROGRAM,
        State::Damaged { .. } | State::OlderFormat { .. } => STATE_ASIDE,
        State::Diverged { .. } => COMPARE,
        State::Gap { .. } => BUG,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use super::{Error, HaltReason, Quarantine};
    use paxos::ids::{DiskSeq, NodeId};

    #[test]
    fn ends_the_process_if_another_start_may_help() {
        let dir = PathBuf::from("data");
        let path = dir.join("log.db");
        let in_use: Error = wal::Error::InUse {
            dir,
            holder: "pid 7".to_owned(),
        }
        .into();
        assert_eq!(Quarantine::of(&in_use), None);
        let dead: Error = wal::Error::IdentityLost {
            path,
            why: "both copies are lost".to_owned(),
        }
        .into();
        let quarantine = Quarantine::of(&dead).expect("a lost identity is permanent");
        assert!(quarantine.why.contains("both copies"), "{}", quarantine.why);
        assert!(quarantine.remedy.contains("new node"));
    }

    #[test]
    fn leaves_foreign_newer_copied_and_diverged_files_to_the_operator() {
        let (path, text) = (|| PathBuf::from("log.db"), String::new);
        let of = |error: wal::Error| Quarantine::of(&error.into()).expect("a quarantine");
        let (ballot, slot) = (paxos::Ballot::ZERO, paxos::Slot::FIRST);
        for found in [
            of(wal::Error::NotALog {
                path: path(),
                found: text(),
            }),
            of(wal::Error::ForeignCluster {
                path: path(),
                found: text(),
                expected: text(),
            }),
            of(wal::Error::NewerFormat {
                path: path(),
                found: 3,
                known: 2,
            }),
            Quarantine::halted(HaltReason::DuplicateIdentity { ballot }),
            Quarantine::halted(HaltReason::Diverged { slot, peer: None }),
            Quarantine::halted(HaltReason::Unreadable { slot }),
        ] {
            assert!(!found.needs_new_node(), "{found:?}");
        }
        assert!(
            of(wal::Error::WritesLost {
                path: path(),
                why: text()
            })
            .needs_new_node()
        );
    }

    #[test]
    fn reports_a_disk_that_was_rolled_back() {
        let found = Quarantine::halted(HaltReason::DiskRolledBack {
            own: DiskSeq(5),
            seen: DiskSeq(9),
            peer: NodeId(2),
        });
        for word in ["older state", "d5", "d9", "r2"] {
            assert!(found.why.contains(word), "{word}: {}", found.why);
        }
    }
}
