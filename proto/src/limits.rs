//! The limits of the fields that clients fill in. The state machine enforces them, and the description of
//! the API states them.
//!
//! Changing one changes what the log means, and needs a new batch version.

/// Two hundred lines of text. Longer texts belong in files.
pub const MESSAGE_BYTES_MAX: usize = 16 * 1024;
/// What a message can show without hiding the others.
pub const FILES_PER_MESSAGE_MAX: usize = 10;
/// Twice the chunks of the largest file, because each request of an upload ends one.
pub const FILE_CHUNKS_MAX: usize = 8192;
/// In UTF-8. The longest emoji sequences have 35 bytes.
pub const EMOJI_BYTES_MAX: usize = 64;
/// The name of a custom emoji, without its colons.
pub const EMOJI_NAME_BYTES_MAX: usize = 48;
/// Links of a message that get a preview.
pub const LINK_PREVIEWS_MAX: usize = 3;
/// Longer links get no preview.
pub const LINK_BYTES_MAX: usize = 2048;
/// The name of a site in a preview.
pub const LINK_SITE_CHARS_MAX: usize = 100;
/// Two lines of a preview.
pub const LINK_TITLE_CHARS_MAX: usize = 200;
/// Three lines of a preview.
pub const LINK_DESCRIPTION_CHARS_MAX: usize = 300;
/// What a message list can show on a phone.
pub const PERSON_NAME_CHARS_MAX: usize = 32;
/// The size of the page's palette.
pub const COLOUR_MAX: u32 = 12;
/// The text of a status: one line of a member list.
pub const STATUS_CHARS_MAX: usize = 100;
/// "What I do": two lines of a profile's card.
pub const TITLE_CHARS_MAX: usize = 100;
/// Pronouns stand beside the name on a profile's card.
pub const PRONOUNS_CHARS_MAX: usize = 40;
/// One line at the top of the sidebar.
pub const TEAM_NAME_CHARS_MAX: usize = 64;
/// Accounts that one invitation can create.
pub const INVITATION_USES_MAX: u32 = 1000;
/// Groups to mention. Every page loads all of them.
pub const GROUPS_MAX: usize = 200;
/// A larger group is better served by a room.
pub const GROUP_MEMBERS_MAX: usize = 500;
/// Accounts that a room's restrictions do not apply to. Every member receives the list.
pub const EXEMPT_MEMBERS_MAX: usize = 50;
/// Managers of one room. Every member receives the list.
pub const MANAGERS_MAX: usize = 50;
/// Users that one command adds to a room. Each costs two events.
pub const ADDED_MEMBERS_MAX: usize = 25;
/// Rooms that one command marks as read. Each emits an event.
pub const MARKED_ROOMS_MAX: usize = 50;
/// Room names that one request looks up.
pub const ROOM_NAMES_MAX: usize = 50;
/// One line of the list of groups.
pub const GROUP_DESCRIPTION_CHARS_MAX: usize = 100;
/// The users who are online, as a message with `@here` carries them through the log: 2 or 3 bytes each.
pub const ONLINE_USERS_MAX: usize = 50_000;
/// Rooms that new members join. Each costs a sign-up two events.
pub const DEFAULT_ROOMS_MAX: usize = 20;
/// The address for calls, which becomes part of a message.
pub const CALL_URL_BYTES_MAX: usize = 512;
/// Changed accounts that are reported one by one. Beyond it, clients load all accounts again.
pub const CHANGED_PEOPLE_MAX: usize = 50;
/// Accounts that one query can name.
pub const PEOPLE_REQUESTED_MAX: usize = 100;
/// Words that notify a user. Every message is searched for those of all users.
pub const KEYWORDS_MAX: usize = 20;
/// Each keyword of a user.
pub const KEYWORD_CHARS_MAX: usize = 32;
/// The longest name in the time zone database has 32.
pub const TIME_ZONE_BYTES_MAX: usize = 64;
/// The address of a browser at a push service.
pub const PUSH_ENDPOINT_BYTES_MAX: usize = 1024;
/// Push messages contain this URL, and push services accept only 4 KB.
pub const PUSH_APP_URL_BYTES_MAX: usize = 256;
/// By RFC 5321.
pub const MAIL_ADDRESS_BYTES_MAX: usize = 254;
/// A language tag, such as `de`.
pub const LANGUAGE_BYTES_MAX: usize = 16;
/// The address of a slash command or an outgoing webhook.
pub const HOOK_URL_BYTES_MAX: usize = 1024;
/// A secret that cannot be guessed, and one that fits every form.
pub const HOOK_SECRET_BYTES: std::ops::RangeInclusive<usize> = 16..=128;
/// The name of a slash command, without the slash.
pub const SLASH_COMMAND_BYTES_MAX: usize = 32;
/// One line of the list of commands.
pub const HOOK_DESCRIPTION_CHARS_MAX: usize = 100;
/// The words that trigger one outgoing webhook.
pub const TRIGGER_WORDS_MAX: usize = 20;
/// Each trigger word.
pub const TRIGGER_WORD_CHARS_MAX: usize = 32;
/// Providers and directories. A wrong password is tried at each directory.
pub const PROVIDERS_MAX: usize = 10;
/// The name of a provider, which fits on a button, or of a passkey.
pub const SIGN_IN_NAME_CHARS_MAX: usize = 64;
/// A provider with its mappings and certificates, encoded. Each sign-in reads all providers.
pub const PROVIDER_BYTES_MAX: usize = 48 * 1024;
/// Each list of a provider: domains, groups and mappings.
pub const PROVIDER_LIST_MAX: usize = 200;
/// A provider's id of a person, by OpenID Connect Core, section 2.
pub const SUBJECT_BYTES_MAX: usize = 255;
/// The passkeys of an account.
pub const PASSKEYS_MAX: usize = 20;
/// The recovery codes of an account.
pub const RECOVERY_CODES: usize = 10;
/// The text that says whom to ask for help.
pub const SIGN_IN_HELP_CHARS_MAX: usize = 300;
/// Why a sign-in has failed, for the audit log.
pub const SIGN_IN_REASON_CHARS_MAX: usize = 300;
/// The lifetime of sessions, their idle limit, and the pause between comparisons, unless they are 0.
/// Activity is reported only every few seconds, and browsers keep a cookie for 400 days.
pub const SIGN_IN_MINUTES: std::ops::RangeInclusive<u32> = 5..=400 * 24 * 60;
/// Accounts in one answer about their sign-in.
pub const SIGN_INS_LISTED_MAX: usize = 1000;

