//! Adds the users who are online to every message that may contain `@here`.
//!
//! Presence differs between gateways and over time, but all replicas must apply a command
//! identically, so the command carries the list. The router calls this module, so it applies to
//! messages from sockets, HTTP and webhooks alike.

use std::fmt::Debug;
use std::sync::{Arc, OnceLock, Weak};

use proto::limits::ONLINE_USERS_MAX;
use proto::names::{AT_SIGNS, has_at_sign};
use proto::v1::command::Body;
use proto::v1::{Command, Ids};

use frames::ids::UserId;

/// Knows the presence of the users of all gateways.
pub(crate) trait OnlineUsers: Debug + Send + Sync {
    /// At most `limit` of the users who are active on a device.
    fn online_users(&self, limit: usize) -> Vec<UserId>;
}

/// A late-bound reference to the source of online users. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Online(Arc<OnceLock<Weak<dyn OnlineUsers>>>);

impl Online {
    /// Sets the source, which starts after the router because it depends on the replicas itself.
    pub(crate) fn set_source(&self, source: Weak<impl OnlineUsers + 'static>) {
        self.0.get_or_init(|| source);
    }

    /// Adds the online users to a command that needs them. If there are too many, the list is left out and
    /// `@here` notifies all members.
    pub(crate) fn add_to(&self, command: &mut Command) {
        let (is_needed, online) = match &mut command.body {
            Some(Body::PostMessage(post)) => (may_call_here(&post.body), &mut post.online),
            Some(Body::EditMessage(edit)) => (may_call_here(&edit.body), &mut edit.online),
            // Only the replicas know the text of a scheduled message.
            Some(Body::SendScheduled(send)) => (true, &mut send.online),
            Some(Body::SendScheduledNow(send)) => (true, &mut send.online),
            _ => return,
        };
        if is_needed && let Some(source) = self.0.get().and_then(Weak::upgrade) {
            let users = source.online_users(ONLINE_USERS_MAX + 1);
            let ids: Vec<u64> = users.iter().map(|user| user.0).collect();
            *online = (ids.len() <= ONLINE_USERS_MAX).then_some(Ids { ids });
        }
    }
}

/// Whether the text may contain `@here`. This cheap check can give false positives. The state
/// machine decides what really is a mention.
fn may_call_here(text: &str) -> bool {
    if !has_at_sign(text) {
        return false;
    }
    let mut after_signs = text.split(AT_SIGNS).skip(1);
    after_signs.any(|rest| {
        rest.get(..4)
            .is_some_and(|word| word.eq_ignore_ascii_case("here"))
    })
}

#[cfg(test)]
mod tests {
    use proto::v1::PostMessage;

    use super::*;

    /// A fake source with this many online users.
    #[derive(Debug)]
    struct Crowd(usize);

    impl OnlineUsers for Crowd {
        fn online_users(&self, limit: usize) -> Vec<UserId> {
            (1..).map(UserId).take(self.0.min(limit)).collect()
        }
    }

    fn listed(crowd: usize, text: &str) -> Option<usize> {
        let (online, source) = (Online::default(), Arc::new(Crowd(crowd)));
        online.set_source(Arc::downgrade(&source));
        let post = PostMessage {
            body: text.to_owned(),
            ..PostMessage::default()
        };
        let mut command = Command {
            body: Some(Body::PostMessage(post)),
            ..Command::default()
        };
        online.add_to(&mut command);
        let Some(Body::PostMessage(post)) = command.body else {
            panic!("another command")
        };
        post.online.map(|online| online.ids.len())
    }

    #[test]
    fn lists_users_only_for_here_and_within_the_limit() {
        assert_eq!(listed(3, "@Ann, @HERE!"), Some(3));
        assert_eq!(listed(0, "@here"), Some(0));
        assert_eq!(listed(3, "皆さん＠here"), Some(3));
        assert_eq!(listed(3, "here is @Ann, @her and @日本"), None);
        assert_eq!(listed(ONLINE_USERS_MAX, "@here"), Some(ONLINE_USERS_MAX));
        assert_eq!(listed(ONLINE_USERS_MAX + 1, "@here"), None);
    }
}
