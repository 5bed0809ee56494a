//! A workspace for the permission tests: one account tries commands with each role, in each kind of
//! room.

use machine::{Role, RoomId};
use proto::v1::{RefusalCode, command::Body, outcome, *};

use crate::support::{Fixture, command, elected, history, post, token};

/// The accounts: the first owner, the account under test, another member of each room, a member of
/// `general` only, and an admin.
pub(crate) const FIRST: u64 = 1;
pub(crate) const SUBJECT: u64 = 2;
pub(crate) const OTHER: u64 = 3;
pub(crate) const ELSEWHERE: u64 = 4;
pub(crate) const ADMIN: u64 = 5;
/// A bot with a token, in no room.
const PROGRAM: u64 = 6;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RoomCase {
    Created,
    Joined,
    Archived,
    ArchivedCreated,
    Direct,
    Cluster,
    Outside,
    OutsideArchived,
    /// A private room that the account cannot see.
    Hidden,
}

impl RoomCase {
    pub(crate) const ALL: [Self; 9] = [
        Self::Created,
        Self::Joined,
        Self::Archived,
        Self::ArchivedCreated,
        Self::Direct,
        Self::Cluster,
        Self::Outside,
        Self::OutsideArchived,
        Self::Hidden,
    ];

    pub(crate) const fn is_archived(self) -> bool {
        matches!(
            self,
            Self::Archived | Self::ArchivedCreated | Self::OutsideArchived
        )
    }
}

