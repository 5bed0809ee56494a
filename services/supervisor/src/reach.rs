//! Tells the operator of a local cluster how colleagues can reach it.

use std::net::{IpAddr, SocketAddr};

use cluster_client::local::plan::Plan;

/// The URLs at which other computers reach the gateway.
pub(crate) fn urls(plan: &Plan, own: &[IpAddr]) -> Vec<String> {
    let host = plan.listens_on();
    let addresses: Vec<IpAddr> = match host {
        IpAddr::V4(_) if host.is_unspecified() => {
            own.iter().copied().filter(IpAddr::is_ipv4).collect()
        }
        _ if host.is_unspecified() => own.to_vec(),
        _ if host.is_loopback() => Vec::new(),
        _ => vec![host],
    };
    let scheme = if plan.https { "https" } else { "http" };
    let url = |address: &IpAddr| format!("{scheme}://{}", SocketAddr::new(*address, plan.port));
    addresses.iter().map(url).collect()
}

/// `restart`: the commands that stop the cluster and start it again.
pub(crate) fn advice(plan: &Plan, restart: &str, own: &[IpAddr]) -> String {
    if plan.listens_on().is_loopback() {
        return format!(
            "Only this computer can open Chatterbox. To let colleagues on your network \
             join:\n  {restart} --host 0.0.0.0"
        );
    }
    let urls = urls(plan, own);
    if urls.is_empty() {
        return "Colleagues cannot reach Chatterbox until this computer has a network address."
            .to_owned();
    }
    let mut text = format!(
        "Colleagues open:  {}\nUse the same URL yourself, so that your invitation links point \
         to it.",
        urls.join("  or  ")
    );
    if !plan.https {
        text.push_str(" Without HTTPS, anyone on the network can read passwords and messages.");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::{IpAddr, Plan, advice};

    fn ip(text: &str) -> IpAddr {
        text.parse().expect("an address")
    }

    #[test]
    fn names_the_option_or_the_addresses_for_colleagues() {
        let own = [ip("192.168.1.7"), ip("fd00::7")];
        let (v4, v6) = ("http://192.168.1.7:1050", "http://[fd00::7]:1050");
        for (host, own, expected) in [
            (
                "127.0.0.1",
                &own[..],
                "down && up --host 0.0.0.0".to_owned(),
            ),
            ("0.0.0.0", &own, format!("open:  {v4}\n")),
            ("::", &own, format!("open:  {v4}  or  {v6}\n")),
            ("fd00::7", &own, format!("open:  {v6}\n")),
            ("0.0.0.0", &[], "until this computer has".to_owned()),
        ] {
            let plan = Plan::new(None, None, None, None, None).host(Some(ip(host)));
            let text = advice(&plan, "down && up", own);
            assert!(text.contains(&expected), "{host}: {text}");
        }
    }
}
