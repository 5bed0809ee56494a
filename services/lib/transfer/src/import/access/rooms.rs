//! Which rooms become private, and who joins or leaves a room that they could not join by themselves.

use std::collections::BTreeSet;

use frames::AccessChangeKind as Kind;
use proto::limits::IMPORT_EVENTS_MAX;
use proto::v1::import::Step;
use proto::v1::import_access::Change;
use proto::v1::{
    ImportEntries, MakeRoomPrivate, OutlinePerson, OutlineRoom, Role, RoomKind, import_entry,
};

use super::{Reviewer, reads_public_rooms};
use crate::import::access_step;
use crate::import::entries::{Item, member_key};
use crate::source::keys::{self, Key};
use crate::source::{Access, RoomIndex};
use crate::{Error, cluster};

impl Reviewer<'_> {
    pub(super) fn room(&mut self, index: RoomIndex) -> Result<(), Error> {
        let (plan, contents) = (self.plan, self.contents);
        let (target, route) = (&plan.rooms[index], &plan.routes[index]);
        if contents.rooms[index].access == Access::Direct {
            return Ok(());
        }
        self.visibility(index);
        let rooms = [
            if target.is_known { target.id } else { 0 },
            route.public_room,
        ];
        let rooms: Vec<&OutlineRoom> = rooms.into_iter().filter_map(|id| plan.room(id)).collect();
        for here in rooms.iter().filter(|_| !plan.is_older) {
            self.manager(index, here);
            match route.makes_private {
                true => self.make_private(index, here),
                false => self.removals(index, here)?,
            }
        }
        if route.is_deleted {
            return Ok(());
        }
        self.additions(index, &rooms)
    }

    fn visibility(&mut self, index: RoomIndex) {
        let (plan, contents) = (self.plan, self.contents);
        let (room, route, is_known) = (
            &contents.rooms[index],
            &plan.routes[index],
            plan.rooms[index].is_known,
        );
        if room.is_unlisted && !is_known {
            let detail = format!(
                "is in no channel list, and becomes an archived private room for the people who posted or joined \
                 and did not leave: {}",
                room.members.len()
            );
            self.list(Kind::PrivateRoom, "", Some(index), &detail);
        }
        if let Some(public) = plan.room(route.public_room) {
            let detail = format!(
                "gets a separate private room; the public room {} from an earlier import stays \
                 readable",
                public.name
            );
            self.list(Kind::PrivateRoom, "", Some(index), &detail);
        }
        if !plan.has_outsiders(room) || is_known && !route.makes_private {
            return;
        }
        let teams = room
            .teams
            .iter()
            .cloned()
            .collect::<Vec<String>>()
            .join(", ");
        let (kind, result) = match route.is_team_only {
            true => (
                Kind::PrivateRoom,
                "becomes a private room, unless you select the team with --public-team",
            ),
            false => (Kind::PublicRoom, "becomes a public room, as requested"),
        };
        let name = room
            .outsider
            .map_or("the members of earlier imports", |one| {
                contents.people[one].name.as_str()
            });
        let detail = format!(
            "was public only within {teams}, and closed to others such as {name}; it {result}"
        );
        self.list(kind, "", Some(index), &detail);
    }

    /// The accounts that the export has as members of the channel.
    fn entitled(&self, index: RoomIndex) -> BTreeSet<u64> {
        let (plan, room) = (self.plan, &self.contents.rooms[index]);
        let unlisted = room
            .unlisted_members
            .iter()
            .filter_map(|id| plan.known.get(&keys::named(&plan.source, "person", id)))
            .map(|known| known.id);
        let listed = room.members.iter().map(|person| plan.people[*person].id);
        listed
            .chain(unlisted)
            .filter(|user| !self.departed.contains(user))
            .collect()
    }

    fn needs_invitation(&self, account: &OutlinePerson, is_private: bool) -> bool {
        is_private || !reads_public_rooms(account) || self.new_guests.contains(&account.user)
    }

    /// A Slack channel's creator never changes, but Mattermost's channel admins do.
    fn manager(&mut self, index: RoomIndex, here: &OutlineRoom) {
        let (plan, room) = (self.plan, &self.contents.rooms[index]);
        let is_admin = room
            .managers
            .iter()
            .any(|person| plan.people[*person].id == here.manager);
        if self.is_mattermost
            && !is_admin
            && !room.lacks_members
            && self.listed.contains_key(&here.manager)
            && let Some(account) = plan
                .account(here.manager)
                .filter(|account| account.role() >= Role::Member)
        {
            let detail = "is not a channel admin in the export, and no longer manages the room";
            self.list(Kind::RoleLowered, &account.name, Some(index), detail);
            self.review
                .steps
                .push((0, access_step(Change::RemoveManager(here.room))));
        }
    }

    /// Whether the export has the account as an active full member of the channel's team.
    fn is_in_team(&self, index: RoomIndex, user: u64) -> bool {
        let contents = self.contents;
        self.listed.get(&user).into_iter().flatten().any(|at| {
            let mut teams = contents.rooms[index]
                .teams
                .iter()
                .filter_map(|name| contents.teams.get(name));
            contents.people[*at].is_active
                && contents.people[*at].role < Role::Guest
                && teams.any(|team| team.members.contains(at))
        })
    }

    /// The export says nothing about the other public rooms that a new guest joined as a member.
    pub(super) fn other_rooms_of_new_guests(&mut self) {
        let plan = self.plan;
        let others = plan.outline.rooms.iter().filter(|room| {
            room.kind() == RoomKind::Public && !plan.channel_of.contains_key(&room.room)
        });
        for room in others {
            for account in room.members.iter().filter_map(|user| plan.account(*user)) {
                if self.new_guests.contains(&account.user) {
                    let detail = format!(
                        "becomes a guest, but stays in {}, which is not in the export",
                        room.name
                    );
                    self.list(Kind::NeedsReview, &account.name, None, &detail);
                }
            }
        }
    }

    /// Announces the bot tokens that the state machine will revoke.
    pub(super) fn bot_tokens(&mut self) {
        let (plan, contents) = (self.plan, self.contents);
        for bot in plan
            .outline
            .people
            .iter()
            .filter(|one| one.token_issuer != 0)
        {
            let exposed = (0..plan.rooms.len()).find(|index| {
                let here = plan.room(plan.rooms[*index].id);
                let has = |user: u64| here.is_some_and(|here| here.members.contains(&user));
                let is_private = plan.access[*index] != Access::Public
                    || here.is_some_and(|here| here.kind() != RoomKind::Public);
                let mut members = contents.rooms[*index].members.iter();
                is_private
                    && !has(bot.token_issuer)
                    && (has(bot.user) || members.any(|one| plan.people[*one].id == bot.user))
            });
            if exposed.is_some() {
                let detail = "loses its token if the import adds to a private conversation that the token's creator \
                     cannot read; an owner can then create a new token";
                self.list(Kind::NeedsReview, &bot.name, exposed, detail);
            }
        }
    }

    fn make_private(&mut self, index: RoomIndex, here: &OutlineRoom) {
        let (plan, mut members) = (self.plan, self.entitled(index));
        for account in here.members.iter().filter_map(|user| plan.account(*user)) {
            if members.contains(&account.user) || self.is_in_team(index, account.user) {
                members.insert(account.user);
            } else if account.role() == Role::Bot {
                // A Mattermost export does not list the channels of bots.
                members.insert(account.user);
                let detail =
                    "this bot stays in the room, which becomes private: check who has its token";
                self.list(Kind::NeedsReview, &account.name, Some(index), detail);
            } else {
                self.list_removal(index, account);
            }
        }
        let step = MakeRoomPrivate {
            room: here.room,
            members: members.into_iter().collect(),
        };
        self.review
            .steps
            .push((0, access_step(Change::MakePrivate(step))));
    }

    /// Removes a member whom an import added, once: someone who is invited back here stays. A new guest also loses
    /// the public rooms that they joined as a member.
    fn removals(&mut self, index: RoomIndex, here: &OutlineRoom) -> Result<(), Error> {
        let (plan, entitled) = (self.plan, self.entitled(index));
        let is_private = here.kind() != RoomKind::Public;
        let mut former: Vec<(&OutlinePerson, [Key; 2])> = Vec::new();
        for account in here
            .members
            .iter()
            .filter(|user| !entitled.contains(*user))
            .filter_map(|user| plan.account(*user))
        {
            let joins = self
                .keys
                .get(&account.user)
                .into_iter()
                .flatten()
                .map(|key| member_key(key));
            former.extend(joins.map(|joined| (account, [joined, joined.child(&[b"left"])])));
        }
        let keys: Vec<Key> = former.iter().flat_map(|(_, keys)| *keys).collect();
        let found = cluster::find(self.cluster, here.room, &keys)?;
        let (mut entries, mut removed) = (Vec::new(), BTreeSet::new());
        for ((account, [_, key]), [joined, left]) in
            former.into_iter().zip(found.as_chunks::<2>().0)
        {
            let user = account.user;
            let was_listed = joined.is_known && !self.contents.rooms[index].lacks_members;
            if was_listed && !self.listed.contains_key(&user) {
                self.vanished.insert(user);
            }
            let loses_room = was_listed && self.needs_invitation(account, is_private)
                || !is_private && self.new_guests.contains(&user);
            if loses_room && !left.is_known {
                entries.push(
                    Item::new(key, user, 0, None, import_entry::Kind::Member(false), "").entry,
                );
                if removed.insert(user) {
                    self.list_removal(index, account);
                }
            }
        }
        for account in here.members.iter().filter_map(|user| plan.account(*user)) {
            let user = account.user;
            if is_private
                && plan.routes[index].is_team_only
                && self.listed.contains_key(&user)
                && !entitled.contains(&user)
                && !removed.contains(&user)
                && !self.is_in_team(index, user)
            {
                let detail =
                    "is not in the channel's team, but joined or was invited in Chatterbox";
                self.list(Kind::NeedsReview, &account.name, Some(index), detail);
            }
        }
        for some in entries.chunks(IMPORT_EVENTS_MAX / 2) {
            let step = ImportEntries {
                room: here.room,
                entries: some.to_vec(),
            };
            self.review.steps.push((0, Step::Entries(step)));
        }
        Ok(())
    }

    fn list_removal(&mut self, index: RoomIndex, account: &OutlinePerson) {
        let detail = "is not a member in the export, and is removed from the room";
        self.list(Kind::Removed, &account.name, Some(index), detail);
    }

    /// The accounts that an import added to the room, under any of their keys, and that are no longer in it.
    fn gone_from(&self, index: RoomIndex, here: &OutlineRoom) -> Result<BTreeSet<u64>, Error> {
        let (mut users, mut keys) = (Vec::new(), Vec::new());
        for person in &self.contents.rooms[index].members {
            let user = self.plan.people[*person].id;
            let is_absent = here.members.binary_search(&user).is_err();
            for key in self
                .keys
                .get(&user)
                .filter(|_| is_absent)
                .into_iter()
                .flatten()
            {
                users.push(user);
                keys.push(member_key(key));
            }
        }
        let found = cluster::find(self.cluster, here.room, &keys)?;
        let gone = users
            .into_iter()
            .zip(found)
            .filter(|(_, joined)| joined.is_known);
        Ok(gone.map(|(user, _)| user).collect())
    }

    /// `earlier`: the rooms that earlier imports created for the channel.
    fn additions(&mut self, index: RoomIndex, earlier: &[&OutlineRoom]) -> Result<(), Error> {
        let (plan, contents) = (self.plan, self.contents);
        let (here, is_known) = (plan.room(plan.rooms[index].id), plan.rooms[index].is_known);
        let is_private = plan.access[index] != Access::Public
            || here.is_some_and(|here| here.kind() != RoomKind::Public);
        let mut gone = BTreeSet::new();
        for room in earlier {
            gone.extend(self.gone_from(index, room)?);
        }
        for &person in &contents.rooms[index].members {
            let user = plan.people[person].id;
            let account = plan.account(user);
            if here.is_some_and(|here| here.members.binary_search(&user).is_ok())
                || account.is_some_and(|account| account.is_erased)
            {
                continue;
            }
            let is_grant = match account {
                Some(account) => self.needs_invitation(account, is_private),
                None => is_private || contents.people[person].role >= Role::Guest,
            };
            let (kind, detail) = match () {
                () if gone.contains(&user) => (
                    Kind::NotAdded,
                    "left the room or was removed in Chatterbox, and is not added again",
                ),
                () if plan.is_older && is_known => (
                    Kind::NotAdded,
                    "is a member only in this older export, and is not added",
                ),
                () if is_grant && self.departed.contains(&user) => (
                    Kind::NotAdded,
                    "is deactivated in the export, and is not added",
                ),
                // A new account in a new room changes nothing that exists.
                () if account.is_none() && !is_known => continue,
                () => (Kind::Added, "is added to the room, as in the export"),
            };
            if kind == Kind::NotAdded {
                self.review.withheld.insert((index, person));
            }
            if is_grant {
                let name = account.map_or(&plan.person_names[person], |account| &account.name);
                self.list(kind, name, Some(index), detail);
            }
        }
        Ok(())
    }
}
