//! Bots with a token, their commands, and the reads that gateways make for them.

use machine::Caller;
use proto::v1::command::Body;
use proto::v1::read_messages_request::Which;
use proto::v1::record_bot::Step;
use proto::v1::*;

use crate::support::sign_in::{OWNER, Team};
use crate::support::token;

/// The hash of a bot's token.
pub fn bot_token(name: &str) -> Vec<u8> {
    token(crc32fast::hash(name.as_bytes()).into())
}

pub fn record(step: Step) -> Body {
    Body::RecordBot(RecordBot { step: Some(step) })
}

pub fn open(ticket: u64, socket: u64) -> Body {
    let ticket = token(ticket);
    record(Step::Open(OpenBotSocket { ticket, socket }))
}

pub fn progress(position: u64, closed: u64) -> Body {
    record(Step::Progress(BotProgress { position, closed }))
}

pub fn edit_with(room: u64, seq: u64, body: &str, blocks: &str) -> Body {
    Body::EditMessage(EditMessage {
        room,
        seq,
        body: body.to_owned(),
        blocks: blocks.to_owned(),
        online: None,
    })
}

pub fn post_with(room: u64, body: &str, blocks: &str) -> Body {
    Body::PostMessage(PostMessage {
        room,
        body: body.to_owned(),
        blocks: blocks.to_owned(),
        ..PostMessage::default()
    })
}

pub fn deletion(room: u64, seq: u64) -> Body {
    Body::DeleteMessage(DeleteMessage { room, seq })
}

pub fn by_seq(seq: u64) -> MessageKey {
    MessageKey {
        seq,
        ..MessageKey::default()
    }
}

/// A request for the first page, with the largest size and no time bounds.
pub fn request(user: u64, room: u64, which: Which) -> ReadMessagesRequest {
    ReadMessagesRequest {
        user,
        room,
        which: Some(which),
        limit: 200,
        ..ReadMessagesRequest::default()
    }
}

pub fn event_of(linked: &LinkedEvent) -> &RoomEvent {
    linked.event.as_ref().unwrap()
}

#[track_caller]
pub fn message_of(linked: &LinkedEvent) -> &MessageEvent {
    match &event_of(linked).kind {
        Some(room_event::Kind::Message(message)) => message,
        other => panic!("{other:?}"),
    }
}

impl Team {
    /// Creates a bot whose token the admin holds, and which the owner adds to these rooms.
    pub fn new_bot(&mut self, name: &str, rooms: &[u64]) -> u64 {
        let bot = CreateBot {
            name: name.to_owned(),
            token_hash: bot_token(name),
            ..CreateBot::default()
        };
        let Ok(outcome::Result::AccountCreated(bot)) =
            self.answer(crate::support::sign_in::ADMIN, Body::CreateBot(bot))
        else {
            panic!("{name} was not created");
        };
        rooms.iter().for_each(|room| self.invite(*room, bot.user));
        bot.user
    }

    #[track_caller]
    pub fn invite(&mut self, room: u64, user: u64) {
        self.applied(OWNER, Body::AddMember(AddMember { room, user }));
    }

    #[track_caller]
    pub fn remove(&mut self, room: u64, user: u64) {
        self.applied(OWNER, Body::RemoveMember(RemoveMember { room, user }));
    }

    /// Posts a message and returns its `seq`.
    #[track_caller]
    pub fn posted(&mut self, author: u64, body: Body) -> u64 {
        match self.answer(author, body) {
            Ok(outcome::Result::MessagePosted(posted)) => posted.seq,
            other => panic!("{other:?}"),
        }
    }

    /// Opens a Socket Mode connection for the bot, with a new one-time ticket.
    #[track_caller]
    pub fn open_socket(&mut self, bot: u64, socket: u64) {
        let ticket = self.fixture.fresh_cid();
        self.applied(bot, record(Step::Ticket(token(ticket))));
        self.applied(bot, open(ticket, socket));
    }

    pub fn bots(&self) -> Vec<BotInfo> {
        self.reader().bots(Caller::Gateway).unwrap().value.unwrap()
    }

    /// Reads the bot's events after the position `after`, with the largest page size.
    #[track_caller]
    pub fn news(&self, user: u64, after: Option<u64>) -> ListNewsResponse {
        let request = ListNewsRequest {
            user,
            after,
            limit: 200,
            since_ms: 0,
        };
        self.reader().news(&request).unwrap()
    }

    pub fn bot_state(&self, bot: u64) -> BotState {
        self.news(bot, None).bot.unwrap()
    }

    #[track_caller]
    pub fn read(&self, user: u64, room: u64, which: Which) -> ReadMessagesResponse {
        self.reader().messages(&request(user, room, which)).unwrap()
    }

    /// The number of rows in a table of the state.
    pub fn rows_in(&self, table: &str) -> i64 {
        let connection = rusqlite::Connection::open(self.fixture.path()).unwrap();
        let query = format!("SELECT count(*) FROM {table}");
        connection.query_row(&query, [], |row| row.get(0)).unwrap()
    }
}
