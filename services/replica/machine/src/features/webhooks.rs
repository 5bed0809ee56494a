//! Incoming and outgoing webhooks, including those behind slash commands.

mod incoming;
mod incoming_queries;
mod outgoing;
mod outgoing_queries;
