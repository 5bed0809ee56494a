//! Erasing an account: who may request it, what is deleted, and that nothing brings it back.

use machine::{Caller, Role, UserId, limits};
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::import::Step;
use proto::v1::import_entry::Kind;
use proto::v1::restore_access::Change;
use proto::v1::*;

use crate::support::history::{
    DAY_MS, GENERAL, entries, entry, expire, import, person, room, said, text,
};
use crate::support::sign_in::{ADMIN, ANN, Answer, BEN, NO_ONE, OWNER, Team, identity, passkey};
use crate::support::team::invitation;
use crate::support::workspace::{PHC, set_role};
use crate::support::{command, room_effects, token};

const NOTHING: [&str; 0] = [];

fn erasure(author: u64, user: u64, messages: bool) -> Body {
    let session = token(author);
    Body::EraseAccount(EraseAccount {
        user,
        messages,
        rooms: false,
        session,
    })
}

fn erase(team: &mut Team, author: u64, user: u64, messages: bool) -> Answer {
    team.send(author, erasure(author, user, messages))
}

fn rename(name: &str) -> Body {
    Body::ChangeProfile(ChangeProfile {
        name: name.to_owned(),
        ..ChangeProfile::default()
    })
}

#[test]
fn needs_a_confirmed_session_and_leaves_an_owner() {
    let mut team = Team::new();
    assert_eq!(
        erase(&mut team, NO_ONE, ANN, false),
        Err(RefusalCode::Unauthenticated)
    );
    assert_eq!(
        erase(&mut team, ADMIN, OWNER, false),
        Err(RefusalCode::Forbidden)
    );
    assert_eq!(
        erase(&mut team, OWNER, OWNER, false),
        Err(RefusalCode::Forbidden)
    );
    assert_eq!(
        team.send(ADMIN, erasure(ANN, ANN, false)),
        Err(RefusalCode::Forbidden)
    );
    team.wait(limits::CONFIRMED_FOR_MS);
    for author in [ADMIN, ANN] {
        assert_eq!(
            erase(&mut team, author, ANN, false),
            Err(RefusalCode::ConfirmationNeeded)
        );
    }
    team.confirm(OWNER, &token(OWNER)).unwrap();
    team.applied(OWNER, set_role(BEN, Role::Owner));
    let applied = team.applied(OWNER, erasure(OWNER, OWNER, false));
    assert!(applied.jobs_changed && applied.team_changes.people == [OWNER]);
    let entry = team
        .reader()
        .audit(UserId(BEN), 0, 1)
        .unwrap()
        .value
        .unwrap()
        .remove(0);
    assert_eq!(
        (entry.record.unwrap().action(), &*entry.user_name),
        (AuditAction::AccountErased, "Former member 1")
    );
}

#[test]
fn leaves_no_way_back() {
    let mut team = Team::new();
    let provider = team.add_provider();
    team.link(ANN, &provider, "subject").unwrap();
    team.set_address(ANN, "ann@example.org");
    team.restore(OWNER, ANN, Change::PasswordLink(token(50)))
        .unwrap();
    let password = team.password(ANN);
    // The provider deactivates the account, so a later sync could reactivate it.
    team.apply(NO_ONE, identity(Occasion::Absent, &provider, "subject"))
        .unwrap();
    erase(&mut team, ADMIN, ANN, false).unwrap();

    for body in [
        Body::SetActive(SetActive {
            user: ANN,
            active: true,
            by_token: false,
        }),
        Body::ResetPassword(ResetPassword {
            user: ANN,
            password: PHC.to_owned(),
        }),
        set_role(ANN, Role::Admin),
    ] {
        assert_eq!(team.send(OWNER, body), Err(RefusalCode::Forbidden));
    }
    assert_eq!(
        team.restore(NO_ONE, ANN, Change::MakeOwner(true)),
        Err(RefusalCode::Forbidden)
    );
    assert_eq!(
        team.restore(NO_ONE, ANN, Change::PasswordLink(token(51))),
        Err(RefusalCode::NotAdmitted)
    );
    let used = UsePasswordLink {
        secret_hash: token(50),
        password: PHC.to_owned(),
    };
    assert!(team.send(NO_ONE, Body::UsePasswordLink(used)).is_err());
    assert_eq!(
        team.start(ANN, password, None),
        Err(RefusalCode::Unauthenticated)
    );
    assert_eq!(
        ["Ann", "ann@example.org", "Former member 3"].map(|typed| team.found_by(typed)),
        [None; 3]
    );
    assert_eq!(
        team.apply(NO_ONE, identity(Occasion::SignIn, &provider, "subject")),
        Ok(5),
        "a new account"
    );
    team.set_active(BEN, false);
    let people = team.reader().people(UserId(OWNER)).unwrap().value;
    let states = [ADMIN, ANN, BEN]
        .map(|user| &people[user as usize - 1])
        .map(|one| (one.active, one.erased));
    assert_eq!(states, [(true, false), (false, true), (false, false)]);
}

