//! The guards for outgoing requests, as the settings describe them.

pub(crate) use outgoing::{Outgoing, Refused};
use reqwest::Certificate;

use crate::shared::config::Options;

pub(crate) fn guard(options: &Options) -> Result<Outgoing, reqwest::Error> {
    Outgoing::new(&options.outgoing_networks, options.proxy(), &[])
}

/// As [`guard`], and also trusts the certificates in this PEM.
pub(crate) fn trusting(options: &Options, pem: &str) -> Result<Outgoing, reqwest::Error> {
    let roots = Certificate::from_pem_bundle(pem.as_bytes())?;
    Outgoing::new(&options.outgoing_networks, options.proxy(), &roots)
}

/// Admins choose the addresses in `outgoing_networks`, but any user chooses a link.
pub(crate) fn for_link_previews(options: &Options) -> Result<Outgoing, reqwest::Error> {
    Outgoing::new(&options.link_preview_networks, options.proxy(), &[])
}
