//! Authentication: session tokens, rate limits and the origin of requests.
//!
//! In: the headers of a request. Out: its session token, if any.
//! Must hold: `Credentials` takes a token only from a cookie or the `Authorization` header, and the
//! replicas get only its SHA-256. A cookie alone is never enough to change something or to open a
//! socket: the `Origin` must match, too, because browsers attach cookies to the requests of any
//! website.

mod callers;
pub mod cookies;
pub mod origin;
pub mod rate_limiter;
pub(crate) mod session_cache;
pub(crate) mod token_uses;
pub mod trial;

use axum::http::{HeaderMap, header};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use rand::Rng as _;
use sha2::{Digest as _, Sha256};

use frames::ids::Cid;

pub use callers::{Auth, Identity};
use cookies::SessionCookies;

/// 32 bytes in base64url, without padding.
const TOKEN_CHARS: usize = 43;
/// Some Slack clients accept only tokens that begin with one of these prefixes.
const SLACK_PREFIXES: [&str; 3] = ["xoxb-", "xapp-", "xoxp-"];

/// The secret of a session. It has no `Debug`, so that it cannot get into a log.
#[derive(Clone, PartialEq, Eq)]
pub struct Token(String);

impl Token {
    pub fn random() -> Self {
        let mut bytes = [0; 32];
        rand::rng().fill(&mut bytes);
        Self(URL_SAFE_NO_PAD.encode(bytes))
    }

    /// Derives the token for a sign-up or sign-in from the request's `cid` and a secret that the
    /// client chose. Repeating the request gives the same session, through any gateway.
    pub fn from_secret(cid: Cid, secret: &str) -> Self {
        Self(URL_SAFE_NO_PAD.encode(derive(cid, secret)))
    }

    /// Like [`Self::from_secret`], for the access token of a bot or a user. It has only letters and
    /// digits, because Apprise rejects a Slack token with `_`.
    pub fn for_access(cid: Cid, secret: &str) -> Self {
        Self(base62(derive(cid, secret)))
    }

    /// Derives the session token from the client's secret, or picks a random token if there is no secret.
    pub fn for_request(cid: Cid, secret: Option<&str>) -> Self {
        secret.map_or_else(Self::random, |secret| Self::from_secret(cid, secret))
    }

    /// Parses the value of a header; `None` if it cannot be a token of ours.
    pub fn parse(text: &str) -> Option<Self> {
        let prefixed = SLACK_PREFIXES.iter().find_map(|one| text.strip_prefix(one));
        let text = prefixed
            .filter(|rest| rest.len() == TOKEN_CHARS)
            .unwrap_or(text);
        let is_digit = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        let is_token = text.len() == TOKEN_CHARS && text.bytes().all(is_digit);
        is_token.then(|| Self(text.to_owned()))
    }

    /// Reveals the token, so that it can be shown to its owner.
    pub fn into_text(self) -> String {
        self.0
    }

    /// The token's SHA-256, which the replicas store instead of the token.
    pub fn hash(&self) -> [u8; 32] {
        Sha256::digest(self.0.as_bytes()).into()
    }
}

fn derive(cid: Cid, secret: &str) -> [u8; 32] {
    Sha256::new()
        .chain_update(b"chatterbox session v1\0")
        .chain_update(cid.0.as_bytes())
        .chain_update(secret.as_bytes())
        .finalize()
        .into()
}

/// Writes a big-endian number with its least significant digit first. No bit is lost: 62^43 > 2^256.
fn base62(mut number: [u8; 32]) -> String {
    let next_digit = |_| {
        let mut rest = 0;
        for byte in &mut number {
            let dividend = u16::from_be_bytes([rest, *byte]);
            (*byte, rest) = ((dividend / 62) as u8, (dividend % 62) as u8);
        }
        char::from(match rest {
            0..10 => b'0' + rest,
            10..36 => b'A' + rest - 10,
            _ => b'a' + rest - 36,
        })
    };
    (0..TOKEN_CHARS).map(next_digit).collect()
}

