//! The reasons why the state machine rejects a command, a read or the registration of a node.
//!
//! A rejection is an ordinary result, not a failure of the replica: every replica returns the same one.

use proto::v1::{Refusal, RefusalCode};

use crate::limits;

/// Declares the reasons for rejecting a command, one row each: name, number, client error code, message. A
/// single table ensures that no reason lacks a message, which would stop every replica that needed it.
macro_rules! command_refusals {
    ($($name:ident = $number:literal, $code:ident, $($message:expr),+;)+) => {
        /// Why a command is rejected. The numbers are stored permanently and never reused. The message is not
        /// stored, so it can be improved.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        #[repr(u8)]
        pub(crate) enum CommandRefusal {
            $($name = $number,)+
        }

        impl CommandRefusal {
            #[cfg(test)]
            const ALL: &[Self] = &[$(Self::$name,)+];

            pub(crate) const fn from_number(number: u64) -> Option<Self> {
                match number {
                    $($number => Some(Self::$name),)+
                    _ => None,
                }
            }

            pub(crate) fn to_wire(self) -> Refusal {
                let (code, message) = match self {
                    $(Self::$name => (RefusalCode::$code, format!($($message),+)),)+
                };
                Refusal {
                    code: code.into(),
                    message,
                    ..Refusal::default()
                }
            }
        }
    };
}

