//! An invitation ends with the token that created it, and when its room becomes private.

use machine::Role;
use proto::v1::command::Body;
use proto::v1::{
    ConvertToPrivate, CreateInvitation, CreateToken, InvitationState, RevokeSession, TokenScope,
};

use crate::support::sign_in::{OWNER, Team};
use crate::support::team::invitation;
use crate::support::token;

fn invite(team: &mut Team, secret: u64, room: u64, parent_hash: &[u8]) {
    let command = CreateInvitation {
        room,
        parent_hash: parent_hash.to_vec(),
        ..invitation(secret, 5, Role::Member)
    };
    team.applied(OWNER, Body::CreateInvitation(command));
}

fn state(team: &Team, secret: u64, now_ms: u64) -> InvitationState {
    let found = team.reader().check_invitation(&token(secret), now_ms);
    found.unwrap().value.state()
}

#[test]
fn ends_with_its_token() {
    let mut team = Team::new();
    let (token_hash, until_ms) = (team.fresh_hash(), team.now_ms() + 60_000);
    let command = CreateToken {
        token_hash: token_hash.clone(),
        scope: TokenScope::All.into(),
        until_ms,
        ..CreateToken::default()
    };
    team.applied(OWNER, Body::CreateToken(command));
    invite(&mut team, 501, 0, &token_hash);
    invite(&mut team, 502, 0, &[]);
    assert_eq!(state(&team, 501, until_ms - 1), InvitationState::Valid);
    assert_eq!(state(&team, 501, until_ms), InvitationState::Expired);
    team.applied(OWNER, Body::RevokeSession(RevokeSession { token_hash }));
    assert_eq!(state(&team, 501, 0), InvitationState::Revoked);
    assert_eq!(state(&team, 502, until_ms), InvitationState::Valid);
}

#[test]
fn ends_when_its_room_becomes_private_also_before_an_upgrade() {
    for version in [14, machine::limits::BATCH_VERSION] {
        let mut team = Team::of_version(version);
        let room = team.new_room(OWNER, "plans", false);
        invite(&mut team, 501, room, &[]);
        team.applied(OWNER, Body::ConvertToPrivate(ConvertToPrivate { room }));
        invite(&mut team, 502, room, &[]);
        team.fixture.log.version = machine::limits::BATCH_VERSION;
        invite(&mut team, 503, 0, &[]);
        assert_eq!(state(&team, 501, 0), InvitationState::Revoked);
        assert_eq!(state(&team, 502, 0), InvitationState::Valid);
    }
}
