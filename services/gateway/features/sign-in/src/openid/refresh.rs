//! Asks a provider with a refresh token whether a person still has access.
//!
//! Must hold: only the provider's own verdict on the token rejects a person. An outage, a rate limit or
//! a wrong client secret is an error, which signs nobody out.

use proto::v1::{GroupSources, OpenIdProvider, Provider};
use reqwest::StatusCode;
use serde_json::Value;

use super::{claims, discovery, exchange, id_token, token_endpoint, userinfo};
use crate::SignIn;
use crate::admission::Person;
use crate::limits::REFRESH_TIMEOUT;
use crate::trouble::Trouble;
use frames::limits::REFRESH_TOKEN_BYTES_MAX;

/// RFC 6749 prescribes `invalid_grant`, but Dex and LemonLDAP::NG answer `invalid_request` for a revoked
/// token. The last two come from access policies.
const REJECTIONS: [&str; 4] = [
    "invalid_grant",
    "invalid_request",
    "access_denied",
    "interaction_required",
];

#[derive(Debug)]
pub(crate) enum Recheck {
    Active(Refreshed),
    Rejected,
}

/// What a provider said about a person whose refresh token it accepted.
#[derive(Debug, Default)]
pub(crate) struct Refreshed {
    /// `None`: the claims name nobody, or do not settle the allowed domains.
    person: Option<Person>,
    /// The sources that had the groups claim.
    pub(crate) with_groups: GroupSources,
    /// The sources that could be read and lacked the groups claim.
    without_groups: GroupSources,
    /// The userinfo endpoint rejected the access token.
    pub(crate) lacks_userinfo: bool,
}

impl Refreshed {
    fn read(
        provider: &Provider,
        settings: &OpenIdProvider,
        subject: &str,
        sources: [&Value; 2],
    ) -> Self {
        let person = claims::person(provider, settings, sources);
        let is_usable =
            person.subject == subject && claims::settle_domain(provider, sources, &person);
        let claim = &settings.groups_claim;
        let named = |[id_token, userinfo]: [bool; 2]| GroupSources { id_token, userinfo };
        Self {
            person: is_usable.then_some(person),
            with_groups: named(sources.map(|one| claims::groups(one, claim).is_some())),
            without_groups: named(claims::omit_groups(sources, claim)),
            lacks_userinfo: matches!(sources, [_, Value::Null]),
        }
    }

    /// The person, or `None` if claims that decide on admission are unknown.
    ///
    /// Some providers omit an empty list of groups, and others send groups only at a sign-in. So a missing
    /// claim means "no groups" only in a source that is `known` to carry the claim after a refresh.
    pub(crate) fn into_person(self, provider: &Provider, known: GroupSources) -> Option<Person> {
        let (mut person, missing) = (self.person?, self.without_groups);
        let has_none = known.id_token && missing.id_token || known.userinfo && missing.userinfo;
        // Outside the allowed domains, a person is excluded whatever their groups are.
        if has_none || !person.has_allowed_domain(provider) {
            person.groups.get_or_insert_default();
        }
        (person.groups.is_some() || provider.allowed_groups.is_empty()).then_some(person)
    }
}

/// The refresh token in the response to a sign-in; empty if there is none that rechecks can use.
pub(super) fn usable_token<'a>(provider: &Provider, response: &'a Value) -> &'a str {
    let token = response["refresh_token"].as_str().unwrap_or_default();
    let interval_s = u64::from(provider.sync_minutes()) * 60;
    // A token that expires between two rechecks would look like a rejection. Keycloak states the
    // lifetime, with 0 for none.
    let lifetime_s = response["refresh_expires_in"].as_u64().unwrap_or(0);
    let lasts = lifetime_s == 0 || lifetime_s >= 2 * interval_s;
    match interval_s > 0 && lasts && token.len() <= REFRESH_TOKEN_BYTES_MAX {
        true => token,
        false => "",
    }
}

