//! Requests the status of membership, replicas and gateways concurrently.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use crate::local::kind::Kind;
use crate::local::plan::{certificates, scheme, trial_file};
use crate::local::roster;
use crate::local::server_file::Local;
use crate::local::state::{Lock, State};
use anyhow::{Context as _, bail};
use futures_util::future::{OptionFuture, join_all};
use proto::v1;

use super::backups::Backups;
use super::issues::{self, Issue};
use super::servers::{self, Reports};
use super::view::{self, Gateway, Membership, Replica, View};
use super::{half_broken, machine, overall, remedies};
use crate::args::ClusterArgs;
use crate::http;
use crate::remote::{self, host_and_port};

/// An election takes less than a second. While one lasts, there is nothing to report yet: a check
/// that runs in that moment would raise a false alarm.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(3);
const ELECTION_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// A replica declares its disk stalled 5 s after a test write began.
const DISK_TEST_TIMEOUT: Duration = Duration::from_secs(8);

/// Variables that name the membership service in the containers of a cluster.
const VARIABLES: [&str; 2] = [
    "CHATTERBOX_GATEWAY_MEMBERSHIP",
    "CHATTERBOX_REPLICA_MEMBERSHIP",
];
const DEFAULT_MEMBERSHIP: &str = "127.0.0.1:1051";

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Services {
    /// host:port of membership.
    pub membership: Option<String>,
    /// host:port of replicas known without membership.
    pub replicas: Vec<String>,
    /// Names and host:port of gateways that can be reached from here.
    pub gateways: Vec<(String, String)>,
    /// Whether these gateways use HTTPS.
    https: bool,
    /// Replica names by address, for replicas that do not respond.
    names: BTreeMap<String, String>,
    /// Addresses for metrics by process.
    metrics: BTreeMap<String, String>,
    /// Whether this is a local cluster that was stopped.
    pub stopped: bool,
    /// The data directory as the command has named it, if that is where the cluster was found.
    data: Option<PathBuf>,
    /// The operator's certificate of the local cluster cannot be used, for this reason.
    certificate_error: Option<String>,
    /// The directory without a cluster, if nothing else names one.
    searched: Option<PathBuf>,
    /// The roster, if it [is shared](roster::is_shared).
    server: Option<Local>,
    issues: Vec<Issue>,
}

impl Services {
    /// Like [`find_services`].
    pub fn of(cluster: &ClusterArgs) -> anyhow::Result<Self> {
        find_services(
            &cluster.data.data,
            cluster.membership.as_deref(),
            &cluster.replica,
        )
    }

    /// Whether neither a flag, nor a local cluster, nor a variable named the cluster.
    pub fn is_guess(&self) -> bool {
        self.searched.is_some()
    }

    /// For `status`, which reports as much as possible without a valid certificate. In a container it
    /// reports on membership even if the flags name only replicas.
    pub fn for_status(cluster: &ClusterArgs) -> anyhow::Result<Self> {
        let mut services = locate(
            &cluster.data.data,
            cluster.membership.as_deref(),
            &cluster.replica,
        )?;
        if services.membership.is_none() {
            services.membership =
                membership_of_container().map(|url| host_and_port(&url).to_owned());
        }
        Ok(services)
    }

    /// Makes the commands in a text work for this cluster.
    pub fn adapt(&self, text: &str) -> String {
        let adapted = self
            .data
            .as_ref()
            .map(|data| remedies::for_directory(text, data));
        adapted.unwrap_or_else(|| text.to_owned())
    }

    /// Uses the operator's certificate of the local cluster in `data`.
    fn use_certificate(&mut self, data: &Path, state: &State) {
        if state.plan.plain || !certificates(data).exists() {
            return;
        }
        let used = remote::use_operator_certificate(data);
        self.certificate_error = used.err().map(|error| format!("{error:#}"));
    }
}

/// Finds the services by the flags, else by the local cluster in `data`, else by the environment of
/// a container, else at the default port.
pub fn find_services(
    data: &Path,
    membership: Option<&str>,
    replicas: &[String],
) -> anyhow::Result<Services> {
    let services = locate(data, membership, replicas)?;
    if let Some(error) = &services.certificate_error {
        bail!(
            "{error}: the supervisor renews the certificate within ten seconds, or logs why it cannot \
             (chatterbox logs supervisor)"
        );
    }
    Ok(services)
}

