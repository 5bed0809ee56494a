//! Repeats a failed challenge from this server, to name the DNS record or the port that is wrong.
//!
//! It never runs before an order. Behind NAT, a server often cannot reach its own public address although
//! the CA can.

use std::collections::BTreeSet;
use std::net::SocketAddr;

use futures_util::future::join_all;
use proto::v1::CertificateOrder;

use super::CHALLENGE_PATH;
use crate::servers::limits::CALL_TIMEOUT;
use crate::servers::shared::Shared;

pub(super) async fn run(shared: &Shared, domain: &str) -> String {
    let http_error = shared.observed().http_error.clone();
    if let Some(error) = http_error {
        return format!("{} {error}", shared.local().server().name);
    }
    let found = tokio::net::lookup_host((domain, 80)).await;
    let addresses: BTreeSet<SocketAddr> = found.into_iter().flatten().collect();
    if addresses.is_empty() {
        return format!(
            "DNS has no record for {domain}: add an A or AAAA record with each server's public IP \
             address"
        );
    }
    let order = shared.local().roster.order.unwrap_or_default();
    let checks = addresses.iter().map(|one| check(domain, *one, &order));
    let findings: Vec<String> = join_all(checks).await.into_iter().flatten().collect();
    if !findings.is_empty() {
        return findings.join("; ");
    }
    let addresses: Vec<String> = addresses.iter().map(|one| one.ip().to_string()).collect();
    format!(
        "{domain} leads to {}, and works from this server: check that port 80 is open to the \
         internet, and that public DNS has the same records",
        addresses.join(", ")
    )
}

/// What is wrong with one address of the domain.
async fn check(domain: &str, address: SocketAddr, order: &CertificateOrder) -> Option<String> {
    let client = reqwest::Client::builder()
        .no_proxy()
        .redirect(reqwest::redirect::Policy::none())
        .resolve(domain, address)
        .timeout(CALL_TIMEOUT);
    let url = format!("http://{domain}{CHALLENGE_PATH}{}", order.challenge_token);
    let ip = address.ip();
    let Ok(mut response) = client.build().ok()?.get(url).send().await else {
        return Some(format!(
            "a DNS record of {domain} points to {ip}, where port 80 is closed: open the port in the \
             firewall, or correct the record if that is not a running server of this cluster"
        ));
    };
    let body = response.chunk().await.ok().flatten().unwrap_or_default();
    (body != order.key_authorization.as_bytes()).then(|| {
        format!(
            "a DNS record of {domain} points to {ip}, where another web server answers on port 80: \
             correct the record"
        )
    })
}
