//! Sends a grant to the token endpoint, with the client authentication that the provider accepts.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use proto::v1::OpenIdProvider;
use reqwest::StatusCode;

use super::discovery::{Endpoints, Fetched, JSON, fetch_as};
use crate::clients::Client;
use crate::trouble::Trouble;
use frames::ProviderProblem;

/// What RFC 6749, section 2.3.1, has encoded in the header.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'~');

/// Returns the provider's response to the grant. An outage or a rejected client is an error.
///
/// The secret is tried both in the header and in the form. Discovery lists the methods of the provider,
/// not those of this client, and some providers do not decode the header.
pub(super) async fn request(
    client: &Client,
    endpoints: &Endpoints,
    settings: &OpenIdProvider,
    grant: &[(&str, &str)],
    timeout: Duration,
) -> Result<Fetched, Trouble> {
    let (id, secret) = (settings.client_id.as_str(), settings.client_secret.as_str());
    let form_first = !endpoints.takes_basic || client.published.form_has_worked.load(Relaxed);
    let mut error = String::new();
    for in_form in [form_first, !form_first] {
        let mut request = client.outgoing.post(&endpoints.token)?;
        let mut form = grant.to_vec();
        if secret.is_empty() {
            form.push(("client_id", id));
        } else if in_form {
            form.extend([("client_id", id), ("client_secret", secret)]);
        } else {
            request = request.basic_auth(
                utf8_percent_encode(id, RESERVED),
                Some(utf8_percent_encode(secret, RESERVED)),
            );
        }
        let fetched = fetch_as(request.form(&form), JSON, timeout).await?;
        if fetched.is_transient() {
            return Err(fetched.unexpected("the token endpoint"));
        }
        let is_listed = if in_form {
            endpoints.takes_form
        } else {
            endpoints.takes_basic
        };
        let rejects_client = match fetched.error() {
            "invalid_client" | "unauthorized_client" => true,
            // The error is about the unsupported method, and says nothing about the grant.
            "invalid_request" if !is_listed && in_form != form_first => true,
            "invalid_grant" => false,
            _ => fetched.status == StatusCode::UNAUTHORIZED,
        };
        if !rejects_client {
            if fetched.status == StatusCode::OK {
                client.published.form_has_worked.store(in_form, Relaxed);
            }
            return Ok(fetched);
        }
        fetched.error().clone_into(&mut error);
        if secret.is_empty() {
            break;
        }
    }
    Err(Trouble::new(ProviderProblem::ClientRefused, error))
}
