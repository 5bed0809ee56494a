//! Decides which of a session's read markers may be delayed until the next command.

use crate::limits::MARKERS_PER_SOCKET_MAX;
use crate::replicas::markers::Position;

use super::requests::Request;
use super::session::Session;

impl Session {
    /// The position of the read marker in this request, if it may be delayed. All other requests
    /// are submitted at once.
    pub(super) fn waiting_position(&self, request: &Request) -> Option<Position> {
        let position = Position::of(&request.body).filter(|_| self.markers_may_wait)?;
        // A delayed marker beyond the room's latest event would also mark the messages that arrive
        // meanwhile as read.
        let is_known = self.rooms.contains(&position.room)
            && Some(position.seq) <= self.app.hub.head(position.room);
        // A resent marker is urgent, because the client needs the answer. So is the marker of a
        // user who is away: the gateway that sends push notifications must see the marker before it
        // notifies the user.
        let markers = &self.unanswered.requests().markers;
        let is_urgent = markers.contains(&request.cid) || self.presence.is_idle;
        let has_space = markers.len() < MARKERS_PER_SOCKET_MAX;
        (is_known && has_space && !is_urgent).then_some(position)
    }

    /// If this socket has unanswered read markers, flushes the gateway's waiting markers and
    /// returns `true`.
    pub(super) fn flush_markers(&self) -> bool {
        let has_markers = !self.unanswered.requests().markers.is_empty();
        if has_markers {
            self.app.replicas.router.markers.flush();
        }
        has_markers
    }
}
