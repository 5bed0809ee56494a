//! Versioned rules, which make all replicas change their behaviour at the same slot.
//!
//! All replicas must apply an entry in the same way, even while one of them still runs the previous release.
//! So a change of behaviour takes effect at the first batch with the version that introduced it. A leader
//! writes such a batch once all voters understand it ([`crate::encode_batch_for`]). From that slot on, the
//! new rules apply to every batch, even if a new leader does not yet know the versions of all voters and
//! writes the previous version again.
//!
//! No leader writes a version below [`limits::BATCH_VERSION_PREVIOUS`]. The rules of lower versions remain
//! to replay old archives, and the log in an old data directory.
//!
//! To add a rule, declare a [`Rule`] constant with the next unreleased version, and check [`Rules::has`] in
//! the command. A new field of a command also needs a rule: older replicas skip the field, so all replicas
//! must ignore it until its rule applies.

use crate::limits;

/// A change of behaviour, with the batch version that introduced it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Rule(u32);

impl Rule {
    /// Names, mentions and emoji are compared after Unicode folding (fold.rs).
    pub(crate) const UNICODE_FOLDING: Self = Self(11);
    /// The permissions in policy.rs apply without the first release's exceptions, and an invitation
    /// stops working when its creator loses the right to invite.
    pub(crate) const STRICT_PERMISSIONS: Self = Self(11);
    /// The texts of a deleted message's edits are erased in small batches.
    pub(crate) const GRADUAL_ERASURE: Self = Self(11);
    /// Stored answers and user events are deleted once later ones supersede them.
    pub(crate) const BOUNDED_HISTORY: Self = Self(11);
    pub(crate) const USER_STATUS: Self = Self(11);
    pub(crate) const TEAM_NAME: Self = Self(11);
    pub(crate) const MARK_UNREAD: Self = Self(11);
    pub(crate) const TIMED_MUTE: Self = Self(11);
    pub(crate) const PICTURE_PLACEHOLDERS: Self = Self(11);
    /// A bot chooses its name and icon for each message, and whether its `@room` notifies the members.
    pub(crate) const BOT_MESSAGES: Self = Self(11);
    pub(crate) const AUDIT_LOG: Self = Self(11);

    /// The cluster room reports skipped steps, and failed checks that a majority of replicas shares.
    pub(crate) const BUG_EVENTS: Self = Self(12);
    /// An integration's account keeps its role, and cannot get a password or a session.
    pub(crate) const PROGRAM_ACCOUNTS: Self = Self(12);
    /// A thread has followers and read markers, and a reply can also go to the room.
    pub(crate) const THREAD_MARKERS: Self = Self(12);
    /// A change of notification preferences emits a user event.
    pub(crate) const PREFERENCE_EVENTS: Self = Self(12);
    /// A keyword may consist of emoji alone.
    pub(crate) const EMOJI_KEYWORDS: Self = Self(12);
    /// An edit may remove the text of a message with files.
    pub(crate) const EMPTY_CAPTIONS: Self = Self(12);
    /// A token is revoked together with the token that created it.
    pub(crate) const TOKEN_PARENTS: Self = Self(12);
    /// A webhook never receives the messages posted while it was suspended, and a deactivated bot
    /// frees its slash command.
    pub(crate) const SUSPENDED_HOOKS: Self = Self(12);
    /// A webhook whose bot cannot be deactivated is not deleted.
    pub(crate) const ATOMIC_HOOK_DELETION: Self = Self(12);
    /// An edit does not let a bot notify the whole room.
    pub(crate) const NO_ROOM_CALL_BY_EDIT: Self = Self(12);
    /// A new email address invalidates earlier confirmation links, and a password reset removes the address.
    pub(crate) const MAIL_ADDRESS_REVOCATION: Self = Self(12);
    /// The time of the last email is stored separately from the time of the newest message in it.
    pub(crate) const MAIL_TIMES: Self = Self(12);
    /// A reminder for a time beyond `i64::MAX` is never due.
    pub(crate) const FAR_REMINDERS: Self = Self(12);
    /// A change to a user's reminders, saved messages or scheduled messages emits a user event.
    pub(crate) const LATER: Self = Self(12);
    /// A profile has a title, pronouns and a time zone.
    pub(crate) const PERSON_DETAILS: Self = Self(12);
    /// `@channel`, `@all`, `@everyone`, `@here` and the names of groups mention several members.
    pub(crate) const TEAM_MENTIONS: Self = Self(12);
    /// Revoking an invitation is recorded, and a failed sign-up is told why its invitation is invalid.
    pub(crate) const INVITATION_STATES: Self = Self(12);
    /// A reaction, and the icon of a bot's message, can be a custom emoji.
    pub(crate) const CUSTOM_EMOJI: Self = Self(12);
    /// Sessions can expire, and accounts can have second factors and an email address for signing in.
    pub(crate) const SIGN_IN: Self = Self(12);
    /// A bot's messages and edits can have layout blocks.
    pub(crate) const BLOCKS: Self = Self(12);

