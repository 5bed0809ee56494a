//! Bots that connect with a socket: their settings, and what gateways record for them.
//!
//! A bot's *position* is the id of the last event that it has received. Its *holder* is the socket
//! that receives the events; its other sockets stand by.
//!
//! Must hold: a bot's position never moves back, and never passes an event that does not exist yet.
//! No two usable slash commands have the same name. Tests: tests/suite/features/bots.rs.

use proto::v1::record_bot::Step;
use proto::v1::{
    AuditAction, BotCommand, BotEventKind, BotProgress, BotShortcut, BotState, BotTicket,
    BotTrouble, ConfigureBot, OpenBotSocket, RecordBot, bot_trouble,
};

use crate::features::audit;
use crate::features::bots::rows::{self, newest_position};
use crate::features::bots::slash_commands::{is_plain, require_slash_command};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::UserId;
use crate::model::refusal::CommandRefusal;
use crate::model::rules::{Rule, Rules};
use crate::permissions::programs::is_bot_with_token;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(crate) fn configure_bot(
        &mut self,
        author: UserId,
        command: ConfigureBot,
    ) -> Result<Answer, CommandError> {
        let mut commands = sorted_commands(command.commands)?;
        for command in &mut commands {
            command.should_escape &= self.rules.has(Rule::ESCAPED_COMMANDS);
        }
        let without_events = sorted_kinds(command.without_events)?;
        let has_views = self.rules.has(Rule::BOT_VIEWS);
        let shortcuts = command.shortcuts.filter(|_| has_views);
        if shortcuts
            .as_ref()
            .is_some_and(|list| !are_valid_shortcuts(&list.all))
        {
            return Err(CommandRefusal::ShortcutsInvalid.into());
        }
        let subscriptions = command
            .subscriptions
            .filter(|_| self.rules.has(Rule::REQUEST_URLS))
            .map(|list| sorted_subscriptions(list.all))
            .transpose()?;
        self.require_role(author, None)?;
        let bot = UserId(command.bot);
        if !is_bot_with_token(self.connection, bot, self.timestamp.0)? {
            return Err(CommandRefusal::NoSuchBot.into());
        }
        let names: Vec<&str> = commands.iter().map(|one| one.name.as_str()).collect();
        self.claim_command_names(&names, Some(bot))?;
        let mut state = BotState {
            commands,
            without_events,
            ..rows::state(self.connection, bot)?
        };
        if let Some(shortcuts) = shortcuts {
            state.shortcuts = shortcuts.all;
        }
        if let Some(subscriptions) = subscriptions {
            state.subscriptions = subscriptions;
        }
        state.home = command.home.filter(|_| has_views).unwrap_or(state.home);
        if !state.home {
            self.connection
                .run("DELETE FROM views WHERE bot = ?1 AND home = 1", [bot])?;
        }
        if command.clear_reports {
            state.unknown_methods.clear();
            state.troubles.clear();
        }
        self.store_bot(bot, &state)?;
        self.record(author, AuditAction::BotConfigured, audit::about(bot))?;
        Ok(Answer::done())
    }

    pub(crate) fn record_bot(
        &mut self,
        author: UserId,
        command: RecordBot,
    ) -> Result<Answer, CommandError> {
        let step = command.step.filter(|step| is_valid_step(step, self.rules));
        let step = step.ok_or(CommandRefusal::BotStepInvalid)?;
        self.require_role(author, None)?;
        let before = rows::state(self.connection, author)?;
        if before.has_request_url()
            && matches!(step, Step::Ticket(_) | Step::Open(_) | Step::TakeOver(_))
        {
            return Err(CommandRefusal::BotHasRequestUrl.into());
        }
        let (mut state, now_ms) = (before.clone(), self.timestamp.0);
        state.tickets.retain(|ticket| ticket.until_ms > now_ms);
        match step {
            Step::Ticket(hash) => {
                state.tickets.retain(|ticket| ticket.hash != hash);
                let until_ms = now_ms.saturating_add(limits::BOT_TICKET_MS);
                state.tickets.push(BotTicket { hash, until_ms });
                keep_newest(&mut state.tickets, limits::BOT_TICKETS_MAX);
            }
            Step::Open(open) => self.open_socket(&mut state, &open)?,
            Step::TakeOver(socket) => state.holder = socket,
            Step::Progress(progress) => self.advance_bot(&mut state, progress)?,
            Step::UnknownMethod(name) => {
                state.unknown_methods.retain(|known| *known != name);
                state.unknown_methods.push(name);
                keep_newest(&mut state.unknown_methods, limits::BOT_UNKNOWN_METHODS_MAX);
            }
            Step::Trouble(BotTrouble { kind, .. }) => {
                state.troubles.retain(|known| known.kind != kind);
                let at_ms = now_ms;
                state.troubles.push(BotTrouble { kind, at_ms });
                state.troubles.sort_by_key(|trouble| trouble.kind);
            }
        }
        // Wake the gateways, so that standby sockets and the replaced socket notice the new holder.
        self.jobs_changed |= state.holder != before.holder;
        if state != before {
            self.store_bot(author, &state)?;
        }
        Ok(Answer::done())
    }

    fn open_socket(&self, state: &mut BotState, open: &OpenBotSocket) -> Result<(), CommandError> {
        let ticket = state.tickets.iter().position(|one| one.hash == open.ticket);
        state
            .tickets
            .remove(ticket.ok_or(CommandRefusal::BotTicketUnknown)?);
        (state.holder, state.opened_ms) = (open.socket, self.timestamp.0);
        if state.position == 0 {
            state.position = newest_position(self.connection)?;
        }
        Ok(())
    }

    fn advance_bot(&self, state: &mut BotState, progress: BotProgress) -> rusqlite::Result<()> {
        // Position 0 means that delivery has not started. A socket or an events URL starts it.
        if state.position > 0 {
            let reached = progress.position.min(newest_position(self.connection)?);
            state.position = state.position.max(reached);
        }
        if progress.closed == state.holder {
            state.holder = 0;
        }
        Ok(())
    }
}

