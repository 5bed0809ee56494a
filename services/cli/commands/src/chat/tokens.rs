//! Stores sessions in a file that only its owner may read.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use anyhow::Context;
use serde::{Deserialize, Serialize};

use crate::state_files;

/// The oldest ones are dropped.
const SESSIONS_MAX: usize = 100;

#[derive(Debug, Clone, Serialize, Deserialize)]
struct Session {
    url: String,
    name: String,
    token: String,
}

/// The sessions, the latest one last.
#[derive(Debug)]
pub(super) struct Tokens {
    path: PathBuf,
    sessions: Vec<Session>,
}

impl Tokens {
    /// The sessions of this user on this machine.
    pub(super) fn open() -> anyhow::Result<Self> {
        Self::open_in(&state_files::directory()?)
    }

    fn open_in(directory: &Path) -> anyhow::Result<Self> {
        let path = directory.join("sessions.json");
        let sessions = match fs::read(&path) {
            // A damaged file only means that the user needs a new account.
            Ok(bytes) => serde_json::from_slice(&bytes).unwrap_or_default(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(error) => {
                return Err(error).with_context(|| format!("cannot read {}", path.display()));
            }
        };
        Ok(Self { path, sessions })
    }

    /// The name last used at this gateway.
    pub(super) fn last(&self, url: &str) -> Option<String> {
        self.sessions
            .iter()
            .rfind(|session| session.url == url)
            .map(|s| s.name.clone())
    }

    /// The token for a name, ignoring case.
    pub(super) fn find(&self, url: &str, name: &str) -> Option<String> {
        let name = name.trim().to_lowercase();
        let same = |session: &&Session| session.url == url && session.name.to_lowercase() == name;
        self.sessions
            .iter()
            .rfind(same)
            .map(|session| session.token.clone())
    }

    /// Stores a session as the latest one.
    pub(super) fn store(&mut self, url: &str, name: &str, token: &str) -> anyhow::Result<()> {
        self.sessions
            .retain(|session| session.url != url || session.name != name);
        self.sessions.push(Session {
            url: url.to_owned(),
            name: name.to_owned(),
            token: token.to_owned(),
        });
        let surplus = self.sessions.len().saturating_sub(SESSIONS_MAX);
        self.sessions.drain(..surplus);
        state_files::write(&self.path, &self.sessions)
            .with_context(|| format!("cannot write {}", self.path.display()))
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::Tokens;

    #[test]
    fn stores_sessions_by_url_and_name() {
        let directory = tempfile::tempdir().expect("directory");
        let path = directory.path().join("chatterbox");
        let mut tokens = Tokens::open_in(&path).expect("open");
        assert_eq!(tokens.last("u"), None);
        tokens.store("u", "Alice", "1").expect("keep");
        tokens.store("u", "bob", "2").expect("keep");
        tokens.store("v", "carol", "3").expect("keep");
        let mut tokens = Tokens::open_in(&path).expect("open");
        assert_eq!(tokens.find("u", "alice").as_deref(), Some("1"));
        assert_eq!(tokens.last("u").as_deref(), Some("bob"));
        assert_eq!(tokens.find("v", "alice"), None);
        tokens.store("u", "Alice", "4").expect("keep");
        assert_eq!(tokens.last("u").as_deref(), Some("Alice"));
        let mode = std::fs::metadata(path.join("sessions.json"))
            .expect("file")
            .permissions();
        assert_eq!(mode.mode() & 0o777, 0o600);
    }
}
