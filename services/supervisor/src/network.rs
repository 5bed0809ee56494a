//! The addresses of this machine. No function sends a packet.

use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs as _, UdpSocket};

use cluster_client::local::server_file::Local;

/// An address that is reserved for documentation, so only the default route leads to it.
const ELSEWHERE: &str = "192.0.2.1:9";

/// The addresses that others may reach.
pub(crate) fn own_addresses() -> Vec<IpAddr> {
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default().into_iter();
    let outward =
        interfaces.filter(|one| one.is_oper_up() && !one.is_loopback() && !one.is_link_local());
    outward.map(|one| one.ip()).collect()
}

/// The source address of the default route, else any other, else loopback.
pub(crate) fn main_address() -> IpAddr {
    let routed = UdpSocket::bind("0.0.0.0:0").and_then(|socket| {
        socket.connect(ELSEWHERE)?;
        Ok(socket.local_addr()?.ip())
    });
    let any = || own_addresses().into_iter().min();
    routed
        .ok()
        .or_else(any)
        .unwrap_or_else(|| Ipv4Addr::LOCALHOST.into())
}

/// The IP address in a roster's `host`. `None` for a DNS name.
pub(crate) fn ip_address(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

/// Whether a roster's `host` is an IP address of this machine.
pub(crate) fn is_own_address(host: &str) -> bool {
    ip_address(host).is_some() && leads_here(host)
}

/// Whether a roster's `host` is an address of this machine, or resolves to one.
pub(crate) fn leads_here(host: &str) -> bool {
    let mut found = format!("{host}:0").to_socket_addrs().into_iter().flatten();
    // The package's unit may not list the interfaces.
    found.any(|one| UdpSocket::bind(one).is_ok())
}

/// The address on which a listener accepts all connections, by IPv6 too if the machine has it.
pub(crate) fn any_address() -> IpAddr {
    let is_ipv6_only = std::fs::read_to_string("/proc/sys/net/ipv6/bindv6only");
    let is_ipv6_only = is_ipv6_only.is_ok_and(|value| value.trim() == "1");
    match !is_ipv6_only && UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0)).is_ok() {
        true => Ipv6Addr::UNSPECIFIED.into(),
        false => Ipv4Addr::UNSPECIFIED.into(),
    }
}

/// Where ports 80 and 443 listen: on `any` address, unless `--host` names another than its default.
pub(crate) fn public_host(local: &Local, any: IpAddr) -> IpAddr {
    let chosen = local.server().public_host.parse::<IpAddr>().ok();
    chosen
        .filter(|host| *host != Ipv4Addr::LOCALHOST)
        .unwrap_or(any)
}

/// Completes the sentence "SERVER …".
pub(crate) fn describe_port_error(address: SocketAddr, error: &std::io::Error) -> String {
    let why = match error.kind() {
        ErrorKind::PermissionDenied => {
            "it needs root or the capability CAP_NET_BIND_SERVICE".into()
        }
        ErrorKind::AddrInUse => "another process, such as a web server, uses it".into(),
        _ => format!("{address}: {error}"),
    };
    format!("cannot listen on port {}: {why}", address.port())
}
