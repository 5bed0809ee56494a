//! The Admin service of the fake replicas, and the fake membership service.

use std::sync::Arc;

use proto::v1::admin_server::Admin;
use proto::v1::membership_server::Membership;
use proto::v1::*;
use tokio_stream::StreamExt as _;
use tonic::{Request, Response, Status, Streaming};

use super::{FakeCluster, FakeReplica, Streamed, lock};

#[tonic::async_trait]
impl Admin for FakeReplica {
    type ReadLogStream = Streamed<LogEntry>;

    async fn get_status(
        &self,
        _: Request<GetStatusRequest>,
    ) -> Result<Response<GetStatusResponse>, Status> {
        self.cluster.count(|all| all.status_polls += 1);
        self.status().await.map(Response::new)
    }

    async fn read_log(
        &self,
        _: Request<ReadLogRequest>,
    ) -> Result<Response<Self::ReadLogStream>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn get_identity(
        &self,
        _: Request<GetIdentityRequest>,
    ) -> Result<Response<GetIdentityResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn install_genesis(
        &self,
        _: Request<InstallGenesisRequest>,
    ) -> Result<Response<InstallGenesisResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn confirm_genesis(
        &self,
        _: Request<ConfirmGenesisRequest>,
    ) -> Result<Response<ConfirmGenesisResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn join(&self, _: Request<JoinRequest>) -> Result<Response<JoinResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn reconfigure(
        &self,
        _: Request<ReconfigureRequest>,
    ) -> Result<Response<ReconfigureResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn transfer_lead(
        &self,
        _: Request<TransferLeadRequest>,
    ) -> Result<Response<TransferLeadResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn list_nodes(
        &self,
        _: Request<ListNodesRequest>,
    ) -> Result<Response<ListNodesResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    type BackupStream = Streamed<BackupPiece>;

    async fn backup(
        &self,
        _: Request<BackupRequest>,
    ) -> Result<Response<Self::BackupStream>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn list_users(
        &self,
        _: Request<proto::v1::ListUsersRequest>,
    ) -> Result<Response<proto::v1::ListUsersResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn submit_transfer(
        &self,
        _: Request<proto::v1::Command>,
    ) -> Result<Response<proto::v1::Outcome>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn read_transfer(
        &self,
        _: Request<proto::v1::TransferRequest>,
    ) -> Result<Response<proto::v1::TransferResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn restore_user_access(
        &self,
        _: Request<proto::v1::RestoreUserAccessRequest>,
    ) -> Result<Response<proto::v1::RestoreUserAccessResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn report_archiver(
        &self,
        _: Request<proto::v1::ArchiverReport>,
    ) -> Result<Response<proto::v1::ReportArchiverResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn get_backup_status(
        &self,
        _: Request<proto::v1::GetBackupStatusRequest>,
    ) -> Result<Response<proto::v1::BackupStatus>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn deep_check(
        &self,
        _: Request<DeepCheckRequest>,
    ) -> Result<Response<DeepCheckResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn hash_state(
        &self,
        _: Request<HashStateRequest>,
    ) -> Result<Response<HashStateResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }
}

const HEARTBEAT_MS: u32 = 200;

pub(super) struct FakeMembership(pub(super) Arc<FakeCluster>);

#[tonic::async_trait]
impl Membership for FakeMembership {
    async fn register(
        &self,
        _: Request<RegisterRequest>,
    ) -> Result<Response<RegisterResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn heartbeat(
        &self,
        _: Request<HeartbeatRequest>,
    ) -> Result<Response<HeartbeatResponse>, Status> {
        *lock(&self.0.heartbeats) += 1;
        Ok(Response::new(HeartbeatResponse {
            heartbeat_ms: HEARTBEAT_MS,
            servers: Vec::new(),
        }))
    }

    type StreamHeartbeatsStream = Streamed<StreamHeartbeatsResponse>;

    async fn stream_heartbeats(
        &self,
        request: Request<Streaming<StreamHeartbeatsRequest>>,
    ) -> Result<Response<Self::StreamHeartbeatsStream>, Status> {
        let service = Self(Arc::clone(&self.0));
        let responses = request.into_inner().map(move |_| {
            *lock(&service.0.heartbeats) += 1;
            Ok(StreamHeartbeatsResponse {
                heartbeat_ms: HEARTBEAT_MS,
                cluster: Some(service.servers()?),
            })
        });
        Ok(Response::new(Box::pin(responses)))
    }

    async fn set_draining(
        &self,
        _: Request<SetDrainingRequest>,
    ) -> Result<Response<SetDrainingResponse>, Status> {
        Err(Status::unimplemented("gateways do not call this"))
    }

    async fn get_servers(
        &self,
        _: Request<GetServersRequest>,
    ) -> Result<Response<GetServersResponse>, Status> {
        self.0.count(|all| all.server_polls += 1);
        self.servers().map(Response::new)
    }
}

impl FakeMembership {
    fn servers(&self) -> Result<GetServersResponse, Status> {
        if *lock(&self.0.membership_down) {
            return Err(Status::unavailable("down"));
        }
        let servers = lock(&self.0.addresses);
        let servers = servers.iter().map(|(node, address)| Server {
            node: *node,
            address: address.clone(),
            role: server::Role::Voter.into(),
            ..Server::default()
        });
        Ok(GetServersResponse {
            cluster_id: "c1".to_owned(),
            cluster_name: "test".to_owned(),
            formed: true,
            expected: 3,
            epoch: 1,
            servers: servers.collect(),
            ..GetServersResponse::default()
        })
    }
}
