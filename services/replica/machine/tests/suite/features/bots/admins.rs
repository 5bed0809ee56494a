//! A bot depends on the admins who know its token or URLs, until another admin adopts it.

use machine::{Caller, Role, UserId};
use proto::v1::command::Body;
use proto::v1::{
    AddMember, AuditAction, BotUrls, CreateBot, CreateToken, LeaveRoom, ListNewsRequest,
    OpenDirectRoom, RefusalCode, SetBotUrls, TokenScope, outcome,
};

use crate::support::history::GENERAL;
use crate::support::sign_in::{ADMIN, ANN, BEN, OWNER, Team};
use crate::support::workspace::set_role;

const FORBIDDEN: Result<(), RefusalCode> = Err(RefusalCode::Forbidden);

/// Returns the bot and the hash of its token.
fn bot_of(team: &mut Team, admin: u64) -> (u64, Vec<u8>) {
    let token_hash = team.fresh_hash();
    let command = CreateBot {
        name: format!("Robot of {admin}"),
        token_hash: token_hash.clone(),
        ..CreateBot::default()
    };
    let Ok(outcome::Result::AccountCreated(bot)) = team.answer(admin, Body::CreateBot(command))
    else {
        panic!("the bot was not created");
    };
    let (room, user) = (GENERAL, bot.user);
    team.applied(admin, Body::AddMember(AddMember { room, user }));
    (user, token_hash)
}

fn adopt(team: &mut Team, admin: u64, account: u64) -> Result<Vec<u8>, RefusalCode> {
    let token_hash = team.fresh_hash();
    let command = CreateBot {
        account,
        adopt: true,
        token_hash: token_hash.clone(),
        ..CreateBot::default()
    };
    team.send(admin, Body::CreateBot(command))
        .map(|()| token_hash)
}

fn set_urls(bot: u64, by_token: bool) -> Body {
    let urls = BotUrls {
        events: "https://bot.example/".to_owned(),
        seed: vec![1; 16],
        ..BotUrls::default()
    };
    Body::SetBotUrls(SetBotUrls {
        bot,
        urls: Some(urls),
        new_secrets: false,
        by_token,
    })
}

fn message_privately(team: &mut Team, bot: u64) {
    let people = vec![bot];
    team.applied(ANN, Body::OpenDirectRoom(OpenDirectRoom { people }));
}

fn works(team: &Team, token: &[u8]) -> bool {
    team.reader().session(token).unwrap().value.is_some()
}

#[test]
fn suspends_a_bot_while_its_admin_is_demoted_or_deactivated() {
    let mut team = Team::new();
    let (bot, token) = bot_of(&mut team, ADMIN);
    let state = |team: &Team| {
        let news = ListNewsRequest {
            user: bot,
            limit: 10,
            ..ListNewsRequest::default()
        };
        let listed = team.reader().bots(Caller::User(UserId(OWNER)));
        let is_suspended = listed.unwrap().value.unwrap()[0].suspended;
        assert_eq!(team.bots().is_empty(), is_suspended);
        assert_eq!(team.reader().news(&news).is_err(), is_suspended);
        assert_eq!(works(team, &token), !is_suspended);
        is_suspended
    };
    assert!(!state(&team));
    let demoted = team.applied(OWNER, set_role(ADMIN, Role::Moderator));
    assert!(demoted.team_changes.sessions);
    assert!(state(&team));
    team.applied(OWNER, set_role(ADMIN, Role::Admin));
    assert!(!state(&team));
    team.set_active(ADMIN, false);
    assert!(state(&team));
}

#[test]
fn suspends_a_bot_with_the_owner_who_set_its_urls() {
    let mut team = Team::new();
    let (bot, token) = bot_of(&mut team, ADMIN);
    team.applied(OWNER, set_role(BEN, Role::Owner));
    team.applied(BEN, set_urls(bot, false));
    team.set_active(BEN, false);
    assert!(!works(&team, &token));
    team.applied(ADMIN, set_urls(bot, false));
    assert!(works(&team, &token));
}

