//! `chatterbox join`: adds this machine to a cluster as a further server.
//!
//! The command may be interrupted anywhere and repeated. It changes nothing here until the cluster has
//! accepted the server, and then writes one file. If the cluster has accepted an earlier attempt, it
//! replaces that entry like any server that does not respond.

use std::io::{BufRead as _, IsTerminal as _};
use std::net::SocketAddr;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use cluster_client::args::ClusterArgs;
use cluster_client::local::plan::{LOCAL_CLUSTER, Plan, REPLICAS_MAX};
use cluster_client::local::roster;
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::settings::{self, Scope};
use cluster_client::local::state::{Lock, State};
use cluster_client::servers::probe_pinned;
use cluster_client::terminal::Output;
use cluster_client::{leader, remote};
use proto::v1::servers_client::ServersClient;
use proto::v1::{
    AddServerRequest, AddServerResponse, ListUsersRequest, Machine, SyncRosterRequest,
};
use tls::Pin;
use tls::authority::Authority;
use tokio::io::AsyncWriteExt as _;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};

use crate::args::JoinArgs;
use crate::slots::new_authority;
use crate::token::{SERVER_PORT, Token};
use crate::{entry, network, setup, slots, trial, up};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The cluster checks this server's port, its own leader and a server with the same name.
const CALL_TIMEOUT: Duration = Duration::from_secs(18);
/// How long to wait for a leader, here or there. The package has only just started the local cluster.
const LEADER_TIMEOUT: Duration = Duration::from_secs(30);
const RETRY_PAUSE: Duration = Duration::from_millis(500);

pub async fn run(args: JoinArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    ensure!(
        !args.up.trial,
        "a trial is only for this computer, so it cannot join a cluster: {}",
        trial::REMEDY
    );
    let address = entry::address(&args.address, SERVER_PORT)
        .with_context(|| format!("`{}` is not the address of a server", args.address))?;
    let token = read_token(args.token.as_deref(), output)?;
    let data = up::prepare_directory(&args.up.data.data)?;
    let work = server_file::directory(&data).join("joining");
    tls::create_directory(&work)?;
    let joining = tls::lock(&work);
    let known = Local::load(&data)?;
    let is_member = match &known {
        Some(local) if local.exclusion().is_some() => false,
        Some(local) if !roster::has_grown(&local.roster) => {
            Pin::of_authorities(&local.server().authority).contains(&token.pin)
        }
        // It may have been removed while it was off.
        Some(local) => !probe_pinned(&address, vec![token.pin], &local.own)
            .await
            .is_some_and(|one| one.removed),
        None => false,
    };
    match known {
        Some(local) if is_member => {
            Box::pin(exchange_rosters(&data, &local, &address, token.pin)).await?;
            output.line("This server already belongs to the cluster.")?;
        }
        before => Box::pin(enter(&args, &data, &address, &token, before, output)).await?,
    }
    drop(joining);
    Box::pin(up::start(args.up, up::Purpose::Join, output)).await
}

/// Servers whose addresses have all changed at once cannot find each other. A repeated `join` tells this
/// server one new address, and the rosters tell the rest.
async fn exchange_rosters(
    data: &Path,
    local: &Local,
    address: &str,
    pin: Pin,
) -> anyhow::Result<()> {
    let mut members = roster::members(&local.roster).into_iter();
    let creator = members.find(|one| Pin::of_authorities(&one.authority).contains(&pin));
    let mut creator = creator.cloned().with_context(|| {
        format!(
            "this server already belongs to a cluster, and the token is not from one of its servers. \
             To leave that cluster, {}delete this server's data with `chatterbox down` and \
             `chatterbox purge`",
            match roster::members(&local.roster).len() {
                1 => String::new(),
                _ => format!("run `chatterbox server remove {}`, and then ", local.server().name),
            }
        )
    })?;
    let (host, port) = ops::net::host_and_port(address).context("invalid address")?;
    (creator.host, creator.port) = (host.to_owned(), port.into());
    let request = SyncRosterRequest {
        roster: Some(local.roster.clone()),
        ..SyncRosterRequest::default()
    };
    // After an interrupted join, the supervisor may not have installed the new CA yet.
    if !local.discards_data
        && remote::use_operator_certificate(data).is_ok()
        && let Ok(response) = cluster_client::servers::ask(&creator, request).await
    {
        Local::update(data, |local| {
            roster::merge(&mut local.roster, &response.roster.unwrap_or_default());
            Ok(())
        })?;
    }
    Ok(())
}

