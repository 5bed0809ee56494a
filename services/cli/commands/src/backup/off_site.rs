//! `chatterbox backup to`: turns on the continuous archive for all servers, and creates its key if necessary.

use std::time::{Duration, Instant};

use anyhow::bail;
use clap::Args;
use cluster_client::args::{ClusterArgs, DataArgs};
use cluster_client::backup::keys::RecipientArgs;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::RECIPIENTS;
use cluster_client::status::{Services, examine};
use cluster_client::terminal::Output;
use supervisor::args::SetArgs;
use supervisor::settings::names::s3_variables;

use super::keygen;

/// Longer than the cluster needs to report a failure.
const FIRST_COPY_TIMEOUT: Duration = Duration::from_secs(40);

#[derive(Debug, Args)]
pub(crate) struct OffSiteArgs {
    /// s3://BUCKET/FOLDER, or a directory that all servers mount.
    location: String,
    /// Further settings as for `set`, such as aws_access_key_id=KEY. Without `=`, the command asks for the
    /// value [default: the AWS_ variables, or the stored credentials].
    #[arg(value_name = "NAME=VALUE")]
    settings: Vec<String>,
    #[command(flatten)]
    recipients: RecipientArgs,
    #[command(flatten)]
    data: DataArgs,
}

pub(super) async fn run(args: &OffSiteArgs, output: &mut Output) -> anyhow::Result<()> {
    let data = &args.data.data;
    let local = Local::require(data)?;
    let mut assignments = vec![format!("archive_to={}", args.location)];
    if args.location.starts_with("s3:") {
        assignments.extend(s3_variables().map(|(name, value)| format!("{name}={value}")));
    }
    let has_key = local.value(RECIPIENTS).is_some()
        || args.settings.iter().any(|one| one.contains("recipients"));
    let recipients = match args.recipients.load()? {
        None if !has_key => Some(keygen::create_in_terminal().await?.recipients()),
        given => given,
    };
    assignments.extend(recipients.map(|keys| format!("{RECIPIENTS}={keys}")));
    assignments.extend_from_slice(&args.settings);
    let set = SetArgs {
        assignments,
        timeout: 120,
        data: args.data.clone(),
    };
    Box::pin(supervisor::settings::set::run(&set, output)).await?;
    let (services, started) = (Services::of(&ClusterArgs::local(data))?, Instant::now());
    // It may be gone for a moment, while another server takes over.
    let mut last_problem = None;
    loop {
        let view = examine(&services).await;
        let problem = view.issues.iter().find(|one| one.id.starts_with("archive"));
        let is_late = started.elapsed() > FIRST_COPY_TIMEOUT;
        last_problem = problem.map(|one| one.message.clone()).or(last_problem);
        match &last_problem {
            _ if problem.is_none() && view.backups.is_some_and(|one| one.is_archive_proven()) => {
                return Ok(output.line(&format!(
                    "\nThe first copy is complete. If all servers are lost, install Chatterbox on a new one and \
                     run `chatterbox restore {}`. Keep the private key and the storage's credentials for that.",
                    args.location
                ))?);
            }
            Some(problem) if is_late => bail!("the setting is stored, but {problem}"),
            None if is_late => {
                return Ok(output.line(
                    "\nThe first copy is not complete yet. `chatterbox status` shows when it is.",
                )?);
            }
            _ => tokio::time::sleep(Duration::from_millis(500)).await,
        }
    }
}
