-- state.db: the chat. All of it is a function of the log up to `applied.slot`, the same on every
-- replica, and can be rebuilt from the log or from another replica's snapshot. So
-- `synchronous=NORMAL` is enough: after a power loss the file has an older consistent state, and
-- the log brings it up to date.
--
-- `PRAGMA application_id` marks the file as a Chatterbox state, and `PRAGMA user_version` is its
-- format. The transaction that creates these tables writes both. Every start compares the
-- statements below with those in the file, without comments and extra white space (schema.rs).
--
-- Large tables have keys in the order of the log: an append to the right edge of a B-tree costs
-- 2–3 µs, an insert at a random position 12–23 µs.
--
-- Foreign keys are not declared. Only the state machine writes, after it has read the referenced row, and the
-- check would cost a second lookup per message.

-- How far the log is applied. One row, written by the transaction that contains the effects.
CREATE TABLE applied (
    id            INTEGER PRIMARY KEY CHECK (id = 1),
    slot          INTEGER NOT NULL,
    chain         BLOB    NOT NULL CHECK (length(chain) = 32), -- SHA-256 of the prefix up to `slot`
    timestamp     INTEGER NOT NULL, -- of the entry at `slot`; see `clock`
    configuration BLOB,             -- of the latest `Seal` up to `slot` (paxos::Configuration::encode);
                                    -- NULL before the first one, while the genesis configuration applies
    crc           INTEGER NOT NULL  -- CRC-32 of the four columns before it (checksum.rs)
) STRICT;

-- The rules that apply to commands (rules.rs). At most one row; without it, the first release's rules apply.
CREATE TABLE rules (
    id      INTEGER PRIMARY KEY CHECK (id = 1),
    version INTEGER NOT NULL -- the highest version of a batch in the log, from 11 on
) STRICT;

-- The log's time (model/time.rs). At most one row; without it, all values are 0.
CREATE TABLE clock (
    id             INTEGER PRIMARY KEY CHECK (id = 1),
    offset_ms      INTEGER NOT NULL, -- the time minus `applied.timestamp`
    unconfirmed_ms INTEGER NOT NULL, -- the time minus the confirmed time
    estimate_slot  INTEGER NOT NULL, -- since when the leader has estimated the time; 0: it does not
    estimate_ms    INTEGER NOT NULL  -- the time of that slot
) STRICT;

-- The steps by which a wrong time of the log was corrected (storage/clock.rs).
CREATE TABLE clock_corrections (
    slot         INTEGER PRIMARY KEY, -- the first one with the new time
    first_slot   INTEGER NOT NULL,    -- the first one whose time may be wrong
    from_ms      INTEGER NOT NULL,
    to_ms        INTEGER NOT NULL,
    confirmed_ms INTEGER NOT NULL     -- the confirmed time before a step back; 0 for a step ahead
) STRICT;

