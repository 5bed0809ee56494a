//! Takes away the access that a restore would give back.
//!
//! Must hold: nothing here grants access. What a later state has added, such as a new password, may be an intruder's.

use std::collections::HashSet;

use paxos::ids::{Slot, Timestamp};
use proto::v1::{
    AuditAction, AuditRecord, BotState, Factors, HourlyLimits, RemovedEvent, TeamChanges,
    room_event,
};
use rusqlite::{Connection, params};

use crate::features::bots::rows as bots;
use crate::features::credentials::factors;
use crate::features::sessions::revocation::revoke_invitation;
use crate::features::settings::rows as settings;
use crate::features::sign_in::providers;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{EventId, NO_ONE, RoomId, UserId, from_sql, to_sql};
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::permissions::Permission;
use crate::shared::context::Context;
use crate::storage::cache::Cache;
use crate::storage::sql::Sql as _;
use crate::storage::statements::HotStatements;
use crate::storage::{clock, encoded};

/// For a state whose later revocations are unknown. Integrations cannot sign in again, so they are suspended until an
/// admin adopts the bot or reactivates the webhook's account.
pub(super) fn end_all(connection: &Connection, slot: Slot) -> Result<(), StorageError> {
    let query = "SELECT DISTINCT a.id FROM sessions s CROSS JOIN accounts a ON a.id = s.user WHERE a.role = 6";
    for [bot] in ids(connection, query)? {
        // A bot is not entitled to be an admin.
        let state = BotState {
            admin: bot,
            ..bots::state(connection, UserId(bot))?
        };
        bots::write(connection, UserId(bot), &state)?;
    }
    connection.run(
        "UPDATE accounts SET deactivated_slot = ?1 WHERE deactivated_slot = 0 AND role > 1
           AND id IN (SELECT user FROM hooks UNION SELECT user FROM outgoing_hooks)",
        [to_sql(slot.0)],
    )?;
    Ok(connection.execute_batch(
        "DELETE FROM sessions; DELETE FROM tokens; DELETE FROM token_parents; DELETE FROM token_uses;
         DELETE FROM session_terms; DELETE FROM provider_sessions; DELETE FROM push_subscriptions;
         DELETE FROM tickets; DELETE FROM password_links; DELETE FROM invitation_parents; DELETE FROM views;
         UPDATE invitations SET uses_left = 0;",
    )?)
}

/// Leaves only the access that `later` has too. That state is also attached to `connection` under this name, and
/// continues it from the slot `restored`. The changes use the slots from `first` on. Returns the last one.
pub(super) fn repeat(
    connection: &Connection,
    later: &Connection,
    restored: Slot,
    first: Slot,
) -> Result<Slot, StorageError> {
    let (time, mut cache) = (clock::read(connection)?, Cache::default());
    let mut context = Context {
        connection,
        statements: HotStatements::default(),
        rules: cache.rules(connection)?,
        cache: &mut cache,
        slot: first,
        timestamp: Timestamp(time.now_ms),
        confirmed_ms: time.confirmed_ms,
        permission: Permission::ANONYMOUS,
        index: 0,
        address: String::new(),
        hourly_limits: HourlyLimits::default(),
        effects: Vec::new(),
        file_changes: Vec::new(),
        jobs_changed: false,
        team_changes: TeamChanges::default(),
    };
    context.repeat_demotions().map_err(|error| match error {
        CommandError::Storage(error) => error,
        CommandError::Refused(why) => StorageError::Damaged(format!("cannot revoke: {why:?}")),
    })?;
    let entries = audit_entries(later, restored)?;
    let erased = erased_unchanged(connection, &entries)?;
    context.repeat_sign_outs(&erased)?;
    context.repeat_sign_in_changes(later, &erased)?;
    context.repeat_removals(later, &entries)?;
    repeat_restrictions(connection, later)?;
    let last = context.slot;
    drop(context);
    cache.flush(connection)?;
    Ok(last)
}

