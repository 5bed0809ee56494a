//! Downloads a file that an export only links to.
//!
//! Must hold: the request passes the guard, no redirect is followed, and a sign-in page is never taken for the
//! file. No finding contains the link, because Slack's have a token.

use std::fs::File;
use std::io::{Seek as _, Write as _};
use std::path::Path;
use std::time::Duration;

use outgoing::Outgoing;
use proto::v1::missing_file::Reason;
use reqwest::header::{CONTENT_TYPE, RETRY_AFTER};
use reqwest::{Response, StatusCode, Url};
use tokio::runtime::{Builder, Runtime};

use super::uploads::Lack;
use crate::Error;
use crate::limits::{FETCH_ATTEMPTS, FETCH_PAUSE_MAX, FETCH_STALL_TIMEOUT, FETCH_TIMEOUT};
use crate::progress::Progress;

#[derive(Debug)]
pub struct Fetcher {
    guard: Outgoing,
    /// Its own, because the caller's may shut down while this thread waits.
    runtime: Runtime,
}

/// A file as the export describes it.
pub(super) struct Wanted<'a> {
    pub(super) url: &'a str,
    /// 0: unknown.
    pub(super) size: u64,
    pub(super) media_type: &'a str,
    pub(super) bytes_max: u64,
}

impl Fetcher {
    /// The guard must serve nothing else, because its connections end with the fetcher.
    pub fn new(guard: reqwest::Result<Outgoing>) -> Result<Self, Error> {
        let cannot = |why: String| Error::Input(format!("cannot fetch files: {why}"));
        Ok(Self {
            guard: guard.map_err(|error| cannot(error.to_string()))?,
            runtime: Builder::new_current_thread()
                .enable_all()
                .build()
                .map_err(|error| cannot(error.to_string()))?,
        })
    }

    /// Returns the size, and a scratch file with the content.
    pub(super) fn download(
        &self,
        wanted: &Wanted<'_>,
        scratch: &Path,
        progress: &mut Progress<'_>,
    ) -> Result<Result<(u64, File), Lack>, Error> {
        let failed = |why| Ok(Err(Lack::FetchFailed(why)));
        let mut response = match self.request(wanted) {
            Ok(response) => response,
            Err(why) => return failed(why),
        };
        let (mut file, mut size) = (tempfile::tempfile_in(scratch).map_err(Error::scratch)?, 0);
        loop {
            let piece = match self.wait(response.chunk()) {
                Ok(Some(piece)) => piece,
                Ok(None) => break,
                Err(why) => return failed(why),
            };
            size += piece.len() as u64;
            if wanted.size > 0 && size > wanted.size {
                return failed(format!(
                    "the server sends more than the {} bytes of the export",
                    wanted.size
                ));
            }
            if size > wanted.bytes_max {
                return Ok(Err(Lack::Stated(Reason::TooLarge)));
            }
            file.write_all(&piece).map_err(Error::scratch)?;
            progress.advance(0)?;
        }
        if size < wanted.size {
            return failed(format!(
                "the server has sent {size} of the {} bytes of the export",
                wanted.size
            ));
        }
        file.rewind().map_err(Error::scratch)?;
        Ok(Ok((size, file)))
    }

    fn request(&self, wanted: &Wanted<'_>) -> Result<Response, String> {
        let url = Url::parse(wanted.url).map_err(|_| "its link is no address".to_owned())?;
        let mut attempt = 1;
        loop {
            let request = self
                .guard
                .get(&url)
                .map_err(|refused| refused.to_string())?;
            let response = self.wait(async { request.timeout(FETCH_TIMEOUT).send().await })?;
            let header = |name| {
                response
                    .headers()
                    .get(name)
                    .and_then(|value| value.to_str().ok())
                    .unwrap_or_default()
            };
            let is_page =
                |media_type: &str| media_type.to_ascii_lowercase().starts_with("text/html");
            match response.status() {
                StatusCode::TOO_MANY_REQUESTS if attempt < FETCH_ATTEMPTS => {
                    std::thread::sleep(
                        Duration::from_secs(header(RETRY_AFTER).parse().unwrap_or(1))
                            .min(FETCH_PAUSE_MAX),
                    );
                }
                StatusCode::OK if is_page(header(CONTENT_TYPE)) && !is_page(wanted.media_type) => {
                    return Err(
                        "the server answers with a web page; the export's token may have ended"
                            .to_owned(),
                    );
                }
                StatusCode::OK => return Ok(response),
                status if status.is_redirection() => {
                    return Err(format!(
                        "the server redirects ({status}); the export's token may have ended"
                    ));
                }
                status => return Err(format!("the server answers {status}")),
            }
            attempt += 1;
        }
    }

    fn wait<T>(&self, work: impl Future<Output = reqwest::Result<T>>) -> Result<T, String> {
        let done = self
            .runtime
            .block_on(async { tokio::time::timeout(FETCH_STALL_TIMEOUT, work).await });
        done.map_err(|_| "the server does not answer".to_owned())?
            .map_err(|error| {
                let error: &dyn std::error::Error = &error.without_url();
                std::iter::successors(Some(error), |error| error.source())
                    .last()
                    .unwrap_or(error)
                    .to_string()
            })
    }
}
