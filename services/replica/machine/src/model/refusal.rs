//! The reasons why the state machine rejects a command, a read or the registration of a node.
//!
//! A rejection is an ordinary result, not a failure of the replica: every replica returns the same one.

use proto::v1::{Refusal, RefusalCode};

use crate::limits;

/// Declares why a command can be rejected, one row each: name, stored number, error code, public reason, message.
/// A single table ensures that no row lacks a message, which would stop every replica that needed it.
///
/// Clients match on the reason, so it never changes. It must reveal no more than the message does.
macro_rules! command_refusals {
    ($($name:ident = $number:literal, $code:ident, $reason:literal, $($message:expr),+;)+) => {
        /// Why a command is rejected. The numbers are stored permanently and never reused. The message is not
        /// stored, so it can be improved.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        #[repr(u8)]
        pub(crate) enum CommandRefusal {
            $($name = $number,)+
        }

        impl CommandRefusal {
            const ALL: &[Self] = &[$(Self::$name,)+];

            pub(crate) const fn from_number(number: u64) -> Option<Self> {
                match number {
                    $($number => Some(Self::$name),)+
                    _ => None,
                }
            }

            pub(crate) fn to_wire(self) -> Refusal {
                let (code, reason, message) = match self {
                    $(Self::$name => (RefusalCode::$code, $reason, format!($($message),+)),)+
                };
                Refusal {
                    code: code.into(),
                    reason: reason.to_owned(),
                    message,
                    ..Refusal::default()
                }
            }
        }
    };
}

