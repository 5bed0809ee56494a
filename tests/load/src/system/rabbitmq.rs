//! RabbitMQ: a message is a confirmed publish to a quorum queue.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use lapin::options::{ConfirmSelectOptions, QueueDeclareOptions};
use lapin::types::{AMQPValue, FieldTable};
use lapin::{Connection, ConnectionProperties};
use scenarios::ports;
use tokio::time::{Instant, sleep};

use super::peer::{Peer, entries, find};
use crate::client::{Kind, QUEUE};
use crate::limits::{POLL_INTERVAL, START_TIMEOUT};
use crate::record::Subject;

/// The script in /usr/sbin would switch to another user, so the original one is used.
const BESIDE: &[&str] = &["/usr/lib/rabbitmq/bin"];

pub(super) struct RabbitMq {
    pub(super) nodes: Vec<Peer>,
    ports: Vec<u16>,
    replicas: usize,
    /// Dropping a connection closes it.
    connections: tokio::sync::Mutex<Vec<Connection>>,
}

fn program() -> Result<std::path::PathBuf> {
    let script = Path::new(BESIDE[0]).join("rabbitmq-server");
    let found = script.is_file().then_some(script);
    found
        .or_else(|| find("rabbitmq-server", &[]))
        .context("RabbitMQ is not installed (rabbitmq-server)")
}

pub(super) fn subject() -> Result<Subject> {
    // `rabbitmqctl version` would leave a port mapper behind that listens on all addresses.
    let plugins = program()?.canonicalize()?.with_file_name("../plugins");
    let version = entries(&plugins).into_iter().find_map(|path| {
        let name = path.file_name()?.to_str()?;
        Some(name.strip_prefix("rabbit-")?.to_owned())
    });
    Ok(Subject {
        system: "RabbitMQ".to_owned(),
        version: format!("RabbitMQ {}", version.as_deref().unwrap_or("?")),
        durability: "quorum queue, default: fsync on a quorum before the confirm".to_owned(),
    })
}

impl RabbitMq {
    pub(super) async fn start(replicas: usize, root: &Path) -> Result<Self> {
        let program = program()?;
        // A port mapper of its own ends with the run and does not affect other Erlang programs.
        let names = ports::free();
        let epmd = find("epmd", &[]).context("epmd is not installed (erlang-base)")?;
        let mut command = Command::new(epmd);
        command.args(["-address", "127.0.0.1", "-port", &names.to_string()]);
        let mut nodes = vec![Peer::start(command, &root.join("epmd.log"))?];
        let members: Vec<(u16, u16)> = (0..replicas)
            .map(|_| (ports::free(), ports::free()))
            .collect();
        let mut known = String::new();
        for number in 1..=replicas {
            known.push_str(&format!(
                "cluster_formation.classic_config.nodes.{number} = b{number}@localhost\n"
            ));
        }
        for (index, (port, dist)) in members.iter().enumerate() {
            let name = format!("b{}", index + 1);
            let home = root.join(&name);
            std::fs::create_dir_all(&home)?;
            let config = format!(
                "listeners.tcp.1 = 127.0.0.1:{port}\nlog.file.level = warning\n\
                 cluster_formation.peer_discovery_backend = classic_config\n{known}"
            );
            std::fs::write(home.join("rabbitmq.conf"), config)?;
            std::fs::write(home.join("plugins"), "[].\n")?;
            let mut command = Command::new(&program);
            command
                .env("HOME", &home)
                // Runs the server directly instead of in a shell that waits for it.
                .env("RUNNING_UNDER_SYSTEMD", "true")
                .env("ERL_EPMD_ADDRESS", "127.0.0.1")
                .env("ERL_EPMD_PORT", names.to_string())
                .env("RABBITMQ_NODENAME", format!("{name}@localhost"))
                .env("RABBITMQ_DIST_PORT", dist.to_string())
                .env("RABBITMQ_MNESIA_BASE", home.join("mnesia"))
                .env("RABBITMQ_LOG_BASE", &home)
                .env("RABBITMQ_CONFIG_FILE", home.join("rabbitmq.conf"))
                .env("RABBITMQ_ENABLED_PLUGINS_FILE", home.join("plugins"))
                .env("RABBITMQ_PID_FILE", home.join("pid"))
                .env(
                    "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                    "-setcookie bench -kernel inet_dist_use_interface {127,0,0,1}",
                );
            nodes.push(Peer::start(command, &root.join(format!("{name}.log")))?);
        }
        Ok(Self {
            nodes,
            ports: members.into_iter().map(|(port, _)| port).collect(),
            replicas,
            connections: tokio::sync::Mutex::default(),
        })
    }

    /// Opens channels to the node that leads the queue, which is the one that declares it.
    pub(super) async fn client(&self, connections: usize) -> Result<Kind> {
        let deadline = Instant::now() + START_TIMEOUT;
        // The queue only gets members on nodes that are running.
        for port in &self.ports {
            while let Err(error) = connect(*port).await {
                ensure!(Instant::now() < deadline, "RabbitMQ: {error:#}");
                sleep(POLL_INTERVAL).await;
            }
        }
        let mut channels = Vec::new();
        let mut open = self.connections.lock().await;
        for _ in 0..connections {
            let connection = connect(self.ports[0]).await?;
            let channel = connection.create_channel().await?;
            channel
                .confirm_select(ConfirmSelectOptions::default())
                .await?;
            open.push(connection);
            channels.push(channel);
        }
        let mut settings = FieldTable::default();
        settings.insert(
            "x-queue-type".into(),
            AMQPValue::LongString("quorum".into()),
        );
        let size = i32::try_from(self.replicas)?;
        settings.insert(
            "x-quorum-initial-group-size".into(),
            AMQPValue::LongInt(size),
        );
        channels[0]
            .queue_declare(QUEUE.into(), QueueDeclareOptions::durable(), settings)
            .await?;
        Ok(Kind::Rabbit(channels))
    }
}

async fn connect(port: u16) -> Result<Connection> {
    let url = format!("amqp://guest:guest@127.0.0.1:{port}/%2f");
    Ok(Connection::connect(&url, ConnectionProperties::default()).await?)
}
