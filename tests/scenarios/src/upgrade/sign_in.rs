//! What a fixture stores of sign-in: a policy, identity providers, a linked account with its session,
//! an authenticator app, a passkey, a password link and an invitation by email.

use anyhow::{Context as _, Result, bail, ensure};
use proto::v1::apply_identity::Occasion;
use proto::v1::chat_client::ChatClient;
use proto::v1::command::Body;
use proto::v1::proof::First;
use proto::v1::{
    ApplyIdentity, GetSettingsRequest, Proof, QueryRequest, StartSession, outcome, query_request,
    query_response,
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use serde_json::json;
use uuid::Uuid;
use wire::{Account, ask};

use super::SOON;
use super::conversation::PASSWORD;
use super::make::submit;
use super::outside::Outside;
use crate::{Cluster, authenticator};

/// An account with a second factor. Codes of its app would depend on the clock of a later test.
#[derive(Debug, Serialize, Deserialize)]
pub struct Protected {
    pub name: String,
    pub password: String,
    /// It is unused.
    pub recovery_code: String,
    /// The WebAuthn user handle of the account's passkey.
    pub user_handle: String,
}

/// Also returns the session of Emil, who uses SSO, and the owner's paths that show what was stored.
pub(super) async fn add(
    cluster: &Cluster,
    owner: &Account,
    outside: &mut Outside,
) -> Result<(Protected, Account, Vec<String>)> {
    let base = &cluster.gateway_urls[0];
    let by_owner =
        async |method: &str, path: &str, body| ask(base, &owner.token, method, path, body).await;
    // With a limit, the sessions of the fixture would have ended in a later test.
    let policy = json!({
        "passwords": true,
        "second_factor": "optional",
        "session_minutes": 0,
        "idle_minutes": 0,
        "help": "Ask Anna",
    });
    by_owner("PUT", "sign-in/policy", json!({"policy": policy})).await?;
    let provider = json!({
        "name": "Staff",
        "enabled": true,
        "creates_accounts": true,
        "default_role": "guest",
        "roles": [{"group": "pilots", "role": "moderator"}],
        "secret": "a secret of the client",
        "openid": {"issuer": outside.url("/staff"), "client_id": "chat"},
    });
    by_owner("POST", "providers", json!({"provider": provider})).await?;
    let linked = admit_person_of_provider(cluster).await?;
    // Disabled, so that no later test connects to it.
    let ldap = json!({
        "name": "Office",
        "enabled": false,
        "creates_accounts": true,
        "default_role": "member",
        "secret": "a secret of the service account",
        "directory": {
            "url": outside.url("").replace("http", "ldaps"),
            "bind_dn": "cn=chat,dc=example",
            "base_dn": "dc=example",
            "compare_minutes": 60,
        },
    });
    by_owner("POST", "providers", json!({"provider": ldap})).await?;
    let invitation = json!({"email": "fay@chat.invalid", "role": "member"});
    by_owner("POST", "invitations/mail", invitation).await?;
    outside.mailed_link().await?;

    let greta = Account::sign_up_with(&cluster.gateway_urls, "Greta", PASSWORD, SOON).await?;
    let mut codes = authenticator::add_app(base, &greta.token).await?;
    let challenge = ask(
        base,
        &greta.token,
        "POST",
        "me/passkey-challenge",
        json!({}),
    )
    .await?;
    let mut passkey = authenticator::passkey(&challenge, None)?;
    let user_handle = serde_json::from_value(passkey["user_handle"].take())?;
    ask(base, &greta.token, "POST", "me/passkeys", passkey).await?;
    let link = json!({"secret": Uuid::now_v7().simple().to_string()});
    by_owner(
        "POST",
        &format!("people/{}/password-link", greta.user),
        link,
    )
    .await?;
    let protected = Protected {
        name: "Greta".to_owned(),
        password: PASSWORD.to_owned(),
        recovery_code: codes.pop().context("a recovery code")?,
        user_handle,
    };
    let paths = [linked.user, greta.user].map(|user| format!("people/{user}/sign-in"));
    Ok((protected, linked, paths.into()))
}

/// Sends what a gateway does once the provider has vouched for someone. Returns the new account.
async fn admit_person_of_provider(cluster: &Cluster) -> Result<Account> {
    let mut chat = ChatClient::new(cluster.channel(cluster.leader(SOON).await?).await?);
    let settings = GetSettingsRequest {
        with_providers: true,
    };
    let query = QueryRequest {
        linearizable: true,
        kind: Some(query_request::Kind::GetSettings(settings)),
        ..Default::default()
    };
    let Some(query_response::Kind::GetSettings(settings)) =
        chat.query(query).await?.into_inner().kind
    else {
        bail!("the response has no settings");
    };
    ensure!(settings.providers.len() == 1, "expected one provider");
    let identity = ApplyIdentity {
        occasion: Occasion::SignIn.into(),
        provider: settings.providers[0].id,
        version: settings.providers[0].version,
        subject: "emil".to_owned(),
        name: "Emil".to_owned(),
        address: "emil@chat.invalid".to_owned(),
        ..Default::default()
    };
    let created = submit(cluster, 0, Body::ApplyIdentity(identity)).await?;
    let outcome::Result::AccountCreated(account) = created else {
        bail!("no account was created: {created:?}");
    };
    let (user, token) = (account.user, "e".repeat(43));
    let session = StartSession {
        token_hash: digest(&SHA256, token.as_bytes()).as_ref().to_vec(),
        proof: Some(Proof {
            first: Some(First::Provider(settings.providers[0].id)),
            provider_session: vec![1; 32],
            ..Default::default()
        }),
        ..Default::default()
    };
    submit(cluster, user, Body::StartSession(session)).await?;
    Ok(Account { user, token })
}
