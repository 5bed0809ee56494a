//! Keeps the runtime's run queue short, however many clients are active.
//!
//! tokio has no priorities. Behind thousands of client tasks, the router, the log follower and the
//! status polls would time out on healthy replicas. A separate thread for those three would cost
//! every message two more wakeups. So a `TaskGroup` lets only a few of its tasks into the run
//! queue, and keeps the others in a queue of its own.
//!
//! Must hold: no other task of its group overtakes a waiting task more than once, except [`urgently`].

use std::collections::{BTreeMap, VecDeque};
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Wake, Waker};

use tokio::time::{Duration, Instant};

tokio::task_local! {
    static RUNNING: Arc<Task>;
}

/// A set of tasks that share a fixed number of places in the run queue. Clones share the queue.
#[derive(Clone, Debug)]
pub struct TaskGroup {
    queue: Arc<Mutex<Queue>>,
}

#[derive(Debug)]
struct Queue {
    /// How many more tasks may enter the run queue.
    free: usize,
    /// The tasks that are woken but not in the run queue yet, by their rank.
    waiting: BTreeMap<u64, Arc<Task>>,
    /// Their ranks in the order in which they were woken, and when. Entries after the first may be outdated.
    woken: VecDeque<(u64, Instant)>,
    is_quiet_first: bool,
    /// The latest rank that was given out.
    ranks: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Idle,
    Waiting,
    /// In the run queue.
    Scheduled,
    Ended,
}

struct Task {
    group: TaskGroup,
    runtime_waker: Waker,
    /// Locked only while the group's queue is locked.
    state: Mutex<State>,
    /// The rank from the task's latest turn.
    rank: AtomicU64,
}

/// Frees the place of a task that finishes or is aborted.
struct TaskGuard(Arc<Task>);

impl TaskGroup {
    /// Tasks run in the order in which they were woken.
    pub fn new(places: usize) -> Self {
        let queue = Queue {
            free: places,
            waiting: BTreeMap::new(),
            woken: VecDeque::new(),
            is_quiet_first: false,
            ranks: 0,
        };
        Self {
            queue: Arc::new(Mutex::new(queue)),
        }
    }

    /// Tasks run in the order of their previous turns, so one that is rarely woken does not wait for the busy ones.
    pub(crate) fn quiet_first(places: usize) -> Self {
        let group = Self::new(places);
        lock(&group.queue).is_quiet_first = true;
        group
    }

    /// The longest time that a task in the queue has waited.
    pub(crate) fn delay(&self) -> Duration {
        let woken = lock(&self.queue).woken.front().map(|(_, woken)| *woken);
        woken.map_or(Duration::ZERO, |woken| woken.elapsed())
    }

    /// Makes a future part of this group. The returned future must stay on one tokio task, and must be polled
    /// whenever that task is polled.
    pub fn run<F: Future>(&self, future: F) -> impl Future<Output = F::Output> + use<F> {
        let (group, mut future, mut guard) = (self.clone(), Box::pin(future), None);
        poll_fn(move |context| {
            let TaskGuard(task) = guard.get_or_insert_with(|| {
                TaskGuard(Arc::new(Task {
                    group: group.clone(),
                    runtime_waker: context.waker().clone(),
                    state: Mutex::new(State::Idle),
                    rank: AtomicU64::new(0),
                }))
            });
            task.release(State::Idle);
            let waker = Arc::clone(task).into();
            let poll = || future.as_mut().poll(&mut Context::from_waker(&waker));
            RUNNING.sync_scope(Arc::clone(task), poll)
        })
    }
}

/// While the current task waits for this future, it skips its group's queue. The caller must bound how many do so.
pub async fn urgently<F: Future>(mut future: Pin<&mut F>) -> F::Output {
    poll_fn(|context| {
        let waker = RUNNING.try_with(|task| task.runtime_waker.clone());
        let waker = waker.as_ref().unwrap_or_else(|_| context.waker());
        future.as_mut().poll(&mut Context::from_waker(waker))
    })
    .await
}

impl Queue {
    fn pop(&mut self) -> Option<Arc<Task>> {
        let (_, next) = self.waiting.pop_first()?;
        while let Some((rank, _)) = self.woken.front()
            && !self.waiting.contains_key(rank)
        {
            self.woken.pop_front();
        }
        Some(next)
    }
}

impl Task {
    /// If this task has a place in the run queue, passes it to the next task.
    fn release(&self, new_state: State) {
        let mut queue = lock(&self.group.queue);
        let old_state = std::mem::replace(&mut *lock(&self.state), new_state);
        queue.ranks += 1;
        self.rank.store(queue.ranks, Ordering::Relaxed);
        if old_state != State::Scheduled {
            return;
        }
        while let Some(next) = queue.pop() {
            if *lock(&next.state) == State::Waiting {
                return next.schedule(queue);
            }
        }
        queue.free += 1;
    }

    fn schedule(&self, queue: MutexGuard<'_, Queue>) {
        *lock(&self.state) = State::Scheduled;
        drop(queue);
        self.runtime_waker.wake_by_ref();
    }
}

