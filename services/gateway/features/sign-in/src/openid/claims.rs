//! Reads a person from the claims of an ID token and of `userinfo`, as providers write them.
//!
//! Must hold: an email address counts only if the same source marks it as verified, or if the settings
//! trust all of the provider's addresses.

use proto::v1::{OpenIdProvider, Provider};
use serde_json::Value;

use crate::admission::Person;

pub(super) fn is_google(settings: &OpenIdProvider) -> bool {
    settings.issuer == "https://accounts.google.com"
}

/// The claims of the ID token and of userinfo. A source that could not be read is `Null`.
type Sources<'a> = [&'a Value; 2];

fn text<'a>(sources: Sources<'a>, name: &str) -> Option<&'a str> {
    let mut found = sources
        .into_iter()
        .filter_map(|claims| claims[name].as_str());
    found.find(|text| !text.trim().is_empty())
}

fn is_true(value: &Value) -> bool {
    let text = value.as_str().unwrap_or_default();
    value == true || value.as_u64() == Some(1) || text == "1" || text.eq_ignore_ascii_case("true")
}

/// Empty if the provider sends no part of the name.
fn full_name(sources: Sources<'_>) -> String {
    if let Some(name) = text(sources, "name") {
        return name.to_owned();
    }
    let parts = ["given_name", "family_name"].into_iter();
    let parts = parts.filter_map(|claim| text(sources, claim).map(str::trim));
    parts.collect::<Vec<_>>().join(" ")
}

/// A substitute for a missing name; may be empty.
pub(super) fn username(sources: Sources<'_>) -> &str {
    let login = text(sources, "preferred_username").or_else(|| text(sources, "email"));
    login
        .and_then(|one| one.split('@').next())
        .unwrap_or_default()
}

/// Whether the claims suffice to apply the allowed domains. An unread source may have the address.
pub(super) fn settle_domain(provider: &Provider, sources: Sources<'_>, person: &Person) -> bool {
    provider.allowed_domains.is_empty()
        || !person.domain.is_empty()
        || sources.into_iter().all(Value::is_object)
}

/// The groups are unknown if neither source has the claim. The caller decides what that means.
pub(super) fn person(
    provider: &Provider,
    settings: &OpenIdProvider,
    sources: Sources<'_>,
) -> Person {
    let verified = sources.into_iter().find_map(|claims| {
        // Entra ID has a claim of its own.
        let is_verified = is_true(&claims["email_verified"]) || is_true(&claims["xms_edov"]);
        let address = claims["email"].as_str().filter(|one| !one.is_empty());
        address.filter(|_| is_verified || provider.trusts_addresses)
    });
    let claim = settings.groups_claim.as_str();
    let person = Person {
        subject: text(sources, "sub").unwrap_or_default().to_owned(),
        name: full_name(sources),
        groups: sources.into_iter().find_map(|claims| groups(claims, claim)),
        ..Person::default()
    };
    let mut person = person.with_verified_address(verified.unwrap_or_default());
    if is_google(settings) {
        // A private account of Google can keep the verified address of a former employer.
        text(sources, "hd")
            .unwrap_or_default()
            .clone_into(&mut person.domain);
        // That address must not link the account of its new holder either.
        let is_hosted = !person.domain.is_empty() || person.address.ends_with("@gmail.com");
        if provider.links_by_address && !is_hosted {
            person.address.clear();
        }
    }
    person
}

/// Whether each source omits the groups claim, as many providers do for a user without groups.
/// Entra ID also omits a list that is too long, and says so (group overage).
pub(super) fn omit_groups(sources: Sources<'_>, claim: &str) -> [bool; 2] {
    let name = claim.trim_start_matches('/');
    let is_overage = sources.into_iter().any(|claims| {
        !claims["_claim_names"][name].is_null()
            || (name == "groups" && is_true(&claims["hasgroups"]))
    });
    sources.map(|claims| {
        let found = claims.get(claim).or_else(|| claims.pointer(claim));
        claims.is_object() && !is_overage && found.is_none_or(Value::is_null)
    })
}

pub(super) fn groups(claims: &Value, claim: &str) -> Option<Vec<String>> {
    let found = claims.get(claim).or_else(|| claims.pointer(claim))?;
    match found {
        Value::Array(all) => Some(
            all.iter()
                .filter_map(Value::as_str)
                .map(str::to_owned)
                .collect(),
        ),
        Value::String(one) => Some(vec![one.clone()]),
        Value::Object(by_name) => Some(by_name.keys().cloned().collect()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(settings: &OpenIdProvider, token: &Value, userinfo: &Value) -> Person {
        person(&Provider::default(), settings, [token, userinfo])
    }

    #[test]
    fn takes_an_address_only_from_the_source_that_has_verified_it() {
        let address = |token, userinfo| read(&OpenIdProvider::default(), &token, &userinfo).address;
        let ann = "ann@example.org";
        assert_eq!(
            address(json!({}), json!({"email": ann, "email_verified": "true"})),
            ann
        );
        assert_eq!(
            address(json!({"email": ann, "xms_edov": true}), json!({})),
            ann
        );
        assert_eq!(
            address(json!({"email": ann}), json!({"email_verified": true})),
            ""
        );
        assert_eq!(
            address(
                json!({"email": ann, "email_verified": "false"}),
                Value::Null
            ),
            ""
        );
    }

    #[test]
    fn finds_groups_by_name_or_path_and_knows_when_they_are_missing() {
        let token = json!({"groups": [], "role": "it", "realm_access": {"roles": ["a", 1]}, "hasgroups": true});
        for (claim, expected) in [
            ("groups", Some(vec![])),
            ("role", Some(vec!["it".to_owned()])),
            ("/realm_access/roles", Some(vec!["a".to_owned()])),
            ("roles", None),
            ("hasgroups", None),
        ] {
            assert_eq!(groups(&token, claim), expected, "{claim}");
        }
    }

    #[test]
    fn joins_the_parts_of_a_name_if_the_whole_is_missing() {
        for (userinfo, expected) in [
            (
                json!({"given_name": "Ann ", "family_name": "Lee"}),
                "Ann Lee",
            ),
            (json!({"name": " ", "family_name": "Lee"}), "Lee"),
            (json!({"name": "Lee Ann", "given_name": "Ann"}), "Lee Ann"),
            (json!({"given_name": 1}), ""),
        ] {
            assert_eq!(full_name([&json!({}), &userinfo]), expected);
        }
    }

    #[test]
    fn takes_the_domain_of_google_from_its_own_claim() {
        let google = OpenIdProvider {
            issuer: "https://accounts.google.com".to_owned(),
            ..OpenIdProvider::default()
        };
        let private = json!({"email": "ann@example.org", "email_verified": true});
        assert_eq!(read(&google, &private, &json!({})).domain, "");
        assert_eq!(
            read(&google, &private, &json!({"hd": "example.org"})).domain,
            "example.org"
        );
        let linking = Provider {
            links_by_address: true,
            ..Provider::default()
        };
        let address = |more: Value| person(&linking, &google, [&private, &more]).address;
        assert_eq!(address(json!({})), "");
        assert_eq!(address(json!({"hd": "example.org"})), "ann@example.org");
    }
}
