//! Makes room events look as if a replica of the next release had written a new kind.

use proto::v1::{RoomEvent, effect, query_response, room_event};

/// A topic that begins with this stands for an event of a new kind. The rest is its `client_json`.
pub(crate) const NEW_KIND: &str = "new kind:";

pub(super) fn rewrite_effect(effect: &mut effect::Kind) {
    if let effect::Kind::Room(event) = effect {
        rewrite(event);
    }
}

pub(super) fn rewrite_response(response: &mut query_response::Kind) {
    match response {
        query_response::Kind::GetHistory(page) => page.events.iter_mut().for_each(rewrite),
        query_response::Kind::ListNews(news) => {
            let events = news.items.iter_mut();
            let events = events.filter_map(|item| item.event.as_mut()?.event.as_mut());
            events.for_each(rewrite);
        }
        _ => {}
    }
}

fn rewrite(event: &mut RoomEvent) {
    if let Some(room_event::Kind::Topic(set)) = &event.kind
        && let Some(client_json) = set.topic.strip_prefix(NEW_KIND)
    {
        event.client_json = client_json.to_owned();
        // Decoding drops a member of a `oneof` that the receiver does not know.
        event.kind = None;
    }
}
