//! `chatterbox ca`: an authority for clusters that have no other one.

mod kubernetes;
mod secrets;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use tls::authority::Authority;
use tls::{Identity, Role};

use crate::cli::CaCommand;
use crate::output::Output;

/// Interval of renewal checks. When a clock is corrected, or a machine wakes up after months,
/// certificates may be expired at once, and the services wait for new ones.
pub(crate) const CHECK_EVERY: Duration = Duration::from_secs(10);
/// Subdirectory of the authority.
pub(crate) const AUTHORITY: &str = "ca";
const DAY: Duration = Duration::from_secs(24 * 3600);

pub(crate) async fn run(command: CaCommand, output: &mut Output) -> anyhow::Result<ExitCode> {
    match command {
        CaCommand::Ensure(args) => {
            let ensure_all = || ensure(&args.ca.dir, &args.ca.cluster, validity(args.ca.days));
            print_new(&ensure_all()?, output)?;
            if args.follow {
                follow(&ensure_all, output).await?;
            }
        }
        CaCommand::Issue(args) => {
            let role: Role = args.role.parse().context("--role")?;
            let identity = Identity::new(&args.ca.cluster, role).context("--cluster")?;
            let authority =
                Authority::open_or_create(&args.ca.dir.join(AUTHORITY), &args.ca.cluster)?;
            let into = args
                .into
                .unwrap_or_else(|| role_directory(&args.ca.dir, role));
            authority.issue(&identity, validity(args.ca.days), &into)?;
            print_new(&[(identity, into)], output)?;
        }
        CaCommand::Secrets(args) => {
            Box::pin(secrets::run(&args.cluster, validity(args.days), output)).await?;
        }
        CaCommand::Show { directory } => {
            let found = tls::inspect(&directory)?;
            output.line(&format!(
                "{}, serial {}, valid for {} days",
                found.identity, found.serial, found.days
            ))?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

async fn follow(
    ensure_all: &impl Fn() -> anyhow::Result<Vec<(Identity, PathBuf)>>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let shutdown = ops::shutdown::on_signals().context("cannot handle signals")?;
    loop {
        let wait = tokio::time::sleep(CHECK_EVERY);
        if shutdown.run_until_cancelled(wait).await.is_none() {
            return Ok(());
        }
        print_new(&ensure_all()?, output)?;
    }
}

fn validity(days: u64) -> Duration {
    DAY * u32::try_from(days).unwrap_or(u32::MAX)
}

fn print_new(issued: &[(Identity, PathBuf)], output: &mut Output) -> anyhow::Result<()> {
    for (identity, into) in issued {
        output.line(&format!(
            "new certificate: {identity}, in {}",
            into.display()
        ))?;
    }
    Ok(())
}

/// Directory of a role's certificate.
pub(crate) fn role_directory(directory: &Path, role: Role) -> PathBuf {
    directory.join(role.name())
}

/// Creates the authority and a valid certificate for every role, where necessary. Returns the new
/// certificates.
pub(crate) fn ensure(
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
pub(crate) fn days_left(directory: &Path) -> anyhow::Result<u64> {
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
