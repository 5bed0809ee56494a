//! Queues messages whose links a gateway should fetch, and stores the resulting previews.
//!
//! Only gateways extract links from texts, so a better parser does not change how the log is
//! applied. No event contains a preview, so deleting its row leaves nothing to erase. Until link
//! previews are first enabled, which needs batch version 12, `link_previews` and
//! `link_preview_jobs` are empty and nothing here has an effect.
//!
//! Must hold: a preview and its image are deleted with their message or their link, and a preview that the
//! author removed never comes back.
//! Tests: tests/suite/features/link_previews.rs.

use prost::Message as _;
use proto::v1::{
    AuditAction, AuditRecord, DeleteFile, EnableLinkPreviews, LinkPreview, LinkPreviews,
    ReactionEvent, RemoveLinkPreview, StoreLinkPreviews, room_event,
};
use rusqlite::params;

use crate::features::files::rows::Place;
use crate::features::link_previews::rows;
use crate::features::settings;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{FileId, RoomId, Seq, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::storage::lookup;
use crate::storage::sql::Sql as _;

/// Whether a gateway should look for links in the text.
pub(crate) fn may_have_links(text: &str) -> bool {
    text.contains("://")
}

/// A message that is not deleted.
#[derive(Clone, Copy)]
struct Message {
    room: RoomId,
    seq: Seq,
    author: UserId,
}

impl Context<'_> {
    pub(crate) fn enable_link_previews(
        &mut self,
        author: UserId,
        command: EnableLinkPreviews,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        let mut settings = settings::rows::read(self.connection)?;
        if settings.link_previews == command.enabled {
            return Ok(Answer::done());
        }
        settings.link_previews = command.enabled;
        self.connection.run(
            "INSERT OR REPLACE INTO settings (id, settings) VALUES (1, ?1)",
            [settings.encode_to_vec()],
        )?;
        self.connection.run("DELETE FROM link_preview_jobs", [])?;
        let action = match command.enabled {
            true => AuditAction::LinkPreviewsEnabled,
            false => AuditAction::LinkPreviewsDisabled,
        };
        self.record(author, action, AuditRecord::default())?;
        Ok(Answer::done())
    }

    /// Queues a job that fetches a message's previews. `version` is the `seq` of the event with the
    /// current text. If the queue is full, the message gets no previews, which is better than
    /// rejecting it.
    pub(crate) fn request_link_previews(
        &mut self,
        author: UserId,
        room: RoomId,
        seq: Seq,
        version: Seq,
    ) -> Result<(), StorageError> {
        if !settings::rows::read(self.connection)?.link_previews
            || self.known_account(author)?.role == Role::Bot
        {
            return Ok(());
        }
        let (all, own): (i64, i64) = self.connection.row(
            "SELECT count(*), count(*) FILTER (WHERE author = ?1) FROM link_preview_jobs",
            [author],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        if from_sql(all) >= limits::LINK_PREVIEW_JOBS_MAX
            || from_sql(own) >= limits::LINK_PREVIEW_JOBS_PER_PERSON_MAX
        {
            return Ok(());
        }
        self.connection.run(
            "INSERT INTO link_preview_jobs (room, seq, author, version, slot)
             VALUES (?1, ?2, ?3, ?4, ?5)",
            params![room, seq, author, version, to_sql(self.slot.0)],
        )?;
        self.jobs_changed = true;
        Ok(())
    }

    /// Updates the previews after the edit `version`. Previews of removed links are deleted at once, even
    /// while the setting is off. The job handles other changes, such as a link that has moved into a code
    /// span.
    pub(crate) fn revise_link_previews(
        &mut self,
        author: UserId,
        room: RoomId,
        seq: Seq,
        version: Seq,
    ) -> Result<(), StorageError> {
        let text = lookup::newest_text(self.connection, room, seq)?.unwrap_or_default();
        let before = rows::read(self.connection, room, seq)?;
        let mut after = before.clone();
        after.shown.retain(|one| has_link(&text, &one.url));
        self.replace_link_previews(Message { room, seq, author }, &before, &after)?;
        self.delete_link_preview_job(room, seq)?;
        if may_have_links(&text) {
            self.request_link_previews(author, room, seq, version)?;
        }
        Ok(())
    }

    pub(crate) fn store_link_previews(
        &mut self,
        sender: UserId,
        command: &StoreLinkPreviews,
    ) -> Result<Answer, CommandError> {
        require_gateway(sender)?;
        require_valid(command)?;
        let (room, seq) = (RoomId(command.room), Seq(command.seq));
        let Some(event) = lookup::event_at(self.connection, room, seq)? else {
            return Ok(Answer::done());
        };
        let author = UserId(event.author);
        let is_current = self.connection.exists(
            "SELECT 1 FROM link_preview_jobs WHERE room = ?1 AND seq = ?2 AND version = ?3",
            params![room, seq, Seq(command.version)],
        )?;
        if is_current {
            self.delete_link_preview_job(room, seq)?;
            // The change is emitted in the author's name, so skip it if the author has left or the room is
            // archived.
            let is_archived = self.cache.known_room(self.connection, room)?.archived;
            if !is_archived && self.cache.is_member(self.connection, room, author)? {
                self.add_link_previews(Message { room, seq, author }, command)?;
            }
        }
        // Delete the unused images. Those that a preview now uses are no longer uploads, so they stay.
        for preview in &command.previews {
            let file = preview.picture;
            self.delete_file(author, DeleteFile { file })?;
        }
        Ok(Answer::done())
    }

    fn add_link_previews(
        &mut self,
        message: Message,
        command: &StoreLinkPreviews,
    ) -> Result<(), StorageError> {
        let before = rows::read(self.connection, message.room, message.seq)?;
        let takes_new = before.removed.len() < limits::LINK_PREVIEWS_REMOVED_MAX;
        let mut after = LinkPreviews {
            shown: Vec::new(),
            removed: before.removed.clone(),
        };
        for link in &command.links {
            let is_its = |one: &&LinkPreview| one.url == *link;
            if after.removed.contains(link) || after.shown.iter().any(|one| one.url == *link) {
                continue;
            }
            if let Some(known) = before.shown.iter().find(is_its) {
                after.shown.push(known.clone());
            } else if let Some(new) = command.previews.iter().find(is_its).filter(|_| takes_new) {
                let mut new = new.clone();
                let file = FileId(new.picture);
                if self.is_complete_upload(message.author, file)? {
                    self.place_file(file, Place::LinkPreview(message.room))?;
                } else {
                    (new.picture, new.width, new.height) = (0, 0, 0);
                }
                after.shown.push(new);
            }
        }
        self.replace_link_previews(message, &before, &after)
    }

    pub(crate) fn remove_link_preview(
        &mut self,
        author: UserId,
        command: RemoveLinkPreview,
    ) -> Result<Answer, CommandError> {
        let (room, seq) = (self.permitted_room(author, command.room)?, Seq(command.seq));
        let event = lookup::event_at(self.connection, room, seq)?;
        let event = event.filter(|one| matches!(one.kind, Some(room_event::Kind::Message(_))));
        if event.ok_or(CommandRefusal::NoSuchMessage)?.author != author.0 {
            return Err(CommandRefusal::ForeignMessage.into());
        }
        let before = rows::read(self.connection, room, seq)?;
        let mut after = before.clone();
        after.shown.retain(|one| one.url != command.url);
        if after != before {
            after.removed.push(command.url);
        }
        self.replace_link_previews(Message { room, seq, author }, &before, &after)?;
        Ok(Answer::room_changed(room))
    }

    /// Deletes the previews of a message that is being deleted. Emits no event, because the
    /// message's deletion event is enough.
    pub(crate) fn delete_link_previews(
        &mut self,
        room: RoomId,
        seq: Seq,
    ) -> Result<(), StorageError> {
        for preview in rows::read(self.connection, room, seq)?.shown {
            self.delete_placed_file(FileId(preview.picture))?;
        }
        self.connection.run(
            "DELETE FROM link_previews WHERE room = ?1 AND seq = ?2",
            params![room, seq],
        )?;
        Ok(self.delete_link_preview_job(room, seq)?)
    }

    fn delete_link_preview_job(&self, room: RoomId, seq: Seq) -> rusqlite::Result<()> {
        self.connection.run(
            "DELETE FROM link_preview_jobs WHERE room = ?1 AND seq = ?2",
            params![room, seq],
        )
    }

    /// Stores a change, deletes the images that it drops, and notifies the readers of the room.
    fn replace_link_previews(
        &mut self,
        Message { room, seq, author }: Message,
        before: &LinkPreviews,
        after: &LinkPreviews,
    ) -> Result<(), StorageError> {
        if before == after {
            return Ok(());
        }
        for dropped in before.shown.iter().filter(|one| !after.shown.contains(one)) {
            self.delete_placed_file(FileId(dropped.picture))?;
        }
        self.connection.run(
            "INSERT OR REPLACE INTO link_previews (room, seq, previews) VALUES (?1, ?2, ?3)",
            params![room, seq, after.encode_to_vec()],
        )?;
        // Signal the change as the removal of a reaction without an emoji. docs/protocol.md documents this
        // form. It changes nothing and is never unread.
        let changed = ReactionEvent {
            target: seq.0,
            ..ReactionEvent::default()
        };
        let rev = self.emit_room_event(room, author, room_event::Kind::ReactionRemoved(changed))?;
        Ok(self.set_rev(room, seq, rev)?)
    }
}

/// Whether the text has the link, and not only a longer one that begins with it.
fn has_link(text: &str, link: &str) -> bool {
    text.split(link).skip(1).any(|rest| {
        let rest = rest.trim_start_matches(|c: char| "/.-_?#=&%~+:".contains(c));
        !rest.starts_with(|c: char| c.is_ascii_alphanumeric())
    })
}

fn require_valid(command: &StoreLinkPreviews) -> Result<(), CommandRefusal> {
    let is_link = |link: &String| (1..=limits::LINK_BYTES_MAX).contains(&link.len());
    let is_line = |text: &str, chars_max: usize| {
        text.chars().count() <= chars_max && !text.chars().any(char::is_control)
    };
    let is_preview = |preview: &LinkPreview| {
        is_link(&preview.url)
            && is_line(&preview.site, limits::LINK_SITE_CHARS_MAX)
            && is_line(&preview.title, limits::LINK_TITLE_CHARS_MAX)
            && is_line(&preview.description, limits::LINK_DESCRIPTION_CHARS_MAX)
    };
    let is_valid = command.links.len().max(command.previews.len()) <= limits::LINK_PREVIEWS_MAX
        && command.links.iter().all(is_link)
        && command.previews.iter().all(is_preview);
    is_valid
        .then_some(())
        .ok_or(CommandRefusal::LinkPreviewInvalid)
}
