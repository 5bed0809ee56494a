//! The roster: the servers of a cluster, and what they share. Pure.
//!
//! Every server has a copy and may change it. [`merge`] gives the same result in any order, so the
//! copies become equal without a leader or a quorum.

use std::cmp::Reverse;

use prost::Message;
use proto::v1::roster_server::State;
use proto::v1::{PublicCertificate, Roster, RosterServer, SavedSettings, Setting, SharedSettings};

/// Each server's CA may cost a signature check in every handshake.
pub const SERVERS_MAX: usize = 16;
/// The newest tokens are kept. Pruning by the clock would make the copies differ.
const TOKENS_MAX: usize = 64;
/// Fewer voters tolerate no failure.
const VOTERS_MIN: usize = 3;

pub fn sha256(bytes: &[u8]) -> Vec<u8> {
    let digest = ring::digest::digest(&ring::digest::SHA256, bytes);
    digest.as_ref().to_vec()
}

pub fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(bytes)
}

/// Equal on servers whose copies are equal.
pub fn digest(roster: &Roster) -> Vec<u8> {
    sha256(&roster.encode_to_vec())
}

/// Adds what `other` knows, unless it belongs to another cluster.
pub fn merge(roster: &mut Roster, other: &Roster) {
    if roster.id != other.id {
        return;
    }
    let (servers, tokens) = (&mut roster.servers, &mut roster.tokens);
    servers.extend_from_slice(&other.servers);
    servers.sort_by_cached_key(|one| {
        let is_removed = one.state() == State::Removed;
        let rank = (is_removed, one.version, one.state, one.encode_to_vec());
        (one.id.clone(), Reverse(rank))
    });
    servers.dedup_by(|older, kept| older.id == kept.id);
    tokens.extend_from_slice(&other.tokens);
    tokens.sort_by_cached_key(|one| (Reverse(one.position), one.id.clone(), !one.revoked));
    tokens.dedup_by(|older, kept| older.id == kept.id);
    tokens.truncate(TOKENS_MAX);
    keep_newer(&mut roster.settings, &other.settings, |one| one.version);
    keep_newer(&mut roster.certificate, &other.certificate, |one| {
        one.version
    });
    keep_newer(&mut roster.order, &other.order, |one| one.version);
    merge_values(&mut roster.values, &other.values);
}

pub(super) fn merge_values(values: &mut Vec<Setting>, other: &[Setting]) {
    values.extend_from_slice(other);
    values.sort_by_cached_key(|one| {
        (
            one.name.clone(),
            Reverse((one.version, one.encode_to_vec())),
        )
    });
    values.dedup_by(|older, kept| older.name == kept.name);
}

/// Equal on servers that know the same shared settings.
pub fn settings_digest(roster: &Roster) -> Vec<u8> {
    let (shared, values) = (roster.settings.clone(), roster.values.clone());
    sha256(
        &SavedSettings {
            shared,
            values,
            ..SavedSettings::default()
        }
        .encode_to_vec(),
    )
}

/// Two servers may write the same version. The encoding then decides, alike on all servers.
fn keep_newer<T: Message + Clone>(own: &mut Option<T>, other: &Option<T>, version: fn(&T) -> u64) {
    let rank = |one: &Option<T>| one.as_ref().map(|one| (version(one), one.encode_to_vec()));
    if rank(other) > rank(own) {
        own.clone_from(other);
    }
}

pub fn server<'a>(roster: &'a Roster, id: &str) -> Option<&'a RosterServer> {
    roster.servers.iter().find(|server| server.id == id)
}

/// The servers that are not removed, in the order in which they joined, and leaving ones last.
pub fn members(roster: &Roster) -> Vec<&RosterServer> {
    let all = roster.servers.iter();
    let mut members: Vec<_> = all.filter(|one| one.state() != State::Removed).collect();
    members.sort_by_key(|one| (one.state, one.position));
    members
}

/// The members that are not leaving.
pub fn active(roster: &Roster) -> Vec<&RosterServer> {
    let mut members = members(roster);
    members.retain(|one| one.state() == State::Active);
    members
}

/// Moves a server on to `state`. The entry of a removed server keeps only its id and name.
pub fn advance(roster: &mut Roster, id: &str, state: State) {
    let found = roster.servers.iter_mut().find(|one| one.id == id);
    let Some(server) = found.filter(|one| one.state() < state) else {
        return;
    };
    if state == State::Removed {
        *server = RosterServer {
            id: id.to_owned(),
            name: server.name.clone(),
            ..RosterServer::default()
        };
    }
    server.version += 1;
    server.set_state(state);
}

/// The host:port of a server's supervisor.
pub fn address(server: &RosterServer) -> String {
    format!("{}:{}", server.host, server.port)
}

/// The name of a server's first gateway. Renaming needs a restart, which disconnects users. So the
/// first server's gateway keeps its name until it restarts for HTTPS anyway.
pub fn gateway_name(roster: &Roster, server: &RosterServer) -> String {
    match server.position == 0 && served_certificate(roster).is_none() {
        true => "gateway-1".to_owned(),
        false => server.name.clone(),
    }
}

pub fn membership_port(server: &RosterServer) -> u32 {
    server.port.saturating_sub(1)
}

