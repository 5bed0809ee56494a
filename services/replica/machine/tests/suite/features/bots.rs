//! Bots that connect by socket: their slash commands, one-time tickets for opening a socket, the
//! socket that gets the events (the holder), the position in the event feed, problem reports, and
//! looking up users by email address.

mod admins;
mod messages;
mod news;
mod oauth;
mod permissions;
mod urls;

use machine::{Caller, Machine, Reader, Role, UserId, limits, snapshot};
use proto::v1::command::Body;
use proto::v1::record_bot::Step;
use proto::v1::*;

use crate::support::bots::{bot_token, open, progress, record};
use crate::support::history::{DAY_MS, GENERAL};
use crate::support::sign_in::{ADMIN, ANN, Answer, BEN, OWNER, Team};
use crate::support::workspace::{outgoing_hook, set_role};
use crate::support::{command, token};

fn settings(bot: u64, names: &[&str]) -> ConfigureBot {
    let command = |name: &&str| BotCommand {
        name: (*name).to_owned(),
        description: "Does it".to_owned(),
        should_escape: false,
    };
    ConfigureBot {
        bot,
        commands: names.iter().map(command).collect(),
        ..ConfigureBot::default()
    }
}

fn configure(team: &mut Team, bot: u64, names: &[&str]) -> Answer {
    team.send(ADMIN, Body::ConfigureBot(settings(bot, names)))
}

/// Creates a slash command, and returns its bot account.
fn slash_command(team: &mut Team, name: &str) -> Answer<u64> {
    let hook = CreateOutgoingHook {
        command: name.to_owned(),
        ..outgoing_hook(0, team.fixture.fresh_cid())
    };
    match team.answer(OWNER, Body::CreateOutgoingHook(hook))? {
        outcome::Result::AccountCreated(created) => Ok(created.user),
        other => panic!("{other:?}"),
    }
}

/// The commands of the listed bots, each as `bot/name`.
fn commands(team: &Team) -> Vec<String> {
    let mut all = Vec::new();
    for bot in team.bots() {
        let commands = bot.state.unwrap().commands.into_iter();
        all.extend(commands.map(|command| format!("{}/{}", bot.name, command.name)));
    }
    all
}

fn ticket(number: u64) -> Body {
    record(Step::Ticket(token(number)))
}

fn trouble(kind: i32) -> Body {
    record(Step::Trouble(BotTrouble { kind, at_ms: 1 }))
}

fn unknown_method(name: &str) -> Body {
    record(Step::UnknownMethod(name.to_owned()))
}

fn new_state() -> BotState {
    BotState {
        admin: ADMIN,
        ..BotState::default()
    }
}

fn erasure(user: u64) -> Body {
    Body::EraseAccount(EraseAccount {
        user,
        messages: false,
        rooms: false,
        session: token(OWNER),
    })
}

#[test]
fn replaces_the_settings_and_keeps_the_rest() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    team.open_socket(bot, 7);
    team.applied(bot, unknown_method("views.open"));
    team.applied(bot, trouble(1));
    let before = team.bot_state(bot);
    let first = ConfigureBot {
        without_events: vec![3, 1, 3],
        ..settings(bot, &["poll", "ask"])
    };
    assert!(team.applied(ADMIN, Body::ConfigureBot(first)).jobs_changed);
    let (author, entry) = team.audit().remove(0);
    assert_eq!(
        (author, entry.action(), entry.user),
        (ADMIN, AuditAction::BotConfigured, bot)
    );
    let expected = BotState {
        commands: settings(bot, &["ask", "poll"]).commands,
        without_events: vec![1, 3],
        ..before.clone()
    };
    assert_eq!(team.bots()[0].state, Some(expected));

    let second = ConfigureBot {
        clear_reports: true,
        ..settings(bot, &[])
    };
    team.applied(ADMIN, Body::ConfigureBot(second));
    let expected = BotState {
        unknown_methods: Vec::new(),
        troubles: Vec::new(),
        ..before
    };
    assert_eq!(team.bot_state(bot), expected);
    for (user, may) in [(OWNER, true), (ADMIN, true), (ANN, false), (bot, false)] {
        let listed = team.reader().bots(Caller::User(UserId(user))).unwrap();
        assert_eq!(listed.value.is_some(), may, "{user}");
    }
}

