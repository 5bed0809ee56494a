//! The compose mode: the containers of `docker/compose.yaml`, and further replicas like them.
//!
//! The first three replicas, the gateways and membership are those of `make up MODE=compose`, but
//! under a project name of their own, so that a cluster in use is never touched. Further replicas
//! are containers with the same settings on the same network.
//!
//! Links are cut, and packets dropped, by `iptables` rules in the network namespace of the
//! receiving container (`nsenter`). A restarted container has a new namespace, so its rules are
//! applied again. Clock jumps and the loss of unsynced writes cannot be injected into a container
//! from outside; the local mode has them.

mod engine;
mod rules;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::{Result, bail, ensure};
use tokio::task::block_in_place;

use self::engine::{Engine, State};
use super::disk;
use crate::environment::command::run;
use crate::environment::{Damage, Endpoint, Environment, FAST_CLIENTS, Impairment, Link, Name};
use crate::kind::Kind;
use crate::limits::STOP_TIMEOUT;

/// The number of replicas in the compose file.
pub const FIRST_VOTERS: usize = 3;
/// Gateways of the compose file, including the profile `two-gateways`.
pub const GATEWAYS: usize = 2;

#[derive(Debug)]
struct Container {
    name: Name,
    /// The address on the cluster's network, which is fixed.
    ip: String,
}

/// A cluster of containers. Dropping it removes them and their volumes.
#[derive(Debug)]
pub struct Compose {
    engine: Engine,
    containers: Vec<Container>,
    /// The number of the newest replica, including retired ones.
    last_number: usize,
    cut: BTreeSet<Link>,
    impairment: Impairment,
    logs: PathBuf,
}

impl Compose {
    /// Starts the containers and keeps their logs under `root`. Does not wait for a leader.
    pub async fn start(
        root: &Path,
        replicas: usize,
        image: &str,
        membership_env: &[(&str, String)],
    ) -> Result<Self> {
        ensure!(
            replicas >= FIRST_VOTERS,
            "REPLICAS={replicas}: the compose file has {FIRST_VOTERS}"
        );
        let mut membership: Vec<(String, String)> = membership_env
            .iter()
            .map(|(key, value)| ((*key).to_owned(), value.clone()))
            .collect();
        membership.push((
            "CHATTERBOX_MEMBERSHIP_REPLICAS".to_owned(),
            replicas.to_string(),
        ));
        let engine = Engine::find(root, image, &membership, &FAST_CLIENTS).await?;
        let logs = root.join("output");
        std::fs::create_dir_all(&logs)?;
        let mut compose = Self {
            engine,
            containers: Vec::new(),
            last_number: FIRST_VOTERS,
            cut: BTreeSet::new(),
            impairment: Impairment::default(),
            logs,
        };
        compose.engine.up().await?;
        compose.add_container("membership");
        for number in 1..=FIRST_VOTERS {
            compose.add_container(&format!("replica-{number}"));
        }
        for number in 1..=GATEWAYS {
            compose.add_container(&format!("gateway-{number}"));
        }
        while compose.last_number < replicas {
            compose.add_replica().await?;
        }
        Ok(compose)
    }

    /// Stores a container's log before the container is removed.
    fn keep_log(&self, name: &str) -> Result<()> {
        let path = self.logs.join(format!("{name}.log"));
        std::fs::write(path, self.engine.logs(name, "all")?)?;
        Ok(())
    }

    fn add_container(&mut self, name: &str) {
        self.containers.push(Container {
            name: name.to_owned(),
            ip: self.engine.ip(name),
        });
    }

    fn named(&self, kind: &str) -> Vec<Name> {
        let names = self.containers.iter().map(|container| &container.name);
        names
            .filter(|name| name.starts_with(kind))
            .cloned()
            .collect()
    }

    async fn state(&self, name: &str) -> Result<State> {
        let id = self.engine.id(name).await?;
        self.engine.state(&id).await
    }

    /// Runs `docker ARGUMENTS… CONTAINER`.
    async fn docker(&self, words: &[&str], name: &str) -> Result<()> {
        let id = self.engine.id(name).await?;
        let mut args = words.to_vec();
        args.push(&id);
        run("docker", &args, "").await.map(drop)
    }

    /// Applies the current network rules to a container. A stopped one gets them when it starts.
    async fn apply_rules(&self, name: &str) -> Result<()> {
        let state = self.state(name).await?;
        if !state.running {
            return Ok(());
        }
        let others: Vec<(String, String)> = self
            .containers
            .iter()
            .map(|other| (other.name.clone(), other.ip.clone()))
            .collect();
        let rules = rules::filter(name, &others, &self.cut, self.impairment);
        rules::apply(state.pid, &rules).await
    }

    /// The data directory of a replica, which must be stopped.
    async fn stopped_data_dir(&self, name: &str) -> Result<PathBuf> {
        let id = self.engine.id(name).await?;
        let running = self.engine.state(&id).await?.running;
        ensure!(!running, "{name} is running: its files must not be touched");
        self.engine.data(&id).await
    }
}

