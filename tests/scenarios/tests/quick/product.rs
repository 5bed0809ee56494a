//! Integrations, notifications and the audit log over HTTP, on a real replica and a real gateway.
//!
//! The tests play the other side themselves: programs, a push service and a mail server, all on
//! loopback. They move the wall clock instead of waiting for it. To show that something is not sent,
//! they wait for something that is sent after it.

mod audit_log;
mod bots;
mod costs;
mod deleted_text;
mod groups;
mod import_export;
mod incoming_webhooks;
mod invitations;
mod jobs;
mod later;
mod link_previews;
mod mail;
mod mcp;
mod names;
mod outgoing_webhooks;
mod pictures;
mod push;
mod reminders;
mod retention;
mod retry_after;
mod sign_in;
mod slack_bots;
mod slash_commands;
mod support;
mod team_changes;
mod terminal;
mod threads;
mod tokens;
