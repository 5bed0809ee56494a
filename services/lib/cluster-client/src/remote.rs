//! gRPC clients with timeouts for interactive use.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

use crate::local::plan::certificates;
use crate::local::server_file::Local;
use crate::local::{ca, roster};
use anyhow::{Context, ensure};
use proto::v1::admin_client::AdminClient;
use proto::v1::membership_client::MembershipClient;
use proto::v1::{
    BackupStatus, GetBackupStatusRequest, GetServersRequest, GetServersResponse, GetStatusRequest,
    GetStatusResponse,
};
use tls::{Mutual, Role};
use tonic::transport::{Channel, Endpoint};

/// For a call to a nearby service. A status request may wait briefly for the replica's disk.
const CALL_TIMEOUT: Duration = Duration::from_millis(1500);
/// The TCP and TLS handshakes take two round trips, each of which may last a second on a busy, distant link.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(2500);
/// A connection is probed when it has received nothing for this time, so that long transfers need no
/// timeout of their own.
const KEEP_ALIVE: Duration = Duration::from_secs(10);
/// The probe of an upload waits behind its content.
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(45);

/// Limit for one message of the log stream. An entry has at most 256 KiB of commands and some overhead.
pub const LOG_MESSAGE_BYTES_MAX: usize = 1024 * 1024;

/// Certificate of this process; unset: plain text.
static TLS: OnceLock<Mutual> = OnceLock::new();
/// The directory from `--tls`.
static CONFIGURED: OnceLock<PathBuf> = OnceLock::new();

/// Remembers `--tls` without enabling it, because a test restore first talks to a plain text cluster.
pub fn configure_certificate(directory: PathBuf) {
    let _ = CONFIGURED.set(directory);
}

/// Enables TLS if `--tls` was given.
pub fn use_configured_certificate() -> anyhow::Result<()> {
    CONFIGURED
        .get()
        .map_or(Ok(()), |directory| use_certificate(directory))
}

/// Enables TLS with the operator's certificate of the local cluster in `data`.
pub fn use_operator_certificate(data: &Path) -> anyhow::Result<()> {
    if let Ok(Some(local)) = Local::load(data)
        && roster::is_shared(&local.roster)
    {
        tls::set_own_host(&local.server().host);
    }
    use_certificate(&ca::role_directory(&certificates(data), Role::Operator))
}

/// Enables TLS with the certificate in `directory`. Any role is accepted, because a container only
/// has the certificate of its service. Later calls have no effect.
pub fn use_certificate(directory: &Path) -> anyhow::Result<()> {
    if TLS.get().is_none() {
        let operator = directory.join(Role::Operator.name());
        let has_file = |directory: &Path| directory.join(tls::CERTIFICATE_FILE).exists();
        ensure!(
            has_file(directory) || !has_file(&operator),
            "{} has one certificate directory for each role: use `--tls {}`",
            directory.display(),
            operator.display()
        );
        let _ = TLS.set(Mutual::load(directory, &Role::ALL)?);
    }
    Ok(())
}

pub(crate) fn mutual() -> Mutual {
    TLS.get().cloned().unwrap_or_default()
}

pub(crate) fn has_certificate() -> bool {
    TLS.get().is_some()
}

/// Days until the certificate of this process or its authority expires.
pub(crate) fn certificate_days_left() -> Option<i64> {
    let days = TLS.get()?.days_left();
    days.into_iter().map(|(_, days)| days).min()
}

/// Removes the scheme from an address, leaving `host:port`.
pub fn host_and_port(address: &str) -> &str {
    let address = address.split_once("://").map_or(address, |(_, rest)| rest);
    address.trim_end_matches('/')
}

/// Validates the URL of a gateway and removes a trailing slash.
pub fn gateway(url: &str) -> anyhow::Result<String> {
    let url = url.trim_end_matches('/');
    ensure!(
        url.starts_with("http://") || url.starts_with("https://"),
        "`{url}` must begin with http:// or https://"
    );
    Ok(url.to_owned())
}

pub async fn channel(address: &str) -> anyhow::Result<Channel> {
    connect(address, &endpoint(address)?).await
}

/// Connects to a replica at the first call, so it may be down until then.
pub fn lazy_channel(address: &str) -> anyhow::Result<Channel> {
    Ok(mutual().connect_lazy(&endpoint(address)?, &[Role::Replica]))
}