/// The entries after the slot `restored`, each with its author.
fn audit_entries(later: &Connection, restored: Slot) -> rusqlite::Result<Vec<(u64, AuditRecord)>> {
    let entries = later.rows(
        "SELECT author, record FROM audit WHERE id > ?1",
        params![EventId::last_of(restored).to_sql()],
        |row| Ok(Some(from_sql(row.get(0)?)).zip(encoded::decode(row.get_ref(1)?).ok())),
    )?;
    Ok(entries.into_iter().flatten().collect())
}

/// The erased users who did not change how they sign in before, as an SQL list. They stay deactivated, but keep their
/// sign-in methods, so that an admin can undo a wrong erasure.
fn erased_unchanged(
    connection: &Connection,
    entries: &[(u64, AuditRecord)],
) -> rusqlite::Result<String> {
    use AuditAction::{
        AccessRevoked, AddressChanged, PasswordChanged, PasswordLinkCreated, PasswordLinkUsed,
        PasswordReset, ProviderUnlinked, RecoveryCodesReplaced, SecondFactorAdded,
        SecondFactorCleared, SecondFactorRemoved,
    };
    let changed: HashSet<u64> = entries
        .iter()
        .filter(|(_, record)| {
            matches!(
                record.action(),
                AccessRevoked
                    | AddressChanged
                    | PasswordChanged
                    | PasswordLinkCreated
                    | PasswordLinkUsed
                    | PasswordReset
                    | ProviderUnlinked
                    | RecoveryCodesReplaced
                    | SecondFactorAdded
                    | SecondFactorCleared
                    | SecondFactorRemoved
            )
        })
        .map(|(author, record)| {
            if record.user == 0 {
                *author
            } else {
                record.user
            }
        })
        .collect();
    let query =
        "SELECT user FROM later.erased_accounts JOIN main.accounts ON id = user AND role <> 6";
    let erased = ids::<1>(connection, query)?.concat().into_iter();
    let unchanged = erased.filter(|user| !changed.contains(user));
    Ok(unchanged
        .map(|user| user.to_string())
        .collect::<Vec<_>>()
        .join(","))
}

fn ids<const N: usize>(connection: &Connection, query: &str) -> rusqlite::Result<Vec<[u64; N]>> {
    connection.rows(query, [], |row| {
        let mut ids = [0; N];
        for (column, id) in ids.iter_mut().enumerate() {
            *id = from_sql(row.get(column)?);
        }
        Ok(ids)
    })
}

