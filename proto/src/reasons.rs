//! The public reasons of errors that reads and gateways return. The state machine's `refusal.rs` has those of
//! commands, and docs/integrate/error-reasons.md is generated from both.
//!
//! Clients match on a reason, so its text never changes. It must reveal no more than the error's message does.

use tonic::metadata::MetadataValue;
use tonic::{Code, Status};

/// The key of the reason in the metadata of a gRPC status.
const METADATA_KEY: &str = "reason";

/// A documented reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reason(&'static str);

/// One row each: name, public text, error code and meaning. A row ends after the text if a command has the same
/// reason, whose message then documents it.
macro_rules! reasons {
    ($($name:ident = $text:literal $(, $code:literal, $meaning:literal)?;)+) => {
        impl Reason {
            $(#[doc = concat!("`", $text, "`")] pub const $name: Self = Self($text);)+

            /// Every reason. The list has its error code and meaning, or is empty.
            pub const ALL: &[(Self, &[&str])] = &[$((Self::$name, &[$($code, $meaning)?]),)+];
        }
    };
}

reasons! {
    ANNOUNCEMENT_ROOM = "announcement_room";
    BOT_NOT_FOUND = "bot_not_found";
    EMOJI_NAME_TAKEN = "emoji_name_taken";
    EMPTY_MESSAGE = "empty_message";
    FILE_NOT_FOUND = "file_not_found";
    FILE_TOO_LARGE = "file_too_large";
    GROUP_NOT_FOUND = "group_not_found";
    INSUFFICIENT_ROLE = "insufficient_role";
    INVALID_EMOJI = "invalid_emoji";
    INVALID_INVITATION_USES = "invalid_invitation_uses";
    INVALID_PASSWORD_LINK = "invalid_password_link";
    INVALID_ROOM_NAME_CHARACTERS = "invalid_room_name_characters";
    INVALID_ROOM_NAME_LENGTH = "invalid_room_name_length";
    MESSAGE_NOT_FOUND = "message_not_found";
    NOT_MEMBER = "not_member";
    POLL_NOT_FOUND = "poll_not_found";
    PROVIDER_NOT_FOUND = "provider_not_found";
    REMINDER_NOT_FOUND = "reminder_not_found";
    ROOM_NOT_FOUND = "room_not_found";
    SCHEDULED_MESSAGE_NOT_FOUND = "scheduled_message_not_found";
    SESSION_REQUIRED = "session_required";
    SLASH_COMMAND_TAKEN = "slash_command_taken";
    USER_NAME_TAKEN = "user_name_taken";
    USER_NOT_FOUND = "user_not_found";
    VIEW_NOT_FOUND = "view_not_found";

    BEHIND = "behind", "behind", "no replica has caught up to `min_slot`";
    CID_REUSED = "cid_reused", "bad_request", "the `cid` was already used for a different message or another kind of request";
    EXPIRING_TOKEN = "expiring_token", "forbidden", "an access token with an expiry date cannot do this";
    EXPORT_IN_PROGRESS = "export_in_progress", "overloaded", "another export is being downloaded";
    FILE_LOST = "file_lost", "not_found", "disk damage has destroyed every copy of the file, or of a part of it";
    IDENTITY_SOURCE_CHANGED = "identity_source_changed", "bad_request",
        "accounts are linked by IDs from the previous `issuer` or `id_attribute`: confirm with `same_people`";
    IMAGE_TOO_LARGE = "image_too_large", "too_large", "the image has too many bytes or pixels";
    IMPORT_IN_PROGRESS = "import_in_progress", "overloaded", "another import is running on this gateway";
    INSUFFICIENT_SCOPE = "insufficient_scope", "forbidden", "the access token's scope does not allow this request";
    INVALID_PASSWORD_LENGTH = "invalid_password_length", "bad_request", "the new password is too short or too long";
    LEADER_TIMEOUT = "leader_timeout", "overloaded", "the leader did not respond in time; a write may still take effect";
    MESSAGE_TOO_LONG = "message_too_long", "too_large", "the message text exceeds `max_message`";
    PASSKEY_REJECTED = "passkey_rejected", "wrong_credentials", "the passkey was rejected";
    PASSWORD_TOO_COMMON = "password_too_common", "bad_request", "the new password is easy to guess";
    PUBLIC_PROVIDER_UNRESTRICTED = "public_provider_unrestricted", "bad_request",
        "anyone can register at this identity provider, so you must restrict who can sign in";
    REPLICAS_UNAVAILABLE = "replicas_unavailable", "overloaded", "no replica can answer the request right now";
    ROUTE_NOT_FOUND = "route_not_found", "not_found", "the gateway has no such route";
    SEARCH_EMPTY = "search_empty", "bad_request", "the search has no word";
    SEARCH_FILTER_CONFLICT = "search_filter_conflict", "bad_request", "two search filters cannot be combined";
    SEARCH_FILTER_IN_OR = "search_filter_in_or", "bad_request", "`OR` joins words or phrases, not filters";
    SEARCH_FILTER_NEGATED = "search_filter_negated", "bad_request", "only words can be excluded, not filters";
    SEARCH_FILTER_UNKNOWN = "search_filter_unknown", "bad_request", "the search filter in `param` does not exist";
    SEARCH_INVALID_DATE = "search_invalid_date", "bad_request", "the search operator in `param` needs a date";
    SEARCH_TOO_MANY_WORDS = "search_too_many_words", "bad_request", "a search with `OR` has too many words";
    SHUTTING_DOWN = "shutting_down", "overloaded", "the gateway is shutting down";
    SIGN_IN_EXPIRED = "sign_in_expired", "unauthenticated", "the two-step sign-in has expired or was not started";
    SLASH_COMMAND_NOT_FOUND = "slash_command_not_found", "not_found", "there is no such slash command";
    STORAGE_DAMAGED = "storage_damaged", "overloaded", "the data is damaged on every reachable replica, and is being repaired";
    TOO_MANY_ATTEMPTS = "too_many_attempts", "rate_limited", "there were too many sign-ins, sign-ups or anonymous requests";
    UPGRADE_IN_PROGRESS = "upgrade_in_progress", "overloaded", "the feature needs the new version on all replicas";
    WRITE_LIMIT = "write_limit", "rate_limited", "the account has reached its [write limit](../protocol.md#the-write-limit)";
    WRONG_CODE = "wrong_code", "wrong_credentials", "the authenticator or recovery code is wrong or already used";
}

impl Reason {
    /// The text that clients get.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        self.0
    }

    /// The reason for a missing or hidden item. `what` is a noun, such as `room`.
    #[must_use]
    pub fn not_found(what: &str) -> Option<Self> {
        Some(match what {
            "bot" => Self::BOT_NOT_FOUND,
            "file" => Self::FILE_NOT_FOUND,
            "group" => Self::GROUP_NOT_FOUND,
            "message" => Self::MESSAGE_NOT_FOUND,
            "person" => Self::USER_NOT_FOUND,
            "poll" => Self::POLL_NOT_FOUND,
            "provider" | "OpenID Connect provider" => Self::PROVIDER_NOT_FOUND,
            "reminder" => Self::REMINDER_NOT_FOUND,
            "room" => Self::ROOM_NOT_FOUND,
            "scheduled message" => Self::SCHEDULED_MESSAGE_NOT_FOUND,
            "view" => Self::VIEW_NOT_FOUND,
            _ => return None,
        })
    }
}

/// The status of a failed read.
#[must_use]
pub fn status(code: Code, reason: Option<Reason>, message: String) -> Status {
    let mut status = Status::new(code, message);
    if let Some(Reason(text)) = reason {
        let value = MetadataValue::from_static(text);
        status.metadata_mut().insert(METADATA_KEY, value);
    }
    status
}

/// The reason of a failed read. A newer replica may send one that this release does not know.
#[must_use]
pub fn of_status(status: &Status) -> Option<&str> {
    status.metadata().get(METADATA_KEY)?.to_str().ok()
}
