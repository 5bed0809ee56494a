//! Revokes access: sessions, access tokens, invitations and password reset links. Every command
//! that revokes a session or an access token does it here.
//!
//! Must hold: revoked access is deleted, so that a looser policy or a new promotion cannot restore it.
//! A session is deleted together with its push subscription, and gateways learn of it from the same log
//! entry and close its sockets. Queued deliveries read the state again before they send.
//! Tests: tests/suite/features/sessions/revocation.rs.

use proto::v1::user_event;
use rusqlite::{Connection, params};

use crate::features::credentials::password_links;
use crate::features::sessions::terms;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, UserId, to_sql};
use crate::model::rules::{Rule, Rules};
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// The lowest and the highest id of the accounts that a change concerns.
pub(crate) type Accounts = [i64; 2];

const EVERYONE: Accounts = [0, i64::MAX];

/// Deletes the sessions, links and subscriptions that earlier rules only treated as revoked. Runs once, when
/// [`Rule::RECORDED_REVOCATION`] takes effect.
pub(crate) fn adopt_earlier_state(
    connection: &Connection,
    rules: Rules,
) -> Result<(), StorageError> {
    connection.run(
        "DELETE FROM push_subscriptions WHERE NOT EXISTS
           (SELECT 1 FROM sessions s WHERE s.token_hash = push_subscriptions.token_hash)",
        [],
    )?;
    delete_disallowed(connection, rules, EVERYONE)
}

impl Context<'_> {
    /// Revokes the sessions, tokens, links and scheduled messages of an account that was
    /// deactivated, or rejected by its identity provider.
    pub(crate) fn revoke_access(
        &mut self,
        author: UserId,
        user: UserId,
    ) -> Result<(), StorageError> {
        self.stop_scheduled(user)?;
        self.recheck_bots_of(user)?;
        self.connection
            .run("DELETE FROM views WHERE user = ?1", [user])?;
        self.end_sessions(author, user, &[])?;
        self.delete_password_links(user)?;
        self.revoke_disallowed(Some(user))
    }

    /// Revokes the sessions, invitations and password links that the policy and a user's rights no longer
    /// allow. `None` checks all users.
    ///
    /// A policy can revoke more sessions than a command can have events. So a caller that makes the policy
    /// stricter sets `team_changes.sessions`, and gateways then check all their sockets.
    pub(crate) fn revoke_disallowed(&self, user: Option<UserId>) -> Result<(), StorageError> {
        if !self.rules.has(Rule::RECORDED_REVOCATION) {
            return Ok(());
        }
        delete_disallowed(
            self.connection,
            self.rules,
            user.map_or(EVERYONE, |user| [to_sql(user.0); 2]),
        )
    }

    /// Revokes expired sessions that the expiry job has not reached yet. Call this before the
    /// session timeouts change, or longer timeouts would revive these sessions.
    pub(crate) fn revoke_expired(&self) -> Result<(), StorageError> {
        if self.rules.has(Rule::RECORDED_REVOCATION) {
            for limit in terms::Limit::ALL {
                for hash in self.expired_sessions(limit, i64::MAX)? {
                    delete_session(self.connection, self.rules, &hash)?;
                }
            }
        }
        Ok(())
    }

    /// Revokes a user's sessions and tokens, and the tokens of the bots created with them. `kept` is the hash
    /// of one session to keep, or empty.
    pub(crate) fn end_sessions(
        &mut self,
        author: UserId,
        user: UserId,
        kept: &[u8],
    ) -> Result<(), StorageError> {
        // A token that another token created cannot be kept, because that parent token is revoked
        // here.
        let kept: &[u8] = if self.has_parent(kept)? { &[] } else { kept };
        let of_bots = self.bot_tokens_of(user, kept)?;
        self.end_tokens(author, &of_bots)?;
        let revoked: Vec<Vec<u8>> = self.connection.rows(
            "SELECT token_hash FROM sessions WHERE user = ?1 AND token_hash <> ?2",
            params![user, kept],
            |row| row.get(0),
        )?;
        for hash in revoked {
            delete_session(self.connection, self.rules, &hash)?;
        }
        if self.rules.has(Rule::RECORDED_REVOCATION) {
            self.revoke_tickets(user)?;
        }
        self.emit_user_event(user, user_event::Kind::SessionsEnded(kept.to_vec()))
    }

    /// Signs a suspended account out on all devices, and keeps its access tokens for its return. The
    /// event also closes the connections of those tokens.
    pub(crate) fn end_device_sessions(&mut self, user: UserId) -> Result<(), StorageError> {
        let devices: Vec<Vec<u8>> = self.connection.rows(
            "SELECT s.token_hash FROM sessions s WHERE s.user = ?1
               AND NOT EXISTS (SELECT 1 FROM tokens t WHERE t.token_hash = s.token_hash)",
            [user],
            |row| row.get(0),
        )?;
        for hash in devices {
            delete_session(self.connection, self.rules, &hash)?;
        }
        self.revoke_tickets(user)?;
        self.recheck_bots_of(user)?;
        self.revoke_disallowed(Some(user))?;
        self.emit_user_event(user, user_event::Kind::SessionsEnded(Vec::new()))
    }

    /// Cancels the user's pending sign-ins ("tickets"). A sign-in that is waiting for its second
    /// factor could otherwise start a new session.
    pub(crate) fn revoke_tickets(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection
            .run("DELETE FROM tickets WHERE user = ?1", [user])
    }

    /// Revokes one session. For an access token, the caller must also revoke the tokens created
    /// with it (token_parents.rs).
    pub(crate) fn end_session(
        &mut self,
        user: UserId,
        token_hash: &[u8],
    ) -> Result<(), StorageError> {
        delete_session(self.connection, self.rules, token_hash)?;
        self.emit_user_event(user, user_event::Kind::SessionRevoked(token_hash.to_vec()))
    }
}

