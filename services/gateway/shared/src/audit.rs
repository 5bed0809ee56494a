//! Records bulk reads in the audit log.

use proto::v1::RecordTransfer;
use proto::v1::command::Body;
use proto::v1::record_transfer::Kind;

use frames::ids::RoomId;
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

/// Call this before the data is sent, so that nothing leaves without an entry.
pub async fn record_read(
    replicas: &Replicas,
    caller: &Identity,
    kind: Kind,
    room: Option<RoomId>,
) -> Result<(), Error> {
    let body = Body::RecordTransfer(RecordTransfer {
        kind: kind.into(),
        room: room.map_or(0, |room| room.0),
        detail: String::new(),
    });
    replicas.submit_once(caller.user.id, body).await.map(drop)
}
