//! Imports the history of a room. Here, an entry is one imported item, such as a message, a
//! reaction or a join, and not a log entry.
//!
//! Must hold: all entries of a command are checked before the first one is written. An imported message
//! stores no mentions and makes no thread unread.

use std::collections::BTreeMap;

use proto::v1::import_entry::Kind;
use proto::v1::{
    ArchivedEvent, DeleteFile, EditedEvent, ImportEntries, ImportEntry, ImportedMessage,
    JoinedEvent, LeftEvent, MessageEvent, PinEvent, ReactionEvent, TopicEvent, room_event,
};
use rusqlite::params;

use crate::features::accounts::erased::Erased;
use crate::features::files;
use crate::features::messages::commands::Target;
use crate::features::threads::commands::store_follower;
use crate::features::threads::thread_states::ThreadId;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, next, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::holds::Keep;
use crate::shared::validation::is_line;
use crate::storage::import_runs::Growing;
use crate::storage::sql::Sql as _;
use crate::storage::{import_runs, lookup};
use crate::{limits, names};

/// The room, the author and the time of an entry.
#[derive(Clone, Copy)]
struct Origin {
    room: RoomId,
    author: UserId,
    at_ms: u64,
}

impl Context<'_> {
    pub(super) fn import_entries(
        &mut self,
        importer: UserId,
        command: ImportEntries,
    ) -> Result<Answer, CommandError> {
        let room = RoomId(command.room);
        let kind = self.cache.room_kind(self.connection, room)?;
        kind.filter(|kind| *kind != room_kind::SYSTEM)
            .ok_or(CommandRefusal::NoSuchRoom)?;
        let uploads = self.require_valid_entries(room, &command.entries)?;
        let all = command.entries.iter();
        let joins = all
            .clone()
            .filter(|one| one.kind == Some(Kind::Member(true)));
        let joining: Vec<u64> = joins.map(|one| one.author).collect();
        let only_removes = all.clone().all(|one| one.kind == Some(Kind::Member(false)));
        // The entries may use up the command's event limit. So if a token must be revoked, this
        // command does only that and imports nothing.
        if !only_removes && self.revoke_exposing_token(importer, room, &joining)? {
            return Ok(Answer::done());
        }
        let head = Seq(self.cache.known_room(self.connection, room)?.head);
        let mut runs = Growing::at(self.connection, room, head)?;
        let due_before_ms = self.due_before_ms(room)?;
        for (number, entry) in command.entries.into_iter().enumerate() {
            if self.imported_seq(room, &entry.key)?.is_some() {
                continue;
            }
            let (key, at_ms) = (entry.key.clone(), self.at_latest_now(entry.at_ms));
            let message_ms = matches!(entry.kind, Some(Kind::Message(_))).then_some(at_ms);
            self.jobs_changed |= message_ms.is_some_and(|at_ms| at_ms < due_before_ms);
            let (user, leaves) = (
                UserId(entry.author),
                entry.kind == Some(Kind::Member(false)),
            );
            let seq = self.import_entry(room, at_ms, entry)?;
            if leaves && seq.is_some() && self.rules.has(Rule::IMPORT_ACCESS) {
                self.record_imported_removal(number, importer, room, user)?;
            }
            seq.into_iter().for_each(|seq| runs.add(seq, message_ms));
            self.connection.run(
                "INSERT INTO imported_entries (room, source_key, seq) VALUES (?1, ?2, ?3)",
                params![room, key, seq.unwrap_or_default()],
            )?;
        }
        runs.store(self.connection, room)?;
        // Delete the uploads of skipped entries, which would count against their owner's limit for a day.
        // Attached files are not affected.
        for (file, owner) in uploads {
            self.delete_file(owner, DeleteFile { file })?;
        }
        // Move webhooks that are up to date past the imported events, so that they need not scan them.
        let new_head = Seq(self.cache.known_room(self.connection, room)?.head);
        self.connection.run(
            "UPDATE outgoing_hooks SET done = ?3 WHERE room = ?1 AND done = ?2",
            params![room, head, new_head],
        )?;
        Ok(Answer::room_changed(room))
    }

    /// Validates the entries. Returns the uploads of the entries that were not imported before,
    /// each with its owner.
    fn require_valid_entries(
        &mut self,
        room: RoomId,
        entries: &[ImportEntry],
    ) -> Result<BTreeMap<u64, UserId>, CommandError> {
        let members = entries
            .iter()
            .filter(|one| matches!(one.kind, Some(Kind::Member(_))));
        let mut is_valid = entries.len() + members.count() <= limits::IMPORT_EVENTS_MAX;
        let mut used = BTreeMap::new();
        for entry in entries.iter().take(limits::IMPORT_EVENTS_MAX) {
            let author = UserId(entry.author);
            self.other_account(author)?;
            is_valid &= entry.key.len() == limits::CID_BYTES;
            let mut uploads: &[u64] = &[];
            match entry.kind.as_ref().ok_or(CommandRefusal::ImportInvalid)? {
                Kind::Message(message) => {
                    uploads = &message.files;
                    is_valid &= message.body.len() <= limits::MESSAGE_BYTES_MAX
                        && uploads.len() + message.missing_files.len()
                            <= limits::FILES_PER_MESSAGE_MAX;
                    for missing in &message.missing_files {
                        files::commands::require_name(&missing.name)?;
                    }
                }
                Kind::Edit(body) => is_valid &= body.len() <= limits::MESSAGE_BYTES_MAX,
                Kind::Reaction(emoji) => self.require_possible_emoji(emoji)?,
                Kind::File(file) => uploads = std::slice::from_ref(file),
                Kind::Topic(topic) => is_valid &= is_line(topic, limits::TOPIC_CHARS_MAX),
                // A bot that joins a room in the slot of its creation would pass for a user who has signed up
                // (permissions/programs.rs).
                Kind::Member(_) => {
                    let query =
                        "SELECT 1 FROM accounts WHERE id = ?1 AND role = 6 AND created_slot = ?2";
                    is_valid &= !self
                        .connection
                        .exists(query, params![author, to_sql(self.slot.0)])?;
                }
                Kind::Pin(_) | Kind::Archive(_) => {}
            }
            // A repeated entry's files are already attached to its message.
            if !uploads.is_empty() && self.imported_seq(room, &entry.key)?.is_none() {
                self.files_to_send(author, uploads)?;
                is_valid &= uploads
                    .iter()
                    .all(|file| used.insert(*file, author).is_none());
            }
        }
        Ok(is_valid
            .then_some(used)
            .ok_or(CommandRefusal::ImportInvalid)?)
    }

    /// Imports one entry. Returns the `seq` of its event, or `None` if it changes nothing.
    fn import_entry(
        &mut self,
        room: RoomId,
        at_ms: u64,
        entry: ImportEntry,
    ) -> Result<Option<Seq>, CommandError> {
        let author = UserId(entry.author);
        let origin = Origin {
            room,
            author,
            at_ms,
        };
        let target = match entry.target.is_empty() {
            true => None,
            false => self.imported_seq(room, &entry.target)?,
        };
        let state = self.cache.known_room(self.connection, room)?;
        if room_kind::is_deleted(&state.key) {
            return Ok(None);
        }
        let is_direct = state.kind == room_kind::DIRECT;
        let erased = Erased::of(self.connection, author)?;
        match entry.kind {
            Some(Kind::Message(_)) if erased == Erased::AccountAndMessages => Ok(None),
            Some(Kind::Message(mut message)) => {
                if erased == Erased::Account {
                    message.shown_name.clear();
                }
                self.import_message(origin, entry.key, target, message)
                    .map(Some)
            }
            Some(Kind::Member(_)) if erased != Erased::Nothing => Ok(None),
            Some(Kind::Member(_) | Kind::Topic(_) | Kind::Archive(_)) if is_direct => Ok(None),
            Some(Kind::Member(joins)) => Ok(self.import_membership(origin, joins)?),
            Some(Kind::Topic(_))
                if erased == Erased::AccountAndMessages && self.rules.has(Rule::ROOM_PURGES) =>
            {
                Ok(None)
            }
            Some(Kind::Topic(topic)) => Ok(self.import_topic(origin, topic)?),
            Some(Kind::Archive(_)) => Ok(self.import_archiving(origin)?),
            Some(change) => match self.undeleted(room, target)? {
                Some((target, message)) => self.import_change(origin, &target, &message, change),
                None => Ok(None),
            },
            None => Ok(None),
        }
    }

    fn import_message(
        &mut self,
        Origin {
            room,
            author,
            at_ms,
        }: Origin,
        key: Vec<u8>,
        root: Option<Seq>,
        new: ImportedMessage,
    ) -> Result<Seq, CommandError> {
        let root = match root {
            Some(root) if self.is_message(room, root)? => Some(root),
            _ => None,
        };
        // `thread_only` and `also_in_room` imply that the thread has stored followers. So set
        // `thread_only` only if it has them, and store them first for `also_in_room`. Without
        // stored followers, the participants follow the thread implicitly.
        let has_followers = match root {
            Some(thread) => ThreadId { room, thread }.has_stored_followers(self.connection)?,
            None => false,
        };
        let also_in_room = root.is_some() && new.also_in_room;
        if let Some(thread) = root.filter(|_| also_in_room && !has_followers) {
            self.store_first_followers(ThreadId { room, thread })?;
        }
        let files = self.files_to_send(author, &new.files)?;
        let shown_name = match names::has_length(&new.shown_name, limits::PERSON_NAME_CHARS_MAX) {
            _ if self.known_account(author)?.role != Role::Bot => String::new(),
            true => new.shown_name,
            false => self.author_name(author)?,
        };
        let state = self.cache.room_mut(self.connection, room)?;
        state.messages = next(state.messages)?;
        let message = MessageEvent {
            msg_no: state.messages,
            cid: key,
            body: new.body,
            reply_to: root.unwrap_or_default().0,
            also_in_room,
            thread_only: has_followers && !also_in_room,
            files: files.clone(),
            missing_files: new.missing_files,
            shown_name,
            imported: true,
            ..MessageEvent::default()
        };
        let seq =
            self.emit_room_event_at(room, author, at_ms, room_event::Kind::Message(message))?;
        self.attach_files(room, seq, &files)?;
        if let Some(thread) = root {
            if has_followers || also_in_room {
                store_follower(self.connection, ThreadId { room, thread }, author, seq)?;
            }
            self.connection.run(
                "UPDATE thread_markers INDEXED BY followers_by_thread SET seq = ?3
                 WHERE room = ?1 AND thread = ?2 AND following = 1 AND has_news = 0",
                params![room, thread, seq],
            )?;
            self.count_reply(room, thread, seq)?;
        }
        Ok(seq)
    }

    fn import_change(
        &mut self,
        Origin {
            room,
            author,
            at_ms,
        }: Origin,
        target: &Target,
        message: &MessageEvent,
        change: Kind,
    ) -> Result<Option<Seq>, CommandError> {
        let of = target.seq.0;
        let rev = match change {
            Kind::Edit(body)
                if author == target.author && !self.has_newer_edit(target, at_ms)? =>
            {
                let edited = EditedEvent {
                    target: of,
                    body,
                    ..EditedEvent::default()
                };
                let rev =
                    self.emit_room_event_at(room, author, at_ms, room_event::Kind::Edited(edited))?;
                self.update_state(target, rev, "edit_seq = excluded.rev", Some(rev), None)?;
                rev
            }
            Kind::Reaction(emoji) => {
                let same = self.same_reactions(target, &emoji)?;
                let count: i64 = self.connection.value(
                    "SELECT count(*) FROM reactions WHERE room = ?1 AND seq = ?2",
                    params![room, target.seq],
                )?;
                if same.iter().any(|(_, user)| *user == author)
                    || from_sql(count) >= limits::REACTIONS_PER_MESSAGE_MAX
                {
                    return Ok(None);
                }
                let emoji = same.into_iter().next().map_or(emoji, |first| first.0);
                self.store_reaction(author, at_ms, target, &emoji)?
            }
            Kind::Pin(_) if !self.is_pinned(target)? => {
                let pins: i64 = self.connection.value(
                    "SELECT count(*) FROM message_states WHERE room = ?1 AND pinned_seq IS NOT NULL",
                    [room],
                )?;
                if from_sql(pins) >= limits::PINS_PER_ROOM_MAX {
                    return Ok(None);
                }
                let pinned = room_event::Kind::Pinned(PinEvent { target: of });
                let rev = self.emit_room_event_at(room, author, at_ms, pinned)?;
                self.update_state(target, rev, "pinned_seq = excluded.rev", None, Some(rev))?;
                rev
            }
            Kind::File(file) if author == target.author => {
                let files = self.files_to_send(author, &[file])?;
                let mut names = message.missing_files.iter();
                let Some(at) = names.position(|one| files.iter().any(|file| file.name == one.name))
                else {
                    return Ok(None);
                };
                self.attach_files(room, target.seq, &files)?;
                self.rewrite_message(room, target.seq, Keep::Nothing, |message| {
                    message.missing_files.remove(at);
                    message.files.extend(files);
                })?;
                self.emit_reload(target, at_ms)?
            }
            _ => return Ok(None),
        };
        Ok(Some(rev))
    }

    /// Tells clients to reload a message. It emits a `ReactionRemoved` event without an emoji,
    /// which every release accepts.
    pub(super) fn emit_reload(&mut self, target: &Target, at_ms: u64) -> Result<Seq, StorageError> {
        let changed = room_event::Kind::ReactionRemoved(ReactionEvent {
            target: target.seq.0,
            ..ReactionEvent::default()
        });
        let rev = self.emit_room_event_at(target.room, target.author, at_ms, changed)?;
        self.update_state(target, rev, "", None, None)?;
        Ok(rev)
    }

    /// Imports a join or a departure. A join without a time gets the current time.
    fn import_membership(
        &mut self,
        Origin {
            room,
            author,
            at_ms,
        }: Origin,
        joins: bool,
    ) -> Result<Option<Seq>, StorageError> {
        if self.cache.is_member(self.connection, room, author)? == joins {
            return Ok(None);
        }
        self.skip_messages_of_suspended_hooks()?;
        if joins {
            let at_ms = if at_ms == 0 { self.timestamp.0 } else { at_ms };
            self.insert_membership_at(
                room,
                author,
                at_ms,
                Some(room_event::Kind::Joined(JoinedEvent {})),
            )?;
        } else {
            self.delete_membership(room, author, room_event::Kind::Left(LeftEvent {}))?;
        }
        self.jobs_changed = true;
        Ok(Some(Seq(self
            .cache
            .known_room(self.connection, room)?
            .head)))
    }

    /// Imports a topic, unless the room already has one.
    fn import_topic(&mut self, origin: Origin, topic: String) -> Result<Option<Seq>, StorageError> {
        let Origin {
            room,
            author,
            at_ms,
        } = origin;
        let state = self.cache.room_mut(self.connection, room)?;
        if !state.topic.is_empty() || topic.is_empty() {
            return Ok(None);
        }
        self.store_imported_topic(room, author, at_ms, topic)
            .map(Some)
    }

    pub(super) fn store_imported_topic(
        &mut self,
        room: RoomId,
        author: UserId,
        at_ms: u64,
        topic: String,
    ) -> Result<Seq, StorageError> {
        let state = self.cache.room_mut(self.connection, room)?;
        state.topic.clone_from(&topic);
        self.connection.run(
            "UPDATE rooms SET topic = ?2 WHERE id = ?1",
            params![room, topic],
        )?;
        let event = room_event::Kind::Topic(TopicEvent {
            topic,
            ..TopicEvent::default()
        });
        self.emit_room_event_at(room, author, at_ms, event)
    }

    fn import_archiving(
        &mut self,
        Origin { room, author, .. }: Origin,
    ) -> Result<Option<Seq>, StorageError> {
        let state = self.cache.room_mut(self.connection, room)?;
        if state.archived || room == RoomId::GENERAL {
            return Ok(None);
        }
        state.archived = true;
        self.connection.run(
            "UPDATE rooms SET archived = ?2 WHERE id = ?1",
            params![room, true],
        )?;
        self.team_changes.settings = true;
        let event = room_event::Kind::Archived(ArchivedEvent { archived: true });
        self.emit_room_event(room, author, event).map(Some)
    }

    pub(super) fn imported_seq(&self, room: RoomId, key: &[u8]) -> rusqlite::Result<Option<Seq>> {
        let query = "SELECT seq FROM imported_entries WHERE room = ?1 AND source_key = ?2";
        let found: Option<i64> = self.connection.find_value(query, params![room, key])?;
        Ok(found.map(|seq| Seq(from_sql(seq))))
    }

    fn undeleted(
        &self,
        room: RoomId,
        seq: Option<Seq>,
    ) -> Result<Option<(Target, MessageEvent)>, StorageError> {
        let Some(event) = lookup::event_at(self.connection, room, seq.unwrap_or_default())? else {
            return Ok(None);
        };
        let (seq, author) = (Seq(event.seq), UserId(event.author));
        Ok(match event.kind {
            Some(room_event::Kind::Message(message)) if !message.deleted => {
                Some((Target { room, seq, author }, message))
            }
            _ => None,
        })
    }

    /// Whether the message's last edit is newer than `at_ms`, or was made here and not imported.
    fn has_newer_edit(&self, target: &Target, at_ms: u64) -> rusqlite::Result<bool> {
        let edit = self.connection.find_row(
            "SELECT e.seq, e.ts FROM message_states s
             CROSS JOIN events e ON e.room = s.room AND e.seq = s.edit_seq
             WHERE s.room = ?1 AND s.seq = ?2",
            params![target.room, target.seq],
            |row| Ok((Seq(from_sql(row.get(0)?)), from_sql(row.get(1)?))),
        )?;
        let Some((edit, edited_ms)) = edit else {
            return Ok(false);
        };
        Ok(edited_ms > at_ms || !import_runs::contain(self.connection, target.room, edit)?)
    }
}
