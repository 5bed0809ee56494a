//! Creates the data directories of a new cluster's replicas.

use std::path::{Path, PathBuf};

use anyhow::{Context, bail, ensure};
use archive::{Audit, CreatedCluster, Manifest, Plan, PlannedVoter, Progress, Source};
use clap::Args;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{LOCAL_CLUSTER, Plan as LocalPlan};
use cluster_client::local::state::State;
use cluster_client::terminal::{Output, ProgressLine, shell_word};
use ops::clock::now_ms;
use proto::v1::ArchiveSettings;
use serde_json::{Value, json};

pub(crate) struct NewCluster {
    pub(crate) plan: Plan,
    /// Where to continue archiving, if that is known better than the restored state knows it.
    pub(crate) archive: Option<ArchiveSettings>,
    /// Data directory and processes, if the cluster is a local one.
    local: Option<(PathBuf, LocalPlan)>,
}

/// The cluster that the state comes from.
#[derive(Default)]
pub(crate) struct OldCluster {
    pub(crate) cluster_name: String,
    pub(crate) shard: u32,
    pub(crate) restore_generation: u64,
}

impl OldCluster {
    pub(crate) fn of(manifest: &Manifest) -> Self {
        Self {
            cluster_name: manifest.cluster_name.clone(),
            shard: manifest.shard,
            restore_generation: manifest.restore_generation,
        }
    }
}

impl NewCluster {
    /// Plans a new cluster from the flags, without writing anything.
    pub(crate) fn new(args: &NewClusterArgs, old: &OldCluster) -> anyhow::Result<Self> {
        let (cluster_name, voters, local) = match &args.data {
            Some(data) => {
                let local = LocalPlan::new(args.port, args.base_port, args.replicas, None, None);
                require_unused(data)?;
                let replicas = local.processes().into_iter();
                let replicas = replicas.filter(|process| process.kind == Kind::Replica);
                let voters = replicas.map(|process| PlannedVoter {
                    directory: data.join(&process.name),
                    address: process.address(),
                });
                let voters = voters.collect();
                (
                    LOCAL_CLUSTER.to_owned(),
                    voters,
                    Some((data.clone(), local)),
                )
            }
            None => {
                let voters = args.voter.iter().map(|voter| planned_voter(voter));
                let voters = voters.collect::<anyhow::Result<Vec<_>>>()?;
                let name = args.cluster.as_deref().unwrap_or(&old.cluster_name);
                (name.to_owned(), voters, None)
            }
        };
        let plan = Plan {
            cluster_name,
            shard: old.shard,
            restore_generation: archive::next_restore_generation(old.restore_generation, now_ms()),
            voters,
        };
        plan.check()?;
        Ok(Self {
            plan,
            archive: None,
            local,
        })
    }

    /// Checks the flags before the old cluster is known, so that a long restore does not fail at its end.
    pub(crate) fn check(args: &NewClusterArgs) -> anyhow::Result<()> {
        let any = OldCluster {
            cluster_name: LOCAL_CLUSTER.to_owned(),
            ..OldCluster::default()
        };
        Self::new(args, &any).map(drop)
    }

    pub(crate) fn replicas(&self) -> u64 {
        self.plan.voters.len() as u64
    }

    pub(crate) fn create(
        &self,
        mut source: Source,
        audit: &Audit,
        output: &mut Output,
    ) -> anyhow::Result<CreatedCluster> {
        source.changes.restored_ms = Some(audit.made_ms);
        let mut line = ProgressLine::default();
        let created =
            archive::create_cluster(&source, &self.plan, audit, |progress| match progress {
                Progress::PreparingState => line.show_step("Checking and preparing the state"),
                Progress::Copying(to, 0) => {
                    line.show_step(&format!("Copying the data to {}", to.display()))
                }
                Progress::Copying(to, chunks) => {
                    line.show(|| format!("File chunks in {}: {chunks}", to.display()))
                }
            })?;
        if let Some((data, local)) = &self.local {
            State::new(local.clone()).save(data)?;
        }
        output.line(&format!(
            "New cluster {} ({}), restore generation {}, first slot {}.",
            self.plan.cluster_name,
            created.cluster_id,
            self.plan.restore_generation,
            created.first_slot
        ))?;
        Ok(created)
    }

    pub(crate) fn how_to_start(&self, created: &CreatedCluster) -> String {
        let mut lines = Vec::new();
        for (number, planned_voter) in (1..).zip(&self.plan.voters) {
            let PlannedVoter { directory, address } = planned_voter;
            lines.push(format!("  r{number}  {address}  {}", directory.display()));
        }
        let archive = self.archive.as_ref().or(created.archive.as_ref());
        let options = archive.map_or_else(String::new, |archive| {
            format!(
                " --archive-to {} --recipient {}",
                shell_word(&archive.location),
                archive.recipients
            )
        });
        if created.expects_archiver || archive.is_some() {
            lines.push(
                "To continue archiving, start the new cluster with the archive's location. For a test \
                 copy, leave it out and run `chatterbox archive off` in the copy."
                    .to_owned(),
            );
        }
        lines.push(match &self.local {
            Some((data, _)) => format!(
                "Start it with: chatterbox up --data {}{options}",
                shell_word(data.display())
            ),
            None => format!(
                "Start the membership service on an empty directory with the settings \
                 cluster={} and replicas={}. Then start these replicas, followed by the \
                 gateways. The cluster is ready once all replicas are running.",
                self.plan.cluster_name,
                self.plan.voters.len()
            ),
        });
        lines.join("\n")
    }
}

