//! The guards for outgoing requests, as the settings describe them.

pub use outgoing::{Outgoing, Refused};

use rustls::ClientConfig;

use crate::mailer::Mailer;
use gateway_config::Options;

pub fn guard(options: &Options) -> Result<Outgoing, reqwest::Error> {
    Outgoing::new(&options.outgoing_networks, options.proxy())
}

/// As [`guard`], but `tls` decides which certificates are trusted.
pub fn trusting(options: &Options, tls: ClientConfig) -> Result<Outgoing, reqwest::Error> {
    Outgoing::with_tls(&options.outgoing_networks, options.proxy(), |builder| {
        builder.use_preconfigured_tls(tls)
    })
}

/// Admins choose the addresses in `outgoing_networks`, but any user chooses a link.
pub fn for_link_previews(options: &Options) -> Result<Outgoing, reqwest::Error> {
    Outgoing::new(&options.link_preview_networks, options.proxy())
}

/// The clients for emails and for requests to other servers.
#[derive(Clone, Debug)]
pub struct Senders {
    /// `None` if email is not set up.
    pub mailer: Option<Mailer>,
    /// Requests to addresses that users chose. `None`: this machine has no certificates for TLS.
    pub outgoing: Option<Outgoing>,
}
