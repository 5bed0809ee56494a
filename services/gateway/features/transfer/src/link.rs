//! The cluster as a blocking thread sees it, in the name of a caller.

use std::cell::Cell;

use bytes::Bytes;
use proto::v1::command::Body;
use proto::v1::{
    FileChunk, Refusal, RefusalCode, TransferRequest, outcome, transfer_request, transfer_response,
};
use tokio::runtime::Handle;
use tokio::time::Instant;
use transfer::PictureKind;
use transfer::limits::OUTAGE_MAX;
use uuid::Uuid;

use super::Transfers;
use crate::limits::TRANSFER_RIGHT_KEPT_FOR;
use frames::ids::{Cid, FileId, RoomId, Seq, Slot, UserId};
use frames::{AccountRole, ErrorCode};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_core::limits::COMMAND_RETRY_PAUSE;
use gateway_core::limits::writes::{Exemption, exempt};
use gateway_core::proxies::ClientAddress;
use gateway_core::replicas::reads::Page;
use gateway_core::replicas::router::for_client;
use gateway_core::replicas::with_retries;
use images::conversion::Purpose;

/// Whether a role is enough for the work.
pub(super) type Right = fn(AccountRole) -> bool;

pub(super) const OWNERS: Right = |role| matches!(role, AccountRole::Owner);
pub(super) const ADMINS: Right = |role| matches!(role, AccountRole::Owner | AccountRole::Admin);
pub(super) const EVERYONE: Right = |_| true;

pub(super) struct Link {
    transfers: Transfers,
    runtime: Handle,
    user: UserId,
    session: [u8; 32],
    client: ClientAddress,
    right: Right,
    /// A room that the caller must remain a member of.
    pub(super) room: Option<RoomId>,
    /// Why the commands do not count for the caller's write limit.
    pub(super) exemption: Option<Exemption>,
    checked: Cell<Instant>,
    /// The last check included this slot.
    checked_slot: Cell<Slot>,
}

impl Link {
    pub(super) async fn open(
        transfers: &Transfers,
        caller: &Identity,
        client: ClientAddress,
        right: Right,
    ) -> Result<Self, Error> {
        require(transfers, caller.token_hash, right)
            .await?
            .map_or(Ok(()), |refusal| Err(Error::from_refusal(&refusal)))?;
        Ok(Self {
            transfers: transfers.clone(),
            runtime: Handle::current(),
            user: caller.user.id,
            session: caller.token_hash,
            client,
            right,
            room: None,
            exemption: None,
            checked: Cell::new(Instant::now()),
            checked_slot: Cell::new(Slot(0)),
        })
    }

    /// Repeats the work through an outage. It is a task of the runtime, so a shutdown only drops it.
    fn wait<T: Send + 'static, F>(
        &self,
        work: impl Fn(Transfers) -> F + Send + 'static,
    ) -> Result<T, transfer::Error>
    where
        F: Future<Output = Result<T, Error>> + Send,
    {
        let (transfers, (reply, result)) = (self.transfers.clone(), std::sync::mpsc::channel());
        self.runtime.spawn(for_client(self.client, async move {
            let until = Instant::now() + OUTAGE_MAX;
            let attempt = move || work(transfers.clone());
            let result = with_retries(until, COMMAND_RETRY_PAUSE, attempt).await;
            reply.send(result).unwrap_or_default();
        }));
        let result = result.recv().map_err(|_| transfer::Error::Stopped)?;
        result.map_err(|error| match error.is(proto::Reason::FILE_LOST) {
            true => transfer::Error::FileLost,
            false => transfer::Error::Cluster(error.message.into_owned()),
        })
    }

    fn require_right(&self) -> Result<(), transfer::Error> {
        if self.checked.get().elapsed() < TRANSFER_RIGHT_KEPT_FOR {
            return Ok(());
        }
        self.check_right()
    }

    /// For data that is about to leave the gateway: any new slot may have revoked the caller's access.
    pub(super) fn require_current_right(&self) -> Result<(), transfer::Error> {
        if self.transfers.auth.replicas.reads.seen() == self.checked_slot.get() {
            return self.require_right();
        }
        self.check_right()
    }

    fn check_right(&self) -> Result<(), transfer::Error> {
        let (user, session, right) = (self.user, self.session, self.right);
        let slot = self.transfers.auth.replicas.reads.seen();
        let refusal =
            self.wait(move |transfers| async move { require(&transfers, session, right).await })?;
        if let Some(refusal) = refusal {
            return Err(transfer::Error::Refused(refusal));
        }
        if let Some(room) = self.room {
            self.wait(move |transfers| async move {
                let reads = &transfers.auth.replicas.reads;
                reads
                    .history(user, room, Page::After(Seq(0)), 1, slot)
                    .await
            })?;
        }
        self.checked.set(Instant::now());
        self.checked_slot.set(slot);
        Ok(())
    }
}