#[test]
fn leaves_the_previous_admin_nothing_after_an_adoption() {
    let mut team = Team::new();
    let (bot, old) = bot_of(&mut team, ADMIN);
    team.applied(ADMIN, set_urls(bot, false));
    team.applied(OWNER, set_role(BEN, Role::Admin));
    team.set_active(ADMIN, false);
    assert_eq!(adopt(&mut team, ANN, bot).map(drop), FORBIDDEN);
    let new = adopt(&mut team, BEN, bot).unwrap();
    assert_eq!(team.audit()[0].1.action(), AuditAction::BotAdopted);
    team.set_active(ADMIN, true);
    assert!(works(&team, &new) && !works(&team, &old));
    assert_eq!(team.bot_state(bot).urls, None);
    assert_eq!(team.send(ADMIN, set_urls(bot, false)), FORBIDDEN);
}

#[test]
fn keeps_the_private_conversations_of_a_bot_from_other_admins_and_from_tokens() {
    let mut team = Team::new();
    let (bot, _) = bot_of(&mut team, ADMIN);
    team.applied(OWNER, set_role(BEN, Role::Admin));
    assert_eq!(team.send(BEN, set_urls(bot, false)), FORBIDDEN);
    assert_eq!(team.send(OWNER, set_urls(bot, true)), FORBIDDEN);
    assert_eq!(team.send(ADMIN, set_urls(bot, true)), Ok(()));
    message_privately(&mut team, bot);
    assert_eq!(team.send(ADMIN, set_urls(bot, true)), FORBIDDEN);
    assert_eq!(adopt(&mut team, BEN, bot).map(drop), FORBIDDEN);
    assert!(adopt(&mut team, ADMIN, bot).is_ok());
    assert!(adopt(&mut team, OWNER, bot).is_ok());
}

#[test]
fn suspends_a_bot_whose_private_conversations_needed_an_owner_when_that_owner_is_demoted() {
    let mut team = Team::new();
    let (bot, _) = bot_of(&mut team, ADMIN);
    message_privately(&mut team, bot);
    team.applied(OWNER, set_role(BEN, Role::Owner));
    let token = adopt(&mut team, BEN, bot).unwrap();
    assert!(works(&team, &token));
    team.applied(OWNER, set_role(BEN, Role::Admin));
    assert!(!works(&team, &token));
    assert_eq!(adopt(&mut team, BEN, bot).map(drop), FORBIDDEN);
    assert_eq!(team.send(BEN, set_urls(bot, false)), FORBIDDEN);
}

#[test]
fn suspends_a_bot_whose_admin_is_removed_from_its_private_room() {
    let mut team = Team::new();
    let (bot, token) = bot_of(&mut team, ADMIN);
    let [without_bot, with_bot] = ["plans", "board"].map(|name| team.new_room(OWNER, name, true));
    team.invite(with_bot, bot);
    for (room, keeps_working) in [(without_bot, true), (with_bot, false)] {
        team.invite(room, ADMIN);
        team.remove(room, ADMIN);
        assert_eq!(works(&team, &token), keeps_working);
    }
    assert_eq!(adopt(&mut team, ADMIN, bot).map(drop), FORBIDDEN);
    team.remove(with_bot, bot);
    let token = adopt(&mut team, ADMIN, bot).unwrap();
    assert!(works(&team, &token));
}

#[test]
fn suspends_a_bot_whose_admin_leaves_its_private_room_unless_that_is_an_owner() {
    for (admin, keeps_working) in [(ADMIN, false), (OWNER, true)] {
        let mut team = Team::new();
        let (bot, token) = bot_of(&mut team, admin);
        let room = team.new_room(OWNER, "board", true);
        for member in [bot, ADMIN, ANN] {
            team.invite(room, member);
        }
        team.applied(admin, Body::LeaveRoom(LeaveRoom { room }));
        assert_eq!(works(&team, &token), keeps_working);
    }
}

#[test]
fn does_not_treat_a_person_with_the_bot_role_as_a_bot() {
    let mut team = Team::new();
    let token = CreateToken {
        token_hash: team.fresh_hash(),
        scope: TokenScope::Read.into(),
        ..CreateToken::default()
    };
    team.applied(ANN, Body::CreateToken(token));
    team.applied(ADMIN, set_role(ANN, Role::Bot));
    assert_eq!(team.send(ADMIN, set_urls(ANN, false)), FORBIDDEN);
    for account in [ANN, BEN, 0, 99] {
        assert_eq!(adopt(&mut team, ADMIN, account), Err(RefusalCode::NotFound));
    }
}
