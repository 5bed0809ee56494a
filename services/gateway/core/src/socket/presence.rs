//! Handles a session's typing and presence frames: docs/protocol.md, section 2.9.

use std::collections::BTreeSet;
use std::pin::Pin;
use std::sync::Arc;

use proto::v1::{ListPeopleRequest, Selection};
use tokio::time::Instant;

use crate::errors::Error;
use crate::limits::token_bucket::{Rate, TokenBucket};
use crate::limits::{PRESENCE_FRAMES_BURST, PRESENCE_FRAMES_PER_SECOND, WATCHED_MAX};
use frames::ids::{RoomId, UserId};
use frames::{AccountRole, ClientFrame, Person};

use super::session::Session;

/// The rate limit per socket. These frames cause no commit, so they do not count towards the write limit.
const FRAME_RATE: Rate = Rate {
    burst: PRESENCE_FRAMES_BURST,
    per_second: PRESENCE_FRAMES_PER_SECOND,
};

/// The users that the client asked to watch and is allowed to see.
pub(super) struct Watchable {
    people: Vec<UserId>,
    is_insider: bool,
}

type Lookup = Pin<Box<dyn Future<Output = Result<Watchable, Error>> + Send>>;

/// What a session keeps for typing and presence.
pub(super) struct PresenceState {
    bucket: TokenBucket,
    /// The users that the client wants to watch.
    requested: BTreeSet<UserId>,
    /// A pending lookup of the users that a guest or bot can see. A newer one replaces it.
    lookup: Option<Lookup>,
    /// Whether the user's role allows watching everyone. Cleared when the role may have changed.
    sees_everyone: bool,
    /// The user is away from this device.
    pub(super) is_idle: bool,
}

impl PresenceState {
    pub(super) fn new(role: AccountRole) -> Self {
        Self {
            bucket: TokenBucket::new(FRAME_RATE, Instant::now()),
            requested: BTreeSet::new(),
            lookup: None,
            is_idle: false,
            sees_everyone: role.is_insider(),
        }
    }

    /// Waits for the pending lookup. Returns the users that may be watched.
    pub(super) async fn watchable(&mut self) -> Result<Watchable, Error> {
        match &mut self.lookup {
            Some(lookup) => {
                let watchable = lookup.as_mut().await;
                self.lookup = None;
                watchable
            }
            None => std::future::pending().await,
        }
    }
}

impl Session {
    /// Handles a typing or presence frame. An error is sent to the client, and the session continues.
    pub(super) fn on_presence_frame(&mut self, frame: ClientFrame) -> Result<(), Error> {
        // `WatchChanges` is exempt, because dropping a delta would leave the client with a wrong list. The
        // general frame limit still applies.
        if !matches!(frame, ClientFrame::WatchChanges { .. }) {
            self.presence
                .bucket
                .take(FRAME_RATE, Instant::now())
                .map_err(|ms| Error::rate_limited("too many typing and presence frames", ms))?;
        }
        match frame {
            // Only members can type in a room, and nobody in the read-only room for cluster events.
            ClientFrame::Typing { room }
                if self.rooms.contains(&room) && room != RoomId::CLUSTER =>
            {
                let (id, name) = (self.user.id, self.user.name.clone());
                self.app.presence.send_typing(room, Person { id, name });
            }
            ClientFrame::Away { away } => {
                self.presence.is_idle = away;
                if away {
                    self.flush_markers();
                }
                self.app.presence.set_idle(&self.connection, away);
            }
            ClientFrame::Watch { people } => {
                if people.len() > WATCHED_MAX {
                    let message = format!("people: at most {WATCHED_MAX}");
                    return Err(Error::bad_request(message));
                }
                self.presence.requested = people.into_iter().collect();
                self.watch();
            }
            ClientFrame::WatchChanges { add, remove } => self.change_watched(add, &remove)?,
            _ => {}
        }
        Ok(())
    }

    fn change_watched(&mut self, add: Vec<UserId>, remove: &[UserId]) -> Result<(), Error> {
        let mut requested = self.presence.requested.clone();
        for user in remove {
            requested.remove(user);
        }
        requested.extend(&add);
        if requested.len() > WATCHED_MAX {
            return Err(Error::bad_request(format!(
                "add: a socket can watch at most {WATCHED_MAX} people"
            )));
        }
        self.presence.requested = requested;
        match self.presence.sees_everyone {
            true => self
                .app
                .presence
                .change_watched(&self.connection, add, remove),
            false => self.watch(),
        }
        Ok(())
    }

    /// Watches the requested users, or those of them that the user can see.
    fn watch(&mut self) {
        let requested: Vec<UserId> = self.presence.requested.iter().copied().collect();
        if self.presence.sees_everyone {
            self.presence.lookup = None;
            self.app.presence.watch(&self.connection, requested);
            return;
        }
        let (app, user) = (Arc::clone(&self.app), self.user.id);
        self.presence.lookup = Some(Box::pin(async move {
            let ids: Vec<u64> = requested.iter().chain([&user]).map(|user| user.0).collect();
            let selection = Some(Selection {
                ids,
                limit: u32::MAX,
                ..Default::default()
            });
            let request = ListPeopleRequest {
                user: user.0,
                selection,
            };
            let _turn = app.admission.read(user).await;
            let found = app.replicas.reads.query(request).await?.people;
            let own = found.iter().find(|person| person.user == user.0);
            let visible = found.iter().map(|person| UserId(person.user));
            Ok(Watchable {
                people: visible
                    .filter(|user| requested.binary_search(user).is_ok())
                    .collect(),
                is_insider: own.is_some_and(|own| AccountRole::from_wire(own.role()).is_insider()),
            })
        }));
    }

    pub(super) fn on_watchable(&mut self, watchable: Result<Watchable, Error>) {
        match watchable {
            Ok(Watchable { people, is_insider }) => {
                self.presence.sees_everyone = is_insider;
                self.app.presence.watch(&self.connection, people);
            }
            // Permissions are unknown, so watch nobody. The client can ask again.
            Err(error) => {
                self.app.presence.watch(&self.connection, Vec::new());
                tracing::debug!(user = %self.user.id, %error, "could not list visible users");
            }
        }
    }

    /// Called when the user's role or rooms changed, which may change whom a guest can see.
    pub(super) fn refresh_watched(&mut self, role_changed: bool) {
        self.presence.sees_everyone &= !role_changed;
        if !self.presence.sees_everyone
            && (!self.presence.requested.is_empty() || self.presence.lookup.is_some())
        {
            self.watch();
        }
    }
}
