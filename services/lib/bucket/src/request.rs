//! Signs requests, sends them, and repeats them after a failure that passes.

use std::collections::BTreeMap;
use std::io;

use backon::{BackoffBuilder as _, ExponentialBackoff};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use jiff::Timestamp;
use md5::{Digest as _, Md5};
use reqwest::header::{CONTENT_LENGTH, HeaderMap};
use reqwest::{Response, Url};
use rusty_s3::Method;

use crate::limits::SIGNATURE_VALIDITY_SECONDS;
use crate::{Bucket, Error};

/// A request before its signature. Each attempt is signed anew, because the key may have changed.
pub(crate) struct Request {
    method: Method,
    url: Url,
    /// Sorted by name, as the signature needs them.
    query: BTreeMap<&'static str, String>,
    headers: BTreeMap<&'static str, String>,
    body: Bytes,
    proof: Proof,
}

/// What a successful response must contain. A proxy's maintenance page has the status 200 too.
#[derive(Clone, Copy)]
pub(crate) enum Proof {
    None,
    ETag,
    /// An XML element with this name.
    Element(&'static str),
}

impl Request {
    pub(crate) const fn new(method: Method, url: Url) -> Self {
        Self {
            method,
            url,
            query: BTreeMap::new(),
            headers: BTreeMap::new(),
            body: Bytes::new(),
            proof: Proof::None,
        }
    }

    pub(crate) const fn expecting(mut self, proof: Proof) -> Self {
        self.proof = proof;
        self
    }

    pub(crate) fn query(mut self, name: &'static str, value: &str) -> Self {
        self.query.insert(name, value.to_owned());
        self
    }

    /// `name`: in lower case.
    pub(crate) fn header(mut self, name: &'static str, value: String) -> Self {
        self.headers.insert(name, value);
        self
    }

    pub(crate) fn body(mut self, body: Bytes) -> Self {
        self.body = body;
        self
    }

    /// Adds the content of an object with its checksum. The storage verifies it, and a bucket with
    /// Object Lock takes no content without one.
    pub(crate) async fn content(self, content: Bytes) -> Result<Self, Error> {
        let hashed = content.clone();
        // On another thread, because it would delay a replica's messages by milliseconds.
        let sum = tokio::task::spawn_blocking(move || STANDARD.encode(Md5::digest(&hashed[..])));
        let sum = sum.await.map_err(io::Error::other)?;
        Ok(self
            .header("content-md5", sum)
            .body(content)
            .expecting(Proof::ETag))
    }
}

/// A successful response, read to its end.
pub(crate) struct Answer {
    headers: HeaderMap,
    pub(crate) body: Bytes,
}

impl Answer {
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    /// The body as `rusty_s3` parses it, which knows only Amazon's namespace and not Google's.
    pub(crate) fn xml(&self) -> String {
        String::from_utf8_lossy(&self.body).replacen(
            "http://doc.s3.amazonaws.com/2006-03-01",
            "http://s3.amazonaws.com/doc/2006-03-01/",
            1,
        )
    }
}

impl Bucket {
    /// A request about the object with this name.
    pub(crate) fn request(&self, method: Method, name: &str) -> Request {
        Request::new(method, self.bucket.object_url(&self.key(name)))
    }

    /// Sends a request until it succeeds or fails for good.
    pub(crate) async fn call(&self, request: &Request) -> Result<Answer, Error> {
        let mut pauses = self.backoff.build();
        loop {
            match self.call_once(request).await {
                Ok(answer) => return Ok(answer),
                Err(error) => self.prepare_retry(&mut pauses, error).await?,
            }
        }
    }

    pub(crate) async fn call_once(&self, request: &Request) -> Result<Answer, Error> {
        let response = self.send(request).await?;
        let (status, headers) = (response.status(), response.headers().clone());
        let body = self.body(response).await?;
        let answer = Answer { headers, body };
        // The storage may begin its answer to an upload before it knows the result.
        if matches!(request.method, Method::Post | Method::Put) && answer.xml().contains("<Error") {
            return Err(Error::of_response(status, &answer.xml()));
        }
        let is_proven = match request.proof {
            Proof::None => true,
            Proof::ETag => answer.header("etag").is_some(),
            Proof::Element(name) => answer.xml().contains(&format!("<{name}")),
        };
        is_proven.then_some(answer).ok_or(Error::NotStorage)
    }

    async fn body(&self, mut response: Response) -> Result<Bytes, Error> {
        let mut body = Vec::new();
        while let Some(piece) = self.unless_stalled(response.chunk()).await? {
            body.extend_from_slice(&piece);
        }
        Ok(body.into())
    }

    pub(crate) async fn unless_stalled<T>(
        &self,
        read: impl Future<Output = reqwest::Result<T>>,
    ) -> Result<T, Error> {
        let read = tokio::time::timeout(self.stall_timeout, read).await;
        Ok(read.map_err(|_| Error::Stalled)??)
    }

    /// Waits for the next attempt. Returns the error if there will be none.
    pub(crate) async fn prepare_retry(
        &self,
        pauses: &mut ExponentialBackoff,
        error: Error,
    ) -> Result<(), Error> {
        let may_pass = match error.is_stale_key() {
            true => self.keys.discard().await,
            false => error.is_temporary(),
        };
        let pause = pauses.next().filter(|_| may_pass).ok_or(error)?;
        tokio::time::sleep(pause).await;
        Ok(())
    }

    /// One attempt. The body of the response is still to be read.
    pub(crate) async fn send(&self, request: &Request) -> Result<Response, Error> {
        let key = self.keys.current(Timestamp::now().as_second()).await?;
        let (query, headers) = (pairs(&request.query), pairs(&request.headers));
        let url = rusty_s3::signing::sign(
            &Timestamp::now(),
            request.method,
            request.url.clone(),
            key.key(),
            key.secret(),
            key.token(),
            self.bucket.region(),
            SIGNATURE_VALIDITY_SECONDS,
            query.iter().copied(),
            headers.iter().copied(),
        );
        let mut http = match request.method {
            Method::Head => self.http.head(url),
            Method::Get => self.http.get(url),
            Method::Delete => self.http.delete(url),
            Method::Post => self.http.post(url),
            Method::Put => self.http.put(url),
        };
        let is_upload = matches!(request.method, Method::Post | Method::Put);
        if is_upload {
            // The client names no length for an empty body, which Google refuses with 411.
            http = http
                .header(CONTENT_LENGTH, request.body.len())
                .body(request.body.clone());
        }
        for (name, value) in headers {
            http = http.header(name, value);
        }
        // The client does not report an upload's progress, so only REQUEST_TIMEOUT limits that.
        let response = match is_upload {
            true => http.send().await?,
            false => self.unless_stalled(http.send()).await?,
        };
        let status = response.status();
        if status.is_success() {
            return Ok(response);
        }
        let body = self.body(response).await?;
        Err(Error::of_response(status, &String::from_utf8_lossy(&body)))
    }
}

fn pairs<'a>(map: &'a BTreeMap<&'static str, String>) -> Vec<(&'a str, &'a str)> {
    let mut pairs = Vec::new();
    for (name, value) in map {
        pairs.push((*name, value.as_str()));
    }
    pairs
}