/// The name of a command in the permission tables.
pub(crate) const fn name(body: &Body) -> &'static str {
    match body {
        Body::CreateAccount(_) => "create_account",
        Body::RevokeSession(_) => "revoke_session",
        Body::CreateRoom(_) => "create_room",
        Body::JoinRoom(_) => "join_room",
        Body::LeaveRoom(_) => "leave_room",
        Body::PostMessage(_) => "post_message",
        Body::PostNotice(_) => "post_cluster_event",
        Body::EditMessage(_) => "edit_message",
        Body::DeleteMessage(_) => "delete_message",
        Body::AddReaction(_) => "add_reaction",
        Body::RemoveReaction(_) => "remove_reaction",
        Body::PinMessage(_) => "pin_message",
        Body::VoteInPoll(_) => "vote_in_poll",
        Body::ClosePoll(_) => "close_poll",
        Body::JoinHuddle(_) => "join_huddle",
        Body::EndHuddle(_) => "end_huddle",
        Body::UnpinMessage(_) => "unpin_message",
        Body::MarkRead(_) => "mark_read",
        Body::MarkRoomsRead(_) => "mark_rooms_read",
        Body::MarkThreadRead(_) => "mark_thread_read",
        Body::FollowThread(_) => "follow_thread",
        Body::CreateSession(_) => "create_session",
        Body::SetPassword(_) => "set_password",
        Body::ChangeProfile(_) => "change_profile",
        Body::SetActive(_) => "set_active",
        Body::SetRole(_) => "set_role",
        Body::SetSignUpMode(_) => "set_sign_up_mode",
        Body::CreateInvitation(_) => "create_invitation",
        Body::RevokeInvitation(_) => "revoke_invitation",
        Body::CreateInvitationWithTerms(_) => "create_invitation_with_terms",
        Body::CreateGroup(_) => "create_group",
        Body::ChangeGroup(_) => "change_group",
        Body::DeleteGroup(_) => "delete_group",
        Body::ChangeTeam(_) => "change_team",
        Body::OpenDirectRoom(_) => "open_direct_room",
        Body::AddMember(_) => "add_member",
        Body::AddMembers(_) => "add_members",
        Body::SetManager(_) => "set_manager",
        Body::SetGuestEnd(_) => "set_guest_end",
        Body::RemoveMember(_) => "remove_member",
        Body::RenameRoom(_) => "rename_room",
        Body::SetTopic(_) => "set_topic",
        Body::ArchiveRoom(_) => "archive_room",
        Body::ChangeRoomControls(_) => "change_room_controls",
        Body::ConvertToPrivate(_) => "convert_to_private",
        Body::DeleteRoom(_) => "delete_room",
        Body::TakeAwayMessage(_) => "remove_message",
        Body::SetRoomWishes(_) => "set_notification_settings",
        Body::HideRoom(_) => "hide_room",
        Body::BlockPerson(_) => "block_person",
        Body::ResetPassword(_) => "reset_password",
        Body::CreateFile(_) => "create_file",
        Body::AppendFile(_) => "append_file",
        Body::DeleteFile(_) => "delete_file",
        Body::SetSections(_) => "set_sections",
        Body::ChangeNotifications(_) => "change_notifications",
        Body::SetLanguage(_) => "set_language",
        Body::SubscribePush(_) => "subscribe_push",
        Body::StartPush(_) => "start_push",
        Body::ClaimNotifications(_) => "claim_notifications",
        Body::SetMailAddress(_) => "set_mail_address",
        Body::ClaimMail(_) => "claim_mail",
        Body::CreateHook(_) => "create_hook",
        Body::DeleteHook(_) => "delete_hook",
        Body::CreateToken(_) => "create_token",
        Body::CreateBot(_) => "create_bot",
        Body::AddReminder(_) => "add_reminder",
        Body::DeleteReminder(_) => "delete_reminder",
        Body::SendReminder(_) => "send_reminder",
        Body::SaveMessage(_) => "save_message",
        Body::RemindOfMessage(_) => "remind_of_message",
        Body::MoveReminder(_) => "move_reminder",
        Body::ScheduleMessage(_) => "schedule_message",
        Body::ChangeScheduled(_) => "change_scheduled",
        Body::DeleteScheduled(_) => "delete_scheduled",
        Body::SendScheduledNow(_) => "send_scheduled_now",
        Body::SendScheduled(_) => "send_scheduled",
        Body::CreateOutgoingHook(_) => "create_outgoing_hook",
        Body::ClaimDelivery(_) => "claim_delivery",
        Body::ReportTokenUse(_) => "report_token_use",
        Body::RenewLease(_) => "renew_lease",
        Body::RecordTestMail(_) => "record_test_mail",
        Body::RecordBackup(_) => "record_backup",
        Body::ReportProblem(_) => "report_problem",
        Body::SetTeamLogo(_) => "set_team_logo",
        Body::SetPicture(_) => "set_picture",
        Body::AddEmoji(_) => "add_emoji",
        Body::DeleteEmoji(_) => "delete_emoji",
        Body::EnableLinkPreviews(_) => "enable_link_previews",
        Body::StoreLinkPreviews(_) => "store_link_previews",
        Body::RemoveLinkPreview(_) => "remove_link_preview",
        Body::StartSession(_) => "start_session",
        Body::ConfirmSession(_) => "confirm_session",
        Body::IssueTicket(_) => "issue_ticket",
        Body::RecordFailedSignIn(_) => "record_failed_sign_in",
        Body::ChangeOwnSignIn(_) => "change_own_sign_in",
        Body::RestoreAccess(_) => "restore_access",
        Body::RequestPasswordLink(_) => "request_password_link",
        Body::UsePasswordLink(_) => "use_password_link",
        Body::ChangeSignIn(_) => "change_sign_in",
        Body::ApplyIdentity(_) => "apply_identity",
        Body::FinishComparison(_) => "finish_comparison",
        Body::ReportIdentity(_) => "report_identity",
        Body::EndExpiredSessions(_) => "end_expired_sessions",
        Body::Import(_) => "import",
        Body::RecordTransfer(_) => "record_transfer",
        Body::SetRetention(_) => "set_retention",
        Body::ExpireMessages(_) => "expire_messages",
        Body::EraseAccount(_) => "erase_account",
        Body::SetBotPermissions(_) => "set_bot_permissions",
        Body::SetBotUrls(_) => "set_bot_urls",
        Body::AuthorizeBot(_) => "authorize_bot",
        Body::InstallBot(_) => "install_bot",
        Body::ConfigureBot(_) => "configure_bot",
        Body::RecordBot(_) => "record_bot",
        Body::WriteStream(_) => "write_stream",
        Body::WriteView(_) => "write_view",
        Body::UseModal(_) => "use_modal",
    }
}

pub(crate) struct Workspace {
    pub(crate) fixture: Fixture,
    /// The id of the latest room.
    rooms: u64,
    direct: u64,
}

/// A room with two messages.
#[derive(Clone, Copy)]
pub(crate) struct Room {
    pub(crate) id: u64,
    /// A message of the account under test.
    pub(crate) own: u64,
    pub(crate) foreign: u64,
}

