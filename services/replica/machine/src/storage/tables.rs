//! The list of tables, with the SQL that the integrity checks and the state hash use to read them.

#[derive(Debug)]
pub(crate) struct Table {
    pub(crate) name: &'static str,
    /// The table's columns in the order of the schema. A test in hash.rs fails if one is missing.
    pub(crate) columns: &'static str,
    /// The primary key, which determines the order of the rows.
    pub(crate) key: &'static [&'static str],
}

impl Table {
    /// Selects all rows in order.
    pub(crate) fn rows(&self) -> String {
        let Self { name, columns, key } = self;
        format!("SELECT {columns} FROM {name} ORDER BY {}", key.join(", "))
    }

    /// Selects at most `?2` rows with a key above `?1`. For tables whose key is one column.
    pub(crate) fn rows_after(&self) -> String {
        let Self { name, columns, key } = self;
        let key = key.first().copied().unwrap_or_default();
        format!("SELECT {columns} FROM {name} WHERE {key} > ?1 ORDER BY {key} LIMIT ?2")
    }

    /// Selects the first row, and the last one.
    pub(crate) fn edges(&self) -> [String; 2] {
        let Self { name, columns, key } = self;
        ["", " DESC"].map(|direction| {
            let order: Vec<String> = key.iter().map(|key| format!("{key}{direction}")).collect();
            format!(
                "SELECT {columns} FROM {name} ORDER BY {} LIMIT 1",
                order.join(", ")
            )
        })
    }
}

