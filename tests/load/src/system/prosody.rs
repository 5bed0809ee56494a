//! Prosody: group chat, with the archive in files, which is its default.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use scenarios::ports;

use super::peer::{Peer, entries, find, unprivileged};
use crate::client::{XMPP_HOST, XMPP_ROOMS};
use crate::record::Subject;

/// `prosodyctl` reports the version only to users who may read the machine's configuration.
const VERSION: &str = "/usr/lib/prosody/prosody.version";
const HOME: &str = "prosody";

fn program() -> Result<PathBuf> {
    find("prosody", &[]).context("Prosody is not installed (prosody)")
}

pub(super) fn subject() -> Result<Subject> {
    program()?;
    let version = std::fs::read_to_string(VERSION).unwrap_or_else(|_| "?".to_owned());
    Ok(Subject {
        system: "Prosody".to_owned(),
        version: format!("Prosody {}", version.trim()),
        durability: "default: appended to a file, **no** fsync before the delivery".to_owned(),
    })
}

/// Returns the server and its port for clients.
pub(super) async fn start(root: &Path) -> Result<(Peer, u16)> {
    let (port, home) = (ports::free(), root.join(HOME));
    let mut command = unprivileged(&program()?, &home)?;
    let settings = format!(
        r#"
data_path = {home:?}
certificates = {home:?}
log = {{ warn = "*console" }}

interfaces = {{ "127.0.0.1" }}
c2s_ports = {{ {port} }}
network_settings = {{ nagle = false }}
modules_enabled = {{ "disco", "register", "roster", "saslauth" }}
modules_disabled = {{ "s2s", "s2s_auth_certs" }}

authentication = "internal_plain"
allow_registration = true
allow_unencrypted_plain_auth = true
c2s_require_encryption = false
storage_archive_item_limit = 1000000

VirtualHost "{XMPP_HOST}"

Component "{XMPP_ROOMS}" "muc"
modules_enabled = {{ "muc_mam" }}
muc_room_default_persistent = true
muc_log_expires_after = "never"
"#
    );
    let file = home.join("prosody.cfg.lua");
    std::fs::write(&file, settings)?;
    command.args(["-F", "--config"]).arg(file);
    let server = Peer::start(command, &root.join("prosody.log"))?;
    Ok((server.ready(port, "").await?, port))
}

/// The number of messages in the archives of all rooms.
pub(super) fn archived(root: &Path) -> Result<u64> {
    let host = root.join(HOME).join(XMPP_ROOMS.replace('.', "%2e"));
    let mut count = 0;
    for archive in entries(&host.join("muc_log")) {
        if archive.extension().is_some_and(|ending| ending == "list") {
            let text = std::fs::read_to_string(archive)?;
            count += text
                .lines()
                .filter(|line| line.starts_with("item("))
                .count();
        }
    }
    Ok(u64::try_from(count)?)
}