/// How a request authenticates.
pub enum Credentials {
    /// The browser's cookies. Browsers attach them whichever website caused the request.
    Cookies(Vec<Token>),
    /// The `Authorization` header, which another website cannot make the browser send.
    Bearer(Token),
    /// No token, or one that cannot be ours.
    None,
}

impl Credentials {
    /// The header takes precedence over the cookie.
    pub fn from_headers(headers: &HeaderMap, cookies: &SessionCookies) -> Self {
        let bearer = headers
            .get(header::AUTHORIZATION)
            .and_then(|value| value.to_str().ok())
            .and_then(|value| value.split_once(' '))
            .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"))
            .and_then(|(_, token)| Token::parse(token.trim()));
        if let Some(token) = bearer {
            return Self::Bearer(token);
        }
        let tokens = cookies.tokens(headers);
        if tokens.is_empty() {
            Self::None
        } else {
            Self::Cookies(tokens)
        }
    }

    /// The candidate tokens, in order. The first one with a valid session is used.
    pub fn tokens(&self) -> &[Token] {
        match self {
            Self::Cookies(tokens) => tokens,
            Self::Bearer(token) => std::slice::from_ref(token),
            Self::None => &[],
        }
    }
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderValue;

    use super::*;

    pub(crate) fn headers(pairs: &[(&'static str, &str)]) -> HeaderMap {
        let mut headers = HeaderMap::new();
        for (name, value) in pairs {
            headers.append(*name, HeaderValue::from_str(value).unwrap());
        }
        headers
    }

    #[test]
    fn encodes_tokens_in_base64url_without_padding() {
        let cid = Cid::parse("019aaf3e-6b7c-7a00-8000-000000000001").unwrap();
        let token = Token::from_secret(cid, "secret").into_text();
        assert_eq!(token, "ZnxOHI_UEK9VXLOB54PRXK3FU7GpeDr7ym71_g8V2AY");
        assert_eq!(Token::random().0.len(), TOKEN_CHARS);
    }

    #[test]
    fn encodes_all_bits_of_an_access_token_in_letters_and_digits() {
        assert_eq!(
            base62([0xff; 32]),
            "1pX8wOr5j2ACunjH7GLL8mWZWHmY1LA1ZO6Adwksjhy"
        );
        let cid = Cid::parse("019aaf3e-6b7c-7a00-8000-000000000001").unwrap();
        for secret in 0..200 {
            let token = Token::for_access(cid, &secret.to_string());
            assert!(token.0.bytes().all(|byte| byte.is_ascii_alphanumeric()));
            assert!(Token::parse(&format!("xoxb-{}", token.0)) == Some(token));
        }
    }

    #[test]
    fn derives_the_same_token_only_from_the_same_secret() {
        let cid = Cid::parse("019aaf3e-6b7c-7a00-8000-000000000001").unwrap();
        let token = Token::from_secret(cid, "one");
        assert!(token == Token::from_secret(cid, "one"));
        assert!(token != Token::from_secret(cid, "two"));
    }

    #[test]
    fn finds_tokens_in_cookies_and_headers() {
        let token = Token::random();
        let find = |headers: HeaderMap| {
            let found = Credentials::from_headers(&headers, &SessionCookies::new("0f8c"));
            (
                matches!(found, Credentials::Cookies(_)),
                found.tokens().to_vec(),
            )
        };
        let text = &token.0;
        let cookie = headers(&[("cookie", &format!("a=b; chatterbox_session={text}; c=d"))]);
        assert!(find(cookie) == (true, vec![token.clone()]));
        let bearer = headers(&[("authorization", &format!("Bearer {text}"))]);
        assert!(find(bearer) == (false, vec![token.clone()]));
        let prefixed = headers(&[("authorization", &format!("Bearer xoxb-{text}"))]);
        assert!(find(prefixed) == (false, vec![token.clone()]));
        for invalid in [
            headers(&[]),
            headers(&[("cookie", "chatterbox_session=short")]),
            headers(&[("authorization", "Basic abc")]),
        ] {
            assert!(find(invalid).1.is_empty());
        }
    }
}
