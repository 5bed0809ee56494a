//! Replaces the cluster of this server with a restored one, and starts it.
//!
//! Must hold: before the operator has confirmed, nothing changes, and only a server that does not work is stopped.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail, ensure};
use archive::Access;
use cluster_client::args::{ClusterArgs, DataArgs};
use cluster_client::backup::daily;
use cluster_client::local::plan::{Plan, REPLICAS_MAX};
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{ARCHIVE_TO, COPY_TO};
use cluster_client::local::state::{Lock, State, elsewhere};
use cluster_client::status::view::View;
use cluster_client::status::{Services, collect};
use cluster_client::terminal::Output;
use supervisor::replace;

use super::args::{RecoveryArgs, RestoreArgs};
use super::new_cluster::{NewCluster, NewClusterArgs};
use super::prepared::{self, Prepared};
use super::sources::{self, Found, Kind};
use super::{from_replica, space};
use crate::interrupt::interruptible;
use crate::package;

pub(super) async fn run(
    args: &RestoreArgs,
    data: &Path,
    output: &mut Output,
) -> anyhow::Result<()> {
    let state = State::load(data)?;
    ensure!(
        state.is_some() || args.source.is_some(),
        "there is no cluster in {}: name the backup or the archive to restore{}",
        data.display(),
        elsewhere()
    );
    package::require_root_for(data)?;
    let was_running = state.is_some() && Lock::is_held(data)?;
    let view = match was_running {
        true => Some(collect(&Services::of(&ClusterArgs::local(data))?).await),
        false => None,
    };
    let server = Server {
        data,
        plan: state.map(|state| state.plan),
        // A restore is also the remedy for a lost roster.
        local: Local::load(data).ok().flatten(),
        view,
    };
    let result = interruptible(Box::pin(server.restore(args, output))).await;
    if data.exists() && !Lock::is_held(data)? {
        package::give_to_owner(data)?;
        if matches!(result, Ok(true)) {
            return start_restored(data);
        }
        if was_running {
            // Without a quorum, it would wait in vain.
            package::command_for(data, &["up", "--timeout", "0"])?.output()?;
        }
    }
    result.map(drop)
}

/// Waits until the chat is at its domain, and says how the other servers join.
fn start_restored(data: &Path) -> anyhow::Result<()> {
    let roster = Local::require(data)?.roster;
    let domain = roster::settings(&roster).domain;
    let up = match domain.as_str() {
        "" => vec!["up"],
        domain => vec!["up", "--domain", domain],
    };
    // A large state takes minutes to start.
    let is_up = package::command_for(data, &up)?
        .args(["--timeout", "900"])
        .status()?
        .success();
    ensure!(
        is_up,
        "the data is restored. Remove the cause above, and run `chatterbox {}`",
        up.join(" ")
    );
    if domain.is_empty() && roster::has_grown(&roster) {
        package::command_for(data, &["server", "token"])?.status()?;
    }
    Ok(())
}

struct Server<'a> {
    data: &'a Path,
    plan: Option<Plan>,
    local: Option<Local>,
    /// The cluster before this command, if this server was running.
    view: Option<View>,
}