impl Workspace {
    pub(crate) fn new() -> Self {
        let mut fixture =
            Fixture::with_people(&["First", "Subject", "Other", "Elsewhere", "Admin"]);
        fixture.one(elected(1, 1));
        let people = vec![OTHER];
        let direct = command(1, SUBJECT, Body::OpenDirectRoom(OpenDirectRoom { people }));
        fixture.one(direct);
        let mut workspace = Self {
            fixture,
            rooms: 2,
            direct: 2,
        };
        workspace.must(FIRST, set_role(ADMIN, Role::Admin));
        let program = CreateBot {
            name: "Program".to_owned(),
            token_hash: token(1 << 44),
            ..CreateBot::default()
        };
        workspace.must(FIRST, Body::CreateBot(program));
        workspace
    }

    pub(crate) fn answer(
        &mut self,
        author: u64,
        body: Body,
    ) -> Result<outcome::Result, RefusalCode> {
        match self.fixture.fresh(|cid| command(cid, author, body)) {
            outcome::Result::Refusal(refusal) => Err(refusal.code()),
            done => Ok(done),
        }
    }

    pub(crate) fn must(&mut self, author: u64, body: Body) {
        let description = format!("{body:?}");
        self.answer(author, body).expect(&description);
    }

    /// Creates a room of this kind, and gives the account its role and membership.
    pub(crate) fn room(&mut self, case: RoomCase, private: bool, role: Role) -> Room {
        let mut commands = vec![(FIRST, set_role(SUBJECT, Role::Member))];
        let creator = match case {
            RoomCase::Created | RoomCase::ArchivedCreated => SUBJECT,
            _ => OTHER,
        };
        let id = match case {
            RoomCase::Direct => self.direct,
            RoomCase::Cluster => RoomId::CLUSTER.0,
            _ => {
                self.rooms += 1;
                let name = format!("room{}", self.rooms);
                commands.push((creator, Body::CreateRoom(CreateRoom { name, private })));
                for user in [SUBJECT, OTHER] {
                    let room = self.rooms;
                    commands.push((creator, Body::AddMember(AddMember { room, user })));
                }
                self.rooms
            }
        };
        let first_message = commands.len();
        if case != RoomCase::Cluster {
            commands.extend([
                (SUBJECT, message(id, "hi")),
                (OTHER, poll_message(id, lunch_poll())),
            ]);
        }
        if matches!(
            case,
            RoomCase::Outside | RoomCase::OutsideArchived | RoomCase::Hidden
        ) {
            let (room, user) = (id, SUBJECT);
            commands.push((creator, Body::RemoveMember(RemoveMember { room, user })));
        }
        if case.is_archived() {
            commands.push((creator, archive(id, true)));
        }
        commands.push((FIRST, set_role(SUBJECT, role)));
        let commands = commands.into_iter().map(|(author, body)| {
            let cid = self.fixture.fresh_cid();
            command(cid, author, body)
        });
        let commands = commands.collect();
        let outcomes = self.fixture.apply(commands).outcomes;
        let seq = |index: usize| match outcomes.get(index).and_then(|one| one.result.clone()) {
            Some(outcome::Result::MessagePosted(posted)) => posted.seq,
            _ if case == RoomCase::Cluster => 1,
            other => panic!("{other:?}"),
        };
        let (own, foreign) = (seq(first_message), seq(first_message + 1));
        Room { id, own, foreign }
    }
}

pub(crate) fn set_role(user: u64, role: Role) -> Body {
    let role = role.to_wire().into();
    Body::SetRole(SetRole { user, role })
}

pub(crate) fn message(room: u64, body: &str) -> Body {
    post(0, 0, room, body).body.unwrap()
}

pub(crate) fn lunch_poll() -> Poll {
    Poll {
        question: "Lunch?".to_owned(),
        options: ["Pizza", "Ramen", "Salad"].map(String::from).into(),
        ..Poll::default()
    }
}

pub(crate) fn poll_message(room: u64, poll: Poll) -> Body {
    Body::PostMessage(PostMessage {
        room,
        body: "A poll".to_owned(),
        poll: Some(Box::new(poll)),
        ..PostMessage::default()
    })
}

fn archive(room: u64, archived: bool) -> Body {
    Body::ArchiveRoom(ArchiveRoom { room, archived })
}

