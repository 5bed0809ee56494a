//! ejabberd: group chat, with accounts, rooms and the archive in PostgreSQL.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use scenarios::ports;
use serde_json::json;

use super::peer::{Peer, entries, find, unprivileged};
use super::postgres::{self, Postgres};
use crate::client::{XMPP_HOST, XMPP_ROOMS};

const SCHEMA: &str = "/usr/share/ejabberd/sql/pg.sql";
/// The members of a room; above what any load needs.
const MEMBERS_MAX: usize = 10_000;
/// The archived messages, for [`Postgres::count`].
pub(super) const MESSAGES: &str = "archive";

/// The folder of the Erlang application and its version, from Debian's `/usr/lib/ARCH/ejabberd-VERSION`.
fn application() -> Result<(PathBuf, String)> {
    let folders = entries(Path::new("/usr/lib")).into_iter();
    let found = folders
        .flat_map(|folder| entries(&folder))
        .find_map(|path| {
            let name = path.file_name()?.to_str()?.strip_prefix("ejabberd-")?;
            let version = name.split('-').next()?.to_owned();
            path.join("ebin").is_dir().then_some((path, version))
        });
    found.context("ejabberd is not installed (ejabberd, erlang-p1-pgsql)")
}

pub(super) fn version() -> Result<String> {
    let (_, version) = application()?;
    postgres::programs().context("ejabberd has no database")?;
    Ok(version)
}

/// Returns the server and its port for clients.
pub(super) async fn start(database: &Postgres, root: &Path) -> Result<(Peer, u16)> {
    database.run_script(Path::new(SCHEMA)).await?;
    let (port, home) = (ports::free(), root.join("ejabberd"));
    let erl = find("erl").context("Erlang is not installed (erlang-base)")?;
    let mut command = unprivileged(&erl, &home)?;
    // JSON is YAML too.
    let settings = json!({
        "hosts": [XMPP_HOST],
        "listen": [{"module": "ejabberd_c2s", "ip": "127.0.0.1", "port": port, "backlog": 128}],
        "s2s_access": "none",
        "acme": {"auto": false},
        "loglevel": "warning",
        "registration_timeout": "infinity",
        "auth_method": "sql",
        "default_db": "sql",
        "sql_type": "pgsql",
        "sql_server": "127.0.0.1",
        "sql_port": database.port,
        "sql_database": postgres::NAME,
        "sql_username": postgres::NAME,
        "sql_password": database.password,
        "modules": {
            "mod_mam": {"default": "always"},
            "mod_muc": {
                "hosts": [XMPP_ROOMS],
                "max_users": MEMBERS_MAX,
                "default_room_options": {"mam": true, "max_users": MEMBERS_MAX, "persistent": true},
            },
            "mod_register": {},
            "mod_roster": {},
        },
    });
    std::fs::write(home.join("ejabberd.yml"), format!("{settings:#}"))?;
    command
        .env("ERL_LIBS", application()?.0.with_file_name(""))
        .env("EJABBERD_CONFIG_PATH", home.join("ejabberd.yml"))
        .env("EJABBERD_LOG_PATH", home.join("ejabberd.log"));
    // Idle schedulers spin by default, which would be charged to ejabberd as CPU time.
    for waiting in ["+sbwt", "+sbwtdcpu", "+sbwtdio"] {
        command.args([waiting, "none"]);
    }
    // A node without a name starts no port mapper, and opens no port for other nodes.
    command.args(["-noinput", "-mnesia", "dir", "\"mnesia\"", "-s", "ejabberd"]);
    let server = Peer::start(command, &root.join("ejabberd.log"))?;
    Ok((server.ready(port, "").await?, port))
}
