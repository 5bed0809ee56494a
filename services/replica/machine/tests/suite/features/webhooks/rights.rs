//! Integration accounts cannot sign in, and a webhook stops when its creator loses the permission
//! to create it. Both restrictions also apply to data stored under older rules.

use machine::{AccountKey, Caller, Role, UserId};
use paxos::entry::EntryKind;
use prost::Message as _;
use proto::v1::{
    AddMember, AddReminder, Batch, CreateAccount, CreateBot, CreateHook, CreateInvitation,
    CreateOutgoingHook, CreateRoom, CreateSession, CreateToken, DeleteHook, LeaveRoom,
    OutgoingHook, RefusalCode, RemoveMember, ResetPassword, RestoreAccess, SendReminder, SetActive,
    SetMailAddress, SetPassword, TokenScope, command::Body, outcome, restore_access,
};

use crate::support::workspace::{PHC, message, outgoing_hook, set_role};
use crate::support::{Fixture, command, sign_up, token};

const OWNER: u64 = 1;
const ADMIN: u64 = 2;
const GENERAL: u64 = 1;
const PRIVATE: u64 = 2;
/// The batch version of the release 2925fb2b.
const RELEASED: u32 = 11;
const CURRENT: u32 = machine::limits::BATCH_VERSION;
/// The number from which a bot's token and an incoming webhook's secret are built.
const SECRET: u64 = 500;

/// An owner and an admin, who are both in a private room.
struct Team {
    fixture: Fixture,
    /// The version of the next batches.
    version: u32,
}

impl Team {
    fn new(version: u32) -> Self {
        let fixture = Fixture::new();
        let mut team = Self { fixture, version };
        team.must(0, sign_up(0, "Owner", OWNER).body.unwrap());
        team.must(0, sign_up(0, "Admin", ADMIN).body.unwrap());
        team.must(OWNER, set_role(ADMIN, Role::Admin));
        let (name, private) = ("board".to_owned(), true);
        team.must(OWNER, Body::CreateRoom(CreateRoom { name, private }));
        team.must(OWNER, add(ADMIN));
        team
    }

    fn answer(&mut self, author: u64, body: Body) -> Result<outcome::Result, RefusalCode> {
        let batch = Batch {
            version: self.version,
            time: None,
            commands: vec![command(self.fixture.fresh_cid(), author, body)],
        };
        let payload = batch.encode_to_vec().into();
        let entry = self.fixture.log.push(EntryKind::Batch, payload);
        let mut applied = self.fixture.machine.apply(&[entry]).unwrap().remove(0);
        match applied.outcomes.remove(0).result.unwrap() {
            outcome::Result::Refusal(refusal) => Err(refusal.code()),
            done => Ok(done),
        }
    }

    fn must(&mut self, author: u64, body: Body) -> outcome::Result {
        let description = format!("{body:?}");
        self.answer(author, body).expect(&description)
    }

    fn forbids(&mut self, author: u64, body: Body) {
        let description = format!("{body:?}");
        let answer = self.answer(author, body);
        assert_eq!(answer, Err(RefusalCode::Forbidden), "{description}");
    }

    /// Creates a bot or a webhook as the admin, and returns its account.
    fn create(&mut self, body: Body) -> u64 {
        match self.must(ADMIN, body) {
            outcome::Result::AccountCreated(created) => created.user,
            other => panic!("{other:?}"),
        }
    }

    /// Sends the admin a reminder. The first one creates the service account.
    fn remind(&mut self) {
        let (at_ms, text) = (0, "tea".to_owned());
        self.must(ADMIN, Body::AddReminder(AddReminder { at_ms, text }));
        let mut reader = self.fixture.machine.reader().unwrap();
        let reminder = reader.due_reminders(u64::MAX).unwrap().value[0].reminder;
        let sent = self.must(0, Body::SendReminder(SendReminder { reminder }));
        let is_posted = matches!(sent, outcome::Result::MessagePosted(_));
        assert!(is_posted, "{sent:?}");
    }

    /// Creates an account of each kind: a bot with a token, the bots of an incoming webhook, an
    /// outgoing one and a slash command, and the service account.
    fn programs(&mut self) -> [u64; 5] {
        let bot = CreateBot {
            name: "Robot".to_owned(),
            token_hash: token(SECRET),
            ..CreateBot::default()
        };
        let bot = self.create(Body::CreateBot(bot));
        let hook = self.create(incoming(PRIVATE));
        let outgoing = self.create(Body::CreateOutgoingHook(outgoing_hook(PRIVATE, 1)));
        let slash = self.create(slash_command(2));
        self.remind();
        [bot, hook, outgoing, slash, slash + 1]
    }

