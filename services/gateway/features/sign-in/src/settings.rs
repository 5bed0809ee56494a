//! The routes for the team's policy and its providers: visitors read the ways in, admins the settings,
//! and owners change and test them.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use axum::response::NoContent;
use proto::Reason;
use proto::v1::change_sign_in::Change;
use proto::v1::command::Body;
use proto::v1::{self, ChangeSignIn, GetJobsRequest, JobKind, ListIdentitiesRequest, Provider};
use tokio::time::timeout;
use uuid::Uuid;

use super::trouble::{Checks, Trouble};
use super::{Setup, SignIn, directory, openid, passkeys, provider_settings};
use crate::limits::PROVIDER_TEST_TIMEOUT;
use crate::openid::public_issuers::{NEEDS_RESTRICTION, admits_strangers};
use frames::ids::Cid;
use frames::{
    AccountRole, ProviderName, ProviderStep, ProviderTest, SaveProvider, SecondFactorRule,
    SetSignInPolicy, SignInMethods, SignInPolicy, SignInSettings, SyncProvider, TestProvider,
};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "workspace";
        get "/api/v1/sign-in/methods" => methods, "getSignInMethods",
            "List the available sign-in methods",
            |op| op.fails(&[Behind]);
        get "/api/v1/sign-in/settings" => settings, "getSignInSettings",
            "Get the sign-in policy and identity providers";
        put "/api/v1/sign-in/policy" => set_policy, "setSignInPolicy", "Replace the sign-in policy",
            |op| op.fails(&[ConfirmationNeeded]);
        post "/api/v1/providers" => create, "createProvider",
            "Add an OpenID Connect provider or LDAP server",
            |op| op.fails(&[ConfirmationNeeded, NotFound]);
        put "/api/v1/providers/{id}" => replace, "replaceProvider",
            "Replace an identity provider's settings",
            |op| op.fails(&[ConfirmationNeeded]);
        delete "/api/v1/providers/{id}" => delete, "deleteProvider",
            "Delete an identity provider and unlink its accounts",
            |op| op.fails(&[ConfirmationNeeded]);
        post "/api/v1/providers/{id}/sync" => sync, "syncProvider",
            "Start a sync, or approve one that is on hold",
            |op| op.fails(&[ConfirmationNeeded]);
        post "/api/v1/providers/test" => test, "testProvider",
            "Test an identity provider's settings",
            |op| op.fails(&[NotFound]);
    }
}

async fn methods(
    State(state): State<SignIn>,
    headers: HeaderMap,
) -> Result<Json<SignInMethods>, Error> {
    let setup = state.setup().await?;
    Ok(Json(SignInMethods {
        passwords: !setup.policy.passwords_off,
        passkeys: state
            .page(&headers)
            .as_ref()
            .and_then(passkeys::host_of)
            .is_some(),
        mail: state.mailer.is_some(),
        providers: setup.enabled().map(ProviderName::from).collect(),
        help: setup.policy.help,
    }))
}

async fn settings(
    State(state): State<SignIn>,
    headers: HeaderMap,
    Admin(admin): Admin,
) -> Result<Json<SignInSettings>, Error> {
    let jobs = state.replicas().reads.query_as_admin(GetJobsRequest {
        user: admin.user.id.0,
    });
    let (
        Setup {
            policy, providers, ..
        },
        jobs,
    ) = tokio::try_join!(state.setup(), jobs)?;
    // All providers share one status. Its error names the provider, and counts until that one has synced.
    let mut statuses = jobs.jobs.unwrap_or_default().statuses.into_iter();
    let failed = statuses
        .find(|status| status.kind() == JobKind::Directory)
        .filter(|status| {
            let is_named = |one: &Provider| status.error.starts_with(&format!("{}: ", one.name));
            let names_any = providers.iter().any(is_named);
            providers.iter().any(|one| {
                one.next_sync_ms().is_some()
                    && (is_named(one) || !names_any)
                    && status.failed_ms > one.compared_ms
            })
        });
    let (page, mut entries) = (state.page(&headers), Vec::new());
    for provider in providers {
        let mut entry = provider_settings::to_json(provider);
        if entry.provider.openid.is_some() {
            let request = ListIdentitiesRequest {
                provider: entry.id,
                after: String::new(),
                count_only: true,
            };
            entry.unchecked_accounts = state.replicas().reads.query(request).await?.unchecked;
            entry.logout_url = page
                .as_ref()
                .map(|page| format!("{page}api/v1/providers/{}/backchannel-logout", entry.id));
        }
        entries.push(entry);
    }
    Ok(Json(SignInSettings {
        policy: SignInPolicy {
            passwords: !policy.passwords_off,
            second_factor: match policy.second_factor() {
                v1::SecondFactorRule::Optional => SecondFactorRule::Optional,
                v1::SecondFactorRule::Admins => SecondFactorRule::Admins,
                v1::SecondFactorRule::All => SecondFactorRule::All,
            },
            session_minutes: policy.session_minutes,
            idle_minutes: policy.idle_minutes,
            help: policy.help,
        },
        providers: entries,
        redirect_url: page.as_ref().map(openid::redirect_url),
        comparison_error: failed.map(|status| status.error),
    }))
}

