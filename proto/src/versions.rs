//! Which releases work together, and which commands wait for the end of a rolling upgrade.

use std::fmt;

use crate::v1::{
    Command, CreateInvitationWithTerms, RecordBackup, RestoreAccess, Role, command, record_backup,
    record_transfer, restore_access,
};

/// The previous release. It is the oldest one that may share a cluster with this one.
pub const PREVIOUS_RELEASE: &str = "1.1.0";
/// The batch version of [`PREVIOUS_RELEASE`]. No leader of this release writes a lower one.
pub const BATCH_VERSION_PREVIOUS: u32 = 14;

/// A replica runs a release before [`PREVIOUS_RELEASE`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TooOld;

impl fmt::Display for TooOld {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "a replica older than {PREVIOUS_RELEASE} cannot share a cluster with this release: stop \
             all services, upgrade them and start them, or upgrade the whole cluster to \
             {PREVIOUS_RELEASE} first"
        )
    }
}

impl std::error::Error for TooOld {}

/// Checks the batch version in a replica's hello or status. The oldest releases report none in their
/// status, which reads as 0.
pub const fn require_supported(batch_version: u32) -> Result<(), TooOld> {
    match batch_version {
        BATCH_VERSION_PREVIOUS.. => Ok(()),
        _ => Err(TooOld),
    }
}

/// The batch version that all voters must support before a leader proposes the command. A replica of
/// the previous release would ignore a new field, and stop at a new kind of command.
#[must_use]
pub fn batch_version_needed(command: &Command) -> u32 {
    match &command.body {
        // COMPAT(1.1): delete the arms that return 15, and raise the two constants above.
        Some(command::Body::CreateAccount(account)) if account.public_rooms_readable => 15,
        Some(
            command::Body::CreateInvitation(invitation)
            | command::Body::CreateInvitationWithTerms(CreateInvitationWithTerms {
                invitation: Some(invitation),
                ..
            }),
        ) if !invitation.parent_hash.is_empty()
            || command.author == 0 && invitation.role() == Role::Owner =>
        {
            15
        }
        Some(command::Body::CreateBot(bot)) if bot.adopt => 15,
        Some(command::Body::ChangeProfile(change))
            if change.user != 0 && !change.name.is_empty() =>
        {
            15
        }
        Some(command::Body::ChangeTeam(change)) if change.manager_webhooks.is_some() => 15,
        Some(command::Body::RestoreAccess(RestoreAccess {
            change: Some(restore_access::Change::MailedLink(_)),
            ..
        })) => 15,
        Some(command::Body::RecordTransfer(record))
            if record.kind() >= record_transfer::Kind::ExportRoom =>
        {
            15
        }
        Some(
            command::Body::ReportProblem(_)
            | command::Body::SetManager(_)
            | command::Body::AddMembers(_)
            | command::Body::MarkRoomsRead(_)
            | command::Body::SetGuestEnd(_)
            | command::Body::RecordBackup(RecordBackup {
                kind: Some(record_backup::Kind::ServerSettings(_) | record_backup::Kind::OffSite(_)),
                ..
            }),
        ) => 15,
        _ => BATCH_VERSION_PREVIOUS,
    }
}
