//! The entry point of the replica process.

use std::ffi::OsString;
use std::process::ExitCode;

use crate::Options;

/// Runs a replica until a signal stops it. The first of `args` is the name of the binary.
pub fn main(args: Vec<OsString>) -> ExitCode {
    // The data directory contains messages and password hashes, so only its owner may read new
    // files.
    rustix::process::umask(rustix::fs::Mode::RWXG | rustix::fs::Mode::RWXO);
    ops::process::run(args, async |options: Options, shutdown| {
        #[cfg(feature = "failpoints")]
        {
            tracing::info!("this is the quick build; use the release build in production");
            crate::failpoints::set_from_environment()?;
        }
        let listener = ops::net::bind(&options.listen, "CHATTERBOX_REPLICA_LISTEN").await?;
        if options.tls.as_os_str().is_empty() && !options.allow_plaintext {
            ops::net::require_loopback(&listener, "CHATTERBOX_REPLICA_ALLOW_PLAINTEXT")?;
        }
        tracing::info!(address = options.listen, "listening");
        // Spawned, because on the main thread each timer would wake first a worker and then the main thread.
        Ok(tokio::spawn(crate::run(options, listener, shutdown)).await??)
    })
}
