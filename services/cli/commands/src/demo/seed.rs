//! A secret seed per gateway, from which all ids and secrets of the demo are derived.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;

use anyhow::Context;
use data_encoding::HEXLOWER;
use ops::clock::now_ms;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use uuid::Uuid;

use crate::state_files;

/// The seed of one demo.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Seed {
    /// 64 hexadecimal characters. The passwords cannot be guessed without it.
    secret: String,
    /// Creation time, which is part of every UUIDv7.
    created_ms: u64,
}

impl Seed {
    /// The seed for this gateway, created at first use.
    pub(super) fn of(url: &str) -> anyhow::Result<Self> {
        Self::load_or_create(&state_files::directory()?, url)
    }

    fn load_or_create(directory: &Path, url: &str) -> anyhow::Result<Self> {
        let path = directory.join("demo.json");
        let mut all: BTreeMap<String, Self> = match fs::read(&path) {
            Ok(bytes) => serde_json::from_slice(&bytes).with_context(|| {
                format!(
                    "{} is corrupt; the demo needs this file to sign in to its accounts",
                    path.display()
                )
            })?,
            Err(error) if error.kind() == io::ErrorKind::NotFound => BTreeMap::new(),
            Err(error) => {
                return Err(error).with_context(|| format!("cannot read {}", path.display()));
            }
        };
        if let Some(seed) = all.get(url) {
            return Ok(seed.clone());
        }
        let seed = Self::create();
        all.insert(url.to_owned(), seed.clone());
        // Saved before the first request, so that an interrupted run can be repeated.
        state_files::write(&path, &all)
            .with_context(|| format!("cannot write {}", path.display()))?;
        Ok(seed)
    }

    fn create() -> Self {
        Self {
            secret: format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple()),
            created_ms: now_ms(),
        }
    }

    fn digest(&self, label: &str) -> [u8; 32] {
        let hash = Sha256::new()
            .chain_update(b"chatterbox demo v1\0")
            .chain_update(&self.secret)
            .chain_update(b"\0")
            .chain_update(label);
        hash.finalize().into()
    }

    /// The cid of a request.
    pub(super) fn cid(&self, label: &str) -> Uuid {
        let digest = self.digest(label);
        let mut random = [0; 10];
        random.copy_from_slice(&digest[..10]);
        uuid::Builder::from_unix_timestamp_millis(self.created_ms, &random).into_uuid()
    }

    /// Identifies the sign-up, so that it can be repeated.
    pub(super) fn sign_up_secret(&self, name: &str) -> String {
        HEXLOWER.encode(&self.digest(&format!("secret of {name}")))
    }

    /// The shared password of the demo's users.
    pub(super) fn password(&self) -> String {
        let digits = HEXLOWER.encode(&self.digest("password"));
        [
            &digits[0..4],
            &digits[4..8],
            &digits[8..12],
            &digits[12..16],
        ]
        .join("-")
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::Seed;

    #[test]
    fn derives_everything_from_one_seed_per_gateway() {
        let directory = tempfile::tempdir().expect("directory");
        let at = directory.path().join("chatterbox");
        let first = Seed::load_or_create(&at, "http://a").expect("seed");
        let again = Seed::load_or_create(&at, "http://a").expect("seed");
        let other = Seed::load_or_create(&at, "http://b").expect("seed");
        assert_eq!(first, again);
        assert_eq!(first.cid("x"), again.cid("x"));
        assert_eq!(first.password(), again.password());
        assert_ne!(first.cid("x"), first.cid("y"));
        assert_ne!(first.cid("x"), other.cid("x"));
        assert_ne!(first.password(), other.password());
        assert_eq!(first.cid("x").get_version_num(), 7);
        assert_eq!(first.sign_up_secret("n").len(), 64);
        let file = std::fs::metadata(at.join("demo.json")).expect("file");
        assert_eq!(file.permissions().mode() & 0o777, 0o600);
    }

    #[test]
    fn keeps_a_damaged_file() {
        let directory = tempfile::tempdir().expect("directory");
        std::fs::write(directory.path().join("demo.json"), "{").expect("write");
        let error = Seed::load_or_create(directory.path(), "http://a").expect_err("damaged");
        assert!(format!("{error:#}").contains("demo.json"));
    }
}
