//! Creates, finds and deletes the records of files in the replicated state.

use proto::Reason;
use proto::v1::{CreateFile, DeleteFile, GetFileRequest, GetFileResponse, command, outcome};
use tonic::Code;

use crate::files::metadata::Metadata;
use crate::files::{Files, no_space, no_such_file};
use frames::ErrorCode;
use frames::ids::{FileId, Slot, UserId};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;

pub async fn create(
    files: &Files,
    user: UserId,
    size: u64,
    new: Metadata,
) -> Result<FileId, Error> {
    let options = &files.config;
    let bytes = |mib: u32| u64::from(mib) << 20;
    if size > bytes(options.file_mib) {
        let message = match options.file_mib {
            0 => "file uploads are disabled on this server".to_owned(),
            mib => format!("a file can be at most {mib} MiB"),
        };
        return Err(Error::new(ErrorCode::TooLarge, message).because(Reason::FILE_TOO_LARGE));
    }
    if !files
        .replicas
        .cluster
        .fresh_view()
        .await
        .has_space_for_files()
    {
        return Err(no_space());
    }
    let create = CreateFile {
        name: content::file_name::tidy(&new.name),
        size,
        width: new.width,
        height: new.height,
        blurhash: new.blurhash,
        account_bytes_max: bytes(options.account_files_mib),
        total_bytes_max: bytes(options.files_mib),
    };
    let body = command::Body::CreateFile(create);
    match files.replicas.submit_once(user, body).await? {
        outcome::Result::FileCreated(created) => Ok(FileId(created.file)),
        other => {
            tracing::error!(?other, "unexpected result type for a file command");
            Err(Error::internal("a replica returned an unexpected result"))
        }
    }
}

/// `latest`: as of now, for an upload that another gateway may have continued.
pub async fn find(
    files: &Files,
    caller: &Identity,
    file: FileId,
    latest: bool,
) -> Result<GetFileResponse, Error> {
    let request = GetFileRequest {
        user: caller.user.id.0,
        file: file.0,
    };
    let reads = &files.replicas.reads;
    if latest {
        return reads.query_leader(request).await?.ok_or_else(no_such_file);
    }
    match reads.query_at(Slot(0), request).await {
        Err(status) if status.code() == Code::NotFound => Err(no_such_file()),
        found => Ok(found?),
    }
}

/// How much of the file has arrived.
pub fn received(found: &GetFileResponse) -> u64 {
    found.chunks.iter().map(|chunk| u64::from(chunk.size)).sum()
}

/// Deletes an upload that no message contains.
pub async fn delete(files: &Files, user: UserId, file: FileId) -> Result<(), Error> {
    let body = command::Body::DeleteFile(DeleteFile { file: file.0 });
    files.replicas.submit_once(user, body).await?;
    Ok(())
}