async fn set_policy(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(SetSignInPolicy { cid, policy }): JsonBody<SetSignInPolicy>,
) -> Result<NoContent, Error> {
    let second_factor = match policy.second_factor {
        SecondFactorRule::Optional => v1::SecondFactorRule::Optional,
        SecondFactorRule::Admins => v1::SecondFactorRule::Admins,
        SecondFactorRule::All => v1::SecondFactorRule::All,
    };
    let policy = v1::SignInPolicy {
        passwords_off: !policy.passwords,
        second_factor: second_factor.into(),
        session_minutes: policy.session_minutes,
        idle_minutes: policy.idle_minutes,
        help: policy.help.trim().to_owned(),
        idle_since_ms: 0,
    };
    change(&state, &admin, cid, Change::Policy(policy)).await?;
    // The log reports the change a moment later, but this caller has the answer now.
    state.auth.sessions.clear();
    Ok(NoContent)
}

async fn create(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<SaveProvider>,
) -> Result<NoContent, Error> {
    save(&state, &admin, request, None).await
}

async fn replace(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<SaveProvider>,
) -> Result<NoContent, Error> {
    let stored = stored(&state, path_id(&id, "provider")?).await?;
    save(&state, &admin, request, Some(&stored)).await
}

async fn delete(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let id = path_id(&id, "provider")?;
    change(
        &state,
        &admin,
        Cid(Uuid::now_v7()),
        Change::DeleteProvider(id),
    )
    .await
}

async fn sync(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<SyncProvider>,
) -> Result<NoContent, Error> {
    let sync = v1::RequestSync {
        provider: path_id(&id, "provider")?,
        approve: request.approve,
    };
    change(&state, &admin, request.cid, Change::Sync(sync)).await
}

async fn test(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<TestProvider>,
) -> Result<Json<ProviderTest>, Error> {
    require_owner(&admin)?;
    let stored = match request.id {
        Some(id) => Some(stored(&state, id).await?),
        None => None,
    };
    let provider = provider_settings::from_json(request.provider, stored.as_ref())?;
    let first = provider
        .openid()
        .map_or(ProviderStep::Connection, |_| ProviderStep::Discovery);
    let mut checks = Checks::new(&provider, first);
    let run = async {
        let client = state.clients.fresh(&provider).await?;
        match provider.openid() {
            Some(settings) => {
                openid::diagnosis::run(&client, settings, state.page(&headers), &mut checks).await
            }
            None => {
                directory::diagnosis::run(
                    &client,
                    &provider,
                    request.person.as_deref(),
                    &mut checks,
                )
                .await
            }
        }
    };
    let ended = timeout(PROVIDER_TEST_TIMEOUT, Box::pin(run)).await;
    if let Err(trouble) = ended.unwrap_or_else(|_| Err(Trouble::timeout())) {
        checks.note(Err(trouble));
    }
    Ok(Json(ProviderTest {
        checks: checks.done,
    }))
}

async fn stored(state: &SignIn, id: u64) -> Result<Provider, Error> {
    let found = state
        .setup()
        .await?
        .providers
        .into_iter()
        .find(|one| one.id == id);
    found.ok_or_else(|| Error::no_such("provider"))
}

async fn save(
    state: &SignIn,
    admin: &Identity,
    request: SaveProvider,
    stored: Option<&Provider>,
) -> Result<NoContent, Error> {
    require_owner(admin)?;
    let provider = provider_settings::from_json(request.provider, stored)?;
    if provider
        .directory()
        .is_some_and(|one| !directory::is_filter(&one.filter))
    {
        return Err(Error::invalid_field(
            "filter",
            "must be an LDAP filter such as (objectClass=inetOrgPerson)",
        ));
    }
    if provider.enabled && admits_strangers(&provider) {
        return Err(Error::invalid_field("allowed_domains", NEEDS_RESTRICTION)
            .because(Reason::PUBLIC_PROVIDER_UNRESTRICTED));
    }
    let source = provider_settings::source_of_ids;
    if !request.same_people && stored.is_some_and(|stored| source(stored) != source(&provider)) {
        let request = ListIdentitiesRequest {
            provider: provider.id,
            after: String::new(),
            count_only: false,
        };
        if !state
            .replicas()
            .reads
            .query(request)
            .await?
            .accounts
            .is_empty()
        {
            return Err(Error::bad_request(
                "existing accounts are linked by ids from the previous issuer or \
                 id_attribute: add a new provider, or send same_people if the ids still \
                 identify the same users",
            )
            .because(Reason::IDENTITY_SOURCE_CHANGED));
        }
    }
    change(state, admin, request.cid, Change::Provider(provider)).await
}

/// The state machine has the last word, but a test reaches no replica.
fn require_owner(admin: &Identity) -> Result<(), Error> {
    (admin.user.role == AccountRole::Owner)
        .then_some(())
        .ok_or_else(Error::role_too_low)
}

async fn change(
    state: &SignIn,
    admin: &Identity,
    cid: Cid,
    change: Change,
) -> Result<NoContent, Error> {
    require_owner(admin)?;
    state.auth.require_confirmed(admin).await?;
    let body = Body::ChangeSignIn(ChangeSignIn {
        session: admin.token_hash.to_vec(),
        change: Some(change),
    });
    state.replicas().submit(admin.user.id, cid, body).await?;
    Ok(NoContent)
}
