//! Access that has ended in the other chat since an earlier import. It ends here before newer messages arrive.

use frames::FindingReason;
use proto::v1::import::Step;
use proto::v1::import_entry::Kind;

use super::entries::{Item, member_key};
use super::{Mode, Run};
use crate::Error;
use crate::source::keys::{self, Key};
use crate::source::{Access, PersonIndex, RoomIndex};

impl<'a> Run<'a> {
    /// An account that someone uses is only named, because its user may have come back.
    pub(super) fn deactivations(&self) -> Result<(), Error> {
        for (person, target) in self.contents.people.iter().zip(&self.plan.people) {
            let has_left = person.is_listed && !person.is_active && target.is_known;
            let Some(account) = self
                .plan
                .account(target.id)
                .filter(|account| has_left && account.active)
            else {
                continue;
            };
            let detail = match account.is_unclaimed {
                true => "deactivated in the export, so an import deactivates the account",
                false => {
                    "deactivated in the export, but the account is in use here: an admin has to deactivate it"
                }
            };
            self.contents
                .note(None, &account.name, FindingReason::Access, detail)?;
            if account.is_unclaimed && self.options.mode == Mode::Import {
                self.submit(account.user, Step::Deactivate(true))?;
            }
        }
        Ok(())
    }

    /// The entries that remove those members of a private room whom an import has added, and the export no longer
    /// lists. Slack lists no members of some archived rooms, which is no reason to remove them.
    pub(super) fn departures(&self, index: RoomIndex) -> Result<Vec<Item<'a>>, Error> {
        let room = &self.contents.rooms[index];
        if self.plan.access[index] != Access::Private {
            return Ok(Vec::new());
        }
        if let Some(public) = self
            .plan
            .known
            .get(&keys::named(&self.plan.source, "room", &room.id))
        {
            let detail = format!(
                "it is private in the export, so it gets a room of its own; the public room {} of an earlier import stays",
                public.name
            );
            self.contents
                .note(Some(index), "room", FindingReason::Access, &detail)?;
        }
        let Some(here) = self
            .plan
            .room(self.plan.rooms[index].id)
            .filter(|_| !room.members.is_empty())
        else {
            return Ok(Vec::new());
        };
        let id = |person: &PersonIndex| self.plan.people[*person].id;
        // A mapping file can give two people one account.
        let is_former = |person: &PersonIndex| {
            here.members.binary_search(&id(person)).is_ok()
                && !room.members.contains(person)
                && !room.members.iter().any(|one| id(one) == id(person))
        };
        let former: Vec<PersonIndex> = (0..self.plan.people.len()).filter(is_former).collect();
        let keys = |person: &PersonIndex| {
            let joined = member_key(&self.plan.people[*person]);
            [joined, joined.child(&[b"left"])]
        };
        let found = self.find(index, &former.iter().flat_map(keys).collect::<Vec<Key>>())?;
        let mut items = Vec::new();
        for (person, [joined, left]) in former.iter().zip(found.as_chunks().0) {
            if joined.is_known && !left.is_known {
                let name = &self.contents.people[*person].name;
                self.contents.note(Some(index), name, FindingReason::Access, "no member in the export any more, so an import removes this person from the room")?;
                items.push(Item::new(
                    keys(person)[1],
                    id(person),
                    0,
                    None,
                    Kind::Member(false),
                    name,
                ));
            }
        }
        Ok(items)
    }
}
