//! Listings of objects and folders, page by page or as a whole.

use rusty_s3::Method;
use rusty_s3::actions::ListObjectsV2;

use crate::limits::PAGE_OBJECTS;
use crate::request::{Proof, Request};
use crate::{Bucket, Error, error};

/// An entry of a listing.
#[derive(Clone, Debug)]
pub struct Object {
    pub name: String,
    /// `None` if the server does not report it.
    pub size: Option<u64>,
    /// When it was written, by the server's clock. `None` if the server does not report it.
    pub modified: Option<jiff::Timestamp>,
}

/// A listing in progress. Nearly all servers sort it by name.
#[derive(Debug)]
pub struct Listing<'a> {
    bucket: &'a Bucket,
    prefix: String,
    of_folders: bool,
    next: Next,
}

/// Which page comes next.
#[derive(Debug)]
enum Next {
    First,
    Token(String),
    /// The objects after this key. If it has passed empty directories, SeaweedFS reports a full page as the
    /// last one although more objects follow.
    After(String),
    Nothing,
}

impl Bucket {
    /// Lists the objects that begin with `prefix`, for a folder that may be large.
    #[must_use]
    pub fn pages(&self, prefix: &str) -> Listing<'_> {
        Listing {
            bucket: self,
            prefix: self.key(prefix),
            of_folders: false,
            next: Next::First,
        }
    }

    /// The names of all objects that begin with `prefix`.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn list(&self, prefix: &str) -> Result<Vec<String>, Error> {
        self.pages(prefix).names().await
    }

    /// The names of the folders directly below this one.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn folders(&self) -> Result<Vec<String>, Error> {
        let mut listing = self.pages("");
        listing.of_folders = true;
        listing.names().await
    }

    /// Describes one object; `None` if it is missing. Needs permission to list, but not to read.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn describe(&self, name: &str) -> Result<Option<Object>, Error> {
        let mut listing = self.pages(name);
        while let Some(page) = listing.next_page().await? {
            if let Some(object) = page.into_iter().find(|object| object.name == name) {
                return Ok(Some(object));
            }
        }
        Ok(None)
    }
}

impl Listing<'_> {
    /// Returns `None` after the last page. Any page may be empty.
    ///
    /// # Errors
    /// As [`Bucket::put`].
    pub async fn next_page(&mut self) -> Result<Option<Vec<Object>>, Error> {
        let mut list = Request::new(Method::Get, self.bucket.bucket.base_url().clone())
            .expecting(Proof::Element("ListBucketResult"))
            .query("list-type", "2")
            .query("encoding-type", "url")
            .query("prefix", &self.prefix);
        if self.of_folders {
            list = list.query("delimiter", "/");
        }
        let list = match &self.next {
            Next::First => list,
            Next::Token(token) => list.query("continuation-token", token),
            Next::After(key) => list.query("start-after", key),
            Next::Nothing => return Ok(None),
        };
        let text = self.bucket.call(&list).await?.xml();
        let page = ListObjectsV2::parse_response(&text).map_err(|_| Error::Answer)?;
        // A server may ignore `start-after`.
        if let (Next::After(key), Some(first)) = (&self.next, page.contents.first())
            && first.key <= *key
        {
            self.next = Next::Nothing;
            return Ok(None);
        }
        self.next = match page.next_continuation_token {
            Some(token) => Next::Token(token),
            None => {
                error::require_last_page(&text)?;
                let is_full = page.contents.len() >= PAGE_OBJECTS;
                let last = page.contents.last().filter(|_| is_full);
                last.map_or(Next::Nothing, |last| Next::After(last.key.clone()))
            }
        };
        let object = |key: &str, size, modified: Option<String>| {
            let name = key.strip_prefix(&self.bucket.folder)?;
            Some(Object {
                name: name.trim_end_matches('/').to_owned(),
                size,
                modified: modified.and_then(|time| time.parse().ok()),
            })
        };
        let (folders, objects) = (page.common_prefixes.into_iter(), page.contents.into_iter());
        Ok(Some(match self.of_folders {
            true => folders
                .filter_map(|one| object(&one.prefix, None, None))
                .collect(),
            false => objects
                .filter_map(|one| object(&one.key, one.size, one.last_modified))
                .collect(),
        }))
    }

    async fn names(mut self) -> Result<Vec<String>, Error> {
        let mut names = Vec::new();
        while let Some(page) = self.next_page().await? {
            names.extend(page.into_iter().map(|object| object.name));
        }
        Ok(names)
    }
}
