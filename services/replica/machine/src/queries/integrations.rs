//! What programs and bots do in the chat.

mod hooks;
mod outgoing_hooks;
mod reminders;