impl Environment for Compose {
    fn mode(&self) -> &'static str {
        "compose"
    }

    fn unsupported(&self, kind: Kind) -> Option<String> {
        let why = match kind {
            Kind::Delay => "iptables cannot delay packets; use the local mode",
            Kind::DiskFull => "volumes have no size limit; use the local mode",
            Kind::Clock => "containers share the clock of their machine; use the local mode",
            Kind::PowerOne | Kind::PowerAll => {
                "unsynced writes of a volume cannot be dropped; use the local mode"
            }
            Kind::Drain | Kind::Scale => "only Kubernetes has this; use MODE=k8s",
            _ => return Some(format!("{}; use the local mode", kind.needs_processes()?)),
        };
        Some(why.to_owned())
    }

    fn replicas(&self) -> Vec<Endpoint> {
        let replicas = self
            .containers
            .iter()
            .filter(|c| c.name.starts_with("replica"));
        let endpoint = |container: &Container| Endpoint {
            name: container.name.clone(),
            address: format!("{}:1061", container.ip),
        };
        replicas.map(endpoint).collect()
    }

    fn gateways(&self) -> Vec<Name> {
        self.named("gateway")
    }

    fn gateway_urls(&self) -> Vec<String> {
        (1..=GATEWAYS)
            .map(|number| self.engine.gateway_url(number))
            .collect()
    }

    fn membership(&self) -> Name {
        "membership".to_owned()
    }

    fn membership_url(&self) -> String {
        format!("http://{}:1051", self.engine.ip("membership"))
    }
    fn exited(&mut self) -> Vec<Name> {
        // The engine restarts them (`restart: unless-stopped`), and the watcher notices the gap.
        Vec::new()
    }

    fn tail(&self, name: &str) -> String {
        let logs = block_in_place(|| self.engine.logs(name, "5"));
        logs.unwrap_or_else(|error| format!("{error:#}"))
    }

    async fn kill(&mut self, names: &[Name]) -> Result<()> {
        let mut args = vec!["kill".to_owned(), "-s".to_owned(), "KILL".to_owned()];
        for name in names {
            let id = self.engine.id(name).await?;
            let running = self.engine.state(&id).await?.running;
            if running {
                args.push(id);
            }
        }
        if args.len() == 3 {
            return Ok(());
        }
        let words: Vec<&str> = args.iter().map(String::as_str).collect();
        run("docker", &words, "").await.map(drop)
    }

    async fn power_off(&mut self, _names: &[Name], _seed: u64) -> Result<String> {
        bail!("unsynced writes of a volume cannot be dropped")
    }

    async fn stop(&mut self, name: &str) -> Result<()> {
        let seconds = STOP_TIMEOUT.as_secs().to_string();
        self.docker(&["stop", "-t", &seconds], name).await
    }

    async fn start(&mut self, name: &str) -> Result<()> {
        self.docker(&["start"], name).await?;
        self.apply_rules(name).await
    }

    async fn pause(&mut self, name: &str) -> Result<()> {
        self.docker(&["pause"], name).await
    }

    async fn resume(&mut self, name: &str) -> Result<()> {
        self.docker(&["unpause"], name).await
    }

    async fn set_network(&mut self, cut: &BTreeSet<Link>, impairment: Impairment) -> Result<()> {
        if *cut == self.cut && impairment == self.impairment {
            return Ok(());
        }
        self.cut.clone_from(cut);
        self.impairment = impairment;
        for name in self.containers.iter().map(|container| &container.name) {
            self.apply_rules(name).await?;
        }
        Ok(())
    }

    async fn erase(&mut self, name: &str) -> Result<()> {
        let data = self.stopped_data_dir(name).await?;
        block_in_place(|| disk::empty(&data))
    }

    async fn retire(&mut self, name: &str) -> Result<()> {
        let id = self.engine.id(name).await?;
        block_in_place(|| self.keep_log(name))?;
        self.engine.remove(name, &id).await?;
        self.containers.retain(|container| container.name != name);
        Ok(())
    }

    async fn add_replica(&mut self) -> Result<Name> {
        self.last_number += 1;
        let name = format!("replica-{}", self.last_number);
        self.engine.run_replica(&name).await?;
        self.add_container(&name);
        self.apply_rules(&name).await?;
        Ok(name)
    }

    async fn fill_disk(&mut self, _name: &str) -> Result<()> {
        bail!("volumes have no size limit")
    }

    async fn free_disk(&mut self, _name: &str) -> Result<()> {
        bail!("volumes have no size limit")
    }

    async fn damage(&mut self, name: &str, damage: Damage, seed: u64) -> Result<String> {
        let data = self.stopped_data_dir(name).await?;
        disk::damage(&data, damage, seed)
    }

    async fn shift_clock(&mut self, _name: &str, _ms: i64) -> Result<()> {
        bail!("containers share the clock of their machine")
    }

    /// Volumes are always removed with their containers.
    fn keep_data(&mut self, _keep: bool) {}

    async fn data_dir(&self, name: &str) -> Result<PathBuf> {
        let id = self.engine.id(name).await?;
        self.engine.data(&id).await
    }
}

impl Drop for Compose {
    fn drop(&mut self) {
        let first =
            |name: &str| (1..=FIRST_VOTERS).any(|number| name == format!("replica-{number}"));
        let mut extra = self.named("replica");
        extra.retain(|name| !first(name));
        for container in &self.containers {
            if let Err(error) = self.keep_log(&container.name) {
                eprintln!(
                    "the log of {} could not be stored: {error:#}",
                    container.name
                );
            }
        }
        self.engine.remove_all(&extra);
    }
}
