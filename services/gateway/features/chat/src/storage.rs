//! The space that files take, for admins.

use axum::Json;
use axum::extract::State;
use proto::v1::GetStorageRequest;

use crate::Chat;
use frames::ids::UserId;
use frames::{AccountStorage, StorageAnswer};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::state::Config;
use gateway_shared::api::extract::Admin;
use gateway_shared::api::routes::{Routes, api_routes};

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        get "/api/v1/storage" => get, "getStorage", "Get file storage usage";
    }
}

async fn get(
    State(replicas): State<Replicas>,
    State(config): State<Config>,
    Admin(admin): Admin,
) -> Result<Json<StorageAnswer>, Error> {
    let request = GetStorageRequest {
        user: admin.user.id.0,
    };
    let answer = replicas.reads.query_as_admin(request).await?;
    let accounts = answer.accounts.into_iter().map(|account| AccountStorage {
        id: UserId(account.user),
        name: account.name,
        used: account.bytes,
    });
    let bytes = |mib: u32| u64::from(mib) << 20;
    let limit = |mib| Some(bytes(mib)).filter(|bytes| *bytes > 0);
    Ok(Json(StorageAnswer {
        used: answer.bytes,
        limit: limit(config.files_mib),
        account_limit: limit(config.account_files_mib),
        file_limit: bytes(config.file_mib),
        accounts: accounts.collect(),
    }))
}