impl SignIn {
    /// Must not be cancelled: a rotated token that is not stored fails the next recheck.
    pub(crate) async fn recheck(
        &self,
        provider: &Provider,
        subject: &str,
        refresh_token: &str,
    ) -> Result<Recheck, Trouble> {
        let Some(settings) = provider.openid() else {
            return Ok(Recheck::Active(Refreshed::default()));
        };
        let client = self.clients.of(provider).await?;
        let endpoints = discovery::endpoints(&client, settings).await?;
        let grant = [
            ("grant_type", "refresh_token"),
            ("refresh_token", refresh_token),
        ];
        let fetched =
            token_endpoint::request(&client, &endpoints, settings, &grant, REFRESH_TIMEOUT).await?;
        if fetched.is_rejection() && REJECTIONS.contains(&fetched.error()) {
            return Ok(Recheck::Rejected);
        }
        let (body, status) = (&fetched.body, fetched.status);
        let (Some(access), StatusCode::OK) = (body["access_token"].as_str(), status) else {
            let error = exchange::error_code(fetched.error());
            return Err(Trouble::bad_answer(format!(
                "the token endpoint returned {status}: {error}"
            )));
        };
        let rotated = body["refresh_token"].as_str().unwrap_or_default();
        if !rotated.is_empty() && rotated != refresh_token {
            self.store_refresh_token(provider, subject, refresh_token, rotated)
                .await;
        }
        // The ID token is optional here: OpenID Connect Core, section 12.2.
        let token = match body["id_token"].as_str() {
            Some(text) => {
                let token = id_token::verify(&client, &endpoints, settings, text, access).await?;
                token.ensure(
                    token.claims["sub"] == subject,
                    "belongs to a different user",
                )?;
                token.claims
            }
            None => Value::Null,
        };
        let userinfo = userinfo::read(&client, &endpoints, settings, access, subject).await?;
        let refreshed = Refreshed::read(provider, settings, subject, [&token, &userinfo]);
        Ok(Recheck::Active(refreshed))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(provider: &Provider, sources: [&Value; 2], known: [bool; 2]) -> Option<Person> {
        let settings = OpenIdProvider {
            groups_claim: "groups".to_owned(),
            ..OpenIdProvider::default()
        };
        let [id_token, userinfo] = known;
        Refreshed::read(provider, &settings, "ann", sources)
            .into_person(provider, GroupSources { id_token, userinfo })
    }

    #[test]
    fn takes_a_missing_claim_for_no_groups_only_in_a_source_that_has_had_it() {
        let (bare, unread) = (json!({"sub": "ann"}), Value::Null);
        let empty = json!({"sub": "ann", "groups": []});
        let overage = json!({"sub": "ann", "hasgroups": true});
        let distributed = json!({"sub": "ann", "_claim_names": {"groups": "src1"}});
        let unrelated = json!({"sub": "ann", "_claim_names": {"address": "src1"}});
        for (sources, known, has_no_groups) in [
            ([&distributed, &bare], [true, true], false),
            ([&unrelated, &bare], [true, true], true),
            ([&bare, &bare], [false, false], false),
            ([&bare, &empty], [false, false], true),
            ([&bare, &bare], [true, false], true),
            ([&unread, &bare], [true, false], false),
            ([&unread, &bare], [false, true], true),
            ([&bare, &unread], [false, true], false),
            ([&overage, &bare], [true, true], false),
        ] {
            let groups = read(&Provider::default(), sources, known).unwrap().groups;
            assert_eq!(
                groups,
                has_no_groups.then(Vec::new),
                "{sources:?} {known:?}"
            );
        }
    }

    #[test]
    fn excludes_a_person_without_an_allowed_domain_although_the_groups_are_unknown() {
        let provider = Provider {
            allowed_domains: vec!["example.org".to_owned()],
            ..Provider::default()
        };
        let bare = json!({"sub": "ann"});
        let person = read(&provider, [&bare, &bare], [false; 2]).unwrap();
        assert!(person.is_excluded(&provider));
        assert!(read(&provider, [&bare, &Value::Null], [false; 2]).is_none());
    }
}