fn read_token(given: Option<&str>, output: &mut Output) -> anyhow::Result<Token> {
    if let Some(token) = given.filter(|token| *token != "-") {
        return token.parse();
    }
    if std::io::stdin().is_terminal() {
        output.prompt("Join token: ")?;
    }
    let mut line = String::new();
    let read = std::io::stdin().lock().read_line(&mut line);
    read.context("cannot read the token from standard input")?;
    // The whole line that `server token` prints works too.
    let token = line.split_whitespace().last().unwrap_or_default();
    token.trim_start_matches('\u{feff}').parse()
}

/// `before`: the roster that this server has had so far.
async fn enter(
    args: &JoinArgs,
    data: &Path,
    address: &str,
    token: &Token,
    before: Option<Local>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let state = State::load(data)?;
    let is_running = Lock::is_held(data)?;
    // A cluster that this server was removed from, or that it is a copy in.
    let former = before
        .as_ref()
        .filter(|local| roster::has_grown(&local.roster));
    let plan = match &state {
        Some(state) if is_running => {
            state.require_current_supervisor(data)?;
            state.plan.clone()
        }
        _ => up::plan(
            &args.up,
            state.as_ref().map(|state| &state.plan),
            before.as_ref(),
        )?,
    };
    setup::require_tls(&plan)?;
    if former.is_none() {
        Box::pin(require_no_accounts(data)).await?;
    }
    // The supervisor connects the gateway to the other cluster as soon as the roster is saved.
    trial::end(data, output).await?;
    // Always a new key: this machine may be a copy of another one, or may have been stolen.
    slots::delete(data, &new_authority(data))?;
    let authority = Authority::open_or_create(&new_authority(data), LOCAL_CLUSTER)?;
    let connection = connect(address).await?;
    let server = setup::new_entry(
        &authority,
        &plan,
        &args.up.server,
        connection.local_addr()?.ip(),
    )?;
    let is_listening = |local: &&Local| {
        is_running && local.exclusion().is_none() && roster::is_shared(&local.roster)
    };
    let listening = before
        .as_ref()
        .filter(is_listening)
        .map(|local| local.server().authority);
    output.line(&format!("Joining as {} ({}) …", server.name, server.host))?;
    let own = server.id.clone();
    let request = AddServerRequest {
        secret: token.secret.to_vec(),
        server: Some(server),
        time_ms: 0,
        former_roster: former
            .map(|local| local.roster.id.clone())
            .unwrap_or_default(),
        listening_authority: listening.clone().unwrap_or_default(),
    };
    let response = tokio::select! {
        // The port must be open before the request is sent.
        biased;
        Err(error) = announce(&plan, &own), if listening.is_none() => return Err(error),
        response = Box::pin(ask_to_join(address, token.pin, request)) => response?,
    };
    for name in &response.replaced {
        output.line(&format!("  replaced {name}, which did not respond"))?;
    }
    let mut local = Local {
        own,
        roster: response.roster.unwrap_or_default(),
        discards_data: true,
        machine: Machine::default(),
    };
    local.add_old_values(response.environment);
    let keeps_shared = former.is_none();
    let mut before = before.unwrap_or_default();
    if !is_running {
        before.import(up::variables(&args.up));
    }
    keep_own_settings(&mut local, &before, keeps_shared);
    let is_listed = roster::server(&local.roster, &local.own).is_some();
    ensure!(is_listed, "{address} sent a roster without this server");
    let _lock = server_file::lock(data);
    local.save(data)
}

