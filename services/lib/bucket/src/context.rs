//! Gives `reqsign` access to variables, files and HTTP.

use std::collections::HashMap;

use bytes::Bytes;
use reqsign_core::{Context, Error, FileRead, HttpSend, Result, StaticEnv};
use reqwest::Client;

/// A context that cannot send requests. Adding [`Http`] allows them.
pub(crate) fn of(variables: HashMap<String, String>) -> Context {
    Context::new().with_file_read(Files).with_env(StaticEnv {
        home_dir: None,
        envs: variables,
    })
}

#[derive(Debug)]
struct Files;

impl FileRead for Files {
    /// Blocks, because token files are small.
    async fn file_read(&self, path: &str) -> Result<Vec<u8>> {
        std::fs::read(path)
            .map_err(|error| Error::config_invalid(format!("cannot read {path}: {error}")))
    }
}

#[derive(Debug)]
pub(crate) struct Http(pub(crate) Client);

impl HttpSend for Http {
    async fn http_send(&self, request: http::Request<Bytes>) -> Result<http::Response<Bytes>> {
        let send = async {
            let response = self.0.execute(request.try_into()?).await?;
            let status = response.status();
            let mut response = http::Response::new(response.bytes().await?);
            *response.status_mut() = status;
            Ok(response)
        };
        send.await.map_err(|error: reqwest::Error| {
            Error::unexpected("the request failed").with_source(error.without_url())
        })
    }
}
