//! A directory with a certificate authority (CA) and one certificate for each role.

use std::path::{Path, PathBuf};
use std::time::Duration;

use tls::authority::Authority;
use tls::{Identity, Role};

/// Interval of renewal checks. When a clock is corrected, or a machine wakes up after months,
/// certificates may be expired at once, and the services wait for new ones.
pub const CHECK_EVERY: Duration = Duration::from_secs(10);

/// Subdirectory of the authority.
pub const AUTHORITY: &str = "ca";

/// Directory of a role's certificate.
pub fn role_directory(directory: &Path, role: Role) -> PathBuf {
    directory.join(role.name())
}

/// Creates the authority and a valid certificate for every role, where necessary. Returns the new
/// certificates.
pub fn ensure(
    directory: &Path,
    cluster: &str,
    validity: Duration,
) -> anyhow::Result<Vec<(Identity, PathBuf)>> {
    let authority = Authority::open_or_create(&directory.join(AUTHORITY), cluster)?;
    let mut issued = Vec::new();
    for role in Role::ALL {
        let identity = Identity::new(cluster, role)?;
        let into = role_directory(directory, role);
        if authority.ensure(&identity, validity, &into)? {
            issued.push((identity, into));
        }
    }
    Ok(issued)
}

/// Remaining validity of all certificates in days. Fails if one is invalid.
pub fn days_left(directory: &Path) -> anyhow::Result<u64> {
    let found = Role::ALL.map(|role| tls::inspect(&role_directory(directory, role)));
    let mut least = u64::MAX;
    for found in found {
        least = least.min(found?.days);
    }
    Ok(least)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: Duration = Duration::from_secs(24 * 3600);

    /// An authority can be replaced as docs/operate/tls.md describes: all services trust the new
    /// one before it issues certificates.
    #[test]
    fn replaces_the_authority() {
        let directory = tempfile::tempdir().expect("directory");
        let (dir, new) = (directory.path().join("tls"), directory.path().join("new"));
        let read = |path: &Path| std::fs::read_to_string(path).expect("a file");
        let renewed = |count: usize| {
            let issued = ensure(&dir, "test", DAY).expect("renewed");
            assert_eq!(issued.len(), count);
        };
        renewed(Role::ALL.len());
        ensure(&new, "test", DAY).expect("another one");
        let before = read(&dir.join("ca/ca.crt"));
        let after = read(&new.join("ca/ca.crt"));
        let steps = [
            (format!("{before}{after}"), "both are trusted"),
            (format!("{after}{before}"), "the new one issues"),
            (after.clone(), "the old one is not trusted"),
        ];
        for (number, (certificates, what)) in steps.iter().enumerate() {
            if number == 1 {
                std::fs::copy(new.join("ca/ca.key"), dir.join("ca/ca.key")).expect(what);
                // Both authorities are in ca.crt, so a check between the two writes finds a
                // matching pair.
                renewed(0);
            }
            std::fs::write(dir.join("ca/ca.crt"), certificates).expect(what);
            renewed(Role::ALL.len());
            days_left(&dir).expect(what);
        }
        // A longer validity requires new certificates.
        let issued = ensure(&dir, "test", 90 * DAY).expect("renewed");
        assert_eq!(issued.len(), Role::ALL.len());
        for role in Role::ALL {
            assert_eq!(
                read(&super::role_directory(&dir, role).join("ca.crt")),
                after
            );
        }
        days_left(&dir).expect("issued by the new one");
    }

    #[test]
    fn renews_nothing_without_need() {
        let directory = tempfile::tempdir().expect("directory");
        let issued = ensure(directory.path(), "test", DAY).expect("made");
        assert_eq!(issued.len(), Role::ALL.len());
        assert!(
            ensure(directory.path(), "test", DAY)
                .expect("there")
                .is_empty()
        );
        assert!(ensure(directory.path(), "a/b", DAY).is_err());
    }
}
