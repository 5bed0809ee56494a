//! Sends `changed` frames to one socket: docs/protocol.md, section 2.10.
//!
//! Must hold: a guest or a bot receives only people whom it can see. An insider's socket costs no read.

use std::sync::Arc;

use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;

use crate::app::App;
use crate::shared::replicas::team_changes::{Update, read_people};
use frames::ids::UserId;
use frames::{AccountRole, PersonEntry, Reload, ServerFrame};

use super::connection::Connection;

/// Never returns. `role`: the user's, in a state that was read after the subscription.
pub(super) async fn forward(
    app: Arc<App>,
    connection: Arc<Connection>,
    mut updates: Receiver<Arc<Update>>,
    role: AccountRole,
) {
    let mut reader = Reader {
        user: connection.user,
        role: Some(role),
    };
    loop {
        let update = match updates.recv().await {
            Ok(update) => update,
            Err(RecvError::Lagged(_)) => {
                // The older updates that still wait would overwrite what the client loads.
                updates = updates.resubscribe();
                Arc::new(Update {
                    slot: app.hub.position_or_zero(),
                    people: Vec::new(),
                    reload: vec![
                        Reload::People,
                        Reload::Groups,
                        Reload::Emoji,
                        Reload::Settings,
                    ],
                })
            }
            Err(RecvError::Closed) => std::future::pending().await,
        };
        let mut reload = update.reload.clone();
        let people = reader.visible_people(&app, &update).await;
        if people.is_none() {
            reload.push(Reload::People);
        }
        let (slot, people) = (update.slot, people.unwrap_or_default());
        if !people.is_empty() || !reload.is_empty() {
            connection.outbox.push(&ServerFrame::Changed {
                slot,
                people,
                reload,
            });
        }
    }
}

/// The user of the socket.
struct Reader {
    user: UserId,
    /// `None`: it may have changed.
    role: Option<AccountRole>,
}

impl Reader {
    /// The changed people whom the user can see. `None`: no replica has answered.
    async fn visible_people(&mut self, app: &App, update: &Update) -> Option<Vec<PersonEntry>> {
        if update.reload.contains(&Reload::People) {
            self.role = None;
        }
        self.learn_role(&update.people);
        // The same roles as `Allowed::Insiders` in services/replica/machine/src/permissions.rs.
        let is_insider = !matches!(
            self.role,
            None | Some(AccountRole::Guest | AccountRole::Bot)
        );
        if is_insider || update.people.is_empty() {
            return Some(update.people.clone());
        }
        let changed: Vec<u64> = update.people.iter().map(|person| person.id.0).collect();
        let with_own = [changed.as_slice(), &[self.user.0]].concat();
        let reads = &app.replicas.reads;
        let mut people = read_people(reads, Some(self.user), with_own, update.slot).await?;
        self.learn_role(&people);
        people.retain(|person| changed.contains(&person.id.0));
        Some(people)
    }

    fn learn_role(&mut self, people: &[PersonEntry]) {
        if let Some(own) = people.iter().find(|person| person.id == self.user) {
            self.role = Some(own.role);
        }
    }
}