    /// Resets the password of an account as the admin, and signs in with it.
    fn take_over(&mut self, user: u64, session: u64) -> u64 {
        self.must(OWNER, reset(user));
        let password_slot = self.fixture.machine.applied().slot.0;
        self.must(user, sign_in(session, password_slot));
        password_slot
    }

    fn has_session(&self, number: u64) -> bool {
        let mut reader = self.fixture.machine.reader().unwrap();
        reader.session(&token(number)).unwrap().value.is_some()
    }

    fn has_credentials(&self, user: u64) -> bool {
        let mut reader = self.fixture.machine.reader().unwrap();
        let key = AccountKey::User(UserId(user));
        reader.credentials(&key).unwrap().value.is_some()
    }

    fn outgoing(&self, caller: Caller) -> Vec<OutgoingHook> {
        let mut reader = self.fixture.machine.reader().unwrap();
        reader.outgoing_hooks(caller).unwrap().value.unwrap()
    }

    /// The outgoing webhooks and slash commands that gateways use, the newest first. Checks that
    /// admins see all others as suspended.
    fn in_use(&self) -> Vec<u64> {
        let ids = |hooks: Vec<OutgoingHook>| -> Vec<u64> {
            hooks.into_iter().map(|hook| hook.hook).collect()
        };
        let in_use = ids(self.outgoing(Caller::Gateway));
        let mut listed = self.outgoing(Caller::User(UserId(OWNER)));
        listed.retain(|hook| !hook.suspended);
        assert_eq!(ids(listed), in_use);
        in_use
    }

    /// Whether the secret of the incoming webhook is accepted. Checks that admins see the same.
    fn accepts_incoming(&self) -> bool {
        let mut reader = self.fixture.machine.reader().unwrap();
        let is_accepted = reader.hook(&token(SECRET)).unwrap().value.is_some();
        let listed = reader
            .hooks(UserId(OWNER), machine::RoomId(0))
            .unwrap()
            .value
            .unwrap();
        assert_eq!(listed[0].suspended, !is_accepted);
        is_accepted
    }
}

fn add(user: u64) -> Body {
    let room = PRIVATE;
    Body::AddMember(AddMember { room, user })
}

fn remove(user: u64) -> Body {
    let room = PRIVATE;
    Body::RemoveMember(RemoveMember { room, user })
}

fn set_active(user: u64, active: bool) -> Body {
    Body::SetActive(SetActive {
        user,
        active,
        by_token: false,
    })
}

fn reset(user: u64) -> Body {
    let password = PHC.to_owned();
    Body::ResetPassword(ResetPassword { user, password })
}

fn sign_in(session: u64, password_slot: u64) -> Body {
    Body::CreateSession(CreateSession {
        token_hash: token(session),
        password_slot,
        device: String::new(),
    })
}

fn new_token(number: u64) -> Body {
    Body::CreateToken(CreateToken {
        token_hash: token(number),
        scope: TokenScope::All.into(),
        ..CreateToken::default()
    })
}

fn mail_address() -> Body {
    Body::SetMailAddress(SetMailAddress {
        address: "admin@example.org".to_owned(),
        language: String::new(),
        signs_in: false,
    })
}

fn incoming(room: u64) -> Body {
    Body::CreateHook(CreateHook {
        name: "Alerts".to_owned(),
        secret_hash: token(SECRET),
        room,
        calls_room: false,
    })
}

fn slash_command(number: u64) -> Body {
    Body::CreateOutgoingHook(CreateOutgoingHook {
        command: "deploy".to_owned(),
        ..outgoing_hook(0, number)
    })
}

#[test]
fn gives_no_program_a_password_a_role_or_another_token() {
    let mut team = Team::new(CURRENT);
    for program in team.programs() {
        team.forbids(OWNER, reset(program));
        team.forbids(OWNER, set_role(program, Role::Member));
        let password = SetPassword {
            password: PHC.to_owned(),
            password_slot: 0,
            kept_token_hash: token(SECRET),
        };
        for own in [Body::SetPassword(password), new_token(600), mail_address()] {
            team.forbids(program, own);
        }
        assert!(!team.has_credentials(program));
    }
    assert!(team.has_session(SECRET), "the bot keeps its own token");
}

