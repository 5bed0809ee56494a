//! Grants and revokes the permissions of a bot. permissions/bots.rs checks them.

use proto::v1::{AuditAction, AuditRecord, BotPermission, SetBotPermissions};

use crate::features::audit;
use crate::features::bots::rows;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::UserId;
use crate::model::refusal::CommandRefusal;
use crate::model::rules::{Rule, Rules};
use crate::permissions::programs::is_bot_with_token;
use crate::shared::context::Context;

impl Context<'_> {
    pub(crate) fn set_bot_permissions(
        &mut self,
        author: UserId,
        command: SetBotPermissions,
    ) -> Result<Answer, CommandError> {
        let (bot, mut permissions) = (UserId(command.bot), command.permissions);
        permissions.sort_unstable();
        permissions.dedup();
        let names: Option<Vec<&str>> = permissions
            .iter()
            .map(|one| audit_name(*one, self.rules))
            .collect();
        let names = names.ok_or(CommandRefusal::BotStepInvalid)?;
        self.require_role(author, None)?;
        let mut state = rows::state(self.connection, bot)?;
        // Revoking all permissions works without a valid token, because a bot from the first release can
        // still sign in with a password.
        let withdraws_all = permissions.is_empty() && !state.permissions.is_empty();
        if !withdraws_all && !is_bot_with_token(self.connection, bot, self.timestamp.0)? {
            return Err(CommandRefusal::NoSuchBot.into());
        }
        if state.permissions != permissions {
            state.permissions = permissions;
            self.store_bot(bot, &state)?;
            // Makes the bot's WebSockets check again whose presence they may watch.
            self.profile_changed(bot)?;
            let changed = AuditRecord {
                detail: names.join(" "),
                ..audit::about(bot)
            };
            self.record(author, AuditAction::BotPermissionsChanged, changed)?;
        }
        Ok(Answer::done())
    }
}

/// The permission's name in the audit log. `None` for an unknown permission, which rejects the
/// command. Older replicas would reject a new permission, so adding one needs a new batch version.
fn audit_name(permission: i32, rules: Rules) -> Option<&'static str> {
    match BotPermission::try_from(permission).ok()? {
        BotPermission::Unspecified => None,
        BotPermission::PublicRooms => Some("public_rooms"),
        BotPermission::People => Some("people"),
        BotPermission::EmailAddresses => Some("email_addresses"),
        BotPermission::ManageRooms => Some("manage_rooms"),
        BotPermission::NotifyEveryone => {
            rules.has(Rule::NOTIFYING_BOTS).then_some("notify_everyone")
        }
    }
}
