//! Decides which requests a trial lets sign up without a link.
//!
//! The peer's address proves nothing: a proxy connects from loopback, and a browser reaches a container from
//! elsewhere. So only the operator starts a trial, on a port that other machines cannot reach. These checks
//! keep it closed if a proxy or a tunnel is put in front of it later, and against DNS rebinding.

use std::convert::Infallible;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderName, Uri, Version, header};

use crate::state::SharedState;
use gateway_config::is_loopback;

/// Whether this gateway is a trial, and the request came straight from a client on its machine.
#[derive(Clone, Copy, Debug)]
pub struct Trial(pub bool);

impl<S: SharedState> FromRequestParts<S> for Trial {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Infallible> {
        let config = state.config();
        Ok(Self(
            config.trial
                && is_local(parts)
                && !parts.headers.contains_key(&config.client_address_header),
        ))
    }
}

#[cfg(feature = "openapi")]
impl aide::OperationInput for Trial {}

fn is_local(parts: &Parts) -> bool {
    let names_loopback = |name| {
        let value = parts.headers.get(name)?;
        Some(Uri::try_from(value.as_bytes()).is_ok_and(|uri| uri.host().is_some_and(is_loopback)))
    };
    // A bare `proxy_pass` of nginx adds no header and rewrites the host, but uses HTTP/1.0.
    parts.version != Version::HTTP_10
        && names_loopback(header::HOST) == Some(true)
        && names_loopback(header::ORIGIN) != Some(false)
        && !parts.headers.keys().any(is_from_proxy)
}

fn is_from_proxy(name: &HeaderName) -> bool {
    let name = name.as_str();
    name == "via" || name.contains("forwarded") || name.ends_with("-ip")
}

#[cfg(test)]
mod tests {
    use axum::http::Request;

    use super::*;

    fn admits(version: Version, headers: &[(&str, &str)]) -> bool {
        let request = headers
            .iter()
            .fold(Request::builder(), |all, (name, value)| {
                all.header(*name, *value)
            });
        is_local(&request.version(version).body(()).unwrap().into_parts().0)
    }

    #[test]
    fn admits_only_direct_requests_to_loopback() {
        for host in ["localhost:1050", "LOCALHOST", "127.0.0.1:80", "[::1]:1050"] {
            let origin = format!("http://{host}");
            let headers = [("host", host), ("origin", &origin)];
            assert!(admits(Version::HTTP_11, &headers), "{host}");
            assert!(admits(Version::HTTP_11, &headers[..1]), "{host}");
            assert!(!admits(Version::HTTP_10, &headers), "{host}");
        }
        for host in ["chat.example.org", "localhost.example.org", "10.0.0.1", ""] {
            assert!(!admits(Version::HTTP_11, &[("host", host)]), "{host}");
        }
        assert!(!admits(Version::HTTP_11, &[]));
        for other in [
            ("origin", "https://chat.example.org"),
            ("origin", "null"),
            ("forwarded", "for=192.0.2.1"),
            ("x-forwarded-for", "127.0.0.1"),
            ("x-forwarded-proto", "https"),
            ("x-real-ip", "192.0.2.1"),
            ("cf-connecting-ip", "192.0.2.1"),
            ("via", "1.1 caddy"),
        ] {
            let headers = [("host", "localhost"), other];
            assert!(!admits(Version::HTTP_11, &headers), "{other:?}");
        }
    }
}