#[test]
fn refuses_bad_settings_and_other_accounts() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    let names: Vec<String> = (0..=limits::BOT_COMMANDS_MAX)
        .map(|number| format!("c{number}"))
        .collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let long = "c".repeat(limits::SLASH_COMMAND_BYTES_MAX + 1);
    let mut bad: Vec<ConfigureBot> = [
        &[""][..],
        &["/a"],
        &["A"],
        &[&long],
        &["a", "b", "a"],
        &names,
    ]
    .map(|names| settings(bot, names))
    .into();
    bad.extend([0, 5, -1].map(|kind| ConfigureBot {
        without_events: vec![kind],
        ..settings(bot, &[])
    }));
    let mut described = settings(bot, &["a"]);
    described.commands[0].description = "two\nlines".to_owned();
    for settings in bad.into_iter().chain([described]) {
        let answer = team.send(ADMIN, Body::ConfigureBot(settings.clone()));
        assert_eq!(answer, Err(RefusalCode::BadRequest), "{settings:?}");
    }
    let hook = slash_command(&mut team, "deploy").unwrap();
    for other in [0, ANN, hook, 4711, u64::MAX] {
        assert_eq!(configure(&mut team, other, &[]), Err(RefusalCode::NotFound));
    }
    assert_eq!(team.rows_in("bots"), 1);
    assert_eq!(team.bot_state(bot), new_state());
    assert_eq!(configure(&mut team, bot, &names[1..]), Ok(()));
}

#[test]
fn has_one_command_of_a_name_among_bots_and_slash_commands() {
    const TAKEN: RefusalCode = RefusalCode::NameTaken;
    let mut team = Team::new();
    let [one, other] = ["One", "Other"].map(|name| team.new_bot(name, &[]));
    let hook = slash_command(&mut team, "deploy").unwrap();
    configure(&mut team, one, &["ask"]).unwrap();
    assert_eq!(configure(&mut team, one, &["ask", "poll"]), Ok(()));
    assert_eq!(configure(&mut team, other, &["new", "poll"]), Err(TAKEN));
    assert_eq!(configure(&mut team, other, &["deploy"]), Err(TAKEN));
    assert_eq!(slash_command(&mut team, "ask"), Err(TAKEN));

    team.set_active(hook, false);
    assert_eq!(configure(&mut team, other, &["deploy", "poll"]), Err(TAKEN));
    assert_eq!(team.rows_in("outgoing_hooks"), 1, "a refusal frees nothing");
    assert_eq!(configure(&mut team, other, &["deploy"]), Ok(()));
    team.set_active(hook, true);
    let hooks = team.reader().outgoing_hooks(Caller::Gateway).unwrap().value;
    assert_eq!(hooks, Some(Vec::new()));
    assert_eq!(commands(&team), ["One/ask", "One/poll", "Other/deploy"]);
}

#[test]
fn frees_the_names_of_a_bot_that_cannot_connect() {
    let endings: [fn(&mut Team, u64); 3] = [
        |team, bot| team.set_active(bot, false),
        |team, bot| drop(team.applied(OWNER, erasure(bot))),
        |team, bot| {
            let token_hash = bot_token("Old");
            team.applied(bot, Body::RevokeSession(RevokeSession { token_hash }));
        },
    ];
    for end in endings {
        let mut team = Team::new();
        let [old, new] = ["Old", "New"].map(|name| team.new_bot(name, &[]));
        configure(&mut team, old, &["ask", "poll"]).unwrap();
        end(&mut team, old);
        assert!(team.bots().iter().map(|one| one.bot).eq([new]));
        assert_eq!(configure(&mut team, old, &[]), Err(RefusalCode::NotFound));
        assert_eq!(configure(&mut team, new, &["ask"]), Ok(()));
        assert!(slash_command(&mut team, "poll").is_ok());
    }
}

/// An account that signed up and then got the bot role can create new tokens for itself.
#[test]
fn leaves_a_returning_bot_only_the_names_that_no_one_has_taken() {
    let mut team = Team::new();
    let other = team.new_bot("Other", &[]);
    team.applied(OWNER, set_role(BEN, Role::Bot));
    let new_token = |team: &mut Team, until_ms| {
        let token = CreateToken {
            token_hash: team.fresh_hash(),
            scope: TokenScope::Write.into(),
            until_ms,
            ..CreateToken::default()
        };
        team.applied(BEN, Body::CreateToken(token));
    };
    let tomorrow_ms = team.now_ms() + DAY_MS;
    new_token(&mut team, tomorrow_ms);
    configure(&mut team, BEN, &["ask", "poll"]).unwrap();
    team.wait(DAY_MS);
    configure(&mut team, other, &["ask"]).unwrap();
    assert_eq!(commands(&team), ["Other/ask"]);
    new_token(&mut team, 0);
    assert_eq!(commands(&team), ["Ben/poll", "Other/ask"]);
}

