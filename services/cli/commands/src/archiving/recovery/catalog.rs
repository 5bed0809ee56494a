//! What an archive can restore, according to the names of its objects.

use anyhow::{Context as _, ensure};
use archiver::layout::names::BaseName;
use archiver::layout::store::Store;
use archiver::layout::timeline::Timeline;
use clap::Args;
use cluster_client::terminal::Output;

use super::target::{Point, Target};

#[derive(Debug, Default, PartialEq, Args)]
pub(crate) struct TimelineArgs {
    /// The timeline to use if an archive has several: its name in `archive list`, or the start of it.
    #[arg(long, value_name = "NAME")]
    timeline: Option<String>,
}

pub(crate) struct Catalog {
    /// The timelines that match `--timeline`, at least one. The most recently active one is last.
    pub(crate) histories: Vec<History>,
    /// The highest restore generation in the whole archive.
    pub(crate) generation: u64,
}

impl Catalog {
    pub(crate) async fn read(location: &str, args: &TimelineArgs) -> anyhow::Result<Self> {
        let store = Store::open(location)?;
        let mut histories = Vec::new();
        for timeline in Timeline::all(&store).await? {
            histories.extend(History::read(timeline).await?);
        }
        histories
            .sort_by_key(|history| (history.newest.time_ms, history.newest.slot, history.oldest));
        // Within one cluster, the history after a rollback is the current one, whatever its times are.
        let ids: Vec<_> = histories
            .iter()
            .map(|history| history.timeline.cluster_id)
            .collect();
        histories.sort_by_key(|History { timeline, .. }| {
            let activity = ids.iter().rposition(|id| *id == timeline.cluster_id);
            (activity, timeline.rollbacks)
        });
        let bases = histories.iter().flat_map(|history| &history.bases);
        let generation = bases.map(|base| base.generation).max().with_context(|| {
            format!(
                "{store} contains no archive with a base backup: use the location that you gave to \
                 the archiver, and wait for its first base backup"
            )
        })?;
        if let Some(name) = &args.timeline {
            let choices = choices(&histories);
            // The name of an abandoned timeline is also the start of its successor's name.
            let names = || histories.iter().map(|history| history.timeline.to_string());
            let is_exact = names().any(|other| other == *name);
            histories.retain(|history| match is_exact {
                true => history.timeline.to_string() == *name,
                false => history.timeline.to_string().starts_with(name),
            });
            ensure!(
                !histories.is_empty(),
                "the archive has no timeline {name}. Choose one:{choices}"
            );
        }
        Ok(Self {
            histories,
            generation,
        })
    }

    /// Whether each cluster was restored from the one that was active before it, unlike a reinstallation.
    pub(crate) fn is_one_lineage(&self) -> bool {
        let bases = self
            .histories
            .iter()
            .filter_map(|history| history.bases.last());
        bases.is_sorted_by(|earlier, later| {
            earlier.origin_ms == later.origin_ms && earlier.generation <= later.generation
        })
    }

    /// Never chooses between clusters, because the newest one may be a drill or an empty reinstallation.
    pub(crate) fn choose(&self, target: Target) -> anyhow::Result<&History> {
        let cluster_id = self.newest()?.timeline.cluster_id;
        ensure!(
            self.histories
                .iter()
                .all(|history| history.timeline.cluster_id == cluster_id),
            "the archive contains several clusters, for example from before and after a restore. \
             Choose one:{}",
            choices(&self.histories)
        );
        self.covering(target)
    }

    /// The latest timeline that reaches back to the target.
    pub(crate) fn covering(&self, target: Target) -> anyhow::Result<&History> {
        let newest = self.newest()?;
        let covering = self
            .histories
            .iter()
            .rfind(|history| target.includes(history.oldest));
        let earliest = self.histories.iter().min_by_key(|history| history.oldest);
        Ok(covering.or(earliest).unwrap_or(newest))
    }

    /// The timeline that reaches furthest among those with the same log as `history`.
    pub(crate) fn continuation<'a>(&'a self, history: &'a History) -> &'a History {
        let log = |history: &History| (history.timeline.cluster_id, history.timeline.rollbacks);
        let found = self
            .histories
            .iter()
            .rfind(|other| log(other) == log(history));
        found.unwrap_or(history)
    }

    pub(crate) fn newest(&self) -> anyhow::Result<&History> {
        self.histories.last().context("the archive is empty")
    }
}