fn delete_session(
    connection: &Connection,
    rules: Rules,
    token_hash: &[u8],
) -> rusqlite::Result<()> {
    let query = "SELECT invitation FROM invitation_parents WHERE parent = ?1";
    for id in connection.rows(query, [token_hash], |row| row.get(0))? {
        revoke_invitation(connection, rules, id)?;
    }
    for statement in [
        "DELETE FROM invitation_parents WHERE parent = ?1",
        "DELETE FROM views WHERE bot = (SELECT user FROM sessions WHERE token_hash = ?1)",
        "DELETE FROM token_parents WHERE token_hash = ?1",
        "DELETE FROM token_uses WHERE token_hash = ?1",
        "DELETE FROM tokens WHERE token_hash = ?1",
        "DELETE FROM session_terms WHERE token_hash = ?1",
        "DELETE FROM provider_sessions WHERE token_hash = ?1",
        "DELETE FROM sessions WHERE token_hash = ?1",
    ] {
        connection.run(statement, [token_hash])?;
    }
    if rules.has(Rule::RECORDED_REVOCATION) {
        connection.run(
            "DELETE FROM push_subscriptions WHERE token_hash = ?1",
            [token_hash],
        )?;
    }
    Ok(())
}

fn delete_disallowed(
    connection: &Connection,
    rules: Rules,
    accounts: Accounts,
) -> Result<(), StorageError> {
    for hash in terms::without_required_factor(connection, accounts)? {
        delete_session(connection, rules, &hash)?;
    }
    let links: Vec<Vec<u8>> = connection.rows(
        "SELECT secret_hash FROM password_links WHERE user BETWEEN ?1 AND ?2
         UNION ALL SELECT secret_hash FROM password_links WHERE created_by BETWEEN ?1 AND ?2",
        accounts,
        |row| row.get(0),
    )?;
    for hash in links {
        if password_links::find(connection, &hash, 0)?.is_none() {
            connection.run("DELETE FROM password_links WHERE secret_hash = ?1", [hash])?;
        }
    }
    let invitations: Vec<i64> = connection.rows(
        "SELECT i.id FROM invitations i CROSS JOIN accounts a ON a.id = i.created_by
         WHERE i.created_by BETWEEN ?1 AND ?2 AND i.uses_left > 0
           AND (a.deactivated_slot <> 0 OR a.role > 2
             OR EXISTS (SELECT 1 FROM identity_states WHERE user = a.id AND rejected = 1)
             OR i.room <> 0 AND NOT EXISTS (SELECT 1 FROM members WHERE room = i.room AND user = a.id))",
        accounts,
        |row| row.get(0),
    )?;
    for id in invitations {
        revoke_invitation(connection, rules, id)?;
    }
    Ok(())
}

pub(crate) fn revoke_invitation(
    connection: &Connection,
    rules: Rules,
    id: i64,
) -> rusqlite::Result<()> {
    if rules.has(Rule::INVITATION_STATES) {
        connection.run(
            "INSERT INTO invitation_terms (invitation, until_ms, unlimited, revoked)
             SELECT id, 0, 0, 1 FROM invitations WHERE id = ?1 AND uses_left > 0
             ON CONFLICT (invitation) DO UPDATE SET revoked = 1",
            [id],
        )?;
    }
    connection.run("UPDATE invitations SET uses_left = 0 WHERE id = ?1", [id])
}

/// Revokes the invitations to a room that were created up to the time `until_ms`.
pub(crate) fn revoke_invitations_to(
    connection: &Connection,
    rules: Rules,
    room: RoomId,
    until_ms: u64,
) -> rusqlite::Result<()> {
    let invitations: Vec<i64> = connection.rows(
        "SELECT id FROM invitations WHERE uses_left > 0 AND room = ?1 AND created_ms <= ?2",
        params![room, to_sql(until_ms)],
        |row| row.get(0),
    )?;
    invitations
        .into_iter()
        .try_for_each(|id| revoke_invitation(connection, rules, id))
}