fn locate(data: &Path, membership: Option<&str>, replicas: &[String]) -> anyhow::Result<Services> {
    let replicas: Vec<String> = replicas
        .iter()
        .map(|url| host_and_port(url).to_owned())
        .collect();
    if membership.is_some() || !replicas.is_empty() {
        let mut services = Services {
            membership: membership.map(|url| host_and_port(url).to_owned()),
            replicas,
            ..Services::default()
        };
        // Flags also work with a damaged data directory.
        if let Ok(Some(state)) = State::load(data) {
            let mut named = services.membership.iter().chain(&services.replicas);
            if named.any(|address| state.listens(address)) {
                services.use_certificate(data, &state);
            }
        }
        return Ok(services);
    }
    if let Some(state) = State::load(data)? {
        let absolute = data
            .canonicalize()
            .context("cannot find the data directory")?;
        let supervised = Lock::is_held(data)?;
        let stopped = !supervised && state.running(&absolute).is_empty();
        let of = |kind: Kind| state.processes_of(kind);
        let metrics = state.processes.iter();
        let metrics = metrics.filter_map(|one| Some((one.name.clone(), one.metrics.clone()?)));
        // The supervisor replaces a damaged file.
        let local = Local::load(data).ok().flatten();
        let server = local.clone().filter(|one| roster::is_shared(&one.roster));
        let has_grown = server
            .as_ref()
            .is_some_and(|one| roster::has_grown(&one.roster));
        let mut services = Services {
            membership: Some(state.membership.clone()),
            replicas: of(Kind::Replica)
                .map(|replica| replica.address.clone())
                .collect(),
            gateways: of(Kind::Gateway)
                .map(|gateway| (gateway.shown_name().to_owned(), gateway.address.clone()))
                .collect(),
            https: state.is_https(),
            names: of(Kind::Replica)
                .filter(|replica| !has_grown || replica.label.is_some())
                .map(|replica| (replica.address.clone(), replica.shown_name().to_owned()))
                .collect(),
            metrics: metrics.collect(),
            stopped,
            data: Some(data.to_owned()),
            server,
            ..Services::default()
        };
        if !stopped {
            services.use_certificate(data, &state);
            let name = machine::name_of(local.as_ref());
            services
                .issues
                .extend((!supervised).then(|| machine::no_supervisor(&name)));
            services
                .issues
                .extend(machine::issues(data, &state, local.as_ref()));
        }
        return Ok(services);
    }
    let named = membership_of_container();
    let membership = named.as_deref().map_or(DEFAULT_MEMBERSHIP, host_and_port);
    Ok(Services {
        membership: Some(membership.to_owned()),
        searched: named.is_none().then(|| data.to_owned()),
        ..Services::default()
    })
}

fn membership_of_container() -> Option<String> {
    VARIABLES.iter().find_map(|name| std::env::var(name).ok())
}

/// The view for a command that needs to find the leader or the replicas.
pub async fn collect(services: &Services) -> View {
    let deadline = Instant::now() + ELECTION_TIMEOUT;
    loop {
        let view = collect_once(services, v1::GetStatusRequest::default()).await;
        if !is_electing(&view) || Instant::now() > deadline {
            return view;
        }
        tokio::time::sleep(ELECTION_POLL_INTERVAL).await;
    }
}

/// The view for `status`. It makes idle replicas test their disks, and waits for the results.
pub async fn examine(services: &Services) -> View {
    let server = services.server.as_ref();
    if let Some((why, remedy)) = server.and_then(Local::exclusion) {
        let issue = Issue::new("excluded", why, services.adapt(&remedy)).severe(true);
        let view = View::judge(Membership::default(), Vec::new(), Vec::new());
        return view.with_issues(Vec::new(), Some(issue));
    }
    let reports = OptionFuture::from(server.filter(|_| !services.stopped).map(Reports::collect));
    let (mut view, reports) = tokio::join!(Box::pin(examine_replicas(services)), reports);
    if let Some(reports) = reports {
        reports.add_to(&mut view);
    }
    if services.stopped {
        view.summary = services.adapt(&view.summary);
    } else if !view.is_unknown() {
        view.issues.extend(overall::issues(&view));
        view.issues.sort_by_key(|issue| issue.id != "cannot-send");
    }
    let data = services.data.as_deref();
    if !data.is_some_and(|data| trial_file(data).exists()) {
        let backups = view
            .backups
            .as_ref()
            .and_then(|one| one.risk(data.is_some(), ops::clock::now_ms()));
        view.risks = overall::single_point_of_failure(&view)
            .into_iter()
            .chain(backups)
            .collect();
    }
    for issue in view.issues.iter_mut().chain(&mut view.risks) {
        issue.remedy = services.adapt(&issue.remedy);
    }
    view.conclude();
    view
}

