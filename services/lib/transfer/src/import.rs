//! Imports an export, tries that, or checks it. All three walk the same entries, so they cannot disagree.

mod access;
mod corrections;
mod entries;
mod fetch;
mod history;
mod links;
mod local_changes;
mod mapping;
mod markers;
mod owner;
mod parts;
mod pictures;
mod plan;
mod profiles;
mod uploads;

use std::collections::BTreeSet;
use std::fs::File;
use std::path::{Path, PathBuf};

use frames::{
    AccessChangeKind, FindingReason, ImportFinding, ImportReport, ImportRoomReport, ImportStep,
};
use proto::v1::command::Body;
use proto::v1::import::Step;
use proto::v1::record_transfer::Kind;
use proto::v1::{Import, ImportAccess, import_access, outcome};

pub use fetch::Fetcher;
pub use owner::{AskOwner, OwnerQuestion};

use crate::limits::SOURCE_BYTES_MAX;
use crate::progress::Progress;
use crate::source::archive::Archive;
use crate::source::{Contents, PersonIndex, RoomIndex};
use crate::{Cluster, Error, Format, Watcher, cluster};
use access::Review;
use plan::Plan;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    Import,
    /// Changes nothing.
    DryRun,
    /// As a dry run, and names what the cluster lacks.
    Check,
}

#[derive(Debug)]
pub enum Input<'p> {
    Path(&'p Path),
    /// A ZIP or JSON lines.
    File(File),
}

#[derive(Debug)]
pub struct Options {
    pub format: Format,
    pub mode: Mode,
    /// Tells exports of different servers apart; empty: the name of the format.
    pub source: String,
    /// The bytes of a mapping file.
    pub mapping: Option<Vec<u8>>,
    /// The account that the [`OwnerQuestion`] is about; `None`: the oldest active owner.
    pub owner: Option<u64>,
    /// Admins stay admins.
    pub keep_roles: bool,
    /// Closed teams or workspaces whose public channels become public rooms.
    pub public_teams: Vec<String>,
    /// The export is the newest one, whatever its dates suggest.
    pub is_latest: bool,
    /// `None`: no link is followed.
    pub fetcher: Option<Fetcher>,
    /// Files, messages and topics that cannot be imported in full do not count as missing.
    pub allows_missing: bool,
    pub file_bytes_max: u64,
    /// The limit for all files of the team; 0: none.
    pub total_bytes_max: u64,
    pub scratch: PathBuf,
}

impl Options {
    /// The source as the keys and the audit log have it.
    pub fn valid_source(&self) -> Result<&str, Error> {
        let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
        match self.source.as_str() {
            "" => Ok(self.format.name()),
            name if name.len() <= SOURCE_BYTES_MAX && name.chars().all(is_plain) => Ok(name),
            _ => Err(Error::Input(format!(
                "source: use at most {SOURCE_BYTES_MAX} Latin letters, digits, dots, dashes and underscores"
            ))),
        }
    }
}

/// The result of [`run`].
pub struct Finished {
    /// Without `findings`, of which there can be millions.
    pub report: ImportReport,
    contents: Contents,
}

impl Finished {
    /// Access changes come first, except for the grants that only mirror the source.
    pub fn each_finding(
        &self,
        mut take: impl FnMut(ImportFinding) -> Result<(), Error>,
    ) -> Result<(), Error> {
        access_findings(&self.report).try_for_each(&mut take)?;
        self.contents.spool.each_finding(|_, finding| take(finding))
    }
}

fn access_findings(report: &ImportReport) -> impl Iterator<Item = ImportFinding> {
    use AccessChangeKind::{Added, Matched, NewAdmin, OtherReaders};
    let changes = report.access.iter();
    changes
        .filter(|change| !matches!(change.kind, NewAdmin | Matched | Added | OtherReaders))
        .map(|change| ImportFinding {
            room: change.room.clone(),
            entry: match (change.person.as_str(), change.room.as_str()) {
                ("", "") => "export",
                ("", _) => "room",
                (person, _) => person,
            }
            .to_owned(),
            reason: FindingReason::Access,
            detail: change.detail.clone(),
            lost_messages: 0,
        })
}