/// Asks a replica, because the cache of sessions may not know of a new role yet.
async fn require(
    transfers: &Transfers,
    session: [u8; 32],
    right: Right,
) -> Result<Option<Refusal>, Error> {
    let user = transfers.auth.find_session(session, Slot(0)).await?;
    let (code, error) = match user.filter(|user| !user.second_factor_missing) {
        Some(user) if right(user.role) => return Ok(None),
        Some(_) => (RefusalCode::Forbidden, Error::role_too_low()),
        None => (RefusalCode::Unauthenticated, Error::unauthenticated()),
    };
    Ok(Some(Refusal {
        code: code.into(),
        reason: error.reason().0,
        message: error.message.into_owned(),
        ..Refusal::default()
    }))
}

impl transfer::Cluster for Link {
    fn submit(&self, body: Body) -> Result<outcome::Result, transfer::Error> {
        self.require_right()?;
        let (user, cid) = (self.user, Cid(Uuid::now_v7()));
        let exemption = self.exemption;
        let outcome = self.wait(move |transfers| {
            let body = body.clone();
            async move {
                let execute = transfers.auth.replicas.router.execute(user, cid, body);
                match exemption {
                    Some(why) => exempt(why, execute).await,
                    None => execute.await,
                }
            }
        })?;
        transfer::accepted(outcome)
    }

    fn read(
        &self,
        request: transfer_request::Kind,
    ) -> Result<transfer_response::Kind, transfer::Error> {
        self.require_right()?;
        self.wait(move |transfers| {
            let request = TransferRequest {
                kind: Some(request.clone()),
            };
            async move {
                let response = transfers.auth.replicas.reads.query_leader(request).await?;
                response
                    .and_then(|response| response.kind)
                    .ok_or_else(Error::behind)
            }
        })
    }

    fn store_chunk(&self, file: u64, data: Bytes) -> Result<FileChunk, transfer::Error> {
        self.wait(move |transfers| {
            let data = data.clone();
            async move { transfers.files.store(FileId(file), data).await }
        })
    }

    fn convert_picture(
        &self,
        kind: PictureKind,
        content: Bytes,
    ) -> Result<Option<Vec<u8>>, transfer::Error> {
        let user = self.user;
        let purpose = match kind {
            PictureKind::Profile => Purpose::Profile,
            PictureKind::Emoji => Purpose::Emoji,
        };
        self.wait(move |transfers| {
            let content = content.clone();
            async move {
                match transfers.files.convert(user, purpose, content).await {
                    Ok(picture) => Ok(Some(picture.content)),
                    Err(error)
                        if matches!(error.code, ErrorCode::BadRequest | ErrorCode::TooLarge) =>
                    {
                        Ok(None)
                    }
                    Err(error) => Err(error),
                }
            }
        })
    }

    fn read_chunk(&self, file: u64, sha256: &[u8]) -> Result<Bytes, transfer::Error> {
        self.require_right()?;
        let sha256 = sha256.to_vec();
        self.wait(move |transfers| {
            let sha256 = sha256.clone();
            async move { transfers.files.read(FileId(file), &sha256).await }
        })
    }
}