pub(crate) const TABLES: [Table; 92] = [
    Table {
        name: "applied",
        columns: "id, slot, chain, timestamp, configuration, crc",
        key: &["id"],
    },
    Table {
        name: "rules",
        columns: "id, version",
        key: &["id"],
    },
    Table {
        name: "nodes",
        columns: "node, disk_id, address, updated_slot, created_ms",
        key: &["node"],
    },
    Table {
        name: "watched",
        columns: "node, silent_slot",
        key: &["node"],
    },
    Table {
        name: "accounts",
        columns: "id, name, name_folded, role, user_seq, password, password_slot, profile, \
                  deactivated_slot, created_slot, created_ms",
        key: &["id"],
    },
    Table {
        name: "searched_names",
        columns: "user, folded",
        key: &["user"],
    },
    Table {
        name: "former_names",
        columns: "user, until, name",
        key: &["user", "until"],
    },
    Table {
        name: "last_activity",
        columns: "user, active_ms",
        key: &["user"],
    },
    Table {
        name: "sessions",
        columns: "token_hash, user, device, created_slot, created_ms",
        key: &["token_hash"],
    },
    Table {
        name: "tokens",
        columns: "token_hash, scope, until_ms",
        key: &["token_hash"],
    },
    Table {
        name: "token_uses",
        columns: "token_hash, used_ms",
        key: &["token_hash"],
    },
    Table {
        name: "token_parents",
        columns: "token_hash, parent",
        key: &["token_hash"],
    },
    Table {
        name: "session_terms",
        columns: "token_hash, created_ms, active_ms, confirmed_ms, strength",
        key: &["token_hash"],
    },
    Table {
        name: "second_factors",
        columns: "user, factors",
        key: &["user"],
    },
    Table {
        name: "used_nonces",
        columns: "hash, until_ms",
        key: &["hash"],
    },
    Table {
        name: "tickets",
        columns: "user, hashes",
        key: &["user"],
    },
    Table {
        name: "account_addresses",
        columns: "user, address, language",
        key: &["user"],
    },
    Table {
        name: "password_links",
        columns: "secret_hash, user, origin, created_by, until_ms",
        key: &["secret_hash"],
    },
    Table {
        name: "providers",
        columns: "id, provider",
        key: &["id"],
    },
    Table {
        name: "identities",
        columns: "provider, subject, user, address, absent",
        key: &["provider", "subject"],
    },
    Table {
        name: "identity_states",
        columns: "provider, user, rejected, reported_name, assigned_name, refresh_token",
        key: &["provider", "user"],
    },
    Table {
        name: "confirmations",
        columns: "user, provider, until_ms, granted",
        key: &["user", "provider"],
    },
    Table {
        name: "provider_sessions",
        columns: "token_hash, provider, sid_hash",
        key: &["token_hash"],
    },
    Table {
        name: "settings",
        columns: "id, settings",
        key: &["id"],
    },
    Table {
        name: "invitations",
        columns: "id, secret_hash, created_by, created_ms, uses_left, role, room",
        key: &["id"],
    },
    Table {
        name: "invitation_terms",
        columns: "invitation, until_ms, unlimited, revoked",
        key: &["invitation"],
    },
    Table {
        name: "invitation_addresses",
        columns: "invitation, address, language",
        key: &["invitation"],
    },
    Table {
        name: "invitation_parents",
        columns: "parent, invitation",
        key: &["parent", "invitation"],
    },
    Table {
        name: "user_groups",
        columns: "id, name, name_folded, description",
        key: &["id"],
    },
    Table {
        name: "group_members",
        columns: "user_group, user",
        key: &["user_group", "user"],
    },
    Table {
        name: "message_calls",
        columns: "room, seq, calls",
        key: &["room", "seq"],
    },
    Table {
        name: "rooms",
        columns: "id, name, name_folded, kind, topic, archived, created_by, created_slot, \
                  created_ms, head, messages, members",
        key: &["id"],
    },
    Table {
        name: "room_controls",
        columns: "room, controls",
        key: &["room"],
    },
    Table {
        name: "followed_groups",
        columns: "room, user_group, outdated, synced",
        key: &["room"],
    },
    Table {
        name: "room_deletions",
        columns: "room",
        key: &["room"],
    },
    Table {
        name: "members",
        columns: "room, user, joined_seq, joined_ms",
        key: &["room", "user"],
    },
    Table {
        name: "read_markers",
        columns: "user, room, seq",
        key: &["user", "room"],
    },
    Table {
        name: "thread_markers",
        columns: "user, room, thread, seq, following, has_news",
        key: &["user", "room", "thread"],
    },
    Table {
        name: "thread_replies",
        columns: "room, seq, thread, author",
        key: &["room", "seq"],
    },
    Table {
        name: "notification_settings",
        columns: "user, room, level, favourite, muted_until_ms",
        key: &["user", "room"],
    },
    Table {
        name: "sidebar_sections",
        columns: "user, sections",
        key: &["user"],
    },
    Table {
        name: "notification_preferences",
        columns: "user, preferences",
        key: &["user"],
    },
    Table {
        name: "notification_keywords",
        columns: "word, user",
        key: &["word", "user"],
    },
    Table {
        name: "push_subscriptions",
        columns: "token_hash, user, endpoint, p256dh, auth",
        key: &["token_hash"],
    },
    Table {
        name: "hooks",
        columns: "user, secret_hash, room, calls_room, created_by, created_ms",
        key: &["user"],
    },
    Table {
        name: "outgoing_hooks",
        columns: "user, url, secret, command, description, room, words, created_by, created_ms, done, \
                  sender, claimed_until_ms",
        key: &["user"],
    },
    Table {
        name: "audit",
        columns: "id, at_ms, author, record",
        key: &["id"],
    },
    Table {
        name: "reminders",
        columns: "id, user, at_ms, text",
        key: &["id"],
    },
    Table {
        name: "reminder_subjects",
        columns: "reminder, room, seq",
        key: &["reminder"],
    },
    Table {
        name: "saved_messages",
        columns: "user, room, seq, place",
        key: &["user", "room", "seq"],
    },
    Table {
        name: "scheduled_messages",
        columns: "place, user, cid, due_ms, token_hash, message",
        key: &["place"],
    },
    Table {
        name: "service_accounts",
        columns: "purpose, user",
        key: &["purpose"],
    },
    Table {
        name: "mail_addresses",
        columns: "user, address, language, sent_ms, mailed_ms",
        key: &["user"],
    },
    Table {
        name: "jobs",
        columns: "id, jobs",
        key: &["id"],
    },
    Table {
        name: "push",
        columns: "id, private_key, done, claimed, sender, claimed_ms",
        key: &["id"],
    },
    Table {
        name: "events",
        columns: "eid, room, seq, kind, author, ts, reply_to, deleted, event, crc",
        key: &["eid"],
    },
    Table {
        name: "message_states",
        columns: "room, seq, rev, edit_seq, pinned_seq, replies, last_reply",
        key: &["room", "seq"],
    },
    Table {
        name: "reactions",
        columns: "room, seq, emoji, user, added_seq",
        key: &["room", "seq", "emoji", "user"],
    },
    Table {
        name: "mentions",
        columns: "user, room, seq, thread",
        key: &["user", "room", "seq"],
    },
    Table {
        name: "removed_messages",
        columns: "room, seq, user",
        key: &["room", "seq"],
    },
    Table {
        name: "texts_to_forget",
        columns: "room, seq, after",
        key: &["room", "seq"],
    },
    Table {
        name: "discarded_texts",
        columns: "slot, at_ms",
        key: &["slot"],
    },
    Table {
        name: "user_events",
        columns: "eid, user, user_seq, event, crc",
        key: &["eid"],
    },
    Table {
        name: "latest_user_events",
        columns: "user, kind, room, eid",
        key: &["user", "kind", "room"],
    },
    Table {
        name: "dedupe",
        columns: "cid, author, kind, place, number",
        key: &["cid", "author"],
    },
    Table {
        name: "recent_answers",
        columns: "author, place, cid",
        key: &["author", "place"],
    },
    Table {
        name: "files",
        columns: "id, owner, name, size, received, chunks, media_type, width, height, blurhash, created_ms, \
                  room, seq",
        key: &["id"],
    },
    Table {
        name: "file_chunks",
        columns: "file, start, size, sha256",
        key: &["file", "start"],
    },
    Table {
        name: "emoji",
        columns: "name, file, created_by, created_ms",
        key: &["name"],
    },
    Table {
        name: "link_previews",
        columns: "room, seq, previews",
        key: &["room", "seq"],
    },
    Table {
        name: "polls",
        columns: "room, seq, tally",
        key: &["room", "seq"],
    },
    Table {
        name: "poll_votes",
        columns: "room, seq, choice, user",
        key: &["room", "seq", "choice", "user"],
    },
    Table {
        name: "huddles",
        columns: "room, seq, caller",
        key: &["room"],
    },
    Table {
        name: "link_preview_jobs",
        columns: "room, seq, author, version, slot",
        key: &["room", "seq"],
    },
    Table {
        name: "file_usage",
        columns: "user, bytes",
        key: &["user"],
    },
    Table {
        name: "imported_names",
        columns: "source_key, kind, id, name",
        key: &["source_key"],
    },
    Table {
        name: "imported_entries",
        columns: "room, source_key, seq",
        key: &["room", "source_key"],
    },
    Table {
        name: "imported_runs",
        columns: "room, first_seq, last_seq, last_ms",
        key: &["room", "first_seq"],
    },
    Table {
        name: "room_retention",
        columns: "room, days, hold",
        key: &["room"],
    },
    Table {
        name: "erased_accounts",
        columns: "user, messages, after_room, after_event, held_event, changed_slot, changed_ms",
        key: &["user"],
    },
    Table {
        name: "bots",
        columns: "user, state",
        key: &["user"],
    },
    Table {
        name: "streams",
        columns: "room, seq, stream",
        key: &["room", "seq"],
    },
    Table {
        name: "views",
        columns: "id, bot, user, home, place, external_id, since_ms, view",
        key: &["id"],
    },
    Table {
        name: "mention_blocks",
        columns: "block, room, seq, thread, bits",
        key: &["block", "room", "seq"],
    },
    Table {
        name: "hidden_rooms",
        columns: "user, room",
        key: &["room", "user"],
    },
    Table {
        name: "blocked_accounts",
        columns: "user, blocked",
        key: &["user", "blocked"],
    },
    Table {
        name: "hourly_counts",
        columns: "user, kind, since_ms, count",
        key: &["user", "kind"],
    },
    Table {
        name: "held_accounts",
        columns: "user, since_ms",
        key: &["user"],
    },
    Table {
        name: "held_rooms",
        columns: "room, user",
        key: &["room", "user"],
    },
    Table {
        name: "room_purges",
        columns: "user, after_room, held_room",
        key: &["user"],
    },
    Table {
        name: "packed_events",
        columns: "id, events, crc",
        key: &["id"],
    },
    Table {
        name: "packing",
        columns: "id, after_event, examined",
        key: &["id"],
    },
];