/// The commands that are tried in each kind of room. `fresh`: an unused number.
pub(crate) fn room_commands(
    Room {
        id: room,
        own,
        foreign,
    }: Room,
    is_archived: bool,
    fresh: u64,
) -> Vec<Body> {
    let emoji = || "👍".to_owned();
    let (user, seq) = (OTHER, foreign);
    vec![
        message(room, "hello"),
        Body::EditMessage(EditMessage {
            room,
            seq: own,
            body: "new".to_owned(),
            ..EditMessage::default()
        }),
        Body::WriteStream(WriteStream {
            room,
            seq: own,
            begin: true,
            ..WriteStream::default()
        }),
        Body::DeleteMessage(DeleteMessage { room, seq: own }),
        Body::TakeAwayMessage(TakeAwayMessage { room, seq }),
        Body::AddReaction(AddReaction {
            room,
            seq,
            emoji: emoji(),
        }),
        Body::RemoveReaction(RemoveReaction {
            room,
            seq,
            emoji: emoji(),
        }),
        Body::PinMessage(PinMessage { room, seq }),
        Body::UnpinMessage(UnpinMessage { room, seq }),
        Body::VoteInPoll(VoteInPoll {
            room,
            seq,
            choices: vec![0],
        }),
        Body::ClosePoll(ClosePoll { room, seq }),
        Body::JoinHuddle(proto::v1::JoinHuddle { room }),
        Body::SaveMessage(SaveMessage {
            room,
            seq,
            saved: true,
        }),
        Body::RemindOfMessage(RemindOfMessage {
            at_ms: u64::MAX,
            text: String::new(),
            room,
            seq,
        }),
        Body::ScheduleMessage(ScheduleMessage {
            room,
            body: "later".to_owned(),
            // Some days after the first entry of a log.
            at_ms: 1_701_000_000_000,
            ..ScheduleMessage::default()
        }),
        Body::RemoveLinkPreview(RemoveLinkPreview {
            room,
            seq: own,
            url: String::new(),
        }),
        Body::MarkRead(MarkRead {
            room,
            seq,
            unread: false,
        }),
        Body::MarkThreadRead(MarkThreadRead {
            room,
            thread: seq,
            seq,
            unread: false,
        }),
        Body::FollowThread(FollowThread {
            room,
            thread: seq,
            following: true,
        }),
        Body::SetRoomWishes(SetRoomWishes {
            room,
            level: 1,
            favourite: true,
            muted_until_ms: 0,
        }),
        Body::HideRoom(proto::v1::HideRoom { room, hidden: true }),
        Body::JoinRoom(JoinRoom { room }),
        Body::LeaveRoom(LeaveRoom { room }),
        Body::AddMember(AddMember {
            room,
            user: ELSEWHERE,
        }),
        Body::SetTopic(SetTopic {
            room,
            topic: "topic".to_owned(),
        }),
        Body::AddMembers(proto::v1::AddMembers {
            room,
            users: vec![ELSEWHERE],
        }),
        Body::SetManager(proto::v1::SetManager {
            room,
            user,
            manager: true,
        }),
        Body::RemoveMember(RemoveMember { room, user }),
        Body::RenameRoom(RenameRoom {
            room,
            name: format!("name{fresh}"),
        }),
        archive(room, !is_archived),
        Body::ChangeRoomControls(ChangeRoomControls {
            room,
            announcement: Some(true),
            ..ChangeRoomControls::default()
        }),
        Body::ConvertToPrivate(ConvertToPrivate { room }),
        Body::DeleteRoom(DeleteRoom {
            room,
            name: format!("room{room}"),
        }),
        invitation(room, fresh),
        Body::CreateHook(CreateHook {
            name: format!("Hook {fresh}"),
            secret_hash: token(fresh),
            room,
            calls_room: false,
        }),
        Body::CreateOutgoingHook(outgoing_hook(room, fresh)),
    ]
}

pub(crate) fn outgoing_hook(room: u64, fresh: u64) -> CreateOutgoingHook {
    CreateOutgoingHook {
        name: format!("Outgoing {fresh}"),
        url: "https://ci.example/hook".to_owned(),
        secret: "a secret of the team".to_owned(),
        room,
        ..CreateOutgoingHook::default()
    }
}

fn invitation(room: u64, fresh: u64) -> Body {
    Body::CreateInvitation(CreateInvitation {
        secret_hash: token(fresh),
        uses: 1,
        role: Role::Guest.to_wire().into(),
        room,
        ..Default::default()
    })
}

pub(crate) const PHC: &str = "$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$aGFzaGhhc2hoYXNoaGFzaA";

