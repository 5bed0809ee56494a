//! Finding rooms by their current and former names.

use machine::Role;
use proto::v1::command::Body;
use proto::v1::{FindRoomNamesRequest, RenameRoom, query_request, query_response};

use crate::support::sign_in::{ADMIN, ANN, BEN, Team};

/// The room and `until_ms` of each match.
fn find(team: &Team, user: u64, name: &str) -> Vec<(u64, u64)> {
    let names = vec![name.to_owned()];
    let request = query_request::Kind::FindRoomNames(FindRoomNamesRequest { user, names });
    let Ok(query_response::Kind::FindRoomNames(found)) = team.reader().query(request) else {
        panic!("no names");
    };
    found
        .names
        .iter()
        .map(|one| (one.room, one.until_ms))
        .collect()
}

#[test]
fn a_former_name_leads_those_who_see_the_room_to_it() {
    for private in [false, true] {
        let mut team = Team::new();
        let room = team.new_room(ANN, "Café", private);
        let name = "canteen".to_owned();
        team.applied(ANN, Body::RenameRoom(RenameRoom { room, name }));
        let renamed_ms = team.now_ms();
        let next = team.new_room(ANN, "café", private);
        let both = [(next, 0), (room, renamed_ms)];
        assert_eq!(find(&team, ANN, "CAFÉ"), both);
        assert_eq!(
            find(&team, ADMIN, "café"),
            if private { &[][..] } else { &both }
        );
        team.fixture.give_role(BEN, Role::Guest);
        for name in ["café", "canteen", &format!("+{room}")] {
            assert_eq!(find(&team, BEN, name), []);
        }
    }
}
