//! Modals, Home tabs and shortcuts: who may use them, and when they are deleted.

use machine::{Role, limits};
use proto::v1::RefusalCode::{
    BadRequest, FileOffset, Forbidden, NameTaken, NotFound, PasswordChanged, TooLarge,
};
use proto::v1::command::Body;
use proto::v1::get_views_request::Which;
use proto::v1::write_view::Mode::{self, Open, Publish, Push, Update};
use proto::v1::*;

use crate::support::bots::bot_token;
use crate::support::history::GENERAL;
use crate::support::sign_in::{ADMIN, ANN, Answer, BEN, OWNER, Team};
use crate::support::token;
use crate::support::workspace::set_role;

const TAB: u32 = 7;
const NONE: [u64; 0] = [];

struct App {
    team: Team,
    bot: u64,
}

/// A view for Ann, whose hash is its id.
fn view(mode: Mode, id: u64) -> WriteView {
    WriteView {
        mode: mode.into(),
        id,
        user: ANN,
        tab: TAB,
        hash: id,
        content: "{}".to_owned(),
        ..WriteView::default()
    }
}

fn close(view: u64, close_all: bool) -> Body {
    Body::UseModal(UseModal {
        view,
        close_all,
        submission: None,
    })
}

impl App {
    /// Ann has the modal 1 and the Home tab 2.
    fn new() -> Self {
        let mut team = Team::new();
        let bot = team.new_bot("Robot", &[GENERAL]);
        let mut app = Self { team, bot };
        app.configure(Some(true), None).unwrap();
        app.write(view(Open, 1)).unwrap();
        app.write(view(Publish, 2)).unwrap();
        app
    }

    fn configure(&mut self, home: Option<bool>, shortcuts: Option<&[&str]>) -> Answer {
        let shortcut = |id: &&str| BotShortcut {
            name: "Run".to_owned(),
            callback_id: (*id).to_owned(),
            on_message: false,
        };
        let shortcuts = shortcuts.map(|ids| BotShortcuts {
            all: ids.iter().map(shortcut).collect(),
        });
        let settings = ConfigureBot {
            bot: self.bot,
            home,
            shortcuts,
            ..ConfigureBot::default()
        };
        self.team.send(ADMIN, Body::ConfigureBot(settings))
    }

    fn write(&mut self, view: WriteView) -> Answer {
        self.team.send(self.bot, Body::WriteView(view))
    }

    fn read(&self, user: u64, which: Which) -> Vec<BotView> {
        let request = GetViewsRequest {
            user,
            which: Some(which),
        };
        self.team.reader().views(&request).unwrap().value.views
    }

    fn stack(&self) -> Vec<u64> {
        self.read(ANN, Which::Tab(TAB))
            .iter()
            .map(|view| view.id)
            .collect()
    }
}

#[test]
fn stacks_three_views_in_one_tab() {
    let mut app = App::new();
    assert_eq!(
        app.write(WriteView {
            tab: 8,
            ..view(Push, 9)
        }),
        Err(NotFound)
    );
    app.write(view(Push, 9)).unwrap();
    app.write(view(Push, 5)).unwrap();
    assert_eq!(app.write(view(Push, 6)), Err(TooLarge));
    assert_eq!(app.stack(), [1, 9, 5]);
    app.team.applied(ANN, close(5, false));
    assert_eq!(app.stack(), [1, 9]);
    app.write(view(Open, 10)).unwrap();
    app.write(view(Push, 11)).unwrap();
    assert_eq!(app.stack(), [10, 11]);
    app.team.applied(ANN, close(11, true));
    assert_eq!(app.stack(), NONE);
    assert_eq!(app.team.send(ANN, close(2, true)), Err(NotFound));
}

#[test]
fn checks_hashes_external_ids_and_triggers() {
    let mut app = App::new();
    for (mode, id, hash) in [(Update, 1, 1), (Push, 3, 1), (Publish, 4, 2)] {
        let expecting = |hash| WriteView {
            expected_hash: Some(hash),
            ..view(mode, id)
        };
        assert_eq!(app.write(expecting(99)), Err(FileOffset));
        assert_eq!(app.write(expecting(hash)), Ok(()));
    }
    assert_eq!(app.read(ANN, Which::Home(app.bot))[0].id, 2);

    let named = |mode, id| WriteView {
        external_id: "form".to_owned(),
        ..view(mode, id)
    };
    app.write(named(Update, 1)).unwrap();
    assert_eq!(app.write(named(Push, 5)), Err(NameTaken));
    assert_eq!(
        app.write(WriteView {
            user: BEN,
            ..named(Open, 5)
        }),
        Err(NameTaken)
    );
    app.write(named(Open, 5)).unwrap();

    let trigger = Some(app.team.nonce());
    let triggered = |id| WriteView {
        trigger: trigger.clone(),
        ..view(Open, id)
    };
    assert_eq!(app.write(triggered(6)), Ok(()));
    assert_eq!(app.write(triggered(7)), Err(PasswordChanged));
}

