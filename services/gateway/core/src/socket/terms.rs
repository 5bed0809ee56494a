//! The team's policy for sessions, as it concerns a socket that is open.

use std::pin::Pin;
use std::sync::Arc;

use proto::v1::SessionTerms;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::app::App;
use crate::limits::COMMAND_RETRY_PAUSE;
use frames::ClientFrame;
use frames::ids::{Slot, UserId};

/// The terms, or `None` if the session may have no socket any more; and the signal for the next change.
pub(super) type NewTerms =
    Pin<Box<dyn Future<Output = (Option<SessionTerms>, watch::Receiver<()>)> + Send>>;

/// Waits for the next change of the policy, and reads the session again.
pub(super) fn next(
    app: &Arc<App>,
    user: UserId,
    token_hash: [u8; 32],
    mut changes: watch::Receiver<()>,
) -> NewTerms {
    let app = Arc::clone(app);
    Box::pin(async move {
        // The sender lives as long as `app`.
        let _ = changes.changed().await;
        loop {
            // All sockets ask at once.
            let turn = Box::pin(app.admission.read(user)).await;
            // Boxed, because the read would make up most of the memory of every open socket.
            if let Ok(user) = Box::pin(app.auth.find_session(token_hash, Slot(0))).await {
                let user = user.filter(|user| !user.second_factor_missing);
                return (user.map(|user| user.terms), changes);
            }
            drop(turn);
            sleep(COMMAND_RETRY_PAUSE).await;
        }
    })
}

/// Whether a person has caused the frame. An open page sends the others by itself. Read markers
/// count, or someone who only reads would be signed out.
pub(super) const fn is_activity(frame: &ClientFrame) -> bool {
    !matches!(
        frame,
        ClientFrame::Start { .. }
            | ClientFrame::Ping { .. }
            | ClientFrame::Resume { .. }
            | ClientFrame::Slots { .. }
            | ClientFrame::Watch { .. }
            | ClientFrame::WatchChanges { .. }
            | ClientFrame::Focus { .. }
            | ClientFrame::Away { away: true }
    )
}
