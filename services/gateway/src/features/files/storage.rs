//! The space that files take, for admins.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use proto::v1::GetStorageRequest;

use crate::app::App;
use crate::shared::errors::Error;
use crate::shared::extract::Admin;
use crate::shared::replicas::cluster::SHARD;
use crate::shared::replicas::reads::ReplicaClient;
use frames::ids::{Slot, UserId};
use frames::{AccountStorage, StorageAnswer};

/// `GET /api/v1/storage`.
pub(crate) async fn get(
    State(app): State<Arc<App>>,
    Admin(admin): Admin,
) -> Result<Json<StorageAnswer>, Error> {
    let min_slot = app.reads.at_least(Slot(0));
    let request = GetStorageRequest {
        shard: SHARD,
        min_slot: min_slot.0,
        user: admin.user.id.0,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.get_storage(request).await };
    let answer = app.reads.read(min_slot, ask).await;
    let answer = answer.map_err(|status| Error::from_admin_status(&status))?;
    let accounts = answer.accounts.into_iter().map(|account| AccountStorage {
        id: UserId(account.user),
        name: account.name,
        used: account.bytes,
    });
    let bytes = |mib: u32| u64::from(mib) << 20;
    let limit = |mib| Some(bytes(mib)).filter(|bytes| *bytes > 0);
    Ok(Json(StorageAnswer {
        used: answer.bytes,
        limit: limit(app.options.files_mib),
        account_limit: limit(app.options.account_files_mib),
        file_limit: bytes(app.options.file_mib),
        accounts: accounts.collect(),
    }))
}
