//! The HTTP API of the chat itself: rooms, messages, files, search, reminders and team administration.

mod activity;
mod administration;
mod audit;
mod blocking;
mod cluster;
mod files;
pub mod huddles;
mod jobs;
mod later;
mod limits;
mod messages;
mod pictures;
mod polls;
pub mod reminders;
mod requester;
pub mod retention;
mod room_changes;
mod room_controls;
mod rooms;
mod search;
mod sections;
mod selection;
mod storage;
mod team;
mod tokens;
pub mod tus;

use std::sync::Arc;

use axum::extract::FromRef;

use crate::team::people::PeopleCache;
use gateway_core::auth::Auth;
use gateway_core::presence::huddles::Huddles;
use gateway_core::state::SharedState;
use gateway_shared::api::routes::Routes;
use gateway_shared::credentials::passwords::Passwords;
use gateway_shared::files::Files;
use gateway_shared::outgoing::Senders;

/// The state of the routes. Clones share everything.
#[derive(Clone, Debug)]
pub struct Chat {
    auth: Auth,
    passwords: Arc<Passwords>,
    files: Files,
    senders: Senders,
    people: PeopleCache,
    huddles: Arc<Huddles>,
}

impl Chat {
    pub fn new(
        auth: &Auth,
        passwords: &Arc<Passwords>,
        files: &Files,
        senders: &Senders,
        huddles: &Arc<Huddles>,
    ) -> Self {
        Self {
            auth: auth.clone(),
            passwords: Arc::clone(passwords),
            files: files.clone(),
            senders: senders.clone(),
            people: PeopleCache::default(),
            huddles: Arc::clone(huddles),
        }
    }
}

pub fn routes() -> Routes<Chat> {
    Routes::default()
        .merge(activity::routes())
        .merge(administration::routes())
        .merge(audit::routes())
        .merge(blocking::routes())
        .merge(cluster::routes())
        .merge(storage::routes())
        .merge(huddles::routes())
        .merge(jobs::routes())
        .merge(later::routes())
        .merge(messages::routes())
        .merge(pictures::routes())
        .merge(polls::routes())
        .merge(reminders::routes())
        .merge(retention::routes())
        .merge(room_changes::routes())
        .merge(room_controls::routes())
        .merge(rooms::routes())
        .merge(search::routes())
        .merge(sections::routes())
        .merge(team::routes())
        .merge(tokens::routes())
}

/// The routes that carry the content of files.
pub fn file_routes() -> Routes<Chat> {
    files::routes().merge(pictures::upload_routes())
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
