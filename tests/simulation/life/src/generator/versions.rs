//! Which commands a batch of each version can contain, so that the generated old logs are realistic.

use machine::limits::BATCH_VERSION_PREVIOUS;
use proto::v1::change_sign_in::Change;
use proto::v1::command::Body;
use proto::v1::{BotPermission, Command, import, notice, record_backup};

use crate::kind::Kind;

/// The lowest version of a batch with this command.
pub(super) fn first_version(command: &Command) -> u32 {
    let released = command.body.as_ref().map_or(0, |body| {
        Kind::of(body).first_version().max(version_of_fields(body))
    });
    let needed = machine::batch_version_needed(command);
    assert!(
        needed >= released,
        "add the command to `batch_version_needed`: {command:?}"
    );
    match needed {
        BATCH_VERSION_PREVIOUS => released,
        _ => needed,
    }
}

/// The version that added the command's newest field, if leaders kept that field out of older batches.
fn version_of_fields(body: &Body) -> u32 {
    match body {
        Body::RecordBackup(c) if matches!(c.kind, Some(record_backup::Kind::Settings(_))) => 14,
        Body::SetRetention(c) if c.user != 0 || c.hold_only || c.days_only => 14,
        Body::EraseAccount(c) if c.rooms => 14,
        Body::PostMessage(c) if c.poll.is_some() => 14,
        Body::ChangeTeam(c) if c.device_history.is_some() || c.huddles.is_some() => 14,
        Body::SetBotPermissions(c)
            if c.permissions
                .contains(&BotPermission::NotifyEveryone.into()) =>
        {
            14
        }
        Body::ConfigureBot(c) if c.subscriptions.is_some() => 14,
        Body::ConfigureBot(c) if c.commands.iter().any(|one| one.should_escape) => 14,
        Body::PostNotice(c) => match c.notice.as_ref().and_then(|notice| notice.kind.as_ref()) {
            Some(notice::Kind::Outage(_)) => 14,
            _ => 0,
        },
        Body::Import(c) => match &c.step {
            Some(import::Step::Access(_) | import::Step::Corrections(_)) => 13,
            Some(import::Step::Room(room)) if room.retention_of > 0 => 13,
            _ => 0,
        },
        Body::CreateBot(c) if c.account != 0 => 13,
        Body::ScheduleMessage(c) if !c.blocks.is_empty() => 13,
        Body::ChangeProfile(c) if c.user != 0 => 13,
        Body::ConfigureBot(c) if c.home.is_some() || c.shortcuts.is_some() => 13,
        Body::FinishComparison(c) if c.held.is_some() => 13,
        Body::SetSignUpMode(c) if c.public_rooms_readable.is_some() => 13,
        Body::ChangeSignIn(c) => match &c.change {
            Some(Change::Sync(_)) => 13,
            Some(Change::Provider(provider))
                if provider
                    .openid()
                    .is_some_and(|one| one.recheck_minutes.is_some()) =>
            {
                13
            }
            _ => 0,
        },
        Body::PostMessage(c) if !c.blocks.is_empty() => 12,
        Body::EditMessage(c) if !c.blocks.is_empty() => 12,
        Body::PostMessage(c) if !c.files.is_empty() || !c.shown_name.is_empty() => 11,
        _ => 0,
    }
}
