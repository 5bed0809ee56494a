//! Writes a small export of Slack as a folder.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

/// 13 September 2020, in seconds since 1970.
pub(crate) const BEGIN: u64 = 1_600_000_000;

/// Each call writes its files at once.
#[derive(Debug)]
pub(crate) struct SlackExport {
    folder: PathBuf,
    /// The messages so far. Each is a second after the one before.
    messages: u64,
}

impl SlackExport {
    /// # Errors
    /// When the folder cannot be written, as in all methods that add something.
    pub(crate) fn new(folder: PathBuf) -> Result<Self> {
        fs::create_dir_all(&folder)?;
        Ok(Self {
            folder,
            messages: 0,
        })
    }

    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// Adds a person with the address `NAME@example.org`, in lower case.
    pub(crate) fn person(&self, id: &str, name: &str) -> Result<()> {
        let handle = name.to_lowercase();
        let profile = json!({"display_name": name, "email": format!("{handle}@example.org")});
        self.append(
            "users.json",
            json!({"id": id, "name": handle, "profile": profile}),
        )
    }

    pub(crate) fn bot(&self, id: &str, name: &str) -> Result<()> {
        self.append(
            "users.json",
            json!({"id": id, "name": name, "is_bot": true}),
        )
    }

    /// Adds a public room, which its first member has created.
    pub(crate) fn channel(&self, id: &str, name: &str, members: &[&str]) -> Result<()> {
        let channel = json!({"id": id, "name": name, "created": BEGIN, "creator": members.first(), "members": members});
        self.append("channels.json", channel)
    }

    /// Adds a message with these fields to the room of this name, and returns its `ts`.
    pub(crate) fn message(&mut self, room: &str, mut fields: Value) -> Result<String> {
        self.messages += 1;
        let ts = format!("{}.000100", BEGIN + self.messages);
        (fields["type"], fields["ts"]) = (json!("message"), json!(ts));
        self.append(&format!("{room}/2020-09-13.json"), fields)?;
        Ok(ts)
    }

    /// Adds the content of a file, and returns its entry for the `files` of a message.
    pub(crate) fn file(&self, id: &str, name: &str, content: &[u8]) -> Result<Value> {
        self.write(&format!("__uploads/{id}/{name}"), content)?;
        Ok(json!({"id": id, "name": name, "size": content.len(), "mode": "hosted"}))
    }

    fn append(&self, path: &str, entry: Value) -> Result<()> {
        let file = self.folder.join(path);
        let mut list: Vec<Value> = match file.exists() {
            true => serde_json::from_slice(&fs::read(file)?)?,
            false => Vec::new(),
        };
        list.push(entry);
        self.write(path, &serde_json::to_vec(&list)?)
    }

    fn write(&self, path: &str, content: &[u8]) -> Result<()> {
        let file = self.folder.join(path);
        fs::create_dir_all(file.parent().context("a folder")?)?;
        Ok(fs::write(file, content)?)
    }
}
