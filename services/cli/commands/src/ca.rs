//! `chatterbox ca`: an authority for clusters that have no other one.

mod kubernetes;
mod secrets;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use clap::{Args, Subcommand};
use cluster_client::local::ca::{AUTHORITY, CHECK_EVERY, ensure, role_directory};
use cluster_client::terminal::{Output, counted};
use tls::authority::Authority;
use tls::{Identity, Role};

const DAY: Duration = Duration::from_secs(24 * 3600);

#[derive(Debug, Subcommand)]
pub(crate) enum CaCommand {
    /// Create the CA and a certificate for each role, or renew the certificates.
    ///
    /// Creates the CA in DIR/ca if it does not exist. Writes the certificates to DIR/replica,
    /// DIR/gateway, DIR/membership and DIR/operator. Renews any certificate that has less than a
    /// third of its lifetime left.
    Ensure(CaEnsureArgs),
    /// Like `ensure`, but runs in a Kubernetes pod and stores the results in Secrets.
    ///
    /// Stores the CA in the Secret authority-tls, and the certificates in replica-tls, gateway-tls,
    /// membership-tls and operator-tls. Never replaces certificates that another CA signed.
    Secrets(CaSecretsArgs),
    /// Issue one certificate now.
    Issue(CaIssueArgs),
    /// Show a certificate's identity and remaining lifetime. Exits with 1 if it is invalid.
    Show {
        /// Directory with ca.crt, tls.crt and tls.key.
        #[arg(value_name = "DIR")]
        directory: PathBuf,
    },
}

#[derive(Debug, Args)]
pub(crate) struct CaArgs {
    /// Certificate directory. The CA is stored in DIR/ca.
    #[arg(long, value_name = "DIR")]
    pub(crate) dir: PathBuf,
    /// Cluster name. Must match CHATTERBOX_MEMBERSHIP_CLUSTER.
    #[arg(long, default_value = "chatterbox", value_name = "NAME")]
    pub(crate) cluster: String,
    /// Certificate lifetime in days.
    #[arg(long, default_value_t = 90, value_parser = clap::value_parser!(u64).range(1..=3650))]
    pub(crate) days: u64,
}

#[derive(Debug, Args)]
pub(crate) struct CaEnsureArgs {
    #[command(flatten)]
    pub(crate) ca: CaArgs,
    /// Keep running, and renew certificates when necessary.
    #[arg(long)]
    pub(crate) follow: bool,
}

#[derive(Debug, Args)]
pub(crate) struct CaSecretsArgs {
    /// Cluster name. Must match CHATTERBOX_MEMBERSHIP_CLUSTER.
    #[arg(long, default_value = "chatterbox", value_name = "NAME")]
    pub(crate) cluster: String,
    /// Certificate lifetime in days.
    #[arg(long, default_value_t = 90, value_parser = clap::value_parser!(u64).range(1..=3650))]
    pub(crate) days: u64,
}

#[derive(Debug, Args)]
pub(crate) struct CaIssueArgs {
    #[command(flatten)]
    pub(crate) ca: CaArgs,
    /// Role of the service: replica, gateway, membership or operator.
    #[arg(long, value_name = "ROLE")]
    pub(crate) role: String,
    /// Output directory for ca.crt, tls.crt and tls.key [default: the role's subdirectory of
    /// --dir].
    #[arg(long, value_name = "DIR")]
    pub(crate) into: Option<PathBuf>,
}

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
                "{}, serial {}, valid for {}",
                found.identity,
                found.serial,
                counted(found.days, "day", "days")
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
