//! Fetches a page or a picture from an address that a user has chosen.
//!
//! Must hold: each redirect passes the guard again, and all of them together with the body stay
//! within one limit of time. No request has a cookie or names the user.

use bytes::{Bytes, BytesMut};
use reqwest::header::{ACCEPT, CONTENT_TYPE, HeaderName, LOCATION};
use reqwest::{Response, Url};
use tokio::time::{Instant, timeout_at};

use crate::limits::{LINK_REDIRECTS_MAX, LINK_TIMEOUT};
use crate::outgoing::Outgoing;
use images::limits::LINK_RESPONSE_BYTES_MAX;

/// Only formats that the process of previews decodes, because some servers choose by this.
const ACCEPTED: &str = "text/html, application/xhtml+xml, image/png, image/jpeg, */*;q=0.1";

pub struct Fetched {
    /// The address after the redirects.
    pub url: Url,
    /// In small letters.
    pub content_type: String,
    pub content: Content,
    /// Why a page has only arrived in part.
    pub interruption: Option<Failure>,
}

pub enum Content {
    /// Its beginning, if it exceeds a limit or breaks off.
    Page(Bytes),
    /// The content may turn out to be something else.
    Picture(Bytes),
    /// Another type, or a picture that exceeds the limit.
    Other,
}

/// Admins read these texts, so they name no address: it is a part of a message.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    #[error(
        "A link was blocked. It must be a public HTTPS URL or point to a host in \
        link_preview_networks."
    )]
    Refused,
    #[error("A site cannot be reached, or its address is not allowed.")]
    Unreachable,
    #[error("A site did not respond within {} s.", LINK_TIMEOUT.as_secs())]
    Slow,
    #[error("A site responded with status {0}.")]
    Status(u16),
    #[error("A site redirected more than {LINK_REDIRECTS_MAX} times.")]
    Redirects,
}

pub async fn fetch(outgoing: &Outgoing, url: Url, deadline: Instant) -> Result<Fetched, Failure> {
    let response = timeout_at(deadline, follow(outgoing, url)).await;
    read(response.map_err(|_| Failure::Slow)??, deadline).await
}

async fn follow(outgoing: &Outgoing, mut url: Url) -> Result<Response, Failure> {
    for _ in 0..=LINK_REDIRECTS_MAX {
        if !is_plain_web_address(&url) {
            return Err(Failure::Refused);
        }
        // The guard allows plain HTTP in listed networks only, and most public sites have both.
        if url.scheme() == "http" && outgoing.check_resolved(&url).await.is_err() {
            url.set_scheme("https").map_err(|()| Failure::Refused)?;
        }
        let request = outgoing.get(&url).map_err(|_| Failure::Refused)?;
        let response = request.header(ACCEPT, ACCEPTED).send().await;
        let response = response.map_err(|_| Failure::Unreachable)?;
        let (status, location) = (response.status(), header(&response, LOCATION));
        if status.is_success() {
            return Ok(response);
        }
        if !status.is_redirection() || location.is_empty() {
            return Err(Failure::Status(status.as_u16()));
        }
        url = url.join(&location).map_err(|_| Failure::Refused)?;
    }
    Err(Failure::Redirects)
}

async fn read(mut response: Response, deadline: Instant) -> Result<Fetched, Failure> {
    let content_type = header(&response, CONTENT_TYPE).to_ascii_lowercase();
    let is = |prefix: &str| content_type.starts_with(prefix);
    let (mut body, mut interruption) = (BytesMut::new(), None);
    let content = if is("text/html") || is("application/xhtml+xml") {
        // A page describes itself at its beginning, so a slow rest does not matter.
        interruption = read_body(&mut response, &mut body, deadline).await.err();
        Content::Page(body.freeze())
    } else if is("image/") || content_type.ends_with("/octet-stream") {
        // Object stores serve a picture as a stream of octets unless its uploader has named a type.
        match read_body(&mut response, &mut body, deadline).await? {
            true => Content::Picture(body.freeze()),
            false => Content::Other,
        }
    } else {
        Content::Other
    };
    Ok(Fetched {
        url: response.url().clone(),
        content_type,
        content,
        interruption,
    })
}

/// Reads up to the limit, and returns whether that is all. After a failure, `body` has what arrived.
async fn read_body(
    response: &mut Response,
    body: &mut BytesMut,
    deadline: Instant,
) -> Result<bool, Failure> {
    loop {
        let piece = timeout_at(deadline, response.chunk())
            .await
            .map_err(|_| Failure::Slow)?;
        let Some(piece) = piece.map_err(|_| Failure::Unreachable)? else {
            return Ok(true);
        };
        let space = LINK_RESPONSE_BYTES_MAX - body.len();
        body.extend_from_slice(&piece[..piece.len().min(space)]);
        if piece.len() > space {
            return Ok(false);
        }
    }
}

fn header(response: &Response, name: HeaderName) -> String {
    let value = response.headers().get(name);
    let text = value.map(|value| String::from_utf8_lossy(value.as_bytes()).into_owned());
    text.unwrap_or_default()
}

/// `https://good.example@evil.example` is no link on the page, and its password is not ours to send.
pub fn is_plain_web_address(url: &Url) -> bool {
    matches!(url.scheme(), "http" | "https")
        && url.username().is_empty()
        && url.password().is_none()
}