#[test]
fn only_its_bot_and_its_user_reach_a_view() {
    let mut app = App::new();
    let other = app.team.new_bot("Other", &[GENERAL]);
    for stranger in [OWNER, ADMIN, BEN, other] {
        for which in [
            Which::Id(1),
            Which::Id(2),
            Which::Tab(TAB),
            Which::Home(ANN),
            Which::Home(app.bot),
        ] {
            assert_eq!(app.read(stranger, which), []);
        }
        assert_eq!(app.team.send(stranger, close(1, true)), Err(NotFound));
        let expected = if stranger == other {
            NotFound
        } else {
            Forbidden
        };
        for write in [view(Update, 1), view(Push, 3)] {
            assert_eq!(
                app.team.send(stranger, Body::WriteView(write)),
                Err(expected)
            );
        }
    }
    assert_eq!(
        app.team.send(other, Body::WriteView(view(Open, 2))),
        Err(BadRequest)
    );

    app.team.applied(OWNER, set_role(ANN, Role::Guest));
    assert_eq!(app.stack(), [1]);
    app.team.remove(GENERAL, app.bot);
    assert_eq!(app.stack(), NONE);
    assert_eq!(app.read(ANN, Which::Id(2)), []);
    assert_eq!(
        app.write(WriteView {
            user: BEN,
            ..view(Publish, 3)
        }),
        Err(NotFound)
    );
}

#[test]
fn a_retried_submission_keeps_its_first_socket() {
    let mut app = App::new();
    for (call, socket, expected) in [(1, 10, 10), (1, 11, 10), (2, 11, 11)] {
        let submission = Some(ViewSubmission {
            call,
            socket,
            hash: 1,
        });
        app.team.applied(
            ANN,
            Body::UseModal(UseModal {
                view: 1,
                submission,
                close_all: false,
            }),
        );
        assert_eq!(
            app.read(ANN, Which::Id(1))[0].submission.unwrap().socket,
            expected
        );
    }
}

#[test]
fn deletes_abandoned_and_expired_modals() {
    let mut app = App::new();
    for tab in 100..110 {
        app.write(WriteView {
            tab,
            ..view(Open, tab.into())
        })
        .unwrap();
    }
    assert_eq!(app.stack(), NONE);
    assert_eq!(app.team.rows_in("views"), 5 + 1);
    app.team.wait(limits::MODAL_MS + 1);
    assert_eq!(app.write(view(Update, 109)), Err(NotFound));
    app.write(view(Update, 2)).unwrap();
    assert_eq!(app.team.rows_in("views"), 1);
}

#[test]
fn keeps_a_home_tab_for_every_user() {
    let mut app = App::new();
    for number in 0..u64::from(limits::VIEWS_PER_BOT_MAX) {
        let user = app.team.new_bot(&format!("User {number}"), &[GENERAL]);
        app.write(WriteView {
            user,
            ..view(Publish, 10 + number)
        })
        .unwrap();
    }
    assert_eq!(app.read(ANN, Which::Home(app.bot)).len(), 1);
    assert_eq!(app.stack(), [1]);
}

#[test]
fn keeps_only_the_newest_modals_of_a_bot() {
    let mut app = App::new();
    let people = u64::from(limits::VIEWS_PER_BOT_MAX) / 15 + 1;
    let mut id = 10;
    for number in 0..people {
        let user = app.team.new_bot(&format!("User {number}"), &[GENERAL]);
        for tab in 0..5 {
            for mode in [Open, Push, Push] {
                id += 1;
                app.write(WriteView {
                    user,
                    tab,
                    ..view(mode, id)
                })
                .unwrap();
            }
        }
    }
    assert_eq!(app.stack(), NONE);
    assert_eq!(
        app.team.rows_in("views"),
        i64::from(limits::VIEWS_PER_BOT_MAX) + 1
    );
}

#[test]
fn deletes_views_with_their_user_or_bot() {
    fn erase(app: &mut App, user: u64) {
        let erasure = EraseAccount {
            user,
            messages: false,
            rooms: false,
            session: token(OWNER),
        };
        app.team.applied(OWNER, Body::EraseAccount(erasure));
    }
    let losses: [fn(&mut App); 5] = [
        |app| app.team.set_active(ANN, false),
        |app| app.team.set_active(app.bot, false),
        |app| erase(app, ANN),
        |app| erase(app, app.bot),
        |app| {
            let token_hash = bot_token("Robot");
            app.team
                .applied(app.bot, Body::RevokeSession(RevokeSession { token_hash }));
        },
    ];
    for lose in losses {
        let mut app = App::new();
        lose(&mut app);
        assert_eq!(app.team.rows_in("views"), 0);
    }
}

#[test]
fn settings_without_home_and_shortcuts_keep_them() {
    let mut app = App::new();
    app.configure(None, Some(&["a", "b"])).unwrap();
    for invalid in [&["a", "a"][..], &[""], &["a\n"]] {
        assert_eq!(app.configure(None, Some(invalid)), Err(BadRequest));
    }
    app.configure(None, None).unwrap();
    assert_eq!(app.team.bot_state(app.bot).shortcuts.len(), 2);
    assert_eq!(app.team.rows_in("views"), 2);
    app.configure(Some(false), None).unwrap();
    assert_eq!(app.read(ANN, Which::Id(2)), []);
    assert_eq!(app.write(view(Publish, 3)), Err(Forbidden));
}