command_refusals! {
    CidLength = 1, BadRequest, "invalid_cid", "cid: must have {} bytes", limits::CID_BYTES;
    NotSignedIn = 2, Unauthenticated, "account_inactive",
        "the account does not exist or is deactivated: sign in again";
    SignUpSignedIn = 3, BadRequest, "already_signed_in", "a sign-up must not have an author";
    TokenHashLength = 4, BadRequest, "invalid_token_hash",
        "token_hash: must have {} bytes", limits::TOKEN_HASH_BYTES;
    TokenHashUsed = 5, BadRequest, "token_in_use", "token_hash: already in use";
    ForeignSession = 6, Forbidden, "not_own_session", "the session belongs to another account";
    PersonNameLength = 7, BadRequest, "invalid_name_length",
        "name: must have 1 to {} characters", limits::PERSON_NAME_CHARS_MAX;
    PersonNameCharacters = 8, BadRequest, "invalid_name_characters",
        "name: must not contain control characters or invisible characters";
    PersonNameTaken = 9, NameTaken, "user_name_taken", "this name is already taken";
    RoomNameLength = 10, BadRequest, "invalid_room_name_length",
        "name: must have 1 to {} characters", limits::ROOM_NAME_CHARS_MAX;
    RoomNameCharacters = 11, BadRequest, "invalid_room_name_characters",
        "name: must contain only letters, digits, - and _";
    RoomNameTaken = 12, NameTaken, "room_name_taken", "a room with this name already exists";
    NoSuchRoom = 13, NotFound, "room_not_found", "there is no such room";
    NotMember = 14, NotMember, "not_member", "join the room first";
    MessageBlank = 15, BadRequest, "empty_message", "body: the message is empty";
    MessageTooLarge = 16, BadRequest, "body_too_long",
        "body: must have at most {} bytes", limits::MESSAGE_BYTES_MAX;
    ReplyTargetMissing = 17, BadRequest, "thread_not_found",
        "reply_to: there is no such message in this room";
    // 18 to 20 are reserved.
    ClusterRoom = 21, Forbidden, "cluster_room_read_only",
        "the cluster room is read-only, and nobody can leave it";
    ClusterEventInvalid = 22, BadRequest, "invalid_cluster_event", "invalid cluster event";
    PasswordChanged = 23, PasswordChanged, "password_changed",
        "the password was changed in the meantime: try again";
    PasswordInvalid = 24, BadRequest, "invalid_password_hash",
        "password: must be an argon2id PHC string of at most {} bytes",
        limits::PASSWORD_BYTES_MAX;
    DeviceInvalid = 25, BadRequest, "invalid_device_name",
        "device: must have at most {} bytes and no control characters",
        limits::DEVICE_BYTES_MAX;
    ColourUnknown = 26, BadRequest, "invalid_colour", "colour: must be 0 to {}", limits::COLOUR_MAX;
    RoleUnknown = 27, BadRequest, "invalid_role", "role: cannot be assigned here";
    RoleTooLow = 28, Forbidden, "insufficient_role", "your role does not allow this";
    NoSuchPerson = 29, NotFound, "user_not_found", "there is no such person";
    LastOwner = 30, Forbidden, "last_owner", "this is the last owner: make someone else an owner first";
    SignUpModeUnknown = 31, BadRequest, "invalid_sign_up_mode", "sign_up: must be open, invitation or closed";
    SignUpClosed = 32, SignUpClosed, "sign_up_closed", "sign-up is closed";
    InvitationNeeded = 33, SignUpClosed, "invitation_required", "you need an invitation to sign up";
    InvitationInvalid = 34, SignUpClosed, "invalid_invitation", "the invitation is not valid, or is used up";
    InvitationUses = 35, BadRequest, "invalid_invitation_uses",
        "uses: must be 1 to {}", limits::INVITATION_USES_MAX;
    RoomArchived = 36, RoomArchived, "room_archived", "the room is archived and read-only";
    DirectRoom = 37, Forbidden, "not_allowed_in_direct_room",
        "a direct message cannot be managed: you cannot change its members or other people's messages";
    DirectMemberCount = 38, BadRequest, "invalid_direct_room_size",
        "people: must not be empty, and a direct message can have at most {} members, including you", limits::DIRECT_MEMBERS_MAX;
    TopicInvalid = 39, BadRequest, "invalid_topic",
        "topic: must have at most {} characters and no control characters",
        limits::TOPIC_CHARS_MAX;
    DefaultRoom = 40, Forbidden, "cannot_archive_default_room", "the default room cannot be archived";
    LevelUnknown = 41, BadRequest, "invalid_notification_level", "level: must be mentions, all or nothing";
    OwnMessage = 42, BadRequest, "own_message", "this is your own message: delete it instead";
    TooManyOwnReactions = 43, BadRequest, "too_many_own_reactions",
        "you have reached the limit of {} reactions to this message: remove one first",
        limits::REACTIONS_PER_PERSON_MAX;
    TooManyOwnPins = 44, BadRequest, "too_many_own_pins",
        "you have reached the limit of {} pinned messages in this room: unpin one first",
        limits::PINS_PER_PERSON_MAX;
    TitleInvalid = 82, BadRequest, "invalid_title",
        "title: must have at most {} characters and no control characters", limits::TITLE_CHARS_MAX;
    PronounsInvalid = 83, BadRequest, "invalid_pronouns",
        "pronouns: must have at most {} characters and no control characters",
        limits::PRONOUNS_CHARS_MAX;
    TimeZoneInvalid = 84, BadRequest, "invalid_time_zone", "time_zone: must be a name such as Europe/Berlin";
    StatusInvalid = 45, BadRequest, "invalid_status",
        "status: must have at most {} characters and no control characters",
        limits::STATUS_CHARS_MAX;
    TeamInvalid = 46, BadRequest, "invalid_team_name",
        "team: must have at most {} visible characters", limits::TEAM_NAME_CHARS_MAX;
    NoSuchFile = 47, NotFound, "file_not_found",
        "files: the file does not exist or is attached to another message: upload it again";
    FileIncomplete = 48, BadRequest, "upload_incomplete", "files: the upload is not complete";
    TooManyFiles = 49, BadRequest, "too_many_files",
        "files: a message can have at most {}", limits::FILES_PER_MESSAGE_MAX;
    FileNameInvalid = 50, BadRequest, "invalid_file_name",
        "name: must have 1 to {} bytes, and no / or control characters", limits::FILE_NAME_BYTES_MAX;
    FileTooLarge = 51, TooLarge, "file_too_large", "size: the file is too large";
    FileOffset = 52, FileOffset, "upload_offset_mismatch",
        "offset: does not match the number of bytes uploaded so far";
    FileChunkInvalid = 53, BadRequest, "invalid_upload_chunk",
        "chunks: each must have 1 to {} bytes, and together they must not exceed the file size",
        limits::FILE_CHUNK_BYTES_MAX;
    AccountQuota = 54, TooLarge, "account_quota_exceeded",
        "this upload would exceed your storage quota: delete some messages with files first";
    TotalQuota = 55, TooLarge, "server_quota_exceeded",
        "this upload would exceed the server's storage quota: contact an administrator";
    TooManyUploads = 56, TooLarge, "too_many_uploads",
        "you can have at most {} unsent uploads: send or delete some first",
        limits::UPLOADS_MAX;
    LanguageInvalid = 150, BadRequest, "invalid_language",
        "language: must be a language tag of up to {} characters, such as de or pt-BR",
        limits::LANGUAGE_BYTES_MAX;
    NotificationPreferencesInvalid = 57, BadRequest, "invalid_notification_preferences",
        "preferences: must have at most {} keywords of up to {} characters each, valid times of \
         day and a valid time zone",
        limits::KEYWORDS_MAX, limits::KEYWORD_CHARS_MAX;
    PushInvalid = 58, BadRequest, "invalid_push_subscription",
        "push: needs an endpoint URL of at most {} bytes and the browser's keys",
        limits::PUSH_ENDPOINT_BYTES_MAX;
    NotificationsClaimed = 59, Forbidden, "notifications_claimed",
        "another gateway sends these notifications";
    MailAddressInvalid = 66, BadRequest, "invalid_email",
        "email: must be an email address of at most {} bytes", limits::MAIL_ADDRESS_BYTES_MAX;
    TooManyHooks = 67, BadRequest, "too_many_webhooks",
        "the limit is {} incoming and {} outgoing webhooks: delete some first",
        limits::HOOKS_MAX, limits::OUTGOING_HOOKS_MAX;
    TooManyReminders = 68, BadRequest, "too_many_reminders",
        "there are {} reminders, which is the limit: delete some first", limits::REMINDERS_PER_PERSON_MAX;
    TimeInPast = 85, BadRequest, "time_in_past", "at_ms: this time has passed: choose one in the future";
    TimeTooFar = 86, BadRequest, "time_too_far",
        "at_ms: must be at most {} days from now", limits::SCHEDULED_AHEAD_DAYS_MAX;
    TooManySaved = 87, BadRequest, "too_many_saved_messages",
        "there are {} saved messages, which is the limit: remove some first", limits::SAVED_PER_PERSON_MAX;
    TooManyScheduled = 88, BadRequest, "too_many_scheduled_messages",
        "there are {} scheduled messages, which is the limit: send or delete some first",
        limits::SCHEDULED_PER_PERSON_MAX;
    NoSuchScheduled = 89, NotFound, "scheduled_message_not_found",
        "there is no such scheduled message: it may have been sent";
    NoSuchReminder = 90, NotFound, "reminder_not_found", "there is no such reminder: it may have been sent";
    TooManyTokens = 69, BadRequest, "too_many_tokens",
        "there are {} access tokens (including those of bots created with them), which is the \
         limit: revoke some first",
        limits::TOKENS_PER_PERSON_MAX;
    TokenScopeMissing = 70, BadRequest, "scope_required", "scope: is missing";
    OutgoingHookInvalid = 71, BadRequest, "invalid_outgoing_webhook",
        "needs a URL of at most {} bytes and a secret of {} to {} bytes",
        limits::HOOK_URL_BYTES_MAX, limits::HOOK_SECRET_BYTES.start(), limits::HOOK_SECRET_BYTES.end();
    SlashCommandInvalid = 72, BadRequest, "invalid_slash_command",
        "command: must have 1 to {} lowercase letters, digits, - or _, and a description of at \
         most {} characters",
        limits::SLASH_COMMAND_BYTES_MAX, limits::HOOK_DESCRIPTION_CHARS_MAX;
    SlashCommandTaken = 73, NameTaken, "slash_command_taken",
        "command: a slash command with this name already exists";
    TriggerWordsInvalid = 74, BadRequest, "invalid_trigger_words",
        "words: must be at most {} words of up to {} characters each",
        limits::TRIGGER_WORDS_MAX, limits::TRIGGER_WORD_CHARS_MAX;
    DeliveryClaimed = 75, Forbidden, "delivery_claimed", "another gateway sends these messages";
    // The command was skipped because of a bug (failure.rs). Clients do not retry on this code.
    Skipped = 77, BadRequest, "server_bug",
        "this request failed because of a bug in the server; nothing was changed: contact an \
         administrator";
    ProgramAccount = 76, Forbidden, "integration_account",
        "this account belongs to an integration: it cannot change roles or have a password, \
         additional tokens or notifications";
    ParentTokenEnded = 78, Unauthenticated, "token_expired_or_revoked",
        "this access token has expired or was revoked: sign in, or use another token";
    PasswordOfBot = 79, Forbidden, "cannot_change_bot_password",
        "this bot's password cannot be changed: an administrator must change the account's role first";
    LeaseHeld = 80, Forbidden, "lease_held", "another gateway holds the lease for jobs";
    LeaseInvalid = 81, BadRequest, "invalid_lease",
        "lease: needs a holder id of {} bytes and allows at most {} ms, {} progress reports and {} \
         results; each result needs a kind, and its error can have at most {} characters",
        limits::LEASE_HOLDER_BYTES, limits::LEASE_MS_MAX, limits::JOB_PROGRESS_MAX,
        limits::JOB_KINDS_MAX, limits::JOB_ERROR_CHARS_MAX;
    NoSuchGroup = 91, NotFound, "group_not_found", "there is no such group";
    TooManyGroups = 92, BadRequest, "too_many_groups",
        "there are {} groups, which is the limit: delete some first", limits::GROUPS_MAX;
    TooManyGroupMembers = 93, BadRequest, "too_many_group_members",
        "members: a group can have at most {}", limits::GROUP_MEMBERS_MAX;
    GroupDescriptionInvalid = 94, BadRequest, "invalid_group_description",
        "description: must have at most {} characters and no control characters",
        limits::GROUP_DESCRIPTION_CHARS_MAX;
    DefaultRoomsInvalid = 95, BadRequest, "invalid_default_rooms",
        "default_rooms: must be at most {} public rooms that are not archived",
        limits::DEFAULT_ROOMS_MAX;
    CallUrlInvalid = 96, BadRequest, "invalid_call_url",
        "call_url: must be an https URL of at most {} bytes, without spaces",
        limits::CALL_URL_BYTES_MAX;
    InvitationEndInvalid = 97, BadRequest, "invalid_invitation_expiry",
        "until_ms: must be a time in the future, in milliseconds since 1970";
    InvitationUsedUp = 98, SignUpClosed, "invitation_used_up", "the invitation is used up: ask for a new one";
    InvitationExpired = 99, SignUpClosed, "invitation_expired",
        "the invitation has expired: ask for a new one";
    InvitationRevoked = 100, SignUpClosed, "invitation_revoked",
        "the invitation was revoked: ask for a new one";
    InvitationUnknown = 101, SignUpClosed, "invitation_not_found",
        "there is no such invitation: check that the link is complete";
    EmojiNameInvalid = 102, BadRequest, "invalid_emoji_name",
        "name: must have 1 to {} lowercase letters, digits, _, - or +", limits::EMOJI_NAME_BYTES_MAX;
    EmojiNameTaken = 103, NameTaken, "emoji_name_taken", "name: an emoji with this name already exists";
    TooManyEmoji = 104, BadRequest, "too_many_emoji",
        "there are {} custom emoji, which is the limit: delete some first", limits::CUSTOM_EMOJI_MAX;
    NoSuchEmoji = 105, BadRequest, "unknown_emoji", "emoji: there is no custom emoji with this name";
    LinkPreviewInvalid = 106, BadRequest, "invalid_link_preview",
        "previews: at most {} are allowed, each with a URL of at most {} bytes and short, \
         single-line text",
        limits::LINK_PREVIEWS_MAX, limits::LINK_BYTES_MAX;
    ProofInvalid = 107, BadRequest, "malformed_credentials",
        "the sign-in credentials are incomplete or too large";
    ProofUsed = 108, PasswordChanged, "credential_used_or_expired",
        "this code or passkey has already been used or has expired: try a new one";
    SecondFactorNeeded = 109, SecondFactorNeeded, "second_factor_needed",
        "this account uses two-factor authentication: sign in with the web app, or send the \
         authenticator app's code as `code`";
    PasswordInsufficient = 110, Forbidden, "password_insufficient",
        "this account cannot sign in with a password alone: use the web app to sign in with \
         two-factor authentication or single sign-on";
    CodesLocked = 111, Locked, "locked",
        "too many wrong codes: try again later, or use a recovery code or a passkey";
    PasswordsOff = 112, PasswordsOff, "passwords_off",
        "password sign-in is turned off: this account must use single sign-on";
    DeviceSessionNeeded = 113, Forbidden, "session_required",
        "this request requires a signed-in session, not an access token: sign in";
    ConfirmationNeeded = 114, ConfirmationNeeded, "confirmation_needed",
        "confirm your identity with POST /api/v1/me/confirm, then repeat the request with a new cid";
    FactorInvalid = 115, BadRequest, "invalid_second_factor",
        "the second factor is incomplete or already registered, or its name is not 1 to {} \
         characters long",
        limits::SIGN_IN_NAME_CHARS_MAX;
    TooManyPasskeys = 116, BadRequest, "too_many_passkeys",
        "there are {} passkeys, which is the limit: remove some first", limits::PASSKEYS_MAX;
    NoSecondFactor = 117, BadRequest, "second_factor_not_set_up",
        "two-factor authentication is not set up for this account";
    SecondFactorRequired = 118, Forbidden, "last_second_factor",
        "the team requires two-factor authentication: add another authenticator app or passkey first";
    LastWayIn = 119, Forbidden, "last_sign_in_method",
        "this is the account's only sign-in method: set a password or link another identity \
         provider first";
    NoMailedLink = 120, Forbidden, "cannot_email_reset_link",
        "a password reset link cannot be emailed to this account right now";
    PasswordLinkInvalid = 121, NotFound, "invalid_password_link",
        "this link has already been used, has expired or is incomplete: ask for a new one";
    AccountDeactivated = 122, NotAdmitted, "account_deactivated",
        "the account is deactivated: an administrator can reactivate it";
    PolicyInvalid = 123, BadRequest, "invalid_sign_in_policy",
        "policy: session and idle limits must be 0 or {} to {} minutes, and the help text must be \
         one line of at most {} characters",
        limits::SIGN_IN_MINUTES.start(), limits::SIGN_IN_MINUTES.end(), limits::SIGN_IN_HELP_CHARS_MAX;
    ProviderInvalid = 124, BadRequest, "invalid_provider",
        "provider: the name must have 1 to {} characters; roles must range from admin to guest; \
         the default role must be member or guest; lists can have at most {} entries; the sync \
         interval must be 0 or at least {} minutes; the total size can be at most {} bytes; the \
         kind cannot change",
        limits::SIGN_IN_NAME_CHARS_MAX, limits::PROVIDER_LIST_MAX, limits::SIGN_IN_MINUTES.start(),
        limits::PROVIDER_BYTES_MAX;
    TooManyProviders = 125, BadRequest, "too_many_providers",
        "there are {} identity providers, which is the limit: delete some first", limits::PROVIDERS_MAX;
    NoSuchProvider = 126, NotFound, "provider_not_found", "there is no such identity provider";
    ProviderChanged = 127, NotAdmitted, "provider_changed",
        "the identity provider was changed or unlinked in the meantime: try again";
    ProviderNeeded = 128, BadRequest, "provider_required",
        "password sign-in can be off only while an identity provider is enabled: enable a \
         provider, or turn password sign-in on";
    IdentityTaken = 129, NameTaken, "identity_already_linked",
        "this identity is already linked to another account, or this account is linked to another \
         identity: remove that link first";
    LinkNeeded = 130, LinkNeeded, "link_needed",
        "an account with this email address already exists: sign in to it with another method, \
         then link the identity provider";
    NoAccountForPerson = 131, NotAdmitted, "account_creation_disabled",
        "this identity provider cannot create accounts: link it to an existing account, or ask an \
         administrator";
    SignUpWithoutPasswords = 132, SignUpClosed, "password_sign_up_disabled",
        "password sign-in is turned off: use your team's single sign-on";
    MailedInvitationUses = 133, BadRequest, "email_invitation_single_use",
        "uses: an email invitation can be used only once";
    ImportInvalid = 134, BadRequest, "invalid_import_step",
        "this import step is malformed or exceeds a limit";
    RetentionInvalid = 135, BadRequest, "invalid_retention_policy",
        "days: must be at most {}, and a legal hold can be placed only on a room or a person", limits::RETENTION_DAYS_MAX;
    AccountErased = 136, Forbidden, "account_erased", "the account has been permanently erased";
    BlocksTooLarge = 137, BadRequest, "blocks_too_large",
        "blocks: must have at most {} bytes", limits::BLOCKS_BYTES_MAX;
    NoSuchImportedBot = 158, NotFound, "imported_bot_not_found",
        "there is no such imported bot, or it is deactivated or already has a token";
    BotTokenNeedsOwner = 159, Forbidden, "bot_token_requires_owner",
        "this bot is in private rooms or direct messages that you cannot read: ask an owner to create its token";
    NoSuchBot = 138, NotFound, "bot_not_found",
        "there is no such bot, or it is deactivated or has no access token";
    BotCommandsInvalid = 139, BadRequest, "invalid_bot_commands",
        "commands: at most {} are allowed, and their names must be unique", limits::BOT_COMMANDS_MAX;
    BotEventKindUnknown = 140, BadRequest, "invalid_bot_event_kind",
        "without_events: must be message, mention, reaction or member";
    BotStepInvalid = 141, BadRequest, "invalid_bot_action", "this bot action is malformed or exceeds a limit";
    BotTicketUnknown = 142, Unauthenticated, "invalid_ticket",
        "the ticket has already been used, has expired or is incomplete: request a new one";
    NoSuchStream = 143, NotFound, "stream_not_found",
        "the message is not being streamed, or its stream has ended: edit the message instead";
    StreamOffset = 144, FileOffset, "stream_offset_mismatch",
        "offset: does not match the stream's current length: read the stream again";
    StreamTooLarge = 145, TooLarge, "stream_too_large",
        "text: a stream can have at most {} bytes: continue in a new message", limits::MESSAGE_BYTES_MAX;
    ProviderGovernsAccount = 146, Forbidden, "account_managed_by_provider",
        "this identity provider manages your account: ask an administrator to unlink it";
    ProviderSignInNeeded = 147, PasswordsOff, "sso_required",
        "your identity provider must confirm your account: sign in with single sign-on";
    HeldSyncChanged = 148, BadRequest, "sync_approval_mismatch",
        "approve: this number of people does not match a sync awaiting approval: reload the \
         sign-in settings";
    SectionsInvalid = 149, BadRequest, "invalid_sections",
        "sections: at most {} are allowed, with unique one-line names of 1 to {} characters and \
         at most {} rooms in total, each in one section only",
        limits::SECTIONS_MAX, limits::SECTION_NAME_CHARS_MAX, limits::SECTION_ROOMS_MAX;
    AnnouncementRoom = 157, Forbidden, "announcement_room",
        "this is an announcement room: ask a moderator for permission to post";
    RoomMentionRestricted = 151, Forbidden, "room_mention_restricted",
        "only some people can notify this whole room: remove @channel, @here or the similar mention";
    ExemptInvalid = 152, BadRequest, "invalid_exempt_members",
        "exempt: must list at most {} members of the room", limits::EXEMPT_MEMBERS_MAX;
    TooManyGroupRooms = 153, BadRequest, "too_many_group_rooms",
        "group: at most {} rooms can follow one group: choose another", limits::ROOMS_PER_GROUP_MAX;
    GeneralStaysPublic = 154, Forbidden, "default_room_must_stay_public",
        "every new member joins this room, so it cannot be deleted or made private";
    RoomNameUnconfirmed = 155, BadRequest, "room_name_mismatch",
        "name: must be the current name of the room, to confirm its deletion";
    RoomOnHold = 156, Forbidden, "room_on_legal_hold",
        "a legal hold covers this room, so it cannot be deleted: ask an owner";
    OwnRoomsNotErased = 176, Forbidden, "cannot_erase_own_rooms",
        "rooms: you cannot delete your rooms together with your own account: omit it, or ask an admin";
    OwnErasureBlocked = 177, Forbidden, "cannot_erase_own_account",
        "you cannot erase your own account at the moment: deactivate it, or ask an owner";
    NoSuchMessage = 60, NotFound, "message_not_found", "seq: there is no such message in this room";
    MessageDeleted = 61, NotFound, "message_deleted", "the message was deleted";
    ForeignMessage = 62, Forbidden, "not_author", "only its author can change the message";
    EmojiInvalid = 63, BadRequest, "invalid_emoji",
        "emoji: must be one emoji of at most {} bytes", limits::EMOJI_BYTES_MAX;
    TooManyReactions = 64, BadRequest, "too_many_reactions",
        "a message can have at most {} reactions", limits::REACTIONS_PER_MESSAGE_MAX;
    TooManyPins = 65, BadRequest, "too_many_pins",
        "a room can have at most {} pinned messages: unpin one first",
        limits::PINS_PER_ROOM_MAX;
    NoSuchView = 160, NotFound, "view_not_found", "there is no such view, or it has been closed";
    ViewInvalid = 161, BadRequest, "invalid_view", "the view is malformed or exceeds a limit";
    ViewChanged = 162, FileOffset, "view_hash_mismatch", "hash: the view has changed; use its latest hash";
    ViewStackFull = 163, TooLarge, "too_many_views",
        "a modal can have at most {} views: update the top view instead", limits::VIEW_STACK_MAX;
    ExternalIdTaken = 164, NameTaken, "external_id_taken",
        "external_id: another view of this bot has the same one";
    HomeTabOff = 165, Forbidden, "home_tab_disabled",
        "an admin must turn on the Home tab in the bot's settings";
    ShortcutsInvalid = 166, BadRequest, "invalid_shortcuts",
        "shortcuts: at most {} are allowed, each with a name of 1 to {} characters and a unique \
         callback ID of 1 to {} characters",
        limits::BOT_SHORTCUTS_MAX, limits::SHORTCUT_NAME_CHARS_MAX, limits::VIEW_ID_CHARS_MAX;
    HourlyRooms = 167, HourlyLimit, "hourly_room_limit",
        "you have reached the hourly limit for creating rooms and group conversations";
    HourlyMembers = 168, HourlyLimit, "hourly_member_limit",
        "you have reached the hourly limit for adding people to rooms";
    HourlyFollowers = 169, Forbidden, "hourly_mention_limit",
        "your replies have mentioned {} people in the last hour: remove @here and the groups, or post in the room",
        limits::FOLLOWERS_PER_HOUR;
    PollQuestionInvalid = 178, BadRequest, "invalid_poll_question",
        "question: must be one line of 1 to {} characters", limits::POLL_QUESTION_CHARS_MAX;
    PollOptionsInvalid = 179, BadRequest, "invalid_poll_options",
        "options: must be {} to {} different texts, each one line of 1 to {} characters",
        limits::POLL_OPTIONS_MIN, limits::POLL_OPTIONS_MAX, limits::POLL_OPTION_CHARS_MAX;
    PollEndInvalid = 180, BadRequest, "invalid_poll_end",
        "ends_ms: must be in the future, and at most {} days from now", limits::POLL_DAYS_MAX;
    NoSuchPoll = 181, NotFound, "poll_not_found", "there is no such poll, or it has been deleted";
    PollChoiceUnknown = 182, BadRequest, "invalid_poll_choice",
        "choices: must be indexes of the poll's options, starting at 0";
    PollChoiceSingle = 183, BadRequest, "single_choice_poll", "choices: this poll allows only one choice";
    PollEnded = 184, Forbidden, "poll_ended", "this poll has ended, so its votes can no longer change";
    PollNotEditable = 185, BadRequest, "cannot_edit_poll",
        "a poll cannot be edited, because that would change the meaning of its votes: delete it and create a new one";
    BotUrlsInvalid = 186, BadRequest, "invalid_bot_urls",
        "a bot can have {} command URLs and {} redirect URLs, and each URL can have {} bytes",
        limits::BOT_COMMANDS_MAX, limits::BOT_REDIRECTS_MAX, limits::HOOK_URL_BYTES_MAX;
    BotNeedsOwner = 187, Forbidden, "bot_access_requires_owner",
        "this could reveal the bot's private conversations, so it needs a signed-in owner or the \
         admin who holds the bot's token";
    SetupLinkNeeded = 195, SignUpClosed, "setup_link_required",
        "this server has no owner yet: open the link that `chatterbox setup-link` prints on the server";
    OwnerExists = 196, Forbidden, "owner_exists",
        "this team already has an owner: to get back in, see `chatterbox user --help`";
    PasswordNeedsOwner = 197, Forbidden, "password_reset_requires_owner",
        "only an owner can set another user's password or see their reset link: have the link \
         emailed to the user, or ask an owner";
    ReactivationNeedsOwner = 199, Forbidden, "reactivation_requires_owner",
        "through a group, this account would join a private room that you are not in: ask an owner \
         to reactivate it";
    GroupNeedsOwner = 198, Forbidden, "group_change_requires_owner",
        "a private room that you are not in follows this group, so only a signed-in owner or an \
         admin in that room can change the group's members";
    BotHasRequestUrl = 188, Forbidden, "bot_has_request_url",
        "this bot has a request URL: to use Socket Mode, ask an admin to remove its URLs";
    BotSubscriptionsInvalid = 189, BadRequest, "invalid_bot_subscriptions",
        "subscriptions: at most {} are allowed, each the name of a Slack event such as app_mention or message.im",
        limits::BOT_SUBSCRIPTIONS_MAX;
    BotCodeUnknown = 190, NotFound, "invalid_authorization_code",
        "this authorization code is unknown, used or expired";
    HuddlesOff = 191, Forbidden, "huddles_disabled", "an admin has turned huddles off";
    HuddleWithBot = 192, Forbidden, "bot_cannot_join_huddle", "a bot cannot take part in a huddle";
    HuddleNotEditable = 193, BadRequest, "cannot_edit_huddle", "a huddle has no text to edit";
    MaybeSent = 200, BadRequest, "maybe_already_sent",
        "disk damage on the server has destroyed a message that may be this one: send it again with a new cid";
    HuddleModeUnknown = 194, BadRequest, "invalid_huddle_mode", "huddles: must be on, relay_only or off";
    BlockedByPerson = 170, Forbidden, "blocked_by_user",
        "this person does not accept direct messages or invitations from you";
    PersonBlocked = 171, Forbidden, "user_blocked", "you have blocked this person: unblock them first";
    NotBlockable = 172, BadRequest, "cannot_block_user", "you cannot block yourself or the reminder bot";
    TooManyBlocked = 173, BadRequest, "too_many_blocked_users",
        "you can block at most {} people: unblock someone first", limits::BLOCKED_MAX;
    NotHideable = 174, Forbidden, "cannot_hide_room",
        "only a direct conversation can be hidden: leave the room instead";
    TooManyOwnEmoji = 175, BadRequest, "too_many_own_emoji",
        "you can add at most {} custom emoji: delete one of yours, or ask an admin", limits::EMOJI_PER_PERSON_MAX;
    ManagerInvalid = 201, BadRequest, "invalid_manager",
        "a manager must be an active member of the room, and cannot be a guest or a bot";
    TooManyManagers = 202, BadRequest, "too_many_managers",
        "a room can have at most {} managers: dismiss one first", limits::MANAGERS_MAX;
    GuestNeedsManager = 203, Forbidden, "guest_requires_manager",
        "only a manager can add a guest to a private room: ask a manager of the room";
    EndDateInvalid = 204, BadRequest, "invalid_end_date",
        "until_ms: must be within the next 100 years, and the account must be a guest";
    ManagerHooksOff = 205, Forbidden, "manager_webhooks_off",
        "only admins can add webhooks in this team: ask an admin";
    TooManyOwnHooks = 206, BadRequest, "too_many_own_webhooks",
        "you can add at most {} webhooks: delete one of yours, or ask an admin", limits::HOOKS_PER_MANAGER_MAX;
    TooManyAddedMembers = 207, BadRequest, "too_many_added_members",
        "users: must list at most {} accounts", limits::ADDED_MEMBERS_MAX;
}