impl Wake for Task {
    fn wake(self: Arc<Self>) {
        let mut queue = lock(&self.group.queue);
        if *lock(&self.state) != State::Idle {
            return;
        }
        if queue.free == 0 {
            *lock(&self.state) = State::Waiting;
            queue.ranks += 1;
            let rank = match queue.is_quiet_first {
                true => self.rank.load(Ordering::Relaxed),
                false => queue.ranks,
            };
            queue.waiting.insert(rank, Arc::clone(&self));
            queue.woken.push_back((rank, Instant::now()));
        } else {
            queue.free -= 1;
            self.schedule(queue);
        }
    }
}

impl Drop for TaskGuard {
    fn drop(&mut self) {
        self.0.release(State::Ended);
    }
}

impl std::fmt::Debug for Task {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.state.fmt(formatter)
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use tokio::sync::oneshot;
    use tokio::task::{JoinHandle, yield_now};

    use super::*;

    const PLACES: usize = 8;
    const TASKS: usize = 1000;
    type Order = Arc<Mutex<Vec<usize>>>;

    /// Wakes all tasks at once. Each then records its number.
    async fn wake_many(group: &TaskGroup) -> (Order, Vec<JoinHandle<()>>) {
        let order = Order::default();
        let spawn = |number| {
            let ((wake, woken), order) = (oneshot::channel::<()>(), Arc::clone(&order));
            let task = group.run(async move {
                let _ = woken.await;
                lock(&order).push(number);
            });
            (wake, tokio::spawn(task))
        };
        let (senders, tasks): (Vec<_>, _) = (0..TASKS).map(spawn).unzip();
        tokio::spawn(async {}).await.unwrap();
        drop(senders);
        (order, tasks)
    }

    #[tokio::test]
    async fn lets_another_task_overtake_a_busy_group() {
        let (order, tasks) = wake_many(&TaskGroup::new(PLACES)).await;
        let earlier = Arc::clone(&order);
        let other = tokio::spawn(async move { lock(&earlier).len() });
        assert_eq!(other.await.unwrap(), PLACES);
        futures_util::future::join_all(tasks).await;
        assert_eq!(*lock(&order), Vec::from_iter(0..TASKS));
    }

    #[tokio::test]
    async fn lets_an_urgent_task_overtake_its_group() {
        let (group, (wake, woken)) = (TaskGroup::new(PLACES), oneshot::channel::<Order>());
        let urgent = async { lock(&urgently(std::pin::pin!(woken)).await.unwrap()).len() };
        let urgent = tokio::spawn(group.run(urgent));
        wake.send(wake_many(&group).await.0).unwrap();
        assert_eq!(urgent.await.unwrap(), PLACES);
    }

    #[tokio::test]
    async fn frees_the_places_of_aborted_tasks() {
        let group = TaskGroup::new(PLACES);
        let (order, tasks) = wake_many(&group).await;
        tasks[..TASKS / 2].iter().for_each(JoinHandle::abort);
        futures_util::future::join_all(tasks).await;
        assert_eq!(*lock(&order), Vec::from_iter(TASKS / 2..TASKS));
        assert_eq!(lock(&group.queue).free, PLACES);
    }

    #[tokio::test]
    async fn has_a_delay_only_while_tasks_wait() {
        let group = TaskGroup::new(PLACES);
        let (_, tasks) = wake_many(&group).await;
        std::thread::sleep(Duration::from_millis(2));
        assert!(group.delay() >= Duration::from_millis(2));
        futures_util::future::join_all(tasks).await;
        assert_eq!(group.delay(), Duration::ZERO);
    }

    #[tokio::test]
    async fn lets_a_quiet_task_overtake_busy_ones() {
        let (group, turns) = (TaskGroup::quiet_first(PLACES), Arc::new(AtomicU64::new(0)));
        let ((wake, woken), counted) = (oneshot::channel::<u64>(), Arc::clone(&turns));
        let quiet = tokio::spawn(group.run(async move {
            let woken_at = woken.await.unwrap();
            counted.load(Ordering::Relaxed) - woken_at
        }));
        for _ in 0..TASKS {
            let turns = Arc::clone(&turns);
            tokio::spawn(group.run(async move {
                loop {
                    turns.fetch_add(1, Ordering::Relaxed);
                    yield_now().await;
                }
            }));
        }
        while turns.load(Ordering::Relaxed) < 3 * TASKS as u64 {
            yield_now().await;
        }
        wake.send(turns.load(Ordering::Relaxed)).unwrap();
        assert!(quiet.await.unwrap() <= 2 * PLACES as u64);
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 4)]
    async fn loses_no_wakeup_between_threads() {
        let (group, count) = (TaskGroup::new(PLACES), Arc::new(tokio::sync::Mutex::new(0)));
        let tasks = (0..TASKS).map(|_| {
            let count = Arc::clone(&count);
            tokio::spawn(group.run(async move {
                for _ in 0..20 {
                    *count.lock().await += 1;
                    yield_now().await;
                }
            }))
        });
        futures_util::future::join_all(tasks).await;
        assert_eq!(*count.lock().await, 20 * TASKS);
        assert_eq!(lock(&group.queue).free, PLACES);
    }
}
