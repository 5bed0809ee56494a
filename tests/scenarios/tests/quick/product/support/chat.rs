//! A cluster of one replica and one gateway, with an owner and a clock that the test moves.

use anyhow::Result;
use scenarios::process::{Process, Spec};
use scenarios::{Cluster, ports};
use serde_json::{Value, json};

use super::clock::Clock;
use super::user::{Gateway, User};
use super::wait::TIMEOUT;

/// The public address in links that the gateway creates. No request goes there:
/// [`Chat::local_url`] replaces it.
pub(crate) const PUBLIC_URL: &str = "http://chat.example.org/team";

const GATEWAY_SETTINGS: [(&str, &str); 6] = [
    // A normal password hash is slow in a debug build.
    ("CHATTERBOX_GATEWAY_ARGON2_MEMORY_KIB", "8"),
    ("CHATTERBOX_GATEWAY_ARGON2_PASSES", "1"),
    // Tests write faster than users.
    ("CHATTERBOX_GATEWAY_SENDS_PER_SECOND", "100000"),
    ("CHATTERBOX_GATEWAY_SENDS_BURST", "100000"),
    ("CHATTERBOX_GATEWAY_OUTGOING_NETWORKS", "127.0.0.1"),
    ("CHATTERBOX_GATEWAY_PUBLIC_URL", PUBLIC_URL),
];

pub(crate) struct Chat {
    pub(crate) cluster: Cluster,
    pub(crate) clock: Clock,
    pub(crate) gateway: Gateway,
    /// The first account, "Olga".
    pub(crate) owner: User,
    gateway_env: Vec<(&'static str, String)>,
}

impl Chat {
    pub(crate) async fn start() -> Result<Self> {
        Self::start_with(&[]).await
    }

    /// Starts with additional settings for the gateway.
    pub(crate) async fn start_with(settings: &[(&'static str, &str)]) -> Result<Self> {
        Self::start_replicated(1, settings).await
    }

    /// Like [`Chat::start_with`], for a test that kills the leader of several replicas.
    pub(crate) async fn start_replicated(
        replicas: usize,
        settings: &[(&'static str, &str)],
    ) -> Result<Self> {
        let clock = Clock::new()?;
        let replica_env = clock.env()?;
        let mut gateway_env = replica_env.clone();
        for (name, value) in GATEWAY_SETTINGS.iter().chain(settings) {
            gateway_env.push((*name, (*value).to_owned()));
        }
        let cluster = Box::pin(Cluster::start_tuned(replicas, &replica_env, &gateway_env)).await?;
        let gateway = Gateway::new(&cluster.gateway_urls[0])?;
        let owner = gateway.sign_up("Olga").await?;
        Ok(Self {
            cluster,
            clock,
            gateway,
            owner,
            gateway_env,
        })
    }

    /// Creates a member, who is in the room `general`.
    pub(crate) async fn member(&self, name: &str) -> Result<User> {
        self.gateway.sign_up(name).await
    }

    pub(crate) async fn user_with_role(&self, name: &str, role: &str) -> Result<User> {
        let user = self.member(name).await?;
        self.change(user.id, json!({"role": role})).await?;
        Ok(user)
    }

    /// Changes the `role` of an account, or whether it is `active`, as the owner.
    pub(crate) async fn change(&self, user: u64, change: Value) -> Result<()> {
        let route = format!("PATCH people/{user}");
        self.owner.expect(204, &route, change).await?;
        Ok(())
    }

    /// Creates a bot, which is in no room.
    pub(crate) async fn bot(&self, name: &str) -> Result<User> {
        self.owner.token("POST bots", json!({"name": name})).await
    }

    /// Checks that every account but an active admin is refused these requests.
    pub(crate) async fn require_admin_for(&self, requests: &[(&str, Value)]) -> Result<()> {
        let deactivated = self.user_with_role("Former admin", "admin").await?;
        self.change(deactivated.id, json!({"active": false}))
            .await?;
        for (user, status) in [
            (self.user_with_role("A moderator", "moderator").await?, 403),
            (self.member("A member").await?, 403),
            (self.user_with_role("A guest", "guest").await?, 403),
            (self.bot("A bot").await?, 403),
            (deactivated, 401),
        ] {
            for (route, body) in requests {
                user.expect(status, route, body.clone()).await?;
            }
        }
        Ok(())
    }

    /// The address at which this gateway serves a public link.
    pub(crate) fn local_url(&self, link: &str) -> String {
        let path = link.strip_prefix(PUBLIC_URL);
        assert!(path.is_some(), "{link} is not below {PUBLIC_URL}");
        format!("{}{}", self.gateway.url, path.unwrap_or_default())
    }

    /// Stops all processes gracefully and starts them again.
    pub(crate) async fn restart(&mut self) -> Result<()> {
        self.cluster.stop()?;
        self.start_again().await
    }

    /// Kills all processes and starts them again.
    pub(crate) async fn crash(&mut self) -> Result<()> {
        self.cluster.gateways[0].kill();
        self.cluster.replicas[0].process.kill();
        self.cluster.membership.kill();
        self.start_again().await
    }

    async fn start_again(&mut self) -> Result<()> {
        self.cluster.membership.restart()?;
        self.cluster.replicas[0].process.restart()?;
        self.cluster.gateways[0].restart()?;
        Box::pin(self.cluster.ready(TIMEOUT)).await
    }

    /// Starts a second gateway, which competes with the first for background jobs.
    pub(crate) fn second_gateway(&self) -> Result<Process> {
        let listen = format!("127.0.0.1:{}", ports::free());
        let membership = self.cluster.membership_url.clone();
        let mut env = vec![
            ("CHATTERBOX_GATEWAY_LISTEN".to_owned(), listen),
            ("CHATTERBOX_GATEWAY_MEMBERSHIP".to_owned(), membership),
        ];
        for (name, value) in &self.gateway_env {
            env.push(((*name).to_owned(), value.clone()));
        }
        Process::start(Spec {
            name: "gateway2".to_owned(),
            binary: "gateway",
            env,
            log: self.cluster.directory().join("gateway2.log"),
        })
    }
}

impl Drop for Chat {
    /// The harness shows this output only if the test has failed.
    fn drop(&mut self) {
        eprintln!("{}", self.cluster.tails());
    }
}