async fn examine_replicas(services: &Services) -> View {
    let began = Instant::now();
    loop {
        let mut view = collect_once(services, v1::GetStatusRequest { check_disk: true }).await;
        // Links and gateways recover a moment after the replica that they were missing.
        let is_recovering = view.writable && view.has_connection_issue();
        let is_settling =
            (is_electing(&view) || is_recovering) && began.elapsed() < ELECTION_TIMEOUT;
        let is_testing = view.replicas.iter().any(Replica::is_disk_unproven);
        if !is_settling && (!is_testing || began.elapsed() > DISK_TEST_TIMEOUT) {
            add_backups(&mut view).await;
            return view;
        }
        tokio::time::sleep(ELECTION_POLL_INTERVAL).await;
    }
}

const fn is_electing(view: &View) -> bool {
    !view.quorum && view.up * 2 > view.voters
}

async fn collect_once(services: &Services, request: v1::GetStatusRequest) -> View {
    let requested = match &services.membership {
        Some(address) => Some(remote::servers(address).await),
        None => None,
    };
    let (known, error) = match requested {
        Some(Ok(known)) => (Some(known), None),
        Some(Err(error)) => (None, Some(format!("{error:#}"))),
        None => (None, None),
    };
    let servers = known.iter().flat_map(|known| &known.servers);
    let mut addresses: BTreeMap<String, Vec<v1::Server>> = BTreeMap::new();
    for server in servers {
        addresses
            .entry(server.address.clone())
            .or_default()
            .push(server.clone());
    }
    for address in &services.replicas {
        addresses.entry(address.clone()).or_default();
    }
    let mut replicas = request_all(addresses, request).await;
    // Each replica knows the others, so one --replica is enough to list all.
    let requested: Vec<&str> = replicas
        .iter()
        .map(|replica| replica.address.as_str())
        .collect();
    let peers: Vec<(u64, String)> = replicas.iter().flat_map(Replica::peers).cloned().collect();
    let others = peers
        .iter()
        .filter(|(_, peer)| !requested.contains(&peer.as_str()));
    let others = others.map(|(_, peer)| (peer.clone(), Vec::new())).collect();
    replicas.extend(request_all(others, request).await);
    for replica in &mut replicas {
        replica.name_if_unknown(services.names.get(&replica.address));
        replica.identify(&peers);
        replica.server = services
            .server
            .as_ref()
            .and_then(|local| servers::server_at(local, &replica.address));
    }
    // The membership service may still list a node at its first address.
    let is_advertised = |one: &Replica| {
        services.replicas.contains(&one.address) || peers.contains(&(one.node, one.address.clone()))
    };
    if services.server.is_some() {
        replicas.sort_by_key(|replica| !is_advertised(replica));
    }
    remove_aliases(&mut replicas);
    let (gateways, public) = gateways(services, known.as_ref()).await;
    let membership = Membership {
        address: services.membership.clone().unwrap_or_default(),
        reachable: known.is_some(),
        error,
        formed: known.as_ref().is_some_and(|known| known.formed),
        waiting_for: known
            .map(|known| known.waiting_for)
            .filter(|words| !words.is_empty()),
    };
    let unknown = unknown(services, &membership, &replicas).await;
    let mut issues = services.issues.clone();
    let error = services.certificate_error.as_deref();
    issues.extend(error.map(issues::unusable_certificate));
    if services.data.is_none() {
        issues.extend(issues::of_own_certificate());
        // In a gateway's container.
        let setting = |key| {
            ops::config::look_up(Kind::Gateway.prefix(), key, |name| std::env::var(name).ok())
        };
        let public = setting("public_tls");
        issues
            .extend(public.and_then(|directory| {
                issues::of_public_certificate_in("the gateways", &directory)
            }));
    }
    issues.extend(public);
    View::judge(membership, replicas, gateways)
        .stopped(services.stopped)
        .with_issues(issues, unknown)
        .with_metrics(services.metrics.clone())
}

/// Keeps one entry of a node that is known under several addresses, if possible one that responds.
fn remove_aliases(replicas: &mut Vec<Replica>) {
    replicas.sort_by_key(|replica| !replica.is_reachable());
    let mut seen = BTreeSet::new();
    replicas.retain(|replica| replica.node == 0 || seen.insert(replica.node));
}

