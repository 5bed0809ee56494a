//! Downloads a file that an export only links to.
//!
//! Must hold: the request passes the guard, no redirect is followed, and a sign-in page is never taken for the
//! file. No finding contains the link, because Slack's have a token.

use std::fs::File;
use std::io::{Seek as _, Write as _};
use std::path::Path;
use std::pin::pin;
use std::time::{Duration, Instant};

use outgoing::Outgoing;
use proto::v1::missing_file::Reason;
use reqwest::header::{CONTENT_TYPE, HeaderName, RETRY_AFTER};
use reqwest::{Response, StatusCode, Url};
use tokio::runtime::{Builder, Runtime};
use tokio::time::{sleep, timeout};

use super::uploads::Lack;
use crate::Error;
use crate::limits::{
    FETCH_ATTEMPTS, FETCH_PAUSE_MAX, FETCH_STALL_TIMEOUT, FETCH_TIMEOUT, PROGRESS_PAUSE,
};
use crate::progress::Progress;

/// Enough for the first tag of a page.
const PAGE_START_BYTES: usize = 64;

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
        match self.receive(wanted, scratch, progress) {
            Ok(file) => Ok(Ok(file)),
            Err(Failure::OfFile(lack)) => Ok(Err(lack)),
            Err(Failure::OfImport(error)) => Err(error),
        }
    }

    fn receive(
        &self,
        wanted: &Wanted<'_>,
        scratch: &Path,
        progress: &mut Progress<'_>,
    ) -> Result<(u64, File), Failure> {
        let mut response = self.request(wanted, progress)?;
        let declared = header(&response, CONTENT_TYPE).to_ascii_lowercase();
        let (mut file, mut size, mut start) = (
            tempfile::tempfile_in(scratch).map_err(Error::scratch)?,
            0,
            Vec::new(),
        );
        while let Some(piece) = self.wait(response.chunk(), progress)? {
            size += piece.len() as u64;
            if size > wanted.bytes_max && wanted.size == 0 {
                return Err(Failure::OfFile(Lack::Stated(Reason::TooLarge)));
            }
            start.extend(piece.iter().take(PAGE_START_BYTES - start.len()));
            file.write_all(&piece).map_err(Error::scratch)?;
            if wanted.size > 0 && size > wanted.size {
                break;
            }
        }
        // Slack calls every snippet of code `text/plain`, also one of HTML.
        let start = String::from_utf8_lossy(&start)
            .trim_start_matches(['\u{feff}', ' ', '\r', '\n'])
            .to_lowercase();
        let looks_like_page = ["<!doctype html", "<html"]
            .iter()
            .any(|tag| start.starts_with(tag))
            && !wanted.media_type.starts_with("text/");
        if looks_like_page
            || declared.starts_with("text/html") && !wanted.media_type.starts_with("text/html")
        {
            return Err(failed(
                "the server returned a web page instead of the file; the export's token may \
                 have expired",
            ));
        }
        if wanted.size > 0 && size != wanted.size {
            let amount = if size > wanted.size { "more" } else { "fewer" };
            return Err(failed(format!(
                "the server sent {amount} than the {} bytes stated in the export",
                wanted.size
            )));
        }
        file.rewind().map_err(Error::scratch)?;
        Ok((size, file))
    }

    fn request(
        &self,
        wanted: &Wanted<'_>,
        progress: &mut Progress<'_>,
    ) -> Result<Response, Failure> {
        let url = Url::parse(wanted.url).map_err(|_| failed("its link is not a valid URL"))?;
        let mut attempt = 1;
        loop {
            let request = self.guard.get(&url).map_err(failed)?;
            let response = self.wait(
                async { request.timeout(FETCH_TIMEOUT).send().await },
                progress,
            )?;
            match response.status() {
                StatusCode::OK => return Ok(response),
                StatusCode::TOO_MANY_REQUESTS if attempt < FETCH_ATTEMPTS => {
                    let pause =
                        Duration::from_secs(header(&response, RETRY_AFTER).parse().unwrap_or(1));
                    self.wait(
                        async {
                            sleep(pause.min(FETCH_PAUSE_MAX)).await;
                            Ok(())
                        },
                        progress,
                    )?;
                }
                status if status.is_redirection() => {
                    return Err(failed(format!(
                        "the server returned a redirect ({status}); the export's token may have \
                         expired"
                    )));
                }
                status => return Err(failed(format!("the server returned {status}"))),
            }
            attempt += 1;
        }
    }

    /// Keeps telling the progress, so that the import can be stopped meanwhile.
    fn wait<T>(
        &self,
        work: impl Future<Output = reqwest::Result<T>>,
        progress: &mut Progress<'_>,
    ) -> Result<T, Failure> {
        let (mut work, began) = (pin!(work), Instant::now());
        while began.elapsed() < FETCH_STALL_TIMEOUT {
            progress.advance(0)?;
            if let Ok(done) = self
                .runtime
                .block_on(async { timeout(PROGRESS_PAUSE, work.as_mut()).await })
            {
                return done.map_err(|error| {
                    let error: &dyn std::error::Error = &error.without_url();
                    failed(
                        std::iter::successors(Some(error), |error| error.source())
                            .last()
                            .unwrap_or(error),
                    )
                });
            }
        }
        Err(failed("the server did not respond"))
    }
}

enum Failure {
    OfFile(Lack),
    OfImport(Error),
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        Self::OfImport(error)
    }
}

fn failed(why: impl std::fmt::Display) -> Failure {
    Failure::OfFile(Lack::FetchFailed(why.to_string()))
}

fn header(response: &Response, name: HeaderName) -> &str {
    response
        .headers()
        .get(name)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default()
}
