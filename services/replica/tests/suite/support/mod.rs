//! Runs replicas inside the test process, with real files and gRPC on loopback. The test does the
//! work of the membership service, which shows that replicas need nothing else from it.

use std::fs::File;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use ops::shutdown::Token;
use proto::Query;
use proto::v1 as pb;
use proto::v1::admin_client::AdminClient;
use proto::v1::chat_client::ChatClient;
use proto::v1::command::Body;
use proto::v1::get_status_response::Phase;
use proto::v1::submit_response::Kind;
use replica::Options;
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::JoinHandle;
use tokio_stream::StreamExt as _;
use tonic::transport::Channel;
use uuid::Uuid;

/// The timeout of every wait. Only a bug makes a test reach it.
pub(crate) const DEADLINE: Duration = Duration::from_secs(60);

/// Limits how many clusters run at once, because a leader that is starved of CPU loses its leadership.
static CLUSTER_PERMITS: Semaphore = Semaphore::const_new(2);

/// No server listens at this address.
const NOWHERE: &str = "http://127.0.0.1:9";

/// Polls until `probe` returns a value.
pub(crate) async fn eventually<T>(what: &str, mut probe: impl AsyncFnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + DEADLINE;
    loop {
        if let Some(found) = probe().await {
            return found;
        }
        assert!(Instant::now() < deadline, "not in time: {what}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// A replica on a runtime of its own, so that it can be killed.
pub(crate) struct Process {
    runtime: Option<Runtime>,
    task: JoinHandle<Result<(), replica::Error>>,
    stop: Token,
}

impl Process {
    /// Returns `None` while a killed process still uses the address.
    fn try_start(data: &Path, address: SocketAddr, stop_wait_seconds: u64) -> Option<Self> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(2)
            .enable_all()
            .build()
            .expect("a runtime");
        let listener = match runtime.block_on(TcpListener::bind(address)) {
            Ok(listener) => listener,
            Err(_) => {
                runtime.shutdown_background();
                return None;
            }
        };
        let options = Options {
            stop_wait_seconds,
            ..options(data, &address.to_string())
        };
        let stop = Token::new();
        let task = runtime.spawn(replica::run(options, listener, stop.clone()));
        Some(Self {
            runtime: Some(runtime),
            task,
            stop,
        })
    }

    /// Starts a replica and waits until it has opened its files. It tries again while a killed
    /// process still uses the directory or the address.
    async fn start(data: &Path, address: SocketAddr, stop_wait_seconds: u64) -> Self {
        eventually("the directory and the port are free", async || {
            let process =
                tokio::task::block_in_place(|| Self::try_start(data, address, stop_wait_seconds))?;
            let runs = eventually("the replica has started or ended", async || {
                if process.task.is_finished() {
                    return Some(false);
                }
                // A replica that ends meanwhile may leave the request unanswered.
                let phase = tokio::time::timeout(Duration::from_secs(1), phase_at(address));
                (phase.await.ok()?? != Phase::Starting).then_some(true)
            });
            runs.await.then_some(process)
        })
        .await
    }

    /// Ends the process without any cleanup, like a crash.
    pub(crate) fn kill(mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }

    /// Tells the process to stop, without waiting for its end.
    pub(crate) fn signal(&self) {
        self.stop.cancel();
    }

    /// Stops the process like SIGTERM.
    pub(crate) async fn stop(mut self) -> Result<(), replica::Error> {
        self.stop.cancel();
        let ended = tokio::time::timeout(DEADLINE, &mut self.task).await;
        let ended = ended.expect("it stops").expect("no panic");
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
        ended
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

async fn phase_at(address: SocketAddr) -> Option<Phase> {
    let admin = AdminClient::connect(format!("http://{address}")).await;
    let status = admin
        .ok()?
        .get_status(pb::GetStatusRequest::default())
        .await;
    Some(status.ok()?.into_inner().phase())
}

pub(crate) fn options(data: &Path, listen: &str) -> Options {
    Options {
        listen: listen.to_owned(),
        data: data.to_path_buf(),
        membership: NOWHERE.to_owned(),
        ..Options::default()
    }
}

/// A cluster. The replica with index 0 is r1.
pub(crate) struct Cluster {
    /// `None` for a replica that was killed or stopped.
    pub(crate) processes: Vec<Option<Process>>,
    pub(crate) addresses: Vec<SocketAddr>,
    pub(crate) data: Vec<TempDir>,
    _permit: SemaphorePermit<'static>,
}

impl Drop for Cluster {
    /// Keeps the directories. The threads of a killed replica keep running, and would stop the whole test
    /// process if their directory vanished.
    fn drop(&mut self) {
        for data in std::mem::take(&mut self.data) {
            let _ = data.keep();
        }
    }
}

/// The parent of the data directories, and a shared lock on it for the life of this process. A test
/// process that finds no other one running deletes the directories of earlier runs.
static ROOT: LazyLock<(PathBuf, File)> = LazyLock::new(|| {
    // A replica's fatal error ends the whole test process, and only its log tells why.
    let log = tracing_subscriber::fmt().with_env_filter("replica::lifecycle::fatal=error");
    log.with_writer(std::io::stderr).init();
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("replicas");
    std::fs::create_dir_all(env!("CARGO_TARGET_TMPDIR")).expect("a directory");
    let lock = File::create(root.with_extension("lock")).expect("a lock file");
    if lock.try_lock().is_ok() {
        // An error means that the directory does not exist.
        let _ = std::fs::remove_dir_all(&root);
        lock.unlock().expect("unlocked");
    }
    lock.lock_shared().expect("locked");
    std::fs::create_dir_all(&root).expect("a directory");
    (root, lock)
});

impl Cluster {
    /// Replicas that have no cluster yet.
    pub(crate) async fn bootstrapping(count: usize) -> Self {
        let directories = (0..count).map(|_| TempDir::new_in(&ROOT.0).expect("a directory"));
        Self::on(directories.collect()).await
    }

    /// Replicas on existing directories.
    pub(crate) async fn on(directories: Vec<TempDir>) -> Self {
        let mut cluster = Self {
            processes: Vec::new(),
            addresses: Vec::new(),
            data: Vec::new(),
            _permit: CLUSTER_PERMITS.acquire().await.expect("never closed"),
        };
        for data in directories {
            let address = SocketAddr::from(([127, 0, 0, 1], testkit::ports::free()));
            let process = Process::start(data.path(), address, 0).await;
            cluster.processes.push(Some(process));
            cluster.addresses.push(address);
            cluster.data.push(data);
        }
        cluster
    }

    /// A running cluster with a leader.
    pub(crate) async fn running(count: usize) -> Self {
        let cluster = Self::bootstrapping(count).await;
        let genesis = cluster.genesis().await;
        for index in 0..count {
            let request = pb::InstallGenesisRequest {
                genesis: Some(genesis.clone()),
            };
            cluster
                .admin(index)
                .await
                .install_genesis(request)
                .await
                .expect("installed");
        }
        for index in 0..count {
            cluster.confirm(index, &genesis).await;
        }
        cluster.leader().await;
        cluster
    }

    /// A genesis (the record that names a cluster and its first voters) with all replicas, in
    /// order.
    pub(crate) async fn genesis(&self) -> pb::Genesis {
        let mut voters = Vec::new();
        for (index, address) in self.addresses.iter().enumerate() {
            let identity = self
                .admin(index)
                .await
                .get_identity(pb::GetIdentityRequest {})
                .await;
            voters.push(pb::GenesisVoter {
                node: index as u64 + 1,
                disk_id: identity.expect("always answered").into_inner().disk_id,
                address: address.to_string(),
            });
        }
        pb::Genesis {
            cluster_id: Uuid::new_v4().to_string(),
            cluster_name: "test".to_owned(),
            shard: 0,
            voters,
            client_epoch: 0,
        }
    }

    /// Confirms the genesis at one replica, which may then vote.
    pub(crate) async fn confirm(&self, index: usize, genesis: &pb::Genesis) {
        let request = pb::ConfirmGenesisRequest {
            cluster_id: genesis.cluster_id.clone(),
        };
        self.admin(index)
            .await
            .confirm_genesis(request)
            .await
            .expect("confirmed");
    }

    pub(crate) async fn channel(&self, index: usize) -> Channel {
        let url = format!("http://{}", self.addresses[index]);
        let endpoint = Channel::from_shared(url).expect("an address");
        eventually("a connection", async || endpoint.connect().await.ok()).await
    }

    pub(crate) async fn admin(&self, index: usize) -> AdminClient<Channel> {
        AdminClient::new(self.channel(index).await)
    }

    pub(crate) async fn chat(&self, index: usize) -> ChatClient<Channel> {
        ChatClient::new(self.channel(index).await)
    }

    pub(crate) async fn status(&self, index: usize) -> pb::GetStatusResponse {
        let status = self
            .admin(index)
            .await
            .get_status(pb::GetStatusRequest::default())
            .await;
        status.expect("always answered").into_inner()
    }

    /// The indexes of the running replicas.
    pub(crate) fn alive(&self) -> Vec<usize> {
        (0..self.processes.len())
            .filter(|&index| self.processes[index].is_some())
            .collect()
    }

    /// Waits until all running replicas agree on a leader.
    pub(crate) async fn leader(&self) -> usize {
        self.leader_of(&self.alive()).await
    }

    /// Like [`Cluster::leader`], for some replicas only: a removed voter forgets its leader.
    pub(crate) async fn leader_of(&self, replicas: &[usize]) -> usize {
        eventually("one leader", async || {
            let mut leaders = Vec::new();
            for &index in replicas {
                leaders.push(self.status(index).await.leader);
            }
            let first = *leaders.first()?;
            let index = usize::try_from(first).ok()?.checked_sub(1)?;
            let agreed = leaders.iter().all(|leader| *leader == first);
            let leads = agreed
                && self.processes[index].is_some()
                && self.status(index).await.role == "leader";
            leads.then_some(index)
        })
        .await
    }

    pub(crate) fn kill(&mut self, index: usize) {
        self.processes[index].take().expect("it runs").kill();
    }

    /// Starts a killed replica on its old directory and address.
    pub(crate) async fn restart(&mut self, index: usize) {
        self.restart_patient(index, 0).await;
    }

    /// Like `restart`, with this value for the setting `stop_wait_seconds`.
    pub(crate) async fn restart_patient(&mut self, index: usize, seconds: u64) {
        assert!(self.processes[index].is_none(), "it does not run");
        let process = Process::start(self.data[index].path(), self.addresses[index], seconds).await;
        self.processes[index] = Some(process);
    }

    /// Waits until all running replicas have applied the same slots, and compares their logs.
    pub(crate) async fn equal_logs(&self) -> Vec<pb::Entry> {
        self.equal_logs_of(&self.alive()).await
    }

    /// Like [`Cluster::equal_logs`], for some replicas only.
    pub(crate) async fn equal_logs_of(&self, replicas: &[usize]) -> Vec<pb::Entry> {
        let up_to = eventually("all have applied the same", async || {
            let mut slots = Vec::new();
            for &index in replicas {
                let status = self.status(index).await;
                slots.extend([status.decided, status.applied]);
            }
            let equal = slots.windows(2).all(|pair| pair[0] == pair[1]);
            equal.then_some(slots[0])
        })
        .await;
        let mut logs = Vec::new();
        for &index in replicas {
            let mut log = self.log(index).await;
            // The leader may have posted a cluster event meanwhile.
            log.retain(|entry| entry.slot <= up_to);
            logs.push(log);
        }
        for log in &logs[1..] {
            assert_eq!(log.len(), logs[0].len());
            for (left, right) in log.iter().zip(&logs[0]) {
                // The ballot may differ: a replica keeps the one under which it received the row.
                assert_eq!(
                    (left.slot, left.kind, &left.payload),
                    (right.slot, right.kind, &right.payload)
                );
                assert_eq!(left.chain, right.chain);
            }
        }
        logs.swap_remove(0)
    }

    /// The decided log of one replica.
    pub(crate) async fn log(&self, index: usize) -> Vec<pb::Entry> {
        let request = pb::ReadLogRequest { from: 0, upto: 0 };
        let rows = self
            .admin(index)
            .await
            .read_log(request)
            .await
            .expect("a log")
            .into_inner();
        rows.map(|row| row.expect("readable").entry.expect("an entry"))
            .collect()
            .await
    }

    /// Sends a command to one replica, and returns the first response that is not a progress
    /// report.
    pub(crate) async fn submit(&self, index: usize, command: pb::Command) -> Kind {
        let mut chat = self.chat(index).await;
        let request = pb::SubmitRequest {
            shard: 0,
            command: Some(command),
            progress: false,
            traceparent: String::new(),
        };
        let requests = tokio_stream::once(request).chain(tokio_stream::pending());
        let mut answers = chat.submit(requests).await.expect("a stream").into_inner();
        let answer = tokio::time::timeout(DEADLINE, answers.message())
            .await
            .expect("in time");
        answer
            .expect("no error")
            .expect("an answer")
            .kind
            .expect("a kind")
    }

    /// Sends a command to the leader, again and again, until it is applied.
    pub(crate) async fn commit(&self, command: pb::Command) -> pb::Outcome {
        self.commit_among(&self.alive(), command).await
    }

    /// Like [`Cluster::commit`], with the leader that these replicas agree on.
    pub(crate) async fn commit_among(
        &self,
        replicas: &[usize],
        command: pb::Command,
    ) -> pb::Outcome {
        eventually("committed", async || {
            let leader = self.leader_of(replicas).await;
            match self.submit(leader, command.clone()).await {
                Kind::Outcome(outcome) => Some(outcome),
                Kind::NotAccepted(_) => None,
                Kind::Progress(_) => panic!("no progress was requested"),
            }
        })
        .await
    }
}

pub(crate) fn sign_up(name: &str) -> pb::Command {
    let account = pb::CreateAccount {
        name: name.to_owned(),
        token_hash: token_hash(name),
        trial: true,
        ..pb::CreateAccount::default()
    };
    command(0, Body::CreateAccount(account))
}

/// The hash that `sign_up` stores. Any 32 bytes will do.
pub(crate) fn token_hash(name: &str) -> Vec<u8> {
    let mut hash = name.as_bytes().to_vec();
    hash.resize(32, 0);
    hash
}

/// Posts a message to the first room.
pub(crate) fn post(author: u64, body: &str) -> pb::Command {
    command(
        author,
        Body::PostMessage(pb::PostMessage {
            room: 1,
            body: body.to_owned(),
            reply_to: 0,
            ..pb::PostMessage::default()
        }),
    )
}

/// Leaves the first room.
pub(crate) fn leave(author: u64) -> pb::Command {
    command(author, Body::LeaveRoom(pb::LeaveRoom { room: 1 }))
}

fn command(author: u64, body: Body) -> pb::Command {
    let cid = Uuid::now_v7().into_bytes().to_vec();
    pb::Command {
        cid: cid.into(),
        author,
        body: Some(body),
        ..pb::Command::default()
    }
}

/// Signs up a user, and returns the id of the account.
pub(crate) async fn person(cluster: &Cluster, name: &str) -> u64 {
    match cluster.commit(sign_up(name)).await.result {
        Some(pb::outcome::Result::AccountCreated(account)) => account.user,
        other => panic!("an account: {other:?}"),
    }
}

/// The conditions of a query, for [`query`].
pub(crate) fn conditions(min_slot: u64, linearizable: bool) -> pb::QueryRequest {
    pb::QueryRequest {
        min_slot,
        linearizable,
        kind: None,
    }
}

pub(crate) async fn query<Q: Query>(
    chat: &ChatClient<Channel>,
    conditions: pb::QueryRequest,
    request: Q,
) -> Result<Q::Response, tonic::Status> {
    let request = pb::QueryRequest {
        kind: Some(request.into_kind()),
        ..conditions
    };
    let kind = chat.clone().query(request).await?.into_inner().kind;
    Ok(kind.and_then(Q::response).expect("the request's kind"))
}

/// The messages of the first room at one replica, in order.
pub(crate) async fn bodies(cluster: &Cluster, index: usize, min_slot: u64) -> Vec<String> {
    let events = history(cluster, index, min_slot).await;
    let body = |event: pb::RoomEvent| match event.kind {
        Some(pb::room_event::Kind::Message(message)) => Some(message.body),
        _ => None,
    };
    events.into_iter().filter_map(body).collect()
}

/// All events of the first room at one replica.
pub(crate) async fn history(cluster: &Cluster, index: usize, min_slot: u64) -> Vec<pb::RoomEvent> {
    let chat = cluster.chat(index).await;
    let mut events: Vec<pb::RoomEvent> = Vec::new();
    loop {
        let after = events.last().map_or(0, |event| event.seq);
        let request = pb::GetHistoryRequest {
            room: 1,
            range: Some(pb::get_history_request::Range::After(after)),
            limit: 500,
            ..pb::GetHistoryRequest::default()
        };
        let page = query(&chat, conditions(min_slot, false), request)
            .await
            .expect("a page");
        assert!(page.applied >= min_slot, "the state has the requested slot");
        if page.events.is_empty() {
            assert_eq!(page.head, after, "nothing is missing");
            return events;
        }
        events.extend(page.events);
    }
}
