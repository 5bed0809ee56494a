//! A bot's request URLs, and who may set them.

use proto::v1::command::Body;
use proto::v1::record_bot::Step;
use proto::v1::*;

use crate::support::bots::record;
use crate::support::history::{GENERAL, person};
use crate::support::sign_in::{ADMIN, ANN, OWNER, Team};
use crate::support::token;

fn set(bot: u64, events: &str, new_secrets: bool) -> Body {
    let urls = (!events.is_empty()).then(|| BotUrls {
        events: events.to_owned(),
        seed: vec![events.len() as u8; 16],
        ..BotUrls::default()
    });
    Body::SetBotUrls(SetBotUrls {
        bot,
        urls,
        new_secrets,
        ..Default::default()
    })
}

const URL: &str = "https://name:secret@bot.example:8443/secret";

#[test]
fn replaces_the_socket_and_keeps_the_position() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[GENERAL]);
    team.open_socket(bot, 7);
    let position = team.bot_state(bot).position;
    team.new_bot("Later", &[GENERAL]);
    assert!(team.applied(ADMIN, set(bot, URL, false)).jobs_changed);
    let state = team.bot_state(bot);
    assert_eq!((state.holder, state.position), (0, position));
    assert_eq!(team.audit().remove(0).1.detail, "bot.example:8443");
    for step in [Step::Ticket(token(1)), Step::TakeOver(7)] {
        assert_eq!(team.send(bot, record(step)), Err(RefusalCode::Forbidden));
    }
    team.applied(ADMIN, set(bot, "", false));
    team.open_socket(bot, 8);
}

#[test]
fn changes_the_secrets_only_on_request() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    let mut secrets_after = |command| {
        team.applied(ADMIN, command);
        team.bot_state(bot).urls.unwrap().seed
    };
    let first = secrets_after(set(bot, URL, false));
    assert_eq!(
        secrets_after(set(bot, "https://other.example/", false)),
        first
    );
    assert_ne!(
        secrets_after(set(bot, "https://other.example/", true)),
        first
    );
    let long = URL.repeat(100);
    for bad in [long.as_str(), "https://bot.example/\n"] {
        assert_eq!(
            team.send(ADMIN, set(bot, bad, false)),
            Err(RefusalCode::BadRequest)
        );
    }
}

#[test]
fn replays_the_rule_of_version_14_for_other_admins() {
    let mut team = Team::of_version(14);
    let bot = team.new_bot("Robot", &[GENERAL]);
    team.applied(ADMIN, set(bot, URL, false));
    let people = vec![bot];
    team.applied(ANN, Body::OpenDirectRoom(OpenDirectRoom { people }));
    assert_eq!(team.send(ADMIN, set(bot, URL, true)), Ok(()));
    team.applied(OWNER, set(bot, URL, true));
    let forbidden = Err(RefusalCode::Forbidden);
    assert_eq!(team.send(ADMIN, set(bot, URL, false)), forbidden);
    assert_eq!(team.send(ADMIN, set(bot, "", false)), Ok(()));
    assert_eq!(team.send(ADMIN, set(bot, URL, false)), forbidden);
}

#[test]
fn ties_an_imported_bots_urls_to_its_token() {
    let mut team = Team::new();
    let imported = ImportPerson {
        role: Role::Bot.into(),
        ..person("B1", "Greeter")
    };
    let (bot, _) = team.import_person(imported).unwrap();
    for (issuer, expected) in [(ADMIN, Ok(())), (OWNER, Err(RefusalCode::Forbidden))] {
        let command = CreateBot {
            account: bot,
            token_hash: team.fresh_hash(),
            ..CreateBot::default()
        };
        team.applied(issuer, Body::CreateBot(command));
        assert_eq!(team.bot_state(bot).urls, None);
        assert_eq!(team.send(ADMIN, set(bot, URL, false)), expected);
        team.set_active(bot, false);
        team.set_active(bot, true);
    }
}
