//! The HTTP API of the chat itself: rooms, messages, files, search, reminders and team administration.

use axum::extract::FromRef;

use crate::features::files::{self, Files, storage};
use crate::features::team::people::PeopleCache;
use crate::features::{
    activity, audit, cluster, jobs, later, pictures, reminders, retention, rooms, search, team,
    tokens,
};
use crate::shared::auth::Auth;
use crate::shared::outgoing::Senders;
use crate::shared::routes::Routes;
use crate::shared::state::SharedState;

/// The state of the routes. Clones share everything.
#[derive(Clone, Debug)]
pub(crate) struct Chat {
    auth: Auth,
    files: Files,
    senders: Senders,
    people: PeopleCache,
}

impl Chat {
    pub(crate) fn new(auth: &Auth, files: &Files, senders: &Senders) -> Self {
        Self {
            auth: auth.clone(),
            files: files.clone(),
            senders: senders.clone(),
            people: PeopleCache::default(),
        }
    }
}

pub(crate) fn routes() -> Routes<Chat> {
    Routes::default()
        .merge(activity::routes())
        .merge(audit::routes())
        .merge(cluster::routes())
        .merge(storage::routes())
        .merge(jobs::routes())
        .merge(later::routes())
        .merge(pictures::routes())
        .merge(reminders::routes())
        .merge(retention::routes())
        .merge(rooms::routes())
        .merge(search::routes())
        .merge(team::routes())
        .merge(tokens::routes())
}

/// The routes that carry the content of files.
pub(crate) fn file_routes() -> Routes<Chat> {
    files::http::routes().merge(pictures::upload_routes())
}

impl SharedState for Chat {
    fn auth(&self) -> &Auth {
        &self.auth
    }
}

impl FromRef<Chat> for Files {
    fn from_ref(state: &Chat) -> Self {
        state.files.clone()
    }
}

impl FromRef<Chat> for Senders {
    fn from_ref(state: &Chat) -> Self {
        state.senders.clone()
    }
}

impl FromRef<Chat> for PeopleCache {
    fn from_ref(state: &Chat) -> Self {
        state.people.clone()
    }
}
