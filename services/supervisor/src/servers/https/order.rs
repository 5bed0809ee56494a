//! Orders one certificate from the ACME server.

use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use axum::body::{Body, to_bytes};
use axum::http::header::CONTENT_TYPE;
use axum::http::{Request, Response, StatusCode};
use bytes::Bytes;
use cluster_client::local::kind::Kind;
use cluster_client::local::{roster, server_file};
use instant_acme::{
    Account, AuthorizationStatus, BodyWrapper, BytesResponse, CertificateIdentifier, ChallengeType,
    Error, HttpClient, Identifier, LetsEncrypt, NewAccount, NewOrder, Order, OrderStatus,
    RetryPolicy,
};
use proto::v1::{PublicCertificate, Roster, SharedSettings};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::diagnosis;
use crate::servers::limits::{
    ACME_ACCOUNT_AGE_MIN, ACME_ORDER_TIMEOUT, ACME_POLL_RETRIES, ACME_REQUEST_TIMEOUT,
    CALL_TIMEOUT, MESSAGE_BYTES_MAX,
};
use crate::servers::shared::Shared;

/// A reason goes into the roster, and may quote the CA.
const REASON_CHARS_MAX: usize = 1000;
const POLLING: RetryPolicy = RetryPolicy::new()
    .backoff(1.5)
    .timeout(Duration::from_mins(1));

#[derive(Debug)]
pub(super) struct Failure {
    pub(super) reason: String,
    /// How long the CA has asked us to wait.
    pub(super) retry_after: Option<Duration>,
}

pub(super) async fn run(
    shared: &Shared,
    settings: &SharedSettings,
) -> Result<PublicCertificate, Failure> {
    let retry_after = Arc::default();
    let ordered = timeout(ACME_ORDER_TIMEOUT, order(shared, settings, &retry_after)).await;
    let ordered = ordered.unwrap_or_else(|_| Err(anyhow::anyhow!("the CA did not finish in time")));
    ordered.map_err(|error| {
        let reason = ops::errors::chain(&*error);
        let printable = reason.chars().filter(|c| !c.is_control());
        Failure {
            reason: printable.take(REASON_CHARS_MAX).collect(),
            retry_after: *retry_after.lock().unwrap_or_else(PoisonError::into_inner),
        }
    })
}

/// This server's account at the CA, and the file that stores it.
pub(super) async fn connect(
    shared: &Shared,
    settings: &SharedSettings,
    retry_after: &Arc<Mutex<Option<Duration>>>,
) -> anyhow::Result<(Account, PathBuf)> {
    let directory = match settings.acme_directory.as_str() {
        "" => LetsEncrypt::Production.url(),
        other => other,
    };
    let name = roster::sha256(format!("{directory} {}", settings.acme_email).as_bytes());
    let name = format!(
        "acme-{}.json",
        roster::hex(name.get(..8).unwrap_or_default())
    );
    let file = server_file::directory(&shared.data).join(name);
    let proxy = shared.local().look_up(Kind::Gateway, "outgoing_proxy");
    let client = Client::new(directory, &settings.acme_ca, proxy, Arc::clone(retry_after))?;
    let account = account(&file, client, directory, &settings.acme_email).await;
    Ok((
        account.with_context(|| format!("cannot use the CA at {directory}"))?,
        file,
    ))
}

/// How ACME names the current certificate.
pub(super) fn identifier(roster: &Roster) -> Option<CertificateIdentifier<'static>> {
    let certificate = tls::first_certificate(&roster::certificate(roster)?.chain)?;
    Some(
        CertificateIdentifier::try_from(&certificate)
            .ok()?
            .into_owned(),
    )
}

