//! Groups to mention, such as `@design`, which admins create, change and delete.
//!
//! Must hold: no group has the name of an account, of another group or of a keyword. A group grants
//! nothing but membership of the rooms that follow it. Tests: tests/suite/features/groups.rs.

use std::collections::BTreeSet;

use proto::v1::{
    AuditAction, AuditRecord, ChangeGroup, CreateGroup, DeleteGroup, GroupCreated, outcome,
};
use rusqlite::params;

use crate::features::groups::rows::members_of;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::names::Name;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

struct Group {
    id: u64,
    name: Name,
    description: String,
    members: BTreeSet<u64>,
}

impl Context<'_> {
    pub(crate) fn create_group(
        &mut self,
        author: UserId,
        command: &CreateGroup,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        let count: i64 = self.connection.value(
            "SELECT count(*) FROM user_groups WHERE name_folded > ''",
            [],
        )?;
        if from_sql(count) >= limits::GROUPS_MAX as u64 {
            return Err(CommandRefusal::TooManyGroups.into());
        }
        let name = names::person(&command.name, self.rules)?;
        self.require_new_name(&name)?;
        self.require_accounts(&command.members)?;
        let group = Group {
            id: self.next_id("SELECT max(id) FROM user_groups")?,
            name,
            description: description(&command.description)?,
            members: command.members.iter().copied().collect(),
        };
        let created = GroupCreated { group: group.id };
        self.store_group(author, AuditAction::GroupCreated, group)?;
        Ok(outcome::Result::GroupCreated(created).into())
    }

    pub(crate) fn change_group(
        &mut self,
        author: UserId,
        command: &ChangeGroup,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        let group = self.find_group(command.group)?;
        let mut group = group.ok_or(CommandRefusal::NoSuchGroup)?;
        if let Some(name) = &command.name {
            let name = names::person(name, self.rules)?;
            if name.folded != group.name.folded {
                self.require_new_name(&name)?;
            }
            group.name = name;
        }
        if let Some(text) = &command.description {
            group.description = description(text)?;
        }
        self.require_accounts(&command.add)?;
        let before = group.members.clone();
        group.members.extend(&command.add);
        for user in &command.remove {
            group.members.remove(user);
        }
        if group.members.len() > limits::GROUP_MEMBERS_MAX {
            return Err(CommandRefusal::TooManyGroupMembers.into());
        }
        if group.members != before {
            self.require_rooms_of_group(author, command)?;
        }
        self.store_group(author, AuditAction::GroupChanged, group)?;
        self.mark_group_changed(command.group)?;
        self.sync_group_rooms(self.effects.len())?;
        Ok(Answer::done())
    }

    /// Rejects an author who is not in a private room that follows the group. It does not matter who is added,
    /// because an admin can create a second account or a bot.
    fn require_rooms_of_group(
        &mut self,
        author: UserId,
        command: &ChangeGroup,
    ) -> Result<(), CommandError> {
        let is_outsider = self.rules.has(Rule::NO_ESCALATION)
            && !self.may_read_everything(author, command.by_token)?
            && self.connection.exists(
                "SELECT 1 FROM followed_groups f CROSS JOIN rooms r ON r.id = f.room
                 WHERE f.user_group = ?1 AND r.kind <> 1 AND r.name_folded NOT LIKE '+!%'
                   AND NOT EXISTS (SELECT 1 FROM members WHERE room = f.room AND user = ?2)",
                params![to_sql(command.group), author],
            )?;
        match is_outsider {
            true => Err(CommandRefusal::GroupNeedsOwner.into()),
            false => Ok(()),
        }
    }

    /// Deletes a group. Earlier messages keep their mentions, and rooms that followed it keep their members.
    pub(crate) fn delete_group(
        &mut self,
        author: UserId,
        command: DeleteGroup,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        let Some(group) = self.find_group(command.group)? else {
            return Ok(Answer::done());
        };
        self.connection.run(
            "UPDATE user_groups SET name = '', name_folded = NULL, description = '' WHERE id = ?1",
            [to_sql(group.id)],
        )?;
        self.store_group_members(group.id, &BTreeSet::new())?;
        self.connection.run(
            "DELETE FROM followed_groups WHERE user_group = ?1",
            [to_sql(group.id)],
        )?;
        self.record(author, AuditAction::GroupDeleted, about(group))?;
        Ok(Answer::done())
    }

    /// Adds or removes a member, and returns whether the group changed. A full group accepts no new member.
    pub(crate) fn set_group_member(
        &self,
        group: u64,
        user: UserId,
        is_member: bool,
    ) -> rusqlite::Result<bool> {
        let ids = [group, user.0].map(to_sql);
        let query = "SELECT 1 FROM group_members WHERE user_group = ?1 AND user = ?2";
        let change = match (self.connection.exists(query, ids)?, is_member) {
            (true, false) => "DELETE FROM group_members WHERE user_group = ?1 AND user = ?2",
            (false, true)
                if members_of(self.connection, group)?.len() < limits::GROUP_MEMBERS_MAX =>
            {
                "INSERT INTO group_members (user_group, user) VALUES (?1, ?2)"
            }
            _ => return Ok(false),
        };
        self.mark_group_changed(group)?;
        self.connection.run(change, ids).map(|()| true)
    }

    fn find_group(&self, id: u64) -> rusqlite::Result<Option<Group>> {
        self.connection.find_row(
            "SELECT name, name_folded, description FROM user_groups
             WHERE id = ?1 AND name_folded IS NOT NULL",
            [to_sql(id)],
            |row| {
                let (text, folded) = (row.get(0)?, row.get(1)?);
                Ok(Group {
                    id,
                    name: Name { text, folded },
                    description: row.get(2)?,
                    members: members_of(self.connection, id)?.into_iter().collect(),
                })
            },
        )
    }

    /// Rejects a member list that is too long or has an unknown account.
    fn require_accounts(&mut self, users: &[u64]) -> Result<(), CommandError> {
        if users.len() > limits::GROUP_MEMBERS_MAX {
            return Err(CommandRefusal::TooManyGroupMembers.into());
        }
        for user in users {
            self.other_account(UserId(*user))?;
        }
        Ok(())
    }

    fn store_group(
        &self,
        author: UserId,
        action: AuditAction,
        group: Group,
    ) -> Result<(), StorageError> {
        let Name { text, folded } = &group.name;
        self.connection.run(
            "INSERT OR REPLACE INTO user_groups (id, name, name_folded, description)
             VALUES (?1, ?2, ?3, ?4)",
            params![to_sql(group.id), text, folded, group.description],
        )?;
        let (mut added, mut removed) = (Vec::new(), Vec::new());
        if self.rules.has(Rule::AUDITED_GROUP_MEMBERS) {
            let before = BTreeSet::from_iter(members_of(self.connection, group.id)?);
            added.extend(group.members.difference(&before));
            removed.extend(before.difference(&group.members));
        }
        self.store_group_members(group.id, &group.members)?;
        let record = AuditRecord {
            added,
            removed,
            ..about(group)
        };
        self.record(author, action, record)
    }

    fn store_group_members(&self, group: u64, members: &BTreeSet<u64>) -> rusqlite::Result<()> {
        self.connection.run(
            "DELETE FROM group_members WHERE user_group = ?1",
            [to_sql(group)],
        )?;
        for user in members {
            self.connection.run(
                "INSERT INTO group_members (user_group, user) VALUES (?1, ?2)",
                [group, *user].map(to_sql),
            )?;
        }
        Ok(())
    }
}

fn about(group: Group) -> AuditRecord {
    AuditRecord {
        group: group.name.text,
        ..AuditRecord::default()
    }
}

/// The trimmed description, if it is one short line.
fn description(text: &str) -> Result<String, CommandRefusal> {
    let text = text.trim();
    let fits = text.is_empty() || names::has_length(text, limits::GROUP_DESCRIPTION_CHARS_MAX);
    match fits && !text.chars().any(char::is_control) {
        true => Ok(text.to_owned()),
        false => Err(CommandRefusal::GroupDescriptionInvalid),
    }
}
