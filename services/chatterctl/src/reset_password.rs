//! `chatterbox reset-password`: gives an owner a new password, through the log of the running cluster.

use std::process::ExitCode;

use anyhow::{anyhow, bail};
use argon2::Argon2;
use argon2::password_hash::PasswordHasher as _;
use argon2::password_hash::phc::PasswordHash;
use proto::v1::ResetOwnerPasswordRequest;
use rand::Rng as _;
use rand::distr::Alphanumeric;
use tonic::Code;

use crate::cli::ResetPasswordArgs;
use crate::output::Output;
use crate::{node, remote};

/// Letters and digits, together more than 100 bits.
const PASSWORD_CHARS: usize = 20;
/// As RFC 9106 recommends.
const SALT_BYTES: usize = 16;

/// The command chooses the password, so that it is neither weak nor in the history of a shell.
pub(crate) async fn run(args: ResetPasswordArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let password = random_password();
    let request = ResetOwnerPasswordRequest {
        name: args.name,
        password: hash(&password)?,
    };
    let mut leader = node::leader(&args.cluster).await?;
    let name = match leader.reset_owner_password(request).await {
        Ok(answer) => answer.into_inner().name,
        // A release without the method also lets no role call it.
        Err(status) if matches!(status.code(), Code::Unimplemented | Code::PermissionDenied) => {
            bail!(
                "the leader refuses: {}. This needs the operator's certificate, and this release on \
                 all voters: upgrade them first",
                remote::describe(status)
            );
        }
        Err(status) => return Err(remote::describe(status)),
    };
    output.line(&format!(
        "The sessions and access tokens of {name} are ended. Hand over this password, to be changed on \
         the page:\n{password}"
    ))?;
    Ok(ExitCode::SUCCESS)
}

fn random_password() -> String {
    let letters = rand::rng().sample_iter(Alphanumeric).take(PASSWORD_CHARS);
    letters.map(char::from).collect()
}

/// The PHC string of argon2id, at the library's default cost, which is also that of gateways.
fn hash(password: &str) -> anyhow::Result<String> {
    let mut salt = [0_u8; SALT_BYTES];
    rand::rng().fill(&mut salt);
    let hash: PasswordHash = Argon2::default()
        .hash_password_with_salt(password.as_bytes(), &salt)
        .map_err(|error| anyhow!("hash the password: {error}"))?;
    Ok(hash.to_string())
}
