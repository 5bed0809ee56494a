//! The permissions that an admin grants to a bot.

use machine::{Caller, ReadRefusal, RoomId, UserId};
use proto::v1::BotPermission::{EmailAddresses, ManageRooms, NotifyEveryone, People, PublicRooms};
use proto::v1::command::Body;
use proto::v1::read_messages_request::Which;
use proto::v1::*;

use crate::support::bots::{edit_with, message_of, post_with, request};
use crate::support::history::GENERAL;
use crate::support::sign_in::{ADMIN, ANN, BEN, OWNER, Team};

const ALL: [BotPermission; 4] = [PublicRooms, People, EmailAddresses, ManageRooms];

fn set(bot: u64, permissions: &[BotPermission]) -> Body {
    let permissions = permissions.iter().map(|one| *one as i32).collect();
    Body::SetBotPermissions(SetBotPermissions { bot, permissions })
}

fn emails(team: &Team, user: u64) -> String {
    let request = GetEmailAddressesRequest {
        user,
        people: vec![BEN, ANN, 999],
    };
    team.reader()
        .email_addresses(&request)
        .unwrap()
        .addresses
        .concat()
}

/// The commands that need [`ManageRooms`]. The last three are reserved for the room's creator.
fn management(room: u64) -> [Body; 5] {
    let (user, topic, name) = (ANN, "Plans".to_owned(), format!("room{room}"));
    [
        Body::AddMember(AddMember { room, user }),
        Body::SetTopic(SetTopic { room, topic }),
        Body::RemoveMember(RemoveMember { room, user }),
        Body::RenameRoom(RenameRoom { room, name }),
        Body::ArchiveRoom(ArchiveRoom {
            room,
            archived: false,
        }),
    ]
}

#[test]
fn each_permission_allows_only_its_own_actions_until_it_is_withdrawn() {
    let mut team = Team::new();
    let shared = team.new_room(OWNER, "shared", true);
    team.invite(shared, ANN);
    team.set_address(ANN, "ann@example.org");
    team.set_address(BEN, "ben@example.org");
    team.fixture.group("crew", &[BEN]);
    for bits in 0..16 {
        let bot = team.new_bot(&format!("Robot{bits}"), &[shared]);
        let has = |one: BotPermission| bits & (1 << (one as i32 - 1)) != 0;
        let granted: Vec<_> = ALL.into_iter().filter(|one| has(*one)).collect();
        team.applied(ADMIN, set(bot, &ALL));
        team.applied(ADMIN, set(bot, &granted));

        let (mut reader, id) = (team.reader(), UserId(bot));
        let rooms = reader.rooms(id).unwrap().value;
        assert_eq!(rooms.len(), 1 + usize::from(has(PublicRooms)));
        let people = reader.people(id).unwrap().value;
        assert_eq!(people.iter().any(|one| one.user == BEN), has(People));
        assert_eq!(
            reader.groups(id).unwrap().value.len(),
            usize::from(has(People))
        );
        let addresses = emails(&team, bot);
        assert_eq!(addresses.contains("ann@"), has(EmailAddresses));
        assert_eq!(
            addresses.contains("ben@"),
            has(EmailAddresses) && has(People)
        );
        let (name, private) = ("own".to_owned(), true);
        for (needed, body) in [
            (
                People,
                Body::OpenDirectRoom(OpenDirectRoom { people: vec![BEN] }),
            ),
            (PublicRooms, Body::JoinRoom(JoinRoom { room: GENERAL })),
            (ManageRooms, Body::CreateRoom(CreateRoom { name, private })),
        ] {
            assert_eq!(
                team.send(bot, body).is_ok(),
                has(needed),
                "{needed:?} with {granted:?}"
            );
        }
    }
}

#[test]
fn no_permission_shows_a_private_room_or_messages_before_joining() {
    let mut team = Team::new();
    let room = team.new_room(OWNER, "secret", true);
    let bot = team.new_bot("Robot", &[]);
    team.applied(ADMIN, set(bot, &ALL));
    for body in management(room)
        .into_iter()
        .chain([Body::JoinRoom(JoinRoom { room })])
    {
        assert_eq!(team.send(bot, body), Err(RefusalCode::NotFound));
    }
    let members = |team: &Team, room| {
        let found = team
            .reader()
            .members(Caller::User(UserId(bot)), RoomId(room));
        found.unwrap().value.map(drop)
    };
    for readable in [false, true] {
        let change = SetSignUpMode {
            public_rooms_readable: Some(readable),
            ..SetSignUpMode::default()
        };
        team.applied(OWNER, Body::SetSignUpMode(change));
        assert_eq!(members(&team, room), Err(ReadRefusal::NoSuchRoom));
        assert_eq!(members(&team, GENERAL).is_ok(), readable);
        let mut history = request(bot, GENERAL, Which::InRoom(true));
        history.with_public_rooms = true;
        team.reader().messages(&history).unwrap_err();
    }
    team.applied(ADMIN, set(bot, &[PublicRooms]));
    assert_eq!(members(&team, GENERAL), Err(ReadRefusal::NotMember));
    team.applied(ADMIN, set(bot, &[People]));
    assert_eq!(members(&team, GENERAL), Err(ReadRefusal::NoSuchRoom));
}

