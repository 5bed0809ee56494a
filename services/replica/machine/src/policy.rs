//! The policy of every command: who may send it, how long its answer is stored, and what gateways
//! must reload after it succeeds.
//!
//! The table is an exhaustive `match`, so a new command does not compile without an entry.
//!
//! Tests: tests/suite/commands/permissions.rs repeats the permissions and compares each one with the
//! state machine. docs/protocol.md lists them for client authors.

use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::record_transfer::Kind as TransferKind;
use proto::v1::{TeamChanges, import};

use crate::model::ids::UserId;
use crate::model::rules::{Rule, Rules};
use crate::permissions::{Allowed, Exclusion, Permission};
use crate::storage::dedupe::Retention;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Policy {
    pub(crate) permission: Permission,
    /// An operator or an identity provider can also cause the command. Its author is then user 0.
    pub(crate) allows_system: bool,
    pub(crate) retention: Retention,
    /// The command can change the job runner's work without posting a message, so gateways must
    /// wake the runner. Setting this needlessly costs the gateways one read, and omitting it delays
    /// a job.
    pub(crate) wakes_jobs: bool,
    /// The team data that clients must reload. An unnecessary reload costs each client a small frame, and a
    /// missing one leaves clients outdated until they reconnect.
    pub(crate) team_change: Option<TeamChange>,
}

/// Team data that every connected client must reload. `Context::insert_account`, `store_role` and
/// `store_active` report their changes themselves.
#[derive(Clone, Copy, Debug)]
pub(crate) enum TeamChange {
    Author,
    Person(UserId),
    Groups,
    Emoji,
    Settings,
}

/// For commands that affect only the member who sends them. They also work in archived rooms.
const AS_MEMBER: &[Exclusion] = &[Exclusion::Cluster, Exclusion::NonMember];
/// For commands that post or change messages.
const CHANGES_MESSAGES: &[Exclusion] = &[
    Exclusion::Cluster,
    Exclusion::NonMember,
    Exclusion::Archived,
];
/// For commands that work in archived rooms, but not in direct rooms.
pub(crate) const IN_GROUP: &[Exclusion] =
    &[Exclusion::Cluster, Exclusion::NonMember, Exclusion::Direct];
/// For commands that change a room or what others did in it. Members of a direct room are equals, so a
/// moderator must not remove what another member wrote there.
const MANAGES_ROOM: &[Exclusion] = &[
    Exclusion::Cluster,
    Exclusion::NonMember,
    Exclusion::Direct,
    Exclusion::Archived,
];

/// The permission to post a message, which is the same under all rules. Scheduled messages and reminders
/// need it too.
pub(crate) const POST_MESSAGE: Permission = Permission::new(Allowed::AnyAccount, CHANGES_MESSAGES);

