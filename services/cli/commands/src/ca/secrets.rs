//! `chatterbox ca secrets`: keeps the authority and the certificates of the roles in Secrets.
//!
//! The Secrets are unpacked into a temporary directory, where the code of `ca ensure` decides what to
//! renew. Must hold: no certificate is replaced by one of another authority, and runs at the same time
//! end with one authority.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use cluster_client::local::ca::{AUTHORITY, ensure, role_directory};
use cluster_client::terminal::Output;
use serde_json::{Value, json};
use tls::authority::{CA_KEY_FILE, is_signed_by};
use tls::{CA_FILE, CERTIFICATE_FILE, KEY_FILE, Role};

use super::kubernetes::{Api, Written};

const AUTHORITY_SECRET: &str = "authority-tls";
const AUTHORITY_FILES: &[&str] = &[CA_FILE, CA_KEY_FILE];
const ROLE_FILES: &[&str] = &[CA_FILE, CERTIFICATE_FILE, KEY_FILE];
/// A second run causes at most one conflict for each of the five Secrets.
const ATTEMPTS_MAX: usize = 10;

/// The Secrets that exist, by name.
type Secrets = BTreeMap<String, Value>;

pub(super) async fn run(
    cluster: &str,
    validity: Duration,
    output: &mut Output,
) -> anyhow::Result<()> {
    let api = Api::of_this_pod()?;
    'attempts: for _ in 0..ATTEMPTS_MAX {
        // The authority is written first and read last. So a run that sees a certificate of
        // another run also sees its authority.
        let roles = Role::ALL.map(secret_name);
        let mut found = Secrets::new();
        for name in roles.into_iter().chain([AUTHORITY_SECRET.to_owned()]) {
            if let Some(secret) = api.get(&name).await? {
                found.insert(name, secret);
            }
        }
        for (name, secret) in plan(&found, cluster, validity)? {
            if api.write(&name, &secret).await? == Written::Conflict {
                continue 'attempts;
            }
            output.line(&format!("new certificate in the Secret {name}"))?;
        }
        output.line("all certificates are up to date")?;
        return Ok(());
    }
    bail!(
        "another client changed the Secrets during each of {ATTEMPTS_MAX} attempts: make sure \
         that only one tool manages them"
    );
}

fn secret_name(role: Role) -> String {
    format!("{}-tls", role.name())
}

/// The Secrets to write, the authority first. The caller must stop at the first conflict.
fn plan(
    found: &Secrets,
    cluster: &str,
    validity: Duration,
) -> anyhow::Result<Vec<(String, Value)>> {
    require_one_authority(found)?;
    let scratch = tempfile::tempdir()
        .context("cannot create a temporary directory: the pod needs a writable /tmp")?;
    let mut places = vec![(
        AUTHORITY_SECRET.to_owned(),
        "Opaque",
        scratch.path().join(AUTHORITY),
        AUTHORITY_FILES,
    )];
    for role in Role::ALL {
        let directory = role_directory(scratch.path(), role);
        places.push((
            secret_name(role),
            "kubernetes.io/tls",
            directory,
            ROLE_FILES,
        ));
    }
    for (name, _, directory, files) in &places {
        if let Some(secret) = found.get(name) {
            unpack(secret, files, directory)
                .with_context(|| format!("cannot unpack the Secret {name}"))?;
        }
    }
    ensure(scratch.path(), cluster, validity)
        .with_context(|| format!("cannot issue certificates with the Secret {AUTHORITY_SECRET}"))?;
    let mut writes = Vec::new();
    for (name, kind, directory, files) in places {
        let before = found.get(&name);
        // An update keeps the `resourceVersion` and whatever others have added to the Secret.
        let mut secret = before.cloned().unwrap_or_else(
            || json!({"apiVersion": "v1", "kind": "Secret", "type": kind, "metadata": {"name": name}}),
        );
        for file in files {
            let content = fs::read(directory.join(file))?;
            secret["data"][*file] = json!(STANDARD.encode(content));
        }
        if before != Some(&secret) {
            secret["metadata"]["labels"]["app.kubernetes.io/name"] = json!("chatterbox");
            writes.push((name, secret));
        }
    }
    Ok(writes)
}

