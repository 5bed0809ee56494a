//! `chatterbox user`: lists accounts and helps people back in, through the leader of a running cluster.

pub(crate) mod errors;
mod list;

use std::process::ExitCode;

use anyhow::{Context, ensure};
use clap::{Args, Subcommand};
use cluster_client::args::ClusterArgs;
use cluster_client::leader;
use cluster_client::local::plan::PORT;
use cluster_client::terminal::{Output, shell_word};
use data_encoding::BASE64URL_NOPAD;
use proto::v1::restore_user_access_request::Change;
use proto::v1::{RestoreUserAccessRequest, Role, SignInSummary};
use sha2::{Digest as _, Sha256};
use supervisor::first_owner::page_url;

use self::errors::explain;
use self::list::UserListArgs;

const SECRET_BYTES: usize = 32;
/// What gateways put before the secret of such a link when they hash it.
const HASH_PREFIX: &str = "chatterbox password link v1\0";
pub(crate) const GUESSED_URL: &str =
    "If your server has a different URL, replace the part before the #, or use --url.";

#[derive(Debug, Subcommand)]
pub(crate) enum UserCommand {
    /// List users and their sign-in methods.
    List(UserListArgs),
    /// Print a password reset link. The link works once and expires after three days.
    ResetPassword(ResetPasswordArgs),
    /// Make a user an owner. Also reactivates a deactivated account.
    MakeOwner(PersonArgs),
    /// Reset a user's two-factor authentication (2FA).
    ///
    /// Removes their authenticator app, passkeys and recovery codes, and revokes their sessions and
    /// access tokens.
    ClearSecondFactor(PersonArgs),
}

#[derive(Debug, Args)]
pub(crate) struct PersonArgs {
    /// Account name, as shown by `user list`.
    #[arg(value_name = "NAME")]
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct ResetPasswordArgs {
    #[command(flatten)]
    pub(crate) user: PersonArgs,
    #[command(flatten)]
    pub(crate) page: UrlArgs,
}

#[derive(Debug, Args)]
pub(crate) struct UrlArgs {
    /// URL of the web app, such as https://chat.example.org/ [default:
    /// CHATTERBOX_GATEWAY_PUBLIC_URL, then the local cluster's URL, then http://localhost:1050].
    #[arg(long, env = "CHATTERBOX_URL", value_name = "URL")]
    pub(crate) url: Option<String>,
}

pub(crate) async fn run(command: UserCommand, output: &mut Output) -> anyhow::Result<ExitCode> {
    let text = match command {
        UserCommand::List(args) => list::run(&args).await?,
        UserCommand::ResetPassword(args) => reset_password(&args).await?,
        UserCommand::MakeOwner(args) => make_owner(&args).await?,
        UserCommand::ClearSecondFactor(args) => clear_second_factor(&args).await?,
    };
    output.line(&text)?;
    Ok(ExitCode::SUCCESS)
}

/// The address of the page, and whether it is only a guess.
pub(crate) fn page_of(url: Option<&str>, cluster: &ClusterArgs) -> anyhow::Result<(String, bool)> {
    let public_url = std::env::var("CHATTERBOX_GATEWAY_PUBLIC_URL").ok();
    let named = [url, public_url.as_deref()]
        .into_iter()
        .flatten()
        .find(|url| !url.is_empty());
    Ok((page(named.unwrap_or(&local_url(cluster)))?, named.is_none()))
}

/// A new link, and the hash of its secret, which is all that the cluster gets.
pub(crate) fn password_link(page: &str) -> (String, Vec<u8>) {
    let secret = BASE64URL_NOPAD.encode(&rand::random::<[u8; SECRET_BYTES]>());
    let hash = Sha256::digest(format!("{HASH_PREFIX}{secret}")).to_vec();
    (format!("{page}#/password/{secret}"), hash)
}

async fn reset_password(args: &ResetPasswordArgs) -> anyhow::Result<String> {
    let (page, is_guessed) = page_of(args.page.url.as_deref(), &args.user.cluster)?;
    let (link, hash) = password_link(&page);
    let before = restore(&args.user, Change::PasswordLink(hash)).await?;
    let name = &before.name;
    let mut text = format!(
        "Password reset link for {name}. It works once and expires after three days:\n{link}"
    );
    if is_guessed {
        text.push_str(&format!("\n{GUESSED_URL}"));
    }
    if before.has_second_factor {
        text.push_str(&format!(
            "\n{name} also uses two-factor authentication. To reset that too:\n  chatterbox \
             user clear-second-factor {}",
            shell_word(name)
        ));
    }
    Ok(text)
}

async fn make_owner(args: &PersonArgs) -> anyhow::Result<String> {
    let before = restore(args, Change::MakeOwner(true)).await?;
    let name = &before.name;
    Ok(match (before.active, before.role == Role::Owner as i32) {
        (true, true) => format!("{name} is already an owner."),
        (true, false) => format!("{name} is now an owner."),
        (false, _) => format!("{name} was reactivated and is now an owner."),
    })
}

async fn clear_second_factor(args: &PersonArgs) -> anyhow::Result<String> {
    let before = restore(args, Change::ClearSecondFactor(true)).await?;
    let name = &before.name;
    let mut text = format!(
        "Two-factor authentication was reset for {name}. Their sessions and access tokens were \
         revoked."
    );
    if !before.has_password && before.providers.is_empty() {
        text.push_str(&format!(
            "\n{name} has no password. To set one:\n  chatterbox user reset-password {}",
            shell_word(name)
        ));
    }
    Ok(text)
}

/// Returns the account as it was before.
async fn restore(args: &PersonArgs, change: Change) -> anyhow::Result<SignInSummary> {
    let request = RestoreUserAccessRequest {
        name: args.name.clone(),
        change: Some(change),
    };
    let mut leader = leader::connect(&args.cluster).await?;
    let answer = leader.restore_user_access(request).await.map_err(explain)?;
    let before = answer.into_inner().before;
    before.context("the leader's response does not include the account")
}

/// The address of the local cluster, unless flags name another cluster.
fn local_url(cluster: &ClusterArgs) -> String {
    let is_local = cluster.membership.is_none() && cluster.replica.is_empty();
    let url = is_local.then(|| page_url(&cluster.data.data).ok());
    url.flatten()
        .unwrap_or_else(|| format!("http://localhost:{PORT}"))
}

/// The address with a slash at its end.
fn page(url: &str) -> anyhow::Result<String> {
    let is_page = reqwest::Url::parse(url).is_ok()
        && (url.starts_with("http://") || url.starts_with("https://"))
        && !url.contains(|c: char| c.is_whitespace() || c == '#' || c == '?');
    ensure!(
        is_page,
        "`{url}` must be the URL of the web app, such as https://chat.example.org/"
    );
    Ok(format!("{}/", url.trim_end_matches('/')))
}

#[cfg(test)]
mod tests {
    use super::page;

    #[test]
    fn accepts_only_the_address_of_a_page() {
        for (url, expected) in [
            ("http://localhost:1050", Some("http://localhost:1050/")),
            (
                "https://example.org/chat/",
                Some("https://example.org/chat/"),
            ),
            ("example.org", None),
            ("https://", None),
            ("https://example.org/#/rooms/1", None),
            ("https://example.org/?a=b", None),
        ] {
            assert_eq!(page(url).ok().as_deref(), expected, "{url}");
        }
    }
}
