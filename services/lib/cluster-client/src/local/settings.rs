//! The stored settings of a server and of its cluster. Each has the name of its environment variable.
//!
//! The latest change wins. `chatterbox set` is a change, and so is a variable that differs from the one of the last
//! start. A variable that is missing changes nothing, so no start turns anything off by accident.

use std::collections::BTreeMap;

use proto::v1::Setting;

use crate::local::kind::Kind;
use crate::local::roster;
use crate::local::server_file::Local;

pub const ARCHIVE_TO: &str = "CHATTERBOX_ARCHIVE_TO";
pub const RECIPIENTS: &str = "CHATTERBOX_BACKUP_RECIPIENTS";
pub const COPY_TO: &str = "CHATTERBOX_COPY_TO";
pub const COPY_UNENCRYPTED: &str = "CHATTERBOX_COPY_UNENCRYPTED";
pub const BACKUPS: &str = "CHATTERBOX_BACKUPS";
pub const KEEP: &str = "CHATTERBOX_KEEP";
pub const PUBLIC_TLS: &str = "CHATTERBOX_GATEWAY_PUBLIC_TLS";
pub const FILE_STORAGE: &str = "CHATTERBOX_REPLICA_FILE_STORAGE";
/// The settings of the archiver and of backups.
pub const OF_BACKUPS: [&str; 9] = [
    ARCHIVE_TO,
    "CHATTERBOX_ARCHIVE_WINDOW",
    "CHATTERBOX_ARCHIVE_BASE_EVERY",
    "CHATTERBOX_ARCHIVE_KEEP_MONTHLY",
    RECIPIENTS,
    COPY_TO,
    COPY_UNENCRYPTED,
    BACKUPS,
    KEEP,
];

/// The settings of a service that name an address, a file or a property of one machine.
const PER_SERVER: [&str; 6] = [
    "CONFIG",
    "METRICS",
    "PUBLIC_TLS",
    "SCRATCH_DIR",
    "WORKER_THREADS",
    "ZONE",
];
/// The settings of a service that the supervisor chooses.
const MANAGED: [&str; 11] = [
    "ADVERTISE",
    "ALLOW_PLAINTEXT",
    "CLUSTER",
    "DATA",
    "DRAINED_HOSTS",
    "LISTEN",
    "MEMBERSHIP",
    "NAME",
    "REPLICAS",
    "TLS",
    "TRIAL",
];
/// Either names the source of the S3 credentials.
pub const AWS_IDENTITY: [&str; 2] = ["AWS_ACCESS_KEY_ID", "AWS_PROFILE"];
const AWS_CREDENTIALS: [&str; 4] = [
    "AWS_ACCESS_KEY_ID",
    "AWS_PROFILE",
    "AWS_SECRET_ACCESS_KEY",
    "AWS_SESSION_TOKEN",
];

pub type Environment = BTreeMap<String, String>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    Cluster,
    Server,
}

/// Where a variable is stored. `None`: it is not.
pub fn scope(name: &str) -> Option<Scope> {
    let mut prefixes = Kind::SERVICES.into_iter().map(Kind::prefix);
    match prefixes.find_map(|prefix| name.strip_prefix(prefix)) {
        Some(key) if MANAGED.contains(&key) => None,
        Some(key) if PER_SERVER.contains(&key) => Some(Scope::Server),
        Some(_) => Some(Scope::Cluster),
        None => (OF_BACKUPS.contains(&name) || name.starts_with("AWS_")).then_some(Scope::Cluster),
    }
}

/// The variables of this process that a start stores. `demo` is dangerous, so its variable lasts for one start.
pub fn variables() -> Environment {
    let text = |(name, value): (std::ffi::OsString, std::ffi::OsString)| {
        Some((name.into_string().ok()?, value.into_string().ok()?))
    };
    let all = std::env::vars_os().filter_map(text);
    all.filter(|(name, _)| scope(name).is_some() && !name.ends_with("_DEMO"))
        .collect()
}

/// Compares values without revealing or storing them.
pub fn hash(value: &str) -> u64 {
    let hash = roster::sha256(value.as_bytes());
    u64::from_le_bytes(hash.first_chunk().copied().unwrap_or_default())
}

fn find<'a>(values: &'a [Setting], name: &str) -> Option<&'a Setting> {
    values.iter().find(|one| one.name == name)
}

impl Local {
    /// The stored setting that applies to this server.
    pub fn setting(&self, name: &str) -> Option<&Setting> {
        let both = [&self.roster.values, &self.machine.values];
        // If the versions are equal, this server's own value wins.
        both.into_iter()
            .filter_map(|values| find(values, name))
            .max_by_key(|one| one.version)
    }

    /// A stored value that is not empty.
    pub fn value(&self, name: &str) -> Option<&str> {
        self.setting(name)
            .map(|one| one.value.as_str())
            .filter(|value| !value.is_empty())
    }

    /// All stored settings, as variables that override the inherited ones. An empty value unsets one.
    pub fn environment(&self) -> Environment {
        let all = self.roster.values.iter().chain(&self.machine.values);
        let applying = all.filter_map(|one| self.setting(&one.name));
        applying
            .map(|one| (one.name.clone(), one.value.clone()))
            .collect()
    }

