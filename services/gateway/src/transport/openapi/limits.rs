//! What the types of requests cannot express: lengths, ranges and alphabets. docs/protocol.md, section 4,
//! explains them.
//!
//! JSON Schema counts characters. Where the limit is in bytes, a text of other letters than ASCII reaches
//! it earlier.

use machine::limits::{
    COLOUR_MAX, FILES_PER_MESSAGE_MAX, HOOK_DESCRIPTION_CHARS_MAX, HOOK_SECRET_BYTES,
    HOOK_URL_BYTES_MAX, INVITATION_USES_MAX, KEYWORD_CHARS_MAX, KEYWORDS_MAX, LANGUAGE_BYTES_MAX,
    MAIL_ADDRESS_BYTES_MAX, PUSH_ENDPOINT_BYTES_MAX, SLASH_COMMAND_BYTES_MAX, STATUS_CHARS_MAX,
    TEAM_NAME_CHARS_MAX, TIME_ZONE_BYTES_MAX, TRIGGER_WORD_CHARS_MAX, TRIGGER_WORDS_MAX,
};
use serde_json::{Value, json};

use crate::shared::limits::{
    EMOJI_BYTES_MAX, MESSAGE_BYTES_MAX, PASSWORD_BYTES_MAX, PASSWORD_CHARS_MIN,
    PERSON_NAME_CHARS_MAX, SECRET_CHARS,
};

const MINUTES_OF_DAY: u32 = 24 * 60;

/// Fields of requests, as `Type/field` or `Type/field/field`, and what to add to their schemas.
pub(super) fn limits() -> Vec<(&'static str, Value)> {
    let (least, most) = SECRET_CHARS.into_inner();
    let secret = json!({ "pattern": format!("^[A-Za-z0-9_-]{{{least},{most}}}$") });
    let name = json!({ "minLength": 1, "maxLength": PERSON_NAME_CHARS_MAX });
    // Also the current one: no account has another.
    let password = json!({ "minLength": PASSWORD_CHARS_MIN, "maxLength": PASSWORD_BYTES_MAX });
    let minute = json!({ "maximum": MINUTES_OF_DAY - 1 });
    let at_most = |chars: usize| json!({ "maxLength": chars });
    vec![
        ("SignUp/name", name.clone()),
        ("SignUp/secret", secret.clone()),
        ("SignUp/password", password.clone()),
        ("SignUp/invitation", secret.clone()),
        ("SignIn/secret", secret.clone()),
        ("ChangeMe/name", name.clone()),
        ("ChangeMe/colour", json!({ "maximum": COLOUR_MAX })),
        ("ChangeMe/status/emoji", at_most(EMOJI_BYTES_MAX)),
        ("ChangeMe/status/text", at_most(STATUS_CHARS_MAX)),
        ("ChangePassword/password", password.clone()),
        ("ResetPassword/password", password),
        ("ChangeSettings/team", at_most(TEAM_NAME_CHARS_MAX)),
        ("CreateInvitation/secret", secret.clone()),
        (
            "CreateInvitation/uses",
            json!({ "minimum": 1, "maximum": INVITATION_USES_MAX }),
        ),
        (
            "CreateInvitation/role",
            json!({ "enum": ["member", "guest"] }),
        ),
        ("CreateHook/name", name.clone()),
        ("CreateHook/secret", secret.clone()),
        ("CreateOutgoingHook/name", name.clone()),
        ("CreateOutgoingHook/url", at_most(HOOK_URL_BYTES_MAX)),
        (
            "CreateOutgoingHook/secret",
            json!({ "minLength": HOOK_SECRET_BYTES.start(), "maxLength": HOOK_SECRET_BYTES.end() }),
        ),
        (
            "CreateOutgoingHook/command",
            json!({ "minLength": 1, "maxLength": SLASH_COMMAND_BYTES_MAX }),
        ),
        (
            "CreateOutgoingHook/description",
            at_most(HOOK_DESCRIPTION_CHARS_MAX),
        ),
        (
            "CreateOutgoingHook/words",
            json!({
                "maxItems": TRIGGER_WORDS_MAX,
                "items": { "type": "string", "minLength": 1, "maxLength": TRIGGER_WORD_CHARS_MAX },
            }),
        ),
        ("RunCommand/text", at_most(MESSAGE_BYTES_MAX)),
        ("CreateBot/name", name),
        ("CreateBot/secret", secret.clone()),
        ("CreateToken/secret", secret),
        (
            "AddReminder/text",
            json!({ "minLength": 1, "maxLength": MESSAGE_BYTES_MAX }),
        ),
        ("NewMessage/body", at_most(MESSAGE_BYTES_MAX)),
        (
            "NewMessage/files",
            json!({ "maxItems": FILES_PER_MESSAGE_MAX }),
        ),
        ("ChangeNotifications/preferences/quiet_from", minute.clone()),
        ("ChangeNotifications/preferences/quiet_until", minute),
        (
            "ChangeNotifications/preferences/time_zone",
            at_most(TIME_ZONE_BYTES_MAX),
        ),
        (
            "ChangeNotifications/preferences/keywords",
            json!({
                "maxItems": KEYWORDS_MAX,
                "items": { "type": "string", "maxLength": KEYWORD_CHARS_MAX },
            }),
        ),
        ("SubscribePush/endpoint", at_most(PUSH_ENDPOINT_BYTES_MAX)),
        ("SetEmail/email", at_most(MAIL_ADDRESS_BYTES_MAX)),
        ("SetEmail/language", at_most(LANGUAGE_BYTES_MAX)),
    ]
}
