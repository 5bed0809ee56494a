//! Lists a timeline: the self-contained folder with the history of one cluster, encrypted for one set
//! of recipients. A restore, a rollback or a change of recipients starts a new timeline.

use std::{fmt, vec};

use uuid::Uuid;

use super::names::{
    BASES, BaseName, ChunkName, FILES, LOG, Name, SegmentName, WINDOW, WindowName, group_folder,
    group_of_slot,
};
use super::store::Store;

/// Displays as the name of its folder. Listings are sorted, and omit names of any other format.
#[derive(Clone, Debug)]
pub struct Timeline {
    pub store: Store,
    pub cluster_id: Uuid,
    /// The fingerprint of the recipients.
    pub keys: String,
    /// How often the cluster's disks were rolled back to an earlier state, as far as the archive knows.
    pub rollbacks: u32,
}

impl Timeline {
    /// Includes timelines whose first base backup is not complete yet.
    pub async fn all(store: &Store) -> anyhow::Result<Vec<Self>> {
        let mut folders = store.folders("").await?;
        folders.sort();
        let parse = |folder: &String| {
            let (cluster_id, keys) = folder.rsplit_once('-')?;
            let (keys, rollbacks) = keys.split_once('.').unwrap_or((keys, "0"));
            Some(Self {
                store: store.clone(),
                cluster_id: cluster_id.parse().ok()?,
                keys: keys.to_owned(),
                rollbacks: rollbacks.parse().ok()?,
            })
            .filter(|timeline| timeline.to_string() == *folder)
        };
        Ok(folders.iter().filter_map(parse).collect())
    }

    /// The name of an object in the store.
    pub fn path(&self, name: &impl Name) -> String {
        format!("{self}/{}", name.path())
    }

    pub async fn bases(&self) -> anyhow::Result<Vec<BaseName>> {
        self.names(BASES).await
    }

    /// Usually one. Timelines of version 1.0.0 have none.
    pub(crate) async fn windows(&self) -> anyhow::Result<Vec<WindowName>> {
        self.names(WINDOW).await
    }

    pub async fn keeps_monthly_bases(&self) -> anyhow::Result<bool> {
        Ok(self.windows().await?.iter().any(|name| name.monthly > 0))
    }

    /// The last segment of the unbroken log after `slot`.
    pub async fn end_of_log_after(&self, slot: u64) -> anyhow::Result<Option<SegmentName>> {
        let (mut segments, mut end) = (self.segments_after(slot).await?, None);
        let last = |end: Option<SegmentName>| end.map_or(slot, |end| end.last);
        while let Some(segment) = segments.next().await?
            && segment.first <= last(end).saturating_add(1)
        {
            if segment.last > last(end) {
                end = Some(segment);
            }
        }
        Ok(end)
    }

    /// The segments that contain a slot after `slot`, in the order of their first slots.
    pub async fn segments_after(&self, slot: u64) -> anyhow::Result<Segments> {
        let mut groups = self.log_groups().await?;
        groups.retain(|group| *group >= group_of_slot(slot));
        Ok(Segments {
            timeline: self.clone(),
            after: slot,
            groups: groups.into_iter(),
            listed: vec::IntoIter::default(),
        })
    }

    /// The segment that reaches furthest, even if there is a gap before it.
    pub async fn last_segment(&self) -> anyhow::Result<Option<SegmentName>> {
        for group in self.log_groups().await?.into_iter().rev() {
            let segments = self.segments(group).await?;
            if let Some(last) = segments.into_iter().max_by_key(|segment| segment.last) {
                return Ok(Some(last));
            }
        }
        Ok(None)
    }

    pub(crate) async fn log_groups(&self) -> anyhow::Result<Vec<u64>> {
        self.groups(LOG).await
    }

    pub async fn segments(&self, group: u64) -> anyhow::Result<Vec<SegmentName>> {
        self.names(&group_folder(LOG, group)).await
    }

    pub async fn file_groups(&self) -> anyhow::Result<Vec<u64>> {
        self.groups(FILES).await
    }

    pub async fn chunks(&self, group: u64) -> anyhow::Result<Vec<ChunkName>> {
        self.names(&group_folder(FILES, group)).await
    }

    async fn groups(&self, kind: &str) -> anyhow::Result<Vec<u64>> {
        let folders = self.store.folders(&format!("{self}/{kind}")).await?;
        let mut groups: Vec<u64> = folders
            .iter()
            .filter_map(|name| name.parse().ok())
            .collect();
        groups.sort_unstable();
        Ok(groups)
    }

    async fn names<N: Name>(&self, folder: &str) -> anyhow::Result<Vec<N>> {
        let listed = self.store.objects(&format!("{self}/{folder}")).await?;
        let parse =
            |text: &String| N::parse(text).filter(|name| name.path() == format!("{folder}/{text}"));
        let mut names: Vec<N> = listed.iter().filter_map(parse).collect();
        names.sort_unstable();
        Ok(names)
    }
}

impl fmt::Display for Timeline {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}-{}", self.cluster_id, self.keys)?;
        match self.rollbacks {
            0 => Ok(()),
            count => write!(formatter, ".{count}"),
        }
    }
}

/// A listing that holds one group at a time.
pub struct Segments {
    timeline: Timeline,
    after: u64,
    groups: vec::IntoIter<u64>,
    listed: vec::IntoIter<SegmentName>,
}

impl Segments {
    pub async fn next(&mut self) -> anyhow::Result<Option<SegmentName>> {
        loop {
            if let Some(segment) = self.listed.find(|segment| segment.last > self.after) {
                return Ok(Some(segment));
            }
            let Some(group) = self.groups.next() else {
                return Ok(None);
            };
            self.listed = self.timeline.segments(group).await?.into_iter();
        }
    }
}
