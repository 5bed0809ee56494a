//! Commands on messages: post, edit, delete, react, pin.
//!
//! Must hold: each change is an event of the room with its own `seq`; a command that changes
//! nothing emits none. A deleted message keeps its `seq`, but its text and edits are erased
//! (erasure.rs).
//!
//! `message_states`, `reactions` and `mentions` contain the result of all changes to a message, so
//! that a page of history needs a few lookups per message instead of all its events. Tests:
//! tests/suite/features/messages.rs.

use proto::v1::{
    AddReaction, AuditAction, AuditRecord, DeleteMessage, DeletedEvent, EditMessage, EditedEvent,
    MessageEvent, MessagePosted, PinEvent, PinMessage, PostMessage, ReactionEvent, RemoveReaction,
    RoomEvent, TakeAwayMessage, UnpinMessage, outcome, room_event,
};
use rusqlite::params;

use crate::features::mentions::audience::{Mentioned, Text};
use crate::features::mentions::rows::WHOLE_ROOM;
use crate::features::messages::streams;
use crate::features::polls::rows::PollId;
use crate::features::threads::commands::Reply;
use crate::features::threads::thread_states::ThreadId;
use crate::features::{audit, link_previews, mentions, polls};
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::fold::same_emoji;
use crate::model::ids::{NO_ONE, RoomId, Seq, UserId, from_sql, next};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::permissions::limit_per_person;
use crate::shared::context::Context;
use crate::shared::holds::Keep;
use crate::shared::hourly_limits::Counted;
use crate::storage::sql::Sql as _;
use crate::storage::{import_runs, lookup, losses, restores};
use crate::{limits, names};

/// An existing message that a command changes.
pub(crate) struct Target {
    pub(crate) room: RoomId,
    pub(crate) seq: Seq,
    pub(crate) author: UserId,
}

