//! A folder in S3-compatible storage: for copies of backups, and for the content of files.
//!
//! `rusty_s3` signs the requests and parses the answers. `settings` finds the bucket, `keys` the
//! key, and `request` repeats what fails for a moment.

mod context;
mod download;
mod error;
mod keys;
mod limits;
mod listing;
mod profile;
mod request;
mod retention;
mod settings;
#[cfg(test)]
mod tests;
mod upload;

use std::sync::Arc;
use std::time::Duration;

use backon::ExponentialBuilder;
use bytes::Bytes;
use reqwest::Client;
use rusty_s3::Method;

pub use crate::error::Error;
use crate::keys::Keys;
pub use crate::listing::{Listing, Object};
use crate::request::Proof;
pub use crate::retention::RETENTION_RECORD;
use crate::settings::{Settings, Values};

/// A folder of a bucket, `s3://BUCKET/FOLDER`. The names of its objects do not contain the folder.
#[derive(Clone, Debug)]
pub struct Bucket {
    http: Client,
    bucket: rusty_s3::Bucket,
    keys: Arc<Keys>,
    /// Ends with a slash unless it is empty.
    folder: String,
    url: String,
    /// Values from [`limits`], which tests make smaller.
    backoff: ExponentialBuilder,
    stall_timeout: Duration,
    part_bytes: u64,
}

impl Bucket {
    /// Takes key, region and endpoint from the variables and files of the AWS tools. Sends no
    /// request.
    ///
    /// # Errors
    /// When the URL or a setting is missing or wrong.
    pub fn open(url: &str) -> Result<Self, Error> {
        Self::open_with(url, Values::of_environment())
    }

    fn open_with(url: &str, variables: Values) -> Result<Self, Error> {
        let (name, folder) = parse(url)?;
        let settings = Settings::load(variables)?;
        Ok(Self {
            keys: Arc::new(Keys::new(&settings)?),
            bucket: settings.locate(name)?,
            http: Client::builder()
                .connect_timeout(limits::CONNECT_TIMEOUT)
                .timeout(limits::REQUEST_TIMEOUT)
                .build()?,
            folder,
            url: url.trim_end_matches('/').to_owned(),
            backoff: ExponentialBuilder::new()
                .with_min_delay(limits::FIRST_PAUSE)
                .with_max_times(limits::ATTEMPTS_MAX as usize - 1),
            stall_timeout: limits::STALL_TIMEOUT,
            part_bytes: limits::PART_BYTES,
        })
    }

    /// For a location that is written and later found by listing it. Reading stays possible, because
    /// Amazon's storage keeps such names as they are.
    ///
    /// # Errors
    /// When the folder contains `//`.
    pub fn require_listable(&self) -> Result<(), Error> {
        match self.folder.contains("//") {
            true => Err(Error::EmptyFolderName(self.url.clone())),
            false => Ok(()),
        }
    }

    /// A folder below this one, or this one if `name` is empty.
    #[must_use]
    pub fn subfolder(&self, name: &str) -> Self {
        let mut below = self.clone();
        if !name.is_empty() {
            below.folder = format!("{}{name}/", self.folder);
            below.url = format!("{}/{name}", self.url);
        }
        below
    }

    /// The folder that contains this one; `None` for a whole bucket.
    #[must_use]
    pub fn parent(&self) -> Option<Self> {
        let folder = self.folder.strip_suffix('/')?;
        let above = folder.trim_end_matches(|character| character != '/');
        let url = format!("s3://{}/{above}", self.bucket.name());
        Some(Self {
            folder: above.to_owned(),
            url: url.trim_end_matches('/').to_owned(),
            ..self.clone()
        })
    }

    /// As it was opened, without a slash at the end.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.url
    }

    /// # Errors
    /// When the storage refuses, or does not answer for some time.
    pub async fn put(&self, name: &str, content: Bytes) -> Result<(), Error> {
        let request = self.request(Method::Put, name);
        match self.call(&request.content(content.clone()).await?).await {
            // An earlier attempt, whose answer was lost, may have written the object.
            Err(error) if error.is_locked() => match self.find(name).await {
                Ok(Some(stored)) if stored == content => Ok(()),
                _ => Err(error),
            },
            result => result.map(drop),
        }
    }

    /// The content of a small object; `None` if it is missing.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn find(&self, name: &str) -> Result<Option<Bytes>, Error> {
        self.call_if_present(Method::Get, name).await
    }

    /// # Errors
    /// As [`Self::put`].
    pub async fn has(&self, name: &str) -> Result<bool, Error> {
        Ok(self.call_if_present(Method::Head, name).await?.is_some())
    }

    /// Deletes an object, if there is one.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn delete(&self, name: &str) -> Result<(), Error> {
        // Unlike Amazon, Google answers 404 if there is none.
        self.call_if_present(Method::Delete, name).await.map(drop)
    }

    /// As [`Self::delete`], but returns `false` if a bucket lock still protects the object.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn delete_unless_locked(&self, name: &str) -> Result<bool, Error> {
        match self.delete(name).await {
            Err(error) if error.is_locked() => Ok(false),
            result => result.map(|()| true),
        }
    }

    async fn call_if_present(&self, method: Method, name: &str) -> Result<Option<Bytes>, Error> {
        let proof = match method {
            Method::Head => Proof::ETag,
            _ => Proof::None,
        };
        let request = self.request(method, name).expecting(proof);
        match self.call(&request).await {
            Ok(answer) => Ok(Some(answer.body)),
            Err(error) if error.is_missing_object() => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn key(&self, name: &str) -> String {
        format!("{}{name}", self.folder)
    }
}

/// The bucket and the folder of `s3://BUCKET/FOLDER`.
fn parse(url: &str) -> Result<(&str, String), Error> {
    let wrong = || Error::Url(url.to_owned());
    let rest = url.strip_prefix("s3://").ok_or_else(wrong)?;
    let (bucket, folder) = rest.split_once('/').unwrap_or((rest, ""));
    if bucket.is_empty() {
        return Err(wrong());
    }
    // The HTTP client resolves `.` and `..` in an object's URL, so listings must use the same name.
    let mut names = Vec::new();
    for name in folder.trim_matches('/').split_terminator('/') {
        match name {
            "." => {}
            ".." => _ = names.pop().ok_or_else(wrong)?,
            name => names.push(name),
        }
    }
    Ok((
        bucket,
        names.into_iter().flat_map(|name| [name, "/"]).collect(),
    ))
}