    /// Revoked access is deleted from the state, so that no later change restores it.
    pub(crate) const RECORDED_REVOCATION: Self = Self(13);
    /// An identity provider controls the names, email addresses and access of linked accounts.
    pub(crate) const MANAGED_IDENTITIES: Self = Self(13);
    /// The time of each account's last activity is stored.
    pub(crate) const LAST_ACTIVITY: Self = Self(13);
    /// Deleting a text also removes the data that refers to it.
    pub(crate) const COMPLETE_DELETION: Self = Self(13);
    /// An import grants no more access than its source did, and restores nothing that was deleted.
    pub(crate) const IMPORT_ACCESS: Self = Self(13);
    /// An import can correct the texts of an earlier one.
    pub(crate) const IMPORT_CORRECTIONS: Self = Self(13);
    /// An imported bot can get a token.
    pub(crate) const IMPORTED_BOT_TOKENS: Self = Self(13);
    /// A team can let its members read public rooms without joining them.
    pub(crate) const READABLE_PUBLIC_ROOMS: Self = Self(13);
    /// A bot can have a Home tab and shortcuts.
    pub(crate) const BOT_VIEWS: Self = Self(13);
    /// A mention resolves only to the user whom its author meant and may see.
    pub(crate) const EXACT_NAMES: Self = Self(13);
    /// A bot's scheduled message can have blocks.
    pub(crate) const SCHEDULED_BLOCKS: Self = Self(13);
    /// An admin can set another user's status.
    pub(crate) const STATUS_BY_ADMIN: Self = Self(13);
    /// A direct room can have a single member.
    pub(crate) const NOTES_TO_SELF: Self = Self(13);
    /// `@here` also selects the online members when more than 1,000 users are online, or 500 in the room.
    pub(crate) const HERE_IN_LARGE_TEAMS: Self = Self(13);
    /// Delayed push notifications are stored for the next gateway that runs the background jobs.
    pub(crate) const DELAYED_PUSHES: Self = Self(13);

