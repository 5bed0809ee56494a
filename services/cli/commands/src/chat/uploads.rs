//! Uploads that continue after a break: docs/protocol.md, section 1.4.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use reqwest::header::{CONTENT_TYPE, HeaderMap, LOCATION};
use reqwest::{Method, RequestBuilder};

use super::api::{Api, Failure};

impl Api {
    /// Returns the id of the new file.
    pub(super) async fn begin_upload(&self, name: &str, size: u64) -> Result<String, Failure> {
        let request = self
            .resumable(Method::POST, "/api/v1/uploads")
            .header("Upload-Length", size)
            .header(
                "Upload-Metadata",
                format!("filename {}", STANDARD.encode(name)),
            );
        let answer = self.send(request).await?;
        let location = answer.headers().get(LOCATION);
        location
            .and_then(|location| location.to_str().ok()?.rsplit('/').next())
            .map(str::to_owned)
            .ok_or_else(|| no_header("Location"))
    }

    /// How much of a file has arrived.
    pub(super) async fn uploaded(&self, file: &str) -> Result<u64, Failure> {
        let request = self.resumable(Method::HEAD, &format!("/api/v1/uploads/{file}"));
        offset(self.send(request).await?.headers())
    }

    /// Continues an upload. Returns how much has arrived.
    pub(super) async fn upload(
        &self,
        file: &str,
        from: u64,
        part: Vec<u8>,
    ) -> Result<u64, Failure> {
        let request = self
            .resumable(Method::PATCH, &format!("/api/v1/uploads/{file}"))
            .header(CONTENT_TYPE, "application/offset+octet-stream")
            .header("Upload-Offset", from)
            .body(part);
        offset(self.send(request).await?.headers())
    }

    fn resumable(&self, method: Method, path: &str) -> RequestBuilder {
        self.to(method, path).header("Tus-Resumable", "1.0.0")
    }
}

fn offset(headers: &HeaderMap) -> Result<u64, Failure> {
    headers
        .get("upload-offset")
        .and_then(|offset| offset.to_str().ok()?.parse().ok())
        .ok_or_else(|| no_header("Upload-Offset"))
}

fn no_header(name: &str) -> Failure {
    Failure::Unreachable(format!("the response has no {name} header"))
}
