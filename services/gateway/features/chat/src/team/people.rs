//! The list of people. A client may load all of it after each reconnect, so the gateway keeps a
//! compressed copy.
//!
//! Must hold: the copy is as current as a read, and goes only to users whom it lists as insiders.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use proto::v1::{ListPeopleRequest, Selection};
use tokio::sync::Mutex;

use crate::selection::ListQuery;
use frames::ids::{Slot, UserId};
use frames::{PeopleAnswer, PersonEntry};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::reads::Reads;
use gateway_shared::api::extract::{Caller, Params, READ};
use gateway_shared::gzip::Gzipped;

#[cfg(feature = "openapi")]
use {
    aide::OperationOutput,
    aide::generate::GenContext,
    aide::openapi::{self, Operation},
};

/// Clones share the copy. Its lock is held while it is refreshed, so waiting requests share that work.
#[derive(Clone, Debug, Default)]
pub(crate) struct PeopleCache(Arc<Mutex<Option<Cached>>>);

#[derive(Debug)]
struct Cached {
    /// The copy has all changes up to this slot.
    slot: Slot,
    /// Ascending.
    insiders: Vec<UserId>,
    body: Gzipped,
}

pub(super) async fn list(
    State(replicas): State<Replicas>,
    State(cache): State<PeopleCache>,
    Caller(caller): Caller<READ>,
    headers: HeaderMap,
    Params(query): Params<ListQuery>,
) -> Result<People, Error> {
    let (reads, user, selection) = (&replicas.reads, caller.user.id, query.selection()?);
    // A read that has to wait for its slot must not hold the lock.
    if selection.is_none()
        && query.min_slot <= reads.seen()
        && caller.user.role.is_insider()
        && Gzipped::is_accepted(&headers)
        && let Some(body) = cache.get(reads, user).await?
    {
        return Ok(People(
            ([(header::CONTENT_TYPE, "application/json")], body).into_response(),
        ));
    }
    Ok(People(
        Json(read(reads, user, selection, query.min_slot).await?).into_response(),
    ))
}

async fn read(
    reads: &Reads,
    user: UserId,
    selection: Option<Selection>,
    min_slot: Slot,
) -> Result<PeopleAnswer, Error> {
    let request = ListPeopleRequest {
        user: user.0,
        selection,
    };
    let found = reads.query_at(min_slot, request).await?;
    Ok(PeopleAnswer {
        people: found
            .people
            .into_iter()
            .map(PersonEntry::from_wire)
            .collect(),
        has_more: found.has_more,
    })
}

impl PeopleCache {
    /// `None`: the user is no longer an insider.
    async fn get(&self, reads: &Reads, user: UserId) -> Result<Option<Gzipped>, Error> {
        let required = reads.seen();
        let mut cached = self.0.lock().await;
        let slot = reads.seen();
        if let Some(copy) = cached.as_mut() {
            if copy.slot < required {
                let changes = reads.team_changes(copy.slot).await;
                if !changes.all_people && changes.people.is_empty() {
                    copy.slot = slot;
                }
            }
            if copy.slot >= required {
                return Ok(copy
                    .insiders
                    .binary_search(&user)
                    .ok()
                    .map(|_| copy.body.clone()));
            }
        }
        let answer = read(reads, user, None, slot).await?;
        let insiders: Vec<UserId> = answer
            .people
            .iter()
            .filter(|one| one.active && one.role.is_insider())
            .map(|one| one.id)
            .collect();
        if insiders.binary_search(&user).is_err() {
            return Ok(None);
        }
        let json =
            serde_json::to_vec(&answer).map_err(|error| Error::internal(error.to_string()))?;
        let body = Gzipped::new(json).await?;
        *cached = Some(Cached {
            slot,
            insiders,
            body: body.clone(),
        });
        Ok(Some(body))
    }
}

/// A [`PeopleAnswer`], which may be compressed already.
pub(super) struct People(Response);

impl IntoResponse for People {
    fn into_response(self) -> Response {
        self.0
    }
}

#[cfg(feature = "openapi")]
impl OperationOutput for People {
    type Inner = PeopleAnswer;

    fn inferred_responses(
        context: &mut GenContext,
        operation: &mut Operation,
    ) -> Vec<(Option<u16>, openapi::Response)> {
        Json::<PeopleAnswer>::inferred_responses(context, operation)
    }
}
