//! The options `--recipient` and `--identity`, which backups and archives share.

use std::path::PathBuf;

use crate::local::settings::RECIPIENTS;
use archive::encryption::{Identities, Recipients};
use clap::Args;

// Clap does not parse the keys, because its errors repeat the value, which may be a private key.
#[derive(Clone, Debug, Default, Args)]
pub struct RecipientArgs {
    /// Encrypt for this public key from `chatterbox backup keygen`. For several keys, repeat the
    /// option or separate them with commas.
    #[arg(
        long,
        env = RECIPIENTS,
        hide_env_values = true,
        value_name = "KEY"
    )]
    pub recipient: Vec<String>,
}

impl RecipientArgs {
    pub fn load(&self) -> anyhow::Result<Option<Recipients>> {
        Ok(Recipients::parse(&self.recipient.join(","))?)
    }
}

#[derive(Clone, Debug, Default, Args)]
pub struct IdentityArgs {
    /// File with the private key for an encrypted backup or archive. Repeat it for several keys.
    #[arg(long, value_name = "FILE")]
    pub identity: Vec<PathBuf>,
}

impl IdentityArgs {
    pub fn load(&self) -> anyhow::Result<Option<Identities>> {
        Ok(Identities::read(&self.identity)?)
    }
}