#[test]
fn erases_the_state_with_the_account() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    configure(&mut team, bot, &["aardvark"]).unwrap();
    team.applied(bot, unknown_method("bandicoot"));
    team.applied(OWNER, erasure(bot));
    assert_eq!(team.stored(&["aardvark", "bandicoot"]), [""; 0]);
}

#[test]
fn opens_one_socket_with_a_ticket_of_the_same_bot_within_a_minute() {
    const UNKNOWN: Answer = Err(RefusalCode::Unauthenticated);
    let mut team = Team::new();
    let [bot, other] = ["Robot", "Other"].map(|name| team.new_bot(name, &[]));
    let newest = limits::BOT_TICKETS_MAX as u64;
    for number in (0..=newest).chain([newest]) {
        team.applied(bot, ticket(number));
    }
    assert_eq!(team.bot_state(bot), new_state());
    assert_eq!(team.bots()[0].state, Some(new_state()));
    assert_eq!(team.send(bot, open(0, 7)), UNKNOWN, "displaced");
    assert_eq!(team.send(other, open(1, 7)), UNKNOWN, "foreign");
    for number in [1, newest] {
        assert_eq!(team.send(bot, open(number, 7)), Ok(()));
        assert_eq!(team.bot_state(bot).opened_ms, team.now_ms());
        assert_eq!(team.send(bot, open(number, 8)), UNKNOWN, "used");
    }
    team.wait(limits::BOT_TICKET_MS);
    assert_eq!(team.send(bot, open(2, 8)), UNKNOWN, "expired");
    assert_eq!(team.bot_state(bot).holder, 7);
}

#[test]
fn wakes_gateways_only_when_the_holder_changes() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[GENERAL]);
    let take_over = |socket| record(Step::TakeOver(socket));
    for (body, holder, wakes) in [
        (ticket(1), 0, false),
        (open(1, 7), 7, true),
        (progress(u64::MAX, 0), 7, false),
        (ticket(2), 7, false),
        (open(2, 8), 8, true),
        (take_over(7), 7, true),
        (take_over(7), 7, false),
        (progress(0, 8), 7, false),
        (trouble(1), 7, false),
        (unknown_method("views.open"), 7, false),
        (progress(0, 7), 0, true),
        (progress(0, 0), 0, false),
    ] {
        team.say(ANN, GENERAL, "news", 0);
        let applied = team.applied(bot, body.clone());
        let seen = (team.bot_state(bot).holder, applied.jobs_changed);
        assert_eq!(seen, (holder, wakes), "{body:?}");
    }
}

#[test]
fn moves_the_position_forward_and_past_no_later_event() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[GENERAL]);
    team.applied(bot, progress(5, 0));
    assert_eq!(team.bot_state(bot).position, 0, "it has had no socket");
    team.open_socket(bot, 7);
    let start = team.bot_state(bot).position;
    assert_eq!(team.news(bot, None).through, start);
    team.say(ANN, GENERAL, "missed", 0);
    team.open_socket(bot, 8);
    team.applied(bot, progress(start - 1, 0));
    assert_eq!(team.bot_state(bot).position, start);

    let in_one_slot = vec![
        command(1, bot, progress(u64::MAX, 0)),
        crate::support::post(2, ANN, GENERAL, "later"),
    ];
    team.fixture.apply(in_one_slot);
    let page = team.news(bot, Some(team.bot_state(bot).position));
    assert_eq!(page.items.len(), 1);
    team.applied(bot, progress(page.through, 0));
    let idle = team.news(bot, Some(page.through));
    assert_eq!((idle.items.len(), idle.through), (0, page.through));
}

