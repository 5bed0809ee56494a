//! A cluster of real processes: membership, replicas, gateways.

mod channel;
mod compare;
mod deep_check;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use proto::v1::failpoints_client::FailpointsClient;
use proto::v1::membership_client::MembershipClient;
use proto::v1::{GetServersRequest, GetServersResponse, GetStatusResponse, SetFailpointRequest};
use tempfile::TempDir;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;

pub use channel::{channel_to, status_at};
pub(crate) use deep_check::end_local;

use crate::log::{self, LogEntry};
use crate::process::chatterctl;
use crate::{Process, Service, ports};

/// How many clusters of a test program run at once. They mostly wait, but elections need the cores.
const CLUSTERS_MAX: usize = 2;

static CLUSTER_PERMITS: std::sync::LazyLock<Arc<Semaphore>> =
    std::sync::LazyLock::new(|| Arc::new(Semaphore::new(CLUSTERS_MAX)));

/// Waits until one more cluster may run. A test that starts a cluster without [`Cluster`] holds the
/// permit until that cluster has stopped. No test may wait for a second permit while it holds one.
pub async fn permit() -> Result<OwnedSemaphorePermit> {
    Ok(Arc::clone(&CLUSTER_PERMITS).acquire_owned().await?)
}

#[derive(Debug)]
pub struct Replica {
    pub process: Process,
    /// host:port of its gRPC service.
    pub address: String,
    pub data: PathBuf,
}

