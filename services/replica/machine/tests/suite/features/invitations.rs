//! Who can sign up, and what a guest can see.

mod setup_link;
mod sources;
mod terms;

use crate::support::{
    Fixture, code, command, create_room, edit, join, leave, post, room_effects, sign_up, token,
};
use machine::{HistoryRange, Role, UserId};
use proto::v1::{
    AddMember, Command, CreateAccount, CreateInvitation, CreateRoom, InvitationInfo, RefusalCode,
    RemoveMember, RevokeInvitation, SetActive, SetRole, SetSignUpMode, SignUpMode, command::Body,
    outcome, room_event,
};

fn by_invitation(number: u64, name: &str, secret: u64) -> Command {
    let body = CreateAccount {
        name: name.to_owned(),
        token_hash: token(number),
        invitation: token(secret),
        trial: true,
        ..CreateAccount::default()
    };
    command(number, 0, Body::CreateAccount(body))
}

fn invite(number: u64, author: u64, secret: u64, uses: u32, role: Role, room: u64) -> Command {
    let body = CreateInvitation {
        secret_hash: token(secret),
        uses,
        role: role.to_wire().into(),
        room,
        ..Default::default()
    };
    command(number, author, Body::CreateInvitation(body))
}

fn set_mode(number: u64, author: u64, mode: SignUpMode) -> Command {
    let body = SetSignUpMode {
        mode: mode.into(),
        team: None,
        public_rooms_readable: None,
    };
    command(number, author, Body::SetSignUpMode(body))
}

fn is_session(f: &mut Fixture, number: u64) -> bool {
    let mut reader = f.machine.reader().unwrap();
    reader.session(&token(number)).unwrap().value.is_some()
}

/// Property: the setting decides who can sign up, and only owners change it. The first account can always
/// sign up. A rejection does not reveal existing names.
#[test]
fn restricts_sign_up() {
    let mut f = Fixture::with_people(&["Owner", "Ann"]);
    assert_eq!(
        code(&f.refused(set_mode(10, 2, SignUpMode::Closed))),
        RefusalCode::Forbidden
    );
    f.one(set_mode(11, 1, SignUpMode::Closed));
    for (number, name) in [(12, "New"), (13, "Ann")] {
        assert_eq!(
            code(&f.refused(sign_up(number, name, number))),
            RefusalCode::SignUpClosed
        );
    }
    f.one(set_mode(14, 1, SignUpMode::Invitation));
    assert_eq!(
        code(&f.refused(sign_up(15, "Ann", 15))),
        RefusalCode::SignUpClosed
    );
    assert_eq!(
        code(&f.refused(invite(16, 2, 500, 1, Role::Member, 0))),
        RefusalCode::Forbidden
    );
    let created = f.one(invite(17, 1, 500, 1, Role::Member, 0));
    assert!(
        matches!(created, outcome::Result::InvitationCreated(_)),
        "{created:?}"
    );
    // A rejected sign-up does not use up the invitation.
    assert_eq!(
        code(&f.refused(by_invitation(18, "Ann", 500))),
        RefusalCode::NameTaken
    );
    f.one(by_invitation(19, "New", 500));
    assert!(is_session(&mut f, 19));
    assert_eq!(
        code(&f.refused(by_invitation(20, "Newer", 500))),
        RefusalCode::SignUpClosed
    );
    f.one(invite(21, 1, 501, 5, Role::Member, 0));
    let left = |f: &mut Fixture| {
        f.machine
            .reader()
            .unwrap()
            .invitations(UserId(1))
            .unwrap()
            .value
    };
    assert_eq!(left(&mut f).unwrap()[0].uses_left, 5);
    f.one(command(
        22,
        1,
        Body::RevokeInvitation(RevokeInvitation { invitation: 2 }),
    ));
    assert_eq!(left(&mut f), Some(Vec::new()));
    assert_eq!(
        f.machine
            .reader()
            .unwrap()
            .invitations(UserId(2))
            .unwrap()
            .value,
        None
    );
    assert_eq!(
        code(&f.refused(by_invitation(23, "Newer", 501))),
        RefusalCode::SignUpClosed
    );
}

/// Property: a guest joins the room of its invitation. No read shows it any other room, or accounts outside
/// it.
#[test]
fn shows_guests_only_their_room() {
    let mut f = Fixture::with_people(&["Owner", "Ann", "Bob"]);
    f.one(create_room(10, 1, "lab"));
    f.one(join(11, 2, 2));
    f.one(invite(12, 1, 500, 1, Role::Guest, 2));
    f.one(by_invitation(13, "Guest", 500));
    let guest = UserId(4);
    let mut reader = f.machine.reader().unwrap();
    let rooms = reader.rooms(guest).unwrap().value;
    let rooms: Vec<_> = rooms.iter().map(|room| room.room).collect();
    assert_eq!(rooms, [2]);
    let people = reader.people(guest).unwrap().value;
    let people: Vec<_> = people.iter().map(|person| person.user).collect();
    assert_eq!(people, [1, 2, 4], "not Bob, with whom it shares no room");
    let caller = machine::Caller::User(guest);
    let general = machine::RoomId::GENERAL;
    let refused = Err(machine::ReadRefusal::NoSuchRoom);
    assert_eq!(reader.members(caller, general).unwrap().value, refused);
    let history = reader.history(caller, general, HistoryRange::Newest, 9);
    assert_eq!(
        history.unwrap().value.unwrap_err(),
        machine::ReadRefusal::NoSuchRoom
    );
    assert_eq!(code(&f.refused(join(14, 4, 1))), RefusalCode::NotFound);
    assert_eq!(
        code(&f.refused(post(15, 4, 1, "hi"))),
        RefusalCode::NotFound
    );
    assert_eq!(
        code(&f.refused(create_room(16, 4, "own"))),
        RefusalCode::Forbidden
    );
    f.one(post(17, 4, 2, "hi"));
}