/// Two lines of the room's header.
pub const TOPIC_CHARS_MAX: usize = 250;
/// The name of a room.
pub const ROOM_NAME_CHARS_MAX: usize = 64;

/// A larger group is a private room.
pub const DIRECT_MEMBERS_MAX: usize = 8;

/// One user's sidebar sections, all of which a room's context menu lists.
pub const SECTIONS_MAX: usize = 20;
/// About the width of a phone's sidebar.
pub const SECTION_NAME_CHARS_MAX: usize = 40;
/// Over all sections of a user: each change writes all of them to the log.
pub const SECTION_ROOMS_MAX: usize = 1000;

/// Over all users and emoji: every reader of the message receives all of them.
pub const REACTIONS_PER_MESSAGE_MAX: u64 = 500;

/// The list is read at once.
pub const PINS_PER_ROOM_MAX: u64 = 100;

/// Every page reads the whole list.
pub const CUSTOM_EMOJI_MAX: u64 = 2000;

/// As file systems allow it, so that a file can be saved under its name.
pub const FILE_NAME_BYTES_MAX: usize = 255;

/// Gateways have a lower limit. This one bounds the work of a deletion: 4,096 chunks.
pub const FILE_BYTES_MAX: u64 = 4 * 1024 * 1024 * 1024;

/// A quarter of gRPC's default limit.
pub const FILE_CHUNK_BYTES_MAX: usize = 1024 * 1024;

/// The key of an imported person, room or picture.
pub const IMPORT_KEY_BYTES_MAX: usize = 512;

/// The events that one step of an import may cause. A member causes two, and any other entry one.
pub const IMPORT_EVENTS_MAX: usize = 50;

/// Imported entries that one query can name.
pub const IMPORT_KEYS_REQUESTED_MAX: usize = 1000;

/// The source of an import or the hash of an export, in the audit log.
pub const TRANSFER_DETAIL_CHARS_MAX: usize = 64;
/// The people that an export can select, and the rooms.
pub const EXPORT_SELECTED_MAX: usize = 100;
/// The selection of an export, in the audit log. Both lists of ids fit.
pub const SELECTION_DETAIL_CHARS_MAX: usize = 5000;