async fn order(
    shared: &Shared,
    settings: &SharedSettings,
    retry_after: &Arc<Mutex<Option<Duration>>>,
) -> anyhow::Result<PublicCertificate> {
    let (account, file) = connect(shared, settings, retry_after).await?;
    let identifiers = [Identifier::Dns(settings.domain.clone())];
    // A replacement is exempt from rate limits. The CA may not support that, or the certificate may belong to another
    // server's account.
    let mut replacing = None;
    if let Some(old) = identifier(&shared.local().roster) {
        replacing = account
            .new_order(&NewOrder::new(&identifiers).replaces(old))
            .await
            .ok();
    }
    let order = match replacing {
        Some(order) => Ok(order),
        None => account.new_order(&NewOrder::new(&identifiers)).await,
    };
    if order
        .as_ref()
        .is_err_and(|error| is_account_lost(error, &file))
    {
        // The next attempt creates another one.
        let _ = std::fs::remove_file(&file);
    }
    let mut order = order.context("the CA did not accept the order")?;
    validate(shared, &mut order, &settings.domain).await?;
    let finish = async {
        let key = order.finalize().await?;
        let mut retries = 0;
        loop {
            match order.poll_certificate(&POLLING).await {
                Ok(chain) => return Ok::<_, Error>((key, chain)),
                Err(error) => pause_or_fail(error, &mut retries).await?,
            }
        }
    };
    let (key, chain) = finish
        .await
        .context("the CA did not issue the certificate")?;
    ensure!(
        chain.len() <= MESSAGE_BYTES_MAX / 8 && tls::validity(&chain).is_some(),
        "the CA sent an invalid certificate"
    );
    Ok(PublicCertificate {
        version: 0,
        domain: settings.domain.clone(),
        chain,
        key,
    })
}

/// The last part of an ACME error's type, such as `rateLimited`. Empty if the CA did not answer.
fn kind(error: &Error) -> &str {
    let Error::Api(problem) = error else {
        return "";
    };
    let kind = problem.r#type.as_deref().unwrap_or_default();
    kind.rsplit(':').next().unwrap_or_default()
}

fn is_account_lost(error: &Error, file: &Path) -> bool {
    let created = file.metadata().and_then(|file| file.modified()).ok();
    let age = created.and_then(|created| created.elapsed().ok());
    match kind(error) {
        "accountDoesNotExist" | "unauthorized" => true,
        // Some CAs answer this if they have lost the account, but an outage looks the same.
        "serverInternal" => age.is_none_or(|age| age > ACME_ACCOUNT_AGE_MIN),
        _ => false,
    }
}

/// Waits before an order is polled again, or returns the error. Giving up may waste a certificate that the
/// CA has issued, and counts against its rate limit.
async fn pause_or_fail(error: Error, retries: &mut u32) -> Result<(), Error> {
    match error {
        // The CA has asked for a wait that is longer than `POLLING` allows.
        Error::Timeout(Some(until)) => sleep_until(until.into()).await,
        _ if ["", "serverInternal"].contains(&kind(&error)) && *retries < ACME_POLL_RETRIES => {
            *retries += 1;
            sleep(Duration::from_secs(u64::from(*retries))).await;
        }
        _ => return Err(error),
    }
    Ok(())
}

/// Each server has its own account, so that a stolen server reveals no other server's key.
async fn account(
    file: &Path,
    client: Client,
    directory: &str,
    email: &str,
) -> anyhow::Result<Account> {
    let builder = Account::builder_with_http(Box::new(client));
    if let Ok(credentials) = serde_json::from_slice(&std::fs::read(file).unwrap_or_default()) {
        return Ok(builder.from_credentials(credentials).await?);
    }
    let contact = format!("mailto:{email}");
    let new = NewAccount {
        contact: if email.is_empty() { &[] } else { &[&contact] },
        terms_of_service_agreed: true,
        only_return_existing: false,
    };
    let (account, credentials) = builder.create(&new, directory.to_owned(), None).await?;
    tls::replace(file, serde_json::to_vec(&credentials)?, 0o600)
        .with_context(|| format!("cannot write {}", file.display()))?;
    Ok(account)
}

/// Proves to the CA that the domain leads to this cluster.
async fn validate(shared: &Shared, order: &mut Order, domain: &str) -> anyhow::Result<()> {
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization?;
        if authorization.status == AuthorizationStatus::Pending {
            let challenge = authorization.challenge(ChallengeType::Http01);
            let mut challenge = challenge.context("the CA offers no HTTP-01 challenge")?;
            publish(
                shared,
                &challenge.token,
                challenge.key_authorization().as_str(),
            )
            .await;
            // Some CAs validate at once, and return the failure here.
            if let Err(error) = challenge.set_ready().await {
                return Err(explain(shared, domain, error).await);
            }
        }
    }
    let mut retries = 0;
    let mut error = loop {
        match order.poll_ready(&POLLING).await {
            Ok(OrderStatus::Ready) => return Ok(()),
            Ok(_) => break Error::Str("the order is invalid"),
            Err(error) => match pause_or_fail(error, &mut retries).await {
                Ok(()) => {}
                Err(error) => break error,
            },
        }
    };
    let mut authorizations = order.authorizations();
    if let Some(Ok(mut authorization)) = authorizations.next().await
        && let Ok(state) = authorization.refresh().await
        && let Some(problem) = state.challenges.iter().find_map(|one| one.error.as_ref())
    {
        error = Error::Api(problem.clone());
    }
    Err(explain(shared, domain, error).await)
}