/// An owner, an admin in the owner's private room 2, and a member.
fn with_admin_in_private_room() -> Fixture {
    let mut f = Fixture::with_people(&["Owner", "Admin", "Ann"]);
    let role = Role::Admin.to_wire().into();
    f.one(command(1, 1, Body::SetRole(SetRole { user: 2, role })));
    let room = CreateRoom {
        name: "secret".to_owned(),
        private: true,
    };
    f.one(command(2, 1, Body::CreateRoom(room)));
    f.one(command(
        3,
        1,
        Body::AddMember(AddMember { room: 2, user: 2 }),
    ));
    f
}

fn invitations(f: &Fixture, user: u64) -> Vec<InvitationInfo> {
    let mut reader = f.machine.reader().unwrap();
    reader.invitations(UserId(user)).unwrap().value.unwrap()
}

/// Property: an invitation is valid, and listed, only while its author is active, may invite, and
/// is in the room. A removed admin cannot return with an earlier invitation.
#[test]
fn ends_invitations_with_the_rights_of_their_author() {
    let set_role = |role: Role| {
        let role = role.to_wire().into();
        Body::SetRole(SetRole { user: 2, role })
    };
    let set_active = |active| {
        Body::SetActive(SetActive {
            user: 2,
            active,
            by_token: false,
        })
    };
    let (room, user) = (2, 2);
    let removed = Body::RemoveMember(RemoveMember { room, user });
    let added = Body::AddMember(AddMember { room, user });
    // Each case: what removes the right, what restores it, and whether invitations without a room are
    // affected.
    let cases = [
        (set_active(false), set_active(true), true),
        (set_role(Role::Moderator), set_role(Role::Admin), true),
        (removed, added, false),
    ];
    for (ends, returns, all) in cases {
        let mut f = with_admin_in_private_room();
        f.one(invite(10, 2, 500, 9, Role::Member, 2));
        f.one(invite(11, 2, 501, 9, Role::Member, 0));
        f.one(by_invitation(12, "One", 500));
        f.one(command(13, 1, ends.clone()));
        let refused = f.refused(by_invitation(14, "Two", 500));
        assert_eq!(code(&refused), RefusalCode::SignUpClosed, "{ends:?}");
        let other = f.one(by_invitation(15, "Three", 501));
        let is_refused = matches!(other, outcome::Result::Refusal(_));
        assert_eq!(is_refused, all, "{ends:?}");
        assert_eq!(invitations(&f, 1).len(), if all { 0 } else { 1 });
        f.one(command(16, 1, returns));
        let again = f.refused(by_invitation(17, "Four", 500));
        assert_eq!(code(&again), RefusalCode::SignUpClosed, "{ends:?}");
    }
}

/// Property: invitations do not reveal private rooms to accounts outside.
#[test]
fn hides_private_rooms_in_invitations() {
    let mut f = with_admin_in_private_room();
    f.one(create_room(9, 2, "lab"));
    f.one(invite(10, 2, 500, 1, Role::Member, 2));
    f.one(invite(11, 2, 501, 1, Role::Member, 3));
    f.one(leave(12, 1, 2));
    let rooms = |user| {
        invitations(&f, user)
            .iter()
            .map(|one| one.room)
            .collect::<Vec<_>>()
    };
    assert_eq!((rooms(2), rooms(1)), (vec![3, 2], vec![3, 0]));
}

/// Property: a guest cannot discover accounts with which it shares no room: neither in the members
/// of the cluster room, nor by mentioning them.
#[test]
fn hides_strangers_from_guests() {
    let mut f = Fixture::with_people(&["Owner", "Ann", "Ann Lee"]);
    f.one(create_room(10, 1, "lab"));
    f.one(join(11, 2, 2));
    f.one(invite(12, 1, 500, 1, Role::Guest, 2));
    f.one(by_invitation(13, "Guest", 500));
    let mut reader = f.machine.reader().unwrap();
    let mut members = |caller| {
        let members = reader.members(caller, machine::RoomId::CLUSTER).unwrap();
        let members = members.value.unwrap().into_iter().map(|one| one.user);
        members.collect::<Vec<_>>()
    };
    assert_eq!(members(machine::Caller::User(UserId(4))), [1, 2, 4]);
    assert_eq!(members(machine::Caller::User(UserId(2))), [1, 2, 3, 4]);
    assert_eq!(members(machine::Caller::Gateway), [1, 2, 3, 4]);

    let mentioned = |f: &mut Fixture, command| {
        let (_, effects) = f.one_applied(command);
        match room_effects(&effects)[0].kind.clone() {
            Some(room_event::Kind::Message(message)) => message.mentions,
            Some(room_event::Kind::Edited(edited)) => edited.mentions,
            other => panic!("{other:?}"),
        }
    };
    // The guest shares no room with Ann Lee, so the guest's text mentions Ann instead.
    assert_eq!(mentioned(&mut f, post(20, 4, 2, "@Ann Lee")), [2]);
    assert_eq!(mentioned(&mut f, edit(21, 4, 2, 5, "@Ann Lee, hi")), [2]);
    assert_eq!(mentioned(&mut f, post(22, 2, 2, "@Ann Lee")), [3]);
}
