//! Recognises identity providers at which anyone can register, and settings that let all their users in.

use proto::v1::Provider;
use reqwest::Url;

use super::claims::is_google;

/// The issuers on these domains and their subdomains serve the general public.
const PUBLIC_DOMAINS: &[&str] = &[
    "access.line.me",
    "account.apple.com",
    "accounts.google.com",
    "accounts.spotify.com",
    "appleid.apple.com",
    "codeberg.org",
    "discord.com",
    "dropbox.com",
    "facebook.com",
    "gitea.com",
    "github.com",
    "gitlab.com",
    "huggingface.co",
    "id.twitch.tv",
    "kauth.kakao.com",
    "linkedin.com",
    "login.docker.com",
    "login.live.com",
    "login.salesforce.com",
    "login.yahoo.com",
    "oauth.battle.net",
    "orcid.org",
    "paypal.com",
    "slack.com",
    "yahoo.co.jp",
];

/// Microsoft's issuers name a tenant at the start of their path.
const MICROSOFT_DOMAINS: &[&str] = &[
    "login.microsoft.com",
    "microsoftonline.cn",
    "microsoftonline.com",
    "microsoftonline.us",
    "windows.net",
];

/// The multi-tenant endpoints, and the two tenants of personal Microsoft accounts.
const PUBLIC_TENANTS: &[&str] = &[
    "common",
    "consumers",
    "organizations",
    "9188040d-6c67-4c5b-b112-36a304b66dad",
    "f8cdef31-a31e-4b4a-93e4-5f571e91255a",
];

/// Anyone can get an email address in these domains, so allowing one restricts nothing.
const FREE_EMAIL_DOMAINS: &[&str] = &[
    "163.com",
    "aol.com",
    "gmail.com",
    "gmx.de",
    "gmx.net",
    "googlemail.com",
    "hotmail.com",
    "icloud.com",
    "live.com",
    "mail.ru",
    "outlook.com",
    "privaterelay.appleid.com",
    "proton.me",
    "protonmail.com",
    "qq.com",
    "web.de",
    "yahoo.com",
    "yandex.ru",
];

// COMPAT(1.1): delete this comment. Until then, keep "public identity provider", which its web app matches.
pub(crate) const NEEDS_RESTRICTION: &str = "anyone can register at this public identity provider: \
    enter your organisation's own domain in allowed_domains and turn off trusts_addresses, or \
    enter a group in allowed_groups, or turn off creates_accounts and links_by_address";

fn is_public(issuer: &str) -> bool {
    let Ok(url) = issuer.parse::<Url>() else {
        return false;
    };
    let host = format!(
        ".{}",
        url.host_str().unwrap_or_default().trim_end_matches('.')
    );
    let is_in = |domains: &[&str]| domains.iter().any(|one| host.ends_with(&format!(".{one}")));
    let tenant = url.path().split('/').nth(1).unwrap_or_default();
    is_in(PUBLIC_DOMAINS)
        || is_in(MICROSOFT_DOMAINS) && PUBLIC_TENANTS.contains(&tenant.to_lowercase().as_str())
}

/// Whether the settings would let a stranger create an account, or claim one by its email address.
pub(crate) fn admits_strangers(provider: &Provider) -> bool {
    let Some(settings) = provider.openid().filter(|one| is_public(&one.issuer)) else {
        return false;
    };
    let domains = &provider.allowed_domains;
    // A stranger can enter any address as an unverified one. Google's `hd` claim does not depend on it.
    let has_own_domain = !domains.is_empty()
        && !domains
            .iter()
            .any(|one| FREE_EMAIL_DOMAINS.contains(&one.as_str()))
        && (is_google(settings) || !provider.trusts_addresses);
    let admits_newcomers =
        provider.creates_accounts || provider.links_by_address && provider.trusts_addresses;
    admits_newcomers && !has_own_domain && provider.allowed_groups.is_empty()
}

#[cfg(test)]
mod tests {
    use proto::v1::OpenIdProvider;
    use proto::v1::apply_identity::Occasion;
    use proto::v1::provider::Kind;

    use super::*;
    use crate::admission::Person;

    #[test]
    fn tells_public_issuers_from_those_of_one_organisation() {
        for (issuer, expected) in [
            ("https://accounts.google.com", true),
            ("https://GitLab.com.:443/", true),
            ("https://www.linkedin.com/oauth", true),
            ("https://login.microsoftonline.com/Common/v2.0", true),
            (
                "https://sts.windows.net/9188040d-6c67-4c5b-b112-36a304b66dad/",
                true,
            ),
            (
                "https://login.microsoftonline.com/11111111-2222-3333-4444-555555555555/v2.0",
                false,
            ),
            ("https://gitlab.com.example.org", false),
            ("https://ourgitlab.com", false),
            ("https://id.example.org/common", false),
        ] {
            assert_eq!(is_public(issuer), expected, "{issuer}");
        }
    }

    #[test]
    fn a_stored_provider_without_a_domain_admits_only_known_users() {
        for (allowed_domains, expected) in [(vec![], true), (vec!["example.org".to_owned()], false)]
        {
            let google = Provider {
                creates_accounts: true,
                allowed_domains,
                kind: Some(Kind::Openid(OpenIdProvider {
                    issuer: "https://accounts.google.com".to_owned(),
                    ..OpenIdProvider::default()
                })),
                ..Provider::default()
            };
            let command = Person::default().command(&google, Occasion::SignIn);
            assert_eq!(command.rejects_strangers, expected);
        }
    }
}