/// Target of a new cluster: a local one, or one directory per voter.
#[derive(Debug, Default, Args)]
pub(crate) struct NewClusterArgs {
    /// Data directory. A cluster in it is replaced and restarted. In a new directory, the cluster is only
    /// created [default: CHATTERBOX_DATA, or ./data].
    #[arg(long, value_name = "DIR", conflicts_with = "voter")]
    pub(crate) data: Option<PathBuf>,
    /// Number of replicas in the new local cluster, 1 to 7 [default: 3].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=7))]
    pub(crate) replicas: Option<u16>,
    /// First gateway port of the new local cluster [default: 1050].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) port: Option<u16>,
    /// First replica port of the new local cluster [default: the gateway's port + 11].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    pub(crate) base_port: Option<u16>,
    /// New data directory and address of a voter. Repeat it for each voter.
    #[arg(long, value_name = "DIR=HOST:PORT")]
    pub(crate) voter: Vec<String>,
    /// Name of the new cluster, for use with --voter. Must match the membership service's `cluster`
    /// setting [default: the old name].
    #[arg(long, value_name = "NAME", conflicts_with = "data")]
    pub(crate) cluster: Option<String>,
}

/// Describes this operation, for a file that is kept beside the new data.
pub(crate) fn audit(action: &'static str, source: Value) -> Audit {
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    Audit {
        action,
        made_ms: now_ms(),
        program: format!("chatterctl {}", env!("CARGO_PKG_VERSION")),
        user: std::env::var("USER").unwrap_or_default(),
        host: host.trim().to_owned(),
        source,
        new_cluster: json!(null),
    }
}

fn require_unused(data: &Path) -> anyhow::Result<()> {
    ensure!(
        State::load(data)?.is_none() && !data.join("membership").exists(),
        "{} already contains a cluster: choose another directory with --data",
        data.display()
    );
    Ok(())
}

/// `DIR=HOST:PORT`.
fn planned_voter(voter: &str) -> anyhow::Result<PlannedVoter> {
    let (directory, address) = voter
        .rsplit_once('=')
        .with_context(|| format!("--voter `{voter}` must be DIR=HOST:PORT"))?;
    if directory.is_empty() {
        bail!("--voter `{voter}` must begin with a directory");
    }
    Ok(PlannedVoter {
        directory: directory.into(),
        address: address.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn old() -> OldCluster {
        OldCluster {
            cluster_name: "old".to_owned(),
            shard: 0,
            restore_generation: 7,
        }
    }

    /// The directories, addresses and name are those that `up` expects.
    #[test]
    fn creates_a_local_cluster_for_up() {
        let directory = tempfile::tempdir().expect("directory");
        let data = directory.path().join("new");
        let args = NewClusterArgs {
            data: Some(data.clone()),
            port: Some(2050),
            ..NewClusterArgs::default()
        };
        let created = NewCluster::new(&args, &old()).expect("possible");
        assert_eq!(created.plan.cluster_name, "local");
        assert!(created.plan.restore_generation > 7);
        let voters: Vec<_> = created
            .plan
            .voters
            .iter()
            .map(|planned_voter| &*planned_voter.address)
            .collect();
        assert_eq!(
            voters,
            ["127.0.0.1:2061", "127.0.0.1:2062", "127.0.0.1:2063"]
        );
        assert_eq!(created.plan.voters[2].directory, data.join("r3"));
        std::fs::create_dir_all(data.join("membership")).expect("directory");
        let error = NewCluster::new(&args, &old()).err().expect("in use");
        assert!(error.to_string().contains("already"), "{error}");
    }

    #[test]
    fn parses_voters_or_names_them_in_errors() {
        let voter = |voters: &[&str]| {
            let args = NewClusterArgs {
                voter: voters.iter().map(|voter| (*voter).to_owned()).collect(),
                ..NewClusterArgs::default()
            };
            NewCluster::new(&args, &old()).map(|created| created.plan)
        };
        let plan = voter(&["no/such=a/r1=h:1", "no/such/r2=h:2"]).expect("possible");
        assert_eq!(plan.cluster_name, "old");
        assert_eq!(plan.voters[0].directory, Path::new("no/such=a/r1"));
        for bad in ["r1", "=h:1", "r1=h", "r1=:1", "r1=h:0"] {
            let error = format!("{:#}", voter(&[bad]).expect_err(bad));
            assert!(
                error.contains(bad.split('=').next_back().unwrap_or(bad)),
                "{error}"
            );
        }
        assert!(voter(&["a=h:1", "b=h:1"]).is_err(), "one address twice");
    }
}
