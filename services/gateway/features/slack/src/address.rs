//! The addresses that a bot is given: for its socket, its uploads and its responses, and links to messages.

use std::convert::Infallible;

use axum::extract::{FromRef, FromRequestParts};
use axum::http::HeaderMap;
use axum::http::request::Parts;
use reqwest::Url;

use gateway_core::port::Encrypted;
use gateway_core::proxies::forwarded::parameter;
use gateway_core::state::Config;

/// Both end with a slash.
#[derive(Clone, Debug)]
pub(crate) struct Addresses {
    /// Where the bot has reached the chat, which may be inside a private network.
    pub(super) api: String,
    /// Where people open it.
    pub(super) page: String,
}

impl Addresses {
    /// The headers are the caller's own, and so change only what the caller is told.
    fn new(headers: &HeaderMap, is_encrypted: bool, page: Option<String>) -> Self {
        let first = |name: &str| {
            let value = headers.get(name)?.to_str().ok()?;
            value.split(',').next().map(str::trim)
        };
        let forwarded = |name| first("forwarded").and_then(|element| parameter(element, name));
        let scheme = first("x-forwarded-proto").or_else(|| forwarded("proto"));
        let named_host = first("x-forwarded-host").or_else(|| forwarded("host"));
        let is_proxied = scheme.or(named_host).is_some()
            || headers.contains_key("x-forwarded-for")
            || headers.contains_key("forwarded");
        let is_encrypted = scheme.map_or(is_encrypted, |scheme| ["https", "wss"].contains(&scheme));
        let host = named_host.or_else(|| first("host")).unwrap_or("localhost");
        let path = first("x-forwarded-prefix")
            .unwrap_or_default()
            .trim_end_matches('/');
        let own = format!(
            "http{}://{host}{path}/",
            if is_encrypted { "s" } else { "" }
        );
        let is_page = |page: &String| {
            is_proxied || page.parse().is_ok_and(|url: Url| url.authority() == host)
        };
        Self {
            api: page.clone().filter(is_page).unwrap_or_else(|| own.clone()),
            page: page.unwrap_or(own),
        }
    }

    pub(super) fn socket(&self, ticket: &str) -> String {
        let rest = self.api.strip_prefix("http").unwrap_or_default();
        format!("ws{rest}slack/socket?ticket={ticket}")
    }

    pub(super) fn permalink(&self, room: u64, seq: u64) -> String {
        format!("{}#/rooms/{room}/{seq}", self.page)
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Addresses
where
    Config: FromRef<S>,
{
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Infallible> {
        let is_encrypted = parts.extensions.get::<Encrypted>().is_some();
        let page = Config::from_ref(state).page_address();
        Ok(Self::new(&parts.headers, is_encrypted, page))
    }
}

#[cfg(feature = "openapi")]
impl aide::OperationInput for Addresses {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sends_a_bot_back_the_way_that_it_came() {
        let public = "https://chat.example.org/team/";
        for (headers, page, socket) in [
            (&[("host", "gateway:8080")][..], None, "ws://gateway:8080/"),
            (
                &[("host", "gateway:8080")],
                Some(public),
                "ws://gateway:8080/",
            ),
            (
                &[("host", "chat.example.org")],
                Some(public),
                "wss://chat.example.org/team/",
            ),
            (
                &[("host", "gateway:8080"), ("x-forwarded-for", "192.0.2.1")],
                Some(public),
                "wss://chat.example.org/team/",
            ),
            (
                &[
                    ("host", "gateway"),
                    ("forwarded", "proto=https;host=a.example"),
                ],
                None,
                "wss://a.example/",
            ),
        ] {
            let header =
                |(name, value): &(&str, &str)| (name.parse().unwrap(), value.parse().unwrap());
            let headers: HeaderMap = headers.iter().map(header).collect();
            let addresses = Addresses::new(&headers, false, page.map(str::to_owned));
            assert_eq!(
                addresses.socket("t"),
                format!("{socket}slack/socket?ticket=t")
            );
        }
    }
}