impl Context<'_> {
    /// Each change gets a slot, because one slot has room for only so many events.
    fn next_slot(&mut self) -> &mut Self {
        self.slot = self.slot.next();
        self.effects.clear();
        self
    }

    fn repeat_demotions(&mut self) -> Result<(), CommandError> {
        let query = "SELECT a.id, b.role FROM main.accounts a JOIN later.accounts b USING (id) WHERE b.role > a.role";
        for [user, role] in ids(self.connection, query)? {
            let role = Role::from_number(to_sql(role)).unwrap_or(Role::Guest);
            self.next_slot().store_role(UserId(user), role)?;
        }
        let query = "SELECT a.id FROM main.accounts a JOIN later.accounts b USING (id)
             WHERE a.deactivated_slot = 0 AND b.deactivated_slot <> 0";
        for [user] in ids(self.connection, query)? {
            self.next_slot().store_active(NO_ONE, UserId(user), false)?;
        }
        Ok(())
    }

    fn repeat_sign_outs(&mut self, erased: &str) -> Result<(), StorageError> {
        let query = "SELECT user, token_hash FROM main.sessions
             WHERE token_hash NOT IN (SELECT token_hash FROM later.sessions)";
        let ended: Vec<(i64, Vec<u8>)> = self
            .connection
            .rows(query, [], |row| Ok((row.get(0)?, row.get(1)?)))?;
        for (user, hash) in ended {
            self.next_slot()
                .end_session(UserId(from_sql(user)), &hash)?;
        }
        let query = "SELECT invitation FROM later.invitation_terms WHERE revoked = 1";
        for [id] in ids(self.connection, query)? {
            revoke_invitation(self.connection, self.rules, to_sql(id))?;
        }
        for (table, columns) in [
            ("account_addresses", "user, address"),
            ("hooks", "user, secret_hash"),
            ("identities", "provider, subject, user"),
            ("mail_addresses", "user, address"),
            ("outgoing_hooks", "user, secret"),
            ("password_links", "secret_hash"),
            ("push_subscriptions", "token_hash, endpoint"),
            ("tickets", "user, hashes"),
        ] {
            self.connection.execute_batch(&format!(
                "DELETE FROM main.{table} WHERE ({columns}) NOT IN (SELECT {columns} FROM later.{table}) AND user NOT IN ({erased})"
            ))?;
        }
        // The provider accepts only the newest refresh token.
        Ok(self.connection.execute_batch(
            "UPDATE main.invitations AS a SET uses_left = min(a.uses_left, b.uses_left)
               FROM later.invitations b WHERE b.id = a.id;
             INSERT OR IGNORE INTO main.used_nonces SELECT * FROM later.used_nonces;
             INSERT OR IGNORE INTO main.blocked_accounts SELECT * FROM later.blocked_accounts
               WHERE user IN (SELECT id FROM main.accounts) AND blocked IN (SELECT id FROM main.accounts);
             DELETE FROM main.confirmations WHERE (provider, user) NOT IN (SELECT provider, user FROM main.identities);
             DELETE FROM main.identity_states WHERE (provider, user) NOT IN (SELECT provider, user FROM main.identities);
             INSERT INTO main.identity_states SELECT * FROM later.identity_states
               WHERE (provider, user) IN (SELECT provider, user FROM main.identities)
               ON CONFLICT DO UPDATE SET rejected = max(rejected, excluded.rejected),
                 refresh_token = excluded.refresh_token;",
        )?)
    }

    /// A password ends if it was changed, or if it would now work without the second factor that guards it in one of
    /// the states.
    fn repeat_sign_in_changes(
        &mut self,
        later: &Connection,
        erased: &str,
    ) -> Result<(), StorageError> {
        let query = "SELECT a.id, a.password <> b.password FROM main.accounts a JOIN later.accounts b USING (id)";
        for [user, is_changed] in ids(
            self.connection,
            &format!("{query} WHERE id NOT IN ({erased})"),
        )? {
            let user = UserId(user);
            let (old, new) = (
                factors::of(self.connection, user)?,
                factors::of(later, user)?,
            );
            let had_any = old.has_any() || new.has_any();
            let common = common_factors(&old, new);
            self.store_factors(user, &common)?;
            if is_changed == 1 || (had_any && !common.has_any()) {
                self.connection.run(
                    "UPDATE accounts SET password = '', password_slot = 0 WHERE id = ?1 AND password <> ''",
                    [user],
                )?;
            }
        }
        for mut provider in providers::all(self.connection)? {
            provider.enabled &= providers::find(later, provider.id)?.is_some_and(|one| one.enabled);
            self.store_provider(provider.id, &provider)?;
        }
        Ok(())
    }

    /// Deleting a room or a group, or erasing an account, also ends memberships. A restore is meant to undo that.
    fn repeat_removals(
        &mut self,
        later: &Connection,
        entries: &[(u64, AuditRecord)],
    ) -> Result<(), StorageError> {
        let query = "SELECT a.id FROM main.rooms a JOIN later.rooms b USING (id)
             WHERE a.kind = 1 AND b.kind = 2 AND b.name_folded NOT LIKE '+!%'";
        let mut private: Vec<u64> = ids::<1>(self.connection, query)?.concat();
        let query = "SELECT m.room, m.user FROM main.members m JOIN later.rooms r ON r.id = m.room
             JOIN later.accounts a ON a.id = m.user
             WHERE (r.kind = 2 OR r.kind = 1 AND a.role >= 5) AND r.name_folded NOT LIKE '+!%'
               AND m.user NOT IN (SELECT user FROM later.erased_accounts)
               AND NOT EXISTS (SELECT 1 FROM later.members WHERE room = m.room AND user = m.user)";
        let mut removed: Vec<[u64; 2]> = ids(self.connection, query)?;
        // Only the audit log knows what happened to a room before it was deleted.
        let is_deleted = "SELECT 1 FROM rooms WHERE id = ?1 AND name_folded LIKE '+!%'";
        for (_, record) in entries {
            match record.action() {
                _ if !later.exists(is_deleted, [RoomId(record.room)])? => {}
                AuditAction::MemberRemoved => removed.push([record.room, record.user]),
                AuditAction::RoomMadePrivate => private.push(record.room),
                _ => {}
            }
        }
        for room in private.into_iter().map(RoomId) {
            if self.cache.has_room(self.connection, room)? {
                self.store_private(room, room_kind::private_key(room))?;
            }
        }
        for [room, user] in removed {
            let (room, user) = (RoomId(room), UserId(user));
            if self.cache.is_member(self.connection, room, user)? {
                let event = room_event::Kind::Removed(RemovedEvent::default());
                self.next_slot().delete_membership(room, user, event)?;
            }
        }
        // A manager who has left the room since was not dismissed.
        let query =
            "SELECT room, user FROM main.room_managers JOIN later.members USING (room, user)
             WHERE (room, user) NOT IN (SELECT room, user FROM later.room_managers)";
        for [room, user] in ids(self.connection, query)? {
            self.next_slot()
                .change_manager(NO_ONE, RoomId(room), UserId(user), false)?;
        }
        let query = "SELECT m.user_group, m.user FROM main.group_members m
             JOIN later.user_groups g ON g.id = m.user_group AND g.name_folded IS NOT NULL
             WHERE (m.user_group, m.user) NOT IN (SELECT user_group, user FROM later.group_members)";
        for [group, user] in ids(self.connection, query)? {
            self.set_group_member(group, UserId(user), false)?;
        }
        Ok(())
    }
}

