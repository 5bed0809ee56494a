//! The kinds of commands, and how often each is drawn.

use proto::v1::command::Body;

/// One table gives the enum, its list and the exhaustive `match` over [`Body`], so a new command
/// does not compile until it is in all of them.
macro_rules! kinds {
    ($($name:ident = $weight:literal,)+) => {
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub(crate) enum Kind {
            $($name,)+
        }

        impl Kind {
            pub(crate) const ALL: &[Self] = &[$(Self::$name,)+];

            pub(crate) const fn of(body: &Body) -> Self {
                match body {
                    $(Body::$name(_) => Self::$name,)+
                }
            }

            pub(crate) const fn weight(self) -> usize {
                match self {
                    $(Self::$name => $weight,)+
                }
            }
        }
    };
}

kinds! {
    CreateAccount = 3,
    CreateSession = 2,
    RevokeSession = 3,
    SetPassword = 2,
    ResetPassword = 2,
    ChangeProfile = 2,
    SetActive = 3,
    SetRole = 3,
    SetSignUpMode = 2,
    CreateInvitation = 2,
    RevokeInvitation = 2,
    CreateInvitationWithTerms = 2,
    CreateGroup = 3,
    ChangeGroup = 3,
    DeleteGroup = 2,
    ChangeTeam = 2,
    CreateRoom = 2,
    OpenDirectRoom = 2,
    JoinRoom = 3,
    LeaveRoom = 2,
    AddMember = 5,
    RemoveMember = 3,
    RenameRoom = 2,
    SetTopic = 2,
    ArchiveRoom = 2,
    ChangeRoomControls = 2,
    ConvertToPrivate = 2,
    DeleteRoom = 2,
    PostMessage = 20,
    EditMessage = 4,
    DeleteMessage = 2,
    TakeAwayMessage = 2,
    AddReaction = 3,
    RemoveReaction = 2,
    VoteInPoll = 4,
    ClosePoll = 1,
    JoinHuddle = 4,
    EndHuddle = 3,
    PinMessage = 2,
    UnpinMessage = 2,
    MarkRead = 2,
    MarkThreadRead = 2,
    FollowThread = 2,
    SetRoomWishes = 2,
    HideRoom = 3,
    BlockPerson = 2,
    PostNotice = 2,
    CreateFile = 4,
    AppendFile = 5,
    DeleteFile = 2,
    SetPicture = 2,
    AddEmoji = 3,
    DeleteEmoji = 2,
    EnableLinkPreviews = 2,
    StoreLinkPreviews = 3,
    RemoveLinkPreview = 2,
    SetSections = 2,
    ChangeNotifications = 2,
    SetLanguage = 1,
    SubscribePush = 3,
    StartPush = 2,
    ClaimNotifications = 2,
    SetMailAddress = 2,
    ClaimMail = 2,
    AddReminder = 5,
    DeleteReminder = 2,
    SendReminder = 5,
    SaveMessage = 2,
    RemindOfMessage = 2,
    MoveReminder = 2,
    ScheduleMessage = 5,
    ChangeScheduled = 2,
    DeleteScheduled = 2,
    SendScheduledNow = 2,
    SendScheduled = 4,
    CreateHook = 2,
    CreateOutgoingHook = 2,
    DeleteHook = 2,
    ClaimDelivery = 2,
    CreateBot = 3,
    CreateToken = 5,
    ReportTokenUse = 2,
    RenewLease = 4,
    RecordTestMail = 2,
    RecordBackup = 1,
    SetTeamLogo = 2,
    StartSession = 5,
    ConfirmSession = 3,
    IssueTicket = 1,
    RecordFailedSignIn = 2,
    ChangeOwnSignIn = 5,
    RestoreAccess = 4,
    RequestPasswordLink = 2,
    UsePasswordLink = 2,
    ChangeSignIn = 4,
    ApplyIdentity = 5,
    FinishComparison = 2,
    ReportIdentity = 3,
    EndExpiredSessions = 2,
    Import = 12,
    RecordTransfer = 2,
    SetRetention = 3,
    ExpireMessages = 4,
    EraseAccount = 3,
    SetBotPermissions = 3,
    AuthorizeBot = 3,
    InstallBot = 3,
    SetBotUrls = 2,
    ConfigureBot = 2,
    RecordBot = 3,
    WriteStream = 4,
    WriteView = 4,
    UseModal = 2,
}