#[test]
fn keeps_the_newest_reports_and_refuses_malformed_steps() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    let names: Vec<String> = (0..=limits::BOT_UNKNOWN_METHODS_MAX)
        .map(|number| format!("Views_.{number}"))
        .collect();
    for name in names.iter().chain([&names[1]]) {
        team.applied(bot, unknown_method(name));
    }
    let mut troubles = Vec::new();
    for kind in [1, 4, 1] {
        team.applied(bot, trouble(kind));
        let at_ms = team.now_ms();
        troubles.insert(0, BotTrouble { kind, at_ms });
    }
    let state = team.bot_state(bot);
    assert_eq!(state.unknown_methods, [&names[2..], &names[1..2]].concat());
    assert_eq!(state.troubles, troubles[..2]);
    for body in [
        Body::RecordBot(RecordBot::default()),
        record(Step::Ticket(vec![1; 31])),
        open(1, 0),
        record(Step::TakeOver(0)),
        unknown_method(""),
        unknown_method("<b>"),
        unknown_method(&"m".repeat(limits::BOT_METHOD_BYTES_MAX + 1)),
        trouble(0),
        trouble(8),
    ] {
        let answer = team.send(bot, body.clone());
        assert_eq!(answer, Err(RefusalCode::BadRequest), "{body:?}");
    }
    assert_eq!(team.bot_state(bot), state);
}

#[test]
fn repeats_a_recent_answer_and_keeps_no_old_ones() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    let answers = team.rows_in("dedupe");
    team.applied(bot, ticket(1));
    let opens = command(1, bot, open(1, 7));
    let (first, _) = team.fixture.one_applied(opens.clone());
    team.open_socket(bot, 8);
    let (again, _) = team.fixture.one_applied(opens);
    assert!(again.duplicate && again.result == first.result);
    assert_eq!(team.bot_state(bot).holder, 8);
    let steps = (2..500).map(|cid| command(cid, bot, progress(cid, 0)));
    team.fixture.apply(steps.collect());
    let added = team.rows_in("dedupe") - answers;
    assert_eq!(added, limits::RECENT_ANSWERS_MAX as i64);
}

#[test]
fn continues_at_its_position_in_a_cluster_that_is_restored_from_a_backup() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[GENERAL]);
    team.open_socket(bot, 7);
    team.say(ANN, GENERAL, "before the backup", 0);
    let directory = tempfile::tempdir().unwrap();
    let [copy, state] = ["copy.db", "state.db"].map(|name| directory.path().join(name));
    let backup = snapshot::make(&team.fixture.path(), team.fixture.directory.path()).unwrap();
    std::fs::copy(backup.path(), &copy).unwrap();
    let changes = snapshot::Changes::default();
    let prepared = snapshot::prepare_for_new_cluster(&copy, backup.manifest(), &changes).unwrap();
    snapshot::install(prepared, &state).unwrap();
    team.fixture.machine = Machine::open(&state).unwrap();
    team.say(ANN, GENERAL, "after the restore", 0);
    team.open_socket(bot, 8);
    let page = team.news(bot, Some(team.bot_state(bot).position));
    assert_eq!(page.items.len(), 2);
    // The fixture checks its state when it is dropped.
    team.fixture.directory = directory;
}

/// The accounts that `caller` finds by this email address. `None` if the caller may not search.
fn found(reader: &mut Reader, caller: u64, address: &str) -> Option<Vec<u64>> {
    let people = reader.person_by_address(UserId(caller), address).unwrap();
    Some(people.value?.iter().map(|person| person.user).collect())
}

#[test]
fn finds_the_one_active_holder_of_an_address_whom_the_caller_can_see() {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[]);
    team.set_address(ANN, "Ann@example.org");
    let by = |team: &Team, caller| found(&mut team.reader(), caller, "ann@EXAMPLE.org");
    assert_eq!(by(&team, ADMIN), Some(vec![ANN]));
    assert_eq!(by(&team, bot), Some(vec![]), "they share no room");
    team.invite(GENERAL, bot);
    assert_eq!(by(&team, bot), Some(vec![ANN]));
    assert_eq!(found(&mut team.reader(), bot, ""), Some(vec![]));
    for role in [Role::Moderator, Role::Guest, Role::Member] {
        team.applied(OWNER, set_role(BEN, role));
        assert_eq!(by(&team, BEN), None, "{role:?}");
    }
    team.set_address(BEN, "ann@example.org");
    assert_eq!(by(&team, bot), Some(vec![]), "two have it");
    team.set_active(ANN, false);
    assert_eq!(by(&team, bot), Some(vec![BEN]));
    team.set_active(bot, false);
    assert_eq!((by(&team, bot), by(&team, 0)), (None, None));
}
