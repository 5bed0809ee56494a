//! The rules that apply to a command.
//!
//! All replicas must do the same with an entry, even while one of them still runs the last release.
//! So a change of behaviour takes effect at a slot: the first batch with the version that
//! introduced it. A leader writes such a batch once all voters understand it
//! ([`crate::encode_batch_for`]). From that slot on the new rules apply to every batch, even if a
//! new leader does not yet know the versions of all voters and writes an older one again.

use rusqlite::{Connection, OptionalExtension as _};

use crate::limits;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Rules(u32);

impl Rules {
    /// The rules of the first release, commit 34fe70b.
    pub(crate) const RELEASED: Self = Self(limits::BATCH_VERSION_RELEASED);

    pub(crate) const CURRENT: Self = Self(limits::BATCH_VERSION);

    /// Whether the rules of batch version 8 apply: the permissions of today, invitations that end
    /// with the rights of their author, limits on the work per command, and names, mentions and
    /// emoji that are compared as people see them.
    pub(crate) const fn include_version_8(self) -> bool {
        self.0 >= 8
    }

    /// Whether the rules of batch version 10 apply: rooms can be muted for some time, and pictures have a
    /// placeholder.
    pub(crate) const fn include_version_10(self) -> bool {
        self.0 >= 10
    }

    /// Whether the rules of batch version 11 apply: changes to rights are recorded, and bots have pictures.
    pub(crate) const fn include_version_11(self) -> bool {
        self.0 >= 11
    }

    /// Whether the rules of batch version 12 apply: rights end with what they were made from, nobody
    /// signs in as a bot, and the cluster room reports bugs.
    pub(crate) const fn include_version_12(self) -> bool {
        self.0 >= limits::BATCH_VERSION_BUG_EVENTS
    }

    pub(crate) const fn version(self) -> u32 {
        self.0
    }
}

/// The rules after all applied batches.
pub(crate) fn stored(connection: &Connection) -> rusqlite::Result<Rules> {
    let version: Option<u32> = connection
        .prepare_cached("SELECT version FROM rules WHERE id = 1")?
        .query_row([], |row| row.get(0))
        .optional()?;
    Ok(version.map_or(Rules::RELEASED, Rules))
}

/// Stores the rules that apply from a batch of this version on. `before`: the rules of the
/// previous batch.
pub(crate) fn advance(
    connection: &Connection,
    before: Rules,
    batch_version: u32,
) -> rusqlite::Result<Rules> {
    if batch_version <= before.0 {
        return Ok(before);
    }
    connection
        .prepare_cached("INSERT OR REPLACE INTO rules (id, version) VALUES (1, ?1)")?
        .execute([batch_version])?;
    Ok(Rules(batch_version))
}
