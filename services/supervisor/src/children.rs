//! The supervisor's processes. It starts, stops and restarts them until they are the wanted ones.

use std::collections::BTreeMap;

use cluster_client::local::kind::Kind;
use cluster_client::local::running;
use cluster_client::local::state::Process;
use ops::shutdown::Token;
use tokio::task::JoinHandle;

use crate::process::{SharedState, run_process};
use crate::spec::Spec;

/// The archiver stops after the gateways and before the replicas, so that it can archive the last
/// messages.
pub(crate) const STOP_ORDER: [Kind; 4] = [
    Kind::Gateway,
    Kind::Archiver,
    Kind::Replica,
    Kind::Membership,
];

struct Child {
    spec: Spec,
    /// The id of a process that an earlier supervisor started, perhaps with other settings.
    adopted: Option<u32>,
    stop: Token,
    task: JoinHandle<()>,
}

impl Child {
    fn is(&self, spec: &Spec) -> bool {
        let adopted = self
            .adopted
            .filter(|pid| running::is_service(*pid, &spec.log));
        let Some(pid) = adopted.filter(|_| self.spec == *spec) else {
            return self.spec == *spec;
        };
        let found = running::environment(pid).unwrap_or_default();
        let has =
            |(name, value): (&String, &String)| found.get(name).map_or("", String::as_str) == value;
        running::runs_this_program(pid) && spec.env.iter().all(has)
    }
}

pub(crate) struct Children {
    state: SharedState,
    running: BTreeMap<String, Child>,
}

impl Children {
    pub(crate) const fn new(state: SharedState) -> Self {
        let running = BTreeMap::new();
        Self { state, running }
    }

    /// Takes over a process that outlived the previous supervisor. `spec` is how it restarts.
    pub(crate) fn adopt(&mut self, spec: Spec, pid: u32) {
        self.start(spec, Some(pid));
    }

    /// Starts the `wanted` processes that do not run, and stops all others.
    pub(crate) async fn keep_only(&mut self, wanted: &[Spec]) {
        let is_wanted = |name: &str| wanted.iter().any(|spec| spec.process.name == name);
        for kind in STOP_ORDER {
            self.stop(|spec| spec.process.kind == kind && !is_wanted(&spec.process.name))
                .await;
        }
        for spec in wanted {
            if !self.running.contains_key(&spec.process.name) {
                self.start(spec.clone(), None);
            }
        }
        self.state.change_if_different(|state| {
            state.processes.retain(|one| is_wanted(&one.name));
        });
    }

    /// The `wanted` processes that run with other settings or another program version.
    pub(crate) fn outdated<'a>(&self, wanted: &'a [Spec]) -> Vec<&'a Spec> {
        let is_current = |spec: &Spec| {
            self.running
                .get(&spec.process.name)
                .is_none_or(|one| one.is(spec))
        };
        wanted.iter().filter(|spec| !is_current(spec)).collect()
    }

    pub(crate) async fn restart(&mut self, spec: &Spec) {
        tracing::info!(name = spec.process.name, "restarting with new settings");
        self.stop(|running| running.process.name == spec.process.name)
            .await;
        self.start(spec.clone(), None);
    }

    /// Stops all processes, and leaves them listed in `cluster.json`.
    pub(crate) async fn stop_all(&mut self) {
        for kind in STOP_ORDER {
            self.stop(|spec| spec.process.kind == kind).await;
        }
    }

    fn start(&mut self, spec: Spec, adopted: Option<u32>) {
        self.state.change_if_different(|state| {
            let process = Process::from(spec.process.clone());
            // An adopted process is listed with the address that it really has.
            match state
                .processes
                .iter_mut()
                .find(|one| one.name == spec.process.name)
            {
                Some(_) if adopted.is_some() => {}
                Some(listed) => *listed = process,
                None => state.processes.push(process),
            }
        });
        let stop = Token::new();
        let running = run_process(spec.clone(), adopted, self.state.clone(), stop.clone());
        let task = tokio::spawn(running);
        let name = spec.process.name.clone();
        let child = Child {
            spec,
            adopted,
            stop,
            task,
        };
        self.running.insert(name, child);
    }

    async fn stop(&mut self, is_chosen: impl Fn(&Spec) -> bool) {
        let chosen = self.running.extract_if(.., |_, one| is_chosen(&one.spec));
        let chosen: Vec<(String, Child)> = chosen.collect();
        for (_, child) in &chosen {
            child.stop.cancel();
        }
        for (_, child) in chosen {
            let _ = child.task.await;
        }
    }
}
