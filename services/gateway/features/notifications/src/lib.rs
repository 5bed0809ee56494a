//! Notifies users whose page is closed: by the push services of their browsers, and by mail. Also tells
//! owners about problems of the cluster.

pub mod http;

mod app_url;
mod due;
pub mod job;
mod limits;
pub mod mail;
mod outbox;
mod payload;
mod preferences;
pub mod problems;
mod push;
mod schedule;
mod test_push;

use axum::extract::FromRef;

use gateway_core::auth::Auth;
use gateway_core::state::SharedState;
use gateway_shared::cooldown::Cooldown;
use gateway_shared::outgoing::Senders;

/// The state of the routes. Clones share everything.
#[derive(Clone, Debug)]
pub struct Notifications {
    auth: Auth,
    senders: Senders,
    /// The users who have just sent a test notification.
    tested: Cooldown,
    pub problems: problems::Watch,
}

impl Notifications {
    pub fn new(auth: &Auth, senders: Senders, problems: problems::Watch) -> Self {
        Self {
            auth: auth.clone(),
            senders,
            tested: Cooldown::default(),
            problems,
        }
    }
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