impl Context<'_> {
    /// Posts a message whose cid has no stored answer, unless it may be a retry whose answer is lost.
    pub(crate) fn post_from_client(
        &mut self,
        author: UserId,
        cid: &[u8],
        command: PostMessage,
    ) -> Result<Answer, CommandError> {
        // A UUIDv7 begins with its time.
        let time = cid.iter().take(6);
        let made_ms = time.fold(0, |ms, byte| ms << 8 | u64::from(*byte));
        if made_ms + limits::FRESH_CID_MS < self.timestamp.0
            && losses::may_have_lost_cid(self.connection, RoomId(command.room), author, made_ms)?
        {
            return Err(CommandRefusal::MaybeSent.into());
        }
        let (room, target) = (command.room, command.reply_to);
        if target != 0 && restores::replies_to_lost_message(self.connection, room, target, made_ms)?
        {
            // Only a member may learn which messages exist.
            self.permitted_room(author, room)?;
            return Err(CommandRefusal::ReplyTargetMissing.into());
        }
        self.post_message(author, cid, command)
    }

    pub(crate) fn post_message(
        &mut self,
        author: UserId,
        cid: &[u8],
        command: PostMessage,
    ) -> Result<Answer, CommandError> {
        self.append_message(author, cid, command, MessageEvent::default())
    }

    /// Validates a new message and adds it to its room. `extra` has the fields that no `PostMessage` can
    /// set, such as what a reminder refers to.
    pub(crate) fn append_message(
        &mut self,
        author: UserId,
        cid: &[u8],
        command: PostMessage,
        extra: MessageEvent,
    ) -> Result<Answer, CommandError> {
        let PostMessage {
            room,
            body,
            reply_to,
            also_in_room,
            files,
            shown_name,
            calls_room,
            shown_emoji,
            online,
            blocks,
            poll,
        } = command;
        if files.is_empty() || !body.is_empty() {
            require_text(&body)?;
        }
        let poll = poll.filter(|_| self.rules.has(Rule::POLLS));
        if let Some(poll) = &poll {
            polls::commands::require_valid(poll, self.timestamp.0)?;
        }
        let blocks = self.kept_blocks(author, blocks)?;
        let room = self.permitted_room(author, room)?;
        if reply_to != 0 && !self.is_message(room, Seq(reply_to))? {
            return Err(CommandRefusal::ReplyTargetMissing.into());
        }
        self.require_may_post(author, room, reply_to != 0 && !also_in_room)?;
        self.require_allowed_mentions(author, room, &body, calls_room)?;
        let files = self.files_to_send(author, &files)?;
        let is_bot =
            self.rules.has(Rule::BOT_MESSAGES) && self.known_account(author)?.role == Role::Bot;
        let text = Text {
            author,
            room,
            body: &body,
            online: online.as_ref(),
        };
        let mentioned = self.mentions_of_new_message(text, !is_bot || calls_room)?;
        if reply_to != 0 {
            self.count_hourly(author, Counted::Followers, mentioned.audience.len())?;
        }

        let state = self.cache.room_mut(self.connection, room)?;
        state.messages = next(state.messages)?;
        let msg_no = state.messages;
        let event = self.next_event_id()?;
        // Every bot message has a `shown_name`, which is how the web app recognises bot messages.
        let shown_name = match names::has_length(&shown_name, limits::PERSON_NAME_CHARS_MAX) {
            _ if !is_bot => String::new(),
            true => shown_name,
            false => self.author_name(author)?,
        };
        let has_emoji = is_bot && self.is_known_emoji(&shown_emoji)?;
        let may_have_links = link_previews::commands::may_have_links(&body);
        let is_threaded = reply_to != 0 && self.rules.has(Rule::THREAD_MARKERS);
        // A reply that mentions the whole room is also shown in the room, so that all members see it.
        let also_in_room = is_threaded && (also_in_room || mentioned.listed.contains(&WHOLE_ROOM));
        let thread_only = is_threaded && !also_in_room;
        let poll_options = poll.as_ref().map(|poll| poll.options.len());
        let message = MessageEvent {
            msg_no,
            cid: cid.to_vec(),
            body,
            blocks,
            poll,
            reply_to,
            also_in_room,
            thread_only,
            mentions: mentioned.listed.clone(),
            audience: mentioned.audience.clone(),
            files: files.clone(),
            shown_name,
            shown_emoji: if has_emoji {
                shown_emoji
            } else {
                String::new()
            },
            ..extra
        };
        let seq = self.emit_room_event(room, author, room_event::Kind::Message(message))?;
        self.attach_files(room, seq, &files)?;
        if let Some(options) = poll_options {
            PollId { room, seq }.create(self.connection, options)?;
        }
        if may_have_links {
            self.request_link_previews(author, room, seq, seq)?;
        }
        mentioned.store(self.connection, room, seq)?;
        if is_threaded {
            let reply = Reply {
                seq,
                author,
                mentioned: &[mentioned.listed, mentioned.audience].concat(),
                thread_only,
            };
            let thread = Seq(reply_to);
            self.add_to_thread(ThreadId { room, thread }, &reply)?;
        }
        if reply_to != 0 {
            self.count_reply(room, Seq(reply_to), seq)?;
        }
        self.show_after_message(room, author)?;
        let timestamp_ms = self.timestamp.0;
        let posted = MessagePosted {
            room: room.0,
            seq: seq.0,
            msg_no,
            timestamp_ms,
        };
        Ok(Answer {
            result: outcome::Result::MessagePosted(posted),
            event: Some(event),
        })
    }

    pub(crate) fn edit_message(
        &mut self,
        author: UserId,
        command: EditMessage,
    ) -> Result<Answer, CommandError> {
        let target = self.replace_text(author, command)?;
        streams::end(self.connection, target.room, target.seq)?;
        Ok(Answer::room_changed(target.room))
    }

    /// Edits the text without ending the message's stream.
    pub(super) fn replace_text(
        &mut self,
        author: UserId,
        command: EditMessage,
    ) -> Result<Target, CommandError> {
        if !self.removes_caption(author, &command)? {
            require_text(&command.body)?;
        }
        let blocks = self.kept_blocks(author, command.blocks)?;
        let target = self.own_message(author, command.room, command.seq)?;
        self.require_no_block(author, target.room)?;
        let (room, seq) = (target.room, target.seq);
        if (PollId { room, seq }).tally(self.connection)?.is_some() {
            return Err(CommandRefusal::PollNotEditable.into());
        }
        if lookup::huddle_start_ms(self.connection, room, seq)?.is_some() {
            return Err(CommandRefusal::HuddleNotEditable.into());
        }
        let newest = lookup::newest_content(self.connection, target.room, target.seq)?;
        if newest.is_some_and(|newest| newest.body == command.body && newest.blocks == blocks) {
            return Ok(target);
        }
        let text = Text {
            author,
            room: target.room,
            body: &command.body,
            online: command.online.as_ref(),
        };
        // An edit of an imported message mentions no one, because a mention would make imported
        // history unread.
        let mentioned = match import_runs::contain(self.connection, target.room, target.seq)? {
            true => Mentioned::default(),
            false => self.replace_mentions(text, target.seq)?,
        };
        let edited = EditedEvent {
            target: target.seq.0,
            body: command.body,
            mentions: mentioned.listed,
            audience: mentioned.audience,
            blocks,
        };
        let rev = self.emit_room_event(target.room, author, room_event::Kind::Edited(edited))?;
        self.update_state(&target, rev, "edit_seq = excluded.rev", Some(rev), None)?;
        self.revise_link_previews(author, target.room, target.seq, rev)?;
        Ok(target)
    }

    /// The layout blocks to store with a text. Only bots can have blocks; those of other authors are dropped.
    pub(crate) fn kept_blocks(
        &mut self,
        author: UserId,
        blocks: String,
    ) -> Result<String, CommandError> {
        if blocks.is_empty()
            || !self.rules.has(Rule::BLOCKS)
            || self.known_account(author)?.role != Role::Bot
        {
            return Ok(String::new());
        }
        if blocks.len() > limits::BLOCKS_BYTES_MAX {
            return Err(CommandRefusal::BlocksTooLarge.into());
        }
        Ok(blocks)
    }

    /// Whether an edit removes the text of the author's own message and leaves its files. Access to
    /// the room is not checked yet, so the result must reveal nothing about other users' messages.
    fn removes_caption(&self, author: UserId, edit: &EditMessage) -> Result<bool, CommandError> {
        if !edit.body.is_empty() || !self.rules.has(Rule::EMPTY_CAPTIONS) {
            return Ok(false);
        }
        let event = lookup::event_at(self.connection, RoomId(edit.room), Seq(edit.seq))?;
        let own = event.filter(|event| event.author == author.0);
        Ok(matches!(
            own.and_then(|event| event.kind),
            Some(room_event::Kind::Message(message)) if !message.files.is_empty()
        ))
    }

    pub(crate) fn delete_message(
        &mut self,
        author: UserId,
        command: DeleteMessage,
    ) -> Result<Answer, CommandError> {
        let Some(target) = self.target_unless_deleted(author, command.room, command.seq)? else {
            return Ok(Answer::room_changed(RoomId(command.room)));
        };
        if target.author != author {
            return Err(CommandRefusal::ForeignMessage.into());
        }
        self.make_tombstone(author, &target)
    }

    /// Removes another user's message. Moderators and the room's managers may do this.
    pub(crate) fn remove_message(
        &mut self,
        author: UserId,
        command: TakeAwayMessage,
    ) -> Result<Answer, CommandError> {
        let Some(target) = self.target_unless_deleted(author, command.room, command.seq)? else {
            return Ok(Answer::room_changed(RoomId(command.room)));
        };
        if target.author == author {
            return Err(CommandRefusal::OwnMessage.into());
        }
        self.require_role(author, Some(target.room))?;
        self.connection.run(
            "INSERT OR REPLACE INTO removed_messages (room, seq, user) VALUES (?1, ?2, ?3)",
            params![target.room, target.seq, author],
        )?;
        let removed = AuditRecord {
            room: target.room.0,
            ..audit::about(target.author)
        };
        self.record(author, AuditAction::MessageRemoved, removed)?;
        self.make_tombstone(author, &target)
    }

    /// Like `target_message`, but `None` for a deleted message of any author. A lost message is a target.
    fn target_unless_deleted(
        &mut self,
        author: UserId,
        room: u64,
        seq: u64,
    ) -> Result<Option<Target>, CommandError> {
        let (target, is_deleted) = self.any_message(author, room, seq)?;
        let remains =
            !is_deleted || losses::is_lost_message(self.connection, target.room, target.seq)?;
        Ok(remains.then_some(target))
    }

    fn make_tombstone(&mut self, by: UserId, target: &Target) -> Result<Answer, CommandError> {
        let (room, seq) = (target.room, target.seq);
        let keep = self.keep_in(room)?;
        self.erase_texts(target, keep, |_| ())?;
        let deleted = DeletedEvent {
            target: seq.0,
            expired: Vec::new(),
        };
        let rev = self.emit_room_event(room, by, room_event::Kind::Deleted(deleted))?;
        self.delete_belongings(target, rev, by, keep)?;
        Ok(Answer::room_changed(room))
    }

    /// Deletes a message's files, previews, votes, mentions, reactions and pin, but not its texts. `rev` is the
    /// event that reports the deletion. `by` is 0 for retention, an erasure or the deletion of the room.
    pub(crate) fn delete_belongings(
        &mut self,
        target: &Target,
        rev: Seq,
        by: UserId,
        keep: Keep,
    ) -> Result<(), CommandError> {
        let (room, seq) = (target.room, target.seq);
        if keep.covers(self.connection, target.author)? {
            let deletion = RoomEvent {
                room: room.0,
                seq: rev.0,
                slot: self.slot.0,
                timestamp_ms: self.timestamp.0,
                author: by.0,
                author_name: match by {
                    NO_ONE => String::new(),
                    by => self.author_name(by)?,
                },
                kind: Some(room_event::Kind::Deleted(DeletedEvent::default())),
                ..RoomEvent::default()
            };
            self.store_hidden(seq, target.author, &deletion)?;
            self.hide_files_of(room, seq)?;
        }
        self.delete_files_of(room, seq)?;
        self.delete_link_previews(room, seq)?;
        PollId { room, seq }.delete(self.connection)?;
        self.connection.run(
            "DELETE FROM huddles WHERE room = ?1 AND seq = ?2",
            params![room, seq],
        )?;
        mentions::rows::delete(self.connection, room, seq)?;
        self.remove_from_thread(room, seq)?;
        self.connection.run(
            "DELETE FROM reactions WHERE room = ?1 AND seq = ?2",
            params![room, seq],
        )?;
        Ok(self.update_state(
            target,
            rev,
            "edit_seq = NULL, pinned_seq = NULL",
            None,
            None,
        )?)
    }

    pub(crate) fn add_reaction(
        &mut self,
        author: UserId,
        command: AddReaction,
    ) -> Result<Answer, CommandError> {
        self.require_known_emoji(&command.emoji)?;
        let target = self.target_message(author, command.room, command.seq)?;
        self.require_no_block(author, target.room)?;
        let (room, seq) = (target.room, target.seq);
        let same = self.same_reactions(&target, &command.emoji)?;
        if same.iter().any(|(_, user)| *user == author) {
            return Ok(Answer::room_changed(room));
        }
        let (count, own): (i64, i64) = self.connection.row(
            "SELECT count(*), count(*) FILTER (WHERE user = ?3)
             FROM reactions WHERE room = ?1 AND seq = ?2",
            params![room, seq, author],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        if from_sql(count) >= limits::REACTIONS_PER_MESSAGE_MAX {
            return Err(CommandRefusal::TooManyReactions.into());
        }
        if from_sql(own) >= limit_per_person(limits::REACTIONS_PER_PERSON_MAX, self.rules) {
            return Err(CommandRefusal::TooManyOwnReactions.into());
        }
        // Use the first reaction's spelling of the emoji, so that clients count them together.
        let emoji = same
            .into_iter()
            .next()
            .map_or(command.emoji, |first| first.0);
        self.store_reaction(author, self.timestamp.0, &target, &emoji)?;
        Ok(Answer::room_changed(room))
    }

    pub(crate) fn store_reaction(
        &mut self,
        author: UserId,
        at_ms: u64,
        target: &Target,
        emoji: &str,
    ) -> Result<Seq, CommandError> {
        let (room, seq) = (target.room, target.seq);
        let added = ReactionEvent {
            target: seq.0,
            emoji: emoji.to_owned(),
            poll: false,
            huddle: None,
        };
        let rev =
            self.emit_room_event_at(room, author, at_ms, room_event::Kind::ReactionAdded(added))?;
        self.connection.run(
            "INSERT INTO reactions (room, seq, emoji, user, added_seq)
             VALUES (?1, ?2, ?3, ?4, ?5)",
            params![room, seq, emoji, author, rev],
        )?;
        self.update_state(target, rev, "", None, None)?;
        Ok(rev)
    }

    pub(crate) fn remove_reaction(
        &mut self,
        author: UserId,
        command: RemoveReaction,
    ) -> Result<Answer, CommandError> {
        self.require_possible_emoji(&command.emoji)?;
        let target = self.target_message(author, command.room, command.seq)?;
        let (room, seq) = (target.room, target.seq);
        let mut own = self.same_reactions(&target, &command.emoji)?;
        own.retain(|(_, user)| *user == author);
        for (emoji, _) in &own {
            self.connection.run(
                "DELETE FROM reactions
                 WHERE room = ?1 AND seq = ?2 AND emoji = ?3 AND user = ?4",
                params![room, seq, emoji, author],
            )?;
        }
        let Some((emoji, _)) = own.into_iter().next() else {
            return Ok(Answer::room_changed(room));
        };
        let removed = ReactionEvent {
            target: seq.0,
            emoji,
            poll: false,
            huddle: None,
        };
        let rev = self.emit_room_event(room, author, room_event::Kind::ReactionRemoved(removed))?;
        self.update_state(&target, rev, "", None, None)?;
        Ok(Answer::room_changed(room))
    }

    pub(crate) fn pin_message(
        &mut self,
        author: UserId,
        command: PinMessage,
    ) -> Result<Answer, CommandError> {
        let target = self.target_message(author, command.room, command.seq)?;
        self.require_may_post(author, target.room, false)?;
        if self.is_pinned(&target)? {
            return Ok(Answer::room_changed(target.room));
        }
        let (pins, own): (i64, i64) = self.connection.row(
            "SELECT count(*), count(*) FILTER (WHERE e.author = ?2)
             FROM message_states s CROSS JOIN events e ON e.room = s.room AND e.seq = s.pinned_seq
             WHERE s.room = ?1 AND s.pinned_seq IS NOT NULL",
            params![target.room, author],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        if from_sql(pins) >= limits::PINS_PER_ROOM_MAX {
            return Err(CommandRefusal::TooManyPins.into());
        }
        if from_sql(own) >= limit_per_person(limits::PINS_PER_PERSON_MAX, self.rules) {
            return Err(CommandRefusal::TooManyOwnPins.into());
        }
        let pinned = PinEvent {
            target: target.seq.0,
        };
        let rev = self.emit_room_event(target.room, author, room_event::Kind::Pinned(pinned))?;
        self.update_state(&target, rev, "pinned_seq = excluded.rev", None, Some(rev))?;
        Ok(Answer::room_changed(target.room))
    }

    pub(crate) fn unpin_message(
        &mut self,
        author: UserId,
        command: UnpinMessage,
    ) -> Result<Answer, CommandError> {
        let target = self.target_message(author, command.room, command.seq)?;
        self.require_may_post(author, target.room, false)?;
        if !self.is_pinned(&target)? {
            return Ok(Answer::room_changed(target.room));
        }
        let unpinned = PinEvent {
            target: target.seq.0,
        };
        let rev =
            self.emit_room_event(target.room, author, room_event::Kind::Unpinned(unpinned))?;
        self.update_state(&target, rev, "pinned_seq = NULL", None, None)?;
        Ok(Answer::room_changed(target.room))
    }

    /// Adds a reply to the state of the message that it answers.
    pub(crate) fn count_reply(&self, room: RoomId, root: Seq, reply: Seq) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT INTO message_states (room, seq, rev, replies, last_reply)
             VALUES (?1, ?2, ?3, 1, ?3)
             ON CONFLICT (room, seq) DO UPDATE
             SET rev = excluded.rev, replies = replies + 1, last_reply = excluded.last_reply",
            params![room, root, reply],
        )
    }

    /// Like `target_message`, but only a message of the author.
    pub(super) fn own_message(
        &mut self,
        author: UserId,
        room: u64,
        seq: u64,
    ) -> Result<Target, CommandError> {
        let target = self.target_message(author, room, seq)?;
        if target.author != author {
            return Err(CommandRefusal::ForeignMessage.into());
        }
        Ok(target)
    }

    /// The undeleted message that a command refers to. Fails if the author may not use the command
    /// in that room.
    fn target_message(
        &mut self,
        author: UserId,
        room: u64,
        seq: u64,
    ) -> Result<Target, CommandError> {
        match self.any_message(author, room, seq)? {
            (_, true) => Err(CommandRefusal::MessageDeleted.into()),
            (target, false) => Ok(target),
        }
    }

    /// Like `target_message`, but also finds a deleted message, and returns whether it is deleted.
    fn any_message(
        &mut self,
        author: UserId,
        room: u64,
        seq: u64,
    ) -> Result<(Target, bool), CommandError> {
        let room = self.permitted_room(author, room)?;
        let seq = Seq(seq);
        // SQLite's integers are signed, and no message has a `seq` above `i64::MAX`.
        let found = i64::try_from(seq.0).ok();
        let event = match found {
            Some(_) => lookup::event_at(self.connection, room, seq)?,
            None => None,
        };
        let Some(RoomEvent {
            author,
            kind: Some(room_event::Kind::Message(message)),
            ..
        }) = event
        else {
            return Err(CommandRefusal::NoSuchMessage.into());
        };
        let author = UserId(author);
        Ok((Target { room, seq, author }, message.deleted))
    }

    /// Records the event `rev` in its message's row of `message_states`. `set` has further SQL
    /// assignments for an existing row. `edit` and `pin` are the `edit_seq` and `pinned_seq` of a
    /// new row.
    pub(crate) fn update_state(
        &self,
        target: &Target,
        rev: Seq,
        set: &str,
        edit: Option<Seq>,
        pin: Option<Seq>,
    ) -> rusqlite::Result<()> {
        let comma = if set.is_empty() { "" } else { ", " };
        self.connection.run(
            &format!(
                "INSERT INTO message_states (room, seq, rev, edit_seq, pinned_seq, replies)
                 VALUES (?1, ?2, ?3, ?4, ?5, 0)
                 ON CONFLICT (room, seq) DO UPDATE SET rev = excluded.rev{comma}{set}"
            ),
            params![target.room, target.seq, rev, edit, pin],
        )
    }

    /// The message's reactions with this emoji, oldest first, each with its user. U+FE0F is ignored, because
    /// keyboards differ in whether they add it and users see no difference.
    pub(crate) fn same_reactions(
        &self,
        target: &Target,
        emoji: &str,
    ) -> rusqlite::Result<Vec<(String, UserId)>> {
        let is_same = if self.rules.has(Rule::UNICODE_FOLDING) {
            same_emoji
        } else {
            str::eq
        };
        let mut reactions: Vec<(String, UserId)> = self.connection.rows(
            "SELECT emoji, user FROM reactions WHERE room = ?1 AND seq = ?2 ORDER BY added_seq",
            params![target.room, target.seq],
            |row| Ok((row.get(0)?, UserId(from_sql(row.get(1)?)))),
        )?;
        reactions.retain(|(known, _)| is_same(known, emoji));
        Ok(reactions)
    }

    pub(crate) fn is_pinned(&self, target: &Target) -> rusqlite::Result<bool> {
        let pinned: Option<Option<i64>> = self.connection.find_value(
            "SELECT pinned_seq FROM message_states WHERE room = ?1 AND seq = ?2",
            params![target.room, target.seq],
        )?;
        Ok(pinned.flatten().is_some())
    }
}

/// Rejects texts that are blank or too long.
pub(crate) fn require_text(body: &str) -> Result<(), CommandError> {
    if body.len() > limits::MESSAGE_BYTES_MAX {
        return Err(CommandRefusal::MessageTooLarge.into());
    }
    if body.chars().all(char::is_whitespace) {
        return Err(CommandRefusal::MessageBlank.into());
    }
    Ok(())
}
