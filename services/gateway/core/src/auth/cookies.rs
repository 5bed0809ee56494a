//! Sets, reads and removes the session cookies.
//!
//! Browsers send a host's cookies to all of its ports, so two clusters on one host would overwrite each
//! other's session. Each cluster therefore has its own cookie, named after its id. A cookie with a fixed name,
//! shared by all clusters, is set too, because scripts read their token from it.

use std::time::Duration;

use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::{AppendHeaders, IntoResponse, Response};
use cookie::{Cookie, SameSite};

use super::Token;
use super::origin::is_secure;

#[cfg(feature = "openapi")]
use {aide::OperationOutput, aide::generate::GenContext, aide::openapi::Operation};

/// The name of the cookie that all clusters on one host share.
const SHARED: &str = "chatterbox_session";
/// 400 days, the longest that browsers keep a cookie.
const AGE_S: u32 = 400 * 24 * 60 * 60;
/// Characters of the cluster's id in the name of its own cookie.
const ID_CHARS: usize = 12;

/// The session cookies of one cluster.
pub struct SessionCookies {
    /// `None` until the cluster's id is known.
    own: Option<String>,
}

impl SessionCookies {
    pub fn new(cluster_id: &str) -> Self {
        let id = cluster_id.chars().filter(char::is_ascii_alphanumeric);
        let id: String = id.take(ID_CHARS).collect();
        let own = (!id.is_empty()).then(|| format!("{SHARED}_{id}"));
        Self { own }
    }

    /// The name of the cookie that marks a device as known. It outlasts the session.
    pub fn device_cookie(&self) -> Option<String> {
        Some(self.own.as_ref()?.replacen("session", "device", 1))
    }

    /// The request's tokens: first from this cluster's own cookie, then from the shared cookie.
    /// Either token can be invalid: the first may have expired, and the second may belong to
    /// another cluster.
    pub fn tokens(&self, headers: &HeaderMap) -> Vec<Token> {
        let own = self.own.as_deref().and_then(|name| find(headers, name));
        let shared = find(headers, SHARED).filter(|token| own.as_ref() != Some(token));
        own.into_iter().chain(shared).collect()
    }

    /// The `Set-Cookie` values for a new session.
    pub fn signed_in(&self, headers: &HeaderMap, token: &Token) -> Vec<HeaderValue> {
        // The shared cookie comes first, because some clients read only the first `Set-Cookie` header.
        let names = [Some(SHARED), self.own.as_deref()].into_iter().flatten();
        names
            .filter_map(|name| cookie(name, &token.0, AGE_S, headers))
            .collect()
    }

    /// Makes the browser delete the cookies of a closed session. The shared cookie is kept if another cluster
    /// has overwritten it.
    pub fn signed_out(&self, headers: &HeaderMap, hash: &[u8; 32]) -> Vec<HeaderValue> {
        let is_ours = find(headers, SHARED).is_none_or(|token| token.hash() == *hash);
        let names = [is_ours.then_some(SHARED), self.own.as_deref()];
        names
            .into_iter()
            .flatten()
            .filter_map(|name| cookie(name, "", 0, headers))
            .collect()
    }

    /// The `Set-Cookie` value for this cluster's own cookie, if the browser has the session's token
    /// only in the shared cookie.
    pub fn missing(&self, headers: &HeaderMap, hash: &[u8; 32]) -> Option<HeaderValue> {
        let name = self.own.as_deref()?;
        let token = find(headers, SHARED).filter(|token| token.hash() == *hash)?;
        let has_own = find(headers, name).as_ref() == Some(&token);
        (!has_own)
            .then(|| cookie(name, &token.0, AGE_S, headers))
            .flatten()
    }
}

/// The token of the session that a response with these headers starts.
pub fn started_session(response: &HeaderMap) -> Option<Token> {
    let mut cookies = response.get_all(header::SET_COOKIE).iter();
    cookies.find_map(|cookie| {
        let cookie = Cookie::parse(cookie.to_str().ok()?).ok()?;
        Token::parse(cookie.value()).filter(|_| cookie.name() == SHARED)
    })
}

fn pairs(headers: &HeaderMap) -> impl Iterator<Item = (&str, &str)> {
    headers
        .get_all(header::COOKIE)
        .iter()
        // Other applications on this host may set cookies in any encoding, so each is parsed alone.
        .flat_map(|value| value.as_bytes().split(|byte| *byte == b';'))
        .filter_map(|pair| Cookie::parse(str::from_utf8(pair).ok()?).ok())
        .filter_map(|cookie| cookie.name_raw().zip(cookie.value_raw()))
}

fn find(headers: &HeaderMap, name: &str) -> Option<Token> {
    let mut named = pairs(headers).filter(|(found, _)| *found == name);
    named.find_map(|(_, value)| Token::parse(value))
}

