//! What an import remembers for later ones: the date of its export, and the teams that the operator made public.

use std::collections::BTreeSet;

use proto::limits::IMPORT_EVENTS_MAX;
use proto::v1::ImportMarkers;
use proto::v1::import_access::Change;

use super::plan::Plan;
use super::{Options, Run, access_step};
use crate::Error;
use crate::source::{Access, Contents, Room, keys};

/// Dates are stored per channel, because unrelated workspaces can share a source and a direct room.
fn channels(contents: &Contents) -> impl Iterator<Item = &Room> {
    contents
        .rooms
        .iter()
        .filter(|room| room.access != Access::Direct)
}

impl Plan {
    fn date_key(&self, room: &Room) -> String {
        keys::named(&self.source, "export date", &room.id)
    }

    /// The markers for "this export was imported", and for the fingerprint of the newest export of its date.
    fn export_keys(&self, contents: &Contents) -> [String; 2] {
        let first_room = contents.rooms.iter().map(|room| room.id.as_str()).min();
        let date = format!("{} {}", contents.date_ms, first_room.unwrap_or_default());
        [
            keys::named(
                &self.source,
                "export",
                &format!("{date} {}", contents.fingerprint),
            ),
            keys::named(&self.source, "newest export", &date),
        ]
    }

    /// Whether this export was imported before, and then another one of the same date. A bot can update a message
    /// without leaving a later time in the export.
    pub(super) fn is_superseded(&self, contents: &Contents) -> bool {
        let [own, newest] = self.export_keys(contents).map(|key| self.known.get(&key));
        own.zip(newest)
            .is_some_and(|(own, newest)| own.id != newest.id)
    }

    fn team_key(&self, team: &str) -> String {
        keys::named(&self.source, "public team", team)
    }

    /// Whether an earlier import has brought one of these channels from a newer export.
    pub(super) fn has_newer_export(&self, contents: &Contents) -> bool {
        // Importers before batch version 13 stored no date.
        let newest_message_ms = |room: &Room| {
            let keys = self.room_keys(room);
            let rooms = keys
                .iter()
                .filter_map(|key| self.room(self.known.get(key)?.id));
            rooms.map(|here| here.imported_until_ms).max()
        };
        contents.date_ms != 0
            && channels(contents).any(|room| {
                let stored = self.known.get(&self.date_key(room)).map(|marker| marker.id);
                stored.or_else(|| newest_message_ms(room)) > Some(contents.date_ms)
            })
    }

    pub(super) fn find_public_teams(
        &self,
        contents: &Contents,
        options: &Options,
    ) -> Result<BTreeSet<String>, Error> {
        let wanted = options
            .public_teams
            .iter()
            .map(|name| name.trim().to_lowercase());
        let mut teams: BTreeSet<String> = wanted.filter(|name| !name.is_empty()).collect();
        let names = contents.teams.keys().filter(|name| !name.is_empty());
        if let Some(unknown) = teams
            .iter()
            .find(|name| !contents.teams.contains_key(*name))
        {
            return Err(Error::Input(format!(
                "the export has no team or workspace {unknown:?} to make public: it has {:?}",
                names.collect::<Vec<_>>()
            )));
        }
        teams.extend(
            names
                .filter(|name| self.known.contains_key(&self.team_key(name)))
                .cloned(),
        );
        Ok(teams)
    }
}

impl Run<'_> {
    pub(super) fn store_markers(&self) -> Result<(), Error> {
        let plan = &self.plan;
        // One timestamp in the future must not make every later export look older.
        let date_ms = self.contents.date_ms.min(plan.outline.at_ms);
        let dated = channels(self.contents).filter(|_| !plan.is_older && date_ms != 0);
        let dates: Vec<String> = dated.map(|room| plan.date_key(room)).collect();
        let teams: Vec<String> = plan
            .public_teams
            .iter()
            .map(|team| plan.team_key(team))
            .collect();
        let export = plan
            .export_keys(self.contents)
            .into_iter()
            .filter(|_| self.updates_texts);
        let fingerprint = self.contents.fingerprint.into();
        for (keys, value) in [
            (teams, 1),
            (dates, date_ms),
            (export.collect(), fingerprint),
        ] {
            for keys in keys.chunks(IMPORT_EVENTS_MAX).map(<[String]>::to_vec) {
                self.submit(
                    0,
                    access_step(Change::Markers(ImportMarkers { keys, value })),
                )?;
            }
        }
        Ok(())
    }
}