#[test]
fn leaves_nothing_personal_in_any_file() {
    let mut team = Team::new();
    let provider = team.add_provider();
    let invited = CreateInvitationWithTerms {
        invitation: Some(invitation(60, 1, Role::Member)),
        address: "Numbat@example.org".to_owned(),
        ..CreateInvitationWithTerms::default()
    };
    team.applied(OWNER, Body::CreateInvitationWithTerms(invited));
    team.applied(ANN, rename("Quokka"));
    team.import_person(ImportPerson {
        account: ANN,
        ..person("U1", "")
    })
    .unwrap();
    let direct = team
        .import_room(ImportRoom {
            people: vec![ANN, BEN],
            ..room("D1", "")
        })
        .unwrap();
    team.say(ANN, direct, "stays", 0);
    team.set_address(ANN, "numbat@example.org");
    team.link(ANN, &provider, "dugong").unwrap();
    team.change_own(
        ANN,
        change_own_sign_in::Change::AddPasskey(Passkey {
            name: "Echidna".to_owned(),
            ..passkey(1)
        }),
    )
    .unwrap();
    team.fixture.group("design", &[ANN, BEN]);
    let [picture, upload] =
        ["bilby.png", "wallaby.pdf"].map(|name| team.fixture.uploaded(ANN, name));
    let (at_ms, seq) = (team.now_ms() + DAY_MS, team.say(BEN, GENERAL, "hello", 0));
    let preferences = Some(NotificationPreferences {
        keywords: vec!["cassowary".to_owned()],
        ..NotificationPreferences::default()
    });
    for body in [
        Body::ChangeProfile(ChangeProfile {
            name: "Wombat".to_owned(),
            title: Some("Platypus".to_owned()),
            ..ChangeProfile::default()
        }),
        Body::SetPicture(SetPicture {
            user: ANN,
            file: picture,
        }),
        Body::ChangeNotifications(ChangeNotifications { preferences }),
        Body::SetSections(SetSections {
            sections: vec![SidebarSection {
                name: "Bandicoot".to_owned(),
                rooms: vec![GENERAL],
            }],
        }),
        Body::SubscribePush(SubscribePush {
            token_hash: token(ANN),
            endpoint: "https://push.example/galah".to_owned(),
            p256dh: vec![4; limits::PUSH_KEY_BYTES],
            auth: vec![1; limits::PUSH_SECRET_BYTES],
        }),
        Body::CreateToken(CreateToken {
            token_hash: token(70),
            name: "Dingo".to_owned(),
            scope: TokenScope::Read.into(),
            ..CreateToken::default()
        }),
        Body::AddReminder(AddReminder {
            at_ms: 1,
            text: "goanna".to_owned(),
        }),
        Body::RemindOfMessage(RemindOfMessage {
            at_ms,
            text: "possum".to_owned(),
            room: GENERAL,
            seq,
        }),
        Body::SaveMessage(SaveMessage {
            room: GENERAL,
            seq,
            saved: true,
        }),
        Body::ScheduleMessage(ScheduleMessage {
            room: GENERAL,
            body: "kookaburra".to_owned(),
            at_ms,
            ..ScheduleMessage::default()
        }),
    ] {
        team.applied(ANN, body);
    }
    let reminder = team.reader().reminders_of(UserId(ANN)).unwrap().value[0].reminder;
    team.applied(NO_ONE, Body::SendReminder(SendReminder { reminder }));
    // As a bot, the account has its name in each message.
    team.applied(OWNER, set_role(ANN, Role::Bot));
    team.say(ANN, GENERAL, "stays", 0);
    let words = [
        "quokka",
        "wombat",
        "numbat",
        "dugong",
        "echidna",
        "bilby",
        "wallaby",
        "cassowary",
        "platypus",
        "galah",
        "bandicoot",
        "dingo",
        "goanna",
        "possum",
        "kookaburra",
    ];
    assert_eq!(team.stored(&words), words);

    erase(&mut team, ADMIN, ANN, false).unwrap();
    assert_eq!(team.joined(BEN, direct).name, "Former member 3, Ben");
    assert_eq!(team.due_rooms(), [0]);
    team.run_retention();
    assert_eq!(team.stored(&words), NOTHING);
    assert_eq!(
        [picture, upload].map(|file| team.has_file(file)),
        [false; 2]
    );
    assert_eq!(
        team.reader().groups(UserId(OWNER)).unwrap().value[0].members,
        [BEN]
    );
    let message = team.events(direct).pop().unwrap();
    assert_eq!(
        (&*message.author_name, team.texts(direct)),
        ("Former member 3", vec!["stays".to_owned()])
    );
    assert_eq!(team.messages(GENERAL)[1].shown_name, "Former member 3");
    assert_eq!(
        erase(&mut team, OWNER, 5, false),
        Err(RefusalCode::Forbidden),
        "the bot for reminders"
    );
}