/// The names of all cookies of a request.
pub fn names(headers: &HeaderMap) -> impl Iterator<Item = &str> {
    pairs(headers).map(|(name, _)| name)
}

pub fn value<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    pairs(headers).find_map(|(found, value)| (found == name).then_some(value))
}

/// A cookie that is not a session, such as the state between two steps of a sign-in.
pub fn lasting(name: &str, value: &str, age: Duration, headers: &HeaderMap) -> Option<HeaderValue> {
    cookie(name, value, u32::try_from(age.as_secs()).ok()?, headers)
}

pub fn removal(name: &str, headers: &HeaderMap) -> Option<HeaderValue> {
    cookie(name, "", 0, headers)
}

fn cookie(name: &str, value: &str, age_s: u32, headers: &HeaderMap) -> Option<HeaderValue> {
    let cookie = Cookie::build((name, value))
        .path("/")
        .max_age(cookie::time::Duration::seconds(age_s.into()))
        .http_only(true)
        .same_site(SameSite::Lax)
        .secure(is_secure(headers));
    HeaderValue::from_str(&cookie.to_string()).ok()
}

/// A response that also sets or removes cookies.
pub struct WithCookies<R>(pub R, pub Vec<HeaderValue>);

pub fn with_cookies<R>(
    response: R,
    cookies: impl IntoIterator<Item = HeaderValue>,
) -> WithCookies<R> {
    WithCookies(response, cookies.into_iter().collect())
}

impl<R: IntoResponse> IntoResponse for WithCookies<R> {
    fn into_response(self) -> Response {
        let cookies = self.1.into_iter().map(|one| (header::SET_COOKIE, one));
        (AppendHeaders(cookies), self.0).into_response()
    }
}

#[cfg(feature = "openapi")]
impl<R: OperationOutput> OperationOutput for WithCookies<R> {
    type Inner = R::Inner;

    fn inferred_responses(
        context: &mut GenContext,
        operation: &mut Operation,
    ) -> Vec<(Option<u16>, aide::openapi::Response)> {
        R::inferred_responses(context, operation)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(cookies: &[(&str, &Token)]) -> HeaderMap {
        let pairs = cookies
            .iter()
            .map(|(name, token)| format!("{name}={}", token.0));
        let text = pairs.collect::<Vec<_>>().join("; ");
        HeaderMap::from_iter([(header::COOKIE, HeaderValue::from_str(&text).unwrap())])
    }

    fn names(cookies: &[HeaderValue]) -> Vec<&str> {
        let texts = cookies.iter().filter_map(|cookie| cookie.to_str().ok());
        texts.filter_map(|text| text.split('=').next()).collect()
    }

    #[test]
    fn reads_a_cookie_beside_others_that_are_not_ascii() {
        let value = HeaderValue::from_bytes(b"a=K\xf6ln; b=K\xc3\xb6ln; ours=1").unwrap();
        let headers = HeaderMap::from_iter([(header::COOKIE, value)]);
        assert_eq!(pairs(&headers).last(), Some(("ours", "1")));
    }

    /// Signing in to one cluster keeps the session of another cluster on the same host.
    #[test]
    fn separates_the_clusters_of_a_host() {
        let (first, second) = (SessionCookies::new("0f8c-1"), SessionCookies::new("77aa-2"));
        let (ours, theirs) = (Token::random(), Token::random());
        let signed_in = first.signed_in(&HeaderMap::new(), &ours);
        assert_eq!(names(&signed_in), [SHARED, "chatterbox_session_0f8c1"]);
        // The second cluster has replaced the shared cookie.
        let both = request(&[
            (SHARED, &theirs),
            ("chatterbox_session_0f8c1", &ours),
            ("chatterbox_session_77aa2", &theirs),
        ]);
        assert!(first.tokens(&both) == [ours.clone(), theirs.clone()]);
        assert!(second.tokens(&both) == [theirs.clone()]);
        let signed_out = first.signed_out(&both, &ours.hash());
        assert_eq!(names(&signed_out), ["chatterbox_session_0f8c1"]);
        let signed_out = second.signed_out(&both, &theirs.hash());
        assert_eq!(names(&signed_out), [SHARED, "chatterbox_session_77aa2"]);
    }

    /// A browser that has only the shared cookie is sent the cluster's own cookie, and only once.
    #[test]
    fn replaces_the_shared_cookie() {
        let (cookies, token) = (SessionCookies::new("0f8c"), Token::random());
        let old = request(&[(SHARED, &token)]);
        assert!(cookies.tokens(&old) == [token.clone()]);
        let added = cookies.missing(&old, &token.hash());
        assert_eq!(names(&Vec::from_iter(added)), ["chatterbox_session_0f8c"]);
        assert_eq!(cookies.missing(&old, &Token::random().hash()), None);
        let new = request(&[(SHARED, &token), ("chatterbox_session_0f8c", &token)]);
        assert_eq!(cookies.missing(&new, &token.hash()), None);
    }
}
