//! Fault injection: an admin breaks a replica on purpose, and everyone can watch the cluster
//! recover.

use std::time::Duration;

use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::BreakRequest;
use proto::v1::break_request::Fault;
use proto::v1::demo_client::DemoClient;
use tokio::time::timeout;

use frames::ids::NodeId;
use frames::{ErrorCode, InjectFault, ReplicaFault};
use gateway_core::auth::Auth;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::state::Config;
use gateway_shared::api::extract::{Admin, Caller, JsonBody, TrustedOrigin};

/// Long enough for the others to elect a leader and to report the replica, too short for the
/// membership service to replace it.
const FAULT_DURATION: Duration = Duration::from_secs(8);
const FAULT_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) async fn inject_fault(
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    State(config): State<Config>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(node): Path<String>,
    JsonBody(InjectFault { fault }): JsonBody<InjectFault>,
) -> Result<NoContent, Error> {
    if !config.demo {
        let message = "fault injection is disabled: the demo setting is off";
        return Err(Error::new(ErrorCode::NotFound, message));
    }
    // Checked after the setting: when that is off, the route does not exist for admins either.
    let Admin(admin) = Admin::check(&auth, caller).await?;
    let not_found = || Error::no_such("replica");
    let id = NodeId(node.parse().map_err(|_| not_found())?);
    let view = replicas.cluster.view();
    let address = &view.node(id).ok_or_else(not_found)?.address;
    let channel = replicas.channels.get(address).ok_or_else(not_found)?.unary;
    let fault = match fault {
        ReplicaFault::Kill => Fault::Kill,
        ReplicaFault::Pause => Fault::Pause,
        ReplicaFault::CutOff => Fault::CutOff,
    };
    let request = BreakRequest {
        fault: fault.into(),
        for_ms: u32::try_from(FAULT_DURATION.as_millis()).unwrap_or(u32::MAX),
    };
    let mut client = DemoClient::new(channel);
    let failed = |reason: &str| Error::bad_request(format!("r{id}: {reason}"));
    timeout(FAULT_TIMEOUT, client.r#break(request))
        .await
        .map_err(|_| failed("does not respond"))?
        .map_err(|status| failed(status.message()))?;
    replicas.cluster.poll_now();
    tracing::warn!(user = %admin.user.id, node = %id, ?fault, "injected a fault into a replica");
    Ok(NoContent)
}