#[test]
fn ignores_passwords_and_sessions_of_programs_from_older_rules() {
    let mut team = Team::new(RELEASED);
    let programs = team.programs();
    let mut taken = Vec::new();
    for program in programs {
        taken.push((program, team.take_over(program, 600 + program)));
        team.must(program, new_token(700 + program));
        team.must(program, mail_address());
    }
    for program in &programs[1..] {
        team.must(ADMIN, set_role(*program, Role::Member));
    }
    team.version = CURRENT;
    for (program, password_slot) in taken {
        assert!(!team.has_credentials(program), "{program}");
        assert!(!team.has_session(600 + program), "{program}");
        assert!(!team.has_session(700 + program), "{program}");
        team.forbids(program, sign_in(800 + program, password_slot));
        let mut reader = team.fixture.machine.reader().unwrap();
        assert!(reader.sessions(UserId(program)).unwrap().value.is_empty());
        assert!(
            reader
                .mail_addresses(&Default::default())
                .unwrap()
                .value
                .is_empty()
        );
    }
    team.remind();

    // With the member role, the bot of an outgoing webhook would answer its own messages.
    let [_, _, outgoing, slash, _] = programs;
    assert_eq!(team.in_use(), [slash]);
    team.must(ADMIN, set_role(outgoing, Role::Bot));
    assert_eq!(team.in_use(), [slash, outgoing]);
}

#[test]
fn ignores_a_password_that_a_bot_got_in_the_slot_of_its_creation() {
    let mut team = Team::new(RELEASED);
    let (bot, name, token_hash) = (3, "Robot".to_owned(), token(SECRET));
    let commands = vec![
        command(
            1,
            ADMIN,
            Body::CreateBot(CreateBot {
                name,
                token_hash,
                ..CreateBot::default()
            }),
        ),
        command(2, ADMIN, reset(bot)),
    ];
    let version = RELEASED;
    let payload = Batch {
        version,
        commands,
        time: None,
    }
    .encode_to_vec()
    .into();
    let entry = team.fixture.log.push(EntryKind::Batch, payload);
    let password_slot = entry.slot.0;
    team.fixture.machine.apply(&[entry]).unwrap();
    team.must(bot, sign_in(600, password_slot));
    team.version = CURRENT;
    assert!(!team.has_credentials(bot) && !team.has_session(600));
    team.forbids(bot, sign_in(601, password_slot));
}

#[test]
fn lets_no_operator_reset_a_program_that_older_rules_made_an_owner() {
    let mut team = Team::new(RELEASED);
    let hook = team.create(incoming(GENERAL));
    team.must(OWNER, set_role(hook, Role::Owner));
    team.version = CURRENT;
    let link = RestoreAccess {
        session: Vec::new(),
        user: hook,
        change: Some(restore_access::Change::PasswordLink(token(600))),
    };
    team.forbids(0, Body::RestoreAccess(link));
}

/// In the first release, the only way to make a bot was to sign up and then get the bot role.
#[test]
fn keeps_the_sign_in_of_a_program_that_signed_up() {
    let mut team = Team::new(CURRENT);
    let script = 3;
    team.must(0, sign_up(0, "Script", script).body.unwrap());
    team.must(ADMIN, set_role(script, Role::Bot));
    assert!(team.has_session(script));
    team.take_over(script, 600);
    assert!(team.has_credentials(script) && team.has_session(600));
    team.must(ADMIN, set_role(script, Role::Member));
}

/// Signs up a guest with a password and without a room, and returns the account.
fn guest_without_a_room(team: &mut Team) -> u64 {
    let invitation = CreateInvitation {
        secret_hash: token(SECRET),
        uses: 1,
        role: Role::Guest.to_wire().into(),
        room: 0,
        ..Default::default()
    };
    team.must(ADMIN, Body::CreateInvitation(invitation));
    let guest = 3;
    let account = CreateAccount {
        name: "Guest".to_owned(),
        token_hash: token(guest),
        invitation: token(SECRET),
        password: PHC.to_owned(),
        ..CreateAccount::default()
    };
    team.must(0, Body::CreateAccount(account));
    guest
}

#[test]
fn locks_out_no_guest_whom_older_rules_made_a_bot() {
    let mut team = Team::new(RELEASED);
    let guest = guest_without_a_room(&mut team);
    let change = SetPassword {
        password: PHC.to_owned(),
        password_slot: team.fixture.machine.applied().slot.0,
        kept_token_hash: token(guest),
    };
    team.must(ADMIN, set_role(guest, Role::Bot));
    team.version = CURRENT;
    team.forbids(guest, Body::SetPassword(change));
    team.forbids(OWNER, reset(guest));
    assert!(team.has_credentials(guest) && team.has_session(guest));
    team.must(ADMIN, set_role(guest, Role::Guest));
    team.must(OWNER, reset(guest));
    assert!(team.has_credentials(guest));
}