#[test]
fn removes_any_number_of_names_in_bounded_steps() {
    let mut team = Team::new();
    team.fixture.add_crowd(limits::ERASED_NAMES_MAX + 10);
    let others = 5..5 + limits::ERASED_NAMES_MAX as u64 + 10;
    let commands = others.flat_map(|other| {
        let open = Body::OpenDirectRoom(OpenDirectRoom {
            people: vec![other],
        });
        [
            command(2 * other, ANN, rename(&format!("Quokka {other}"))),
            command(2 * other + 1, ANN, open),
        ]
    });
    team.fixture.apply(commands.collect());
    erase(&mut team, ANN, ANN, false).unwrap();
    assert_eq!(team.stored(&["quokka"]), ["quokka"]);
    team.run_retention();
    assert_eq!(team.stored(&["quokka"]), NOTHING);
}

#[test]
fn deletes_the_messages_in_bounded_steps() {
    let mut team = Team::new();
    let files = vec![team.fixture.uploaded(ANN, "plan.pdf")];
    team.import(
        GENERAL,
        [entry(
            1,
            ANN,
            0,
            Kind::Message(ImportedMessage {
                files: files.clone(),
                ..text("quokka")
            }),
        )],
    );
    team.import(
        GENERAL,
        (2..=limits::EXPIRED_MESSAGES_MAX as u64 + 1).map(|key| said(key, ANN, "quokka")),
    );
    team.import(
        GENERAL,
        [entry(1000, BEN, 1, Kind::Message(text("an answer")))],
    );
    for number in 0..=limits::COMMAND_EFFECTS_MAX {
        let room = team.new_room(ANN, &format!("room{number}"), true);
        team.say(ANN, room, "quokka", 0);
    }
    erase(&mut team, ADMIN, ANN, false).unwrap();
    team.run_retention();
    assert_eq!(team.hits("quokka"), 50);

    erase(&mut team, ADMIN, ANN, true).unwrap();
    let steps = [(); 4].map(|()| {
        let applied = team.applied(NO_ONE, expire(0));
        let deleted = room_effects(&applied.effects)
            .into_iter()
            .map(|event| match &event.kind {
                Some(room_event::Kind::Deleted(deleted)) => deleted.expired.len(),
                other => panic!("{other:?}"),
            });
        deleted.sum::<usize>()
    });
    assert_eq!(
        steps,
        [
            limits::EXPIRED_MESSAGES_MAX,
            limits::COMMAND_EFFECTS_MAX,
            2,
            0
        ]
    );
    assert_eq!((team.due_rooms(), team.has_file(files[0])), (vec![], false));
    assert_eq!(team.texts(GENERAL), ["an answer"]);
    assert_eq!(team.stored(&["quokka"]), NOTHING);
}

#[test]
fn reads_a_bounded_number_of_events_in_a_step() {
    let mut team = Team::new();
    let size = limits::IMPORT_EVENTS_MAX as u64;
    let filler = (1..=limits::ERASURE_EVENTS_MAX as u64 / size).map(|number| {
        let keys = number * size..(number + 1) * size;
        command(
            number,
            NO_ONE,
            entries(GENERAL, keys.map(|key| said(key, BEN, "")).collect()),
        )
    });
    team.fixture.apply(filler.collect());
    team.say(ANN, GENERAL, "last", 0);
    erase(&mut team, ANN, ANN, true).unwrap();
    let events = [(); 2].map(|()| team.applied(NO_ONE, expire(0)).effects.len());
    assert_eq!(events, [0, 1]);
    // Packing needs one step to scan the same events.
    assert_eq!(team.run_retention(), 1);
}

