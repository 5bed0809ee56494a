//! Tests the settings of a provider of OpenID Connect without anyone signing in.

use proto::v1::OpenIdProvider;
use reqwest::header::{LOCATION, SET_COOKIE};
use reqwest::{StatusCode, Url};

use super::discovery::{self, Endpoints, Offline, fetch, fetch_as};
use super::exchange::{self, Secrets};
use super::redirect_url;
use crate::clients::Client;
use crate::limits::{CLOCK_LEEWAY, PROVIDER_REDIRECTS_MAX, PROVIDER_REQUEST_TIMEOUT};
use crate::trouble::{Checks, Trouble};
use frames::{ProviderProblem, ProviderStep};

/// The error belongs to the running step, and ends the test.
pub(crate) async fn run(
    client: &Client,
    settings: &OpenIdProvider,
    page: Option<Url>,
    checks: &mut Checks<'_>,
) -> Result<(), Trouble> {
    let endpoints = discovery::endpoints(client, settings).await?;
    checks.pass("", ProviderStep::Clock);
    match endpoints.ahead_s {
        Some(ahead_s) if ahead_s.unsigned_abs() > CLOCK_LEEWAY.as_secs() => {
            checks.note(Err(Trouble::new(ProviderProblem::Clock, ahead_s)));
        }
        Some(ahead_s) => checks.note(Ok(ahead_s.to_string())),
        None => {}
    }

    checks.step = ProviderStep::Keys;
    let keys = discovery::keys(client, &endpoints, false).await;
    checks.note(keys.and_then(|keys| match keys.len() {
        0 => Err(Trouble::new(ProviderProblem::NoKeys, "")),
        count => Ok(count.to_string()),
    }));

    // A provider checks the client before the code, so a code that it has never issued tells.
    checks.step = ProviderStep::Client;
    let (redirect, secrets) = (page.as_ref().map(redirect_url), Secrets::random());
    let named = redirect.as_deref().unwrap_or_default();
    let asked = exchange::request_tokens(
        client,
        &endpoints,
        settings,
        named,
        &secrets,
        &secrets.state,
    )
    .await;
    checks.note(
        asked.and_then(|fetched| match fetched.body["error"].is_string() {
            true => Ok(String::new()),
            false => Err(fetched.unexpected("the token endpoint")),
        }),
    );

    if let Some(url) = &endpoints.userinfo {
        checks.step = ProviderStep::Userinfo;
        checks.note(try_userinfo(client, url, &secrets.state).await);
    }

    if settings.recheck_minutes != Some(0) {
        checks.step = ProviderStep::RefreshToken;
        checks.note(match endpoints.offline {
            Offline::NotOffered {
                lists_refresh_grant,
            } => {
                let problem = match lists_refresh_grant {
                    true => ProviderProblem::NotChecked,
                    false => ProviderProblem::NoRefreshToken,
                };
                Err(Trouble::new(
                    problem,
                    "the provider does not list the offline_access scope",
                ))
            }
            _ => Ok(String::new()),
        });
    }

    checks.step = ProviderStep::Redirect;
    let redirect = redirect.ok_or_else(|| Trouble::new(ProviderProblem::NoPublicUrl, ""))?;
    checks.note(try_redirect(client, &endpoints, settings, &redirect).await);
    Ok(())
}

/// A working endpoint rejects an access token that the provider has never issued.
async fn try_userinfo(client: &Client, url: &Url, token: &str) -> Result<String, Trouble> {
    let fetched = fetch(client.outgoing.get(url)?.bearer_auth(token)).await?;
    match fetched.status {
        _ if fetched.is_rejection() => Ok(String::new()),
        status if status.as_u16() < 400 => Err(not_checked(status)),
        _ => Err(fetched.unexpected("userinfo")),
    }
}

fn not_checked(status: StatusCode) -> Trouble {
    Trouble::new(
        ProviderProblem::NotChecked,
        format!("the provider returned {status}"),
    )
}

/// With `prompt=none`, a provider sends a visitor without a session straight back, but only to an address
/// that it allows (OpenID Connect Core, section 3.1.2.6). Some show their sign-in form instead, which
/// proves nothing.
async fn try_redirect(
    client: &Client,
    endpoints: &Endpoints,
    settings: &OpenIdProvider,
    redirect: &str,
) -> Result<String, Trouble> {
    let secrets = Secrets::random();
    let mut url =
        exchange::authorization_url(endpoints, settings, redirect, &secrets, Some("none"), false);
    // A browser would return cookies, so an error after one may not be about the redirect URI.
    let mut lacks_cookie = false;
    for _ in 0..=PROVIDER_REDIRECTS_MAX {
        let fetched = fetch_as(
            client.outgoing.get(&url)?,
            "text/html",
            PROVIDER_REQUEST_TIMEOUT,
        )
        .await?;
        let location = fetched.headers.get(LOCATION);
        match location.and_then(|to| url.join(to.to_str().ok()?).ok()) {
            Some(back) if back.as_str().starts_with(redirect) => {
                return match back.query_pairs().find(|(name, _)| name == "error") {
                    Some((_, error)) if !error.ends_with("_required") => {
                        Err(exchange::refusal_in_redirect(&error))
                    }
                    _ => Ok(redirect.to_owned()),
                };
            }
            // Dex redirects to its connector before it checks the request.
            Some(next) if next.origin() == url.origin() => url = next,
            _ if fetched.is_transient() => {
                return Err(fetched.unexpected("the authorization endpoint"));
            }
            _ if fetched.status == StatusCode::BAD_REQUEST && !lacks_cookie => {
                return Err(Trouble::new(ProviderProblem::RedirectRefused, redirect));
            }
            _ => return Err(not_checked(fetched.status)),
        }
        lacks_cookie |= fetched.headers.contains_key(SET_COOKIE);
    }
    Err(Trouble::new(
        ProviderProblem::NotChecked,
        "too many redirects",
    ))
}
