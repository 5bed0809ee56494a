//! The progress of the sync with each identity provider, and an owner's approval of a held one.
//!
//! Must hold: an approval covers one sync, and no more people than the owner saw.

use proto::v1::{AuditAction, AuditRecord, FinishComparison, Provider, RequestSync};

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
        &self,
        author: UserId,
        mut command: FinishComparison,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let mut provider = self.unchanged_provider(command.provider, command.version)?;
        // This sync began before the request, so the next one answers it.
        if provider.sync_request > command.request {
            return Ok(Answer::done());
        }
        if self.rules.has(Rule::SAFE_SYNCS) {
            provider.refresh_groups = command.refresh_groups.or(provider.refresh_groups);
        } else if let Some(held) = &mut command.held {
            // A replica of release 1.0 does not know these fields, and stores the provider without them.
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
}

fn about(provider: &Provider, affected: u32) -> AuditRecord {
    AuditRecord {
        detail: affected.to_string(),
        ..at_provider(NO_ONE, &provider.name)
    }
}