async fn explain(shared: &Shared, domain: &str, error: Error) -> anyhow::Error {
    let other_causes = ["serverInternal", "rateLimited", "badNonce", "caa"];
    match &error {
        Error::Api(problem) if !other_causes.contains(&kind(&error)) => {
            let finding = diagnosis::run(shared, domain).await;
            let detail = problem.detail.as_deref().unwrap_or_else(|| kind(&error));
            anyhow::anyhow!("{finding}. The CA says: {detail}")
        }
        _ => anyhow::Error::new(error).context("the CA did not validate the domain"),
    }
}

/// Puts the challenge into the roster, and waits until the other live servers have it, because the CA may
/// ask any of them.
async fn publish(shared: &Shared, token: &str, key_authorization: &str) {
    shared.update(|local| {
        let order = local.roster.order.get_or_insert_default();
        order.version += 1;
        token.clone_into(&mut order.challenge_token);
        key_authorization.clone_into(&mut order.key_authorization);
    });
    let deadline = Instant::now() + CALL_TIMEOUT;
    while Instant::now() < deadline {
        let local = shared.local();
        let digest = roster::digest(&local.roster);
        let has_it = |id: &String| {
            let observed = shared.observed();
            *id == local.own
                || observed
                    .peers
                    .get(id)
                    .is_some_and(|one| one.digest == digest)
        };
        if shared.live_servers().iter().all(|one| has_it(&one.id)) {
            return;
        }
        sleep(Duration::from_millis(50)).await;
    }
}

/// Our HTTP client for `instant-acme`, which honours `outgoing_proxy` and `https_proxy`, and notes rate limits.
#[derive(Clone)]
struct Client {
    http: reqwest::Client,
    retry_after: Arc<Mutex<Option<Duration>>>,
}

impl Client {
    fn new(
        directory: &str,
        extra_roots: &str,
        proxy: Option<String>,
        retry_after: Arc<Mutex<Option<Duration>>>,
    ) -> anyhow::Result<Self> {
        let mut http = cluster_client::http::client(directory)
            .https_only(true)
            .timeout(ACME_REQUEST_TIMEOUT);
        // A private CA is usually inside the network.
        if let Some(proxy) = proxy.filter(|_| extra_roots.is_empty()) {
            http = http.proxy(reqwest::Proxy::all(proxy)?);
        }
        for root in reqwest::Certificate::from_pem_bundle(extra_roots.as_bytes())? {
            http = http.add_root_certificate(root);
        }
        let http = http.build()?;
        Ok(Self { http, retry_after })
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> anyhow::Result<BytesResponse> {
        let (head, body) = request.into_parts();
        let body = to_bytes(Body::new(body), MESSAGE_BYTES_MAX).await?;
        let request = reqwest::Request::try_from(Request::from_parts(head, body))?;
        let response = self.http.execute(request).await?;
        let status = response.status();
        if status == StatusCode::TOO_MANY_REQUESTS || status.is_server_error() {
            let wait = ops::retry_after::read(response.headers());
            *self
                .retry_after
                .lock()
                .unwrap_or_else(PoisonError::into_inner) = wait;
        }
        // The body of an outage is often a proxy's HTML page.
        let media_type = response.headers().get(CONTENT_TYPE);
        let is_problem =
            media_type.is_some_and(|one| one.as_bytes().starts_with(b"application/problem+json"));
        ensure!(
            is_problem || !status.is_server_error(),
            "it responds with {status}"
        );
        Ok(Response::from(response).into())
    }
}

impl HttpClient for Client {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let sent = self.clone().send(request);
        let with_causes = |error: anyhow::Error| ops::errors::chain(&*error).into();
        Box::pin(async move {
            let sent = sent.await;
            sent.map_err(|error| Error::Other(with_causes(error)))
        })
    }
}
