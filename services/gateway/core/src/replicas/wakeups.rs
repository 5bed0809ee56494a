//! Wakes the sockets of bots when the followed log has something for them.
//!
//! Must hold: neither an idle cluster nor a message in a room without bots causes a read. The log follower
//! never waits for this.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use proto::v1::room_event::Kind;
use proto::v1::{TailResponse, effect};
use tokio::sync::Notify;

use frames::ids::UserId;

#[derive(Debug, Default)]
pub struct Wakeups(Mutex<Vec<Weak<Sleeper>>>);

/// A task that waits for events in the log. Dropping it unregisters it.
#[derive(Debug)]
pub struct Sleeper {
    user: UserId,
    /// The followed rooms, in ascending order. `None`: no room event wakes the task.
    rooms: Mutex<Option<Vec<u64>>>,
    /// Whether the task also wakes when a user joins any room, or any room is created, renamed,
    /// archived or restored.
    has_directory: AtomicBool,
    wakeup: Arc<Notify>,
}

impl Wakeups {
    pub fn add(&self, user: UserId) -> Arc<Sleeper> {
        let sleeper = Arc::new(Sleeper::new(user));
        self.sleepers().push(Arc::downgrade(&sleeper));
        sleeper
    }

    /// The notifiers of the tasks that this part of the log concerns.
    pub(super) fn concerned(&self, response: &TailResponse) -> Vec<Arc<Notify>> {
        self.matching(|sleeper| sleeper.is_concerned(response))
    }

    /// Wakes all tasks when a new log stream opens, because it may begin after a gap.
    pub(super) fn wake_all(&self) {
        let all = self.matching(|_| true);
        all.iter().for_each(|one| one.notify_one());
    }

    fn matching(&self, is_wanted: impl Fn(&Sleeper) -> bool) -> Vec<Arc<Notify>> {
        let mut sleepers = self.sleepers();
        sleepers.retain(|sleeper| sleeper.strong_count() > 0);
        let wanted = sleepers.iter().filter_map(Weak::upgrade);
        let wanted = wanted.filter(|sleeper| is_wanted(sleeper));
        wanted.map(|sleeper| Arc::clone(&sleeper.wakeup)).collect()
    }

    fn sleepers(&self) -> MutexGuard<'_, Vec<Weak<Sleeper>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Sleeper {
    /// A sleeper that the log does not wake. Its owner calls [`Self::is_concerned`].
    pub fn new(user: UserId) -> Self {
        Self {
            user,
            rooms: Mutex::default(),
            has_directory: AtomicBool::default(),
            wakeup: Arc::default(),
        }
    }

    /// Waits for a wakeup. Returns at once if one has arrived since the last call.
    pub async fn sleep(&self) {
        self.wakeup.notified().await;
    }

    /// Sets the rooms whose events wake this task. If they have changed, the task wakes at once, because
    /// their events may already have passed.
    pub fn follow(&self, rooms: &[u64], has_directory: bool) {
        let mut followed = self.rooms();
        let had_directory = self.has_directory.swap(has_directory, Ordering::Relaxed);
        if followed.as_deref() != Some(rooms) || had_directory != has_directory {
            *followed = Some(rooms.to_vec());
            self.wakeup.notify_one();
        }
    }

    /// Whether this part of the log may have something for the user.
    pub fn is_concerned(&self, response: &TailResponse) -> bool {
        let rooms = self.rooms();
        let is_followed = |room| rooms.iter().any(|rooms| rooms.binary_search(room).is_ok());
        let has_directory = self.has_directory.load(Ordering::Relaxed);
        response.jobs_changed
            || response.effects.iter().any(|effect| match &effect.kind {
                Some(effect::Kind::Room(event)) => {
                    is_followed(&event.room)
                        || has_directory
                            && matches!(
                                event.kind,
                                Some(
                                    Kind::Joined(_)
                                        | Kind::Created(_)
                                        | Kind::Renamed(_)
                                        | Kind::Archived(_)
                                )
                            )
                }
                Some(effect::Kind::User(event)) => event.user == self.user.0,
                None => false,
            })
    }

    fn rooms(&self) -> MutexGuard<'_, Option<Vec<u64>>> {
        self.rooms.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