    /// The value that a service gets for `key`, also from its configuration file.
    pub fn look_up(&self, kind: Kind, key: &str) -> Option<String> {
        ops::config::look_up(kind.prefix(), key, |name| match self.setting(name) {
            Some(stored) => Some(stored.value.clone()),
            None => std::env::var(name).ok(),
        })
    }

    /// Changes a setting for all servers, or for this one if that is its [`scope`].
    pub fn set(&mut self, name: &str, value: &str, source: &str) {
        // Copies that have not met yet may count alike, but the clock tells which change came later.
        let version = self.setting(name).map_or(0, |one| one.version) + 1;
        let version = version.max(ops::clock::now_ms());
        self.store(
            scope(name).unwrap_or(Scope::Server),
            name,
            value,
            version,
            source,
        );
    }

    fn store(&mut self, scope: Scope, name: &str, value: &str, version: u64, source: &str) {
        let [name, value, source] = [name, value, source].map(str::to_owned);
        let setting = Setting {
            name,
            value,
            version,
            source,
        };
        let replace = |values: &mut Vec<Setting>| {
            values.retain(|one| one.name != setting.name);
            roster::merge_values(values, std::slice::from_ref(&setting));
        };
        match scope {
            Scope::Cluster => replace(&mut self.roster.values),
            Scope::Server => self.change_machine(|machine| replace(&mut machine.values)),
        }
    }

    /// Makes a value apply to this server alone, until the setting is next changed for all.
    pub fn override_here(&mut self, name: &str, value: &str, source: &str) {
        let version = self.setting(name).map_or(0, |one| one.version).max(1);
        self.store(Scope::Server, name, value, version, source);
    }

    /// Adds values that version 1.1.0 has stored. Any other value overrides them.
    pub fn add_old_values(&mut self, values: impl IntoIterator<Item = (String, String)>) {
        for (name, value) in values {
            if scope(&name) == Some(Scope::Cluster) && find(&self.roster.values, &name).is_none() {
                self.store(Scope::Cluster, &name, &value, 0, "an earlier version");
            }
        }
    }

    /// Removes the `AWS_` variables that are an operator's own: credentials are stored, and `given` names no bucket.
    /// Returns whether they differ from the stored ones.
    pub fn remove_foreign_credentials(&self, given: &mut Environment) -> bool {
        let names_bucket = |(name, value): (&String, &String)| {
            value.starts_with("s3://") || name == "CHATTERBOX_REPLICA_CONFIG"
        };
        if AWS_IDENTITY.iter().all(|name| self.value(name).is_none())
            || given.iter().any(names_bucket)
        {
            return false;
        }
        let foreign: Environment = given
            .extract_if(.., |name, _| name.starts_with("AWS_"))
            .collect();
        foreign
            .iter()
            .any(|(name, value)| self.value(name) != Some(value))
    }

    /// Stores the variables of a start that differ from those of the last start.
    pub fn import(&mut self, mut given: Environment) {
        let uses_s3 = given
            .values()
            .chain(self.environment().values())
            .any(|one| one.starts_with("s3://"));
        if !uses_s3 && self.look_up(Kind::Replica, "file_storage").is_none() {
            // They are the operator's own.
            given.retain(|name, _| !name.starts_with("AWS_"));
        }
        let seen = given
            .iter()
            .map(|(name, value)| (name.clone(), hash(value)))
            .collect();
        let is_new = |name: &str, value: &str| self.machine.seen.get(name) != Some(&hash(value));
        let is_other_identity = |name: &&str| {
            given
                .get(*name)
                .is_some_and(|value| is_new(name, value) && self.value(name) != Some(value))
        };
        let mut changed = Environment::new();
        if AWS_IDENTITY.iter().any(is_other_identity) {
            // The token of an earlier key, or a key beside a new profile, would spoil the new credentials.
            let outdated = AWS_CREDENTIALS
                .into_iter()
                .filter(|name| !given.contains_key(*name) && self.value(name).is_some());
            changed.extend(outdated.map(|name| (name.to_owned(), String::new())));
        }
        changed.extend(
            given
                .into_iter()
                .filter(|(name, value)| is_new(name, value)),
        );
        // Until 1.1.0 each server had its own variables, and they may differ on purpose.
        let is_upgrade = self.machine.version == 0 && roster::has_grown(&self.roster);
        let is_first = roster::members(&self.roster)
            .first()
            .is_some_and(|one| one.id == self.own);
        let source = format!("the environment of {}", self.server().name);
        for (name, value) in changed {
            let is_shared = scope(&name) == Some(Scope::Cluster);
            let is_own = self.setting(&name) == find(&self.machine.values, &name);
            match self
                .setting(&name)
                .map(|one| (one.version, one.value == value))
            {
                None | Some((0 | 1, _)) if is_upgrade => {
                    if is_first && is_shared {
                        self.store(Scope::Cluster, &name, &value, 1, &source);
                    } else {
                        self.override_here(&name, &value, &source);
                    }
                }
                Some((_, is_equal)) if is_equal || is_upgrade => {}
                Some(_) if is_own => self.override_here(&name, &value, &source),
                _ => self.set(&name, &value, &source),
            }
        }
        self.change_machine(|machine| machine.seen = seen);
        self.machine.version = self.machine.version.max(1);
    }