impl Server<'_> {
    /// Returns whether the cluster was replaced.
    async fn restore(&self, args: &RestoreArgs, output: &mut Output) -> anyhow::Result<bool> {
        ensure!(
            !args.test_copy
                || !self
                    .states()
                    .any(|state| Access::of(&state).ok().is_none_or(|one| one.accounts > 0)),
            "a test copy must not replace the cluster in {}: add --data with a new directory and --port, or use another \
             machine",
            self.data.display()
        );
        let has_quorum = self.view.as_ref().is_some_and(|view| view.quorum);
        let found = match &args.source {
            Some(location) => {
                if location
                    .canonicalize()
                    .is_ok_and(|path| path.join("log.db").exists())
                {
                    let works = self.view.as_ref().is_some_and(|view| view.writable);
                    ensure!(!works, "the cluster works, so it needs no replica restored");
                    self.stop(output).await?;
                }
                sources::newest_first(sources::find(location, args).await?, None)
            }
            None if args.recovery != RecoveryArgs::default() => {
                let archive = self
                    .local
                    .as_ref()
                    .and_then(|local| local.value(ARCHIVE_TO));
                let archive =
                    archive.context("this server has no archive: name the one to restore")?;
                sources::find(Path::new(archive), args).await?
            }
            None => self.whatever_is_left(args, output).await?,
        };
        let archived = sources::current_archive(&found);
        let mut prepared = prepared::first_usable(found, args, true, output).await?;
        prepared.is_current |= archived
            .is_some_and(|(cluster, slot)| cluster == prepared.cluster && slot <= prepared.slot());
        let (old, given) = (self.plan.as_ref(), &args.new);
        let plan = Plan::new(given.port, given.base_port, given.replicas, None, old);
        space::fit(&mut prepared.source, self.data, plan.replicas.into())?;
        if !has_quorum {
            self.stop(output).await?;
            self.add_local_revocations(&mut prepared, args, false)?;
        }
        let was_current = prepared.is_current;
        prepared.is_current |=
            has_quorum && self.states().any(|state| is_same_team(&state, &prepared));
        output.line(&prepared.access_notice(args))?;
        if args.dry_run {
            output.line("This was a dry run. Nothing was changed.")?;
            return Ok(false);
        }
        output.line(&self.consequences(args))?;
        args.confirm(output).await?;
        if has_quorum {
            self.stop(output).await?;
            prepared.is_current = was_current;
            self.add_local_revocations(&mut prepared, args, true)?;
        }
        let staged = NewClusterArgs {
            data: Some(replace::empty_staging(self.data)?),
            replicas: Some(plan.replicas),
            port: Some(plan.port),
            base_port: Some(plan.base_port),
            ..NewClusterArgs::default()
        };
        let (new, archive) = (
            NewCluster::new(&staged, &prepared.old)?,
            prepared.archive.clone(),
        );
        prepared.source.changes.replaces = (!args.test_copy).then(|| prepared.cluster.to_string());
        if let Err(error) = prepared.create(&new, args, output) {
            // The old cluster may need that space to start again.
            replace::empty_staging(self.data)?;
            return Err(error);
        }
        replace::with_staged(self.data, plan, archive, args.test_copy, output).await?;
        Ok(true)
    }

    fn replicas(&self) -> impl Iterator<Item = PathBuf> {
        let all = (1..=REPLICAS_MAX).map(|slot| self.data.join(format!("r{slot}")));
        all.filter(|directory| directory.join("log.db").exists())
    }

    fn states(&self) -> impl Iterator<Item = PathBuf> {
        self.replicas().map(|directory| directory.join("state.db"))
    }

    async fn stop(&self, output: &mut Output) -> anyhow::Result<()> {
        if Lock::is_held(self.data).unwrap_or(false) {
            output.line("Stopping this server …")?;
        }
        if self.plan.is_some() {
            let data = DataArgs {
                data: self.data.into(),
            };
            supervisor::down::run(&data, &mut Output::discard()).await?;
        }
        Ok(())
    }

    /// This server's replicas and backups, and its off-site copies, the newest first.
    async fn whatever_is_left(
        &self,
        args: &RestoreArgs,
        output: &mut Output,
    ) -> anyhow::Result<Vec<Found>> {
        let backups = daily::directory(self.data, self.local.as_ref());
        ensure!(
            self.view.as_ref().is_none_or(|view| !view.quorum),
            "the cluster has a quorum, so nothing is lost. To go back in time, add --to-time, or name a backup \
             in {}, or another location",
            backups.display()
        );
        let domain = self
            .local
            .as_ref()
            .map(|local| roster::settings(&local.roster).domain);
        if let Some(domain) = domain {
            ensure!(
                !replace::has_quorum_at(&domain).await,
                "a cluster with a quorum answers at {domain}. Check the network between the servers. If the cluster was \
                 restored there, add this server with the command that `chatterbox server token` prints on that one"
            );
        }
        self.stop(output).await?;
        let mut found = sources::search(self.data, args).await?;
        ensure!(
            self.view.is_some() || !is_majority(&found),
            "a majority of the replicas is intact, so run `chatterbox up`. If that fails, name what to restore, \
             such as {}",
            self.data.join("r1").display()
        );
        let own = found
            .iter()
            .max_by_key(|one| one.time_ms)
            .map(|one| one.cluster);
        let stored = |name| Some(PathBuf::from(self.local.as_ref()?.value(name)?));
        for location in replace::set_aside(self.data).into_iter().chain([backups]) {
            found.extend(sources::search(&location, args).await?);
        }
        for (name, location) in [ARCHIVE_TO, COPY_TO]
            .into_iter()
            .filter_map(|name| Some((name, stored(name)?)))
        {
            // A copy is only as new as this server's own backups, and may not exist yet.
            let more = match name {
                ARCHIVE_TO => sources::find(&location, args).await,
                _ => sources::search(&location, args).await,
            };
            match more.with_context(|| {
                format!(
                    "cannot read {}, which may have newer data",
                    location.display()
                )
            }) {
                Ok(more) => found.extend(more),
                Err(error) if args.yes => {
                    return Err(error.context("name what to restore, or omit --yes"));
                }
                Err(error) => output.line(&format!("WARNING: {error:#}"))?,
            }
        }
        let found = sources::newest_first(found, own);
        let newest = found.first().context(
            "this server has no usable replica, backup or archive: run this command on another server, or name \
             the backup to restore",
        )?;
        if let Some((server, slot)) = self.view.as_ref().and_then(View::newest_server)
            && slot > newest.slot
            && self
                .local
                .as_ref()
                .is_some_and(|local| local.server().name != server)
        {
            bail!("{server} has newer data than this server: run `chatterbox restore` there");
        }
        Ok(found)
    }

    /// Lets this server's stopped replicas tell what was revoked after the restored state. `had_quorum`: they were up to
    /// date when they stopped.
    fn add_local_revocations(
        &self,
        prepared: &mut Prepared,
        args: &RestoreArgs,
        had_quorum: bool,
    ) -> anyhow::Result<()> {
        let of_team = self
            .replicas()
            .filter(|directory| is_same_team(&directory.join("state.db"), prepared));
        let replicas: Vec<Found> = of_team
            .filter_map(|directory| Found::of_replica(&directory).ok())
            .collect();
        let is_current = had_quorum || is_majority(&replicas);
        let Some(newest) = replicas.into_iter().max_by_key(|one| one.slot) else {
            return Ok(());
        };
        let known = prepared
            .later
            .as_ref()
            .map_or_else(|| prepared.slot(), |(_, slot)| *slot);
        if let Kind::Replica(survivor) = newest.kind
            && (newest.slot > known || newest.cluster != prepared.cluster)
        {
            let later = from_replica::prepare(*survivor, args, &mut Output::discard())?;
            prepared.later = Some((later.source.state, newest.slot));
            prepared.work.extend(later.work);
        }
        prepared.is_current |= is_current;
        Ok(())
    }

    fn consequences(&self, args: &RestoreArgs) -> String {
        let mut text = format!(
            "The restored cluster replaces the one in {}, whose data stays there for {} days.",
            self.data.display(),
            replace::KEPT_DAYS
        );
        let members = self.local.iter().flat_map(|local| {
            let others = roster::members(&local.roster)
                .into_iter()
                .filter(|one| one.id != local.own);
            others.map(|one| one.name.as_str())
        });
        let others = members.collect::<Vec<_>>().join(", ");
        if !others.is_empty() {
            text += &format!(" It does not include {others}, which must join again.");
        }
        if !others.is_empty()
            && args.source.is_none()
            && self.view.as_ref().is_none_or(|view| !view.quorum)
        {
            text += " If a majority of the servers can still start with its data, do that instead: nothing is lost then.";
        }
        if args.source.is_some() && !args.test_copy {
            text +=
                " It takes over the domain and the off-site backups, unless you add --test-copy.";
        }
        text
    }
}

/// Also true across restores, which keep the ids of accounts and rooms.
fn is_same_team(state: &Path, prepared: &Prepared) -> bool {
    let origin = |state: &Path| archive::origin_ms(state).ok().filter(|ms| *ms > 0);
    origin(state).is_some_and(|ms| Some(ms) == origin(&prepared.source.state))
}

/// Whether these undamaged replicas are a majority of their voters.
fn is_majority(found: &[Found]) -> bool {
    let reports = found.iter().filter_map(|one| match &one.kind {
        Kind::Replica(survivor) => Some(survivor.report()),
        _ => None,
    });
    let intact: Vec<_> = reports
        .filter(|one| {
            one.log_damage.is_none() && one.lost_writes.is_none() && !one.is_state_damaged
        })
        .collect();
    intact
        .iter()
        .max_by_key(|one| one.epoch)
        .is_some_and(|newest| {
            let is_here = |node: u64| intact.iter().any(|one| one.node == node);
            newest
                .voters
                .iter()
                .filter(|voter| is_here(voter.node))
                .count()
                * 2
                > newest.voters.len()
        })
}