#[test]
fn a_bot_manages_rooms_with_no_more_rights_than_a_member() {
    let mut team = Team::new();
    let foreign = team.new_room(OWNER, "foreign", false);
    let bot = team.new_bot("Robot", &[GENERAL, foreign]);
    team.applied(ADMIN, set(bot, &[ManageRooms]));
    let own = team.new_room(bot, "own", false);
    let accepted =
        |team: &mut Team, room| management(room).map(|body| team.send(bot, body).is_ok());
    assert_eq!(accepted(&mut team, own), [true; 5]);
    assert_eq!(
        accepted(&mut team, foreign),
        [true, true, false, false, false]
    );

    let announce = |room| {
        Body::ChangeRoomControls(ChangeRoomControls {
            room,
            announcement: Some(true),
            ..ChangeRoomControls::default()
        })
    };
    assert_eq!(team.send(bot, announce(own)), Err(RefusalCode::Forbidden));
    team.applied(OWNER, announce(foreign));
    assert_eq!(
        accepted(&mut team, foreign),
        [true, false, false, false, false]
    );
    team.applied(ADMIN, set(bot, &[]));
    assert_eq!(accepted(&mut team, own), [false; 5]);
}

#[test]
fn a_mention_by_a_permitted_bot_reveals_nobody_to_another_bot() {
    let mut team = Team::new();
    let room = team.new_room(OWNER, "shared", true);
    let [bot, other] = ["Robot", "Other"].map(|name| team.new_bot(name, &[room]));
    team.applied(ADMIN, set(bot, &[People]));
    team.posted(bot, post_with(room, "ask @Ben", ""));
    let mentions = |user| {
        team.read(user, room, Which::InRoom(true)).messages[0]
            .mentions
            .len()
    };
    assert_eq!((mentions(bot), mentions(other)), (1, 0));
}

#[test]
fn a_permitted_bot_notifies_everyone_unless_the_room_restricts_it() {
    let mut team = Team::new();
    let room = team.new_room(OWNER, "standup", false);
    let bot = team.new_bot("Robot", &[room]);
    let notifies = |team: &Team| {
        let page = team.read(OWNER, room, Which::InRoom(true));
        !message_of(&page.messages[0]).mentions.is_empty()
    };
    team.posted(bot, post_with(room, "@room", ""));
    assert!(!notifies(&team));

    team.applied(ADMIN, set(bot, &[NotifyEveryone]));
    assert_eq!(team.audit()[0].1.detail, "notify_everyone");
    team.posted(bot, post_with(room, "@room", ""));
    assert!(notifies(&team));
    // A streamed message gets its text through edits.
    let seq = team.posted(bot, post_with(room, "Good morning", ""));
    team.applied(bot, edit_with(room, seq, "Good morning @room", ""));
    assert!(notifies(&team));

    let restrict = ChangeRoomControls {
        room,
        restrict_mentions: Some(true),
        ..ChangeRoomControls::default()
    };
    team.applied(OWNER, Body::ChangeRoomControls(restrict));
    assert_eq!(
        team.send(bot, post_with(room, "@room", "")),
        Err(RefusalCode::Forbidden)
    );
    team.applied(ADMIN, set(bot, &[]));
    team.posted(bot, post_with(room, "@room", ""));
    assert!(!notifies(&team));
}

#[test]
fn changes_are_validated_audited_and_independent_of_other_settings() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    assert!(team.bot_state(bot).permissions.is_empty());
    assert_eq!(team.send(ADMIN, set(ANN, &ALL)), Err(RefusalCode::NotFound));
    let unknown = set(bot, &[BotPermission::Unspecified]);
    assert_eq!(team.send(ADMIN, unknown), Err(RefusalCode::BadRequest));

    team.applied(ADMIN, set(bot, &[EmailAddresses, People, People]));
    team.applied(OWNER, set(bot, &[People, EmailAddresses]));
    let (author, entry) = team.audit().remove(0);
    assert_eq!((author, entry.user), (ADMIN, bot));
    assert_eq!(entry.action(), AuditAction::BotPermissionsChanged);
    assert_eq!(entry.detail, "people email_addresses");
    super::configure(&mut team, bot, &["ask"]).unwrap();

    team.set_address(ANN, "ann@example.org");
    team.set_address(BEN, "ben@example.org");
    team.set_active(BEN, false);
    assert_eq!(emails(&team, bot), "ann@example.org");
    assert_eq!(emails(&team, ADMIN), "");
    team.set_active(bot, false);
    assert_eq!(emails(&team, bot), "");
    assert_eq!(team.send(ADMIN, set(bot, &ALL)), Err(RefusalCode::NotFound));
    team.applied(ADMIN, set(bot, &[]));
}
