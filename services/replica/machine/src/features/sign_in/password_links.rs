//! Creates and redeems password reset links.
//!
//! Must hold: a link works once, and only while its creator still has the right to create it. It does not
//! sign anyone in, so it cannot bypass a second factor. Anonymous requests cannot invalidate a link that a
//! user is waiting for.

use proto::v1::{
    AccountCreated, AuditAction, AuditRecord, RequestPasswordLink, UsePasswordLink, outcome,
};
use rusqlite::params;

use crate::features::audit;
use crate::features::credentials::password_links::{Link, Origin};
use crate::features::credentials::passwords::require_new_password;
use crate::features::credentials::{addresses, identities, password_links};
use crate::features::sessions::commands::require_token_hash;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{NO_ONE, UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(crate) fn request_password_link(
        &mut self,
        author: UserId,
        command: &RequestPasswordLink,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let user = UserId(command.user);
        let has_password = self.other_account(user)?.password_slot != 0;
        let (address, _) = addresses::of(self.connection, user)?;
        let waiting: i64 = self.connection.value(
            "SELECT count(*) FROM password_links WHERE user = ?1 AND origin = ?2 AND until_ms > ?3",
            params![user, Origin::Mail as i64, to_sql(self.timestamp.0)],
        )?;
        // An SSO user must not get a first password by email, because the provider may have revoked their
        // access.
        let may_have_one = has_password || identities::of(self.connection, user)?.is_empty();
        if address.is_empty()
            || address != command.address
            || waiting >= limits::MAILED_LINKS_MAX
            || !may_have_one
        {
            return Err(CommandRefusal::NoMailedLink.into());
        }
        self.insert_password_link(NO_ONE, user, &command.secret_hash, Origin::Mail)?;
        self.record(NO_ONE, AuditAction::PasswordLinkCreated, audit::about(user))?;
        Ok(Answer::done())
    }

    /// Stores a reset link. The caller has checked the author's rights.
    pub(super) fn insert_password_link(
        &mut self,
        author: UserId,
        user: UserId,
        secret_hash: &[u8],
        origin: Origin,
    ) -> Result<(), CommandError> {
        require_token_hash(secret_hash)?;
        if !self.known_account(user)?.active {
            return Err(CommandRefusal::AccountDeactivated.into());
        }
        self.require_changeable_password(user)?;
        self.require_allowed_password(user)?;
        let query = "SELECT 1 FROM password_links WHERE secret_hash = ?1";
        if self.connection.exists(query, [secret_hash])? {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        let (valid_ms, replaces) = match origin {
            Origin::Mail => (limits::MAILED_LINK_MS, false),
            Origin::Helper | Origin::HelperMail => (limits::HANDED_LINK_MS, true),
        };
        let now_ms = self.timestamp.0;
        self.connection.run(
            "DELETE FROM password_links WHERE user = ?1 AND (?2 AND origin <> ?3 OR until_ms <= ?4)",
            params![user, replaces, Origin::Mail as i64, to_sql(now_ms)],
        )?;
        let until_ms = to_sql(now_ms.saturating_add(valid_ms));
        self.connection.run(
            "INSERT INTO password_links (secret_hash, user, origin, created_by, until_ms)
             VALUES (?1, ?2, ?3, ?4, ?5)",
            params![secret_hash, user, origin as i64, author, until_ms],
        )?;
        Ok(())
    }

    pub(crate) fn use_password_link(
        &mut self,
        author: UserId,
        command: &UsePasswordLink,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        require_new_password(&command.password)?;
        let link = password_links::find(self.connection, &command.secret_hash, self.timestamp.0)?;
        let Link {
            user,
            name,
            is_mailed,
        } = link.ok_or(CommandRefusal::PasswordLinkInvalid)?;
        self.require_changeable_password(user)?;
        // Remove the email address, which an intruder who knew the old password may have set. An imported
        // account had no password, so it keeps its address.
        if !is_mailed && self.known_account(user)?.password_slot != 0 {
            self.delete_mail_address(user)?;
            self.store_address(user, "", "")?;
        }
        self.store_password(user, &command.password)?;
        self.end_sessions(user, user, &[])?;
        self.profile_changed(user)?;
        self.record(user, AuditAction::PasswordLinkUsed, AuditRecord::default())?;
        Ok(outcome::Result::AccountCreated(AccountCreated { user: user.0, name }).into())
    }
}
