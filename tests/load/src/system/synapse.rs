//! Synapse, the server of Matrix: one process with PostgreSQL, without federation and presence.

use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use scenarios::ports;
use serde_json::json;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use super::peer::{Peer, version_line};
use super::postgres::{self, Postgres};
use crate::limits::{IDLE_WINDOW, START_TIMEOUT};
use crate::record::Subject;

const SERVER: &str = "bin/synapse_homeserver";
/// The stored messages, for [`Postgres::count`].
pub(super) const MESSAGES: &str = "events WHERE type = 'm.room.message'";

pub(super) fn subject(venv: &Path) -> Result<Subject> {
    ensure!(
        venv.join(SERVER).is_file(),
        "Synapse is not installed (matrix-synapse from PyPI)"
    );
    postgres::programs().context("Synapse has no database")?;
    let script =
        "from importlib.metadata import version; print('Synapse', version('matrix-synapse'))";
    Ok(Subject {
        system: "Synapse".to_owned(),
        version: version_line(&venv.join("bin/python"), &["-c", script], "Synapse")?,
        durability: "committed to PostgreSQL, which syncs, before the delivery".to_owned(),
    })
}

/// Returns the server and its port for clients.
pub(super) async fn start(venv: &Path, database: &Postgres, root: &Path) -> Result<(Peer, u16)> {
    let port = ports::free();
    let logging = json!({
        "version": 1,
        "handlers": {"errors": {"class": "logging.StreamHandler"}},
        "root": {"handlers": ["errors"], "level": "WARNING"},
    });
    std::fs::write(root.join("logging.yaml"), logging.to_string())?;
    let key = BASE64_STANDARD_NO_PAD.encode(Uuid::new_v4().simple().to_string());
    let unlimited = json!({"per_second": 1_000_000, "burst_count": 1_000_000});
    // JSON is YAML too.
    let settings = json!({
        "server_name": "localhost",
        "listeners": [{
            "type": "http",
            "bind_addresses": ["127.0.0.1"],
            "port": port,
            "resources": [{"names": ["client"], "compress": false}],
        }],
        "database": {"name": "psycopg2", "args": {
            "host": "127.0.0.1",
            "port": database.port,
            "dbname": postgres::NAME,
            "user": postgres::NAME,
            "password": database.password,
            "cp_min": 5,
            "cp_max": 10,
        }},
        "background_updates": {"sleep_enabled": false},
        "log_config": root.join("logging.yaml"),
        "media_store_path": root.join("media"),
        "signing_key": format!("ed25519 bench {key}"),
        "macaroon_secret_key": Uuid::new_v4(),
        // With these it connects to no other server.
        "federation_domain_whitelist": [],
        "send_federation": false,
        "trusted_key_servers": [],
        "report_stats": false,
        "presence": {"enabled": false},
        "enable_registration": true,
        "enable_registration_without_verification": true,
        "bcrypt_rounds": 4,
        "rc_joins": {"local": unlimited},
        "rc_joins_per_room": unlimited,
        "rc_login": {"account": unlimited, "address": unlimited},
        "rc_message": unlimited,
        "rc_registration": unlimited,
        "rc_room_creation": unlimited,
    });
    std::fs::write(root.join("synapse.yaml"), settings.to_string())?;
    let mut command = Command::new(venv.join(SERVER));
    command
        .current_dir(root)
        .env_clear()
        .args(["--config-path", "synapse.yaml"]);
    let server = Peer::start(command, &root.join("synapse.log"))?;
    let server = server.ready(port, "").await?;
    // Synapse builds the indexes of a new database after its start.
    let deadline = Instant::now() + START_TIMEOUT;
    while database.count("background_updates").await? > 0 {
        ensure!(
            Instant::now() < deadline,
            "the database did not get its indexes"
        );
        sleep(IDLE_WINDOW).await;
    }
    Ok((server, port))
}
