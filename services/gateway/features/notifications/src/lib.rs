//! Notifies users whose page is closed: by the push services of their browsers, and by mail.

pub mod http;

mod due;
pub mod job;
pub mod mail;
mod outbox;
mod preferences;
mod push;
mod schedule;

use axum::extract::FromRef;

use gateway_core::auth::Auth;
use gateway_core::state::SharedState;
use gateway_shared::outgoing::Senders;

/// The state of the routes. Clones share everything.
#[derive(Clone, Debug)]
pub struct Notifications {
    pub auth: Auth,
    pub senders: Senders,
}

impl SharedState for Notifications {
    fn auth(&self) -> &Auth {
        &self.auth
    }
}

impl FromRef<Notifications> for Senders {
    fn from_ref(state: &Notifications) -> Self {
        state.senders.clone()
    }
}