    /// The cluster room reports outages.
    pub(crate) const OUTAGE_EVENTS: Self = Self(14);
    /// A backup or test restore is dated by its sender's clock if the log's time is ahead of it.
    pub(crate) const BACKUP_CLOCK: Self = Self(14);
    /// `@here` and groups mention exactly their members, however many they are.
    pub(crate) const EXACT_AUDIENCES: Self = Self(14);
    /// Creating rooms and adding members have hourly limits.
    pub(crate) const HOURLY_LIMITS: Self = Self(14);
    /// One member cannot use up the team's custom emoji.
    pub(crate) const EMOJI_PER_PERSON: Self = Self(14);
    /// An owner can place a legal hold on any room, or on all conversations of a user.
    pub(crate) const LEGAL_HOLDS: Self = Self(14);
    /// Erasing an account can delete the rooms that it created, and deletes its topics along with its
    /// messages. One step can process several deleted rooms.
    pub(crate) const ROOM_PURGES: Self = Self(14);
    /// An identity provider sync records whether the provider sends groups when it refreshes a
    /// token, and which accounts the sync could not check. A sync that awaits approval lists the
    /// access it would remove, and sign-ins do not remove that access in the meantime.
    pub(crate) const SAFE_SYNCS: Self = Self(14);
    /// A reminder for a past time is due now.
    pub(crate) const PAST_REMINDERS: Self = Self(14);
    /// The events of expired threads are packed into blocks (packed_events.rs).
    pub(crate) const PACKING: Self = Self(14);
    /// A retry of a deleted message puts its text into the log again, so replicas wipe their logs again.
    pub(crate) const WIPED_RETRIES: Self = Self(14);
    /// A message can be a poll.
    pub(crate) const POLLS: Self = Self(14);
    /// The team's settings store the mode of huddles.
    pub(crate) const HUDDLES: Self = Self(14);
    /// An admin can stop browsers from storing messages on the device.
    pub(crate) const DEVICE_HISTORY: Self = Self(14);
    /// The full-width `＠` begins a mention, as `@` does.
    pub(crate) const FULL_WIDTH_MENTIONS: Self = Self(14);
    /// An admin can allow a bot to notify everyone in a room.
    pub(crate) const NOTIFYING_BOTS: Self = Self(14);
    /// A bot's slash command stores `should_escape`.
    pub(crate) const ESCAPED_COMMANDS: Self = Self(14);
    /// A bot stores its event subscriptions, and the problems of its request URL.
    pub(crate) const REQUEST_URLS: Self = Self(14);

    /// The first owner needs a setup link, and everyone else an invitation unless an owner has opened sign-up.
    pub(crate) const CLOSED_SIGN_UP: Self = Self(15);
    /// No admin or token can reach private content through a password, a group or another admin's bot.
    pub(crate) const NO_ESCALATION: Self = Self(15);
    /// A bot depends on its admin, and an invitation on its token and on its room staying public.
    pub(crate) const DEPENDENT_GRANTS: Self = Self(15);
    /// Access from an identity provider lasts only while the provider confirms it.
    pub(crate) const CONFIRMED_GRANTS: Self = Self(15);
    /// The audit log records every bulk read, and the servers and replicas that join or leave.
    pub(crate) const AUDITED_COPIES: Self = Self(15);
    /// A batch has its own time, which can go back (time.rs).
    pub(crate) const BATCH_TIME: Self = Self(15);
    /// A different message under a used cid is an error instead of a retry.
    pub(crate) const CID_CONFLICTS: Self = Self(15);
    /// The archive's settings store its monthly base backups and the clusters that a restore has replaced.
    pub(crate) const ARCHIVE_RETENTION: Self = Self(15);
    /// A legal hold keeps a hidden version of what is deleted or replaced, instead of stopping bulk deletions.
    pub(crate) const HIDDEN_VERSIONS: Self = Self(15);
    /// A room's managers replace its creator, and admins oversee rooms without joining them.
    pub(crate) const MANAGERS: Self = Self(15);
    /// Adding a guest is audited, and takes a manager in a private room.
    pub(crate) const GUARDED_GUESTS: Self = Self(15);
    /// A room's former names are stored, and renaming it is audited.
    pub(crate) const FORMER_ROOM_NAMES: Self = Self(15);
    /// An admin can correct another user's name.
    pub(crate) const NAME_BY_ADMIN: Self = Self(15);
    /// The audit entry of a group says who was added and removed.
    pub(crate) const AUDITED_GROUP_MEMBERS: Self = Self(15);
}

/// All rules up to a batch version.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Rules(u32);

impl Rules {
    /// The rules of the first release, commit 34fe70b.
    pub(crate) const OLDEST: Self = Self(limits::BATCH_VERSION_OLDEST);

    pub(crate) const CURRENT: Self = Self(limits::BATCH_VERSION);

    pub(crate) const fn of_version(version: u32) -> Self {
        Self(version)
    }

    pub(crate) const fn has(self, rule: Rule) -> bool {
        self.0 >= rule.0
    }

    pub(crate) const fn version(self) -> u32 {
        self.0
    }
}
