//! Reads the team of a state that a release has written.

use std::collections::BTreeMap;

use machine::{AccountKey, Caller, Reader, RoomId, UserId};
use proto::v1::{Role, effect};

use crate::replica::all_effects;
use crate::team::{Account, Purpose, Team};
use crate::violation::{Checked, require};

/// The first account, which is the owner in every fixture.
const OWNER: UserId = UserId(1);

impl Team {
    pub(crate) fn read_from(&mut self, reader: &mut Reader) -> Checked {
        for one in all_effects(reader)? {
            if let Some(effect::Kind::Room(event)) = &one.kind {
                self.learn_room_event(event);
            }
        }
        self.public_rooms_readable = reader.team(OWNER)?.value.public_rooms_readable;
        let incoming = reader.hooks(OWNER, RoomId(0))?.value.unwrap_or_default();
        let outgoing = reader.outgoing_hooks(Caller::Gateway)?.value;
        let mut webhook_rooms: BTreeMap<u64, u64> =
            incoming.iter().map(|one| (one.hook, one.room)).collect();
        webhook_rooms.extend(outgoing.iter().flatten().map(|one| (one.hook, one.room)));
        for (hook, room) in &webhook_rooms {
            if let Some(room) = self.rooms.get_mut(room) {
                room.hooks.push(*hook);
            }
        }
        let commands = outgoing
            .iter()
            .flatten()
            .filter(|one| !one.command.is_empty());
        self.slash_commands = commands
            .map(|one| (one.command.clone(), one.hook))
            .collect();
        for person in reader.people(OWNER)?.value {
            let user = UserId(person.user);
            for listed in reader.rooms(user)?.value {
                self.rooms.entry(listed.room).or_default().kind = listed.kind();
            }
            for waiting in reader.reminders_of(user)?.value {
                self.reminders
                    .insert(waiting.reminder, (user.0, waiting.at_ms));
            }
            for one in reader.later(user, false)?.scheduled {
                self.scheduled.insert((user.0, one.id), one.room);
            }
            for session in reader.sessions(user)?.value {
                self.secrets.push((user.0, session.token_hash));
            }
            let credentials = reader.credentials(&AccountKey::User(user))?.value;
            let purpose = match person.role() {
                Role::Bot if person.name == "Reminders" => Purpose::Service,
                Role::Bot if webhook_rooms.contains_key(&user.0) => Purpose::Webhook,
                Role::Bot => Purpose::Bot,
                _ => Purpose::Person,
            };
            let account = Account {
                purpose,
                role: person.role(),
                active: person.active,
                password_slot: credentials.map_or(0, |found| found.password_slot),
                name: person.name,
            };
            self.accounts.insert(user.0, account);
        }
        for (id, room) in &mut self.rooms {
            let members = reader.members(Caller::Gateway, RoomId(*id))?.value;
            room.members = members.iter().flatten().map(|one| one.user).collect();
        }
        let is_whole = self.may_read(OWNER.0, RoomId::GENERAL.0) && !self.messages.is_empty();
        require(is_whole, "readable", || {
            "the state of the release has lost its owner or its messages".to_owned()
        })
    }
}
