//! Threads of low priority, for large transfers and other work that must not delay messages.

use std::io;

use tokio::runtime::{Builder, Handle, Runtime};

/// When all cores are busy, such a thread gets a tenth of the time of another one.
const NICE: i32 = 10;
/// Enough to send files faster than a network takes them. The setting for the worker threads of a service
/// is for its other runtime.
const WORKER_THREADS: usize = 2;
/// Blocking work at once. More would only wait for the disk.
const BLOCKING_THREADS_MAX: usize = 4;

/// Lowers the priority of this thread.
pub fn lower_priority() {
    // Linux sets the priority of this thread only. Other systems would set that of the process.
    #[cfg(target_os = "linux")]
    if let Err(error) = rustix::process::setpriority_process(None, NICE) {
        tracing::debug!(%error, "cannot lower the priority of a thread");
    }
}

/// A runtime beside that of the process, because the threads of a runtime share their priority.
#[derive(Debug)]
pub struct Background {
    handle: Handle,
    /// `None` only while it is dropped.
    runtime: Option<Runtime>,
}

impl Background {
    /// # Errors
    /// If the system starts no threads.
    pub fn start() -> io::Result<Self> {
        let runtime = Builder::new_multi_thread()
            .thread_name("background")
            .worker_threads(WORKER_THREADS)
            .max_blocking_threads(BLOCKING_THREADS_MAX)
            .on_thread_start(lower_priority)
            .enable_all()
            .build()?;
        Ok(Self {
            handle: runtime.handle().clone(),
            runtime: Some(runtime),
        })
    }

    /// What is spawned on it runs at the low priority.
    #[must_use]
    pub const fn handle(&self) -> &Handle {
        &self.handle
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        // A runtime may not be dropped inside of another one, because that could wait for a disk.
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests: a panic is the report")]

    use super::*;

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn runs_everything_at_a_low_priority() {
        let nice = || rustix::process::getpriority_process(None).unwrap();
        let background = Background::start().unwrap();
        let before = nice();
        let handle = background.handle();
        let found = [
            handle.spawn(async move { nice() }).await.unwrap(),
            handle.spawn_blocking(nice).await.unwrap(),
        ];
        assert_eq!((found, nice()), ([NICE; 2], before));
    }
}