/// Why the state of the cluster is unknown, if nothing responded because this command asked at the
/// wrong place or in the wrong way.
async fn unknown(
    services: &Services,
    membership: &Membership,
    replicas: &[Replica],
) -> Option<Issue> {
    let reached = replicas.iter().any(Replica::is_reachable);
    if reached || services.stopped || services.certificate_error.is_some() {
        return None;
    }
    let replicas = replicas.iter().map(|one| (&one.address, &one.error));
    for (address, error) in [(&membership.address, &membership.error)]
        .into_iter()
        .chain(replicas)
    {
        if let Some(error) = error
            && let Some(issue) = issues::wrong_encryption(address, error).await
        {
            return Some(issue);
        }
    }
    let searched = services.searched.as_ref().filter(|_| !membership.reachable);
    Some(issues::wrong_place(searched?, &membership.address))
}

/// Requests the status of replicas, with what membership knows about each address.
async fn request_all(
    addresses: BTreeMap<String, Vec<v1::Server>>,
    request: v1::GetStatusRequest,
) -> Vec<Replica> {
    let requested = addresses.into_iter().map(|(address, known)| async move {
        let status = remote::status_with(&address, request).await;
        replicas_at(address, &known, status)
    });
    join_all(requested).await.into_iter().flatten().collect()
}

/// The replicas at one address. A replica that lost its disk was replaced by another one there.
/// Both are listed: the one that responds, and the one that will not return.
fn replicas_at(
    address: String,
    known: &[v1::Server],
    status: anyhow::Result<v1::GetStatusResponse>,
) -> Vec<Replica> {
    let responding_disk = status
        .as_ref()
        .map(|status| status.disk_id.clone())
        .unwrap_or_default();
    let (present, replaced): (Vec<_>, Vec<_>) = known
        .iter()
        .partition(|server| status.is_err() || server.disk_id == responding_disk);
    let lost = replaced
        .into_iter()
        .filter(|server| server.node != 0)
        .map(|server| {
            let error = anyhow::anyhow!("another disk is in use at its address");
            Replica::new(address.clone(), Some(server), Err(error))
        });
    let mut replicas: Vec<Replica> = lost.collect();
    // If none responds, lists the voter.
    let present = present.into_iter().max_by_key(|server| server.node);
    replicas.push(Replica::new(address.clone(), present, status));
    replicas
}

/// All gateways that membership knows, and those of the local cluster. Only the latter are asked
/// whether they are ready, because those in containers have addresses of another network. Also
/// returns the issues of silent gateways and of public certificates.
async fn gateways(
    services: &Services,
    known: Option<&v1::GetServersResponse>,
) -> (Vec<Gateway>, Vec<Issue>) {
    let mut issues = Vec::new();
    let mut found: BTreeMap<String, Gateway> = BTreeMap::new();
    let roster = services.server.as_ref().map(|local| &local.roster);
    let is_current = |info: &&v1::GatewayInfo| {
        roster.is_none_or(|roster| !servers::is_former_gateway(roster, &info.name))
    };
    for info in known
        .iter()
        .flat_map(|known| &known.gateways)
        .filter(is_current)
    {
        let health = info
            .can_send()
            .and_then(|_| info.health.clone())
            .unwrap_or_default();
        let gateway = Gateway {
            name: info.name.clone(),
            address: info.address.clone(),
            connections: Some(info.connections),
            last_heard_ms: Some(info.last_heard_ms),
            ready: None,
            can_send: info.can_send(),
            problem: Some(health.cannot_send).filter(|problem| !problem.is_empty()),
            tunnelled: health.tunnelled.into_iter().map(view::name).collect(),
        };
        found.insert(info.name.clone(), gateway);
    }
    // A local gateway is asked directly.
    let silent = known.iter().flat_map(|known| &known.silent_gateways);
    let is_remote =
        |info: &&v1::GatewayInfo| services.gateways.iter().all(|(name, _)| *name != info.name);
    issues.extend(
        silent
            .filter(is_remote)
            .filter(is_current)
            .map(half_broken::silent_gateway),
    );
    for (name, address) in &services.gateways {
        let found_there = http::readiness(&format!("{}://{address}", scheme(services.https))).await;
        // An automatic certificate may be short-lived, and its renewal has warnings of its own.
        let is_automatic = roster.is_some_and(|one| roster::served_certificate(one).is_some());
        let days = found_there
            .certificate_days
            .filter(|days| !is_automatic || *days < 0);
        issues.extend(days.and_then(|days| issues::of_public_certificate(name, days)));
        let gateway = found.entry(name.clone()).or_insert_with(|| Gateway {
            name: name.clone(),
            ..Gateway::default()
        });
        gateway.address.clone_from(address);
        gateway.ready = Some(found_there.is_ready);
        // Its own response is newer than its report to the membership service.
        gateway.can_send = match found_there.cannot_send {
            Some(_) => Some(false),
            None => found_there.is_ready.then_some(true),
        };
        gateway.problem = found_there.cannot_send.or(found_there.reason);
    }
    (found.into_values().collect(), issues)
}