/// Pods receive a changed Secret at different times. With certificates of a new authority, they would
/// refuse each other until the last one has it.
fn require_one_authority(found: &Secrets) -> anyhow::Result<()> {
    let authority = found.get(AUTHORITY_SECRET);
    let trusted = authority.and_then(|secret| content(secret, CA_FILE));
    let trusted = trusted.unwrap_or_default();
    let is_foreign = |name: &String| {
        let secret = found.get(name);
        let certificate = secret.and_then(|secret| content(secret, CERTIFICATE_FILE));
        certificate.is_some_and(|certificate| !is_signed_by(&certificate, &trusted))
    };
    let names = Role::ALL.map(secret_name);
    let foreign: Vec<String> = names.into_iter().filter(is_foreign).collect();
    let problem = match authority {
        Some(_) => "did not sign",
        None => "is missing, so no known CA signed",
    };
    ensure!(
        foreign.is_empty(),
        "the Secret {AUTHORITY_SECRET} {problem} the certificates in {}; they were left \
         unchanged. If another tool such as cert-manager renews them, do not run this command. \
         If you have the CA that signed them, store it with: kubectl create secret generic \
         {AUTHORITY_SECRET} --from-file={CA_FILE} --from-file={CA_KEY_FILE}. Otherwise, delete \
         these Secrets, run this command again and restart all pods, which causes downtime",
        foreign.join(", ")
    );
    Ok(())
}

/// `None`: the Secret has no such key, or its value is empty.
fn content(secret: &Value, file: &str) -> Option<Vec<u8>> {
    let decoded = STANDARD.decode(secret["data"][file].as_str()?).ok();
    decoded.filter(|content| !content.is_empty())
}

fn unpack(secret: &Value, files: &[&str], directory: &Path) -> std::io::Result<()> {
    fs::create_dir(directory)?;
    for file in files {
        if let Some(content) = content(secret, file) {
            fs::write(directory.join(file), content)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{AUTHORITY_SECRET, Duration, Secrets, json, plan};

    const DAY: Duration = Duration::from_secs(24 * 3600);

    const ROLES: usize = tls::Role::ALL.len();

    fn created(validity: Duration) -> Secrets {
        let writes = plan(&Secrets::new(), "test", validity).expect("planned");
        assert_eq!(writes.len(), 1 + ROLES);
        assert_eq!(writes[0].0, AUTHORITY_SECRET);
        writes.into_iter().collect()
    }

    #[test]
    fn creates_only_what_is_missing() {
        let mut found = created(DAY);
        for secret in found.values() {
            let labels = &secret["metadata"]["labels"];
            assert_eq!(labels["app.kubernetes.io/name"], "chatterbox");
        }
        assert!(plan(&found, "test", DAY).expect("planned").is_empty());
        found.remove("gateway-tls");
        let writes = plan(&found, "test", DAY).expect("planned");
        assert_eq!(writes.len(), 1);
        assert_eq!(writes[0].0, "gateway-tls");
        assert!(writes[0].1["data"]["ca.key"].is_null());
    }

    #[test]
    fn renews_with_the_same_authority_and_the_version_that_was_read() {
        // A validity of zero makes certificates that have expired.
        for validity in [Duration::ZERO, 29 * DAY] {
            let mut found = created(validity);
            for secret in found.values_mut() {
                secret["metadata"]["resourceVersion"] = json!("7");
            }
            let writes = plan(&found, "test", 90 * DAY).expect("planned");
            assert_eq!(writes.len(), ROLES);
            for (name, secret) in writes {
                assert_eq!(secret["metadata"]["resourceVersion"], "7");
                assert_eq!(secret["data"]["ca.crt"], found[&name]["data"]["ca.crt"]);
                assert_ne!(secret["data"]["tls.crt"], found[&name]["data"]["tls.crt"]);
            }
        }
    }

    #[test]
    fn refuses_certificates_of_another_authority() {
        let mut found = created(DAY);
        let foreign = created(DAY).remove("replica-tls").expect("a Secret");
        found.insert("replica-tls".to_owned(), foreign);
        let error = plan(&found, "test", DAY).expect_err("refused").to_string();
        assert!(
            error.contains("did not sign the certificates in replica-tls;"),
            "{error}"
        );
    }

    #[test]
    fn refuses_to_replace_a_lost_authority() {
        let mut found = created(DAY);
        found.remove(AUTHORITY_SECRET);
        let error = plan(&found, "test", DAY).expect_err("refused").to_string();
        assert!(error.contains("authority-tls is missing"), "{error}");
    }
}