command_refusals! {
    CidLength = 1, BadRequest, "cid: must have {} bytes", limits::CID_BYTES;
    NotSignedIn = 2, Unauthenticated, "the account does not exist or is deactivated: sign in again";
    SignUpSignedIn = 3, BadRequest, "a sign-up must not have an author";
    TokenHashLength = 4, BadRequest, "token_hash: must have {} bytes", limits::TOKEN_HASH_BYTES;
    TokenHashUsed = 5, BadRequest, "token_hash: already in use";
    ForeignSession = 6, Forbidden, "the session belongs to another account";
    PersonNameLength = 7, BadRequest,
        "name: must have 1 to {} characters", limits::PERSON_NAME_CHARS_MAX;
    PersonNameCharacters = 8, BadRequest,
        "name: must not contain control characters or invisible characters";
    PersonNameTaken = 9, NameTaken, "this name is already taken";
    RoomNameLength = 10, BadRequest,
        "name: must have 1 to {} characters", limits::ROOM_NAME_CHARS_MAX;
    RoomNameCharacters = 11, BadRequest,
        "name: must contain only letters, digits, - and _";
    RoomNameTaken = 12, NameTaken, "a room with this name already exists";
    NoSuchRoom = 13, NotFound, "there is no such room";
    NotMember = 14, NotMember, "join the room first";
    MessageBlank = 15, BadRequest, "body: the message is empty";
    MessageTooLarge = 16, BadRequest,
        "body: must have at most {} bytes", limits::MESSAGE_BYTES_MAX;
    ReplyTargetMissing = 17, BadRequest, "reply_to: there is no such message in this room";
    // The next three reject commands that are out of order in a producer session, which numbers a
    // client's commands. These rejections are never stored (producers.rs).
    SequenceGap = 18, SequenceGap, "an earlier command of this producer session is missing";
    SequenceUsed = 19, SequenceUsed,
        "another command of this producer session already has this number";
    ProducerSessionClosed = 20, SenderSessionClosed,
        "the producer session is closed: open a new one";
    ClusterRoom = 21, Forbidden,
        "the cluster room is read-only, and nobody can leave it";
    ClusterEventInvalid = 22, BadRequest, "invalid cluster event";
    PasswordChanged = 23, PasswordChanged, "the password was changed in the meantime: try again";
    PasswordInvalid = 24, BadRequest,
        "password: must be an argon2id PHC string of at most {} bytes",
        limits::PASSWORD_BYTES_MAX;
    DeviceInvalid = 25, BadRequest,
        "device: must have at most {} bytes and no control characters",
        limits::DEVICE_BYTES_MAX;
    ColourUnknown = 26, BadRequest, "colour: must be 0 to {}", limits::COLOUR_MAX;
    RoleUnknown = 27, BadRequest, "role: cannot be assigned here";
    RoleTooLow = 28, Forbidden, "your role does not allow this";
    NoSuchPerson = 29, NotFound, "there is no such person";
    LastOwner = 30, Forbidden, "this is the last owner: make someone else an owner first";
    SignUpModeUnknown = 31, BadRequest, "sign_up: must be open, invitation or closed";
    SignUpClosed = 32, SignUpClosed, "sign-up is closed";
    InvitationNeeded = 33, SignUpClosed, "you need an invitation to sign up";
    InvitationInvalid = 34, SignUpClosed, "the invitation is not valid, or is used up";
    InvitationUses = 35, BadRequest, "uses: must be 1 to {}", limits::INVITATION_USES_MAX;
    RoomArchived = 36, RoomArchived, "the room is archived and read-only";
    DirectRoom = 37, Forbidden,
        "a direct message cannot be managed: you cannot change its members or other people's messages";
    DirectMemberCount = 38, BadRequest,
        "people: must not be empty, and a direct message can have at most {} members, including you", limits::DIRECT_MEMBERS_MAX;
    TopicInvalid = 39, BadRequest,
        "topic: must have at most {} characters and no control characters",
        limits::TOPIC_CHARS_MAX;
    DefaultRoom = 40, Forbidden, "the default room cannot be archived";
    LevelUnknown = 41, BadRequest, "level: must be mentions, all or nothing";
    OwnMessage = 42, BadRequest, "this is your own message: delete it instead";
    TooManyOwnReactions = 43, BadRequest,
        "you have reached the limit of {} reactions to this message: remove one first",
        limits::REACTIONS_PER_PERSON_MAX;
    TooManyOwnPins = 44, BadRequest,
        "you have reached the limit of {} pinned messages in this room: unpin one first",
        limits::PINS_PER_PERSON_MAX;
    TitleInvalid = 82, BadRequest,
        "title: must have at most {} characters and no control characters", limits::TITLE_CHARS_MAX;
    PronounsInvalid = 83, BadRequest,
        "pronouns: must have at most {} characters and no control characters",
        limits::PRONOUNS_CHARS_MAX;
    TimeZoneInvalid = 84, BadRequest, "time_zone: must be a name such as Europe/Berlin";
    StatusInvalid = 45, BadRequest,
        "status: must have at most {} characters and no control characters",
        limits::STATUS_CHARS_MAX;
    TeamInvalid = 46, BadRequest,
        "team: must have at most {} visible characters", limits::TEAM_NAME_CHARS_MAX;
    NoSuchFile = 47, NotFound,
        "files: the file does not exist or is attached to another message: upload it again";
    FileIncomplete = 48, BadRequest, "files: the upload is not complete";
    TooManyFiles = 49, BadRequest,
        "files: a message can have at most {}", limits::FILES_PER_MESSAGE_MAX;
    FileNameInvalid = 50, BadRequest,
        "name: must have 1 to {} bytes, and no / or control characters", limits::FILE_NAME_BYTES_MAX;
    FileTooLarge = 51, TooLarge, "size: the file is too large";
    FileOffset = 52, FileOffset, "offset: does not match the number of bytes uploaded so far";
    FileChunkInvalid = 53, BadRequest,
        "chunks: each must have 1 to {} bytes, and together they must not exceed the file size",
        limits::FILE_CHUNK_BYTES_MAX;
    AccountQuota = 54, TooLarge,
        "this upload would exceed your storage quota: delete some messages with files first";
    TotalQuota = 55, TooLarge,
        "this upload would exceed the server's storage quota: contact an administrator";
    TooManyUploads = 56, TooLarge,
        "you can have at most {} unsent uploads: send or delete some first",
        limits::UPLOADS_MAX;
    LanguageInvalid = 150, BadRequest,
        "language: must be a language tag of up to {} characters, such as de or pt-BR",
        limits::LANGUAGE_BYTES_MAX;
    NotificationPreferencesInvalid = 57, BadRequest,
        "preferences: must have at most {} keywords of up to {} characters each, valid times of \
         day and a valid time zone",
        limits::KEYWORDS_MAX, limits::KEYWORD_CHARS_MAX;
    PushInvalid = 58, BadRequest,
        "push: needs an endpoint URL of at most {} bytes and the browser's keys",
        limits::PUSH_ENDPOINT_BYTES_MAX;
    NotificationsClaimed = 59, Forbidden, "another gateway sends these notifications";
    MailAddressInvalid = 66, BadRequest,
        "email: must be an email address of at most {} bytes", limits::MAIL_ADDRESS_BYTES_MAX;
    TooManyHooks = 67, BadRequest,
        "the limit is {} incoming and {} outgoing webhooks: delete some first",
        limits::HOOKS_MAX, limits::OUTGOING_HOOKS_MAX;
    TooManyReminders = 68, BadRequest,
        "there are {} reminders, which is the limit: delete some first", limits::REMINDERS_PER_PERSON_MAX;
    TimeInPast = 85, BadRequest, "at_ms: this time has passed: choose one in the future";
    TimeTooFar = 86, BadRequest,
        "at_ms: must be at most {} days from now", limits::SCHEDULED_AHEAD_DAYS_MAX;
    TooManySaved = 87, BadRequest,
        "there are {} saved messages, which is the limit: remove some first", limits::SAVED_PER_PERSON_MAX;
    TooManyScheduled = 88, BadRequest,
        "there are {} scheduled messages, which is the limit: send or delete some first",
        limits::SCHEDULED_PER_PERSON_MAX;
    NoSuchScheduled = 89, NotFound, "there is no such scheduled message: it may have been sent";
    NoSuchReminder = 90, NotFound, "there is no such reminder: it may have been sent";
    TooManyTokens = 69, BadRequest,
        "there are {} access tokens (including those of bots created with them), which is the \
         limit: revoke some first",
        limits::TOKENS_PER_PERSON_MAX;
    TokenScopeMissing = 70, BadRequest, "scope: is missing";
    OutgoingHookInvalid = 71, BadRequest,
        "needs a URL of at most {} bytes and a secret of {} to {} bytes",
        limits::HOOK_URL_BYTES_MAX, limits::HOOK_SECRET_BYTES.start(), limits::HOOK_SECRET_BYTES.end();
    SlashCommandInvalid = 72, BadRequest,
        "command: must have 1 to {} lowercase letters, digits, - or _, and a description of at \
         most {} characters",
        limits::SLASH_COMMAND_BYTES_MAX, limits::HOOK_DESCRIPTION_CHARS_MAX;
    SlashCommandTaken = 73, NameTaken, "command: a slash command with this name already exists";
    TriggerWordsInvalid = 74, BadRequest,
        "words: must be at most {} words of up to {} characters each",
        limits::TRIGGER_WORDS_MAX, limits::TRIGGER_WORD_CHARS_MAX;
    DeliveryClaimed = 75, Forbidden, "another gateway sends these messages";
    // The command was skipped because of a bug (failure.rs). Clients do not retry on this code.
    Skipped = 77, BadRequest,
        "this request failed because of a bug in the server; nothing was changed: contact an \
         administrator";
    ProgramAccount = 76, Forbidden,
        "this account belongs to an integration: it cannot change roles or have a password, \
         additional tokens or notifications";
    ParentTokenEnded = 78, Unauthenticated,
        "this access token has expired or was revoked: sign in, or use another token";
    PasswordOfBot = 79, Forbidden,
        "this bot's password cannot be changed: an administrator must change the account's role first";
    LeaseHeld = 80, Forbidden, "another gateway holds the lease for jobs";
    LeaseInvalid = 81, BadRequest,
        "lease: needs a holder id of {} bytes and allows at most {} ms, {} progress reports and {} \
         results; each result needs a kind, and its error can have at most {} characters",
        limits::LEASE_HOLDER_BYTES, limits::LEASE_MS_MAX, limits::JOB_PROGRESS_MAX,
        limits::JOB_KINDS_MAX, limits::JOB_ERROR_CHARS_MAX;
    NoSuchGroup = 91, NotFound, "there is no such group";
    TooManyGroups = 92, BadRequest,
        "there are {} groups, which is the limit: delete some first", limits::GROUPS_MAX;
    TooManyGroupMembers = 93, BadRequest,
        "members: a group can have at most {}", limits::GROUP_MEMBERS_MAX;
    GroupDescriptionInvalid = 94, BadRequest,
        "description: must have at most {} characters and no control characters",
        limits::GROUP_DESCRIPTION_CHARS_MAX;
    DefaultRoomsInvalid = 95, BadRequest,
        "default_rooms: must be at most {} public rooms that are not archived",
        limits::DEFAULT_ROOMS_MAX;
    CallUrlInvalid = 96, BadRequest,
        "call_url: must be an https URL of at most {} bytes, without spaces",
        limits::CALL_URL_BYTES_MAX;
    InvitationEndInvalid = 97, BadRequest,
        "until_ms: must be a time in the future, in milliseconds since 1970";
    InvitationUsedUp = 98, SignUpClosed, "the invitation is used up: ask for a new one";
    InvitationExpired = 99, SignUpClosed, "the invitation has expired: ask for a new one";
    InvitationRevoked = 100, SignUpClosed, "the invitation was revoked: ask for a new one";
    InvitationUnknown = 101, SignUpClosed,
        "there is no such invitation: check that the link is complete";
    EmojiNameInvalid = 102, BadRequest,
        "name: must have 1 to {} lowercase letters, digits, _, - or +", limits::EMOJI_NAME_BYTES_MAX;
    EmojiNameTaken = 103, NameTaken, "name: an emoji with this name already exists";
    TooManyEmoji = 104, BadRequest,
        "there are {} custom emoji, which is the limit: delete some first", limits::CUSTOM_EMOJI_MAX;
    NoSuchEmoji = 105, BadRequest, "emoji: there is no custom emoji with this name";
    LinkPreviewInvalid = 106, BadRequest,
        "previews: at most {} are allowed, each with a URL of at most {} bytes and short, \
         single-line text",
        limits::LINK_PREVIEWS_MAX, limits::LINK_BYTES_MAX;
    ProofInvalid = 107, BadRequest, "the sign-in credentials are incomplete or too large";
    ProofUsed = 108, PasswordChanged,
        "this code or passkey has already been used or has expired: try a new one";
    SecondFactorNeeded = 109, SecondFactorNeeded,
        "this account uses two-factor authentication: sign in with the web app, or send the \
         authenticator app's code as `code`";
    // Gateways of earlier releases receive this error, so it uses a code that they know.
    PasswordInsufficient = 110, Forbidden,
        "this account cannot sign in with a password alone: use the web app to sign in with \
         two-factor authentication or single sign-on";
    CodesLocked = 111, Locked,
        "too many wrong codes: try again later, or use a recovery code or a passkey";
    PasswordsOff = 112, PasswordsOff,
        "password sign-in is turned off: this account must use single sign-on";
    DeviceSessionNeeded = 113, Forbidden,
        "this request requires a signed-in session, not an access token: sign in";
    ConfirmationNeeded = 114, ConfirmationNeeded,
        "confirm your identity with POST /api/v1/me/confirm, then repeat the request with a new cid";
    FactorInvalid = 115, BadRequest,
        "the second factor is incomplete or already registered, or its name is not 1 to {} \
         characters long",
        limits::SIGN_IN_NAME_CHARS_MAX;
    TooManyPasskeys = 116, BadRequest,
        "there are {} passkeys, which is the limit: remove some first", limits::PASSKEYS_MAX;
    NoSecondFactor = 117, BadRequest, "two-factor authentication is not set up for this account";
    SecondFactorRequired = 118, Forbidden,
        "the team requires two-factor authentication: add another authenticator app or passkey first";
    LastWayIn = 119, Forbidden,
        "this is the account's only sign-in method: set a password or link another identity \
         provider first";
    NoMailedLink = 120, Forbidden, "a password reset link cannot be emailed to this account right now";
    PasswordLinkInvalid = 121, NotFound,
        "this link has already been used, has expired or is incomplete: ask for a new one";
    AccountDeactivated = 122, NotAdmitted,
        "the account is deactivated: an administrator can reactivate it";
    PolicyInvalid = 123, BadRequest,
        "policy: session and idle limits must be 0 or {} to {} minutes, and the help text must be \
         one line of at most {} characters",
        limits::SIGN_IN_MINUTES.start(), limits::SIGN_IN_MINUTES.end(), limits::SIGN_IN_HELP_CHARS_MAX;
    ProviderInvalid = 124, BadRequest,
        "provider: the name must have 1 to {} characters; roles must range from admin to guest; \
         the default role must be member or guest; lists can have at most {} entries; the sync \
         interval must be 0 or at least {} minutes; the total size can be at most {} bytes; the \
         kind cannot change",
        limits::SIGN_IN_NAME_CHARS_MAX, limits::PROVIDER_LIST_MAX, limits::SIGN_IN_MINUTES.start(),
        limits::PROVIDER_BYTES_MAX;
    TooManyProviders = 125, BadRequest,
        "there are {} identity providers, which is the limit: delete some first", limits::PROVIDERS_MAX;
    NoSuchProvider = 126, NotFound, "there is no such identity provider";
    ProviderChanged = 127, NotAdmitted,
        "the identity provider was changed or unlinked in the meantime: try again";
    ProviderNeeded = 128, BadRequest,
        "password sign-in can be off only while an identity provider is enabled: enable a \
         provider, or turn password sign-in on";
    IdentityTaken = 129, NameTaken,
        "this identity is already linked to another account, or this account is linked to another \
         identity: remove that link first";
    LinkNeeded = 130, LinkNeeded,
        "an account with this email address already exists: sign in to it with another method, \
         then link the identity provider";
    NoAccountForPerson = 131, NotAdmitted,
        "this identity provider cannot create accounts: link it to an existing account, or ask an \
         administrator";
    SignUpWithoutPasswords = 132, SignUpClosed,
        "password sign-in is turned off: use your team's single sign-on";
    MailedInvitationUses = 133, BadRequest, "uses: an email invitation can be used only once";
    ImportInvalid = 134, BadRequest, "this import step is malformed or exceeds a limit";
    RetentionInvalid = 135, BadRequest,
        "days: must be at most {}, and a legal hold can be placed only on a room or a person", limits::RETENTION_DAYS_MAX;
    AccountErased = 136, Forbidden, "the account has been permanently erased";
    BlocksTooLarge = 137, BadRequest, "blocks: must have at most {} bytes", limits::BLOCKS_BYTES_MAX;
    NoSuchImportedBot = 158, NotFound,
        "there is no such imported bot, or it is deactivated or already has a token";
    BotTokenNeedsOwner = 159, Forbidden,
        "this bot is in private rooms or direct messages that you cannot read: ask an owner to create its token";
    NoSuchBot = 138, NotFound, "there is no such bot, or it is deactivated or has no access token";
    BotCommandsInvalid = 139, BadRequest,
        "commands: at most {} are allowed, and their names must be unique", limits::BOT_COMMANDS_MAX;
    BotEventKindUnknown = 140, BadRequest, "without_events: must be message, mention, reaction or member";
    BotStepInvalid = 141, BadRequest, "this bot action is malformed or exceeds a limit";
    BotTicketUnknown = 142, Unauthenticated,
        "the ticket has already been used, has expired or is incomplete: request a new one";
    NoSuchStream = 143, NotFound,
        "the message is not being streamed, or its stream has ended: edit the message instead";
    StreamOffset = 144, FileOffset,
        "offset: does not match the stream's current length: read the stream again";
    StreamTooLarge = 145, TooLarge,
        "text: a stream can have at most {} bytes: continue in a new message", limits::MESSAGE_BYTES_MAX;
    ProviderGovernsAccount = 146, Forbidden,
        "this identity provider manages your account: ask an administrator to unlink it";
    ProviderSignInNeeded = 147, PasswordsOff,
        "your identity provider must confirm your account: sign in with single sign-on";
    HeldSyncChanged = 148, BadRequest,
        "approve: this number of people does not match a sync awaiting approval: reload the \
         sign-in settings";
    SectionsInvalid = 149, BadRequest,
        "sections: at most {} are allowed, with unique one-line names of 1 to {} characters and \
         at most {} rooms in total, each in one section only",
        limits::SECTIONS_MAX, limits::SECTION_NAME_CHARS_MAX, limits::SECTION_ROOMS_MAX;
    AnnouncementRoom = 157, Forbidden,
        "this is an announcement room: ask a moderator for permission to post";
    RoomMentionRestricted = 151, Forbidden,
        "only some people can notify this whole room: remove @channel, @here or the similar mention";
    ExemptInvalid = 152, BadRequest,
        "exempt: must list at most {} members of the room", limits::EXEMPT_MEMBERS_MAX;
    TooManyGroupRooms = 153, BadRequest,
        "group: at most {} rooms can follow one group: choose another", limits::ROOMS_PER_GROUP_MAX;
    GeneralStaysPublic = 154, Forbidden,
        "every new member joins this room, so it cannot be deleted or made private";
    RoomNameUnconfirmed = 155, BadRequest,
        "name: must be the current name of the room, to confirm its deletion";
    RoomOnHold = 156, Forbidden,
        "a legal hold covers this room, so it cannot be deleted: ask an owner";
    OwnRoomsNotErased = 176, Forbidden,
        "rooms: you cannot delete your rooms together with your own account: omit it, or ask an admin";
    OwnErasureBlocked = 177, Forbidden,
        "you cannot erase your own account at the moment: deactivate it, or ask an owner";
    NoSuchMessage = 60, NotFound, "seq: there is no such message in this room";
    MessageDeleted = 61, NotFound, "the message was deleted";
    ForeignMessage = 62, Forbidden, "only its author can change the message";
    EmojiInvalid = 63, BadRequest,
        "emoji: must be one emoji of at most {} bytes", limits::EMOJI_BYTES_MAX;
    TooManyReactions = 64, BadRequest,
        "a message can have at most {} reactions", limits::REACTIONS_PER_MESSAGE_MAX;
    TooManyPins = 65, BadRequest,
        "a room can have at most {} pinned messages: unpin one first",
        limits::PINS_PER_ROOM_MAX;
    NoSuchView = 160, NotFound, "there is no such view, or it has been closed";
    ViewInvalid = 161, BadRequest, "the view is malformed or exceeds a limit";
    ViewChanged = 162, FileOffset, "hash: the view has changed; use its latest hash";
    ViewStackFull = 163, TooLarge,
        "a modal can have at most {} views: update the top view instead", limits::VIEW_STACK_MAX;
    ExternalIdTaken = 164, NameTaken, "external_id: another view of this bot has the same one";
    HomeTabOff = 165, Forbidden, "an admin must turn on the Home tab in the bot's settings";
    ShortcutsInvalid = 166, BadRequest,
        "shortcuts: at most {} are allowed, each with a name of 1 to {} characters and a unique \
         callback ID of 1 to {} characters",
        limits::BOT_SHORTCUTS_MAX, limits::SHORTCUT_NAME_CHARS_MAX, limits::VIEW_ID_CHARS_MAX;
    HourlyRooms = 167, HourlyLimit,
        "you have reached the hourly limit for creating rooms and group conversations";
    HourlyMembers = 168, HourlyLimit,
        "you have reached the hourly limit for adding people to rooms";
    HourlyFollowers = 169, Forbidden,
        "your replies have mentioned {} people in the last hour: remove @here and the groups, or post in the room",
        limits::FOLLOWERS_PER_HOUR;
    PollQuestionInvalid = 178, BadRequest,
        "question: must be one line of 1 to {} characters", limits::POLL_QUESTION_CHARS_MAX;
    PollOptionsInvalid = 179, BadRequest,
        "options: must be {} to {} different texts, each one line of 1 to {} characters",
        limits::POLL_OPTIONS_MIN, limits::POLL_OPTIONS_MAX, limits::POLL_OPTION_CHARS_MAX;
    PollEndInvalid = 180, BadRequest,
        "ends_ms: must be in the future, and at most {} days from now", limits::POLL_DAYS_MAX;
    NoSuchPoll = 181, NotFound, "there is no such poll, or it has been deleted";
    PollChoiceUnknown = 182, BadRequest, "choices: must be indexes of the poll's options, starting at 0";
    PollChoiceSingle = 183, BadRequest, "choices: this poll allows only one choice";
    PollEnded = 184, Forbidden, "this poll has ended, so its votes can no longer change";
    PollNotEditable = 185, BadRequest,
        "a poll cannot be edited, because that would change the meaning of its votes: delete it and create a new one";
    BotUrlsInvalid = 186, BadRequest,
        "a bot can have {} command URLs and {} redirect URLs, and each URL can have {} bytes",
        limits::BOT_COMMANDS_MAX, limits::BOT_REDIRECTS_MAX, limits::HOOK_URL_BYTES_MAX;
    BotNeedsOwner = 187, Forbidden,
        "this could reveal the bot's private conversations, so it needs a signed-in owner or the \
         admin who holds the bot's token";
    SetupLinkNeeded = 195, SignUpClosed,
        "this server has no owner yet: open the link that `chatterbox setup-link` prints on the server";
    OwnerExists = 196, Forbidden,
        "this team already has an owner: to get back in, see `chatterbox user --help`";
    PasswordNeedsOwner = 197, Forbidden,
        "only an owner can set another user's password or see their reset link: have the link \
         emailed to the user, or ask an owner";
    ReactivationNeedsOwner = 199, Forbidden,
        "through a group, this account would join a private room that you are not in: ask an owner \
         to reactivate it";
    GroupNeedsOwner = 198, Forbidden,
        "a private room that you are not in follows this group, so only a signed-in owner or an \
         admin in that room can change the group's members";
    BotHasRequestUrl = 188, Forbidden,
        "this bot has a request URL: to use Socket Mode, ask an admin to remove its URLs";
    BotSubscriptionsInvalid = 189, BadRequest,
        "subscriptions: at most {} are allowed, each the name of a Slack event such as app_mention or message.im",
        limits::BOT_SUBSCRIPTIONS_MAX;
    BotCodeUnknown = 190, NotFound, "this authorization code is unknown, used or expired";
    HuddlesOff = 191, Forbidden, "an admin has turned huddles off";
    HuddleWithBot = 192, Forbidden, "a bot cannot take part in a huddle";
    HuddleNotEditable = 193, BadRequest, "a huddle has no text to edit";
    HuddleModeUnknown = 194, BadRequest, "huddles: must be on, relay_only or off";
    BlockedByPerson = 170, Forbidden,
        "this person does not accept direct messages or invitations from you";
    PersonBlocked = 171, Forbidden, "you have blocked this person: unblock them first";
    NotBlockable = 172, BadRequest, "you cannot block yourself or the reminder bot";
    TooManyBlocked = 173, BadRequest,
        "you can block at most {} people: unblock someone first", limits::BLOCKED_MAX;
    NotHideable = 174, Forbidden, "only a direct conversation can be hidden: leave the room instead";
    TooManyOwnEmoji = 175, BadRequest,
        "you can add at most {} custom emoji: delete one of yours, or ask an admin", limits::EMOJI_PER_PERSON_MAX;
}

impl CommandRefusal {
    pub(crate) const fn number(self) -> u64 {
        self as u64
    }

    /// Whether the command was rejected only because it is out of order. It can succeed later.
    pub(crate) const fn is_sequencing(self) -> bool {
        matches!(
            self,
            Self::SequenceGap | Self::SequenceUsed | Self::ProducerSessionClosed
        )
    }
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
        let expected: Vec<u64> = (1..=199).collect();
        assert_eq!(numbers, expected);
        for refusal in CommandRefusal::ALL {
            assert_eq!(
                CommandRefusal::from_number(refusal.number()),
                Some(*refusal)
            );
            assert!(!refusal.to_wire().message.is_empty());
        }
        for unknown in [0, 200] {
            assert_eq!(CommandRefusal::from_number(unknown), None);
        }
    }
}
