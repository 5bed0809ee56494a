//! The guards for outgoing requests, as the settings describe them.

pub use outgoing::{Outgoing, Refused};

use std::time::Duration;

use reqwest::Url;
use rustls::ClientConfig;

use crate::mailer::Mailer;
use gateway_config::Options;
use gateway_core::errors::Error;

pub fn guard(options: &Options) -> Result<Outgoing, reqwest::Error> {
    Outgoing::new(&options.outgoing_networks, options.proxy())
}

/// As [`guard`], but `tls` decides which certificates are trusted.
pub fn trusting(options: &Options, tls: &ClientConfig) -> Result<Outgoing, reqwest::Error> {
    Outgoing::configured(&options.outgoing_networks, options.proxy(), |builder| {
        builder.use_preconfigured_tls(tls.clone())
    })
}

/// As [`guard`], but spells headers as Slack does (`X-Slack-Signature`), because many bots look them up by that name.
pub fn for_request_urls(
    options: &Options,
    connect_timeout: Duration,
) -> Result<Outgoing, reqwest::Error> {
    Outgoing::configured(&options.outgoing_networks, options.proxy(), |builder| {
        builder
            .http1_title_case_headers()
            .connect_timeout(connect_timeout)
    })
}

/// Admins choose the addresses in `outgoing_networks`, but any user chooses a link.
pub fn for_link_previews(options: &Options) -> Result<Outgoing, reqwest::Error> {
    Outgoing::new(&options.link_preview_networks, options.proxy())
}

/// Normalises a URL that an admin has typed, and rejects it if the guard would. Errors name the `field`.
pub async fn allowed_url(
    outgoing: Option<&Outgoing>,
    field: &str,
    typed: &str,
) -> Result<String, Error> {
    let url: Url = typed.trim().parse().map_err(|_| {
        Error::bad_request(format!(
            "{field}: must be a URL such as https://deploy.example.org/chat"
        ))
    })?;
    if let Some(outgoing) = outgoing {
        outgoing.check_resolved(&url).await.map_err(|error| {
            let remedy =
                "An operator can allow the host by adding its network to outgoing_networks";
            Error::bad_request(format!("{field}: {error}. {remedy}"))
        })?;
    }
    Ok(url.into())
}

/// The clients for emails and for requests to other servers.
#[derive(Clone, Debug)]
pub struct Senders {
    /// `None` if email is not set up.
    pub mailer: Option<Mailer>,
    /// Requests to addresses that users chose. `None`: this machine has no certificates for TLS.
    pub outgoing: Option<Outgoing>,
}