-- The events of a room after which the log's time went back (import_runs.rs).
CREATE TABLE time_breaks (
    room INTEGER NOT NULL,
    seq  INTEGER NOT NULL,
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

-- The restores that this state has gone through (restores.rs).
CREATE TABLE restores (
    slot     INTEGER PRIMARY KEY, -- the first one of the new cluster's range
    from_ms  INTEGER NOT NULL,    -- the time of the restored state
    at_ms    INTEGER NOT NULL,    -- the time of the restore
    first_id INTEGER NOT NULL,    -- of new accounts, rooms, groups, invitations and identity providers
    accounts INTEGER NOT NULL     -- their number in the restored state
) STRICT;

-- Replicas that registered through the log, with one permanent id per disk. The first voters are
-- not here: their ids, 1 to 1023, come from the genesis. Rows are never deleted, so that no id is
-- assigned twice, and a disk that returns years later keeps its id.
CREATE TABLE nodes (
    node         INTEGER PRIMARY KEY, -- the slot of the first registration of this disk
    disk_id      BLOB    NOT NULL UNIQUE CHECK (length(disk_id) = 16),
    address      TEXT    NOT NULL,    -- host:port, as of the latest registration
    updated_slot INTEGER NOT NULL,    -- of the latest registration
    created_ms   INTEGER NOT NULL     -- of the first one
) STRICT;

-- The voters and their reachability as the cluster room last reported them, so that each change is reported
-- once (cluster/events.rs). Empty until the first cluster event.
CREATE TABLE watched (
    node        INTEGER PRIMARY KEY,
    silent_slot INTEGER NOT NULL -- of the event that reported it as unreachable; 0 if it is reachable
) STRICT;

-- Accounts. Never deleted: events refer to them, and `max(id) + 1` is the next id.
CREATE TABLE accounts (
    id               INTEGER PRIMARY KEY, -- 1, 2, 3 … in apply order
    name             TEXT    NOT NULL,    -- as written, trimmed
    name_folded      TEXT    NOT NULL UNIQUE, -- see names.rs
    role             INTEGER NOT NULL,    -- 1 owner, 2 admin, 3 moderator, 4 member, 5 guest, 6 bot
    user_seq         INTEGER NOT NULL,    -- the highest `user_seq` of the person's own events
    password         TEXT    NOT NULL,    -- PHC string of argon2id, made by a gateway; '' for none
    password_slot    INTEGER NOT NULL,    -- the slot that set the password; 0 for none
    profile          BLOB    NOT NULL,    -- `ProfileDetails`, encoded
    deactivated_slot INTEGER NOT NULL,    -- 0: active
    created_slot     INTEGER NOT NULL,
    created_ms       INTEGER NOT NULL
) STRICT;

-- Account names without accents (fold.rs), for resolving mentions. Filled from batch version 11 on.
CREATE TABLE searched_names (
    user   INTEGER PRIMARY KEY,
    folded TEXT    NOT NULL
) STRICT;

CREATE INDEX searched_names_by_text ON searched_names (folded);

-- To check that an owner remains (roles.rs).
CREATE INDEX owners ON accounts (role) WHERE role = 1;

-- To list the guests of a room, whatever its size.
CREATE INDEX guests ON accounts (role) WHERE role = 5;

-- When guests' accounts are deactivated (accounts/guests.rs).
CREATE TABLE guest_ends (
    user     INTEGER PRIMARY KEY,
    until_ms INTEGER NOT NULL
) STRICT;

CREATE INDEX guest_ends_by_time ON guest_ends (until_ms);

-- Earlier names. An event shows the name that its author had at the time: the one with the lowest
-- `until` above the event, or else the one in `accounts`.
CREATE TABLE former_names (
    user  INTEGER NOT NULL,
    until INTEGER NOT NULL, -- an `eid`: events below it show this name
    name  TEXT    NOT NULL,
    PRIMARY KEY (user, until)
) STRICT, WITHOUT ROWID;

-- When each account was last active, to within an hour (administration/last_activity.rs). Filled from
-- batch version 13 on.
CREATE TABLE last_activity (
    user      INTEGER PRIMARY KEY,
    active_ms INTEGER NOT NULL -- by the leader's clock, milliseconds since 1970
) STRICT;

-- Signed-in devices. Only the client knows the token itself.
CREATE TABLE sessions (
    token_hash   BLOB    PRIMARY KEY CHECK (length(token_hash) = 32), -- SHA-256 of the token
    user         INTEGER NOT NULL,
    device       TEXT    NOT NULL, -- its name in the list of sessions; may be empty
    created_slot INTEGER NOT NULL,
    created_ms   INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE INDEX sessions_by_user ON sessions (user);

-- The sessions that are access tokens.
CREATE TABLE tokens (
    token_hash BLOB    PRIMARY KEY CHECK (length(token_hash) = 32), -- as in `sessions`
    scope      INTEGER NOT NULL, -- 1 read, 2 write, 3 all
    until_ms   INTEGER NOT NULL  -- milliseconds since 1970; 0: never
) STRICT, WITHOUT ROWID;

-- When each access token was last used. A token that was never used has no row.
CREATE TABLE token_uses (
    token_hash BLOB    PRIMARY KEY CHECK (length(token_hash) = 32), -- as in `tokens`
    used_ms    INTEGER NOT NULL -- by the leader's clock, milliseconds since 1970
) STRICT, WITHOUT ROWID;

-- Access tokens that another token has created, and that are revoked with it (token_parents.rs). Filled from
-- batch version 12 on.
CREATE TABLE token_parents (
    token_hash BLOB PRIMARY KEY CHECK (length(token_hash) = 32), -- as in `tokens`
    parent     BLOB NOT NULL CHECK (length(parent) = 32)         -- as in `tokens`
) STRICT, WITHOUT ROWID;

CREATE INDEX tokens_by_parent ON token_parents (parent);

-- The age and authentication strength of device sessions (sessions/terms.rs). Times are Unix milliseconds.
-- Filled from batch version 12 on, as are the next six tables.
CREATE TABLE session_terms (
    token_hash   BLOB    PRIMARY KEY CHECK (length(token_hash) = 32), -- as in `sessions`
    created_ms   INTEGER NOT NULL,
    active_ms    INTEGER NOT NULL, -- recorded only while there is an idle limit
    confirmed_ms INTEGER NOT NULL, -- when its user last authenticated; 0: unknown
    strength     INTEGER NOT NULL  -- 0 one factor, 1 two factors, 2 two factors at an identity provider
) STRICT, WITHOUT ROWID;

CREATE INDEX sessions_by_age ON session_terms (created_ms);

CREATE INDEX sessions_by_activity ON session_terms (active_ms);

-- Accounts that have a second factor.
CREATE TABLE second_factors (
    user    INTEGER PRIMARY KEY,
    factors BLOB    NOT NULL -- `Factors`, encoded; the key of an authenticator app is in it
) STRICT;

-- Sign-in challenges that were already used, kept until they expire so that they cannot be replayed.
CREATE TABLE used_nonces (
    hash     BLOB    PRIMARY KEY CHECK (length(hash) = 32),
    until_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE INDEX nonces_by_end ON used_nonces (until_ms);

-- Hashes of the sign-in cookies and links that gateways have issued for an account (sign_in/tickets.rs).
CREATE TABLE tickets (
    user   INTEGER PRIMARY KEY,
    hashes BLOB    NOT NULL -- 32 bytes for each, the newest last
) STRICT;

-- The confirmed email addresses with which accounts sign in.
CREATE TABLE account_addresses (
    user     INTEGER PRIMARY KEY,
    address  TEXT    NOT NULL,
    language TEXT    NOT NULL -- of its emails; '' if unknown
) STRICT;

CREATE INDEX accounts_by_address ON account_addresses (address COLLATE NOCASE);

-- Password reset links. An account's expired links are deleted when it gets a new one.
CREATE TABLE password_links (
    secret_hash BLOB    PRIMARY KEY CHECK (length(secret_hash) = 32), -- SHA-256
    user        INTEGER NOT NULL,
    origin      INTEGER NOT NULL, -- 1 emailed on request, 2 shown to its creator, 3 emailed for an admin
    created_by  INTEGER NOT NULL, -- the admin; 0: an anonymous request or an operator
    until_ms    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE INDEX password_links_by_user ON password_links (user);

CREATE INDEX password_links_by_creator ON password_links (created_by);

-- Identity providers, including LDAP servers. A deleted one keeps an empty row: `max(id) + 1` is the next id.
CREATE TABLE providers (
    id       INTEGER PRIMARY KEY,
    provider BLOB    NOT NULL -- `Provider`, encoded, with its secret
) STRICT;

-- Links accounts to their identities at identity providers.
CREATE TABLE identities (
    provider INTEGER NOT NULL,
    subject  TEXT    NOT NULL, -- the user's permanent id at the provider
    user     INTEGER NOT NULL,
    address  TEXT    NOT NULL, -- the last verified email address from the provider
    absent   INTEGER NOT NULL, -- 1: a sync has deactivated the account
    PRIMARY KEY (provider, subject)
) STRICT, WITHOUT ROWID;

CREATE UNIQUE INDEX identities_by_user ON identities (user, provider);

-- The `IdentityState` of a row in `identities` (sign_in/offboarding.rs). Filled from batch version 13 on,
-- as is the next table.
CREATE TABLE identity_states (
    provider      INTEGER NOT NULL,
    user          INTEGER NOT NULL,
    rejected      INTEGER NOT NULL, -- 0 or 1
    reported_name TEXT    NOT NULL,
    assigned_name TEXT    NOT NULL,
    refresh_token TEXT    NOT NULL, -- a secret; '' for none
    PRIMARY KEY (provider, user)
) STRICT, WITHOUT ROWID;

CREATE INDEX identity_states_by_user ON identity_states (user, rejected);

-- What the provider last confirmed about a row in `identities` (sign_in/confirmations.rs). Filled from
-- batch version 15 on.
CREATE TABLE confirmations (
    user     INTEGER NOT NULL,
    provider INTEGER NOT NULL,
    until_ms INTEGER NOT NULL, -- when the expiry job is due, in Unix milliseconds
    granted  BLOB    NOT NULL, -- `Grants`, encoded: the role and groups that the provider may take away
    PRIMARY KEY (user, provider)
) STRICT, WITHOUT ROWID;

CREATE INDEX confirmations_by_expiry ON confirmations (until_ms);

-- The OpenID Connect provider session from which each of our sessions was started.
CREATE TABLE provider_sessions (
    token_hash BLOB    PRIMARY KEY CHECK (length(token_hash) = 32), -- as in `sessions`
    provider   INTEGER NOT NULL,
    sid_hash   BLOB    NOT NULL CHECK (length(sid_hash) = 32)
) STRICT, WITHOUT ROWID;

CREATE INDEX provider_sessions_by_sid ON provider_sessions (provider, sid_hash);

-- The team's settings. At most one row; without it, the defaults apply.
CREATE TABLE settings (
    id       INTEGER PRIMARY KEY CHECK (id = 1),
    settings BLOB    NOT NULL -- `TeamSettings`, encoded
) STRICT;

-- Invitations to sign up. Never deleted: `max(id) + 1` is the next id.
CREATE TABLE invitations (
    id          INTEGER PRIMARY KEY,
    secret_hash BLOB    NOT NULL UNIQUE CHECK (length(secret_hash) = 32), -- SHA-256
    created_by  INTEGER NOT NULL, -- 0: an operator created this setup link
    created_ms  INTEGER NOT NULL,
    uses_left   INTEGER NOT NULL, -- 0: used up or revoked
    role        INTEGER NOT NULL, -- as in `accounts`
    room        INTEGER NOT NULL  -- 0: none
) STRICT;

CREATE INDEX open_invitations ON invitations (created_by) WHERE uses_left > 0;

-- The expiry and revocation of an invitation. Without a row, all values are 0.
CREATE TABLE invitation_terms (
    invitation INTEGER PRIMARY KEY,
    until_ms   INTEGER NOT NULL, -- by the leader's clock, milliseconds since 1970; 0: never
    unlimited  INTEGER NOT NULL, -- 1: a sign-up does not lower `uses_left`
    revoked    INTEGER NOT NULL  -- 1: `uses_left` is 0 because of a revocation
) STRICT;

-- Invitations whose link was sent only to this email address.
CREATE TABLE invitation_addresses (
    invitation INTEGER PRIMARY KEY,
    address    TEXT NOT NULL,
    language   TEXT NOT NULL
) STRICT;

-- Invitations that an access token has created, and that are revoked with it. Filled from batch version 15 on.
CREATE TABLE invitation_parents (
    parent     BLOB    NOT NULL CHECK (length(parent) = 32), -- as in `tokens`
    invitation INTEGER NOT NULL,
    PRIMARY KEY (parent, invitation)
) STRICT, WITHOUT ROWID;

-- Groups to mention (groups.rs). A deleted one keeps an empty row: `max(id) + 1` is the next id.
CREATE TABLE user_groups (
    id          INTEGER PRIMARY KEY,
    name        TEXT NOT NULL,
    name_folded TEXT UNIQUE, -- as in `accounts`, and distinct from all of those; NULL: deleted
    description TEXT NOT NULL
) STRICT;

CREATE TABLE group_members (
    user_group INTEGER NOT NULL,
    user       INTEGER NOT NULL,
    PRIMARY KEY (user_group, user)
) STRICT, WITHOUT ROWID;

-- Messages that mention several members through `@here` or a group (mentions/audience.rs).
CREATE TABLE message_calls (
    room  INTEGER NOT NULL,
    seq   INTEGER NOT NULL,
    calls BLOB    NOT NULL, -- `StoredCalls`, encoded
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

-- Rooms. A deleted one keeps its row, as accounts do (room_kind.rs). The cluster room has the id
-- 2^32 - 1, and every account is in it without a row in `members` (cluster/events.rs). `head`,
-- `messages` and `members` are stored because most reads need them. They are written once per
-- transaction, not once per message.
CREATE TABLE rooms (
    id           INTEGER PRIMARY KEY, -- 1, 2, 3 …; the shard in the high bits, 0 here
    name         TEXT    NOT NULL,
    name_folded  TEXT    NOT NULL UNIQUE,
    kind         INTEGER NOT NULL,    -- 1 public, 2 private, 3 direct, 4 cluster room
    topic        TEXT    NOT NULL,    -- '' for none
    archived     INTEGER NOT NULL,    -- 0 or 1
    created_by   INTEGER NOT NULL,
    created_slot INTEGER NOT NULL,
    created_ms   INTEGER NOT NULL,
    head         INTEGER NOT NULL,    -- the highest `seq`
    messages     INTEGER NOT NULL,    -- the highest `msg_no`
    members      INTEGER NOT NULL     -- rows in `members`
) STRICT;

-- The names that rooms have given up, so that older `#name` links still work (rooms/former_names.rs).
CREATE TABLE former_room_names (
    name_folded TEXT    NOT NULL,
    room        INTEGER NOT NULL,
    until_ms    INTEGER NOT NULL,
    PRIMARY KEY (name_folded, room)
) STRICT, WITHOUT ROWID;

-- The managers of each room (shared/managers.rs). Filled from batch version 15 on.
CREATE TABLE room_managers (
    room INTEGER NOT NULL,
    user INTEGER NOT NULL,
    PRIMARY KEY (room, user)
) STRICT, WITHOUT ROWID;

-- Who may post in a room (shared/room_controls.rs); without a row, every member.
CREATE TABLE room_controls (
    room     INTEGER PRIMARY KEY,
    controls BLOB    NOT NULL -- `RoomControls`, encoded
) STRICT;

-- Rooms whose members are synced from a group (rooms/group_sync.rs).
CREATE TABLE followed_groups (
    room       INTEGER PRIMARY KEY,
    user_group INTEGER NOT NULL,
    outdated   INTEGER NOT NULL, -- 1: the group may differ from `synced`
    synced     BLOB    NOT NULL  -- `Ids`, encoded: the group's members as last applied to the room
) STRICT;

CREATE INDEX rooms_by_group ON followed_groups (user_group);

CREATE INDEX outdated_rooms ON followed_groups (outdated, room);

-- Deleted rooms that still have members or messages (retention/deleted_rooms.rs).
CREATE TABLE room_deletions (
    room INTEGER PRIMARY KEY
) STRICT;

-- The members of each room.
CREATE TABLE members (
    room       INTEGER NOT NULL,
    user       INTEGER NOT NULL,
    joined_seq INTEGER NOT NULL, -- the `seq` of the latest `joined` event
    joined_ms  INTEGER NOT NULL,
    PRIMARY KEY (room, user)
) STRICT, WITHOUT ROWID;

-- The rooms of a person, read at every connect.
CREATE INDEX members_by_user ON members (user, room);

-- How far each member of a room has read. The unread count follows from it and is never stored.
CREATE TABLE read_markers (
    user INTEGER NOT NULL,
    room INTEGER NOT NULL,
    seq  INTEGER NOT NULL, -- never lower than the `seq` of the person's latest join
    PRIMARY KEY (user, room)
) STRICT, WITHOUT ROWID;

-- Which members follow a thread, and how far they have read it (features/threads/commands.rs). Filled from
-- batch version 12 on.
CREATE TABLE thread_markers (
    user      INTEGER NOT NULL,
    room      INTEGER NOT NULL,
    thread    INTEGER NOT NULL, -- the `seq` of the message that began it
    seq       INTEGER NOT NULL, -- replies up to this one are read
    following INTEGER NOT NULL, -- 0 or 1
    has_news  INTEGER NOT NULL, -- 1: followed, and another user has replied after `seq`
    PRIMARY KEY (user, room, thread)
) STRICT, WITHOUT ROWID;

CREATE INDEX followers_by_thread ON thread_markers (room, thread, user) WHERE following = 1;

-- Read at every connect, which must not visit every thread that the user has ever followed.
CREATE INDEX threads_with_news ON thread_markers (user, room, thread) WHERE has_news = 1;

-- Replies that appear only in their thread, so that the thread's read marker covers them and not the room's.
-- Deleted replies are removed. Filled from batch version 12 on.
CREATE TABLE thread_replies (
    room   INTEGER NOT NULL,
    seq    INTEGER NOT NULL,
    thread INTEGER NOT NULL,
    author INTEGER NOT NULL,
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

CREATE INDEX replies_by_thread ON thread_replies (room, thread, seq, author);

-- A user's notification settings for a room; without a row, the defaults.
CREATE TABLE notification_settings (
    user      INTEGER NOT NULL,
    room      INTEGER NOT NULL,
    level     INTEGER NOT NULL, -- 0 mentions, 1 all, 2 nothing
    favourite INTEGER NOT NULL, -- 0 or 1
    muted_until_ms INTEGER NOT NULL, -- milliseconds since 1970; 0: not muted
    PRIMARY KEY (user, room)
) STRICT, WITHOUT ROWID;

-- The users who want a notification for every message of a room.
CREATE INDEX people_notified_of_all ON notification_settings (room, user) WHERE level = 1;

-- Each user's own sidebar sections (rooms/sections.rs). Filled from batch version 13 on.
CREATE TABLE sidebar_sections (
    user     INTEGER PRIMARY KEY,
    sections BLOB    NOT NULL -- `SetSections`, encoded
) STRICT;

-- A person's preferences for all notifications; without a row, the defaults.
CREATE TABLE notification_preferences (
    user        INTEGER PRIMARY KEY,
    preferences BLOB    NOT NULL -- `NotificationPreferences`, encoded
) STRICT;

-- The first word of each notification keyword, so that a message's words can be looked up directly.
CREATE TABLE notification_keywords (
    word TEXT    NOT NULL, -- folded (fold.rs); '' for a keyword of emoji alone
    user INTEGER NOT NULL,
    PRIMARY KEY (word, user)
) STRICT, WITHOUT ROWID;

CREATE INDEX notification_keywords_by_user ON notification_keywords (user);

-- Browsers that receive push notifications while the web app is closed. From batch version 13 on, a row is
-- deleted with its session.
CREATE TABLE push_subscriptions (
    token_hash BLOB    PRIMARY KEY CHECK (length(token_hash) = 32), -- of the session
    user       INTEGER NOT NULL,
    endpoint   TEXT    NOT NULL, -- a secret: anyone who knows it can send
    p256dh     BLOB    NOT NULL, -- the browser's public key
    auth       BLOB    NOT NULL  -- and its secret
) STRICT, WITHOUT ROWID;

CREATE INDEX push_subscriptions_by_user ON push_subscriptions (user);

-- Incoming webhooks: URLs at which integrations post messages, each as its own bot.
CREATE TABLE hooks (
    user        INTEGER PRIMARY KEY, -- the bot
    secret_hash BLOB    NOT NULL UNIQUE CHECK (length(secret_hash) = 32), -- SHA-256
    room        INTEGER NOT NULL,
    calls_room  INTEGER NOT NULL, -- 1: its messages may notify the whole room
    created_by  INTEGER NOT NULL,
    created_ms  INTEGER NOT NULL
) STRICT;

-- Slash commands and outgoing webhooks, which send requests to external services.
CREATE TABLE outgoing_hooks (
    user             INTEGER PRIMARY KEY, -- the bot that posts the answers
    url              TEXT    NOT NULL,
    secret           TEXT    NOT NULL, -- signs the requests
    command          TEXT    NOT NULL, -- the slash command; '' for a webhook
    description      TEXT    NOT NULL, -- of the command
    room             INTEGER NOT NULL, -- whose messages trigger the webhook; 0 for a command
    words            TEXT    NOT NULL, -- trigger words, one per line; '' for all messages
    created_by       INTEGER NOT NULL,
    created_ms       INTEGER NOT NULL,
    done             INTEGER NOT NULL, -- messages up to this `seq` are sent or given up
    sender           BLOB    NOT NULL, -- the id of the gateway's process that sends the next ones
    claimed_until_ms INTEGER NOT NULL  -- by the leader's clock, milliseconds since 1970
) STRICT;

-- Changes to accounts, rights and integrations (audit.rs).
CREATE TABLE audit (
    id     INTEGER PRIMARY KEY, -- `slot << 16 | n`, with the command's position n in the batch,
                                -- plus a multiple of 1024 for each revoked token
    at_ms  INTEGER NOT NULL,    -- milliseconds since 1970
    author INTEGER NOT NULL,
    record BLOB    NOT NULL     -- `AuditRecord`, encoded
) STRICT;

-- Reminders that are not sent yet (reminders.rs).
CREATE TABLE reminders (
    id    INTEGER PRIMARY KEY, -- an `eid`
    user  INTEGER NOT NULL,
    at_ms INTEGER NOT NULL,    -- milliseconds since 1970
    text  TEXT    NOT NULL
) STRICT;

CREATE INDEX reminders_by_time ON reminders (at_ms);

CREATE INDEX reminders_by_user ON reminders (user, at_ms);

-- The messages that pending reminders refer to.
CREATE TABLE reminder_subjects (
    reminder INTEGER PRIMARY KEY, -- as `id` in `reminders`
    room     INTEGER NOT NULL,
    seq      INTEGER NOT NULL
) STRICT;

-- The messages that each user has saved, also those that the user cannot read any more (saved.rs).
CREATE TABLE saved_messages (
    user  INTEGER NOT NULL,
    room  INTEGER NOT NULL,
    seq   INTEGER NOT NULL,
    place INTEGER NOT NULL, -- `slot << 16 | n` of the command that saved it
    PRIMARY KEY (user, room, seq)
) STRICT, WITHOUT ROWID;

-- Scheduled messages that are pending or could not be sent (scheduled.rs).
CREATE TABLE scheduled_messages (
    place      INTEGER PRIMARY KEY, -- `slot << 16 | n` of the command that scheduled it
    user       INTEGER NOT NULL,
    cid        BLOB    NOT NULL, -- of that command; the id that clients know
    due_ms     INTEGER,          -- milliseconds since 1970; NULL: it has failed
    token_hash BLOB    NOT NULL, -- as in `tokens`, if a token wrote it last; else empty
    message    BLOB    NOT NULL  -- `ScheduledMessage`, encoded
) STRICT;

CREATE UNIQUE INDEX scheduled_by_user ON scheduled_messages (user, cid);

CREATE INDEX scheduled_by_time ON scheduled_messages (due_ms) WHERE due_ms IS NOT NULL;

-- Built-in bots, created when they are first needed.
CREATE TABLE service_accounts (
    purpose INTEGER PRIMARY KEY, -- 1: sends reminders
    user    INTEGER NOT NULL
) STRICT;

-- The users who get emails about unread messages.
CREATE TABLE mail_addresses (
    user      INTEGER PRIMARY KEY,
    address   TEXT    NOT NULL,
    language  TEXT    NOT NULL,
    sent_ms   INTEGER NOT NULL, -- emails have covered messages up to this time; ms since 1970
    mailed_ms INTEGER NOT NULL  -- when the last email was sent, by the leader's clock; 0: unknown
) STRICT;

-- The lease for jobs, and their results (jobs.rs). One row after the first lease.
CREATE TABLE jobs (
    id   INTEGER PRIMARY KEY CHECK (id = 1),
    jobs BLOB    NOT NULL -- `Jobs`, encoded
) STRICT;

-- The push key, and how far push notifications are sent (notifications.rs). One row after the first
-- subscription.
CREATE TABLE push (
    id          INTEGER PRIMARY KEY CHECK (id = 1),
    private_key BLOB    NOT NULL, -- identifies the cluster to push services, PKCS #8
    done        INTEGER NOT NULL, -- notifications up to this `eid` are sent
    claimed     INTEGER NOT NULL, -- `sender` has claimed the notifications up to this `eid`
    sender      BLOB    NOT NULL, -- the id of a gateway's process
    claimed_ms  INTEGER NOT NULL  -- by the leader's clock, milliseconds since 1970
) STRICT;

-- The durable events of all rooms, in the order in which they were applied. `eid` is
-- `slot << 16 | n`, n counting the effects of a slot over both event tables: a range of slots is a
-- range of the primary key, and merging the two tables by `eid` gives the original order.
--
-- An event is stored as protobuf. Only fields that queries search have their own columns, so a new field
-- needs no schema change. Events of the cluster room have the author 0.
CREATE TABLE events (
    eid      INTEGER PRIMARY KEY,
    room     INTEGER NOT NULL,
    seq      INTEGER NOT NULL, -- 1, 2, 3 … per room, without a gap (claim C1)
    kind     INTEGER NOT NULL, -- 1 message, 2 created, 3 joined, 4 left … (event_kind.rs)
    author   INTEGER NOT NULL,
    ts       INTEGER NOT NULL, -- leader's clock, milliseconds since 1970
    reply_to INTEGER,          -- `seq` of the message that it answers or changes; NULL for none
    deleted  INTEGER NOT NULL, -- 1: a deleted message, without its text
    event    BLOB    NOT NULL, -- `RoomEvent.kind`, encoded without mentions (event_rows.rs)
    crc      INTEGER NOT NULL  -- CRC-32 of all columns before it (checksum.rs)
) STRICT;

-- History by room. One append per room and event.
CREATE UNIQUE INDEX events_by_room ON events (room, seq);

-- Replies to a message, and its changes.
CREATE INDEX events_by_target ON events (room, reply_to, kind, seq) WHERE reply_to IS NOT NULL;

-- Messages that are not deleted, with everything that the unread count needs (read_markers.rs).
CREATE INDEX messages_by_room ON events (room, seq, author) WHERE kind = 1 AND deleted = 0;

-- The topics and the names of a room, for exports (transfer/selection.rs, transfer/notes.rs).
CREATE INDEX topics_by_room ON events (room, seq, author) WHERE kind = 41;

CREATE INDEX renames_by_room ON events (room, seq) WHERE kind = 40;

-- Who replied to a message (threads.rs).
CREATE INDEX replies_by_author ON events (room, reply_to, author)
    WHERE kind = 1 AND reply_to IS NOT NULL;

-- Readers subtract these from `message_states.replies`.
CREATE INDEX deleted_replies ON events (room, reply_to, seq)
    WHERE kind = 1 AND deleted = 1 AND reply_to IS NOT NULL;

-- The combined result of all changes to a message. A message that never changed has no row.
CREATE TABLE message_states (
    room       INTEGER NOT NULL,
    seq        INTEGER NOT NULL, -- the message
    rev        INTEGER NOT NULL, -- the `seq` of the latest event that concerns it
    edit_seq   INTEGER,          -- the `seq` of the edit whose text it has; NULL for none
    pinned_seq INTEGER,          -- the `seq` of the pin; NULL when it is not pinned
    replies    INTEGER NOT NULL, -- messages that answer it, deleted ones included
    last_reply INTEGER,          -- the `seq` of the latest one; NULL for none
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

CREATE INDEX pins_by_room ON message_states (room, pinned_seq) WHERE pinned_seq IS NOT NULL;

-- The threads of a room, by their latest reply.
CREATE INDEX threads_by_room ON message_states (room, last_reply) WHERE last_reply IS NOT NULL;

CREATE TABLE reactions (
    room      INTEGER NOT NULL,
    seq       INTEGER NOT NULL, -- the message
    emoji     TEXT    NOT NULL,
    user      INTEGER NOT NULL,
    added_seq INTEGER NOT NULL, -- the `seq` of its event
    PRIMARY KEY (room, seq, emoji, user)
) STRICT, WITHOUT ROWID;

-- The mentions in the newest text of each message.
CREATE TABLE mentions (
    user   INTEGER NOT NULL, -- 0: the whole room
    room   INTEGER NOT NULL,
    seq    INTEGER NOT NULL,
    thread INTEGER NOT NULL, -- the message that it answers; its own `seq` if it is no reply
    PRIMARY KEY (user, room, seq)
) STRICT, WITHOUT ROWID;

CREATE INDEX mentions_by_message ON mentions (room, seq, user);

CREATE INDEX mentions_by_thread ON mentions (user, room, thread);

-- Messages that a moderator removed. They are deleted, too.
CREATE TABLE removed_messages (
    room INTEGER NOT NULL,
    seq  INTEGER NOT NULL,
    user INTEGER NOT NULL, -- the moderator
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

-- Deleted messages whose edits and reactions are not erased yet. erasure.rs erases them in batches; until
-- then no read returns their text.
CREATE TABLE texts_to_forget (
    room  INTEGER NOT NULL,
    seq   INTEGER NOT NULL, -- the message
    after INTEGER NOT NULL, -- the `seq` of the last edit whose text is gone; 0 at first
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

-- Recent slots that deleted a text without an event, such as a scheduled message. Replicas wipe their
-- logs up to these slots (features/messages/deletions.rs).
CREATE TABLE discarded_texts (
    slot  INTEGER PRIMARY KEY,
    at_ms INTEGER NOT NULL
) STRICT;

-- Each user's own durable events. Of some kinds only the latest event is stored
-- (`latest_user_events`).
CREATE TABLE user_events (
    eid      INTEGER PRIMARY KEY, -- as in `events`, from the same counter
    user     INTEGER NOT NULL,
    user_seq INTEGER NOT NULL, -- 1, 2, 3 … per user, without a gap
    event    BLOB    NOT NULL, -- `UserEvent.kind`, encoded (event_rows.rs)
    crc      INTEGER NOT NULL  -- CRC-32 of all columns before it (checksum.rs)
) STRICT;

CREATE UNIQUE INDEX user_events_by_user ON user_events (user, user_seq);

-- The latest user event of each kind that describes a current state. The next event of that kind replaces it
-- (events.rs).
CREATE TABLE latest_user_events (
    user INTEGER NOT NULL,
    kind INTEGER NOT NULL, -- event_kind.rs
    room INTEGER NOT NULL, -- 0 for a kind without a room; for a thread, room and thread in one number
    eid  INTEGER NOT NULL,
    PRIMARY KEY (user, kind, room)
) STRICT, WITHOUT ROWID;

-- The first answer to every command, even an error, so that `(author, cid)` takes effect once (claim C2;
-- dedupe.rs). `cid` comes first because a UUIDv7 begins with the time, so the table grows at its right edge.
-- Answers are numbers instead of encoded messages, so that the wording of an error is not part of the state.
CREATE TABLE dedupe (
    cid    BLOB    NOT NULL CHECK (length(cid) = 16),
    author INTEGER NOT NULL, -- 0 for a sign-up
    kind   INTEGER NOT NULL, -- 1 message posted, 2 account created, 3 done, 4 room changed,
                             -- 5 refusal, 40 invitation created,
                             -- 41 file created, 90 group created,
                             -- 7 message posted and since packed
    place  INTEGER NOT NULL, -- message posted: the `eid` of its event; packed: its `seq`; else the slot
    number INTEGER,          -- the id of the account, room, invitation, file or group;
                             -- packed: its room; refusal: its number (refusal.rs); else NULL
    PRIMARY KEY (cid, author)
) STRICT, WITHOUT ROWID;

-- The answers in `dedupe` that are deleted once their author has enough later ones (dedupe.rs).
CREATE TABLE recent_answers (
    author INTEGER NOT NULL,
    place  INTEGER NOT NULL, -- `slot << 16 | n`, with the command's position n in the batch
    cid    BLOB    NOT NULL,
    PRIMARY KEY (author, place)
) STRICT, WITHOUT ROWID;

-- Files, from the start of their upload until they are deleted. The `files` crate stores their content
-- outside the state.
CREATE TABLE files (
    id         INTEGER PRIMARY KEY, -- `slot << 16 | n`, with the command's position n in the batch
    owner      INTEGER NOT NULL,
    name       TEXT    NOT NULL,
    size       INTEGER NOT NULL,
    received   INTEGER NOT NULL,    -- bytes in `file_chunks`; equals `size` when it is complete
    chunks     INTEGER NOT NULL,    -- rows in `file_chunks`
    media_type TEXT    NOT NULL,
    width      INTEGER NOT NULL,    -- in pixels; 0: unknown
    height     INTEGER NOT NULL,
    blurhash   TEXT    NOT NULL,    -- a placeholder for the image; '' for none
    created_ms INTEGER NOT NULL,
    room       INTEGER NOT NULL,    -- of its message; 0: not sent yet; below 0: see files/rows.rs
    seq        INTEGER NOT NULL
) STRICT;

CREATE INDEX files_by_message ON files (room, seq) WHERE room > 0;

-- To limit the uploads of an account, and to delete old ones.
CREATE INDEX uploads_by_owner ON files (owner) WHERE room = 0;
CREATE INDEX uploads_by_time ON files (created_ms) WHERE room = 0;

-- The content of each file, as the hashes of its chunks.
CREATE TABLE file_chunks (
    file   INTEGER NOT NULL,
    start  INTEGER NOT NULL, -- position in the file
    size   INTEGER NOT NULL,
    sha256 BLOB    NOT NULL CHECK (length(sha256) = 32),
    PRIMARY KEY (file, start)
) STRICT, WITHOUT ROWID;

-- Custom emoji (emoji.rs).
CREATE TABLE emoji (
    name       TEXT    PRIMARY KEY, -- without colons
    file       INTEGER NOT NULL,
    created_by INTEGER NOT NULL,
    created_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- The previews of the links in a message (link_previews.rs).
CREATE TABLE link_previews (
    room     INTEGER NOT NULL,
    seq      INTEGER NOT NULL, -- the message
    previews BLOB    NOT NULL, -- `LinkPreviews`, encoded
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

-- The result of each poll that is not deleted (features/polls). The poll's definition is in its message.
CREATE TABLE polls (
    room  INTEGER NOT NULL,
    seq   INTEGER NOT NULL, -- the message
    tally BLOB    NOT NULL, -- `PollTally`, encoded
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

-- One row for each choice of each voter. Anonymous polls need the user too, so that nobody votes twice.
CREATE TABLE poll_votes (
    room   INTEGER NOT NULL,
    seq    INTEGER NOT NULL, -- the message
    choice INTEGER NOT NULL, -- the index of an option
    user   INTEGER NOT NULL,
    PRIMARY KEY (room, seq, choice, user)
) STRICT, WITHOUT ROWID;

-- The running huddles (features/huddles).
CREATE TABLE huddles (
    room   INTEGER PRIMARY KEY,
    seq    INTEGER NOT NULL, -- the message
    caller INTEGER NOT NULL  -- its author until someone else joins, then 0
) STRICT;

-- Messages whose links a gateway has yet to fetch.
CREATE TABLE link_preview_jobs (
    room    INTEGER NOT NULL,
    seq     INTEGER NOT NULL, -- the message
    author  INTEGER NOT NULL,
    version INTEGER NOT NULL, -- the `seq` of the event with its text
    slot    INTEGER NOT NULL, -- of that event
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

-- The size of all files of an account, uploads included.
CREATE TABLE file_usage (
    user  INTEGER PRIMARY KEY, -- 0: all accounts together
    bytes INTEGER NOT NULL
) STRICT;

-- The users, rooms and images that imports have created or matched (features/transfer/commands.rs).
CREATE TABLE imported_names (
    source_key TEXT    PRIMARY KEY,
    kind       INTEGER NOT NULL, -- 1 a new account, 2 one that existed, 3 a room, 4 an image,
                                 -- 5 a marker (`id` is its value)
    id         INTEGER NOT NULL,
    name       TEXT    NOT NULL  -- at the time of the import, or of a later erasure
) STRICT, WITHOUT ROWID;

CREATE INDEX imported_names_by_id ON imported_names (kind, id);

-- The entries that imports have added to each room. A key begins with the entry's time, so new rows are
-- appended after the room's existing ones.
CREATE TABLE imported_entries (
    room       INTEGER NOT NULL,
    source_key BLOB    NOT NULL CHECK (length(source_key) = 16),
    seq        INTEGER NOT NULL, -- of its event; 0: it has changed nothing
    PRIMARY KEY (room, source_key)
) STRICT, WITHOUT ROWID;

-- Consecutive imported events whose messages are in chronological order (import_runs.rs).
CREATE TABLE imported_runs (
    room      INTEGER NOT NULL,
    first_seq INTEGER NOT NULL,
    last_seq  INTEGER NOT NULL,
    last_ms   INTEGER NOT NULL, -- the time of its last message
    PRIMARY KEY (room, first_seq)
) STRICT, WITHOUT ROWID;

-- Rooms with their own retention policy or a legal hold (retention.rs).
CREATE TABLE room_retention (
    room INTEGER PRIMARY KEY,
    days INTEGER NOT NULL, -- 0: use the team's policy
    hold INTEGER NOT NULL  -- 2: on legal hold; 1: on a hold from before batch version 15, which also stops expiry
) STRICT;

-- Erased accounts, and the progress of removing their data (erased_accounts.rs).
CREATE TABLE erased_accounts (
    user         INTEGER PRIMARY KEY,
    messages     INTEGER NOT NULL, -- 1: its messages are deleted, too
    after_room   INTEGER,          -- its direct rooms up to this one are renamed; NULL: all are
    after_event  INTEGER,          -- the events up to this `eid` are examined; NULL: all are
    held_event   INTEGER,          -- the `eid` of its first message that a hold keeps; NULL for none
    changed_slot INTEGER NOT NULL, -- when its name was last removed from a row
    changed_ms   INTEGER NOT NULL
) STRICT;

CREATE INDEX unfinished_erasures ON erased_accounts (user) WHERE after_event IS NOT NULL;

CREATE INDEX erasures_by_change ON erased_accounts (changed_slot);

-- Bots that have opened a socket, were configured or have had a problem reported (bots.rs).
CREATE TABLE bots (
    user  INTEGER PRIMARY KEY,
    state BLOB    NOT NULL -- `BotState`, encoded
) STRICT;

-- Messages that are being written piece by piece (streams.rs).
CREATE TABLE streams (
    room   INTEGER NOT NULL,
    seq    INTEGER NOT NULL, -- the message
    stream BLOB    NOT NULL, -- `Stream`, encoded
    PRIMARY KEY (room, seq)
) STRICT, WITHOUT ROWID;

-- The modals and Home tabs that bots show to users (views.rs).
CREATE TABLE views (
    id          INTEGER PRIMARY KEY,
    bot         INTEGER NOT NULL,
    user        INTEGER NOT NULL,
    home        INTEGER NOT NULL, -- 1: a Home tab; 0: a modal
    place       INTEGER NOT NULL, -- a modal's browser tab, or a Home tab's bot
    external_id TEXT,
    since_ms    INTEGER NOT NULL,
    view        BLOB    NOT NULL  -- `BotView`, encoded
) STRICT;

CREATE INDEX views_by_user ON views (user, home, place);

CREATE INDEX views_by_bot ON views (bot, home, since_ms);

CREATE INDEX views_by_age ON views (home, since_ms);

CREATE UNIQUE INDEX views_by_external_id ON views (bot, external_id);

-- The recipients of a message whose `@here` and groups notify too many members for `mentions`. One row
-- covers 64 account ids (mentions/blocks.rs). Filled from batch version 14 on, as are the tables below.
CREATE TABLE mention_blocks (
    block  INTEGER NOT NULL, -- the account id divided by 64
    room   INTEGER NOT NULL,
    seq    INTEGER NOT NULL,
    thread INTEGER NOT NULL, -- as in `mentions`
    bits   INTEGER NOT NULL, -- bit n: the account `block * 64 + n` is mentioned
    PRIMARY KEY (block, room, seq)
) STRICT, WITHOUT ROWID;

CREATE INDEX mention_blocks_by_message ON mention_blocks (room, seq, block, bits);

CREATE INDEX mention_blocks_by_thread ON mention_blocks (block, room, thread, seq, bits);

-- Direct rooms that a user has hidden until the next message (rooms/hidden.rs).
CREATE TABLE hidden_rooms (
    user INTEGER NOT NULL,
    room INTEGER NOT NULL,
    PRIMARY KEY (room, user)
) STRICT, WITHOUT ROWID;

-- The accounts whose direct messages a user has blocked (shared/blocking.rs).
CREATE TABLE blocked_accounts (
    user    INTEGER NOT NULL,
    blocked INTEGER NOT NULL,
    PRIMARY KEY (user, blocked)
) STRICT, WITHOUT ROWID;

-- How much of its hourly limits each account has used (shared/hourly_limits.rs).
CREATE TABLE hourly_counts (
    user     INTEGER NOT NULL,
    kind     INTEGER NOT NULL, -- 1 rooms created, 2 members added, 3 followers added
    since_ms INTEGER NOT NULL, -- the start of the hour, by the leader's clock
    count    INTEGER NOT NULL,
    PRIMARY KEY (user, kind)
) STRICT, WITHOUT ROWID;

-- Accounts whose conversations are under legal hold.
CREATE TABLE held_accounts (
    user     INTEGER PRIMARY KEY,
    since_ms INTEGER NOT NULL -- by the leader's clock, milliseconds since 1970
) STRICT;

-- The rooms that an account left while it was under legal hold. The hold still covers them.
CREATE TABLE held_rooms (
    room INTEGER NOT NULL,
    user INTEGER NOT NULL,
    PRIMARY KEY (room, user)
) STRICT, WITHOUT ROWID;

CREATE INDEX held_rooms_by_user ON held_rooms (user);

-- Events as they were before they were deleted or replaced under a legal hold (shared/holds.rs). A row with the
-- message 0 has the name of the erased account `seq` instead.
CREATE TABLE hidden_versions (
    id      INTEGER PRIMARY KEY,
    room    INTEGER NOT NULL,
    message INTEGER NOT NULL, -- the message that the event changes, or else its own `seq`
    seq     INTEGER NOT NULL,
    author  INTEGER NOT NULL, -- a hold on this account keeps the row
    ts      INTEGER NOT NULL, -- as in `events`
    event   BLOB    NOT NULL  -- `RoomEvent`, encoded
) STRICT;

CREATE INDEX hidden_by_message ON hidden_versions (room, message, seq);

CREATE INDEX hidden_by_time ON hidden_versions (room, ts, seq) WHERE seq = message;

-- Has a row from the lifting of a hold until all hidden versions are examined (retention/releases.rs).
CREATE TABLE hold_release (
    id    INTEGER PRIMARY KEY CHECK (id = 1),
    after INTEGER NOT NULL -- the versions up to this id are examined
) STRICT;

-- Who deleted a room or erased an account (retention/removals.rs). Filled from batch version 15 on.
CREATE TABLE removals (
    room   INTEGER NOT NULL, -- 0 for an account
    user   INTEGER NOT NULL, -- 0 for a room
    slot   INTEGER NOT NULL,
    author INTEGER NOT NULL,
    at_ms  INTEGER NOT NULL,
    PRIMARY KEY (room, user, slot)
) STRICT, WITHOUT ROWID;

-- Erased accounts whose rooms are still being deleted (retention/purges.rs).
CREATE TABLE room_purges (
    user       INTEGER PRIMARY KEY,
    after_room INTEGER, -- the rooms up to this id are examined; NULL: all are
    held_room  INTEGER  -- the first of its rooms that a hold keeps; NULL for none
) STRICT;

-- The events of expired threads, which have no rows in `events` (packed_events.rs).
CREATE TABLE packed_events (
    id     INTEGER PRIMARY KEY, -- `room << 31 | seq >> 5`
    events BLOB    NOT NULL,    -- `Block`, encoded
    crc    INTEGER NOT NULL     -- CRC-32 of all columns before it (checksum.rs)
) STRICT;

-- How far expired messages are packed (retention/packing.rs). No row before the first step.
CREATE TABLE packing (
    id          INTEGER PRIMARY KEY CHECK (id = 1),
    after_event INTEGER NOT NULL, -- the events up to this `eid` are examined
    examined    INTEGER NOT NULL  -- the next `deleted` event's threads are examined up to this `seq`
) STRICT;

-- Data of which disk damage has destroyed every copy (losses.rs). A lost event has a placeholder in `events`.
CREATE TABLE losses (
    what  TEXT    NOT NULL, -- 'message', 'event', or the name of a table that has lost rows
    room  INTEGER NOT NULL, -- 0 for a table
    seq   INTEGER NOT NULL, -- 0 for a table
    slot  INTEGER NOT NULL, -- the applied slot when the loss was accepted
    at_ms INTEGER NOT NULL, -- the timestamp of that slot
    PRIMARY KEY (what, room, seq)
) STRICT, WITHOUT ROWID;

-- A fingerprint of each other table (fingerprints.rs). It may differ between replicas, so the state hash omits it.
CREATE TABLE fingerprints (
    name  TEXT PRIMARY KEY,
    value ANY  NOT NULL
) STRICT, WITHOUT ROWID;
