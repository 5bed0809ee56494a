//! Draws the commands for bots with a socket, and for streamed messages.

use machine::limits::{BLOCKS_BYTES_MAX, MESSAGE_BYTES_MAX};
use proto::v1::command::Body;
use proto::v1::record_bot::Step;
use proto::v1::{
    AuthorizeBot, BotCommand, BotConsent, BotProgress, BotShortcut, BotShortcuts, BotSubscriptions,
    BotTrouble, BotUrls, ConfigureBot, InstallBot, OpenBotSocket, RecordBot, SetBotPermissions,
    SetBotUrls, UseModal, ViewSubmission, WriteStream, WriteView,
};

use crate::generator::draw::Draw;
use crate::team::{Account, GATEWAY, Purpose};

fn has_token(account: &Account) -> bool {
    account.purpose == Purpose::Bot
}

impl Draw<'_> {
    pub(super) fn configure_bot(&mut self) -> (u64, Body) {
        let (commands, kinds) = (self.random.index(3), self.random.index(3));
        let body = Body::ConfigureBot(ConfigureBot {
            bot: self.account(has_token),
            commands: (0..commands)
                .map(|_| BotCommand {
                    name: self.word(&["deploy", "roll", "ask", "ask", "poll", "No!"]),
                    description: self.word(&["", "Does something"]),
                    should_escape: self.team.version >= 14 && self.chance(300),
                })
                .collect(),
            without_events: (0..kinds).map(|_| self.variant(&[1, 2, 3, 4])).collect(),
            clear_reports: self.chance(300),
            home: (self.team.version >= 13).then(|| self.chance(800)),
            shortcuts: (self.team.version >= 13 && self.chance(300)).then(|| BotShortcuts {
                all: vec![BotShortcut {
                    name: "Run".to_owned(),
                    callback_id: self.word(&["run", "run", ""]),
                    on_message: self.chance(500),
                }],
            }),
            subscriptions: (self.team.version >= 14 && self.chance(300)).then(|| {
                BotSubscriptions {
                    all: vec![self.word(&["app_mention", "message.im", "a b"])],
                }
            }),
        });
        (self.account(Account::is_admin), body)
    }

    pub(super) fn set_bot_permissions(&mut self) -> (u64, Body) {
        let count = self.random.index(6);
        let body = Body::SetBotPermissions(SetBotPermissions {
            bot: self.account(has_token),
            permissions: (0..count).map(|_| self.variant(&[1, 2, 3, 4, 5])).collect(),
        });
        (self.account(Account::is_admin), body)
    }

    pub(super) fn set_bot_urls(&mut self) -> (u64, Body) {
        let body = Body::SetBotUrls(SetBotUrls {
            bot: self.account(has_token),
            urls: self.chance(600).then(|| BotUrls {
                events: self.word(&["", "https://bot.example/events", "https://bot.example/\n"]),
                redirects: vec!["https://bot.example/installed".to_owned()],
                seed: self.bytes(16),
                ..BotUrls::default()
            }),
            new_secrets: self.chance(300),
            by_token: self.chance(200),
        });
        (self.account(Account::is_admin), body)
    }

    pub(super) fn authorize_bot(&mut self) -> (u64, Body) {
        let count = self.random.index(3);
        let body = Body::AuthorizeBot(AuthorizeBot {
            bot: self.account(has_token),
            // All codes are the same, so that an exchange finds its consent.
            consent: Some(BotConsent {
                code_hash: self.bytes(32),
                redirect_hash: self.bytes(32),
                scope: self.word(&["", "chat:write,commands"]),
                ..BotConsent::default()
            }),
            permissions: (0..count).map(|_| self.variant(&[1, 2, 3, 4, 5])).collect(),
        });
        (self.account(Account::is_admin), body)
    }

    pub(super) fn install_bot(&mut self) -> (u64, Body) {
        let bots: Vec<u64> = self.team.consents.keys().copied().collect();
        let body = Body::InstallBot(InstallBot {
            bot: self.id(&bots),
            code_hash: self.bytes(32),
            token_hash: self.hash(),
        });
        (self.or_anybody(GATEWAY), body)
    }

    pub(super) fn record_bot(&mut self) -> (u64, Body) {
        let socket = self.id(&[1, 2]);
        let step = match self.random.index(8) {
            // All tickets are the same, so that a socket finds its own.
            0..2 => Step::Ticket(self.bytes(32)),
            2..4 => Step::Open(OpenBotSocket {
                ticket: self.bytes(32),
                socket,
            }),
            4 => Step::TakeOver(socket),
            5 => Step::Progress(BotProgress {
                position: self.near(self.slot << 16),
                closed: self.random.pick(&[0, socket]),
            }),
            6 => Step::UnknownMethod(self.word(&["views.open", "dnd.info", "", "a b"])),
            _ => Step::Trouble(BotTrouble {
                kind: self.variant(&[1, 2, 3, 4]),
                at_ms: self.time(),
            }),
        };
        let step = (!self.odd()).then_some(step);
        (self.account(has_token), Body::RecordBot(RecordBot { step }))
    }

    /// The id, bot and user of a view that was written earlier. It may be gone.
    fn view(&mut self) -> (u64, u64, u64) {
        self.random.pick_any(&self.team.views).unwrap_or_default()
    }

    pub(super) fn write_view(&mut self) -> (u64, Body) {
        let (mode, new_id) = (
            self.variant(&[1, 1, 2, 3, 4]),
            self.random.between(1, 1 << 40),
        );
        let (id, bot, user) = match (mode, self.view()) {
            (2, (_, bot, user)) => (new_id, bot, user),
            (3, known) => known,
            _ => {
                let (team, bot) = (self.team, self.account(has_token));
                let users = team.accounts.keys().copied();
                let users: Vec<u64> = users
                    .filter(|user| team.may_see_account(bot, *user))
                    .collect();
                (new_id, bot, self.id(&users))
            }
        };
        let body = Body::WriteView(WriteView {
            mode,
            id,
            user,
            tab: self.near_u32(1),
            hash: self.id(&[1, 2]),
            content: "{}".to_owned(),
            external_id: self.word(&["", "", "form"]),
            expected_hash: self.chance(200).then_some(1),
            trigger: None,
        });
        (self.or_anybody(bot), body)
    }

    pub(super) fn use_modal(&mut self) -> (u64, Body) {
        let (view, _, user) = self.view();
        let body = Body::UseModal(UseModal {
            view,
            submission: self.chance(500).then(|| ViewSubmission {
                call: self.id(&[1, 2]),
                socket: self.id(&[1, 2]),
                hash: 1,
            }),
            close_all: self.chance(300),
        });
        (self.or_anybody(user), body)
    }

    /// Mostly continues a stream, if there is one.
    pub(super) fn write_stream(&mut self) -> (u64, Body) {
        let team = self.team;
        let open = team.messages.iter().filter_map(|message| {
            let bytes = team.streams.get(&(message.room, message.seq))?;
            Some((*message, *bytes))
        });
        let open = self.random.pick_any(&open.collect::<Vec<_>>());
        let open = open.filter(|_| self.chance(700));
        let (message, offset) = open.unwrap_or_else(|| (self.message(), 0));
        let body = Body::WriteStream(WriteStream {
            room: message.room,
            seq: message.seq,
            begin: open.is_none(),
            offset: self.near(offset),
            text: self.marked(" ", MESSAGE_BYTES_MAX),
            body: self.chance(400).then(|| self.text()),
            blocks: self.blocks(),
            end: self.chance(200),
        });
        (self.or_anybody(message.author), body)
    }

    /// The blocks of a message or an edit. The state machine does not read them, so they need be no JSON.
    pub(super) fn blocks(&mut self) -> String {
        match self.team.version >= 12 && self.chance(400) {
            true => self.marked("blocks ", BLOCKS_BYTES_MAX),
            false => String::new(),
        }
    }
}