/// A hundred years.
pub const RETENTION_DAYS_MAX: u32 = 36_500;
/// Entries in one page of the legal hold lists.
pub const HOLDS_PAGE_MAX: usize = 200;

/// The JSON of a message's blocks.
pub const BLOCKS_BYTES_MAX: usize = 32 * 1024;
/// The JSON of a modal or Home tab, as in Slack. A batch is only slightly larger.
pub const VIEW_BYTES_MAX: usize = 250_000;
/// A `callback_id` or an `external_id`, as in Slack.
pub const VIEW_ID_CHARS_MAX: usize = 255;
/// The views in one modal, as in Slack.
pub const VIEW_STACK_MAX: usize = 3;
/// The modal views of one bot. The oldest is deleted first.
pub const VIEWS_PER_BOT_MAX: u32 = 1000;
/// The browser tabs in which one user has a modal open. A closed tab leaves its modal behind.
pub const MODALS_PER_USER_MAX: usize = 5;
/// How long a modal stays open.
pub const MODAL_MS: u64 = 24 * 60 * 60 * 1000;
/// The global and message shortcuts of one bot.
pub const BOT_SHORTCUTS_MAX: usize = 10;
/// A shortcut's label in a menu.
pub const SHORTCUT_NAME_CHARS_MAX: usize = 80;

/// The slash commands of one bot.
pub const BOT_COMMANDS_MAX: usize = 25;

/// The OAuth redirect URLs of one bot.
pub const BOT_REDIRECTS_MAX: usize = 10;

/// The random bytes behind a bot's secrets.
pub const BOT_SEED_BYTES: usize = 16;

/// The event names that one bot subscribes to.
pub const BOT_SUBSCRIPTIONS_MAX: usize = 100;

/// The name of a method that a bot has asked for in vain.
pub const BOT_METHOD_BYTES_MAX: usize = 64;

/// Events or messages in one response for a bot.
pub const BOT_PAGE_MAX: usize = 200;

/// A `ts` of Slack has a `seq` modulo this number behind its point.
pub const TS_SEQ_MODULUS: u64 = 1_000_000;

/// Whether a custom emoji can have this name, which is without its colons.
#[must_use]
pub fn is_emoji_name(name: &str) -> bool {
    let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-' | b'+');
    (1..=EMOJI_NAME_BYTES_MAX).contains(&name.len()) && name.bytes().all(is_allowed)
}

/// The longest refresh token that is stored. Signed tokens have up to about 2 kB.
pub const REFRESH_TOKEN_BYTES_MAX: usize = 8192;
/// How many of the affected accounts a held sync names.
pub const HELD_SYNC_USERS_MAX: usize = 20;
/// A sync that cannot confirm more accounts than this counts as an outage of the provider.
pub const UNCONFIRMED_USERS_MAX: usize = 1000;
/// A person gets emails for this long after a provider last confirmed them, or for two sync intervals.
pub const CONFIRMATION_VALID_MINUTES: u32 = 24 * 60;
/// A linked account has access for this long after a provider last confirmed it, or for two sync intervals.
pub const UNCONFIRMED_ACCESS_MINUTES: u32 = 7 * 24 * 60;

/// Scheduled messages of a user, with those that have failed. Their texts are read at once.
pub const SCHEDULED_PER_PERSON_MAX: i64 = 100;
/// Enough for next year's birthday. A later time is more likely a mistake.
pub const SCHEDULED_AHEAD_DAYS_MAX: u64 = 366;

/// Words in a search request, and as many excluded ones.
pub const SEARCH_WORDS_MAX: usize = 16;

/// A poll's question.
pub const POLL_QUESTION_CHARS_MAX: usize = 300;
/// One option of a poll.
pub const POLL_OPTION_CHARS_MAX: usize = 150;
/// The fewest options of a poll.
pub const POLL_OPTIONS_MIN: usize = 2;
/// The most options of a poll. Its text then still fits into one message.
pub const POLL_OPTIONS_MAX: usize = 20;
/// How far ahead the end of a poll can be.
pub const POLL_DAYS_MAX: u64 = 366;
/// The voters that one response lists for each option of a poll.
pub const POLL_VOTERS_LISTED_MAX: u32 = 200;