    /// The stored settings that a command such as `backup` lacks in its environment `given`. A variable of the command
    /// wins, unless it is the one that the last start has seen.
    pub fn missing_from(&self, given: &Environment) -> Environment {
        let is_chosen = |name: &str| {
            given.get(name).is_some_and(|value| {
                self.machine.seen.get(name) != Some(&hash(value)) && self.value(name) != Some(value)
            })
        };
        // A key for one provider must not go to the stored endpoint of another.
        let has_own_identity = AWS_IDENTITY.into_iter().any(is_chosen);
        let mut missing = self.environment();
        missing.retain(|name, value| {
            let is_foreign = has_own_identity && name.starts_with("AWS_");
            !is_chosen(name) && !is_foreign && given.get(name).map_or("", String::as_str) != value
        });
        missing
    }
}

#[cfg(test)]
mod tests {
    use proto::v1::RosterServer;

    use super::*;

    const SMTP: &str = "CHATTERBOX_GATEWAY_SMTP_URL";

    fn server(own: &str, ids: &[&str]) -> Local {
        let mut local = Local {
            own: own.to_owned(),
            ..Local::default()
        };
        let entry = |id: &&str| RosterServer {
            id: (*id).to_owned(),
            ..RosterServer::default()
        };
        local.roster.servers = ids.iter().map(entry).collect();
        local
    }

    fn variables(pairs: &[(&str, &str)]) -> Environment {
        pairs
            .iter()
            .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
            .collect()
    }

    #[test]
    fn the_latest_change_wins_and_a_missing_variable_is_none() {
        let mut local = server("a", &["a"]);
        let mut start = |set: Option<&str>, given: &[(&str, &str)]| {
            set.inspect(|value| local.set(SMTP, value, "set"));
            local.import(variables(given));
            local.value(SMTP).map(str::to_owned)
        };
        assert_eq!(start(None, &[(SMTP, "one")]).as_deref(), Some("one"));
        assert_eq!(start(Some("two"), &[(SMTP, "one")]).as_deref(), Some("two"));
        assert_eq!(start(None, &[(SMTP, "three")]).as_deref(), Some("three"));
        assert_eq!(start(None, &[]).as_deref(), Some("three"));
        assert_eq!(start(None, &[(SMTP, "")]), None);
    }

    #[test]
    fn servers_of_the_previous_release_keep_their_own_values_until_one_is_set() {
        let [mut a, mut b] = ["a", "b"].map(|own| server(own, &["a", "b"]));
        b.add_old_values(variables(&[(SMTP, "copied"), (ARCHIVE_TO, "/copied")]));
        a.import(variables(&[(SMTP, "of a"), (ARCHIVE_TO, "/of a")]));
        b.import(variables(&[(SMTP, "of b")]));
        roster::merge(&mut b.roster, &a.roster);
        roster::merge(&mut a.roster, &b.roster);
        assert_eq!([a.value(SMTP), b.value(SMTP)], [Some("of a"), Some("of b")]);
        assert_eq!(b.value(ARCHIVE_TO), Some("/of a"));
        a.set(SMTP, "new", "set");
        roster::merge(&mut b.roster, &a.roster);
        b.import(variables(&[(SMTP, "of b")]));
        assert_eq!(b.value(SMTP), Some("new"));
    }

    #[test]
    fn stores_s3_credentials_only_for_a_bucket_and_never_mixes_two_sets() {
        let [key, _, secret, token] = AWS_CREDENTIALS;
        let mut local = server("a", &["a"]);
        let first = [(key, "1"), (secret, "s1"), (token, "t1")];
        local.import(variables(&first));
        assert_eq!(local.environment(), Environment::new());
        local.set(ARCHIVE_TO, "s3://bucket/archive", "set");
        local.import(variables(&first));
        assert_eq!(local.missing_from(&variables(&[])).len(), 4);
        let own = local.missing_from(&variables(&[(key, "2"), (secret, "s2")]));
        assert_eq!(own, variables(&[(ARCHIVE_TO, "s3://bucket/archive")]));
        let mut of_shell = variables(&[("AWS_PROFILE", "work"), (SMTP, "one")]);
        assert!(local.remove_foreign_credentials(&mut of_shell));
        assert_eq!(of_shell, variables(&[(SMTP, "one")]));
        let bucket = (ARCHIVE_TO, "s3://bucket/archive");
        let mut rotated = variables(&[bucket, (key, "2"), (secret, "s2")]);
        assert!(!local.remove_foreign_credentials(&mut rotated));
        local.import(rotated);
        assert_eq!(
            [key, secret, token].map(|name| local.value(name)),
            [Some("2"), Some("s2"), None]
        );
    }
}
