//! The entry point of the membership process.

use std::ffi::OsString;
use std::process::ExitCode;

use anyhow::Context;
use ops::shutdown::Token;

use crate::bootstrap::executor::Executor;
use crate::config::Options;
use crate::reconfigure::Reconfigurer;
use crate::service::Service;
use crate::store::Store;
use crate::{metrics, rpc};

/// Runs the service until a signal stops it. The first of `args` is the name of the binary.
pub fn main(args: Vec<OsString>) -> ExitCode {
    ops::process::run(args, async |options: Options, shutdown| {
        Ok(run(options, shutdown).await?)
    })
}

async fn run(options: Options, shutdown: Token) -> anyhow::Result<()> {
    let tls =
        tls::Mutual::start(&options.tls, tls::Role::Membership).context("invalid `tls` setting")?;
    options.require_cluster(&tls)?;
    // Bind the port first, because that also keeps a second process away from the same files.
    let listener = ops::net::bind(&options.listen, "CHATTERBOX_MEMBERSHIP_LISTEN").await?;
    if options.tls.as_os_str().is_empty() && !options.allow_plaintext {
        ops::net::require_loopback(&listener, "CHATTERBOX_MEMBERSHIP_ALLOW_PLAINTEXT")?;
    }
    let store = Store::open(&options.data)?;
    let stored = store.load(&options.cluster)?;
    let service = Service::new(&options, stored);
    service.restore_drained(store.load_drained()?);
    tracing::info!(listen = options.listen, "membership is up");
    let executor = tokio::spawn(
        Executor::new(service.clone(), store.clone(), tls.clone()).run(shutdown.clone()),
    );
    let failure_detection = tokio::spawn({
        let (service, shutdown) = (service.clone(), shutdown.clone());
        async move { service.detect_failures(shutdown).await }
    });
    let (mut registry, refresh) = metrics::registry(service.clone());
    let certificates = tls.clone();
    ops::metrics::certificates(&mut registry, move || certificates.days_left());
    let (listen, setting) = (&options.metrics, "CHATTERBOX_MEMBERSHIP_METRICS");
    ops::metrics::serve(listen, setting, registry, refresh, shutdown.clone()).await?;
    let reconfigurer =
        tokio::spawn(Reconfigurer::new(service.clone(), tls.clone()).run(shutdown.clone()));
    let served = rpc::serve(service, store, tls, listener, shutdown.clone()).await;
    shutdown.cancel();
    executor.await.context("the bootstrap task")?;
    failure_detection
        .await
        .context("the failure detection task")?;
    reconfigurer.await.context("the task that changes voters")?;
    served?;
    Ok(())
}