fn sorted_commands(mut commands: Vec<BotCommand>) -> Result<Vec<BotCommand>, CommandRefusal> {
    for command in &commands {
        if command.name.is_empty() {
            return Err(CommandRefusal::SlashCommandInvalid);
        }
        require_slash_command(&command.name, &command.description)?;
    }
    let count = commands.len();
    commands.sort_by(|one, other| one.name.cmp(&other.name));
    commands.dedup_by(|one, other| one.name == other.name);
    if count > limits::BOT_COMMANDS_MAX || commands.len() < count {
        return Err(CommandRefusal::BotCommandsInvalid);
    }
    Ok(commands)
}

fn are_valid_shortcuts(all: &[BotShortcut]) -> bool {
    let fits = |text: &str, max| (1..=max).contains(&text.chars().count()) && is_plain(text);
    all.len() <= limits::BOT_SHORTCUTS_MAX
        && all.iter().all(|one| {
            let same_id = all
                .iter()
                .filter(|other| other.callback_id == one.callback_id);
            fits(&one.name, limits::SHORTCUT_NAME_CHARS_MAX)
                && fits(&one.callback_id, limits::VIEW_ID_CHARS_MAX)
                && same_id.count() == 1
        })
}

/// Sorts and validates event kinds. The valid range is fixed here, so that a new protobuf variant
/// does not change what the state machine accepts without a new `Rule`.
fn sorted_kinds(mut kinds: Vec<i32>) -> Result<Vec<i32>, CommandRefusal> {
    let known = BotEventKind::Message as i32..=BotEventKind::Member as i32;
    if !kinds.iter().all(|kind| known.contains(kind)) {
        return Err(CommandRefusal::BotEventKindUnknown);
    }
    kinds.sort_unstable();
    kinds.dedup();
    Ok(kinds)
}

fn sorted_subscriptions(mut names: Vec<String>) -> Result<Vec<String>, CommandRefusal> {
    if names.len() > limits::BOT_SUBSCRIPTIONS_MAX || !names.iter().all(|name| is_slack_name(name))
    {
        return Err(CommandRefusal::BotSubscriptionsInvalid);
    }
    names.sort_unstable();
    names.dedup();
    Ok(names)
}

/// Whether this could be the name of a method or an event.
fn is_slack_name(name: &str) -> bool {
    let is_letter = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_');
    (1..=limits::BOT_METHOD_BYTES_MAX).contains(&name.len()) && name.chars().all(is_letter)
}

fn is_valid_step(step: &Step, rules: Rules) -> bool {
    use bot_trouble::Kind::{AmbiguousName, Floods, MissedEvents, RejectsEvents, Unreachable};
    match step {
        Step::Ticket(hash) => hash.len() == limits::TOKEN_HASH_BYTES,
        Step::Open(OpenBotSocket { socket, .. }) | Step::TakeOver(socket) => *socket != 0,
        Step::Progress(_) => true,
        Step::UnknownMethod(name) => is_slack_name(name),
        Step::Trouble(trouble) if matches!(trouble.kind(), Unreachable | RejectsEvents) => {
            rules.has(Rule::REQUEST_URLS)
        }
        Step::Trouble(trouble) if trouble.kind() == AmbiguousName => rules.has(Rule::EXACT_NAMES),
        Step::Trouble(trouble) => (Floods as i32..=MissedEvents as i32).contains(&trouble.kind),
    }
}

/// Drops the oldest items, which are at the front, until no more than `most` remain.
pub(super) fn keep_newest<T>(list: &mut Vec<T>, most: usize) {
    list.drain(..list.len().saturating_sub(most));
}
