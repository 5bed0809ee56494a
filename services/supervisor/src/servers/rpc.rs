//! The gRPC service `Servers`.

use std::net::SocketAddr;
use std::sync::Arc;

use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use futures_util::future::join_all;
use ops::shutdown::Token;
use proto::v1::roster_server::State;
use proto::v1::servers_server::{Servers, ServersServer};
use proto::v1::{
    AddServerRequest, AddServerResponse, IsRemovedRequest, IsRemovedResponse, SyncRosterRequest,
    SyncRosterResponse,
};
use tls::{Peer, Role};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, sleep, timeout};

use tonic::{Request, Response, Status};

use crate::network::any_address;
use crate::servers::admission;
use crate::servers::limits::{
    MEMBERSHIP_DOWN_AFTER, MESSAGE_BYTES_MAX, PORT_CHECK_TIMEOUT, STREAMS_MAX, SYNC_INTERVAL,
};
use crate::servers::shared::Shared;
use crate::{entry, identity};

pub(crate) async fn serve(shared: Arc<Shared>) {
    loop {
        let served = serve_until_failure(&shared).await;
        shared.log_once("listen for the other servers", served);
        sleep(SYNC_INTERVAL).await;
    }
}

async fn serve_until_failure(shared: &Arc<Shared>) -> anyhow::Result<()> {
    let address = SocketAddr::new(any_address(), u16::try_from(shared.local().server().port)?);
    let listener = TcpListener::bind(address).await;
    let listener = listener.map_err(|error| anyhow::anyhow!("{address}: {error}"))?;
    // Open connections have tasks of their own, which must end with this one.
    let stop = Token::new();
    let _stop_on_drop = stop.clone().drop_guard();
    let rpc = Rpc {
        shared: Arc::clone(shared),
        stop,
    };
    tonic::transport::Server::builder()
        .max_concurrent_streams(STREAMS_MAX)
        .add_service(ServersServer::new(rpc).max_decoding_message_size(MESSAGE_BYTES_MAX))
        .serve_with_incoming(shared.tls.incoming_from_anyone(listener))
        .await?;
    Ok(())
}

struct Rpc {
    shared: Arc<Shared>,
    stop: Token,
}

#[tonic::async_trait]
impl Servers for Rpc {
    async fn sync_roster(
        &self,
        request: Request<SyncRosterRequest>,
    ) -> Result<Response<SyncRosterResponse>, Status> {
        if Peer::role(&request) != Some(Role::Operator) {
            return Err(Status::permission_denied(
                "an operator certificate is required",
            ));
        }
        if self.stop.is_cancelled() {
            return Err(Status::unavailable("the server has stopped"));
        }
        let from = request
            .extensions()
            .get::<Peer>()
            .and_then(|peer| peer.address);
        let (shared, request) = (&self.shared, request.into_inner());
        if let Some(host) = from.and_then(|from| entry::host(&from.ip().to_string()).ok())
            && let Some(peer) = shared.observed().peers.get_mut(&request.caller)
        {
            peer.last_call = Some((host, Instant::now()));
        }
        if let Some(other) = &request.roster {
            shared.update(|local| roster::merge(&mut local.roster, other));
        }
        let closed_ports = match request.check_ports {
            true => closed_ports(shared).await,
            false => Vec::new(),
        };
        let mut report = shared.report();
        report.closed_ports = closed_ports;
        let roster = shared.local().roster;
        let digest = roster::digest(&roster);
        Ok(Response::new(SyncRosterResponse {
            roster: (digest != request.digest).then_some(roster),
            digest,
            report: Some(report),
        }))
    }

    async fn add_server(
        &self,
        request: Request<AddServerRequest>,
    ) -> Result<Response<AddServerResponse>, Status> {
        let from = request.extensions().get::<Peer>();
        let from = from.and_then(|peer| peer.address).map(|at| at.to_string());
        let added = Box::pin(admission::add(&self.shared, request.into_inner())).await;
        if let Err(status) = &added {
            let error = anyhow::anyhow!("{} (from {})", status.message(), from.unwrap_or_default());
            tracing::warn!(%error, "rejected a server that asked to join");
        }
        added.map(Response::new)
    }

    async fn is_removed(
        &self,
        request: Request<IsRemovedRequest>,
    ) -> Result<Response<IsRemovedResponse>, Status> {
        let local = self.shared.local.borrow();
        let server = roster::server(&local.roster, &request.get_ref().id);
        let removed = server.is_some_and(|one| one.state() == State::Removed);
        Ok(Response::new(IsRemovedResponse {
            removed,
            process: *identity::PROCESS,
        }))
    }
}

/// The services that accept no TCP connection from here. Its own ones tell a stopped service from a firewall.
async fn closed_ports(shared: &Shared) -> Vec<String> {
    let Local { own, roster, .. } = shared.local();
    let others = roster::members(&roster)
        .into_iter()
        .filter(|one| one.id != own);
    let mut services: Vec<_> = others.map(|one| (one.clone(), one.port)).collect();
    for (server, mut ports) in shared.replica_ports(MEMBERSHIP_DOWN_AFTER) {
        ports.push(roster::membership_port(&server));
        services.extend(ports.into_iter().map(|port| (server.clone(), port)));
    }
    let check = |(server, port)| if_closed(shared, server, port);
    let closed = join_all(services.into_iter().map(check)).await;
    closed.into_iter().flatten().collect()
}

async fn if_closed(shared: &Shared, server: proto::v1::RosterServer, port: u32) -> Option<String> {
    let address = format!("{}:{port}", shared.host_of(&server));
    let connected = timeout(PORT_CHECK_TIMEOUT, TcpStream::connect(address)).await;
    (!matches!(connected, Ok(Ok(_)))).then(|| format!("{}:{port}", server.host))
}