#[test]
fn makes_no_bot_of_a_guest_who_would_lose_the_account() {
    let mut team = Team::new(CURRENT);
    let guest = guest_without_a_room(&mut team);
    let answer = team.answer(ADMIN, set_role(guest, Role::Bot));
    assert_eq!(answer, Err(RefusalCode::BadRequest));
    assert!(team.has_session(guest));
}

#[test]
fn suspends_webhooks_while_their_creator_could_not_create_them() {
    let mut team = Team::new(CURRENT);
    let [_, _, outgoing, slash, _] = team.programs();
    for (takes, gives, remaining) in [
        (remove(ADMIN), add(ADMIN), vec![slash]),
        (set_active(ADMIN, false), set_active(ADMIN, true), vec![]),
        (
            set_role(ADMIN, Role::Member),
            set_role(ADMIN, Role::Admin),
            vec![],
        ),
    ] {
        team.must(OWNER, takes);
        assert_eq!(team.in_use(), remaining);
        assert!(!team.accepts_incoming());
        team.must(OWNER, message(PRIVATE, "not for the program"));
        let missed = team.outgoing(Caller::User(UserId(OWNER)))[1].head;
        team.must(OWNER, gives);
        assert_eq!(team.in_use(), [slash, outgoing]);
        assert!(team.accepts_incoming());
        assert_eq!(team.outgoing(Caller::Gateway)[1].done, missed);
    }
}

#[test]
fn suspends_an_outgoing_webhook_while_its_bot_is_not_in_the_room() {
    let mut team = Team::new(CURRENT);
    let [_, _, outgoing, slash, _] = team.programs();
    let other = team.create(Body::CreateOutgoingHook(outgoing_hook(PRIVATE, 3)));
    let undelivered = team.outgoing(Caller::Gateway)[0].done;
    team.must(OWNER, remove(outgoing));
    assert_eq!(team.in_use(), [other, slash]);
    team.must(OWNER, message(PRIVATE, "only for the other program"));
    let missed = team.outgoing(Caller::Gateway)[0].head;
    team.must(OWNER, add(outgoing));
    let hooks = team.outgoing(Caller::Gateway);
    assert_eq!((hooks[0].done, hooks[2].done), (undelivered, missed));
}

#[test]
fn hides_the_progress_of_a_webhook_from_an_admin_outside_its_room() {
    let mut team = Team::new(CURRENT);
    team.create(Body::CreateOutgoingHook(outgoing_hook(PRIVATE, 1)));
    let progress = |team: &Team| {
        let hook = team.outgoing(Caller::User(UserId(OWNER))).remove(0);
        [hook.room, hook.done, hook.head]
    };
    assert!(!progress(&team).contains(&0));
    team.must(ADMIN, remove(OWNER));
    assert_eq!(progress(&team), [0, 0, 0]);
}

#[test]
fn keeps_webhooks_of_a_public_room_that_their_creator_has_left() {
    let mut team = Team::new(CURRENT);
    team.create(incoming(GENERAL));
    let outgoing = team.create(Body::CreateOutgoingHook(outgoing_hook(GENERAL, 1)));
    team.must(ADMIN, Body::LeaveRoom(LeaveRoom { room: GENERAL }));
    assert_eq!(team.in_use(), [outgoing]);
    assert!(team.accepts_incoming());
}

#[test]
fn lists_the_command_of_a_deactivated_bot_and_frees_its_name() {
    let mut team = Team::new(RELEASED);
    let old = team.create(slash_command(1));
    team.must(ADMIN, set_active(old, false));
    assert!(team.outgoing(Caller::User(UserId(OWNER)))[0].suspended);
    let taken = team.answer(ADMIN, slash_command(2));
    assert_eq!(taken, Err(RefusalCode::NameTaken));
    team.version = CURRENT;
    let new = team.create(slash_command(2));
    team.must(ADMIN, set_active(old, true));
    assert_eq!(team.in_use(), [new]);
}

#[test]
fn keeps_a_webhook_whose_deletion_is_refused() {
    let mut team = Team::new(RELEASED);
    let hook = team.create(slash_command(1));
    team.must(OWNER, set_role(hook, Role::Admin));
    team.version = CURRENT;
    team.forbids(ADMIN, Body::DeleteHook(DeleteHook { hook }));
    assert_eq!(team.in_use(), [hook]);
}