/// Whether a second server has ever joined. Until then, the services listen only on loopback.
pub fn has_grown(roster: &Roster) -> bool {
    roster.servers.len() > 1
}

/// Whether the cluster is meant for more than this computer: it has a domain, or other servers may join it. Only
/// then does the supervisor listen on the network.
pub fn is_shared(roster: &Roster) -> bool {
    has_grown(roster) || !roster.tokens.is_empty() || !settings(roster).domain.is_empty()
}

pub fn settings(roster: &Roster) -> SharedSettings {
    roster.settings.clone().unwrap_or_default()
}

/// The HTTPS certificate that the gateways use. After a change of the domain, that is the old one until
/// the new one exists.
pub fn served_certificate(roster: &Roster) -> Option<&PublicCertificate> {
    let is_on = !roster.settings.as_ref()?.domain.is_empty();
    let certificate = roster.certificate.as_ref();
    certificate.filter(|one| is_on && !one.chain.is_empty())
}

/// The HTTPS certificate, if it is for the current domain.
pub fn certificate(roster: &Roster) -> Option<&PublicCertificate> {
    let domain = &roster.settings.as_ref()?.domain;
    served_certificate(roster).filter(|one| one.domain == *domain)
}

/// The number of voters that the cluster should have.
pub fn voters(roster: &Roster) -> usize {
    let chosen = usize::try_from(settings(roster).voters).unwrap_or(VOTERS_MIN);
    match has_grown(roster) {
        // An even number tolerates no more failures than the odd number below it.
        true => chosen.max(VOTERS_MIN) | 1,
        false => chosen,
    }
}

/// How many replicas a server should run: one, or more while there are fewer servers than voters.
pub fn replicas_of(roster: &Roster, id: &str) -> usize {
    let (servers, voters) = (active(roster), voters(roster));
    let Some(rank) = servers.iter().position(|one| one.id == id) else {
        return 0;
    };
    (voters / servers.len() + usize::from(rank < voters % servers.len())).max(1)
}

#[cfg(test)]
mod tests {
    use proto::v1::JoinToken;

    use super::*;

    fn of_servers(ids: &[&str], voters: u32) -> Roster {
        let server = |(position, id): (u64, &&str)| RosterServer {
            id: (*id).to_owned(),
            authority: format!("the CA of {id}"),
            position,
            ..RosterServer::default()
        };
        Roster {
            servers: (0..).zip(ids).map(server).collect(),
            settings: Some(SharedSettings {
                voters,
                ..SharedSettings::default()
            }),
            ..Roster::default()
        }
    }

    fn token(number: u64, revoked: bool) -> JoinToken {
        JoinToken {
            id: number.to_string(),
            position: number,
            revoked,
            ..JoinToken::default()
        }
    }

    #[test]
    fn an_old_or_concurrent_copy_undoes_no_removal_or_revocation() {
        let mut copies = [(); 3].map(|()| of_servers(&["a", "b", "c"], 3));
        advance(&mut copies[0], "c", State::Removed);
        copies[0].tokens = vec![token(100, true)];
        copies[1].servers[2].version = 9;
        copies[1].tokens = (40..=100).rev().map(|one| token(one, false)).collect();
        copies[2].tokens = (0..40).rev().map(|one| token(one, false)).collect();
        copies[2].settings.as_mut().expect("settings").voters = 5;
        let merged = [[0, 1, 2], [2, 1, 0], [1, 2, 0], [1, 0, 2]].map(|[first, second, third]| {
            let mut merged = copies[first].clone();
            for other in [second, third, first] {
                merge(&mut merged, &copies[other]);
            }
            merged
        });
        assert!(merged.iter().all(|one| digest(one) == digest(&merged[0])));
        assert_eq!(members(&merged[0]).len(), 2);
        assert_eq!(server(&merged[0], "c").expect("an entry").authority, "");
        assert_eq!(merged[0].tokens.len(), TOKENS_MAX);
        assert_eq!(merged[0].tokens[0], token(100, true));
    }

    #[test]
    fn ignores_the_roster_of_another_cluster() {
        let (mut own, mut other) = (of_servers(&["a"], 3), of_servers(&["b"], 3));
        other.id = "other".to_owned();
        merge(&mut own, &other);
        assert_eq!(own, of_servers(&["a"], 3));
    }

    #[test]
    fn spreads_the_replicas_over_the_servers() {
        let counts = |roster: &Roster| -> Vec<usize> {
            let ids = roster.servers.iter().map(|one| &one.id);
            ids.map(|id| replicas_of(roster, id)).collect()
        };
        assert_eq!(counts(&of_servers(&["a"], 1)), [1]);
        assert_eq!(counts(&of_servers(&["a", "b"], 1)), [2, 1]);
        assert_eq!(counts(&of_servers(&["a", "b", "c"], 4)), [2, 2, 1]);
        let mut roster = of_servers(&["a", "b", "c", "d"], 3);
        assert_eq!(counts(&roster), [1, 1, 1, 1]);
        advance(&mut roster, "a", State::Removed);
        advance(&mut roster, "c", State::Leaving);
        assert_eq!(counts(&roster), [0, 2, 0, 1]);
    }
}
