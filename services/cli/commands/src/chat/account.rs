//! Signs `chat` and `send` in, or creates their account.
//!
//! Must hold: at a terminal, no account is created without a yes. The line that a user types after a
//! mistyped name may be a password. It is read as the answer, so it never becomes a message.

use std::time::Duration;

use anyhow::{bail, ensure};
use cluster_client::local::state::State;
use cluster_client::remote;
use cluster_client::terminal::Output;
use frames::Me;
use serde_json::json;
use uuid::Uuid;

use super::api::{Api, Failure};
use super::args::UserArgs;
use super::tokens::Tokens;

/// Pause between sign-up attempts.
pub(super) const RETRY: Duration = Duration::from_secs(1);

/// The URL of the gateway that the options name.
pub(super) fn gateway(user: &UserArgs) -> anyhow::Result<String> {
    match &user.data {
        Some(data) => remote::gateway(&State::require(data)?.url),
        None => remote::gateway(&user.url),
    }
}

/// Signs in with the stored session if it is still valid, then with the password. `None`: there is
/// neither.
pub(super) async fn sign_in(
    api: &mut Api,
    tokens: &mut Tokens,
    name: &str,
    output: &mut Output,
) -> anyhow::Result<Option<Me>> {
    api.token = tokens.find(&api.url, name);
    if api.token.is_some() {
        match persist(output, async || api.me().await).await? {
            // The session was revoked, or the cluster was replaced.
            Err(Failure::Refused { status: 401, .. }) => api.token = None,
            answer => return remember(answer?, api, tokens, output).map(Some),
        }
    }
    // Not an option, because everyone on the machine can read those.
    let password = std::env::var("CHATTERBOX_PASSWORD").ok();
    let Some(password) = password.filter(|password| !password.is_empty()) else {
        return Ok(None);
    };
    let mut body = new_session(name);
    body["password"] = json!(password);
    let begin = async || api.begin_session("/api/v1/sign-in", body.clone()).await;
    let me = persist(output, begin).await??;
    remember(me, api, tokens, output).map(Some)
}

/// What to ask before an account is created; `None`: nothing. Fails if the options forbid the account.
pub(super) fn question(
    user: &UserArgs,
    name: &str,
    is_at_terminal: bool,
) -> anyhow::Result<Option<String>> {
    ensure!(!user.no_sign_up, "{}", not_created(name));
    let question =
        format!("You are not signed in as `{name}`. Create a new account with this name? [y/N] ");
    Ok((is_at_terminal && !user.sign_up).then_some(question))
}

/// The error does not repeat the answer, which may be a password.
pub(super) fn require_yes(name: &str, answer: &str) -> anyhow::Result<()> {
    let is_yes = matches!(answer.trim().to_lowercase().as_str(), "y" | "yes");
    ensure!(is_yes, "{}", not_created(name));
    Ok(())
}

fn not_created(name: &str) -> String {
    format!(
        "not signed in as `{name}`, and no account was created: check the name, and set \
         CHATTERBOX_PASSWORD to sign in to your account"
    )
}

pub(super) async fn sign_up(
    api: &mut Api,
    tokens: &mut Tokens,
    name: &str,
    user: &UserArgs,
    output: &mut Output,
) -> anyhow::Result<Me> {
    let mut body = new_session(name);
    if let Some(invitation) = &user.invitation {
        // The secret is the end of the link.
        body["invitation"] = json!(invitation.rsplit('/').next());
    }
    let begin = async || api.begin_session("/api/v1/sign-up", body.clone()).await;
    let me = match persist(output, begin).await? {
        Err(Failure::Refused { code, .. }) if code == "name_taken" => bail!(
            "the name `{name}` is taken: set CHATTERBOX_PASSWORD to sign in to your account, or choose \
             another name with --name"
        ),
        Err(Failure::Refused { code, .. }) if code == "sign_up_closed" => bail!(
            "a new account needs an invitation: pass the invitation link with --invitation, or \
             set CHATTERBOX_PASSWORD to sign in to your account. If the server has no owner yet, \
             `chatterbox setup-link` prints the link"
        ),
        answer => answer?,
    };
    Output::stderr_line(&format!(
        "Created the account `{}` at {}. It has no password, and stays signed in on this computer.",
        me.name, api.url
    ));
    remember(me, api, tokens, output)
}

/// The `cid` and the secret identify the request, so that it can be repeated if a response is lost.
fn new_session(name: &str) -> serde_json::Value {
    let secret = format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple());
    json!({"cid": Uuid::now_v7(), "name": name, "secret": secret})
}

/// Repeats a request until its answer is final.
async fn persist(
    output: &mut Output,
    mut request: impl AsyncFnMut() -> Result<Me, Failure>,
) -> std::io::Result<Result<Me, Failure>> {
    let mut is_waiting = false;
    loop {
        match request().await {
            Err(failure) if failure.is_temporary() => {
                if !std::mem::replace(&mut is_waiting, true) {
                    output.line(&format!("waiting: {failure}"))?;
                }
                tokio::time::sleep(RETRY).await;
            }
            answer => return Ok(answer),
        }
    }
}

fn remember(me: Me, api: &Api, tokens: &mut Tokens, output: &mut Output) -> anyhow::Result<Me> {
    // A container may have nothing to write to.
    if let Some(token) = &api.token
        && let Err(error) = tokens.store(&api.url, &me.name, token)
    {
        output.line(&format!(
            "cannot save the session, so {} stays signed in only until this command exits: \
             {error:#}. Set XDG_STATE_HOME to a writable directory",
            me.name
        ))?;
    }
    Ok(me)
}
