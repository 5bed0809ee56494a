//! The options `--recipient` and `--identity`, which backups and archives share.

use std::path::{Path, PathBuf};

use crate::local::server_file::Local;
use archive::encryption::{Identities, Recipients};
use clap::Args;

pub const RECIPIENTS_VARIABLE: &str = "CHATTERBOX_BACKUP_RECIPIENTS";

// Clap does not parse the keys, because its errors repeat the value, which may be a private key.
#[derive(Clone, Debug, Default, Args)]
pub struct RecipientArgs {
    /// Encrypt for this public key from `chatterbox backup keygen`. For several keys, repeat the
    /// option or separate them with commas.
    #[arg(
        long,
        env = RECIPIENTS_VARIABLE,
        hide_env_values = true,
        value_name = "KEY"
    )]
    pub recipient: Vec<String>,
}

impl RecipientArgs {
    pub fn load(&self) -> anyhow::Result<Option<Recipients>> {
        Ok(Recipients::parse(&self.recipient.join(","))?)
    }

    /// Like [`Self::load`]. A server without keys of its own uses those that it copied when it joined.
    pub fn load_for(&self, data: &Path) -> anyhow::Result<Option<Recipients>> {
        let local = Local::load(data).ok().flatten().unwrap_or_default();
        match local.environment.get(RECIPIENTS_VARIABLE) {
            Some(copied)
                if self.recipient.is_empty() && std::env::var_os(RECIPIENTS_VARIABLE).is_none() =>
            {
                Ok(Recipients::parse(copied)?)
            }
            _ => self.load(),
        }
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
