//! Draws the author and the fields of each kind of command.

use machine::{UserId, limits};
use proto::v1::command::Body;
use proto::v1::{self, Role, job_progress, notice};

use crate::generator::COMMON_WORD;
use crate::generator::draw::Draw;
use crate::kind::Kind;
use crate::team::{Account, File, GATEWAY, Message, Purpose};

/// A [`Body`] whose other fields have their defaults.
macro_rules! body {
    ($name:ident { $($field:ident $(: $value:expr)?),+ $(,)? }) => {
        Body::$name(v1::$name { $($field $(: $value)?,)+ ..Default::default() })
    };
}

const fn anyone(_: &Account) -> bool {
    true
}

fn is_person(account: &Account) -> bool {
    account.purpose == Purpose::Person
}

fn is_webhook(account: &Account) -> bool {
    account.purpose == Purpose::Webhook
}

impl Draw<'_> {
    /// The author and the body of a command.
    pub(super) fn body(&mut self, kind: Kind) -> (u64, Body) {
        let team = self.team;
        match kind {
            // Accounts.
            Kind::CreateAccount => {
                let invitation = self.one_of(&team.invitations).filter(|_| self.chance(600));
                let invitation = invitation
                    .map(|(_, hash, _)| hash.clone())
                    .unwrap_or_default();
                let password = if self.chance(800) {
                    self.password()
                } else {
                    String::new()
                };
                let (name, token_hash, device) = (self.person_name(), self.hash(), self.device());
                let body = body!(CreateAccount {
                    name,
                    token_hash,
                    password,
                    invitation,
                    device,
                    public_rooms_readable: team.version >= 13 && self.chance(500),
                    trial: team.accounts.len() < 3 || self.chance(900)
                });
                (self.or_anybody(GATEWAY), body)
            }
            Kind::CreateSession => {
                let author = self.account(|account| account.password_slot > 0);
                let password_slot = self.password_slot(author);
                let (token_hash, device) = (self.hash(), self.device());
                (
                    author,
                    body!(CreateSession {
                        token_hash,
                        password_slot,
                        device
                    }),
                )
            }
            Kind::RevokeSession => {
                let (user, token_hash) = self.secret_to_end();
                (self.or_anybody(user), body!(RevokeSession { token_hash }))
            }
            Kind::SetPassword => {
                let (user, kept_token_hash) = self.secret_to_end();
                let author = self.or_anybody(user);
                let (password, password_slot) = (self.password(), self.password_slot(author));
                (
                    author,
                    body!(SetPassword {
                        password,
                        password_slot,
                        kept_token_hash
                    }),
                )
            }
            Kind::ResetPassword => {
                let author = self.account(Account::is_admin);
                let (user, password) = (self.target(author), self.password());
                (author, body!(ResetPassword { user, password }))
            }
            Kind::ChangeProfile => {
                let name = if self.chance(600) {
                    self.person_name()
                } else {
                    String::new()
                };
                let colour = self.chance(500).then(|| self.near_u32(12));
                let status = self.chance(500).then(|| v1::Status {
                    emoji: self.emoji(),
                    text: self.word(&["", "away", "away", "a\nb"]),
                    until_ms: self.time(),
                    ..Default::default()
                });
                let title = self
                    .chance(300)
                    .then(|| self.word(&["", "Baker", "Baker", "a\nb"]));
                let pronouns = self.chance(300).then(|| self.word(&["", "they/them"]));
                let time_zone = self.chance(300).then(|| self.word(&["", "Asia/Tokyo"]));
                if team.version >= 13 && self.chance(300) {
                    let author = self.account(Account::is_admin);
                    let user = self.target(author);
                    let name = if team.version >= 15 {
                        name
                    } else {
                        String::new()
                    };
                    return (author, body!(ChangeProfile { user, status, name }));
                }
                (
                    self.account(anyone),
                    body!(ChangeProfile {
                        name,
                        colour,
                        status,
                        title,
                        pronouns,
                        time_zone
                    }),
                )
            }
            Kind::SetActive => {
                let active = self.chance(400);
                let mut inactive: Vec<u64> = team.accounts.keys().copied().collect();
                inactive.retain(|user| active && !team.is_active(*user));
                let author = self.account(Account::is_admin);
                let user = self
                    .random
                    .pick_any(&inactive)
                    .unwrap_or_else(|| self.target(author));
                let author = if self.chance(100) { user } else { author };
                (author, body!(SetActive { user, active }))
            }
            Kind::SetRole => {
                let author = self.account(Account::is_admin);
                let (user, role) = (self.target(author), self.variant(&[1, 2, 2, 3, 3, 4, 5, 6]));
                (author, body!(SetRole { user, role }))
            }
            Kind::SetSignUpMode => {
                let mode = self.variant(&[0, 1, 1, 1, 2, 3]);
                let name = self
                    .chance(500)
                    .then(|| self.word(&["", " Team ", "a\u{202e}"]));
                let public_rooms_readable = (team.version >= 13).then(|| self.chance(700));
                (
                    self.account(Account::is_owner),
                    body!(SetSignUpMode {
                        mode,
                        team: name,
                        public_rooms_readable
                    }),
                )
            }
            Kind::CreateInvitation => {
                let (author, room) = self.seat(Account::is_admin);
                let (author, parent_hash) = match self.chance(200) {
                    true => self.caller(Account::is_admin),
                    false => (author, Vec::new()),
                };
                let room = if self.chance(700) { room } else { 0 };
                let role = self.variant(&[Role::Guest as i32, Role::Member as i32]);
                let (secret_hash, uses) = (self.hash(), self.near_u32(2));
                (
                    author,
                    body!(CreateInvitation {
                        secret_hash,
                        uses,
                        role,
                        room,
                        parent_hash
                    }),
                )
            }
            Kind::CreateInvitationWithTerms => self.invitation_with_terms(),
            Kind::CreateGroup => self.create_group(),
            Kind::ChangeGroup => self.change_group(),
            Kind::DeleteGroup => self.delete_group(),
            Kind::ChangeTeam => self.change_team(),
            Kind::StartSession => self.start_session(),
            Kind::ConfirmSession => self.confirm_session(),
            Kind::IssueTicket => self.issue_ticket(),
            Kind::RecordFailedSignIn => self.record_failed_sign_in(),
            Kind::ChangeOwnSignIn => self.change_own_sign_in(),
            Kind::RestoreAccess => self.restore_access(),
            Kind::RequestPasswordLink => self.request_password_link(),
            Kind::UsePasswordLink => self.use_password_link(),
            Kind::ChangeSignIn => self.change_sign_in(),
            Kind::ApplyIdentity => self.apply_identity(),
            Kind::ReportIdentity => self.report_identity(),
            Kind::FinishComparison => self.finish_comparison(),
            Kind::EndExpiredSessions => self.end_expired_sessions(),
            Kind::RevokeInvitation => {
                let ids: Vec<u64> = team.invitations.iter().map(|(id, _, _)| *id).collect();
                let invitation = self.id(&ids);
                (
                    self.account(Account::is_admin),
                    body!(RevokeInvitation { invitation }),
                )
            }

            // Rooms.
            Kind::CreateRoom => {
                let (name, private) = (self.room_name(), self.chance(600));
                (
                    self.account(Account::is_insider),
                    body!(CreateRoom { name, private }),
                )
            }
            Kind::OpenDirectRoom => {
                let author = self.account(anyone);
                let count = self.random.pick(&[0, 1, 1, 1, 1, 2, 7, 9]);
                let people: Vec<u64> = (0..count).map(|_| self.target(author)).collect();
                (author, body!(OpenDirectRoom { people }))
            }
            Kind::JoinRoom => {
                let room = self.room();
                (self.account(anyone), body!(JoinRoom { room }))
            }
            Kind::LeaveRoom => {
                let (author, room) = self.seat(anyone);
                (author, body!(LeaveRoom { room }))
            }
            Kind::AddMember => {
                let (author, room) = self.seat(Account::is_insider);
                let user = self.target(author);
                (author, body!(AddMember { room, user }))
            }
            Kind::AddMembers => {
                let ((author, room), users) = (self.manager(), self.some_accounts());
                (author, body!(AddMembers { room, users }))
            }
            Kind::SetManager => {
                let (author, room) = self.manager();
                let (user, manager) = (self.member(room, anyone), self.chance(600));
                (
                    author,
                    body!(SetManager {
                        room,
                        user,
                        manager
                    }),
                )
            }
            Kind::SetGuestEnd => {
                let user = self.account(|account| account.role == v1::Role::Guest);
                let (author, until_ms) = (self.account(Account::is_admin), self.time());
                (author, body!(SetGuestEnd { user, until_ms }))
            }
            Kind::RemoveMember => {
                let (author, room) = self.manager();
                let user = if self.chance(800) {
                    self.member(room, anyone)
                } else {
                    self.target(author)
                };
                (author, body!(RemoveMember { room, user }))
            }
            Kind::RenameRoom => {
                let ((author, room), name) = (self.manager(), self.room_name());
                (author, body!(RenameRoom { room, name }))
            }
            Kind::SetTopic => {
                let (author, room) = self.seat(Account::is_insider);
                let topic = self.marked(" about ", limits::TOPIC_CHARS_MAX);
                (author, body!(SetTopic { room, topic }))
            }
            Kind::ArchiveRoom => {
                let ((author, room), archived) = (self.manager(), self.chance(400));
                (author, body!(ArchiveRoom { room, archived }))
            }
            Kind::ChangeRoomControls => self.change_room_controls(),
            Kind::ConvertToPrivate => {
                let (author, room) = self.seat(Account::is_admin);
                (author, body!(ConvertToPrivate { room }))
            }
            Kind::DeleteRoom => {
                let (author, room) = self.seat(Account::is_admin);
                let known = self.team.rooms.get(&room);
                let name = known.map(|room| room.name.clone()).unwrap_or_default();
                (author, body!(DeleteRoom { room, name }))
            }

            // Messages.
            Kind::PostMessage => self.post(),
            Kind::EditMessage => {
                let (
                    Message {
                        room, seq, author, ..
                    },
                    body,
                ) = (self.message(), self.text());
                let blocks = self.blocks();
                (
                    self.or_anybody(author),
                    body!(EditMessage {
                        room,
                        seq,
                        body,
                        blocks
                    }),
                )
            }
            Kind::DeleteMessage => {
                let Message {
                    room, seq, author, ..
                } = self.message();
                (self.or_anybody(author), body!(DeleteMessage { room, seq }))
            }
            Kind::TakeAwayMessage => {
                let Message { room, seq, .. } = self.message();
                (
                    self.member(room, Account::is_moderator),
                    body!(TakeAwayMessage { room, seq }),
                )
            }
            Kind::VoteInPoll => self.vote_in_poll(),
            Kind::ClosePoll => self.close_poll(),
            Kind::JoinHuddle => {
                let Message { room, author, .. } = self.message();
                (self.or_anybody(author), body!(JoinHuddle { room }))
            }
            Kind::EndHuddle => {
                let huddle = self
                    .team
                    .messages
                    .iter()
                    .rfind(|message| message.is_huddle)
                    .copied();
                let Message { room, seq, .. } = huddle.unwrap_or_else(|| self.message());
                let empty_ms = self.near(2000);
                (
                    self.or_anybody(GATEWAY),
                    body!(EndHuddle {
                        room,
                        seq,
                        empty_ms
                    }),
                )
            }
            Kind::AddReaction => {
                let (Message { room, seq, .. }, emoji) = (self.message(), self.emoji());
                (
                    self.member(room, anyone),
                    body!(AddReaction { room, seq, emoji }),
                )
            }
            Kind::RemoveReaction => {
                let (Message { room, seq, .. }, emoji) = (self.message(), self.emoji());
                (
                    self.member(room, anyone),
                    body!(RemoveReaction { room, seq, emoji }),
                )
            }
            Kind::PinMessage => {
                let Message { room, seq, .. } = self.message();
                (self.member(room, anyone), body!(PinMessage { room, seq }))
            }
            Kind::UnpinMessage => {
                let Message { room, seq, .. } = self.message();
                (self.member(room, anyone), body!(UnpinMessage { room, seq }))
            }
            Kind::MarkRead => {
                let (Message { room, seq, .. }, unread) = (self.message(), self.chance(400));
                (
                    self.member(room, anyone),
                    body!(MarkRead { room, seq, unread }),
                )
            }
            Kind::MarkRoomsRead => {
                let rooms = [(); 3].map(|()| {
                    let Message { room, seq, .. } = self.message();
                    let seq = seq.saturating_add(self.random.between(0, 20));
                    v1::mark_rooms_read::Room { room, seq }
                });
                let (author, rooms) = (self.member(rooms[0].room, anyone), rooms.to_vec());
                (author, body!(MarkRoomsRead { rooms }))
            }
            Kind::MarkThreadRead => {
                let (Message { room, seq, .. }, unread) = (self.message(), self.chance(400));
                let (thread, seq) = (seq, seq.saturating_add(self.random.between(0, 20)));
                let body = body!(MarkThreadRead {
                    room,
                    thread,
                    seq,
                    unread
                });
                (self.member(room, anyone), body)
            }
            Kind::FollowThread => {
                let (Message { room, seq, .. }, following) = (self.message(), self.chance(500));
                let body = body!(FollowThread {
                    room,
                    thread: seq,
                    following
                });
                (self.member(room, anyone), body)
            }
            Kind::SetRoomWishes => {
                let ((author, room), level) = (self.seat(anyone), self.variant(&[0, 1, 1, 2]));
                let (favourite, muted_until_ms) = (self.chance(500), self.time());
                (
                    author,
                    body!(SetRoomWishes {
                        room,
                        level,
                        favourite,
                        muted_until_ms
                    }),
                )
            }
            Kind::HideRoom => {
                let ((author, room), hidden) = (self.seat(anyone), self.chance(700));
                (author, body!(HideRoom { room, hidden }))
            }
            Kind::BlockPerson => {
                let (author, blocked) = (self.account(anyone), self.chance(500));
                let user = self.target(author);
                (author, body!(BlockPerson { user, blocked }))
            }
            Kind::PostNotice => {
                let notice = Some(v1::Notice {
                    kind: Some(self.cluster_event()),
                    ..Default::default()
                });
                (
                    self.or_anybody(UserId::REPLICAS.0),
                    body!(PostNotice { notice }),
                )
            }

            // Pictures, and previews of links.
            Kind::SetPicture => self.set_picture(),
            Kind::AddEmoji => self.add_emoji(),
            Kind::DeleteEmoji => self.delete_emoji(),
            Kind::EnableLinkPreviews => self.enable_link_previews(),
            Kind::StoreLinkPreviews => self.store_link_previews(),
            Kind::RemoveLinkPreview => self.remove_link_preview(),

            // Files.
            Kind::CreateFile => {
                let name = self.marked("file ", limits::FILE_NAME_BYTES_MAX);
                let size = self
                    .random
                    .pick(&[0, 10, 10, 10, 20, limits::FILE_BYTES_MAX]);
                let body = body!(CreateFile {
                    name,
                    size: self.near(size),
                    width: self.near_u32(300),
                    height: self.near_u32(200),
                    account_bytes_max: self.near(0),
                    total_bytes_max: self.near(0),
                    blurhash: self.word(&["", "LEHV6nWB", "\u{e9}"])
                });
                (self.account(anyone), body)
            }
            Kind::AppendFile => {
                let (file, upload) = self
                    .file(|file| file.received < file.size)
                    .unwrap_or_default();
                let count = if self.odd() { self.random.index(4) } else { 1 };
                let chunks: Vec<v1::FileChunk> = (0..count).map(|_| self.chunk()).collect();
                let (offset, media_type) =
                    (self.near(upload.received), self.word(&["", "image/png"]));
                (
                    self.or_anybody(upload.owner),
                    body!(AppendFile {
                        file,
                        offset,
                        chunks,
                        media_type
                    }),
                )
            }
            Kind::DeleteFile => {
                let (file, upload) = self.file(|_| true).unzip();
                let file = self.near(file.unwrap_or(0));
                (
                    self.owner_or_any(upload.map(|found| found.owner)),
                    body!(DeleteFile { file }),
                )
            }

            // Moving in and out.
            Kind::Import => self.import(),
            Kind::RecordTransfer => self.record_transfer(),
            Kind::SetRetention => self.set_retention(),
            Kind::ExpireMessages => self.expire_messages(),
            Kind::EraseAccount => self.erase_account(),

            // Notifications and other preferences.
            Kind::SetSections => {
                let count = self.random.pick(&[0, 1, 1, 2, limits::SECTIONS_MAX + 1]);
                let section = |_| v1::SidebarSection {
                    name: self.word(&["Work", "Projects", "Jos\u{e9}", " "]),
                    rooms: vec![self.room()],
                };
                let sections = (0..count).map(section).collect();
                (self.account(anyone), body!(SetSections { sections }))
            }
            Kind::ChangeNotifications => {
                let count = self.random.pick(&[0, 1, 1, 2, limits::KEYWORDS_MAX + 1]);
                let words = [COMMON_WORD, COMMON_WORD, "Ann Lee", "Jos\u{e9}", "?"];
                let preferences = self.chance(900).then(|| v1::NotificationPreferences {
                    paused_until_ms: self.time(),
                    quiet_from: self.near_u32(24 * 60 - 1),
                    quiet_until: self.near_u32(0),
                    time_zone: self.word(&["", "Europe/Berlin"]),
                    keywords: (0..count).map(|_| self.word(&words)).collect(),
                    hide_text: self.chance(300),
                    ..Default::default()
                });
                (
                    self.account(anyone),
                    body!(ChangeNotifications { preferences }),
                )
            }
            Kind::SetLanguage => {
                let language = self.word(&["de", "pt-BR", "ja", ""]);
                (self.account(anyone), body!(SetLanguage { language }))
            }
            Kind::SubscribePush => {
                let (user, token_hash) = self.secret();
                let endpoint =
                    self.marked("https://push.invalid/", limits::PUSH_ENDPOINT_BYTES_MAX);
                let p256dh = self.bytes(limits::PUSH_KEY_BYTES);
                let auth = self.bytes(limits::PUSH_SECRET_BYTES);
                (
                    self.or_anybody(user),
                    body!(SubscribePush {
                        token_hash,
                        endpoint,
                        p256dh,
                        auth
                    }),
                )
            }
            Kind::StartPush => {
                let private_key = self.bytes(limits::PUSH_PRIVATE_KEY_BYTES_MAX);
                (self.or_anybody(GATEWAY), body!(StartPush { private_key }))
            }
            Kind::ClaimNotifications => {
                // The id of an event begins with its slot.
                let next_event = self.slot << 16;
                let done = next_event - self.random.pick(&[0, 0, 1 << 18]);
                let (sender, done, claimed) =
                    (self.sender(), self.near(done), self.near(next_event));
                (
                    self.or_anybody(GATEWAY),
                    body!(ClaimNotifications {
                        sender,
                        done,
                        claimed
                    }),
                )
            }
            Kind::SetMailAddress => {
                let address = self.marked("ann@", limits::MAIL_ADDRESS_BYTES_MAX);
                let (language, signs_in) = (self.word(&["", "de"]), self.chance(700));
                (
                    self.account(anyone),
                    body!(SetMailAddress {
                        address,
                        language,
                        signs_in
                    }),
                )
            }
            Kind::ClaimMail => {
                let users: Vec<u64> = team.mails.keys().copied().collect();
                let user = self.id(&users);
                let sent_ms = self.near(team.mails.get(&user).copied().unwrap_or(0));
                (self.or_anybody(GATEWAY), body!(ClaimMail { user, sent_ms }))
            }
            Kind::AddReminder => {
                let (at_ms, text) = (self.time(), self.text());
                (self.account(anyone), body!(AddReminder { at_ms, text }))
            }
            Kind::DeleteReminder => {
                let ids: Vec<u64> = team.reminders.keys().copied().collect();
                let reminder = self.id(&ids);
                let owner = team.reminders.get(&reminder).map(|(user, _)| *user);
                (self.owner_or_any(owner), body!(DeleteReminder { reminder }))
            }
            Kind::SaveMessage => self.save_message(),
            Kind::RemindOfMessage => self.remind_of_message(),
            Kind::MoveReminder => self.move_reminder(),
            Kind::ScheduleMessage => self.schedule_message(),
            Kind::ChangeScheduled => self.change_scheduled(),
            Kind::DeleteScheduled => self.delete_scheduled(),
            Kind::SendScheduledNow => self.send_scheduled_now(),
            Kind::SendScheduled => self.send_scheduled(),
            Kind::SendReminder => {
                let until_ms = if self.chance(800) {
                    self.now_ms
                } else {
                    u64::MAX
                };
                let due = team
                    .reminders
                    .iter()
                    .filter(|(_, (_, at_ms))| *at_ms <= until_ms);
                let ids: Vec<u64> = due.map(|(id, _)| *id).collect();
                let reminder = self.id(&ids);
                (self.or_anybody(GATEWAY), body!(SendReminder { reminder }))
            }

            // Integrations.
            Kind::CreateHook => {
                let (author, room) = match team.version >= 15 && self.chance(300) {
                    true => self.seat(Account::is_insider),
                    false => self.seat(Account::is_admin),
                };
                let (name, secret_hash, calls_room) =
                    (self.person_name(), self.hash(), self.chance(500));
                (
                    author,
                    body!(CreateHook {
                        name,
                        secret_hash,
                        room,
                        calls_room
                    }),
                )
            }
            Kind::CreateOutgoingHook => {
                let (author, room) = self.seat(Account::is_admin);
                let count = self.random.index(3);
                let body = body!(CreateOutgoingHook {
                    name: self.person_name(),
                    url: "https://hook.invalid/".to_owned(),
                    secret: self.marked("a-long-secret-", *limits::HOOK_SECRET_BYTES.end()),
                    command: self.word(&["", "", "", "deploy", "roll", "No!"]),
                    description: self.word(&["", "Does something"]),
                    room,
                    words: (0..count)
                        .map(|_| self.word(&[COMMON_WORD, "!go"]))
                        .collect()
                });
                (author, body)
            }
            Kind::DeleteHook => {
                let author = match self.chance(700) {
                    true => self.account(Account::is_admin),
                    false => self.account(Account::is_insider),
                };
                let hook = if self.chance(600) {
                    self.account(is_webhook)
                } else {
                    self.target(author)
                };
                (author, body!(DeleteHook { hook }))
            }
            Kind::ClaimDelivery => {
                let (hook, sender) = (self.account(is_webhook), self.sender());
                let (done, for_ms) = (self.message().seq, self.near_u32(5000));
                (
                    self.or_anybody(GATEWAY),
                    body!(ClaimDelivery {
                        hook,
                        sender,
                        done,
                        for_ms
                    }),
                )
            }
            Kind::CreateBot => {
                let (name, token_hash) = (self.person_name(), self.hash());
                let (author, parent_hash) = self.caller(Account::is_admin);
                (
                    author,
                    body!(CreateBot {
                        account: if self.chance(200) {
                            self.account(|one| one.purpose == Purpose::Bot)
                        } else {
                            0
                        },
                        adopt: self.chance(150),
                        name,
                        token_hash,
                        parent_hash
                    }),
                )
            }
            Kind::CreateToken => {
                let (author, parent_hash) = match self.random.index(10) {
                    0..4 => self.caller(Account::is_admin),
                    4..7 => self.caller(is_person),
                    _ => self.caller(anyone),
                };
                let (token_hash, name) = (self.hash(), self.device());
                let (scope, until_ms) = (self.variant(&[1, 2, 3]), self.time());
                (
                    author,
                    body!(CreateToken {
                        token_hash,
                        name,
                        scope,
                        until_ms,
                        parent_hash
                    }),
                )
            }
            Kind::ReportTokenUse => {
                let count = self.random.index(4);
                let token_hashes: Vec<Vec<u8>> = (0..count).map(|_| self.secret().1).collect();
                (
                    self.or_anybody(GATEWAY),
                    body!(ReportTokenUse { token_hashes }),
                )
            }

            Kind::SetBotPermissions => self.set_bot_permissions(),
            Kind::SetBotUrls => self.set_bot_urls(),
            Kind::AuthorizeBot => self.authorize_bot(),
            Kind::InstallBot => self.install_bot(),
            Kind::ConfigureBot => self.configure_bot(),
            Kind::RecordBot => self.record_bot(),
            Kind::WriteStream => self.write_stream(),
            Kind::WriteView => self.write_view(),
            Kind::UseModal => self.use_modal(),

            // Jobs.
            Kind::RenewLease => {
                let for_ms = self.random.pick(&[0, 5000, limits::LEASE_MS_MAX]);
                let (reports, results) = (self.random.index(4), self.random.index(3));
                let body = body!(RenewLease {
                    holder: self.sender(),
                    for_ms: self.near_u32(for_ms),
                    progress: (0..reports).map(|_| self.job_progress()).collect(),
                    results: (0..results).map(|_| self.job_result()).collect()
                });
                (self.or_anybody(GATEWAY), body)
            }
            Kind::SetTeamLogo => self.set_team_logo(),
            Kind::RecordBackup => (
                self.or_anybody(GATEWAY),
                Body::RecordBackup(v1::RecordBackup {
                    kind: Some(v1::record_backup::Kind::Bytes(1)),
                    clock_ms: self.slot,
                }),
            ),
            Kind::ReportProblem => {
                let body = body!(ReportProblem {
                    owner: self.account(Account::is_admin),
                    id: format!("problem {}", self.slot % 2),
                    summary: "a problem".to_owned(),
                    has_ended: self.slot.is_multiple_of(3),
                    text: "a problem".to_owned()
                });
                (self.or_anybody(GATEWAY), body)
            }
            Kind::RecordTestMail => (
                self.account(Account::is_admin),
                Body::RecordTestMail(v1::RecordTestMail::default()),
            ),
        }
    }

    fn job_progress(&mut self) -> v1::JobProgress {
        let kind = match self.random.index(3) {
            0 if self.slot.is_multiple_of(2) => job_progress::Kind::DelayedPush(v1::DelayedPush {
                event: self.near(self.slot << 16),
                ..Default::default()
            }),
            0 => job_progress::Kind::PushedThrough(self.near(self.slot << 16)),
            1 => {
                let (hook, seq) = (self.account(is_webhook), self.message().seq);
                let done = self.near(seq);
                job_progress::Kind::Webhook(v1::WebhookProgress { hook, done })
            }
            _ => {
                let users: Vec<u64> = self.team.mails.keys().copied().collect();
                let (user, through_ms) = (self.id(&users), self.time());
                job_progress::Kind::Mail(v1::MailProgress { user, through_ms })
            }
        };
        v1::JobProgress {
            kind: (!self.odd()).then_some(kind),
        }
    }

    fn job_result(&mut self) -> v1::JobResult {
        v1::JobResult {
            kind: self.variant(&[1, 2, 3, 4]),
            error: self.word(&["", "connection refused"]),
        }
    }

    /// A message, a reply, or a message with files.
    fn post(&mut self) -> (u64, Body) {
        let (mut author, mut room) = self.seat(anyone);
        let (mut reply_to, mut files) = (0, Vec::new());
        let upload = self.file(|file| !file.sent && file.received == file.size);
        if self.chance(300) {
            let parent = self.message();
            (author, room, reply_to) = (self.member(parent.room, anyone), parent.room, parent.seq);
        } else if let Some((file, upload)) = upload
            && self.chance(500)
        {
            let team = self.team;
            let mut rooms: Vec<u64> = team.rooms.keys().copied().collect();
            rooms.retain(|room| team.may_read(upload.owner, *room));
            (author, room) = (self.or_anybody(upload.owner), self.id(&rooms));
            files.push(self.near(file));
            files.extend(
                self.file(|file| !file.sent)
                    .filter(|_| self.odd())
                    .map(|(id, _)| id),
            );
        }
        let has_text = files.is_empty() || self.chance(600);
        let body = body!(PostMessage {
            room,
            body: if has_text { self.text() } else { String::new() },
            reply_to,
            also_in_room: self.chance(200),
            files,
            shown_name: self.word(&["", "", "", "", "Builder"]),
            online: self.online(),
            blocks: self.blocks(),
            poll: self.chance(200).then(|| Box::new(self.poll())),
            calls_room: self.chance(300),
            shown_emoji: if self.chance(200) {
                self.emoji()
            } else {
                String::new()
            }
        });
        (author, body)
    }

    fn cluster_event(&mut self) -> notice::Kind {
        let node = self.random.between(1, 3);
        let (silent_node, silent_slot) = self.team.silence;
        match self.random.index(15) {
            0..4 => notice::Kind::Elected(v1::LeaderElected {
                epoch: 1,
                round: self.random.between(1, 4),
                node: self.near(node),
                voters: vec![1, 2, self.near(3)],
                ..Default::default()
            }),
            4..7 => notice::Kind::Silent(v1::NodeSilent {
                node: self.near(node),
                for_ms: self.time(),
                ..Default::default()
            }),
            7..9 => notice::Kind::Heard(v1::NodeHeard {
                node: silent_node,
                silent_slot: self.near(silent_slot),
                ..Default::default()
            }),
            9..11 => notice::Kind::Finding(v1::SharedFinding {
                fingerprint: self.near_u32(7),
                ..Default::default()
            }),
            // No step is skipped in a life, and the machine fails on purpose if the leader names one
            // that it has applied. So the part is one that does not exist.
            11..13 => notice::Kind::Skipped(v1::ApplyStep {
                slot: self.near(self.slot),
                part: self.random.pick(&[0, -1, i32::MAX]),
                index: self.near_u32(0),
                ..Default::default()
            }),
            13 => notice::Kind::Outage(v1::Outage {
                duration_ms: self.near(1),
                ended_ms: self.time(),
                leader: node,
            }),
            _ => notice::Kind::Voters(v1::VotersChanged::default()),
        }
    }

    /// An account and a room that it may be able to manage: as an admin, a moderator or its manager.
    fn manager(&mut self) -> (u64, u64) {
        if self.chance(200) {
            return (self.account(Account::is_admin), self.room());
        }
        if self.chance(700) {
            return self.seat(Account::is_moderator);
        }
        self.seat(anyone)
    }

    fn owner_or_any(&mut self, owner: Option<u64>) -> u64 {
        match owner {
            Some(owner) => self.or_anybody(owner),
            None => self.account(anyone),
        }
    }

    pub(super) fn password_slot(&mut self, user: u64) -> u64 {
        let account = self.team.accounts.get(&user);
        let slot = account.map_or(0, |account| account.password_slot);
        self.near(slot)
    }

    pub(super) fn device(&mut self) -> String {
        self.marked("device ", limits::DEVICE_BYTES_MAX)
    }

    fn file(&mut self, fits: fn(&File) -> bool) -> Option<(u64, File)> {
        let files = self.team.files.iter().filter(|(_, file)| fits(file));
        let files: Vec<(u64, File)> = files.map(|(id, file)| (*id, *file)).collect();
        self.random.pick_any(&files)
    }

    fn chunk(&mut self) -> v1::FileChunk {
        v1::FileChunk {
            sha256: self.bytes(32),
            size: self.near_u32(10),
            ..Default::default()
        }
    }

    /// Bytes of this length, or else none or one more.
    pub(super) fn bytes(&mut self, length: usize) -> Vec<u8> {
        if self.odd() {
            return vec![7; self.random.pick(&[0, length + 1])];
        }
        vec![7; length]
    }

    /// The id of one of two gateways.
    fn sender(&mut self) -> Vec<u8> {
        vec![self.random.pick(&[1, 1, 2]); 16]
    }
}