/// The factors of `new` that `old` has too, with their latest counters.
fn common_factors(old: &Factors, mut new: Factors) -> Factors {
    if new.totp_secret != old.totp_secret {
        new.totp_secret.clear();
    }
    new.passkeys
        .retain(|key| old.passkeys.iter().any(|one| one.id == key.id));
    new.recovery_hashes
        .retain(|hash| old.recovery_hashes.contains(hash));
    new
}

fn repeat_restrictions(connection: &Connection, later: &Connection) -> Result<(), StorageError> {
    for (bot, mut state) in bots::all(connection)? {
        let new = bots::state(later, bot)?;
        state
            .permissions
            .retain(|one| new.permissions.contains(one));
        state.consents.retain(|one| new.consents.contains(one));
        state.tickets.clear();
        state.urls = state.urls.filter(|urls| new.urls.as_ref() == Some(urls));
        bots::write(connection, bot, &state)?;
    }
    let (mut team, new) = (settings::read(connection)?, settings::read(later)?);
    // The modes are numbered from open to closed.
    team.sign_up = team.sign_up.max(new.sign_up);
    team.public_rooms_readable &= new.public_rooms_readable;
    team.manager_webhooks_off |= new.manager_webhooks_off;
    connection.run(
        "INSERT INTO main.guest_ends SELECT * FROM later.guest_ends WHERE user IN (SELECT id FROM main.accounts)
         ON CONFLICT DO UPDATE SET until_ms = min(until_ms, excluded.until_ms)",
        [],
    )?;
    Ok(settings::write(connection, &team)?)
}
