//! What imports and exports need of a cluster.

use bytes::Bytes;
use proto::limits::IMPORT_KEYS_REQUESTED_MAX;
use proto::v1::command::Body;
use proto::v1::record_transfer::Kind;
use proto::v1::transfer_request::Kind as Request;
use proto::v1::transfer_response::Kind as Response;
use proto::v1::{
    FileChunk, FindImportedRequest, FoundEntry, Outcome, Outline, OutlinePerson, OutlineRequest,
    RecordTransfer, Role, outcome,
};

use crate::Error;
use crate::source::keys::Key;

/// Each method outlasts a change of the leader, and fails only when the cluster stays unavailable.
pub trait Cluster {
    /// Repeats the command with the same `cid` until it has a result. A refusal is [`Error::Refused`].
    fn submit(&self, body: Body) -> Result<outcome::Result, Error>;

    /// The answer contains the effect of every command that has its result.
    fn read(&self, request: Request) -> Result<Response, Error>;

    /// Stores a part of a file on a majority of the voters.
    fn store_chunk(&self, file: u64, data: Bytes) -> Result<FileChunk, Error>;

    fn read_chunk(&self, file: u64, sha256: &[u8]) -> Result<Bytes, Error>;

    /// The image as an upload would store it: small, and without its location and other metadata. `None`: it is
    /// damaged, or has too many pixels.
    fn convert_picture(&self, kind: PictureKind, content: Bytes) -> Result<Option<Vec<u8>>, Error>;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PictureKind {
    Profile,
    Emoji,
}

/// The result as [`Cluster::submit`] returns it.
pub fn accepted(outcome: Outcome) -> Result<outcome::Result, Error> {
    match outcome.result.ok_or_else(Error::wrong_answer)? {
        outcome::Result::Refusal(refusal) => Err(Error::Refused(refusal)),
        result => Ok(result),
    }
}

/// The people, rooms and emoji of now, and the imported keys that begin with `key_prefix`, unless that is empty.
pub fn outline(cluster: &dyn Cluster, key_prefix: &str) -> Result<Outline, Error> {
    let key_prefix = key_prefix.to_owned();
    match cluster.read(Request::Outline(OutlineRequest { key_prefix }))? {
        Response::Outline(outline) => Ok(outline),
        _ => Err(Error::wrong_answer()),
    }
}

/// What the room has of each key. The room 0 has nothing.
pub(crate) fn find(
    cluster: &dyn Cluster,
    room: u64,
    keys: &[Key],
) -> Result<Vec<FoundEntry>, Error> {
    let mut found = Vec::new();
    for some in keys.chunks(IMPORT_KEYS_REQUESTED_MAX).filter(|_| room != 0) {
        let keys = some.iter().map(|key| key.to_vec()).collect();
        match cluster.read(Request::FindImported(FindImportedRequest { room, keys }))? {
            Response::FindImported(answer) if answer.entries.len() == some.len() => {
                found.extend(answer.entries)
            }
            _ => return Err(Error::wrong_answer()),
        }
    }
    found.resize_with(keys.len(), FoundEntry::default);
    Ok(found)
}

/// The imported people who need a link to sign in.
pub fn unclaimed(outline: Outline) -> impl Iterator<Item = OutlinePerson> {
    outline
        .people
        .into_iter()
        .filter(|one| one.is_unclaimed && one.active && one.role() != Role::Bot)
}

/// Writes an entry of the audit log. The state machine also checks the caller's right by it.
pub(crate) fn record(cluster: &dyn Cluster, kind: Kind, detail: &str) -> Result<(), Error> {
    let (kind, detail) = (kind.into(), detail.to_owned());
    cluster
        .submit(Body::RecordTransfer(RecordTransfer {
            kind,
            detail,
            room: 0,
        }))
        .map(drop)
}