/// Adds the status of backups from the leader, as the alerts do. Without a leader, it asks the replica
/// that has applied the most.
async fn add_backups(view: &mut View) {
    let members = view.replicas.iter().filter(|one| one.applied.is_some());
    let leads = |one: &Replica| view.leader.as_ref() == Some(&one.name);
    let Some(newest) = members.max_by_key(|one| (leads(one), one.applied)) else {
        return;
    };
    match remote::backup_status(&newest.address).await {
        Ok(status) => {
            let lost = status.losses.clone().unwrap_or_default();
            let now_ms = ops::clock::now_ms();
            view.issues.extend(super::losses::issues(&lost, now_ms));
            let backups = Backups::new(status);
            view.issues.extend(backups.issues());
            view.backups = Some(backups);
        }
        Err(error) => view
            .issues
            .push(half_broken::unknown_backups(&newest.label(), &error)),
    }
}

#[cfg(test)]
mod tests {
    use crate::local::plan::Plan;
    use crate::local::state::State;

    use super::super::view::tests::status;
    use super::{Replica, find_services, remove_aliases, replicas_at, v1};

    #[test]
    fn lists_a_lost_replica_beside_its_replacement() {
        let server = |node: u64, disk: &str| v1::Server {
            node,
            disk_id: disk.to_owned(),
            ..Default::default()
        };
        let known = [server(2, "old"), server(0, "new")];
        let answer = v1::GetStatusResponse {
            disk_id: "new".to_owned(),
            ..status(0, "", 0)
        };
        let found = replicas_at("h:1".to_owned(), &known, Ok(answer));
        let shown: Vec<_> = found
            .iter()
            .map(|r| (r.name.as_str(), r.error.is_some()))
            .collect();
        assert_eq!(shown, [("r2", true), ("-", false)]);
        let found = replicas_at("h:1".to_owned(), &known, Err(anyhow::anyhow!("down")));
        let shown: Vec<_> = found
            .iter()
            .map(|r| (r.name.as_str(), r.error.is_some()))
            .collect();
        assert_eq!(shown, [("r2", true)]);
    }

    #[test]
    fn prefers_flags_over_the_local_cluster() {
        let directory = tempfile::tempdir().expect("directory");
        let data = directory.path();
        let found = find_services(data, None, &[]).expect("services");
        assert!(found.membership.is_some() && found.replicas.is_empty());
        State::new(Plan::new(Some(2050), None, None, None, None))
            .save(data)
            .expect("save");
        let found = find_services(data, None, &[]).expect("services");
        assert_eq!(found.membership.as_deref(), Some("127.0.0.1:2051"));
        assert_eq!(found.replicas.len(), 3);
        let found = find_services(data, None, &["http://h:1".to_owned()]).expect("services");
        assert_eq!(
            (found.membership, found.replicas),
            (None, vec!["h:1".to_owned()])
        );
    }

    #[test]
    fn lists_each_node_once_under_its_id_without_membership() {
        let peers = [(1, "old:1".to_owned()), (2, "down:1".to_owned())];
        let down =
            |address: &str| Replica::new(address.to_owned(), None, Err(anyhow::anyhow!("down")));
        let up = |address: &str| Replica::new(address.to_owned(), None, Ok(status(1, "leader", 5)));
        let mut replicas = vec![down("old:1"), down("down:1"), up("new:1"), up("alias:1")];
        for replica in &mut replicas {
            replica.identify(&peers);
        }
        remove_aliases(&mut replicas);
        let shown: Vec<_> = replicas
            .iter()
            .map(|one| (one.name.as_str(), one.address.as_str()))
            .collect();
        assert_eq!(shown, [("r1", "new:1"), ("r2", "down:1")]);
    }
}
