//! The invariant `permitted`: what an author needs at least, in every batch version.
//!
//! The machine may refuse more. Its own tests compare each cell of the table of permissions.

use machine::UserId;
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::record_transfer::Kind as Transfer;
use proto::v1::restore_access::Change;
use proto::v1::{
    ArchiveRoom, BotPermission, Command, Outcome, RemoveMember, RenameRoom, Role, RoomKind,
};

use crate::oracle::accepted;
use crate::team::{Account, GATEWAY, Purpose, Team};
use crate::violation::{Checked, brief, require};

/// `team`: as it was before the command.
pub(crate) fn check(team: &Team, command: &Command, outcome: &Outcome, now_ms: u64) -> Checked {
    let (Some(body), Some(_)) = (&command.body, accepted(outcome)) else {
        return Ok(());
    };
    let author = command.author;
    let holds = has_permission(team, author, body)
        && !takes_over_a_program(team, author, body)
        && !ignores_the_lease(team, body, now_ms);
    require(holds, "permitted", || {
        let standing = team.standing(author);
        format!("accepted from {standing:?}: {}", brief(command))
    })
}

fn has_permission(team: &Team, author: u64, body: &Body) -> bool {
    let is_in = |room: u64| team.may_read(author, room);
    let is_admin = team.is(author, Account::is_admin);
    let is_insider = team.is(author, Account::is_insider);
    let manages_rooms = is_insider || team.is_granted(author, BotPermission::ManageRooms);
    let is_owner = team.is(author, Account::is_owner);
    let may_know_passwords = is_owner || is_admin && team.version < 15;
    let manages = |user: u64| {
        is_owner || is_admin && team.accounts.get(&user).is_some_and(|one| !one.is_admin())
    };
    let is_current = team.version >= 15;
    let kind = |room: u64| {
        team.rooms
            .get(&room)
            .filter(|room| !room.is_deleted)
            .map(|room| room.kind)
    };
    let is_guest = |user: u64| {
        team.accounts
            .get(&user)
            .is_some_and(|one| one.role == Role::Guest)
    };
    let is_manager = |room: u64| manages_rooms && is_in(room) && team.may_be_manager(author, room);
    let oversees = |room: u64| {
        is_current && is_admin && kind(room).is_some_and(|kind| kind != RoomKind::Direct)
    };
    let may_add = |room: u64, user: u64| {
        let is_guarded = is_current && is_guest(user) && kind(room) == Some(RoomKind::Private);
        manages_rooms
            && is_in(room)
            && (!is_guarded || is_manager(room) || team.may_read(user, room))
            || oversees(room) && kind(room) != Some(RoomKind::Private)
    };
    match body {
        Body::PostNotice(_) => author == UserId::REPLICAS.0,
        Body::CreateAccount(_)
        | Body::StartPush(_)
        | Body::ClaimNotifications(_)
        | Body::ClaimMail(_)
        | Body::ClaimDelivery(_)
        | Body::RenewLease(_)
        | Body::RecordBackup(_)
        | Body::ReportProblem(_)
        | Body::EndHuddle(_)
        | Body::SendReminder(_)
        | Body::SendScheduled(_)
        | Body::RecordFailedSignIn(_)
        | Body::RequestPasswordLink(_)
        | Body::UsePasswordLink(_)
        | Body::FinishComparison(_)
        | Body::ReportIdentity(_)
        | Body::EndExpiredSessions(_)
        | Body::ExpireMessages(_)
        | Body::ReportTokenUse(_) => author == GATEWAY,
        Body::SetSignUpMode(_) | Body::SetTeamLogo(_) => is_owner,
        Body::SetActive(set) => is_admin || (set.user == author && team.is_active(author)),
        Body::ChangeSignIn(_) => is_owner,
        // An operator sends it without an account.
        Body::RestoreAccess(restore) => {
            let makes_owner = matches!(restore.change, Some(Change::MakeOwner(_)));
            let sees_link = matches!(restore.change, Some(Change::PasswordLink(_)));
            let is_allowed = !makes_owner && (may_know_passwords || !sees_link);
            author == GATEWAY || manages(restore.user) && restore.user != author && is_allowed
        }
        Body::EraseAccount(erase) => match erase.user == author {
            true => team.is_active(author) && !erase.rooms,
            false => manages(erase.user),
        },
        Body::Import(_) => author == GATEWAY || is_owner,
        Body::RecordTransfer(record) => {
            author == GATEWAY
                || match record.kind() {
                    Transfer::ExportPublic | Transfer::ExportAudit | Transfer::ListPrivate => {
                        is_admin
                    }
                    Transfer::ExportOwn | Transfer::ExportRoom => team.is_active(author),
                    _ => is_owner,
                }
        }
        Body::SetRetention(rule) => {
            is_owner && (rule.room == 0 || rule.days == 0 || team.may_see_room(author, rule.room))
        }
        Body::ApplyIdentity(apply) if apply.occasion() != Occasion::Link => author == GATEWAY,
        Body::ResetPassword(_) => may_know_passwords,
        Body::SetRole(_)
        | Body::RevokeInvitation(_)
        | Body::CreateGroup(_)
        | Body::ChangeGroup(_)
        | Body::DeleteGroup(_)
        | Body::ChangeTeam(_)
        | Body::SetGuestEnd(_)
        | Body::RecordTestMail(_)
        | Body::SetBotPermissions(_)
        | Body::SetBotUrls(_)
        | Body::AuthorizeBot(_)
        | Body::ConfigureBot(_)
        | Body::CreateBot(_) => is_admin,
        Body::InstallBot(install) => {
            let admin = team.consents.get(&install.bot);
            author == GATEWAY && admin.is_some_and(|admin| team.is(*admin, Account::is_admin))
        }
        Body::UseModal(modal) => team
            .views
            .iter()
            .any(|(id, _, user)| (*id, *user) == (modal.view, author)),
        Body::RecordBot(_) | Body::WriteView(_) => {
            team.is(author, |account| account.role == Role::Bot)
        }
        Body::CreateInvitation(new) => is_admin && (new.room == 0 || is_in(new.room)),
        Body::CreateInvitationWithTerms(new) => {
            let room = new.invitation.as_ref().map_or(0, |new| new.room);
            is_admin && (room == 0 || is_in(room))
        }
        Body::CreateHook(new) => {
            is_in(new.room) && (is_admin || is_current && is_manager(new.room))
        }
        Body::DeleteHook(delete) => {
            let mut rooms = team.rooms.iter();
            is_admin
                || is_current
                    && rooms.any(|(id, room)| room.hooks.contains(&delete.hook) && is_manager(*id))
        }
        Body::CreateOutgoingHook(new) => is_admin && (!new.command.is_empty() || is_in(new.room)),
        Body::ChangeProfile(change) if change.user != 0 => is_admin,
        Body::SetPicture(set) => is_admin || (set.user == author && team.is_active(author)),
        Body::AddEmoji(_) => is_insider,
        Body::EnableLinkPreviews(_) => is_admin,
        Body::StoreLinkPreviews(_) => author == GATEWAY,
        Body::RemoveLinkPreview(change) => is_in(change.room),
        Body::CreateRoom(_) => manages_rooms,
        Body::JoinRoom(join) => team.may_see_room(author, join.room),
        Body::AddMember(change) => is_in(change.room) && may_add(change.room, change.user),
        Body::AddMembers(add) => add.users.iter().all(|user| may_add(add.room, *user)),
        Body::SetManager(set) => is_insider && is_manager(set.room) || oversees(set.room),
        Body::SetTopic(change) => manages_rooms && is_in(change.room),
        Body::LeaveRoom(change) => is_in(change.room),
        Body::RemoveMember(RemoveMember { room, .. })
        | Body::RenameRoom(RenameRoom { room, .. })
        | Body::ArchiveRoom(ArchiveRoom { room, .. })
            if !is_current =>
        {
            is_in(*room)
        }
        Body::RemoveMember(change) => {
            is_manager(change.room) || oversees(change.room) && is_guest(change.user)
        }
        Body::RenameRoom(change) => is_manager(change.room) || oversees(change.room),
        Body::ArchiveRoom(change) => is_manager(change.room) || oversees(change.room),
        Body::ChangeRoomControls(change) => is_insider && is_in(change.room),
        Body::ConvertToPrivate(change) => is_admin && team.may_see_room(author, change.room),
        Body::DeleteRoom(change) => is_admin && team.may_see_room(author, change.room),
        Body::PostMessage(change) => is_in(change.room),
        Body::EditMessage(change) => is_in(change.room),
        Body::WriteStream(change) => is_in(change.room),
        Body::DeleteMessage(change) => is_in(change.room),
        Body::TakeAwayMessage(change) => is_in(change.room),
        Body::AddReaction(change) => is_in(change.room),
        Body::RemoveReaction(change) => is_in(change.room),
        Body::VoteInPoll(change) => is_in(change.room),
        Body::ClosePoll(change) => is_in(change.room),
        Body::JoinHuddle(join) => {
            is_in(join.room) && !team.is(author, |account| account.role == Role::Bot)
        }
        Body::PinMessage(change) => is_in(change.room),
        Body::UnpinMessage(change) => is_in(change.room),
        Body::SaveMessage(change) if change.saved => is_in(change.room),
        Body::RemindOfMessage(change) => is_in(change.room),
        Body::ScheduleMessage(change) => is_in(change.room),
        Body::MarkRead(change) => is_in(change.room),
        Body::MarkThreadRead(change) => is_in(change.room),
        Body::FollowThread(change) => is_in(change.room),
        Body::SetRoomWishes(change) => is_in(change.room),
        Body::HideRoom(change) => is_in(change.room),
        _ => team.is_active(author),
    }
}

/// While a lease runs, no other gateway gets it, and none gets a claim.
fn ignores_the_lease(team: &Team, body: &Body, now_ms: u64) -> bool {
    let holder: &[u8] = match body {
        Body::RenewLease(lease) => &lease.holder,
        Body::ClaimNotifications(_) | Body::ClaimMail(_) | Body::ClaimDelivery(_) => &[],
        _ => return false,
    };
    team.is_leased_to_other(holder, now_ms)
}

/// From batch version 12 on, the account of a program gets no session, password or other role.
fn takes_over_a_program(team: &Team, author: u64, body: &Body) -> bool {
    let user = match body {
        Body::CreateSession(_)
        | Body::StartSession(_)
        | Body::SetPassword(_)
        | Body::ChangeOwnSignIn(_) => author,
        Body::RestoreAccess(restore) => restore.user,
        Body::ResetPassword(reset) => reset.user,
        Body::SetRole(set) if set.role() != Role::Bot => set.user,
        _ => return false,
    };
    let is_program =
        |account: &Account| account.purpose != Purpose::Person && account.role == Role::Bot;
    team.version >= 12 && team.accounts.get(&user).is_some_and(is_program)
}
