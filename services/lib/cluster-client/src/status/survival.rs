//! Which loss of a server or a zone the cluster would survive now. Pure.

use std::collections::{BTreeMap, BTreeSet};

use proto::placement::Place;
use proto::v1::GetStatusResponse;
use serde::Serialize;

use super::view::Replica;

/// The field names are those of the JSON output.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Survival {
    /// The number of hosts that have a voter, or a standby that responds.
    pub servers: usize,
    /// Whether the cluster survives the loss of any one host.
    pub any_server: bool,
    /// The same for zones; `None` if no voter names a zone.
    pub any_zone: Option<bool>,
    /// The hosts, and the named zones, whose loss would stop the cluster.
    pub critical_hosts: Vec<String>,
    pub critical_zones: Vec<String>,
    /// The same as one line for the operator.
    pub summary: String,
}

struct Voter<'a> {
    node: u64,
    place: Place,
    /// `None` unless the cluster could rely on its vote.
    status: Option<&'a GetStatusResponse>,
}

impl Survival {
    pub(super) fn judge(replicas: &[Replica], nodes: &[u64]) -> Self {
        let voter = |&node: &u64| {
            let up = replicas.iter().filter(|r| r.node == node && r.takes_part());
            let mut statuses = up.filter_map(|replica| replica.status.as_ref());
            Voter {
                node,
                place: place_of(replicas, node),
                status: statuses.find(|status| status.could_vote()),
            }
        };
        let voters: Vec<Voter<'_>> = nodes.iter().map(voter).collect();
        let standbys = replicas.iter().filter(|replica| replica.role == "standby");
        let hosts: BTreeSet<String> = standbys
            .map(|standby| place_of(replicas, standby.node).host)
            .chain(voters.iter().map(|voter| voter.place.host.clone()))
            .collect();
        let critical_hosts = critical(&voters, |place| &place.host);
        let critical_zones = critical(&voters, |place| &place.zone);
        let has_zones = voters.iter().any(|voter| !voter.place.zone.is_empty());
        let any_server = critical_hosts.is_empty();
        let summary = if hosts.len() == 1 {
            "the cluster runs on one server".to_owned()
        } else if hosts.len() == 2 {
            "the cluster does not yet tolerate the loss of a server: it runs on two servers and \
             needs a third one"
                .to_owned()
        } else if !any_server {
            let hosts = describe("host", &critical_hosts, voters.len());
            format!("the cluster does not survive the loss of {hosts}")
        } else if !critical_zones.is_empty() {
            let zones = describe("zone", &critical_zones, voters.len());
            format!("the cluster survives the loss of any one server, but not of {zones}")
        } else if has_zones {
            "the cluster survives the loss of any one server or any one zone".to_owned()
        } else {
            "the cluster survives the loss of any one server".to_owned()
        };
        let names = |groups: BTreeMap<&str, usize>| groups.into_keys().map(str::to_owned).collect();
        Self {
            servers: hosts.len(),
            any_server,
            any_zone: has_zones.then_some(any_server && critical_zones.is_empty()),
            critical_hosts: names(critical_hosts),
            critical_zones: names(critical_zones),
            summary,
        }
    }
}

/// Prefers the address that the other replicas use, because this program may have reached the node
/// under another name or through a forwarded port.
fn place_of(replicas: &[Replica], node: u64) -> Place {
    let rows = || replicas.iter().filter(move |replica| replica.node == node);
    let mut peers = replicas.iter().flat_map(Replica::peers);
    let advertised = peers.find(|(peer, _)| *peer == node).map(|(_, at)| at);
    let address = advertised.or_else(|| rows().next().map(|row| &row.address));
    let zone = rows().find_map(|row| row.zone.as_deref());
    Place::new(address.map_or("", String::as_str), zone.unwrap_or_default())
}

