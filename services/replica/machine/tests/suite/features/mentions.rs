//! Whom `@here`, `@all` and similar keywords mention, and whom groups mention.

mod large;

use std::collections::BTreeMap;

use machine::{Role, UserId, limits};
use proto::v1::command::Body;
use proto::v1::{
    ChangeGroup, ChangeProfile, DeleteGroup, EditMessage, Ids, LeaveRoom, PostMessage, RefusalCode,
    SetActive,
};

use crate::support::Fixture;
use crate::support::team::{GENERAL, OWNER, mentions_in, new_group};

const ANN: u64 = 2;
const BOB: u64 = 3;
const CY: u64 = 4;
const DEE: u64 = 5;
const ROOM: u64 = 0;
const NOBODY: [u64; 0] = [];

fn team() -> Fixture {
    Fixture::with_people(&["Owner", "Ann", "Bob", "Cy", "Dee"])
}

fn message(text: &str, online: Option<&[u64]>) -> PostMessage {
    PostMessage {
        room: GENERAL,
        body: text.to_owned(),
        online: online.map(|ids| Ids { ids: ids.to_vec() }),
        ..PostMessage::default()
    }
}

/// Posts a message, and returns its `seq` and the mentioned users.
fn send(f: &mut Fixture, author: u64, message: PostMessage) -> (u64, Vec<u64>) {
    mentions_in(&f.attempt(author, Body::PostMessage(message)).unwrap().1)
}

fn called(f: &mut Fixture, text: &str, online: Option<&[u64]>) -> Vec<u64> {
    send(f, OWNER, message(text, online)).1
}

fn edited(f: &mut Fixture, author: u64, seq: u64, text: &str, online: &[u64]) -> Vec<u64> {
    let edit = EditMessage {
        room: GENERAL,
        seq,
        body: text.to_owned(),
        online: Some(Ids {
            ids: online.to_vec(),
        }),
        ..EditMessage::default()
    };
    mentions_in(&f.attempt(author, Body::EditMessage(edit)).unwrap().1).1
}

fn remove_cy_and_dee(f: &mut Fixture) {
    f.accept(CY, Body::LeaveRoom(LeaveRoom { room: GENERAL }));
    f.accept(
        OWNER,
        Body::SetActive(SetActive {
            user: DEE,
            active: false,
            by_token: false,
        }),
    );
}

#[test]
fn calls_the_active_members_who_are_online() {
    let mut f = team();
    remove_cy_and_dee(&mut f);
    let online = [OWNER, ANN, ANN, CY, DEE, 0, 99, u64::MAX];
    assert_eq!(called(&mut f, "@here lunch", Some(&online)), [ANN]);
    let mut reader = f.machine.reader().unwrap();
    for (user, count) in [(ANN, 1), (BOB, 0)] {
        let state = reader.user_state(UserId(user)).unwrap().value.unwrap();
        let room = state.rooms.iter().find(|room| room.room == GENERAL);
        assert_eq!(room.unwrap().mentions, count);
    }
    assert_eq!(called(&mut f, "@here and @Bob", Some(&online)), [ANN, BOB]);
    assert_eq!(called(&mut f, "@here", Some(&[])), NOBODY);
    assert_eq!(called(&mut f, "@hereby", Some(&online)), NOBODY);
}

#[test]
fn notifies_only_online_members_in_a_large_team() {
    let online: Vec<u64> = (1000..16_000).chain([ANN]).collect();
    assert_eq!(called(&mut team(), "@here", Some(&online)), [ANN]);
}

#[test]
fn notifies_all_members_only_if_presence_is_unknown() {
    let mut f = team();
    assert_eq!(called(&mut f, "@here", None), [ANN, BOB, CY, DEE]);
    let too_many = vec![ANN; limits::ONLINE_USERS_MAX + 1];
    assert_eq!(
        called(&mut f, "@here", Some(&too_many)),
        [ANN, BOB, CY, DEE]
    );
    f.add_crowd(limits::CALLED_MEMBERS_MAX);
    let most: Vec<u64> = (BOB..).take(limits::CALLED_MEMBERS_MAX).collect();
    f.group("crowd", &most);
    assert_eq!(called(&mut f, "@crowd @here", Some(&[BOB])), most);
    assert_eq!(called(&mut f, "@crowd @here @Cy", Some(&[ANN])), [CY]);
}

#[test]
fn keeps_those_whom_here_has_called_through_edits() {
    let mut f = team();
    let (seq, _) = send(&mut f, OWNER, message("@here @Ann @Bob", Some(&[ANN])));
    assert_eq!(edited(&mut f, OWNER, seq, "@here lunch", &[CY]), [ANN]);
    assert_eq!(edited(&mut f, OWNER, seq, "@here @Dee", &[CY]), [ANN, DEE]);
    assert_eq!(edited(&mut f, OWNER, seq, "never mind", &[CY]), NOBODY);
    assert_eq!(edited(&mut f, OWNER, seq, "@here after all", &[CY]), [CY]);
    let (seq, _) = send(&mut f, OWNER, message("@here", None));
    assert_eq!(
        edited(&mut f, OWNER, seq, "@here!", &[CY]),
        [ANN, BOB, CY, DEE]
    );
}

