//! Sets failpoints while the process runs. Served only if a test has enabled failpoints.

use proto::v1::failpoints_server;
use proto::v1::{SetFailpointRequest, SetFailpointResponse};
use tonic::{Request, Response, Status};

use crate::errors::RpcError;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Failpoints;

#[tonic::async_trait]
impl failpoints_server::Failpoints for Failpoints {
    async fn set(
        &self,
        request: Request<SetFailpointRequest>,
    ) -> Result<Response<SetFailpointResponse>, Status> {
        let SetFailpointRequest { name, actions } = request.into_inner();
        fail::cfg(name.clone(), &actions).map_err(RpcError::InvalidArgument)?;
        tracing::warn!(name, actions, "failpoint set");
        Ok(Response::new(SetFailpointResponse {}))
    }
}
