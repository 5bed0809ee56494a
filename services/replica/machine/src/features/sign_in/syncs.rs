//! Records the progress of each identity provider's sync, and an owner's approval of a sync that was held
//! because it would remove too much access.
//!
//! Must hold: an approval is valid for one sync, and for no more users than the owner saw.

use proto::v1::{
    AuditAction, AuditRecord, FinishComparison, Provider, RequestSync, UnconfirmedUser,
};

use crate::features::sign_in::{at_provider, providers};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{NO_ONE, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;

impl Context<'_> {
    pub(super) fn request_sync(
        &self,
        author: UserId,
        request: RequestSync,
    ) -> Result<(), CommandError> {
        let provider = providers::find(self.connection, request.provider)?;
        let mut provider = provider
            .filter(|one| one.enabled)
            .ok_or(CommandRefusal::NoSuchProvider)?;
        if request.approve != 0 {
            let held = provider.held_sync.take();
            let held = held.filter(|held| held.affected == request.approve);
            let held = held.ok_or(CommandRefusal::HeldSyncChanged)?;
            provider.approved_sync = self.rules.has(Rule::SAFE_SYNCS).then_some(held);
            provider.approved_removals = request.approve;
            self.record(
                author,
                AuditAction::SyncApproved,
                about(&provider, request.approve),
            )?;
        }
        provider.sync_request = self.slot.0;
        Ok(self.store_provider(provider.id, &provider)?)
    }

    pub(crate) fn finish_comparison(
        &mut self,
        author: UserId,
        mut command: FinishComparison,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let mut provider = self.unchanged_provider(command.provider, command.version)?;
        // This sync began before the owner's request, so leave the request to the next sync.
        if provider.sync_request > command.request {
            return Ok(Answer::done());
        }
        if self.rules.has(Rule::CONFIRMED_GRANTS) {
            let unconfirmed = command
                .unconfirmed
                .iter()
                .chain(&command.unconfirmed_grants);
            self.confirm_synced(&provider, &unconfirmed.copied().collect())?;
        }
        if self.rules.has(Rule::SAFE_SYNCS) {
            provider.refresh_groups = command.refresh_groups.or(provider.refresh_groups);
            record_unconfirmed(&mut provider, command.unconfirmed, self.timestamp.0);
        } else if let Some(held) = &mut command.held {
            // Batch version 13 stores the provider without these fields.
            (held.removed, held.roles, held.groups) = (0, Vec::new(), Vec::new());
        }
        if let Some(held) = &mut command.held {
            held.users.truncate(limits::HELD_SYNC_USERS_MAX);
            held.roles.truncate(limits::PROVIDER_LIST_MAX);
            held.groups.truncate(limits::PROVIDER_LIST_MAX);
            if provider.held_sync.is_none() {
                self.record(
                    NO_ONE,
                    AuditAction::SyncHeld,
                    about(&provider, held.affected),
                )?;
            }
        }
        provider.compared_ms = self.timestamp.0;
        (provider.held_sync, provider.approved_sync) = (command.held, None);
        (provider.approved_removals, provider.sync_request) = (0, 0);
        self.store_provider(provider.id, &provider)?;
        Ok(Answer::done())
    }

    /// Removes the user from those whom the last sync could not confirm, so that the user gets
    /// emails again.
    pub(super) fn confirm_user(
        &mut self,
        provider: &Provider,
        user: UserId,
    ) -> rusqlite::Result<()> {
        if provider.unconfirmed.iter().all(|one| one.user != user.0) {
            return Ok(());
        }
        let mut provider = provider.clone();
        provider.unconfirmed.retain(|one| one.user != user.0);
        self.jobs_changed = true;
        self.store_provider(provider.id, &provider)
    }
}

/// Records that a sync has confirmed everyone except these users.
fn record_unconfirmed(provider: &mut Provider, mut users: Vec<u64>, now_ms: u64) {
    let last_ms = match provider.last_confirmed_ms() {
        0 => now_ms,
        at_ms => at_ms,
    };
    users.sort_unstable();
    users.dedup();
    provider.confirmed_ms = match users.len() <= limits::UNCONFIRMED_USERS_MAX {
        true => now_ms,
        false => last_ms,
    };
    let entry = |user: u64| {
        let earlier = provider.unconfirmed.iter().find(|one| one.user == user);
        UnconfirmedUser {
            user,
            confirmed_ms: earlier.map_or(last_ms, |one| one.confirmed_ms),
        }
    };
    users.truncate(limits::UNCONFIRMED_USERS_MAX);
    provider.unconfirmed = users.into_iter().map(entry).collect();
}

fn about(provider: &Provider, affected: u32) -> AuditRecord {
    AuditRecord {
        detail: affected.to_string(),
        ..at_provider(NO_ONE, &provider.name)
    }
}
