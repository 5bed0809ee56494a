//! Response bodies that are compressed once and sent to many clients.

use std::io::Write as _;

use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;

use gateway_core::errors::Error;

#[derive(Clone, Debug)]
pub struct Gzipped(Bytes);

impl Gzipped {
    /// Compresses on a thread that delivers no messages.
    pub async fn new(plain: impl AsRef<[u8]> + Send + 'static) -> Result<Self, Error> {
        let compressed = tokio::task::spawn_blocking(move || {
            let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
            encoder.write_all(plain.as_ref())?;
            encoder.finish()
        });
        match compressed.await {
            Ok(Ok(bytes)) => Ok(Self(bytes.into())),
            _ => Err(Error::internal("the response could not be compressed")),
        }
    }

    /// Browsers give `gzip` no weight. The compression layer handles clients that do.
    pub fn is_accepted(request: &HeaderMap) -> bool {
        let accepted = request
            .get(header::ACCEPT_ENCODING)
            .and_then(|value| value.to_str().ok());
        accepted.is_some_and(|list| list.split(',').any(|one| one.trim() == "gzip"))
    }
}

impl IntoResponse for Gzipped {
    fn into_response(self) -> Response {
        (
            [
                (header::CONTENT_ENCODING, "gzip"),
                (header::VARY, "accept-encoding"),
            ],
            self.0,
        )
            .into_response()
    }
}
