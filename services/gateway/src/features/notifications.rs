//! Notifies users whose page is closed: by the push services of their browsers, and by mail.

pub(crate) mod http;

mod due;
pub(crate) mod job;
pub(crate) mod mail;
mod outbox;
pub(crate) mod preferences;
pub(crate) mod push;
pub(crate) mod schedule;

use axum::extract::FromRef;

use crate::shared::auth::Auth;
use crate::shared::outgoing::Senders;
use crate::shared::state::SharedState;

/// The state of the routes. Clones share everything.
#[derive(Clone, Debug)]
pub(crate) struct Notifications {
    pub(crate) auth: Auth,
    pub(crate) senders: Senders,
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
