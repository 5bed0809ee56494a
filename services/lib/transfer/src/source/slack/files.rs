//! The files that tools add to a Slack export. Every layout has the file's id in its path.

use std::collections::{BTreeSet, HashMap};

use super::{Reader, is_day};
use crate::Error;
use crate::source::archive::Archive;
use crate::source::{Content, paths};

/// The folder of slack-advanced-exporter and slackdump, which write `__uploads/ID/NAME`.
pub(super) const UPLOADS: &str = "__uploads";
/// The length of the shortest ids that Slack assigns.
const ID_BYTES_MIN: usize = 9;

/// The archive entry of each file. `workspaces`: the folders with the export's own lists.
pub(super) fn by_id<'a>(
    archive: &'a Archive,
    workspaces: &BTreeSet<&str>,
) -> Result<HashMap<&'a str, usize>, Error> {
    let mut files = HashMap::new();
    for (index, entry) in archive.entries.iter().enumerate() {
        let (folder, name) = paths::split(entry.path());
        if let Some(id) = id(if workspaces.contains(folder) {
            name
        } else {
            entry.path()
        }) {
            archive.verify(index)?;
            // The smaller one may be a thumbnail or an aborted download.
            let known = files.entry(id).or_insert(index);
            if archive.entries[*known].size < entry.size {
                *known = index;
            }
        }
    }
    Ok(files)
}

/// The id in a path that ends with `ID/NAME`, `ID-NAME`, `ID_NAME` or `ID.EXTENSION`.
pub(super) fn id(path: &str) -> Option<&str> {
    let mut parts = path.rsplit('/');
    let (name, folder) = (parts.next()?, parts.next().unwrap_or_default());
    if parts.next() == Some(UPLOADS) {
        return Some(folder);
    }
    let is_id = |id: &&str| {
        id.starts_with('F')
            && id
                .chars()
                .all(|c| c.is_ascii_uppercase() || c.is_ascii_digit())
            && (id.len() >= ID_BYTES_MIN || id.contains(char::is_numeric))
    };
    let prefix = name.split(['-', '_', '.', ' ']).next()?;
    [folder, prefix]
        .into_iter()
        .find(is_id)
        .filter(|_| !is_day(name))
}

impl Reader<'_> {
    /// slackdump stores profile photos as `__avatars/USER_ID/NAME`.
    pub(super) fn add_included_photos(&mut self) -> Result<(), Error> {
        for (index, entry) in self.archive.entries.iter().enumerate() {
            let mut folders = entry.path().rsplit('/').skip(1);
            if let (Some(user), Some("__avatars")) = (folders.next(), folders.next())
                && let Some(person) = self.contents.people_by_id.get(user).copied()
                && self.contents.people[person].is_listed
            {
                self.archive.verify(index)?;
                self.contents.people[person].picture = Some(Content::Included(index));
            }
        }
        Ok(())
    }
}