/// A running cluster. Dropping it ends all processes, fails the test if the deep check finds damage
/// or a difference in their data, and deletes the data.
#[derive(Debug)]
pub struct Cluster {
    /// The first voters in the order of their node ids, so `replicas[0]` is r1. Then the replicas
    /// that were added later.
    pub replicas: Vec<Replica>,
    pub membership: Process,
    /// The URL of the membership service.
    pub membership_url: String,
    pub gateways: Vec<Process>,
    /// `http://host:port` of each gateway.
    pub gateway_urls: Vec<String>,
    /// Additional environment variables of every replica.
    replica_env: Vec<(&'static str, String)>,
    /// Additional environment variables of every gateway.
    gateway_env: Vec<(&'static str, String)>,
    /// A directory with the programs of another version; `None` for those of the workspace.
    programs: Option<PathBuf>,
    /// Whether dropping the cluster runs the deep check.
    needs_deep_check: bool,
    directory: TempDir,
    _permit: OwnedSemaphorePermit,
}

impl Cluster {
    /// Starts a cluster and waits up to 30 s for a leader and a ready gateway. A failure contains
    /// the end of each log.
    pub async fn start(replicas: usize) -> Result<Self> {
        Self::start_with(replicas, &[]).await
    }

    /// Like [`Cluster::start`], with additional settings for the replicas.
    pub async fn start_with(
        replicas: usize,
        replica_env: &[(&'static str, String)],
    ) -> Result<Self> {
        Self::start_tuned(replicas, replica_env, &[]).await
    }

    /// Like [`Cluster::start_with`], with additional settings for the gateway, for example because
    /// test clients write faster than users.
    pub async fn start_tuned(
        replicas: usize,
        replica_env: &[(&'static str, String)],
        gateway_env: &[(&'static str, String)],
    ) -> Result<Self> {
        Self::start_of(None, replicas, replica_env, gateway_env).await
    }

    /// Like [`Cluster::start_tuned`], with the programs of this directory.
    pub async fn start_of(
        programs: Option<&Path>,
        replicas: usize,
        replica_env: &[(&'static str, String)],
        gateway_env: &[(&'static str, String)],
    ) -> Result<Self> {
        let permit = permit().await?;
        let directory = TempDir::new()?;
        let mut cluster = Self::spawn_in(directory, programs, permit, replicas, 0, replica_env)?;
        cluster.gateway_env = gateway_env.to_vec();
        cluster.add_gateway(1)?;
        let within = Duration::from_secs(30);
        let ready = async {
            cluster.ready(within).await?;
            cluster.wait_for_cluster_events(1, within).await
        };
        let ready = ready.await;
        match ready {
            Ok(_) => Ok(cluster),
            Err(error) => Err(cluster.failed_start(error)),
        }
    }

    /// Starts the processes without waiting for them.
    pub async fn spawn(replicas: usize, gateways: usize) -> Result<Self> {
        Self::spawn_with(replicas, gateways, &[]).await
    }

    /// Like [`Cluster::spawn`], with additional settings for the replicas.
    pub async fn spawn_with(
        replicas: usize,
        gateways: usize,
        replica_env: &[(&'static str, String)],
    ) -> Result<Self> {
        let permit = permit().await?;
        let directory = TempDir::new()?;
        Self::spawn_in(directory, None, permit, replicas, gateways, replica_env)
    }

    /// Like [`Cluster::spawn`], with the programs of another version from this directory.
    pub async fn spawn_of(programs: &Path, replicas: usize, gateways: usize) -> Result<Self> {
        let permit = permit().await?;
        let directory = TempDir::new()?;
        Self::spawn_in(directory, Some(programs), permit, replicas, gateways, &[])
    }

    /// Starts a cluster on existing data, in the subdirectories `membership`, `replica1`,
    /// `replica2` and so on. Waits up to 60 s for a leader and a ready gateway.
    pub async fn start_from(directory: TempDir, replicas: usize) -> Result<Self> {
        let permit = permit().await?;
        let cluster = Self::spawn_in(directory, None, permit, replicas, 1, &[])?;
        // Data of an older format is migrated first.
        let ready = cluster.ready(Duration::from_secs(60)).await;
        match ready {
            Ok(()) => Ok(cluster),
            Err(error) => Err(cluster.failed_start(error)),
        }
    }

    /// A finding of the deep check would hide this error.
    fn failed_start(mut self, error: anyhow::Error) -> anyhow::Error {
        self.skip_deep_check();
        error.context(self.tails())
    }

    fn spawn_in(
        directory: TempDir,
        programs: Option<&Path>,
        permit: OwnedSemaphorePermit,
        replicas: usize,
        gateways: usize,
        replica_env: &[(&'static str, String)],
    ) -> Result<Self> {
        let root = directory.path();
        let port = ports::free();
        let membership_url = format!("http://127.0.0.1:{port}");
        let data = root.join("membership");
        let service = Service::membership("membership", port, &data, "scenario", replicas);
        let membership = Process::start(service.of_version(programs), root)?;
        let mut cluster = Self {
            replicas: Vec::new(),
            membership,
            membership_url,
            gateways: Vec::new(),
            gateway_urls: Vec::new(),
            replica_env: replica_env.to_vec(),
            gateway_env: Vec::new(),
            programs: programs.map(Path::to_owned),
            // Another version may write another format.
            needs_deep_check: programs.is_none(),
            directory,
            _permit: permit,
        };
        // Membership numbers the first voters in the order of their addresses.
        let mut ports: Vec<u16> = (0..replicas).map(|_| ports::free()).collect();
        ports.sort_unstable();
        for (index, port) in ports.into_iter().enumerate() {
            cluster.add_replica(index + 1, port, None)?;
        }
        for index in 0..gateways {
            cluster.add_gateway(index + 1)?;
        }
        Ok(cluster)
    }

    /// Starts one more replica on an empty directory and returns its index.
    pub fn add_standby(&mut self) -> Result<usize> {
        let index = self.replicas.len();
        self.add_replica(index + 1, ports::free(), None)?;
        Ok(index)
    }

    /// Like [`Cluster::add_standby`], at another loopback address, which counts as another host.
    pub fn add_standby_at(&mut self, host: &str, zone: &str) -> Result<usize> {
        let index = self.replicas.len();
        self.add_replica(index + 1, ports::free(), Some((host, zone)))?;
        Ok(index)
    }

    fn add_replica(&mut self, number: usize, port: u16, place: Option<(&str, &str)>) -> Result<()> {
        let host = place.map_or("127.0.0.1", |(host, _)| host);
        let (name, address) = (format!("replica{number}"), format!("{host}:{port}"));
        let data = self.directory.path().join(&name);
        // A replica ignores failpoints unless this variable is set.
        let mut service = Service::replica(&name, port, &data, &self.membership_url);
        if let Some((_, zone)) = place {
            service = service
                .env("CHATTERBOX_REPLICA_LISTEN", &address)
                .env("CHATTERBOX_REPLICA_ADVERTISE", &address)
                .env("CHATTERBOX_REPLICA_ZONE", zone);
        }
        let process = self.start_service(service.env("FAILPOINTS", "").envs(&self.replica_env))?;
        self.replicas.push(Replica {
            process,
            address,
            data,
        });
        Ok(())
    }

    /// Starts one more gateway, whose name ends with `number`.
    pub fn add_gateway(&mut self, number: usize) -> Result<()> {
        let (name, port) = (format!("gateway{number}"), ports::free());
        let service = Service::gateway(&name, port, &self.membership_url);
        let process = self.start_service(service.envs(&self.gateway_env))?;
        self.gateways.push(process);
        self.gateway_urls.push(format!("http://127.0.0.1:{port}"));
        Ok(())
    }

    fn start_service(&self, service: Service) -> Result<Process> {
        let programs = self.programs.as_deref();
        Process::start(service.of_version(programs), self.directory())
    }

    /// Contains the data directories and the logs of all processes.
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Stops every process with SIGTERM, gateways first. Fails unless all end with status 0 within
    /// 20 s.
    pub fn stop(&mut self) -> Result<()> {
        let replicas = self.replicas.iter_mut();
        let processes = self
            .gateways
            .iter_mut()
            .chain(replicas.map(|replica| &mut replica.process))
            .chain([&mut self.membership]);
        for process in processes {
            let status = process.stop(Duration::from_secs(20))?;
            ensure!(status.success(), "{status}: {}", process.output());
        }
        Ok(())
    }

    /// Waits until a leader has a quorum and every gateway is ready.
    pub async fn ready(&self, within: Duration) -> Result<()> {
        let deadline = Instant::now() + within;
        self.leader(within).await?;
        for url in &self.gateway_urls {
            loop {
                let answer = reqwest::get(format!("{url}/health/ready")).await;
                if answer
                    .as_ref()
                    .is_ok_and(|response| response.status() == 200)
                {
                    break;
                }
                ensure!(Instant::now() < deadline, "{url} is not ready: {answer:?}");
                sleep(Duration::from_millis(20)).await;
            }
        }
        Ok(())
    }

    /// Waits until a majority follows a leader with a quorum, and returns its index.
    pub async fn leader(&self, within: Duration) -> Result<usize> {
        let deadline = Instant::now() + within;
        loop {
            if let Some(index) = self.agreed_leader().await {
                return Ok(index);
            }
            ensure!(Instant::now() < deadline, "no leader within {within:?}");
            sleep(Duration::from_millis(10)).await;
        }
    }

    async fn agreed_leader(&self) -> Option<usize> {
        let mut statuses = Vec::new();
        for index in 0..self.replicas.len() {
            statuses.extend(self.status(index).await.map(|status| (index, status)));
        }
        let newest = statuses.iter().map(|(_, status)| status.epoch).max()?;
        statuses.retain(|(_, status)| status.epoch == newest && status.voter);
        let leads = |status: &GetStatusResponse| {
            let follows = |other: &&(usize, GetStatusResponse)| other.1.leader == status.node;
            let votes = statuses.iter().filter(follows).count();
            status.role == "leader" && status.quorum_connected && votes * 2 > status.voters.len()
        };
        let found = statuses.iter().find(|(_, status)| leads(status));
        found.map(|(index, _)| *index)
    }

    /// Makes a replica the leader, also one that has just been restarted.
    pub async fn transfer_leadership(&self, to: usize, within: Duration) -> Result<()> {
        let status = self.until(to, within, |status| status.voter && status.admitted);
        let name = format!("r{}", status.await?.node);
        // Refused until the leader has heard from the replica in a complete heartbeat round.
        let deadline = Instant::now() + within;
        loop {
            let (output, done) = self.ctl(&["node", "transfer-leader", &name]).await?;
            if done {
                break;
            }
            ensure!(Instant::now() < deadline, "{output}");
            sleep(Duration::from_millis(100)).await;
        }
        self.until(to, within, |status| status.role == "leader")
            .await?;
        Ok(())
    }

    /// Waits until the status of a replica fulfils a condition.
    pub async fn until(
        &self,
        index: usize,
        within: Duration,
        wanted: impl Fn(&GetStatusResponse) -> bool,
    ) -> Result<GetStatusResponse> {
        let deadline = Instant::now() + within;
        loop {
            let status = self.status(index).await;
            match status {
                Ok(status) if wanted(&status) => return Ok(status),
                other => ensure!(
                    Instant::now() < deadline,
                    "{} did not reach the expected status: {other:?}\n{}",
                    self.replicas[index].address,
                    self.tails()
                ),
            }
            sleep(Duration::from_millis(20)).await;
        }
    }

    /// Kills a replica and deletes its data directory.
    pub fn wipe(&mut self, index: usize) -> Result<()> {
        let replica = &mut self.replicas[index];
        replica.process.kill();
        std::fs::remove_dir_all(&replica.data)?;
        Ok(())
    }

    /// Runs `chatterctl` for this cluster. Returns its output and whether it succeeded.
    pub async fn ctl(&self, args: &[&str]) -> Result<(String, bool)> {
        let place = ["--membership", &self.membership_url];
        chatterctl(&[args, &place].concat()).await
    }

    /// As [`Self::ctl`] with `--json`. Leaves out what the command prints after its JSON, such as progress.
    pub async fn ctl_json(&self, args: &[&str]) -> Result<(serde_json::Value, bool)> {
        let (said, is_done) = self.ctl(&[args, &["--json"]].concat()).await?;
        let first = serde_json::Deserializer::from_str(&said).into_iter().next();
        let json = first
            .and_then(Result::ok)
            .with_context(|| format!("{args:?}: {said}"))?;
        Ok((json, is_done))
    }

    /// Waits until the output of `chatterbox status` contains all these texts.
    pub async fn until_shown(&self, within: Duration, texts: &[&str]) -> Result<()> {
        let deadline = Instant::now() + within;
        loop {
            let (shown, _) = self.ctl(&["status"]).await?;
            if texts.iter().all(|text| shown.contains(*text)) {
                return Ok(());
            }
            ensure!(Instant::now() < deadline, "{texts:?} is not in {shown}");
            sleep(Duration::from_millis(50)).await;
        }
    }

    /// Waits until `chatterbox status --strict` succeeds.
    pub async fn until_healthy(&self, within: Duration) -> Result<()> {
        let deadline = Instant::now() + within;
        loop {
            let (shown, is_healthy) = self.ctl(&["status", "--strict"]).await?;
            if is_healthy {
                return Ok(());
            }
            ensure!(Instant::now() < deadline, "{shown}\n{}", self.tails());
            sleep(Duration::from_millis(50)).await;
        }
    }

    pub(crate) async fn channel(&self, index: usize) -> Result<Channel> {
        channel_to(&self.replicas[index].address).await
    }

    /// The status of a replica. Fails after a second without an answer.
    pub async fn status(&self, index: usize) -> Result<GetStatusResponse> {
        let asked = status_at(&self.replicas[index].address);
        timeout(Duration::from_secs(1), asked).await?
    }

    /// The nodes and the plan of the membership service.
    pub async fn servers(&self) -> Result<GetServersResponse> {
        let mut client = MembershipClient::connect(self.membership_url.clone()).await?;
        Ok(client.get_servers(GetServersRequest {}).await?.into_inner())
    }

    /// Sets a failpoint of a replica, such as `1*return` to abort the process once, `pause` or
    /// `off`.
    pub async fn failpoint(&self, index: usize, name: &str, actions: &str) -> Result<()> {
        let mut client = FailpointsClient::new(self.channel(index).await?);
        let request = SetFailpointRequest {
            name: name.to_owned(),
            actions: actions.to_owned(),
        };
        client
            .set(request)
            .await
            .with_context(|| format!("set {name} of r{}", index + 1))?;
        Ok(())
    }

    /// The whole log of a replica, read by `chatterbox log`.
    pub async fn log(&self, index: usize) -> Result<Vec<LogEntry>> {
        let address = self.replicas[index].address.clone();
        tokio::task::spawn_blocking(move || log::read(&address)).await?
    }

    /// The indices of all replicas.
    pub fn all(&self) -> Vec<usize> {
        (0..self.replicas.len()).collect()
    }

    /// The indices of all replicas but one.
    pub fn others(&self, index: usize) -> Vec<usize> {
        self.all()
            .into_iter()
            .filter(|&other| other != index)
            .collect()
    }

    /// The last lines of every log, for error messages.
    pub fn tails(&self) -> String {
        let replicas = self.replicas.iter().map(|replica| &replica.process);
        let mut text = String::new();
        for process in replicas
            .chain(self.gateways.iter())
            .chain([&self.membership])
        {
            let output = process.output();
            let from = output.lines().count().saturating_sub(15);
            let tail: Vec<&str> = output.lines().skip(from).collect();
            text.push_str(&format!(
                "--- {}\n{}\n",
                process.log_path().display(),
                tail.join("\n")
            ));
        }
        text
    }
}
