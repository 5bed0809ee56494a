//! Tells a server from a copy of its disk, such as a cloned virtual machine. Both have the same key.
//!
//! A directory is a copy if the original answers at its address, or if both the machine and the address are new. One
//! of the two alone is a change of the address, or a replacement of the hardware.

use std::fs;
use std::sync::LazyLock;

use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::servers::probe;
use proto::v1::Machine;

use crate::network::leads_here;

/// Tells this supervisor from another one with the same key.
pub(crate) static PROCESS: LazyLock<u64> = LazyLock::new(rand::random);

/// Whether another supervisor with this server's key answers at its address.
pub(crate) async fn has_twin(local: &Local) -> bool {
    let server = local.server();
    let answer = probe(&roster::address(&server), &server.authority, &local.own).await;
    answer.is_some_and(|answer| answer.process != *PROCESS)
}

/// For a server that is about to start, and would listen on `port`.
pub(crate) async fn is_copy(local: &Local, port: u16) -> bool {
    let server = local.server();
    if roster::members(&local.roster).len() < 2 {
        return false;
    }
    let is_here = leads_here(&server.host);
    if is_here && server.port == u32::from(port) {
        return false;
    }
    let mut now = Machine::default();
    describe(&mut now);
    (!is_here && is_other_machine(&local.machine, &now)) || has_twin(local).await
}

/// Stores what identifies this machine.
pub(crate) fn describe(machine: &mut Machine) {
    let read = |path: std::path::PathBuf| Some(fs::read_to_string(path).ok()?.trim().to_owned());
    machine.id = read("/etc/machine-id".into()).unwrap_or_default();
    let interfaces = fs::read_dir("/sys/class/net")
        .into_iter()
        .flatten()
        .flatten();
    // Virtual interfaces, as in a container, get new addresses at each start.
    let permanent = interfaces.map(|one| one.path()).filter(|path| {
        path.join("device").exists() && read(path.join("addr_assign_type")).as_deref() == Some("0")
    });
    machine.mac_addresses = permanent
        .filter_map(|path| read(path.join("address")))
        .collect();
    machine.mac_addresses.sort();
}

/// A hypervisor gives a clone new MAC addresses, but often leaves its machine id.
fn is_other_machine(before: &Machine, now: &Machine) -> bool {
    let has_other_id = !before.id.is_empty() && !now.id.is_empty() && before.id != now.id;
    let (old, new) = (&before.mac_addresses, &now.mac_addresses);
    has_other_id || (!old.is_empty() && !new.is_empty() && old.iter().all(|one| !new.contains(one)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_id_or_only_new_interfaces_make_another_machine() {
        let machine = |id: &str, addresses: &[&str]| Machine {
            id: id.to_owned(),
            mac_addresses: addresses.iter().map(ToString::to_string).collect(),
            ..Machine::default()
        };
        let before = machine("1", &["a", "b"]);
        for (now, is_other) in [
            (machine("1", &["b", "c"]), false),
            (machine("1", &[]), false),
            (machine("1", &["c"]), true),
            (machine("2", &["a", "b"]), true),
        ] {
            assert_eq!(is_other_machine(&before, &now), is_other, "{now:?}");
            assert!(!is_other_machine(&Machine::default(), &now));
        }
    }
}
