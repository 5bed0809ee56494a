//! Lets commands that hold decrypted data clean up after SIGINT or SIGTERM.

use anyhow::bail;

/// Drops `task` at its next `await` after a signal, so that its work directories are deleted.
pub(crate) async fn interruptible<T>(
    task: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let stop = ops::shutdown::on_signals()?;
    tokio::select! {
        biased;
        () = stop.cancelled() => bail!("interrupted"),
        result = task => result,
    }
}

/// Fails if a signal has arrived. For use after work that blocks.
pub(crate) fn require_no_signal(stop: &ops::shutdown::Token) -> anyhow::Result<()> {
    anyhow::ensure!(!stop.is_cancelled(), "interrupted");
    Ok(())
}
