//! Draws the commands on groups, on the team's settings, and on invitations with an end.

use proto::v1::command::Body;
use proto::v1::{self, Role};

use crate::generator::draw::Draw;
use crate::team::Account;

impl Draw<'_> {
    /// The users who are online, as a message carries them.
    pub(super) fn online(&mut self) -> Option<v1::Ids> {
        self.chance(500).then(|| v1::Ids {
            ids: self.some_accounts(),
        })
    }

    pub(super) fn invitation_with_terms(&mut self) -> (u64, Body) {
        let (author, room) = self.seat(Account::is_admin);
        let invitation = v1::CreateInvitation {
            secret_hash: self.hash(),
            uses: if self.chance(500) {
                self.near_u32(2)
            } else {
                0
            },
            role: self.variant(&[Role::Guest as i32, Role::Member as i32]),
            room: if self.chance(500) { room } else { 0 },
            ..Default::default()
        };
        let terms = v1::CreateInvitationWithTerms {
            invitation: (!self.odd()).then_some(invitation),
            until_ms: if self.chance(500) { self.time() } else { 0 },
            ..Default::default()
        };
        (author, Body::CreateInvitationWithTerms(terms))
    }

    pub(super) fn create_group(&mut self) -> (u64, Body) {
        let group = v1::CreateGroup {
            name: self.group_name(),
            description: self.word(&["", "", "Draws things", "a\0b"]),
            members: self.some_accounts(),
        };
        (self.account(Account::is_admin), Body::CreateGroup(group))
    }

    pub(super) fn change_group(&mut self) -> (u64, Body) {
        let change = v1::ChangeGroup {
            by_token: self.chance(200),
            group: self.id(&[1, 1, 2, 3]),
            name: self.chance(300).then(|| self.group_name()),
            description: self.chance(300).then(|| self.word(&["", "On call"])),
            add: self.some_accounts(),
            remove: self.some_accounts(),
        };
        (self.account(Account::is_admin), Body::ChangeGroup(change))
    }

    pub(super) fn delete_group(&mut self) -> (u64, Body) {
        let group = self.id(&[1, 2, 3, 4, 5]);
        let body = Body::DeleteGroup(v1::DeleteGroup { group });
        (self.account(Account::is_admin), body)
    }

    pub(super) fn change_room_controls(&mut self) -> (u64, Body) {
        let (author, room) = self.seat(Account::is_admin);
        let change = v1::ChangeRoomControls {
            room,
            announcement: Some(self.chance(200)),
            allow_replies: self.chance(500).then_some(true),
            restrict_mentions: Some(self.chance(300)),
            exempt: self.chance(300).then(|| v1::Ids {
                ids: self.some_accounts(),
            }),
            group: self.chance(600).then(|| self.id(&[0, 1, 1, 2])),
        };
        (author, Body::ChangeRoomControls(change))
    }

    pub(super) fn change_team(&mut self) -> (u64, Body) {
        let urls = ["", "https://meet.example/{room}", "http://meet.example"];
        let change = v1::ChangeTeam {
            default_rooms: self.chance(700).then(|| v1::Ids {
                ids: vec![self.room()],
            }),
            call_url: self.chance(500).then(|| self.word(&urls)),
            device_history: self.chance(300).then(|| self.chance(500)),
            huddles: self.chance(200).then(|| self.variant(&[0, 0, 1, 2])),
            manager_webhooks: self.chance(200).then(|| self.chance(500)),
        };
        (self.account(Account::is_admin), Body::ChangeTeam(change))
    }

    fn group_name(&mut self) -> String {
        match self.chance(500) {
            true => self.word(&["design", "Design", "here"]),
            false => self.person_name(),
        }
    }

    pub(super) fn some_accounts(&mut self) -> Vec<u64> {
        let count = self.random.index(4);
        (0..count).map(|_| self.account(|_| true)).collect()
    }
}
