//! Decides which URLs may receive a bot's authorization code.

use reqwest::Url;
use sha2::{Digest as _, Sha256};

/// A URL that matches one of the bot's redirect URLs.
#[derive(Debug)]
pub(super) struct Redirect(Url);

impl Redirect {
    /// As in Slack, an empty `requested` selects the first registered URL.
    pub(super) fn resolve(registered: &[String], requested: &str) -> Option<Self> {
        let chosen = match requested {
            "" => registered.first()?.as_str(),
            other => other,
        };
        let url = Url::parse(chosen).ok()?;
        let mut bases = registered.iter().filter_map(|one| Url::parse(one).ok());
        bases.any(|base| covers(&base, &url)).then_some(Self(url))
    }

    pub(super) fn as_str(&self) -> &str {
        self.0.as_str()
    }

    pub(super) fn hash(&self) -> Vec<u8> {
        Sha256::digest(self.as_str()).to_vec()
    }

    /// The URL with the result of the consent, and the bot's `state`.
    pub(super) fn with(&self, name: &str, value: &str, state: &str) -> String {
        let mut url = self.0.clone();
        url.query_pairs_mut()
            .append_pair(name, value)
            .append_pair("state", state);
        url.into()
    }
}

fn covers(base: &Url, url: &Url) -> bool {
    let Some(rest) = url.path().strip_prefix(base.path()) else {
        return false;
    };
    let is_below = rest.is_empty() || rest.starts_with('/') || base.path().ends_with('/');
    // Parsing has resolved `..`, but some servers also read `..%2F` and `..;` as the parent directory.
    let may_escape = rest.contains(['%', ';']);
    let has_pair = |pair| url.query_pairs().any(|other| other == pair);
    matches!(url.scheme(), "http" | "https")
        && url.scheme() == base.scheme()
        && url.authority() == base.authority()
        && url.fragment().is_none()
        && is_below
        && !may_escape
        && base.query_pairs().all(has_pair)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn resolve(requested: &str) -> Option<Redirect> {
        let registered = ["https://bot.example/path", "https://b.example/?app=1"];
        Redirect::resolve(&registered.map(str::to_owned), requested)
    }

    #[test]
    fn accepts_a_registered_url_and_the_paths_below_it() {
        for requested in [
            "https://bot.example/path",
            "https://BOT.example:443/path/",
            "https://bot.example/path/below/it?more=1",
            "https://b.example/any?more=1&app=1",
        ] {
            assert!(resolve(requested).is_some(), "{requested}");
        }
        assert_eq!(
            resolve("").unwrap().with("code", "c", "a&b"),
            "https://bot.example/path?code=c&state=a%26b"
        );
        assert!(Redirect::resolve(&[], "").is_none());
    }

    #[test]
    fn rejects_every_other_url() {
        for requested in [
            "http://bot.example/path",
            "https://bot.example:8080/path",
            "https://sub.bot.example/path",
            "https://bot.example.other.example/path",
            "https://bot.example@other.example/path",
            "https://user@bot.example/path",
            "https://bot.example/",
            "https://bot.example/pathology",
            "https://bot.example/path/../other",
            "https://bot.example/path/%2e%2e/other",
            "https://bot.example/path/..%2Fother",
            "https://bot.example/path/..;/other",
            "https://bot.example/path#fragment",
            "https://b.example/?app=2",
            "/path",
            "javascript:alert(1)",
        ] {
            assert!(resolve(requested).is_none(), "{requested}");
        }
    }
}
