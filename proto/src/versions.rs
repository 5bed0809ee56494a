//! Which programs understand which command. Gateways and leaders both ask, so that during an upgrade
//! no command reaches a replica that is too old for it.

use crate::v1::{
    BotPermission, Command, CreateInvitationWithTerms, Import, ImportRoom, Notice, PostNotice,
    RecordBackup, RestoreAccess, Role, command, import, notice, record_backup, record_transfer,
    restore_access,
};

/// The highest batch version that the first release understands.
pub const BATCH_VERSION_RELEASED: u32 = 7;
/// The lowest batch version whose replicas report their version in their status, and whose gateways
/// know the rejection `UPGRADING`.
pub const BATCH_VERSION_GUARDED: u32 = 12;

/// The first batch version with the cluster event `Outage`.
pub const BATCH_VERSION_OUTAGES: u32 = 14;

/// The batch version of the first programs that understand the command. It may be proposed only once
/// all voters understand this version, or it would stop the replicas of a release.
#[must_use]
pub fn batch_version_needed(command: &Command) -> u32 {
    match &command.body {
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
        Some(command::Body::RestoreAccess(RestoreAccess {
            change: Some(restore_access::Change::MailedLink(_)),
            ..
        })) => 15,
        Some(command::Body::RecordTransfer(record))
            if record.kind() >= record_transfer::Kind::ExportRoom =>
        {
            15
        }
        Some(command::Body::RecordBackup(RecordBackup {
            kind: Some(record_backup::Kind::Settings(_)),
            ..
        })) => 14,
        Some(command::Body::HideRoom(_) | command::Body::BlockPerson(_)) => 14,
        Some(command::Body::SetRetention(rule))
            if rule.user != 0 || rule.hold_only || rule.days_only =>
        {
            14
        }
        Some(command::Body::EraseAccount(erase)) if erase.rooms => 14,
        Some(command::Body::PostMessage(message)) if message.poll.is_some() => 14,
        Some(command::Body::VoteInPoll(_) | command::Body::ClosePoll(_)) => 14,
        Some(command::Body::ChangeTeam(change))
            if change.device_history.is_some() || change.huddles.is_some() =>
        {
            14
        }
        Some(command::Body::JoinHuddle(_) | command::Body::EndHuddle(_)) => 14,
        Some(command::Body::SetBotPermissions(set))
            if set
                .permissions()
                .any(|one| one == BotPermission::NotifyEveryone) =>
        {
            14
        }
        Some(command::Body::ConfigureBot(bot))
            if bot.subscriptions.is_some() || bot.commands.iter().any(|one| one.should_escape) =>
        {
            14
        }
        Some(command::Body::SetBotUrls(_)) => 14,
        Some(command::Body::AuthorizeBot(_) | command::Body::InstallBot(_)) => 14,
        Some(command::Body::ReportIdentity(_)) => 13,
        Some(command::Body::CreateBot(bot)) if bot.account != 0 => 13,
        Some(command::Body::Import(Import {
            step:
                Some(
                    import::Step::Access(_)
                    | import::Step::Corrections(_)
                    | import::Step::Room(ImportRoom {
                        retention_of: 1.., ..
                    }),
                ),
            ..
        })) => 13,
        Some(command::Body::SetSections(_) | command::Body::SetBotPermissions(_)) => 13,
        Some(command::Body::ScheduleMessage(message)) if !message.blocks.is_empty() => 13,
        Some(command::Body::ChangeProfile(change)) if change.user != 0 => 13,
        Some(command::Body::SetTeamLogo(_) | command::Body::RecordBackup(_)) => 13,
        Some(
            command::Body::ChangeRoomControls(_)
            | command::Body::ConvertToPrivate(_)
            | command::Body::DeleteRoom(_),
        ) => 13,
        Some(command::Body::WriteView(_) | command::Body::UseModal(_)) => 13,
        Some(command::Body::ConfigureBot(bot)) if bot.home.is_some() || bot.shortcuts.is_some() => {
            13
        }
        Some(command::Body::FinishComparison(finish)) if finish.held.is_some() => 13,
        Some(command::Body::SetSignUpMode(change)) if change.public_rooms_readable.is_some() => 13,
        Some(command::Body::ChangeSignIn(change)) if change.controls_sync() => 13,
        Some(command::Body::SetLanguage(_)) => 13,
        Some(command::Body::PostNotice(PostNotice {
            notice:
                Some(Notice {
                    kind: Some(notice::Kind::Outage(_)),
                }),
        })) => BATCH_VERSION_OUTAGES,
        Some(
            command::Body::RenewLease(_)
            | command::Body::RecordTestMail(_)
            | command::Body::MarkThreadRead(_)
            | command::Body::FollowThread(_)
            | command::Body::CreateGroup(_)
            | command::Body::ChangeGroup(_)
            | command::Body::DeleteGroup(_)
            | command::Body::ChangeTeam(_)
            | command::Body::CreateInvitationWithTerms(_)
            | command::Body::SetPicture(_)
            | command::Body::AddEmoji(_)
            | command::Body::DeleteEmoji(_)
            | command::Body::EnableLinkPreviews(_)
            | command::Body::StoreLinkPreviews(_)
            | command::Body::RemoveLinkPreview(_)
            | command::Body::SaveMessage(_)
            | command::Body::RemindOfMessage(_)
            | command::Body::MoveReminder(_)
            | command::Body::ScheduleMessage(_)
            | command::Body::ChangeScheduled(_)
            | command::Body::DeleteScheduled(_)
            | command::Body::SendScheduledNow(_)
            | command::Body::SendScheduled(_)
            | command::Body::StartSession(_)
            | command::Body::ConfirmSession(_)
            | command::Body::IssueTicket(_)
            | command::Body::Import(_)
            | command::Body::RecordTransfer(_)
            | command::Body::SetRetention(_)
            | command::Body::ExpireMessages(_)
            | command::Body::EraseAccount(_)
            | command::Body::ConfigureBot(_)
            | command::Body::RecordBot(_)
            | command::Body::WriteStream(_)
            | command::Body::RecordFailedSignIn(_)
            | command::Body::ChangeOwnSignIn(_)
            | command::Body::RestoreAccess(_)
            | command::Body::RequestPasswordLink(_)
            | command::Body::UsePasswordLink(_)
            | command::Body::ChangeSignIn(_)
            | command::Body::ApplyIdentity(_)
            | command::Body::FinishComparison(_)
            | command::Body::EndExpiredSessions(_),
        ) => 12,
        Some(
            command::Body::CreateFile(_)
            | command::Body::AppendFile(_)
            | command::Body::DeleteFile(_)
            | command::Body::ChangeNotifications(_)
            | command::Body::SubscribePush(_)
            | command::Body::StartPush(_)
            | command::Body::ClaimNotifications(_)
            | command::Body::SetMailAddress(_)
            | command::Body::ClaimMail(_)
            | command::Body::CreateHook(_)
            | command::Body::DeleteHook(_)
            | command::Body::AddReminder(_)
            | command::Body::DeleteReminder(_)
            | command::Body::SendReminder(_)
            | command::Body::CreateToken(_)
            | command::Body::CreateBot(_)
            | command::Body::CreateOutgoingHook(_)
            | command::Body::ClaimDelivery(_)
            | command::Body::ReportTokenUse(_),
        ) => 11,
        Some(command::Body::PostMessage(message)) if !message.blocks.is_empty() => 12,
        Some(command::Body::EditMessage(edit)) if !edit.blocks.is_empty() => 12,
        Some(command::Body::PostMessage(message))
            if !message.files.is_empty() || !message.shown_name.is_empty() =>
        {
            11
        }
        None
        | Some(
            command::Body::CreateAccount(_)
            | command::Body::RevokeSession(_)
            | command::Body::OpenSenderSession(_)
            | command::Body::CloseSenderSession(_)
            | command::Body::CreateRoom(_)
            | command::Body::JoinRoom(_)
            | command::Body::LeaveRoom(_)
            | command::Body::PostMessage(_)
            | command::Body::PostNotice(_)
            | command::Body::EditMessage(_)
            | command::Body::DeleteMessage(_)
            | command::Body::AddReaction(_)
            | command::Body::RemoveReaction(_)
            | command::Body::PinMessage(_)
            | command::Body::UnpinMessage(_)
            | command::Body::MarkRead(_)
            | command::Body::CreateSession(_)
            | command::Body::SetPassword(_)
            | command::Body::ChangeProfile(_)
            | command::Body::SetActive(_)
            | command::Body::SetRole(_)
            | command::Body::SetSignUpMode(_)
            | command::Body::CreateInvitation(_)
            | command::Body::RevokeInvitation(_)
            | command::Body::OpenDirectRoom(_)
            | command::Body::AddMember(_)
            | command::Body::RemoveMember(_)
            | command::Body::RenameRoom(_)
            | command::Body::SetTopic(_)
            | command::Body::ArchiveRoom(_)
            | command::Body::TakeAwayMessage(_)
            | command::Body::SetRoomWishes(_)
            | command::Body::ResetPassword(_),
        ) => BATCH_VERSION_RELEASED,
    }
}
