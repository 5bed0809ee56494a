//! The addresses, sessions and second factors of a fixture count under today's rules for signing in.

use anyhow::{Context as _, Result, ensure};
use scenarios::authenticator;
use scenarios::upgrade::{Protected, Seen};
use serde_json::json;
use wire::{Account, ask};

use super::SOON;
use super::people::with_session;

/// Someone must have written since the start, because the rules of a version begin with its first entry.
pub(super) async fn works(base: &str, seen: &Seen) -> Result<()> {
    let owner = &seen.people[0];
    let password = owner.password.as_ref().context("the owner's password")?;
    // Only a session with terms can be confirmed.
    ask(
        base,
        &owner.token,
        "POST",
        "me/confirm",
        json!({"password": password}),
    )
    .await?;
    let own = with_session(base, owner).get("/api/v1/me/sign-in").await?;
    ensure!(own["confirmed"] == true, "{own}");

    let mut answers = owner.answers.iter();
    let notifications = answers.find(|(path, _)| path.ends_with("/me/notifications"));
    if let Some(address) = notifications.and_then(|(_, then)| then["email"].as_str()) {
        let again = Account::sign_in(&[base.to_owned()], address, password, SOON).await?;
        ensure!(
            again.user == owner.user,
            "{address} leads to another account"
        );
    }
    match &seen.protected {
        Some(protected) => needs_its_second_factor(base, &owner.token, protected).await,
        None => Ok(()),
    }
}

async fn needs_its_second_factor(base: &str, token: &str, account: &Protected) -> Result<()> {
    let Protected {
        name,
        password,
        recovery_code,
        user_handle,
    } = account;
    let without = Account::sign_in(&[base.to_owned()], name, password, SOON).await;
    let refusal = without
        .err()
        .context("the password alone signs in")?
        .to_string();
    ensure!(refusal.contains("second_factor_needed"), "{refusal}");
    let with_code = json!({"name": name, "password": password, "code": recovery_code});
    ask(base, token, "POST", "sign-in", with_code).await?;

    let purpose = json!({"purpose": "sign_in"});
    let challenge = ask(base, token, "POST", "sign-in/passkey-challenge", purpose).await?;
    let proof = json!({"passkey": authenticator::passkey(&challenge, Some(user_handle.as_str()))?});
    let me = ask(base, token, "POST", "sign-in/passkey", proof).await?;
    ensure!(me["user"]["name"] == *name, "the passkey signs in as {me}");
    Ok(())
}
