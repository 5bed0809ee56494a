//! Reads and writes the Secrets of a pod's namespace, with the pod's service account.

use std::fs;
use std::net::Ipv6Addr;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, anyhow, bail};
use reqwest::{Certificate, Client, RequestBuilder, StatusCode};
use serde_json::Value;

/// Where Kubernetes mounts the token, the authority of its API and the name of the namespace.
const SERVICE_ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// How long a request is repeated. A network policy can take seconds to admit a new pod.
const RETRY_FOR: Duration = Duration::from_secs(60);
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// A policy drops packets silently, so an attempt must end long before [`RETRY_FOR`].
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);

/// The outcome of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Written {
    Stored,
    /// Another client has created, changed or deleted the Secret after it was read.
    Conflict,
}

pub(super) struct Api {
    client: Client,
    /// The URL of the namespace's Secrets.
    url: String,
    namespace: String,
    token: String,
}

impl Api {
    pub(super) fn of_this_pod() -> anyhow::Result<Self> {
        let variable = |name: &str| {
            std::env::var(name).with_context(|| {
                format!(
                    "cannot read {name}: run this command in a pod, or use `chatterbox ca ensure`"
                )
            })
        };
        let file = |name: &str| {
            let path = Path::new(SERVICE_ACCOUNT).join(name);
            fs::read_to_string(&path).with_context(|| {
                format!(
                    "cannot read {}: the pod needs automountServiceAccountToken: true",
                    path.display()
                )
            })
        };
        let host = variable("KUBERNETES_SERVICE_HOST")?;
        let port = variable("KUBERNETES_SERVICE_PORT")?;
        let namespace = file("namespace")?.trim().to_owned();
        let mut client = Client::builder()
            .no_proxy()
            .tls_built_in_root_certs(false)
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(REQUEST_TIMEOUT);
        let authorities = Certificate::from_pem_bundle(file("ca.crt")?.as_bytes());
        for authority in
            authorities.context("cannot read the CA certificate of the Kubernetes API")?
        {
            client = client.add_root_certificate(authority);
        }
        Ok(Self {
            client: client
                .build()
                .context("cannot prepare the Kubernetes client")?,
            url: secrets_url(&host, &port, &namespace),
            namespace,
            token: file("token")?.trim().to_owned(),
        })
    }

    /// `None`: the Secret does not exist.
    pub(super) async fn get(&self, name: &str) -> anyhow::Result<Option<Value>> {
        let url = format!("{}/{name}", self.url);
        let (status, body) = self.send(|| self.client.get(&url)).await?;
        match status {
            StatusCode::OK => {
                let secret = serde_json::from_str(&body);
                secret.with_context(|| format!("cannot read the Secret {name}"))
            }
            StatusCode::NOT_FOUND => Ok(None),
            _ => Err(refusal("get", name, &self.namespace, status, &body)),
        }
    }

    /// Updates a Secret that has a `resourceVersion`, provided that it is still the latest, and
    /// creates one that has none.
    pub(super) async fn write(&self, name: &str, secret: &Value) -> anyhow::Result<Written> {
        let exists = secret["metadata"]["resourceVersion"].is_string();
        let request = || match exists {
            true => self.client.put(format!("{}/{name}", self.url)).json(secret),
            false => self.client.post(&self.url).json(secret),
        };
        let (status, body) = self.send(request).await?;
        match status {
            StatusCode::OK | StatusCode::CREATED => Ok(Written::Stored),
            StatusCode::CONFLICT => Ok(Written::Conflict),
            StatusCode::NOT_FOUND if exists => Ok(Written::Conflict),
            _ => {
                let verb = if exists { "update" } else { "create" };
                Err(refusal(verb, name, &self.namespace, status, &body))
            }
        }
    }

    /// Repeats a request while the API does not answer. That is safe for a write too: if only its
    /// response was lost, the repetition is a conflict.
    async fn send(
        &self,
        request: impl Fn() -> RequestBuilder,
    ) -> anyhow::Result<(StatusCode, String)> {
        let deadline = Instant::now() + RETRY_FOR;
        loop {
            let failure = match Box::pin(exchange(request().bearer_auth(&self.token))).await {
                Ok((status, _))
                    if status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS =>
                {
                    status.to_string()
                }
                Ok(response) => return Ok(response),
                Err(error) => ops::errors::chain(&error),
            };
            if Instant::now() >= deadline {
                bail!(
                    "the Kubernetes API has not responded for {} s ({failure}): check that the \
                     network policies let this pod reach it",
                    RETRY_FOR.as_secs()
                );
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }
}

async fn exchange(request: RequestBuilder) -> reqwest::Result<(StatusCode, String)> {
    let response = request.send().await?;
    let status = response.status();
    Ok((status, response.text().await?))
}

fn secrets_url(host: &str, port: &str, namespace: &str) -> String {
    let host = match host.parse::<Ipv6Addr>() {
        Ok(address) => format!("[{address}]"),
        Err(_) => host.to_owned(),
    };
    format!("https://{host}:{port}/api/v1/namespaces/{namespace}/secrets")
}

fn refusal(
    verb: &str,
    name: &str,
    namespace: &str,
    status: StatusCode,
    body: &str,
) -> anyhow::Error {
    let body: Value = serde_json::from_str(body).unwrap_or_default();
    let reason = body["message"].as_str().unwrap_or("no reason given");
    let remedy = match status {
        StatusCode::FORBIDDEN => {
            format!(": the pod's service account needs a Role that grants `{verb}` on secrets")
        }
        _ => String::new(),
    };
    anyhow!(
        "cannot {verb} the Secret {name} in the namespace {namespace} ({status}: {reason}){remedy}"
    )
}

#[cfg(test)]
mod tests {
    use super::{StatusCode, refusal, secrets_url};

    #[test]
    fn brackets_an_ipv6_address() {
        let path = "443/api/v1/namespaces/chat/secrets";
        for (host, expected) in [("fd00::1", "[fd00::1]"), ("10.96.0.1", "10.96.0.1")] {
            let url = secrets_url(host, "443", "chat");
            assert_eq!(url, format!("https://{expected}:{path}"));
        }
    }

    #[test]
    fn names_the_missing_right() {
        let body = r#"{"message": "denied"}"#;
        let text = |status| refusal("update", "replica-tls", "chat", status, body).to_string();
        assert!(text(StatusCode::FORBIDDEN).contains("grants `update` on secrets"));
        assert!(text(StatusCode::BAD_REQUEST).ends_with("denied)"));
    }
}