/// The policy under the current rules.
fn current(body: &Body) -> Policy {
    use Allowed::{Admins, Anonymous, AnyAccount, Bots, Insiders, Managers, Owners};
    use Retention::Recent;
    use TeamChange::{Author, Emoji, Groups, Person, Settings};

    match body {
        // Accounts.
        Body::CreateAccount(_) => allow(Anonymous),
        Body::ChangeProfile(command) if command.user != 0 => allow(Admins)
            .retain(Recent)
            .changes(Person(UserId(command.user))),
        Body::ChangeProfile(_) => allow(AnyAccount).retain(Recent).changes(Author),
        // Any account may change its own photo and deactivate itself.
        Body::SetPicture(command) => allow(Admins)
            .retain(Recent)
            .changes(Person(UserId(command.user))),
        Body::SetActive(_) | Body::SetRole(_) | Body::CreateBot(_) => allow(Admins),
        Body::SetGuestEnd(_) => allow(Admins).wake_jobs(),
        Body::CreateToken(_) => allow(AnyAccount),
        Body::ReportTokenUse(_) => allow(Anonymous).retain(Retention::None),

        // Bots. `wake_jobs` also makes the bots' sockets reload their settings.
        Body::ConfigureBot(_) | Body::SetBotPermissions(_) | Body::SetBotUrls(_) => {
            allow(Admins).wake_jobs()
        }
        Body::AuthorizeBot(_) => allow(Admins).wake_jobs(),
        Body::InstallBot(_) => allow(Anonymous),
        Body::RecordBot(_) | Body::WriteView(_) => allow(Bots).retain(Recent),
        Body::UseModal(_) => allow(AnyAccount).retain(Recent),

        // Cluster.
        Body::PostNotice(_) => allow(Anonymous),

        // Emoji. Any account may delete an emoji that it created.
        Body::AddEmoji(_) => allow(Insiders).changes(Emoji),
        Body::DeleteEmoji(_) => allow(Admins).changes(Emoji),

        // Files.
        Body::CreateFile(_) => allow(AnyAccount).retain(Recent),
        // A retry is harmless: it finds the chunks already appended, or the file already deleted.
        Body::AppendFile(_) | Body::DeleteFile(_) => allow(AnyAccount).retain(Retention::None),

        // Groups.
        Body::CreateGroup(_) | Body::ChangeGroup(_) | Body::DeleteGroup(_) => {
            allow(Admins).changes(Groups)
        }

        // Invitations. The exclusions apply to the invitation's room, if it has one.
        // An operator can create only a setup link.
        Body::CreateInvitation(_) => allow_in(Admins, MANAGES_ROOM).or_system(),
        Body::CreateInvitationWithTerms(_) => allow_in(Admins, MANAGES_ROOM),
        Body::RevokeInvitation(_) => allow(Admins),

        // Jobs. Repeating a claim changes nothing.
        Body::RenewLease(_)
        | Body::ClaimNotifications(_)
        | Body::ClaimMail(_)
        | Body::ClaimDelivery(_) => allow(Anonymous).retain(Retention::None),
        Body::RecordTestMail(_) => allow(Admins),
        Body::ReportProblem(_) => allow(Anonymous),
        Body::RecordBackup(_) => allow(Anonymous).retain(Recent),

        // Saved messages, reminders and scheduled messages. Unsaving a message and changing a scheduled text
        // do not check the room.
        Body::SaveMessage(_) => allow_in(AnyAccount, AS_MEMBER).retain(Recent),
        Body::AddReminder(_) | Body::MoveReminder(_) | Body::DeleteReminder(_) => {
            allow(AnyAccount).retain(Recent).wake_jobs()
        }
        Body::RemindOfMessage(_) => allow_in(AnyAccount, AS_MEMBER).retain(Recent).wake_jobs(),
        Body::ScheduleMessage(_) => allow_in(AnyAccount, CHANGES_MESSAGES).wake_jobs(),
        Body::ChangeScheduled(_) => allow_in(AnyAccount, CHANGES_MESSAGES)
            .retain(Recent)
            .wake_jobs(),
        Body::DeleteScheduled(_) => allow(AnyAccount).retain(Recent),
        Body::SendScheduledNow(_) => allow_in(AnyAccount, CHANGES_MESSAGES),
        Body::SendReminder(_) | Body::SendScheduled(_) => allow(Anonymous).wake_jobs(),

        // Link previews.
        Body::EnableLinkPreviews(_) => allow(Admins).changes(Settings),
        Body::RemoveLinkPreview(_) => allow_in(AnyAccount, CHANGES_MESSAGES),
        // A retry is harmless, because the first attempt removed the job.
        Body::StoreLinkPreviews(_) => allow(Anonymous).retain(Retention::None),

        // Messages. Bots write to a streamed message several times a second, so only recent answers
        // are kept; a late retry fails on its offset. The answer to the first piece is kept
        // forever, because applying that piece again would empty the message.
        Body::WriteStream(command) if !command.begin => {
            allow_in(AnyAccount, CHANGES_MESSAGES).retain(Recent)
        }
        Body::PostMessage(_) => allow_in(POST_MESSAGE.allowed, POST_MESSAGE.excluded),
        Body::EditMessage(_)
        | Body::WriteStream(_)
        | Body::DeleteMessage(_)
        | Body::AddReaction(_)
        | Body::RemoveReaction(_)
        | Body::PinMessage(_)
        | Body::UnpinMessage(_) => allow_in(AnyAccount, CHANGES_MESSAGES),
        Body::TakeAwayMessage(_) => allow_in(Managers, MANAGES_ROOM),

        // Notifications and other preferences.
        Body::SetSections(_) => allow(AnyAccount).retain(Recent),
        Body::ChangeNotifications(_) | Body::SubscribePush(_) | Body::SetMailAddress(_) => {
            allow(AnyAccount).retain(Recent).wake_jobs()
        }
        Body::SetLanguage(_) => allow(AnyAccount).retain(Recent),
        Body::StartPush(_) => allow(Anonymous).retain(Retention::None).wake_jobs(),

        // Polls. Any account may close its own poll.
        Body::VoteInPoll(_) => allow_in(AnyAccount, CHANGES_MESSAGES),
        Body::ClosePoll(_) => allow_in(Managers, CHANGES_MESSAGES),

        // Huddles. Bots cannot take part. The first join posts a message, whose answer must be kept forever.
        Body::JoinHuddle(_) => allow_in(AnyAccount, CHANGES_MESSAGES).wake_jobs(),
        Body::EndHuddle(_) => allow(Anonymous).retain(Retention::None).wake_jobs(),

        // Read markers and threads.
        Body::MarkRead(command) if !command.unread => {
            allow_in(AnyAccount, AS_MEMBER).retain(Retention::None)
        }
        Body::MarkThreadRead(command) if !command.unread => {
            allow_in(AnyAccount, AS_MEMBER).retain(Retention::None)
        }
        Body::MarkRoomsRead(_) => allow(AnyAccount).retain(Retention::None),
        Body::MarkRead(_) | Body::MarkThreadRead(_) | Body::FollowThread(_) => {
            allow_in(AnyAccount, AS_MEMBER).retain(Recent)
        }

        // Retention. Any account may erase itself.
        Body::SetRetention(_) => allow(Owners).wake_jobs(),
        Body::EraseAccount(_) => allow(Admins).wake_jobs(),
        Body::ExpireMessages(_) => allow(Anonymous).retain(Retention::None),

        // Rooms. A change of members can suspend or resume a webhook.
        Body::CreateRoom(_) => allow(Insiders).or_managing_bots(),
        Body::OpenDirectRoom(_) => allow(AnyAccount),
        Body::JoinRoom(_) => allow(AnyAccount).wake_jobs(),
        Body::LeaveRoom(_) => allow_in(AnyAccount, IN_GROUP).wake_jobs(),
        Body::AddMember(_) | Body::AddMembers(_) => allow_in(Insiders, MANAGES_ROOM)
            .or_managing_bots()
            .wake_jobs(),
        Body::RemoveMember(_) => allow_in(Managers, MANAGES_ROOM)
            .or_managing_bots()
            .wake_jobs(),
        Body::SetTopic(_) => allow_in(Insiders, MANAGES_ROOM).or_managing_bots(),
        Body::RenameRoom(_) => allow_in(Managers, MANAGES_ROOM).or_managing_bots(),
        // Archiving changes the settings, because an archived room is not listed as a default room.
        Body::ArchiveRoom(_) => allow_in(Managers, IN_GROUP)
            .or_managing_bots()
            .changes(Settings),
        Body::ChangeRoomControls(_) => allow_in(Managers, MANAGES_ROOM),
        Body::SetManager(_) => allow_in(Managers, IN_GROUP),
        // Admins need not join a public room for these two. Both change the settings, because the
        // room stops being a default room.
        Body::ConvertToPrivate(_) | Body::DeleteRoom(_) => {
            allow_in(Admins, &[Exclusion::Cluster, Exclusion::Direct])
                .wake_jobs()
                .changes(Settings)
        }
        Body::HideRoom(_) => allow_in(AnyAccount, AS_MEMBER).retain(Recent),
        Body::BlockPerson(_) => allow(AnyAccount).retain(Recent),
        Body::SetRoomWishes(_) => allow_in(AnyAccount, &[Exclusion::NonMember])
            .retain(Recent)
            .wake_jobs(),

        // Sessions.
        Body::RevokeSession(_) => allow(AnyAccount).retain(Recent),
        Body::EndExpiredSessions(_) => allow(Anonymous).retain(Retention::None),

        // Settings.
        Body::SetSignUpMode(_) | Body::SetTeamLogo(_) => allow(Owners).changes(Settings),
        Body::ChangeTeam(_) => allow(Admins).changes(Settings),

        // Sign-in.
        Body::CreateSession(_)
        | Body::StartSession(_)
        | Body::ConfirmSession(_)
        | Body::SetPassword(_) => allow(AnyAccount),
        Body::IssueTicket(_) => allow(AnyAccount).retain(Recent),
        Body::RecordFailedSignIn(_) | Body::RequestPasswordLink(_) | Body::ReportIdentity(_) => {
            allow(Anonymous).retain(Recent)
        }
        // These three can remove the email address for notifications.
        Body::ResetPassword(_) => allow(Admins).wake_jobs(),
        Body::UsePasswordLink(_) => allow(Anonymous).retain(Recent).wake_jobs(),
        Body::ChangeOwnSignIn(_) => allow(AnyAccount).wake_jobs(),
        Body::RestoreAccess(_) => allow(Admins).or_system(),
        Body::ApplyIdentity(command) if command.occasion() == Occasion::Link => allow(AnyAccount),
        Body::ApplyIdentity(_) => allow(AnyAccount).or_system(),
        Body::ChangeSignIn(_) => allow(Owners).wake_jobs().changes(Settings),
        Body::FinishComparison(_) => allow(Anonymous).retain(Retention::None).wake_jobs(),

        // Import and export.
        Body::Import(command) => match command.step {
            Some(import::Step::CreateFile(_)) => allow(Owners).or_system().retain(Recent),
            // The other steps have their own idempotency keys.
            _ => allow(Owners).or_system().retain(Retention::None),
        },
        Body::RecordTransfer(command) => match command.kind() {
            TransferKind::ExportOwn | TransferKind::ExportRoom => allow(AnyAccount).or_system(),
            TransferKind::ExportPublic | TransferKind::ExportAudit | TransferKind::ListPrivate => {
                allow(Admins).or_system()
            }
            _ => allow(Owners).or_system(),
        },

        // Webhooks. Deleting one deactivates its bot. Managers may delete the incoming ones of their rooms.
        Body::CreateHook(_) => allow_in(Managers, MANAGES_ROOM).wake_jobs(),
        Body::CreateOutgoingHook(_) => allow_in(Admins, MANAGES_ROOM).wake_jobs(),
        Body::DeleteHook(command) => allow(Admins)
            .wake_jobs()
            .changes(Person(UserId(command.hook))),
    }
}

