//! Installing a bot by OAuth.

use machine::{Role, UserId, limits};
use proto::v1::command::Body;
use proto::v1::import_entry::Kind;
use proto::v1::*;

use crate::support::bots::bot_token;
use crate::support::history::{entry, person, room, said};
use crate::support::sign_in::{ADMIN, ANN, Answer, OWNER, Team};
use crate::support::token;
use crate::support::workspace::set_role;

fn consent(team: &mut Team, admin: u64, bot: u64) -> Answer<Vec<u8>> {
    consent_by_token(team, admin, bot, Vec::new())
}

/// Returns the hash of the code.
fn consent_by_token(
    team: &mut Team,
    admin: u64,
    bot: u64,
    parent_hash: Vec<u8>,
) -> Answer<Vec<u8>> {
    let code_hash = team.fresh_hash();
    let command = AuthorizeBot {
        bot,
        consent: Some(BotConsent {
            code_hash: code_hash.clone(),
            redirect_hash: token(0),
            parent_hash,
            ..BotConsent::default()
        }),
        permissions: vec![BotPermission::People.into()],
    };
    team.send(admin, Body::AuthorizeBot(command))?;
    Ok(code_hash)
}

/// Returns the hash of the token.
fn exchange(team: &mut Team, bot: u64, code_hash: &[u8]) -> Answer<Vec<u8>> {
    let token_hash = team.fresh_hash();
    let command = InstallBot {
        bot,
        code_hash: code_hash.to_vec(),
        token_hash: token_hash.clone(),
    };
    team.send(0, Body::InstallBot(command))?;
    Ok(token_hash)
}

fn install(team: &mut Team, admin: u64, bot: u64) -> Answer<Vec<u8>> {
    let code = consent(team, admin, bot)?;
    exchange(team, bot, &code)
}

/// The hashes of the bot's valid tokens, the newest first.
fn tokens(team: &Team, bot: u64) -> Vec<Vec<u8>> {
    let sessions = team.reader().sessions(UserId(bot)).unwrap().value;
    sessions.into_iter().map(|one| one.token_hash).collect()
}

#[test]
fn a_code_yields_one_token_which_replaces_only_the_previous_installation() {
    let mut team = Team::new();
    let (bot, other) = (team.new_bot("Robot", &[]), team.new_bot("Other", &[]));
    let code = consent(&mut team, ADMIN, bot).unwrap();
    let audit = team.audit();
    let actions = audit[..2]
        .iter()
        .map(|(by, one)| (*by, one.action(), one.user));
    assert!(actions.eq([
        (ADMIN, AuditAction::BotAuthorized, bot),
        (ADMIN, AuditAction::BotPermissionsChanged, bot)
    ]));
    assert!(
        team.bot_state(bot)
            .permissions()
            .eq([BotPermission::People])
    );
    assert_eq!(
        exchange(&mut team, other, &code),
        Err(RefusalCode::NotFound)
    );

    let first = exchange(&mut team, bot, &code).unwrap();
    assert_eq!(tokens(&team, bot), [first, bot_token("Robot")]);
    assert_eq!(exchange(&mut team, bot, &code), Err(RefusalCode::NotFound));
    let sessions = team.rows_in("sessions");
    let second = install(&mut team, ADMIN, bot).unwrap();
    assert_eq!(tokens(&team, bot), [second, bot_token("Robot")]);
    assert_eq!(team.rows_in("sessions"), sessions);
    team.applied(
        ADMIN,
        Body::SetBotUrls(SetBotUrls {
            bot,
            ..SetBotUrls::default()
        }),
    );
    assert_eq!(tokens(&team, bot), [bot_token("Robot")]);
    assert_eq!(consent(&mut team, OWNER, ANN), Err(RefusalCode::NotFound));
}

#[test]
fn codes_expire_and_only_the_newest_are_kept() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    let codes: Vec<_> = (0..=limits::BOT_CONSENTS_MAX)
        .map(|_| consent(&mut team, ADMIN, bot).unwrap())
        .collect();
    assert_eq!(
        exchange(&mut team, bot, &codes[0]),
        Err(RefusalCode::NotFound)
    );
    exchange(&mut team, bot, &codes[1]).unwrap();
    team.wait(limits::BOT_CONSENT_MS);
    assert_eq!(
        exchange(&mut team, bot, &codes[2]),
        Err(RefusalCode::NotFound)
    );
}

#[test]
fn a_code_is_worthless_once_its_admin_could_not_give_consent() {
    let changes: [fn(&mut Team, u64); 4] = [
        |team, _| team.set_active(ADMIN, false),
        |team, _| team.send(OWNER, set_role(ADMIN, Role::Member)).unwrap(),
        |team, bot| team.set_active(bot, false),
        |team, bot| {
            let adoption = CreateBot {
                account: bot,
                adopt: true,
                token_hash: team.fresh_hash(),
                ..CreateBot::default()
            };
            team.applied(OWNER, Body::CreateBot(adoption));
        },
    ];
    for change in changes {
        let mut team = Team::new();
        let bot = team.new_bot("Robot", &[]);
        let code = consent(&mut team, ADMIN, bot).unwrap();
        change(&mut team, bot);
        assert!(exchange(&mut team, bot, &code).is_err());
        assert!(consent(&mut team, ADMIN, bot).is_err());
    }
}

#[test]
fn revoking_the_access_token_that_gave_consent_revokes_the_installation() {
    let mut team = Team::new();
    let (bot, token_hash) = (team.new_bot("Robot", &[]), team.fresh_hash());
    let parent = CreateToken {
        token_hash: token_hash.clone(),
        scope: TokenScope::All.into(),
        ..CreateToken::default()
    };
    team.applied(ADMIN, Body::CreateToken(parent));
    let [used, pending] =
        [(); 2].map(|()| consent_by_token(&mut team, ADMIN, bot, token_hash.clone()).unwrap());
    exchange(&mut team, bot, &used).unwrap();
    team.applied(ADMIN, Body::RevokeSession(RevokeSession { token_hash }));
    assert!(exchange(&mut team, bot, &pending).is_err());
    assert_eq!(tokens(&team, bot), [bot_token("Robot")]);
}

#[test]
fn an_admins_installation_of_an_imported_bot_opens_no_private_history() {
    let mut team = Team::new();
    let imported = ImportPerson {
        role: proto::v1::Role::Bot.into(),
        ..person("B1", "Greeter")
    };
    let (bot, _) = team.import_person(imported).unwrap();
    let issue = |team: &mut Team, admin| {
        let command = CreateBot {
            account: bot,
            token_hash: team.fresh_hash(),
            ..CreateBot::default()
        };
        team.applied(admin, Body::CreateBot(command));
    };
    issue(&mut team, ADMIN);
    install(&mut team, ADMIN, bot).unwrap();
    team.applied(OWNER, set_role(ANN, Role::Admin));
    assert_eq!(consent(&mut team, ANN, bot), Err(RefusalCode::Forbidden));

    let private = ImportRoom {
        private: true,
        ..room("G1", "hr")
    };
    let hidden = team.import_room(private).unwrap();
    let history = [entry(1, bot, 0, Kind::Member(true)), said(2, ANN, "secret")];
    team.import(hidden, history.clone());
    assert!(tokens(&team, bot).is_empty() && team.texts(hidden).is_empty());
    team.import(hidden, history);
    issue(&mut team, OWNER);
    assert_eq!(consent(&mut team, ADMIN, bot), Err(RefusalCode::Forbidden));
    install(&mut team, OWNER, bot).unwrap();
}