const fn access_step(change: import_access::Change) -> Step {
    Step::Access(ImportAccess {
        change: Some(change),
    })
}

/// What the steps of one import share.
struct Run<'a> {
    cluster: &'a dyn Cluster,
    options: &'a Options,
    archive: &'a Archive,
    contents: &'a Contents,
    plan: Plan,
    /// For each room, whether no earlier run has imported it. Its keys then need no lookup.
    is_new: Vec<bool>,
    /// Memberships in the export that the import does not grant.
    withheld: BTreeSet<(RoomIndex, PersonIndex)>,
    has_tombstones: bool,
    /// The export is not known to be older than the stored texts.
    updates_texts: bool,
    /// For each person, an account that may have had their messages under other keys; 0: none.
    earlier_authors: Vec<u64>,
    report: ImportReport,
    progress: Progress<'a>,
}

pub fn run(
    cluster: &dyn Cluster,
    input: Input<'_>,
    options: &Options,
    watcher: Watcher<'_>,
    ask_owner: AskOwner<'_>,
) -> Result<Finished, Error> {
    let source = options.valid_source()?;
    let archive = match input {
        Input::Path(path) => Archive::open(path)?,
        Input::File(file) => Archive::of_file(file, "export")?,
    };
    let mut watcher = |progress| watcher(progress);
    let mut progress = Progress::new(&mut watcher);
    let contents = Contents::read(options.format, &archive, &options.scratch, &mut progress)?;
    let mut plan = Plan::make(cluster, &contents, options, None)?;
    if let owner @ Some(_) = owner::ask(&contents, &plan, options, ask_owner)? {
        plan = Plan::make(cluster, &contents, options, owner)?;
    }
    let has_no_one = plan.outline.people.is_empty()
        && !contents.people.iter().any(|person| person.needs_account);
    if has_no_one && !(contents.rooms.is_empty() && contents.emoji.is_empty()) {
        return Err(Error::Input(
            "the export has no users who could be the creator of its rooms: sign up first, then \
             import it"
                .to_owned(),
        ));
    }
    if options.format == Format::Mattermost {
        plan.require_same_channels(cluster, &contents)?;
    }
    profiles::note_omissions(&contents, &plan)?;
    let Review {
        changes,
        steps,
        withheld,
    } = access::review(cluster, &contents, &plan, options)?;
    let report = ImportReport {
        access: changes,
        ..plan.report(&contents)
    };
    let mut run = Run {
        updates_texts: options.is_latest || !(plan.is_older || plan.is_superseded(&contents)),
        is_new: plan.rooms.iter().map(|room| !room.is_known).collect(),
        cluster,
        options,
        withheld,
        has_tombstones: false,
        earlier_authors: Vec::new(),
        archive: &archive,
        contents: &contents,
        plan,
        report,
        progress,
    };
    match options.mode {
        Mode::Import => {
            cluster::record(cluster, Kind::Import, source)?;
            run.revoke(steps)?;
            run.create_people_and_rooms()?;
            run.store_markers()?;
        }
        Mode::Check => run.note_missing_people_and_rooms()?,
        Mode::DryRun => {}
    }
    run.pictures()?;
    let step = if options.mode == Mode::Import {
        ImportStep::History
    } else {
        ImportStep::Checking
    };
    run.progress.begin(step, contents.spool.messages)?;
    run.load_tombstones()?;
    for room in 0..contents.rooms.len() {
        let name = run.plan.shown_name(&contents, room).to_owned();
        run.report.by_room.push(ImportRoomReport {
            name,
            ..ImportRoomReport::default()
        });
        run.history(room)?;
    }
    run.correct_texts()?;
    let report = counted(run.report, &contents, options)?;
    Ok(Finished { report, contents })
}