/// The session that [`workspace_commands`] expects the account under test to have.
pub(crate) fn device_session(fresh: u64) -> Vec<u8> {
    token(fresh + (1 << 43))
}

/// The commands that are tried with each role, each with the name of its row in the permission
/// table. `user`: a member, or an account that does not exist.
pub(crate) fn workspace_commands(user: u64, password_slot: u64, fresh: u64) -> Vec<(String, Body)> {
    let set_active = |user| {
        Body::SetActive(SetActive {
            user,
            active: false,
            by_token: false,
        })
    };
    let reset = |user| {
        let password = PHC.to_owned();
        Body::ResetPassword(ResetPassword { user, password })
    };
    let remove_picture = |user| Body::SetPicture(SetPicture { user, file: 0 });
    let session = || device_session(fresh);
    let proof = || {
        Some(Proof {
            first: Some(proof::First::PasswordSlot(password_slot)),
            ..Proof::default()
        })
    };
    let restore = |user| {
        let link = restore_access::Change::PasswordLink(token(fresh));
        Body::RestoreAccess(RestoreAccess {
            session: session(),
            user,
            change: Some(link),
        })
    };
    let own = [
        Body::CreateRoom(CreateRoom {
            name: format!("own{fresh}"),
            private: false,
        }),
        Body::OpenDirectRoom(OpenDirectRoom {
            people: vec![OTHER],
        }),
        Body::CreateSession(CreateSession {
            token_hash: token(fresh),
            password_slot,
            device: String::new(),
        }),
        Body::RevokeSession(RevokeSession {
            token_hash: token(fresh),
        }),
        Body::SetPassword(SetPassword {
            password: PHC.to_owned(),
            password_slot,
            kept_token_hash: token(fresh),
        }),
        Body::ChangeProfile(ChangeProfile {
            name: format!("Name {fresh}"),
            colour: Some(1),
            ..ChangeProfile::default()
        }),
        Body::CreateFile(CreateFile {
            name: "plan.pdf".to_owned(),
            ..CreateFile::default()
        }),
        Body::DeleteFile(DeleteFile { file: 1 }),
        remove_picture(SUBJECT),
        Body::DeleteEmoji(DeleteEmoji::default()),
        Body::EnableLinkPreviews(EnableLinkPreviews::default()),
        Body::StoreLinkPreviews(StoreLinkPreviews::default()),
        Body::SetSections(SetSections::default()),
        Body::MarkRoomsRead(proto::v1::MarkRoomsRead::default()),
        Body::BlockPerson(proto::v1::BlockPerson::default()),
        Body::ChangeNotifications(ChangeNotifications::default()),
        Body::SetLanguage(proto::v1::SetLanguage {
            language: "fr".to_owned(),
        }),
        Body::SubscribePush(SubscribePush {
            token_hash: token(SUBJECT),
            ..SubscribePush::default()
        }),
        Body::StartPush(StartPush::default()),
        Body::ClaimNotifications(ClaimNotifications::default()),
        Body::SetMailAddress(SetMailAddress::default()),
        Body::ClaimMail(ClaimMail::default()),
        Body::DeleteHook(DeleteHook { hook: 0 }),
        Body::CreateToken(CreateToken {
            token_hash: token(fresh + (1 << 40)),
            scope: TokenScope::Read.into(),
            ..CreateToken::default()
        }),
        Body::CreateBot(CreateBot {
            name: format!("Bot {fresh}"),
            token_hash: token(fresh + (1 << 41)),
            ..CreateBot::default()
        }),
        Body::SetBotPermissions(SetBotPermissions {
            bot: PROGRAM,
            permissions: Vec::new(),
        }),
        Body::SetBotUrls(proto::v1::SetBotUrls {
            bot: PROGRAM,
            ..Default::default()
        }),
        Body::AuthorizeBot(proto::v1::AuthorizeBot {
            bot: PROGRAM,
            consent: Some(proto::v1::BotConsent {
                code_hash: token(fresh),
                redirect_hash: token(0),
                ..Default::default()
            }),
            permissions: Vec::new(),
        }),
        Body::InstallBot(proto::v1::InstallBot::default()),
        Body::ConfigureBot(ConfigureBot {
            bot: PROGRAM,
            ..ConfigureBot::default()
        }),
        Body::RecordBot(RecordBot {
            step: Some(record_bot::Step::Ticket(token(fresh))),
        }),
        Body::AddReminder(AddReminder {
            at_ms: 0,
            text: "tea".to_owned(),
        }),
        Body::DeleteReminder(DeleteReminder { reminder: 0 }),
        Body::SendReminder(SendReminder { reminder: 0 }),
        Body::SendScheduled(SendScheduled::default()),
        Body::EndHuddle(proto::v1::EndHuddle::default()),
        Body::ClaimDelivery(ClaimDelivery::default()),
        Body::ReportTokenUse(ReportTokenUse::default()),
        Body::RenewLease(RenewLease {
            holder: vec![1; 16],
            ..RenewLease::default()
        }),
        Body::RecordTestMail(RecordTestMail {}),
        Body::RecordBackup(RecordBackup::default()),
        Body::ReportProblem(ReportProblem {
            text: "a problem".to_owned(),
            ..Default::default()
        }),
        Body::SetTeamLogo(SetTeamLogo::default()),
        Body::SetSignUpMode(SetSignUpMode {
            mode: SignUpMode::Open.into(),
            team: None,
            public_rooms_readable: None,
        }),
        invitation(0, fresh),
        Body::RevokeInvitation(RevokeInvitation { invitation: 1 }),
        Body::CreateInvitationWithTerms(CreateInvitationWithTerms {
            invitation: Some(CreateInvitation {
                secret_hash: token(fresh + (1 << 42)),
                role: Role::Member.to_wire().into(),
                ..CreateInvitation::default()
            }),
            ..CreateInvitationWithTerms::default()
        }),
        Body::CreateGroup(CreateGroup {
            name: format!("group{fresh}"),
            ..CreateGroup::default()
        }),
        Body::ChangeGroup(ChangeGroup {
            group: 1,
            ..ChangeGroup::default()
        }),
        Body::DeleteGroup(DeleteGroup { group: 0 }),
        Body::ChangeTeam(ChangeTeam::default()),
        Body::StartSession(StartSession {
            token_hash: token(fresh),
            device: String::new(),
            proof: proof(),
        }),
        Body::ConfirmSession(ConfirmSession {
            session: session(),
            proof: proof(),
        }),
        Body::IssueTicket(IssueTicket { hash: token(fresh) }),
        Body::ChangeOwnSignIn(ChangeOwnSignIn {
            session: session(),
            change: Some(change_own_sign_in::Change::RemoveAddress(true)),
            ..ChangeOwnSignIn::default()
        }),
        Body::ChangeSignIn(ChangeSignIn {
            session: session(),
            change: Some(change_sign_in::Change::Policy(SignInPolicy::default())),
        }),
        Body::RecordFailedSignIn(RecordFailedSignIn::default()),
        Body::RequestPasswordLink(RequestPasswordLink::default()),
        Body::UsePasswordLink(UsePasswordLink::default()),
        Body::ApplyIdentity(ApplyIdentity {
            subject: "someone".to_owned(),
            ..ApplyIdentity::default()
        }),
        Body::FinishComparison(FinishComparison::default()),
        Body::ReportIdentity(proto::v1::ReportIdentity::default()),
        Body::EndExpiredSessions(EndExpiredSessions {}),
        history::entries(1, Vec::new()),
        history::retention(0, 0, false),
        history::expire(1),
        crate::support::sign_up(0, &format!("New {fresh}"), fresh)
            .body
            .unwrap(),
        elected(1, 2).body.unwrap(),
        set_active(SUBJECT),
    ];
    let mut workspace_commands: Vec<_> = own.map(|body| (name(&body).to_owned(), body)).into();
    for (row, kind) in [
        ("import", record_transfer::Kind::Import),
        ("public", record_transfer::Kind::ExportPublic),
        ("all", record_transfer::Kind::ExportAll),
        ("own", record_transfer::Kind::ExportOwn),
    ] {
        let body = Body::RecordTransfer(RecordTransfer {
            kind: kind.into(),
            detail: String::new(),
            ..Default::default()
        });
        workspace_commands.push((format!("{}:{row}", name(&body)), body));
    }
    for (target, user) in [("member", user), ("admin", ADMIN)] {
        for body in [
            set_active(user),
            set_role(user, Role::Guest),
            reset(user),
            restore(user),
            remove_picture(user),
        ] {
            workspace_commands.push((format!("{}:{target}", name(&body)), body));
        }
    }
    workspace_commands
}
