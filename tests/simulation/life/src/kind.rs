//! The kinds of commands, how often each is drawn, and the batch version that introduced it.

use proto::v1::command::Body;

/// One table gives the enum, its list and the exhaustive `match` over [`Body`], so a new command
/// does not compile until it is in all of them.
macro_rules! kinds {
    ($($name:ident = $weight:literal since $version:literal,)+) => {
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

            pub(crate) const fn first_version(self) -> u32 {
                match self {
                    $(Self::$name => $version,)+
                }
            }
        }
    };
}

kinds! {
    CreateAccount = 3 since 7,
    CreateSession = 2 since 7,
    RevokeSession = 3 since 7,
    SetPassword = 2 since 7,
    ResetPassword = 2 since 7,
    ChangeProfile = 2 since 7,
    SetActive = 3 since 7,
    SetRole = 3 since 7,
    SetSignUpMode = 2 since 7,
    CreateInvitation = 2 since 7,
    RevokeInvitation = 2 since 7,
    CreateInvitationWithTerms = 2 since 12,
    CreateGroup = 3 since 12,
    ChangeGroup = 3 since 12,
    DeleteGroup = 2 since 12,
    ChangeTeam = 2 since 12,
    CreateRoom = 2 since 7,
    OpenDirectRoom = 2 since 7,
    JoinRoom = 3 since 7,
    LeaveRoom = 2 since 7,
    AddMember = 5 since 7,
    AddMembers = 2 since 15,
    SetManager = 3 since 15,
    SetGuestEnd = 2 since 15,
    RemoveMember = 3 since 7,
    RenameRoom = 2 since 7,
    SetTopic = 2 since 7,
    ArchiveRoom = 2 since 7,
    ChangeRoomControls = 2 since 13,
    ConvertToPrivate = 2 since 13,
    DeleteRoom = 2 since 13,
    PostMessage = 20 since 7,
    EditMessage = 4 since 7,
    DeleteMessage = 2 since 7,
    TakeAwayMessage = 2 since 7,
    AddReaction = 3 since 7,
    RemoveReaction = 2 since 7,
    VoteInPoll = 4 since 14,
    ClosePoll = 1 since 14,
    JoinHuddle = 4 since 14,
    EndHuddle = 3 since 14,
    PinMessage = 2 since 7,
    UnpinMessage = 2 since 7,
    MarkRead = 2 since 7,
    MarkThreadRead = 2 since 12,
    MarkRoomsRead = 2 since 15,
    FollowThread = 2 since 12,
    SetRoomWishes = 2 since 7,
    HideRoom = 3 since 14,
    BlockPerson = 2 since 14,
    PostNotice = 2 since 7,
    CreateFile = 4 since 11,
    AppendFile = 5 since 11,
    DeleteFile = 2 since 11,
    SetPicture = 2 since 12,
    AddEmoji = 3 since 12,
    DeleteEmoji = 2 since 12,
    EnableLinkPreviews = 2 since 12,
    StoreLinkPreviews = 3 since 12,
    RemoveLinkPreview = 2 since 12,
    SetSections = 2 since 13,
    ChangeNotifications = 2 since 11,
    SetLanguage = 1 since 13,
    SubscribePush = 3 since 11,
    StartPush = 2 since 11,
    ClaimNotifications = 2 since 11,
    SetMailAddress = 2 since 11,
    ClaimMail = 2 since 11,
    AddReminder = 5 since 11,
    DeleteReminder = 2 since 11,
    SendReminder = 5 since 11,
    SaveMessage = 2 since 12,
    RemindOfMessage = 2 since 12,
    MoveReminder = 2 since 12,
    ScheduleMessage = 5 since 12,
    ChangeScheduled = 2 since 12,
    DeleteScheduled = 2 since 12,
    SendScheduledNow = 2 since 12,
    SendScheduled = 4 since 12,
    CreateHook = 2 since 11,
    CreateOutgoingHook = 2 since 11,
    DeleteHook = 2 since 11,
    ClaimDelivery = 2 since 11,
    CreateBot = 3 since 11,
    CreateToken = 5 since 11,
    ReportTokenUse = 2 since 11,
    RenewLease = 4 since 12,
    RecordTestMail = 2 since 12,
    RecordBackup = 1 since 13,
    ReportProblem = 2 since 15,
    SetTeamLogo = 2 since 13,
    StartSession = 5 since 12,
    ConfirmSession = 3 since 12,
    IssueTicket = 1 since 12,
    RecordFailedSignIn = 2 since 12,
    ChangeOwnSignIn = 5 since 12,
    RestoreAccess = 4 since 12,
    RequestPasswordLink = 2 since 12,
    UsePasswordLink = 2 since 12,
    ChangeSignIn = 4 since 12,
    ApplyIdentity = 5 since 12,
    FinishComparison = 2 since 12,
    ReportIdentity = 3 since 13,
    EndExpiredSessions = 2 since 12,
    Import = 12 since 12,
    RecordTransfer = 2 since 12,
    SetRetention = 3 since 12,
    ExpireMessages = 4 since 12,
    EraseAccount = 3 since 12,
    SetBotPermissions = 3 since 13,
    AuthorizeBot = 3 since 14,
    InstallBot = 3 since 14,
    SetBotUrls = 2 since 14,
    ConfigureBot = 2 since 12,
    RecordBot = 3 since 12,
    WriteStream = 4 since 12,
    WriteView = 4 since 13,
    UseModal = 2 since 13,
}