impl CommandRefusal {
    pub(crate) const fn number(self) -> u64 {
        self as u64
    }
}

/// Every error that a command can get, for the manual.
pub fn all_refusals() -> impl Iterator<Item = Refusal> {
    CommandRefusal::ALL.iter().map(|refusal| refusal.to_wire())
}

/// Why a read of a room is rejected.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReadRefusal {
    /// The room does not exist, or the caller may not know of it, as with a private room of which
    /// the caller is not a member.
    NoSuchRoom,
    /// The caller is not a member, but can join the room.
    NotMember,
}

/// Why a node is not registered. A retry gets the same error.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum RegistrationRefusal {
    #[error("disk_id: must have {} bytes", limits::DISK_ID_BYTES)]
    DiskId,
    #[error("address: must have 1 to {} bytes", limits::NODE_ADDRESS_BYTES_MAX)]
    Address,
    #[error("the limit of {} registered nodes is reached", limits::NODES_MAX)]
    TooMany,
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Property: stored numbers keep their meaning.
    #[test]
    fn keeps_stored_numbers() {
        let numbers: Vec<u64> = CommandRefusal::ALL
            .iter()
            .map(|refusal| refusal.number())
            .collect();
        let mut numbers = numbers;
        numbers.sort_unstable();
        let expected: Vec<u64> = (1..=17).chain(21..=207).collect();
        assert_eq!(numbers, expected);
        for refusal in CommandRefusal::ALL {
            assert_eq!(
                CommandRefusal::from_number(refusal.number()),
                Some(*refusal)
            );
            assert!(!refusal.to_wire().message.is_empty());
        }
        for unknown in [0, 208] {
            assert_eq!(CommandRefusal::from_number(unknown), None);
        }
    }
}
