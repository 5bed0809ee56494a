//! Join tokens. A token lets a new server and the cluster authenticate each other: it has the pin of the
//! CA of the server that created it, and a secret of which the roster stores only the hash.

use std::path::Path;
use std::str::FromStr;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use cluster_client::local::plan::{LOCAL_CLUSTER, certificates, trial_file};
use cluster_client::local::server_file::Local;
use cluster_client::local::state::{Lock, State};
use cluster_client::local::{ca, roster};
use cluster_client::servers::probe;
use cluster_client::terminal::shell_word;
use proto::v1::JoinToken;
use tls::Pin;
use tls::authority::Authority;

use crate::setup;

const PREFIX: &str = "cbjoin1.";
/// Long enough to set up the other servers, and short enough to be useless in an old log.
pub(crate) const LIFETIME: Duration = Duration::from_hours(1);

/// The default port of `join`.
pub(crate) const SERVER_PORT: u16 = 1060;

/// The supervisor notices the first token within a second.
const LISTEN_TIMEOUT: Duration = Duration::from_secs(15);

/// Creates a token, and returns the command that uses it once the supervisor listens for other servers.
pub async fn join_command(data: &Path, lifetime: Duration) -> anyhow::Result<String> {
    let plan = State::require(data)?.plan;
    setup::require_tls(&plan)?;
    let command = create_command(data, lifetime)?;
    let (local, port, started) = (Local::require(data)?, plan.server_port(), Instant::now());
    let (address, authority) = (format!("127.0.0.1:{port}"), local.server().authority);
    while Lock::is_held(data)? && probe(&address, &authority, &local.own).await.is_none() {
        anyhow::ensure!(
            started.elapsed() < LISTEN_TIMEOUT,
            "this server does not listen on port {port}: `chatterbox logs supervisor` shows why"
        );
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    Ok(command)
}

fn create_command(data: &Path, lifetime: Duration) -> anyhow::Result<String> {
    anyhow::ensure!(
        !trial_file(data).exists(),
        "a trial is only for this computer: end it with `chatterbox up`, which keeps its data"
    );
    Local::update(data, |local| {
        local.require_member()?;
        anyhow::ensure!(
            roster::active(&local.roster)
                .iter()
                .any(|one| one.id == local.own),
            "this server is leaving its cluster: use another server"
        );
        setup::refresh_host(local);
        let authority = certificates(data).join(ca::AUTHORITY);
        let pin = Authority::open_or_create(&authority, LOCAL_CLUSTER)?.pin();
        let token = Token::create(local, pin, lifetime)?.encode();
        let server = local.server();
        let address = match server.port == u32::from(SERVER_PORT) {
            true => server.host,
            false => roster::address(&server),
        };
        Ok(format!("chatterbox join {} {token}", shell_word(address)))
    })
}

/// It has no `Debug`, so that it cannot end up in a log.
#[derive(Clone)]
pub(crate) struct Token {
    pub pin: Pin,
    pub secret: [u8; 16],
}

impl Token {
    /// Adds a token to the roster. `pin` is that of this server's CA.
    pub(crate) fn create(local: &mut Local, pin: Pin, lifetime: Duration) -> anyhow::Result<Self> {
        let secret: [u8; 16] = rand::random();
        let hash = roster::sha256(&secret);
        let expires_ms = ops::clock::now_ms().saturating_add(u64::try_from(lifetime.as_millis())?);
        let tokens = &mut local.roster.tokens;
        let newest = tokens.iter().map(|one| one.position).max();
        tokens.push(JoinToken {
            id: roster::hex(hash.get(..4).unwrap_or_default()),
            hash,
            server: local.own.clone(),
            expires_ms,
            revoked: false,
            position: newest.unwrap_or_default().saturating_add(1),
        });
        Ok(Self { pin, secret })
    }

    pub(crate) fn encode(&self) -> String {
        let bytes = [&self.pin.0[..], &self.secret].concat();
        format!("{PREFIX}{}", URL_SAFE_NO_PAD.encode(bytes))
    }
}

impl FromStr for Token {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        let parse = || {
            let bytes = URL_SAFE_NO_PAD.decode(text.trim().strip_prefix(PREFIX)?);
            let bytes = bytes.ok()?;
            let (pin, secret) = bytes.split_first_chunk()?;
            Some(Self {
                pin: Pin(*pin),
                secret: secret.try_into().ok()?,
            })
        };
        parse().with_context(|| {
            format!(
                "this is not a complete join token, which begins with `{PREFIX}`: copy it again, or \
                 create one with `chatterbox server token`"
            )
        })
    }
}