/// This machine's variables must not change the settings of the whole cluster. They apply here alone.
fn keep_own_settings(local: &mut Local, before: &Local, keeps_shared: bool) {
    let source = format!("the environment of {}", local.server().name);
    for (name, value) in before.environment() {
        let is_variable = before.machine.seen.get(&name) == Some(&settings::hash(&value));
        let is_kept =
            settings::scope(&name) == Some(Scope::Server) || (keeps_shared && is_variable);
        if is_kept && local.value(&name).unwrap_or_default() != value {
            local.override_here(&name, &value, &source);
        }
    }
    local.machine.seen.clone_from(&before.machine.seen);
    local.machine.version += 1;
}

/// The package starts an empty cluster on every machine, which joining may delete.
async fn require_no_accounts(data: &Path) -> anyhow::Result<()> {
    let is_running = Lock::is_held(data)?;
    if !is_running && !(1..=REPLICAS_MAX).any(|slot| slots::directory(data, slot).exists()) {
        return Ok(());
    }
    let cluster = ClusterArgs::local(data);
    let deadline = Instant::now() + LEADER_TIMEOUT;
    while is_running && Instant::now() < deadline {
        if let Ok(mut leader) = Box::pin(leader::connect(&cluster)).await
            && let Ok(users) = leader.list_users(ListUsersRequest::default()).await
        {
            if users.into_inner().people.is_empty() {
                return Ok(());
            }
            break;
        }
        sleep(RETRY_PAUSE).await;
    }
    bail!(
        "{} has a cluster of its own, whose accounts and messages joining would delete. If you no \
         longer need them, run `chatterbox down` and `chatterbox purge`. Otherwise choose another \
         directory with --data",
        data.display()
    )
}

/// Sends this server's id on each incoming connection, so that the cluster can check its address
/// and firewall.
async fn announce(plan: &Plan, id: &str) -> anyhow::Result<()> {
    let port = plan.server_port();
    let listener = TcpListener::bind(SocketAddr::new(network::any_address(), port)).await;
    let listener = listener.with_context(|| {
        format!("cannot listen on port {port}: stop the process that uses it, or choose other ports with --port")
    })?;
    loop {
        let (mut connection, _) = listener.accept().await?;
        let _ = connection.write_all(id.as_bytes()).await;
    }
}

async fn connect(address: &str) -> anyhow::Result<TcpStream> {
    let why = match timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await {
        Ok(Ok(connection)) => return Ok(connection),
        Ok(Err(error)) => error.to_string(),
        Err(_) => "no response".to_owned(),
    };
    bail!(
        "cannot connect to {address} ({why}): check the address, that the server runs, and that its \
         firewall allows this TCP port"
    )
}

async fn ask_to_join(
    address: &str,
    pin: Pin,
    mut request: AddServerRequest,
) -> anyhow::Result<AddServerResponse> {
    let deadline = Instant::now() + LEADER_TIMEOUT;
    loop {
        let connected = tls::connect_pinned(connect(address).await?, LOCAL_CLUSTER, vec![pin]);
        let channel = match timeout(CONNECT_TIMEOUT, connected).await {
            Ok(Ok(channel)) => channel,
            Ok(Err(error)) if error.kind() == std::io::ErrorKind::PermissionDenied => bail!(
                "the token was not created by the server at {address}, or was changed: use the \
                 address and the token that `chatterbox server token` prints together"
            ),
            _ => bail!("{address} is not the port on which a Chatterbox server accepts others"),
        };
        request.time_ms = ops::clock::now_ms();
        let mut client = ServersClient::new(channel);
        let response = timeout(CALL_TIMEOUT, client.add_server(request.clone())).await;
        let status = match response {
            Ok(Ok(response)) => return Ok(response.into_inner()),
            Ok(Err(status)) => status,
            Err(_) => bail!("{address} did not respond in time: repeat this command"),
        };
        if status.code() != tonic::Code::Unavailable || Instant::now() > deadline {
            bail!("{address} rejected this server: {}", status.message());
        }
        sleep(RETRY_PAUSE).await;
    }
}
