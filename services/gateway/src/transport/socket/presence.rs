//! The session's part of typing and presence: docs/protocol.md, section 2.9.

use std::collections::BTreeSet;
use std::pin::Pin;
use std::sync::Arc;

use tokio::time::Instant;

use crate::shared::errors::Error;
use crate::shared::limits::token_bucket::{Rate, TokenBucket};
use crate::shared::limits::{PRESENCE_FRAMES_BURST, PRESENCE_FRAMES_PER_SECOND, WATCHED_MAX};
use frames::ids::{RoomId, UserId};
use frames::{AccountRole, ClientFrame, Person};

use super::session::Session;

/// Per socket. These frames cause no commit, so they do not count towards the user's request limit.
const FRAME_RATE: Rate = Rate {
    burst: PRESENCE_FRAMES_BURST,
    per_second: PRESENCE_FRAMES_PER_SECOND,
};

type Lookup = Pin<Box<dyn Future<Output = Result<Vec<UserId>, Error>> + Send>>;

/// What a session keeps for typing and presence.
pub(super) struct PresenceState {
    bucket: TokenBucket,
    /// The users that the client wants to watch.
    requested: Vec<UserId>,
    /// A pending lookup of the users that a guest or bot can see. A newer one replaces it.
    lookup: Option<Lookup>,
    /// The role allows watching everyone, and has not changed since the session began.
    sees_everyone: bool,
    /// The user is away from this device.
    pub(super) is_idle: bool,
}

impl PresenceState {
    pub(super) fn new(role: AccountRole) -> Self {
        Self {
            bucket: TokenBucket::new(FRAME_RATE, Instant::now()),
            requested: Vec::new(),
            lookup: None,
            is_idle: false,
            // The same roles as `Allowed::Insiders` in services/replica/machine/src/permissions.rs.
            sees_everyone: !matches!(role, AccountRole::Guest | AccountRole::Bot),
        }
    }

    /// Waits for the pending lookup. Returns the users that may be watched.
    pub(super) async fn watchable(&mut self) -> Result<Vec<UserId>, Error> {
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
    /// An error goes to the client; the session continues.
    pub(super) fn on_presence_frame(&mut self, frame: ClientFrame) -> Result<(), Error> {
        self.presence
            .bucket
            .take(FRAME_RATE, Instant::now())
            .map_err(|ms| Error::rate_limited("too many typing and presence frames", ms))?;
        match frame {
            // The cluster room is read-only, and only members can type in the others.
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
                let people: BTreeSet<UserId> = people.into_iter().collect();
                self.presence.requested = people.into_iter().collect();
                self.watch();
            }
            _ => {}
        }
        Ok(())
    }

    /// Watches the requested users, or those of them that the user can see.
    fn watch(&mut self) {
        let requested = self.presence.requested.clone();
        if self.presence.sees_everyone {
            self.presence.lookup = None;
            self.app.presence.watch(&self.connection, requested);
            return;
        }
        let (app, user) = (Arc::clone(&self.app), self.user.id);
        self.presence.lookup = Some(Box::pin(async move {
            let people = app.replicas.reads.people(user).await?;
            let known: BTreeSet<UserId> = people.iter().map(|person| person.id).collect();
            let requested = requested.into_iter();
            Ok(requested.filter(|user| known.contains(user)).collect())
        }));
    }

    pub(super) fn on_watchable(&self, watchable: Result<Vec<UserId>, Error>) {
        match watchable {
            Ok(people) => self.app.presence.watch(&self.connection, people),
            // Without permission nothing is sent. The client can ask again.
            Err(error) => {
                self.app.presence.watch(&self.connection, Vec::new());
                tracing::debug!(user = %self.user.id, %error, "could not list visible users");
            }
        }
    }

    /// Called when the user's role or rooms changed, which may change whom a guest can see.
    pub(super) fn refresh_watched(&mut self, role_changed: bool) {
        self.presence.sees_everyone &= !role_changed;
        if !self.presence.sees_everyone && !self.presence.requested.is_empty() {
            self.watch();
        }
    }
}