/// The command's permission in the first release, given its current `permission`. Older batches
/// must have the same effects as on a replica of that release. [`Rule::STRICT_PERMISSIONS`] changed
/// only these permissions and those in `Context::may_still_invite`, `Context::only_shared_rooms`,
/// `Context::reopens_direct_rooms` and `limit_per_person`.
const fn released_permission(body: &Body, permission: Permission) -> Permission {
    match body {
        // The first release checks the author's role only after it has found the target account.
        Body::SetActive(_) | Body::SetRole(_) | Body::ResetPassword(_) => {
            Permission::new(Allowed::AnyAccount, permission.excluded)
        }
        Body::JoinRoom(_) => Permission::new(permission.allowed, &[Exclusion::Archived]),
        Body::TakeAwayMessage(_) => Permission::new(Allowed::Moderators, CHANGES_MESSAGES),
        Body::RemoveMember(_) => Permission::new(Allowed::ManagersAsReleased, IN_GROUP),
        Body::RenameRoom(_) | Body::ArchiveRoom(_) => {
            Permission::new(Allowed::ManagersAsReleased, permission.excluded)
        }
        _ => permission,
    }
}

const fn allow(allowed: Allowed) -> Policy {
    allow_in(allowed, &[])
}

/// The policy of a command that names a room. By default, its answer is stored forever.
const fn allow_in(allowed: Allowed, excluded: &'static [Exclusion]) -> Policy {
    Policy {
        permission: Permission::new(allowed, excluded),
        allows_system: false,
        retention: Retention::Forever,
        wakes_jobs: false,
        team_change: None,
    }
}

