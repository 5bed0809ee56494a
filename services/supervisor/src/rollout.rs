//! Restarts the processes whose settings have changed, without an outage.
//!
//! Must hold: of the gateways that work, and of the replicas that work, only one in the whole cluster restarts at a
//! time. The next one waits until it works again, so a value that breaks a service breaks it on one server only.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use cluster_client::local::kind::Kind;
use cluster_client::local::plan::scheme;
use cluster_client::local::state::{Process, State};
use cluster_client::{http, remote};
use proto::v1::get_status_response::Phase;

use crate::children::Children;
use crate::servers::Server;
use crate::spec::Spec;

/// How long a replica with a new address waits for a voter that is down. It is of little use at its old address.
const MOVE_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Default)]
pub(crate) struct Rollout {
    /// The names of the processes that worked before their restart, and do not yet work again.
    recovering: BTreeSet<String>,
    /// Since when a replica has been waiting to move.
    waiting: Option<Instant>,
}

impl Rollout {
    /// Restarts the processes whose turn it is. Returns the kinds that are not done yet.
    pub(crate) async fn step(
        &mut self,
        wanted: &[Spec],
        children: &mut Children,
        state: &State,
        server: &Server,
    ) -> BTreeSet<Kind> {
        let current = |name: &str| state.processes.iter().find(|one| one.name == name);
        let mut busy = BTreeSet::new();
        for name in self.recovering.clone() {
            match current(&name) {
                Some(process) if !works(process).await => drop(busy.insert(process.kind)),
                _ => drop(self.recovering.remove(&name)),
            }
        }
        let outdated = children.outdated(wanted);
        let moves = |spec: &Spec| {
            spec.process.kind == Kind::Replica
                && current(&spec.process.name)
                    .is_some_and(|one| one.address != spec.process.address())
        };
        let is_moving = outdated.iter().any(|spec| moves(spec));
        self.waiting = self.waiting.filter(|_| is_moving);
        let mut pending = BTreeSet::new();
        for spec in outdated {
            let (kind, Some(process)) = (spec.process.kind, current(&spec.process.name)) else {
                continue;
            };
            let is_serving = matches!(kind, Kind::Replica | Kind::Gateway) && works(process).await;
            let may_restart = match kind {
                // It must move no voter to another server while some replicas still listen only on loopback.
                Kind::Membership => !is_moving,
                _ if !is_serving => true,
                _ if busy.contains(&kind) => false,
                Kind::Replica if moves(spec) => {
                    let since = *self.waiting.get_or_insert_with(Instant::now);
                    is_spare(process).await || since.elapsed() > MOVE_TIMEOUT
                }
                Kind::Replica => server.has_turn(kind) && is_spare(process).await,
                Kind::Gateway | Kind::Archiver => server.has_turn(kind),
            };
            if !may_restart {
                pending.insert(kind);
                continue;
            }
            children.restart(spec).await;
            if is_serving {
                self.recovering.insert(process.name.clone());
                busy.insert(kind);
            }
        }
        &pending | &busy
    }
}

async fn works(process: &Process) -> bool {
    if process.kind == Kind::Replica {
        return remote::status(&process.address).await.is_ok_and(|status| {
            let is_no_voter = status.phase() == Phase::Member && !status.voter;
            (status.could_vote() || is_no_voter) && status.leader != 0
        });
    }
    // The restart may be the one that turns HTTPS on or off.
    let is_ready =
        async |https| http::is_ready(&format!("{}://{}", scheme(https), process.address)).await;
    is_ready(true).await || is_ready(false).await
}

/// Whether the other voters have a quorum without this replica, or never could have one.
async fn is_spare(replica: &Process) -> bool {
    remote::status(&replica.address).await.is_ok_and(|status| {
        let heard = status.peers.iter().filter(|peer| !peer.is_silent()).count();
        !status.voter || status.voters.len() < 3 || heard * 2 > status.voters.len()
    })
}
