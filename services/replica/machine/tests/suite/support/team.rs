//! Shorthands for the tests of groups, mentions, invitations and the team's settings.

use machine::Role;
use proto::v1::command::Body;
use proto::v1::{
    CreateAccount, CreateGroup, CreateInvitation, Effect, Refusal, RefusalCode, outcome, room_event,
};

use crate::support::workspace::set_role;
use crate::support::{Fixture, command, room_effects, token};

pub const OWNER: u64 = 1;
pub const GENERAL: u64 = 1;

impl Fixture {
    /// Applies a command with a new cid, and returns its answer and its effects.
    pub fn attempt(
        &mut self,
        author: u64,
        body: Body,
    ) -> Result<(outcome::Result, Vec<Effect>), Refusal> {
        let cid = self.fresh_cid();
        let (outcome, effects) = self.one_applied(command(cid, author, body));
        match outcome.result.unwrap() {
            outcome::Result::Refusal(refusal) => Err(refusal),
            answer => Ok((answer, effects)),
        }
    }

    #[track_caller]
    pub fn accept(&mut self, author: u64, body: Body) -> outcome::Result {
        self.attempt(author, body).unwrap().0
    }

    #[track_caller]
    pub fn refusal_code(&mut self, author: u64, body: Body) -> RefusalCode {
        self.attempt(author, body).unwrap_err().code()
    }

    /// Applies a command with the older batch version that leaders write during an upgrade.
    pub fn under_released_rules(
        &mut self,
        author: u64,
        body: Body,
    ) -> (outcome::Result, Vec<Effect>) {
        let cid = self.fresh_cid();
        let entry = self.log.released_batch(vec![command(cid, author, body)]);
        let mut applied = self.machine.apply(&[entry]).unwrap().remove(0);
        (applied.outcomes.remove(0).result.unwrap(), applied.effects)
    }

    /// Creates a group as the owner, and returns its id.
    #[track_caller]
    pub fn group(&mut self, name: &str, members: &[u64]) -> u64 {
        match self.accept(OWNER, new_group(name, members)) {
            outcome::Result::GroupCreated(created) => created.group,
            other => panic!("{other:?}"),
        }
    }

    pub fn give_role(&mut self, user: u64, role: Role) {
        self.accept(OWNER, set_role(user, role));
    }

    /// A sign-up with a new session. `secret`: the number of its invitation's secret.
    pub fn newcomer(&mut self, name: &str, secret: Option<u64>) -> Body {
        Body::CreateAccount(CreateAccount {
            name: name.to_owned(),
            token_hash: token(self.fresh_cid()),
            invitation: secret.map(token).unwrap_or_default(),
            trial: true,
            ..CreateAccount::default()
        })
    }

    /// Adds this many members to `general`, in few batches.
    pub fn add_crowd(&mut self, count: usize) {
        let numbers: Vec<usize> = (0..count).collect();
        for batch in numbers.chunks(100) {
            let commands = batch.iter().map(|number| {
                let body = self.newcomer(&format!("Member {number}"), None);
                command(self.fresh_cid(), 0, body)
            });
            let commands = commands.collect();
            self.apply(commands);
        }
    }
}

pub fn new_group(name: &str, members: &[u64]) -> Body {
    Body::CreateGroup(CreateGroup {
        name: name.to_owned(),
        members: members.to_vec(),
        ..CreateGroup::default()
    })
}

pub fn invitation(secret: u64, uses: u32, role: Role) -> CreateInvitation {
    CreateInvitation {
        secret_hash: token(secret),
        uses,
        role: role.to_wire().into(),
        room: 0,
        ..Default::default()
    }
}

/// The `seq` and the mentions of the message or edit among the effects.
pub fn mentions_in(effects: &[Effect]) -> (u64, Vec<u64>) {
    let event = room_effects(effects)[0];
    match &event.kind {
        Some(room_event::Kind::Message(message)) => (event.seq, message.mentions.clone()),
        Some(room_event::Kind::Edited(edited)) => (event.seq, edited.mentions.clone()),
        other => panic!("{other:?}"),
    }
}