#[test]
fn lets_no_later_import_bring_anything_back() {
    let mut team = Team::new();
    let lab = team.new_room(OWNER, "lab", false);
    let bot = ImportPerson {
        role: Role::Bot.to_wire().into(),
        ..person("B1", "Wombat")
    };
    let (bot, _) = team.import_person(bot).unwrap();
    let (cleo, _) = team.import_person(person("U1", "Quokka")).unwrap();
    erase(&mut team, ADMIN, bot, false).unwrap();
    erase(&mut team, ADMIN, cleo, true).unwrap();
    team.run_retention();

    assert_eq!(
        team.import_person(person("U1", "Quokka")),
        Ok((cleo, "Former member 6".to_owned()))
    );
    let create = CreateFile {
        name: "bilby.png".to_owned(),
        ..CreateFile::default()
    };
    let Ok(outcome::Result::FileCreated(FileCreated { file })) =
        team.answer(NO_ONE, import(cleo, Step::CreateFile(create)))
    else {
        panic!("no file");
    };
    team.applied(
        NO_ONE,
        import(
            cleo,
            Step::Picture(ImportPicture {
                key: "P1".to_owned(),
                file,
                emoji: String::new(),
            }),
        ),
    );
    let named = ImportedMessage {
        shown_name: "Wombat".to_owned(),
        ..text("stays")
    };
    team.import(
        lab,
        [
            entry(1, cleo, 0, Kind::Member(true)),
            said(2, cleo, "numbat"),
            entry(3, bot, 0, Kind::Message(named)),
        ],
    );
    assert_eq!(team.texts(lab), ["stays"]);
    assert_eq!(team.outline("").rooms[1].members, [OWNER]);
    assert_eq!(
        team.stored(&["quokka", "wombat", "numbat", "bilby"]),
        NOTHING
    );
}

#[test]
fn ends_the_webhook_of_an_erased_bot() {
    let mut team = Team::new();
    team.applied(
        OWNER,
        Body::CreateOutgoingHook(crate::support::workspace::outgoing_hook(GENERAL, 1)),
    );
    erase(&mut team, ADMIN, 5, false).unwrap();
    assert_eq!(
        team.reader()
            .outgoing_hooks(Caller::User(UserId(OWNER)))
            .unwrap()
            .value,
        Some(vec![])
    );
}

/// Property: an erasure emits no more events than one command may, however many tokens it revokes.
#[test]
fn ends_the_tokens_of_all_bots_that_a_token_has_created() {
    let mut team = Team::new();
    let parent = CreateToken {
        token_hash: token(70),
        scope: TokenScope::All.into(),
        ..CreateToken::default()
    };
    team.applied(ADMIN, Body::CreateToken(parent));
    for number in 1..limits::TOKENS_PER_PERSON_MAX as u64 {
        let bot = CreateBot {
            name: format!("Bot {number}"),
            token_hash: token(70 + number),
            parent_hash: token(70),
            ..CreateBot::default()
        };
        team.applied(ADMIN, Body::CreateBot(bot));
    }
    let applied = team.applied(OWNER, erasure(OWNER, ADMIN, false));
    assert_eq!(applied.effects.len(), limits::COMMAND_EFFECTS_MAX);
    assert_eq!(team.reader().session(&token(71)).unwrap().value, None);
}

/// Property: an erasure is reported as a deletion, so that the replica wipes its log, even if it
/// deleted no message.
#[test]
fn counts_as_a_deletion() {
    let mut team = Team::new();
    let applied = team.applied(ANN, erasure(ANN, ANN, false));
    team.run_retention();
    let mut after = paxos::ids::Slot::GENESIS;
    for (until_ms, last) in [
        (applied.time.now_ms - 1, None),
        (applied.time.now_ms, Some(applied.slot)),
        (u64::MAX, None),
    ] {
        let found = team.reader().deletions(after, until_ms).unwrap();
        assert_eq!(found.last, last);
        after = found.searched_to;
    }
}
