//! Adds and deletes custom emoji, and validates their use.
//!
//! Must hold: the file of an emoji is deleted exactly when the emoji is. Tests:
//! tests/suite/features/emoji_and_photos.rs.

use proto::v1::{AddEmoji, AuditAction, AuditRecord, DeleteEmoji};
use rusqlite::params;

use crate::features::audit;
use crate::features::files::rows::Place;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{FileId, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::validation::require_emoji;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(crate) fn add_emoji(
        &mut self,
        author: UserId,
        command: &AddEmoji,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        let is_admin = self.is_admin(author)?;
        if self.rules.has(Rule::EMOJI_PER_PERSON) && !is_admin {
            let query = "SELECT count(*) FROM emoji WHERE created_by = ?1";
            if from_sql(self.connection.value(query, [author])?) >= limits::EMOJI_PER_PERSON_MAX {
                return Err(CommandRefusal::TooManyOwnEmoji.into());
            }
        }
        self.insert_emoji(author, &command.name, command.file)?;
        Ok(Answer::done())
    }

    /// Adds an emoji. `file` is an upload by the author.
    pub(crate) fn insert_emoji(
        &mut self,
        author: UserId,
        name: &str,
        file: u64,
    ) -> Result<(), CommandError> {
        if !limits::is_emoji_name(name) {
            return Err(CommandRefusal::EmojiNameInvalid.into());
        }
        if self.custom_emoji(name)?.is_some() {
            return Err(CommandRefusal::EmojiNameTaken.into());
        }
        let count: i64 = self.connection.value("SELECT count(*) FROM emoji", [])?;
        if from_sql(count) >= limits::CUSTOM_EMOJI_MAX {
            return Err(CommandRefusal::TooManyEmoji.into());
        }
        self.files_to_send(author, &[file])?;
        let file = FileId(file);
        self.place_file(file, Place::Emoji)?;
        Ok(self.connection.run(
            "INSERT INTO emoji (name, file, created_by, created_ms) VALUES (?1, ?2, ?3, ?4)",
            params![name, file, author, to_sql(self.timestamp.0)],
        )?)
    }

    pub(crate) fn delete_emoji(
        &mut self,
        author: UserId,
        command: DeleteEmoji,
    ) -> Result<Answer, CommandError> {
        let Some((file, creator)) = self.custom_emoji(&command.name)? else {
            return Ok(Answer::done());
        };
        if creator != author {
            self.require_role(author, None)?;
        }
        self.connection
            .run("DELETE FROM emoji WHERE name = ?1", [&command.name])?;
        self.delete_placed_file(file)?;
        let deleted = AuditRecord {
            emoji: command.name,
            ..audit::about(creator)
        };
        self.record(author, AuditAction::EmojiDeleted, deleted)?;
        Ok(Answer::done())
    }

    /// Accepts an emoji, or `:name:` of a custom emoji that exists.
    pub(crate) fn require_known_emoji(&self, emoji: &str) -> Result<(), CommandError> {
        match self.custom_name(emoji) {
            None => require_emoji(emoji),
            Some(name) if self.custom_emoji(name)?.is_some() => Ok(()),
            Some(_) => Err(CommandRefusal::NoSuchEmoji.into()),
        }
    }

    /// Like `require_known_emoji`, but accepts any valid `:name:`. Reactions with a deleted emoji
    /// remain, and their users must be able to remove them.
    pub(crate) fn require_possible_emoji(&self, emoji: &str) -> Result<(), CommandError> {
        match self.custom_name(emoji) {
            None => require_emoji(emoji),
            Some(_) => Ok(()),
        }
    }

    /// Whether a bot can use this emoji as its icon.
    pub(crate) fn is_known_emoji(&self, emoji: &str) -> rusqlite::Result<bool> {
        Ok(match self.custom_name(emoji) {
            None => require_emoji(emoji).is_ok(),
            Some(name) => self.custom_emoji(name)?.is_some(),
        })
    }

    /// The name inside `:name:`, if `emoji` has that form.
    fn custom_name<'a>(&self, emoji: &'a str) -> Option<&'a str> {
        let name = emoji.strip_prefix(':')?.strip_suffix(':')?;
        (self.rules.has(Rule::CUSTOM_EMOJI) && limits::is_emoji_name(name)).then_some(name)
    }

    /// The emoji's file and creator, if it exists.
    pub(crate) fn custom_emoji(&self, name: &str) -> rusqlite::Result<Option<(FileId, UserId)>> {
        self.connection.find_row(
            "SELECT file, created_by FROM emoji WHERE name = ?1",
            [name],
            |row| Ok((FileId(from_sql(row.get(0)?)), UserId(from_sql(row.get(1)?)))),
        )
    }
}