/// The hosts or zones whose loss would stop the cluster, each with its number of voters.
fn critical<'a>(voters: &'a [Voter<'_>], name: fn(&Place) -> &str) -> BTreeMap<&'a str, usize> {
    let mut groups = BTreeMap::new();
    for voter in voters {
        *groups.entry(name(&voter.place)).or_insert(0) += 1;
    }
    groups.retain(|lost, _| !lost.is_empty() && !survives(voters, |place| name(place) == *lost));
    groups
}

/// Whether one of the remaining voters would reach a majority, and so could lead.
fn survives(voters: &[Voter<'_>], is_lost: impl Fn(&Place) -> bool) -> bool {
    let left = || {
        let left = voters.iter().filter(|voter| !is_lost(&voter.place));
        left.filter_map(|voter| Some((voter.node, voter.status?)))
    };
    left().any(|(_, status)| {
        let heard = status.peers.iter().filter(|peer| !peer.is_silent());
        let reached = heard.filter(|peer| left().any(|(node, _)| node == peer.node));
        (1 + reached.count()) * 2 > voters.len()
    })
}

/// `zone a, which has 2 of 3 voters`, or `host a or host b: …`.
fn describe(kind: &str, critical: &BTreeMap<&str, usize>, voters: usize) -> String {
    let names: Vec<String> = critical
        .keys()
        .map(|name| format!("{kind} {name}"))
        .collect();
    let names = names.join(" or ");
    match critical.values().copied().collect::<Vec<_>>()[..] {
        [count] if count * 2 > voters => format!("{names}, which has {count} of {voters} voters"),
        _ => format!("{names}: the other working voters would have no majority"),
    }
}

#[cfg(test)]
mod tests {
    use proto::v1;

    use super::super::render::text;
    use super::super::view::tests::status;
    use super::super::view::{Membership, Replica, View};

    /// Three voters led by r2, then standbys, each as `host` or `host/zone`. `!` marks one that is down.
    fn view_with(places: &[&str], change: fn(&mut v1::GetStatusResponse)) -> View {
        let replicas = (1..).zip(places).map(|(node, place)| {
            let name = place.trim_start_matches('!');
            let (host, zone) = name.split_once('/').unwrap_or((name, ""));
            let role = ["", "follower", "leader", "follower", "learner"][node];
            let mut response = status(node as u64, role, 5);
            response.zone = zone.to_owned();
            change(&mut response);
            let known = v1::Server {
                node: node as u64,
                zone: zone.to_owned(),
                ..Default::default()
            };
            let response = (name == *place).then_some(response);
            let response = response.ok_or_else(|| anyhow::anyhow!("does not respond"));
            Replica::new(format!("{host}:106{node}"), Some(&known), response)
        });
        let mut view = View::judge(Membership::default(), replicas.collect(), Vec::new());
        view.conclude();
        view
    }

    fn view(places: &[&str]) -> View {
        view_with(places, |_| {})
    }

    #[test]
    fn says_which_loss_the_cluster_survives() {
        let third = "it runs on two servers and needs a third one";
        #[rustfmt::skip]
        let cases: [(&[&str], _, _, _); 9] = [
            (&["a", "b", "c"], true, None, "survives the loss of any one server"),
            (&["a/x", "b/y", "c/z"], true, Some(true), "any one server or any one zone"),
            (&["a/x", "b", "c"], true, Some(true), "any one server or any one zone"),
            (&["a/x", "b/y", "c/x"], true, Some(false), "but not of zone x, which has 2 of 3 voters"),
            (&["a", "a", "b"], false, None, third),
            (&["a", "a", "a", "b"], false, None, third),
            (&["a", "a", "b", "!c"], false, None, third),
            (&["a", "a", "b", "c"], false, None, "not survive the loss of host a, which has 2 of 3 voters"),
            (&["a/x", "b/y", "!c/z", "d/z"], false, Some(false), "host a or host b: the other working voters would have no majority"),
        ];
        for (places, any_server, any_zone, ending) in cases {
            let view = view(places);
            let shown = text(&view);
            let line = shown.lines().nth(2).expect("a line");
            assert!(line.ends_with(ending), "{places:?}: {shown}");
            assert_eq!(shown.contains("ZONE"), any_zone.is_some(), "{shown}");
            let found = view.survives.expect("writable");
            assert_eq!((found.any_server, found.any_zone), (any_server, any_zone));
        }
    }

    #[test]
    fn depends_on_the_only_voter_that_reaches_both_others() {
        let view = view_with(&["a", "b", "c"], |status| {
            for peer in status.peers.iter_mut().filter(|peer| peer.node != 2) {
                (peer.heard, peer.silent_ms) = (status.node == 2, 5000);
            }
        });
        assert_eq!(view.survives.expect("writable").critical_hosts, ["b"]);
    }

    #[test]
    fn judges_by_the_advertised_addresses() {
        let view = view_with(&["127.0.0.1"; 3], |status| {
            for peer in &mut status.peers {
                peer.address = format!("replica-{}:1061", peer.node);
            }
        });
        assert!(view.survives.expect("writable").any_server);
    }

    #[test]
    fn does_not_warn_about_a_cluster_on_one_machine() {
        let view = view(&["127.0.0.1"; 3]);
        assert!(view.healthy && !text(&view).contains("server"), "{view:?}");
        let json = serde_json::to_value(&view).expect("json");
        assert_eq!(json["survives"]["any_server"], false);
        assert_eq!(json["survives"]["critical_hosts"][0], "127.0.0.1");
    }

    #[test]
    fn keeps_the_zone_of_a_replica_that_is_down() {
        let json = serde_json::to_value(view(&["a/x", "b/y", "!c/z"])).expect("json");
        assert_eq!(json["replicas"][2]["zone"], "z");
        assert_eq!(view(&["!a", "!b", "c"]).survives, None, "no quorum");
    }
}
