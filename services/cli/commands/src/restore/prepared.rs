//! A verified state, and what its restore does to access.

use std::path::PathBuf;

use anyhow::Context as _;
use archive::encryption::Identities;
use archive::{Backup, Changes, CreatedCluster, Source};
use cluster_client::backup::work::WorkDirectory;
use cluster_client::terminal::{Output, ProgressLine, counted, duration};
use proto::v1::ArchiveSettings;
use serde_json::{Value, json};
use uuid::Uuid;

use super::args::RestoreArgs;
use super::new_cluster::{NewCluster, OldCluster, audit};
use super::sources::{Found, Kind};
use super::{from_archive, from_replica};
use crate::archiving::recovery::target::format_time;
use crate::backup::{fetch, keygen, readable};

pub(super) struct Prepared {
    pub(super) source: Source,
    pub(super) cluster: Uuid,
    pub(super) old: OldCluster,
    /// The newest known state of the same team and its slot, if that is later than `source`.
    pub(super) later: Option<(PathBuf, u64)>,
    /// Whether one of the two states is known to have the cluster's last revocations.
    pub(super) is_current: bool,
    /// The archive that the state is from, if the new cluster can continue it.
    pub(super) archive: Option<ArchiveSettings>,
    /// For `origin.json`.
    pub(super) origin: Value,
    /// The paths above are in these directories.
    pub(super) work: Vec<WorkDirectory>,
}

/// Prepares the first state that is not damaged. `asks`: the operator will confirm the choice.
pub(super) async fn first_usable(
    found: Vec<Found>,
    args: &RestoreArgs,
    asks: bool,
    output: &mut Output,
) -> anyhow::Result<Prepared> {
    let (mut keys, mut left) = (args.identity.load()?, found.into_iter().peekable());
    loop {
        let one = left.next().context("there is nothing to restore")?;
        // A missing key must not lead to an older state.
        if one.needs_key() && keys.is_none() {
            keys = Some(keygen::ask_for_key(&one.to_string()).await?);
        }
        // The error may be that of a wrong key, and nobody would see the warning in time.
        let may_skip = asks && !(one.needs_key() && args.yes);
        let (name, cluster) = (one.to_string(), one.cluster);
        output.line(&format!("Reading {name} …"))?;
        match Box::pin(prepare(one, args, keys.as_ref(), asks, output)).await {
            Err(error) if may_skip && left.peek().is_some_and(|next| next.cluster == cluster) => {
                output.line(&format!("WARNING: cannot restore {name}: {error:#}"))?;
            }
            result => return result,
        }
    }
}

async fn prepare(
    found: Found,
    args: &RestoreArgs,
    keys: Option<&Identities>,
    asks: bool,
    output: &mut Output,
) -> anyhow::Result<Prepared> {
    let (mut location, mut work) = (found.location, Vec::new());
    let origin = json!({ "backup": location, "cluster_id": found.cluster });
    match found.kind {
        Kind::Replica(survivor) => return from_replica::prepare(*survivor, args, output),
        Kind::Archive(catalog) => {
            let keys = keys.context("an archive needs a private key")?;
            return from_archive::prepare(catalog, &location, args, keys, asks, output).await;
        }
        Kind::Copy { .. } => {
            let download = WorkDirectory::create(args.work.as_deref())?;
            let target = download.path().join("backup");
            match fetch::run(&location.to_string_lossy(), &target, output).await {
                Err(error) if args.allow_missing_files && target.exists() => {
                    output.line(&format!("WARNING: {error:#}"))?;
                }
                fetched => {
                    fetched.context("if only files are missing, add --allow-missing-files")?
                }
            }
            location = target;
            work.push(download);
        }
        Kind::Backup { .. } => {}
    }
    let (backup, decrypted) = readable::open(&location, keys, args.work.as_deref())?;
    work.extend(decrypted);
    ProgressLine::default().show_step("Verifying the backup");
    backup.check().context("the backup is corrupt")?;
    let (skipped, deleted) = (backup.skipped_files(), backup.deleted_files()?);
    if skipped > 0 {
        output.line(&format!(
            "WARNING: uploaded files without content in this backup: {skipped}. Their messages are \
             restored, but the files cannot be downloaded."
        ))?;
    }
    if skipped > deleted.len() {
        output.line(
            "The new cluster will report missing chunks for the lost files until you delete their messages.",
        )?;
    }
    output.line(&lost_since(backup.manifest().made_ms))?;
    let mut prepared = Prepared::of_backup(&backup, origin, work);
    prepared.source.changes.deleted_files = deleted;
    Ok(prepared)
}

pub(super) fn lost_since(time_ms: u64) -> String {
    let age = duration(ops::clock::now_ms().saturating_sub(time_ms));
    format!(
        "Every message and change after {} ({age} ago) will be lost.",
        format_time(time_ms)
    )
}

impl Prepared {
    pub(super) fn of_backup(backup: &Backup, origin: Value, work: Vec<WorkDirectory>) -> Self {
        Self {
            source: backup.source(),
            cluster: backup.manifest().cluster_id,
            old: OldCluster::of(backup.manifest()),
            later: None,
            is_current: false,
            archive: None,
            origin,
            work,
        }
    }

    pub(super) const fn slot(&self) -> u64 {
        self.source.manifest.applied.slot.0
    }

    const fn ends_sessions(&self, args: &RestoreArgs) -> bool {
        args.end_sessions || !(args.keep_access || self.is_current)
    }

    pub(super) fn access_notice(&self, args: &RestoreArgs) -> String {
        let mut lines = Vec::new();
        if args.keep_access {
            lines.push("Because of --keep-access, accounts and passwords that were disabled after this point work again.");
        } else if self.is_current {
            lines.push("Access that was revoked after this point stays revoked.");
        } else {
            lines.push(
                "Later revocations are unknown. Repeat the deactivations, removals from rooms and password \
                 changes that this undoes.",
            );
        }
        lines.push(match self.ends_sessions(args) {
            true => {
                "Everyone must sign in again, and all tokens and invitations end. Bots and webhooks are suspended \
                 until an admin resumes them. To keep all of these, use --keep-access."
            }
            false => "The other sessions, tokens and invitations stay valid.",
        });
        lines.join("\n")
    }

    pub(super) fn create(
        self,
        new: &NewCluster,
        args: &RestoreArgs,
        output: &mut Output,
    ) -> anyhow::Result<CreatedCluster> {
        let end_sessions = self.ends_sessions(args);
        let origin =
            json!({ "from": self.origin, "slot": self.slot(), "end_sessions": end_sessions });
        let source = Source {
            changes: Changes {
                end_sessions,
                later: self
                    .later
                    .filter(|_| !args.keep_access)
                    .map(|(path, _)| path),
                ..self.source.changes
            },
            ..self.source
        };
        let created = new.create(source, &audit("restore", origin), output)?;
        drop(self.work);
        let access = created.access;
        if access.without_sign_in > 0 {
            let helper = match access.owners_with_sign_in {
                0 => "No owner can, so run `chatterbox user reset-password NAME` for one",
                _ => "An admin can send them a password reset link",
            };
            output.line(&format!(
                "{} cannot sign in, for lack of a password, a passkey or an identity provider. {helper}.",
                counted(access.without_sign_in, "account", "accounts")
            ))?;
        }
        Ok(created)
    }
}