/// A new connection, and the timeout for one call on it, which grows with the time that connecting took.
async fn channel_for_call(address: &str) -> anyhow::Result<(Channel, Duration)> {
    let began = std::time::Instant::now();
    let channel = channel(address).await?;
    Ok((channel, CALL_TIMEOUT + 2 * began.elapsed()))
}

pub fn endpoint(address: &str) -> anyhow::Result<Endpoint> {
    let address = host_and_port(address);
    Ok(Endpoint::from_shared(format!("http://{address}"))
        .with_context(|| format!("`{address}` must be host:port"))?
        .connect_timeout(CONNECT_TIMEOUT)
        .http2_keep_alive_interval(KEEP_ALIVE)
        .keep_alive_timeout(KEEP_ALIVE_TIMEOUT))
}

pub async fn connect(address: &str, endpoint: &Endpoint) -> anyhow::Result<Channel> {
    let address = host_and_port(address);
    let connected = tokio::time::timeout(CONNECT_TIMEOUT * 2, open(endpoint)).await;
    connected
        .with_context(|| format!("{address} does not respond"))?
        .map_err(|error| anyhow::anyhow!("{address} does not respond: {}", innermost_cause(&error)))
}

async fn open(endpoint: &Endpoint) -> Result<Channel, tonic::transport::Error> {
    match TLS.get() {
        Some(tls) => {
            let services = &[Role::Replica, Role::Membership];
            tls.connect(endpoint, services).await
        }
        None => endpoint.connect().await,
    }
}

/// The innermost cause. Of five layers, operators need only "connection refused".
pub fn innermost_cause(error: &dyn std::error::Error) -> String {
    let mut innermost = error;
    while let Some(next) = innermost.source() {
        innermost = next;
    }
    innermost.to_string()
}

/// Requests the status of a replica.
pub async fn status(address: &str) -> anyhow::Result<GetStatusResponse> {
    status_with(address, GetStatusRequest::default()).await
}

pub(crate) async fn status_with(
    address: &str,
    request: GetStatusRequest,
) -> anyhow::Result<GetStatusResponse> {
    let (channel, limit) = channel_for_call(address).await?;
    let mut client = AdminClient::new(channel);
    let answer = tokio::time::timeout(limit, client.get_status(request)).await;
    let answer = answer.with_context(|| format!("{} does not respond", host_and_port(address)))?;
    Ok(answer.map_err(describe)?.into_inner())
}

/// Requests the recorded backups and the archive's lag from a replica.
pub async fn backup_status(address: &str) -> anyhow::Result<BackupStatus> {
    let (channel, limit) = channel_for_call(address).await?;
    let mut client = AdminClient::new(channel);
    let request = client.get_backup_status(GetBackupStatusRequest {});
    let answer = tokio::time::timeout(limit, request).await;
    let answer = answer.with_context(|| format!("{} does not respond", host_and_port(address)))?;
    Ok(answer.map_err(describe)?.into_inner())
}

/// Requests the nodes and gateways that membership knows.
pub async fn servers(address: &str) -> anyhow::Result<GetServersResponse> {
    let (channel, limit) = channel_for_call(address).await?;
    let mut client = MembershipClient::new(channel);
    let answer = tokio::time::timeout(limit, client.get_servers(GetServersRequest {})).await;
    let answer = answer.with_context(|| format!("{} does not respond", host_and_port(address)))?;
    Ok(answer.map_err(describe)?.into_inner())
}

/// Formats a gRPC status for operators.
pub fn describe(status: tonic::Status) -> anyhow::Error {
    match status.message() {
        "" => anyhow::anyhow!("{:?}", status.code()),
        message => anyhow::anyhow!("{message} ({:?})", status.code()),
    }
}

#[cfg(test)]
mod tests {
    use super::{host_and_port, use_certificate};

    #[test]
    fn suggests_the_operator_directory() {
        let certs = tempfile::tempdir().expect("a directory");
        let operator = certs.path().join("operator");
        std::fs::create_dir(&operator).expect("create");
        std::fs::write(operator.join("tls.crt"), "").expect("write");
        let error = use_certificate(certs.path()).expect_err("no certificate");
        let remedy = format!("`--tls {}`", operator.display());
        assert!(error.to_string().ends_with(&remedy), "{error}");
    }

    #[test]
    fn removes_the_scheme() {
        for address in ["h:1", "http://h:1", "grpc://h:1/", "http://h:1/"] {
            assert_eq!(host_and_port(address), "h:1");
        }
    }
}