fn choices(histories: &[History]) -> String {
    let line = |history: &History| {
        let History {
            timeline,
            oldest,
            newest,
            ..
        } = history;
        format!(
            "\n  --timeline {timeline}\n      {}, {oldest} to {newest}",
            history.origin
        )
    };
    histories.iter().map(line).collect()
}

/// A timeline with at least one base backup.
pub(crate) struct History {
    pub(crate) timeline: Timeline,
    pub(crate) bases: Vec<BaseName>,
    /// Tells an operator which cluster this is.
    pub(crate) origin: String,
    pub(super) oldest: Point,
    pub(crate) newest: Point,
}

/// Every point from `first` to `last` can be restored.
pub(crate) struct Span {
    pub(crate) first: Point,
    pub(crate) last: Point,
}

impl History {
    async fn read(timeline: Timeline) -> anyhow::Result<Option<Self>> {
        let bases = timeline.bases().await?;
        let (Some(first), Some(last)) = (bases.first(), bases.last()) else {
            // A bucket with versioning may still list the empty folder of a pruned timeline.
            if timeline.last_segment().await?.is_some() {
                Output::stderr_line(&format!(
                    "warning: {timeline}/base has no base backup, so that timeline cannot be restored"
                ));
            }
            return Ok(None);
        };
        let mut newest = Point::of_base(last);
        if let Some(segment) = timeline.last_segment().await? {
            newest = newest.max(Point::end_of(&segment));
        }
        let mut origin = match last.generation {
            0 | 1 => "never restored".to_owned(),
            generation => format!("restore generation {generation}"),
        };
        if timeline.rollbacks > 0 {
            origin = format!("{origin}, after rollback {}", timeline.rollbacks);
        }
        if last.origin_ms > 0 {
            origin = format!(
                "installed {}, {origin}",
                super::target::format_time(last.origin_ms)
            );
        }
        Ok(Some(Self {
            oldest: Point::of_base(first),
            timeline,
            bases,
            origin,
            newest,
        }))
    }

    /// Lists the whole log. Each span starts at a base backup and ends before a missing slot.
    pub(crate) async fn spans(&self) -> anyhow::Result<Vec<Span>> {
        let mut spans: Vec<Span> = Vec::new();
        for first in self.bases.iter().map(Point::of_base) {
            if spans
                .last()
                .is_some_and(|span| span.last.slot >= first.slot)
            {
                continue;
            }
            let end = self.timeline.end_of_log_after(first.slot).await?;
            let last = end.as_ref().map_or(first, Point::end_of);
            spans.push(Span { first, last });
        }
        Ok(spans)
    }

    /// The base backups from before the window, which no log continues.
    pub(crate) async fn monthly(&self) -> anyhow::Result<Vec<Point>> {
        if !self.timeline.keeps_monthly_bases().await? {
            return Ok(Vec::new());
        }
        let log = self.timeline.segments_after(0).await?.next().await?;
        let is_before_log = |next: &BaseName| log.is_none_or(|first| first.last > next.slot);
        let pairs = self
            .bases
            .windows(2)
            .filter(|pair| pair[0].slot < pair[1].slot);
        let pairs = pairs.filter(|pair| is_before_log(&pair[1]));
        Ok(pairs.map(|pair| Point::of_base(&pair[0])).collect())
    }

    /// Names the slots that are missing after `slot`.
    pub(crate) async fn describe_gap(&self, slot: u64) -> anyhow::Result<String> {
        if self.monthly().await?.iter().any(|base| base.slot == slot) {
            return Ok(format!(
                "{} has only monthly base backups from that time: see `chatterbox archive list`",
                self.timeline
            ));
        }
        let segment = self.timeline.segments_after(slot).await?.next().await?;
        let base = self.bases.iter().find(|base| base.slot > slot);
        let ends = [
            segment.map(|next| next.first.saturating_sub(1)),
            base.map(|base| base.slot),
        ];
        let last = ends.into_iter().flatten().min().unwrap_or(self.newest.slot);
        let resumes = base.map_or_else(String::new, |base| {
            format!("; the next base backup is at {}", Point::of_base(base))
        });
        Ok(format!(
            "{}/log has a gap: slots {} to {last} are missing{resumes}",
            self.timeline,
            slot + 1
        ))
    }
}
