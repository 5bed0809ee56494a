//! The guards for outgoing requests, as the settings describe them.

pub(crate) use outgoing::{Outgoing, Refused};
use rustls::ClientConfig;

use crate::shared::config::Options;

pub(crate) fn guard(options: &Options) -> Result<Outgoing, reqwest::Error> {
    Outgoing::new(&options.outgoing_networks, options.proxy())
}

/// As [`guard`], but `tls` decides which certificates are trusted.
pub(crate) fn trusting(options: &Options, tls: ClientConfig) -> Result<Outgoing, reqwest::Error> {
    Outgoing::with_tls(&options.outgoing_networks, options.proxy(), |builder| {
        builder.use_preconfigured_tls(tls)
    })
}

/// Admins choose the addresses in `outgoing_networks`, but any user chooses a link.
pub(crate) fn for_link_previews(options: &Options) -> Result<Outgoing, reqwest::Error> {
    Outgoing::new(&options.link_preview_networks, options.proxy())
}
