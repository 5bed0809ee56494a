//! Keeps the runtime's run queue short, however many clients are active.
//!
//! tokio has no priorities. Behind thousands of client tasks, the router, the log follower and the
//! status polls would time out on healthy replicas. A separate thread for those three would cost
//! every message two more wakeups. So a `TaskGroup` lets only a few of its tasks into the run
//! queue, and keeps the others in a queue of its own.
//!
//! Must hold: the tasks of a group enter the run queue in the order in which they were woken.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Wake, Waker};

use tokio::time::{Duration, Instant};

/// A set of tasks that share a fixed number of places in the run queue. Clones share the queue.
#[derive(Clone, Debug)]
pub struct TaskGroup {
    queue: Arc<Mutex<Queue>>,
}

#[derive(Debug)]
struct Queue {
    /// How many more tasks may enter the run queue.
    free: usize,
    /// The tasks that are woken but not in the run queue yet, and when they were woken.
    waiting: VecDeque<(Arc<Task>, Instant)>,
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
}

/// Frees the place of a task that finishes or is aborted.
struct TaskGuard(Arc<Task>);

impl TaskGroup {
    pub fn new(places: usize) -> Self {
        let queue = Queue {
            free: places,
            waiting: VecDeque::new(),
        };
        Self {
            queue: Arc::new(Mutex::new(queue)),
        }
    }

    /// How long the first task in the queue has waited for its turn.
    pub(crate) fn delay(&self) -> Duration {
        let woken = lock(&self.queue).waiting.front().map(|(_, woken)| *woken);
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
                }))
            });
            task.release(State::Idle);
            future
                .as_mut()
                .poll(&mut Context::from_waker(&Arc::clone(task).into()))
        })
    }
}

impl Task {
    /// If this task has a place in the run queue, passes it to the task that has waited longest.
    fn release(&self, new_state: State) {
        let mut queue = lock(&self.group.queue);
        if std::mem::replace(&mut *lock(&self.state), new_state) != State::Scheduled {
            return;
        }
        while let Some((next, _)) = queue.waiting.pop_front() {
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
            queue.waiting.push_back((Arc::clone(&self), Instant::now()));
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