impl Policy {
    pub(crate) fn of(body: &Body, rules: Rules) -> Self {
        let mut policy = current(body);
        if !rules.has(Rule::STRICT_PERMISSIONS) {
            policy.permission = released_permission(body, policy.permission);
        }
        if !rules.has(Rule::MANAGERS) && matches!(body, Body::CreateHook(_)) {
            policy.permission.allowed = Allowed::Admins;
        }
        if !rules.has(Rule::BOUNDED_HISTORY) {
            policy.retention = Retention::Forever;
        }
        policy
    }

    const fn or_system(mut self) -> Self {
        self.allows_system = true;
        self
    }

    const fn or_managing_bots(mut self) -> Self {
        self.permission.managing_bots = true;
        self
    }

    const fn retain(mut self, retention: Retention) -> Self {
        self.retention = retention;
        self
    }

    const fn wake_jobs(mut self) -> Self {
        self.wakes_jobs = true;
        self
    }

    const fn changes(mut self, change: TeamChange) -> Self {
        self.team_change = Some(change);
        self
    }
}

impl TeamChange {
    pub(crate) fn to_wire(self, author: UserId) -> TeamChanges {
        let mut changes = TeamChanges::default();
        match self {
            Self::Author => return TeamChanges::of_person(author.0),
            Self::Person(user) => return TeamChanges::of_person(user.0),
            Self::Groups => changes.groups = true,
            Self::Emoji => changes.emoji = true,
            Self::Settings => changes.settings = true,
        }
        changes
    }
}