impl Run<'_> {
    fn submit(&self, owner: u64, step: Step) -> Result<outcome::Result, Error> {
        self.cluster.submit(Body::Import(Import {
            owner,
            step: Some(step),
        }))
    }

    /// Submits entries or corrections, again after each bot token that the cluster had to revoke first.
    fn submit_to_room(&self, step: &Step) -> Result<(), Error> {
        while let outcome::Result::Done(_) = self.submit(0, step.clone())? {}
        Ok(())
    }

    /// Runs before any account or message arrives, so that an interrupted import has exposed nothing.
    fn revoke(&mut self, steps: Vec<(u64, Step)>) -> Result<(), Error> {
        for (account, step) in steps {
            // Making a room private can take several commands.
            while let (outcome::Result::RoomChanged(_), Step::Access(_)) =
                (self.submit(account, step.clone())?, &step)
            {}
            self.progress.advance(0)?;
        }
        Ok(())
    }

    fn create_people_and_rooms(&mut self) -> Result<(), Error> {
        let people = self.plan.new_people(self.contents, self.options);
        let new = self.plan.newcomers(self.contents);
        self.submit_all(ImportStep::People, people)?;
        // The state has the last word on names and ids, because people may sign up meanwhile.
        // The owner's key is stored by now.
        self.plan = Plan::make(self.cluster, self.contents, self.options, None)?;
        let rooms = self.plan.new_rooms(self.contents);
        self.submit_all(ImportStep::Rooms, rooms)?;
        self.plan = Plan::make(self.cluster, self.contents, self.options, None)?;
        self.report.renamed = self.plan.renamed(self.contents, &new);
        Ok(())
    }

    fn submit_all(&mut self, name: ImportStep, steps: Vec<Step>) -> Result<(), Error> {
        self.progress.begin(name, steps.len() as u64)?;
        steps
            .into_iter()
            .try_for_each(|step| self.submit(0, step).and_then(|_| self.progress.advance(1)))
    }

    fn note_missing_people_and_rooms(&self) -> Result<(), Error> {
        for (person, _) in self
            .contents
            .people
            .iter()
            .zip(&self.plan.people)
            .filter(|(person, planned)| person.needs_account && !planned.is_known)
        {
            self.contents
                .note(None, &person.name, FindingReason::Missing, "person")?;
        }
        for (index, _) in self
            .plan
            .rooms
            .iter()
            .enumerate()
            .filter(|(_, planned)| !planned.is_known)
        {
            self.contents.note(
                Some(index),
                &self.contents.rooms[index].name,
                FindingReason::Missing,
                "room",
            )?;
        }
        Ok(())
    }
}

fn counted(
    mut report: ImportReport,
    contents: &Contents,
    options: &Options,
) -> Result<ImportReport, Error> {
    use FindingReason::*;
    report.findings_total = access_findings(&report).count() as u64;
    contents.spool.each_finding(|room, finding| {
        let is_skipped = matches!(
            finding.reason,
            Event | NotAMessage | UnknownRoom | Malformed | Limit | PictureUnusable | Omitted
        );
        // These two may be messages that people wrote, so a check must not pass with them.
        let is_unread = matches!(finding.reason, UnknownRoom | Malformed);
        let is_lost = is_unread || finding.lost_messages > 0 || finding.reason == Shortened;
        let is_missing = matches!(finding.reason, Missing | Differs)
            || is_unread && options.mode == Mode::Check
            || is_lost && !options.allows_missing;
        report.findings_total += 1;
        report.harmless += u64::from(finding.is_harmless());
        report.lost_messages += finding.lost_messages;
        report.unused_files += u64::from(finding.reason == FileUnused);
        report.skipped += u64::from(is_skipped);
        report.missing += u64::from(is_missing);
        report.files_without_content += u64::from(matches!(
            finding.reason,
            FileNotIncluded | FileDeleted | FileWithheld | FileTooLarge | FetchFailed
        ));
        if let Some(room) = room.map(|room| &mut report.by_room[room]) {
            room.skipped += u64::from(is_skipped);
            room.missing += u64::from(is_missing);
        }
        Ok(())
    })?;
    Ok(report)
}
