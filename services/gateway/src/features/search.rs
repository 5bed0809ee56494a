//! Full-text search.

pub(crate) mod query;

use std::sync::Arc;

use axum::Json;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use serde::Deserialize;

use crate::app::App;
use crate::features::search::query::parse;
use crate::shared::errors::Error;
use crate::shared::extract::Caller;
use crate::shared::limits::{SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};
use frames::SearchAnswer;
use frames::ids::{Slot, number};

/// The query parameters of a search.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct SearchParams {
    q: String,
    #[serde(deserialize_with = "number")]
    cursor: u64,
    limit: Option<u32>,
    min_slot: Slot,
}

/// `GET /api/v1/search`.
pub(crate) async fn search(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    query: Result<Query<SearchParams>, QueryRejection>,
) -> Result<Json<SearchAnswer>, Error> {
    let Query(params) = query.map_err(|rejection| Error::bad_request(rejection.body_text()))?;
    let search_query = parse(&params.q)?;
    let limit = params.limit.unwrap_or(SEARCH_PAGE_DEFAULT);
    if !(1..=SEARCH_PAGE_MAX).contains(&limit) {
        return Err(Error::bad_request(format!(
            "limit: 1 to {SEARCH_PAGE_MAX} are allowed"
        )));
    }
    let page = (params.cursor, limit);
    let found = app
        .reads
        .search(caller.user.id, search_query, page, params.min_slot);
    Ok(Json(found.await?))
}