#[test]
fn calls_the_active_members_of_a_group_who_are_in_the_room() {
    let mut f = team();
    let group = f.group("design", &[OWNER, ANN, CY, DEE]);
    remove_cy_and_dee(&mut f);
    assert_eq!(called(&mut f, "@design", None), [ANN]);
    f.give_role(BOB, Role::Guest);
    assert_eq!(send(&mut f, BOB, message("@design", None)).1, [OWNER, ANN]);
    let name = Some("art".to_owned());
    f.accept(
        OWNER,
        Body::ChangeGroup(ChangeGroup {
            group,
            name,
            ..ChangeGroup::default()
        }),
    );
    assert_eq!(called(&mut f, "@design", None), NOBODY);
    assert_eq!(called(&mut f, "@art", None), [ANN]);
    f.accept(OWNER, Body::DeleteGroup(DeleteGroup { group }));
    assert_eq!(called(&mut f, "@art", None), NOBODY);
}

#[test]
fn lets_a_bot_call_several_members_only_if_it_may() {
    let mut f = team();
    f.group("design", &[ANN]);
    f.give_role(DEE, Role::Bot);
    let text = "@all @channel @everyone @here @design @Cy";
    let (seq, mentioned) = send(&mut f, DEE, message(text, Some(&[BOB])));
    assert_eq!(mentioned, [CY]);
    assert_eq!(edited(&mut f, DEE, seq, "@here @design", &[BOB]), NOBODY);
    for (text, user) in [("@design", ANN), ("@here", BOB), ("@all", ROOM)] {
        let allowed = PostMessage {
            calls_room: true,
            ..message(text, Some(&[BOB]))
        };
        let (seq, mentioned) = send(&mut f, DEE, allowed);
        assert_eq!(mentioned, [user], "{text}");
        assert_eq!(edited(&mut f, DEE, seq, &format!("{text}!"), &[]), [user]);
    }
}

#[test]
fn leaves_a_keyword_to_an_account_that_has_had_it_as_its_name() {
    let mut f = Fixture::new();
    for name in ["Owner", "All", "Bob"] {
        let body = f.newcomer(name, None);
        f.under_released_rules(0, body);
    }
    let early = Body::PostMessage(message("@channel @here", Some(&[BOB])));
    assert_eq!(
        mentions_in(&f.under_released_rules(OWNER, early).1).1,
        NOBODY
    );

    let lookalike = f.newcomer("Hére", None);
    f.accept(0, lookalike);
    assert_eq!(called(&mut f, "@all", None), [2]);
    assert_eq!(called(&mut f, "@here", Some(&[BOB])), [BOB]);
    let rename = |name: &str| {
        let name = name.to_owned();
        Body::ChangeProfile(ChangeProfile {
            name,
            ..ChangeProfile::default()
        })
    };
    f.accept(2, rename("ALL"));
    f.accept(2, rename("Al"));
    assert_eq!(called(&mut f, "@all", None), [ROOM]);
    for name in ["all", "Channel", "EVERYONE", "here", "room"] {
        let sign_up = f.newcomer(name, None);
        for (author, body) in [
            (0, sign_up),
            (2, rename(name)),
            (OWNER, new_group(name, &[])),
        ] {
            assert_eq!(
                f.refusal_code(author, body),
                RefusalCode::NameTaken,
                "{name}"
            );
        }
    }
}

#[test]
fn mentions_groups_like_the_page() {
    let cases: serde_json::Value = serde_json::from_str(include_str!(
        "../../../../../../tests/support/cases/text.json"
    ))
    .unwrap();
    let people: Vec<String> = serde_json::from_value(cases["people"].clone()).unwrap();
    let groups: BTreeMap<String, Vec<String>> =
        serde_json::from_value(cases["groups"].clone()).unwrap();
    let mentions: Vec<(String, Vec<String>)> =
        serde_json::from_value(cases["group_mentions"].clone()).unwrap();
    let id = |name: &String| people.iter().position(|person| person == name).unwrap() as u64 + 1;
    let mut f = Fixture::with_people(&people.iter().map(String::as_str).collect::<Vec<_>>());
    for (name, members) in &groups {
        f.group(name, &members.iter().map(id).collect::<Vec<_>>());
    }
    for (text, names) in mentions {
        let members = names.iter().flat_map(|name| {
            groups
                .get(name)
                .map_or_else(|| std::slice::from_ref(name), Vec::as_slice)
        });
        let mut wanted: Vec<u64> = members.map(id).collect();
        wanted.sort_unstable();
        assert_eq!(called(&mut f, &text, None), wanted, "{text}");
    }
}
