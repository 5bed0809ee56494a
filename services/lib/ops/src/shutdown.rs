//! Graceful shutdown: the first SIGTERM or SIGINT requests it, the second one exits immediately.
//! SIGHUP has no effect, because logrotate sends it, and so does a terminal that is closed.
//!
//! Every task holds a [`Token`] and ends soon after it is cancelled. An immediate exit is safe at
//! any moment, because acknowledged data is on disk already.

use std::io;
use std::time::{Duration, Instant};

use tokio::runtime::Runtime;
use tokio::signal::unix::{Signal, SignalKind, signal};
pub use tokio_util::sync::CancellationToken as Token;

/// Exit code of a process that SIGINT ended, as shells expect it.
const EXIT_INTERRUPTED: i32 = 130;

/// Further signals within this time count as the first one: `timeout`, shells and npm signal the
/// process and then its group.
const REPEATED_SIGNAL_WINDOW: Duration = Duration::from_millis(500);

/// A token that the first SIGTERM or SIGINT cancels; the second one ends the process. Must be
/// called inside a tokio runtime.
pub fn on_signals() -> io::Result<Token> {
    let token = Token::new();
    ignore_hangup()?;
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let cancelled = token.clone();
    tokio::spawn(async move {
        let name = next_signal(&mut terminate, &mut interrupt).await;
        tracing::info!(signal = name, "stopping; a second signal exits immediately");
        cancelled.cancel();
        let signalled = Instant::now();
        let mut name = next_signal(&mut terminate, &mut interrupt).await;
        while signalled.elapsed() < REPEATED_SIGNAL_WINDOW {
            name = next_signal(&mut terminate, &mut interrupt).await;
        }
        tracing::warn!(signal = name, "exiting immediately after a second signal");
        std::process::exit(EXIT_INTERRUPTED);
    });
    Ok(token)
}

/// Logs every SIGHUP, which would end the process without a handler.
fn ignore_hangup() -> io::Result<()> {
    let mut hangup = signal(SignalKind::hangup())?;
    tokio::spawn(async move {
        while hangup.recv().await.is_some() {
            tracing::info!(
                "SIGHUP has no effect: renewed certificates are read automatically, and logs go to stderr"
            );
        }
    });
    Ok(())
}

/// How long blocking threads of the runtime may take after the service has ended.
const RUNTIME_TIMEOUT: Duration = Duration::from_millis(100);

/// Closes `runtime` with a time limit. Dropping it would wait for system calls, and an unresponsive
/// name server blocks a thread for ten seconds.
pub fn close_runtime(runtime: Runtime) {
    runtime.shutdown_timeout(RUNTIME_TIMEOUT);
}

async fn next_signal(terminate: &mut Signal, interrupt: &mut Signal) -> &'static str {
    tokio::select! {
        _ = terminate.recv() => "SIGTERM",
        _ = interrupt.recv() => "SIGINT",
    }
}
