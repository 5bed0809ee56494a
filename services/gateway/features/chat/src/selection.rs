//! The query parameters that search and page a list of people or rooms.

use proto::v1::Selection;
use serde::Deserialize;

use crate::limits::{LIST_IDS_MAX, LIST_PAGE_MAX};
use frames::ids::Slot;
use gateway_core::errors::Error;
use gateway_shared::limits::SEARCH_CHARS_MAX;

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
pub(crate) struct ListQuery {
    /// Searches for part of a name, ignoring case and accents. The best matches come first.
    #[cfg_attr(feature = "openapi", schemars(length(max = SEARCH_CHARS_MAX)))]
    q: Option<String>,
    /// Up to 100 ids, separated by commas.
    #[cfg_attr(
        feature = "openapi",
        schemars(regex(pattern = "^[0-9]{1,15}(,[0-9]{1,15}){0,99}$"))
    )]
    ids: Option<String>,
    /// The number of matches to skip.
    offset: Option<u32>,
    /// Defaults to 500 if `q`, `ids` or `offset` is set. Otherwise, the response has up to 10,000 rooms or
    /// 50,000 people.
    #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = LIST_PAGE_MAX)))]
    page_size: Option<u32>,
    /// The highest slot that the client has seen from any gateway. The response is at least this
    /// recent.
    pub(crate) min_slot: Slot,
}

impl ListQuery {
    /// `None`: the whole list.
    pub(crate) fn selection(&self) -> Result<Option<Selection>, Error> {
        if let (None, None, None, None) = (&self.q, &self.ids, self.offset, self.page_size) {
            return Ok(None);
        }
        let limit = page_size(self.page_size)?;
        let text = search_text(self.q.as_deref())?;
        let ids: Option<Vec<u64>> = self
            .ids
            .iter()
            .flat_map(|ids| ids.split(','))
            .map(proto::names::number)
            .collect();
        let ids = ids.filter(|ids| ids.len() <= LIST_IDS_MAX).ok_or_else(|| {
            Error::bad_request(format!(
                "ids: must be 1 to {LIST_IDS_MAX} numbers, separated by commas"
            ))
        })?;
        Ok(Some(Selection {
            text,
            ids,
            offset: self.offset.unwrap_or(0),
            limit,
        }))
    }
}

pub(crate) fn page_size(requested: Option<u32>) -> Result<u32, Error> {
    let limit = requested.unwrap_or(LIST_PAGE_MAX);
    if !(1..=LIST_PAGE_MAX).contains(&limit) {
        return Err(Error::bad_request(format!(
            "page_size: must be 1 to {LIST_PAGE_MAX}"
        )));
    }
    Ok(limit)
}

pub(crate) fn search_text(q: Option<&str>) -> Result<String, Error> {
    let text = q.unwrap_or_default();
    if text.chars().count() > SEARCH_CHARS_MAX {
        return Err(Error::bad_request(format!(
            "q: must have at most {SEARCH_CHARS_MAX} characters"
        )));
    }
    Ok(text.to_owned())
}
