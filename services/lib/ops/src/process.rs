//! The frame of every service's process: settings, telemetry, runtime, signals and exit code.

use std::error::Error;
use std::ffi::OsString;
use std::io::Write as _;
use std::process::ExitCode;

pub use allocator::unmap_large_blocks;
use tokio::runtime::{Builder, Runtime};

use crate::config::{self, Loaded, Settings};
use crate::shutdown::{self, Token};
use crate::{errors, telemetry};

/// Runs a service until a signal stops it, and logs why it ended otherwise. `args` begin with the
/// name of the program. `serve` gets the token that the signal cancels.
///
/// Exits with 2 if the settings are invalid, before anything is started.
pub fn run<T, S>(args: impl IntoIterator<Item = OsString>, serve: S) -> ExitCode
where
    T: Settings,
    S: AsyncFnOnce(T, Token) -> Result<(), Box<dyn Error>>,
{
    let config = config::load_or_exit::<T>(args);
    if let Err(error) = allocator::start() {
        print_error(&format!("start the thread that returns memory: {error}"));
        return ExitCode::FAILURE;
    }
    let ended = runtime(config.settings().worker_threads()).and_then(|runtime| {
        let ended = runtime.block_on(serve_with_telemetry(config, serve));
        shutdown::close_runtime(runtime);
        ended
    });
    match ended {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::FAILURE,
    }
}

fn runtime(threads: Option<usize>) -> Result<Runtime, Box<dyn Error>> {
    let mut builder = Builder::new_multi_thread();
    if let Some(threads) = threads {
        builder.worker_threads(threads);
    }
    builder.enable_all().build().map_err(|error| {
        print_error(&format!("start the runtime: {error}"));
        error.into()
    })
}

async fn serve_with_telemetry<T, S>(config: Loaded<T>, serve: S) -> Result<(), Box<dyn Error>>
where
    T: Settings,
    S: AsyncFnOnce(T, Token) -> Result<(), Box<dyn Error>>,
{
    let _telemetry = telemetry::start(T::PROGRAM).inspect_err(|error| {
        print_error(&format!("{}: {}", T::PROGRAM, errors::chain(error)));
    })?;
    config.log();
    let ended = async {
        let shutdown = shutdown::on_signals()?;
        serve(config.into_settings(), shutdown).await
    }
    .await;
    match &ended {
        Ok(()) => tracing::info!("stopped"),
        Err(error) => {
            let error = errors::chain(error.as_ref());
            tracing::error!(error, "the {} cannot run", T::PROGRAM);
        }
    }
    ended
}

/// For errors before there is a log.
fn print_error(text: &str) {
    // Ignored: a closed stderr cannot be reported anywhere.
    let _ = writeln!(std::io::stderr(), "{text}");
}
