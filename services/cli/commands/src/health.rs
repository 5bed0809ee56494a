//! `chatterbox health`: a health probe for containers without a shell.

use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, bail};
use clap::Args;
use cluster_client::terminal::Output;
use cluster_client::{http, remote};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

const TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug, Args)]
pub(crate) struct HealthArgs {
    /// URL to check. An http://… or https://… URL must return a 2xx status; its certificate is not
    /// verified. grpc://host:port and grpc://host:port/SERVICE must report SERVING.
    pub(crate) url: String,
    /// Only check that the process responds. Needs no certificate. Use this for liveness probes.
    #[arg(long)]
    pub(crate) alive: bool,
}

pub(crate) async fn run(args: &HealthArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let url = &args.url;
    let request = async {
        match args.alive {
            true => alive(url).await,
            false => probe(url).await,
        }
    };
    let probe = tokio::time::timeout(TIMEOUT, request).await;
    let probe = probe.unwrap_or_else(|_| Err(anyhow::anyhow!("no response within {TIMEOUT:?}")));
    match probe {
        Ok(result) => {
            output.line(&result)?;
            Ok(ExitCode::SUCCESS)
        }
        Err(error) => {
            Output::stderr_line(&format!("unhealthy: {error:#}"));
            Ok(ExitCode::FAILURE)
        }
    }
}

async fn probe(url: &str) -> anyhow::Result<String> {
    match url.split_once("://") {
        Some(("http" | "https", _)) => web(url).await,
        Some(("grpc", address)) => grpc(address).await,
        _ => bail!("`{url}` must begin with http://, https:// or grpc://"),
    }
}

/// Succeeds with any response.
async fn alive(url: &str) -> anyhow::Result<String> {
    let target = remote::host_and_port(url);
    let (address, _) = target.split_once('/').unwrap_or((target, ""));
    let response = tls::check_alive(address).await;
    response.with_context(|| format!("no response from {address}"))?;
    Ok("alive".to_owned())
}

async fn web(url: &str) -> anyhow::Result<String> {
    let describe = |error: reqwest::Error| {
        let error = error.without_url();
        anyhow::anyhow!("{}", ops::errors::chain(&error))
    };
    let request = http::probe(url).build().map_err(describe)?.get(url).send();
    let answer = request.await.map_err(describe)?;
    let status = answer.status();
    let body = answer.text().await.unwrap_or_default();
    if !status.is_success() {
        bail!("{status} {}", body.trim());
    }
    Ok(format!("healthy: {status}"))
}

/// `target` is `host:port`, or `host:port/SERVICE` for a single health service.
async fn grpc(target: &str) -> anyhow::Result<String> {
    let (address, service) = target.split_once('/').unwrap_or((target, ""));
    let mut client = HealthClient::new(remote::channel(address).await?);
    let request = HealthCheckRequest {
        service: service.to_owned(),
    };
    let answer = client
        .check(request)
        .await
        .map_err(remote::describe)?
        .into_inner();
    let status = ServingStatus::try_from(answer.status).context("unknown health status")?;
    if status != ServingStatus::Serving {
        bail!("{}", status.as_str_name());
    }
    Ok("healthy: SERVING".to_owned())
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use std::time::Duration;

    use tls::authority::Authority;
    use tls::{Identity, Mutual, Role};

    use super::{alive, probe};

    async fn server(answer: &'static str) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!(
            "http://{}/health/ready",
            listener.local_addr().expect("bound")
        );
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let _ = stream.read(&mut [0; 1024]).await;
                let _ = stream.write_all(answer.as_bytes()).await;
            }
        });
        url
    }

    #[tokio::test]
    async fn reports_why_http_is_unhealthy() {
        let healthy = server("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok").await;
        assert!(probe(&healthy).await.is_ok());
        let unhealthy = server("HTTP/1.1 503 X\r\ncontent-length: 9\r\n\r\nno leader").await;
        let error = probe(&unhealthy).await.expect_err("unhealthy").to_string();
        assert!(
            error.contains("503") && error.contains("no leader"),
            "{error}"
        );
    }

    #[tokio::test]
    async fn expects_grpc_serving() {
        let (health, service) = tonic_health::server::health_reporter();
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!("grpc://{}", listener.local_addr().expect("bound"));
        let incoming = tonic::transport::server::TcpIncoming::from(listener);
        let server = tonic::transport::Server::builder().add_service(service);
        tokio::spawn(server.serve_with_incoming(incoming));
        assert!(probe(&url).await.is_ok());
        health
            .set_service_status("", tonic_health::ServingStatus::NotServing)
            .await;
        let error = probe(&url).await.expect_err("unhealthy").to_string();
        assert!(error.contains("NOT_SERVING"), "{error}");
        assert!(probe("grpc://127.0.0.1:1").await.is_err());
        assert!(probe("nonsense").await.is_err());
    }

    /// An expired certificate does not make a service look dead, but a process that hangs does.
    #[tokio::test]
    async fn is_alive_with_an_expired_certificate() {
        let directory = tempfile::tempdir().expect("directory");
        let authority = Authority::open_or_create(&directory.path().join("ca"), "test");
        let replica = Identity::new("test", Role::Replica).expect("a name");
        let (validity, into) = (Duration::from_secs(2), directory.path().join("replica"));
        let issued = authority.expect("made").issue(&replica, validity, &into);
        issued.expect("issued");
        let tls = Mutual::load(&into, &[Role::Replica]).expect("good");
        let (_, service) = tonic_health::server::health_reporter();
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!("grpc://{}", listener.local_addr().expect("bound"));
        let server = tonic::transport::Server::builder().add_service(service);
        tokio::spawn(server.serve_with_incoming(tls.incoming(listener)));
        alive(&url).await.expect("with a good certificate");
        // Waits for the expiry, which only real time brings.
        tokio::time::sleep(validity + Duration::from_secs(1)).await;
        Mutual::load(&into, &[Role::Replica]).expect_err("expired");
        alive(&url).await.expect("after its expiry");

        let (_, service) = tonic_health::server::health_reporter();
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!("grpc://{}/SERVICE", listener.local_addr().expect("bound"));
        let incoming = tonic::transport::server::TcpIncoming::from(listener);
        let server = tonic::transport::Server::builder().add_service(service);
        tokio::spawn(server.serve_with_incoming(incoming));
        alive(&url).await.expect("in plain text");

        // The kernel accepts the connection, but the process never responds.
        let hangs = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!("grpc://{}", hangs.local_addr().expect("bound"));
        let request = tokio::time::timeout(Duration::from_secs(1), alive(&url));
        assert!(request.await.is_err(), "no response");
    }
}
