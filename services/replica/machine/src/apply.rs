//! Applies one entry: its commands in order, each producing an answer and effects.
//!
//! Must hold: the result depends on the state and the entry alone: no clock, no randomness, no
//! iteration over an unordered collection. A rejected command changes only its stored answer, which
//! deduplicates retries. Tests: tests/suite/apply, tests/suite/commands/refusals.rs.

use bytes::Bytes;
use paxos::config::Configuration;
use paxos::entry::{Entry, EntryKind};
use paxos::ids::Timestamp;
use prost::Message as _;
use proto::v1::{AuditAction, Batch, BatchTime, Command, Outcome, TeamChanges, command, outcome};
use rusqlite::Connection;

use crate::features::administration::last_activity;
use crate::features::cluster::nodes;
use crate::features::retention::holds;
use crate::features::sessions::revocation;
use crate::features::{grant_sources, sign_in};
use crate::model::applied::{Answer, AppliedEntry, Registered};
use crate::model::error::{CommandError, Error, StorageError};
use crate::model::failure::Part;
use crate::model::ids::{EventId, NO_ONE, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::{Rule, Rules};
use crate::model::time::LogTime;
use crate::permissions::Permission;
use crate::policy::Policy;
use crate::shared::context::{Context, command_outcome};
use crate::shared::managers;
use crate::storage::cache::Cache;
use crate::storage::dedupe::Retention;
use crate::storage::statements::HotStatements;
use crate::storage::steps::Steps;
use crate::storage::{active_rules, clock, dedupe, steps};
use crate::{limits, names};

/// Whether this binary knows the command. A leader checks this before it proposes: an unknown command would
/// stop every replica that applies it.
#[must_use]
pub fn understands(command: &Command) -> bool {
    command.body.is_some()
}

/// The payload of a `Batch` entry, for a cluster whose voters all run this binary.
#[must_use]
pub fn encode_batch(commands: Vec<Command>) -> Bytes {
    encode_batch_for(commands, true)
}

/// Like [`encode_batch`]. `current` says whether all voters understand [`limits::BATCH_VERSION`]. If not, the
/// batch gets the version of the previous release.
#[must_use]
pub fn encode_batch_for(commands: Vec<Command>, current: bool) -> Bytes {
    let version = if current {
        limits::BATCH_VERSION
    } else {
        limits::BATCH_VERSION_PREVIOUS
    };
    Bytes::from(
        Batch {
            version,
            commands,
            time: None,
        }
        .encode_to_vec(),
    )
}

/// Adds the time to an encoded batch, without encoding its commands again.
#[must_use]
pub fn with_time(batch: &[u8], time: BatchTime) -> Bytes {
    let more = Batch {
        time: Some(time),
        ..Batch::default()
    };
    Bytes::from([batch, &more.encode_to_vec()].concat())
}

/// Applies one entry. `previous` is the timestamp of the entry before it. `active` is the configuration
/// after this entry, or `None` before the first `Seal` (the entry that changes the voters).
pub(crate) fn apply_entry(
    connection: &Connection,
    cache: &mut Cache,
    steps: &Steps,
    (previous, entry): (Timestamp, &Entry),
    active: Option<&Configuration>,
) -> Result<AppliedEntry, StorageError> {
    let slot = entry.slot;
    let (mut team_changes, mut jobs_changed) = (TeamChanges::default(), false);
    let before = cache.rules(connection)?;
    let (mut batch, mut rules, mut registration) = (Batch::default(), before, None);
    if entry.kind == EntryKind::Batch {
        batch = decode_batch(entry, before)?;
        rules = active_rules::advance(connection, before, batch.version)?;
    }
    let tick = clock::Tick {
        slot,
        previous_timestamp_ms: previous.0,
        timestamp_ms: entry.timestamp.0,
        batch: batch.time,
    };
    let (time, correction) = match rules.has(Rule::BATCH_TIME) {
        true => clock::advance(connection, tick)?,
        false => (LogTime::at(entry.timestamp.0), None),
    };
    let timestamp = Timestamp(time.now_ms);
    // Starts the `Part::Entry` step and returns `false` if it is to be skipped. The rules (the
    // version of the state machine's behaviour) and the time advance outside this step, because they must
    // advance even if it is skipped.
    let does_its_part = || steps.begin(slot, Part::Entry).map(|skipped| skipped == 0);
    match entry.kind {
        EntryKind::Batch => {
            let starts = |rule| rules.has(rule) && !before.has(rule);
            let converting = [
                Rule::UNICODE_FOLDING,
                Rule::SIGN_IN,
                Rule::RECORDED_REVOCATION,
                Rule::DEPENDENT_GRANTS,
                Rule::CONFIRMED_GRANTS,
                Rule::HIDDEN_VERSIONS,
                Rule::MANAGERS,
            ];
            if converting.into_iter().any(starts) && does_its_part()? {
                if starts(Rule::UNICODE_FOLDING) {
                    names::fold_stored_names(connection)?;
                }
                if starts(Rule::SIGN_IN) {
                    sign_in::adopt_earlier_state(connection)?;
                }
                if starts(Rule::RECORDED_REVOCATION) {
                    revocation::adopt_earlier_state(connection, rules)?;
                }
                if starts(Rule::DEPENDENT_GRANTS) {
                    grant_sources::adopt_earlier_state(connection, rules)?;
                    // A bot whose admin has already left is suspended now.
                    team_changes.sessions = true;
                }
                if starts(Rule::HIDDEN_VERSIONS) {
                    holds::resume_stopped_deletions(connection)?;
                }
                if starts(Rule::MANAGERS) {
                    managers::adopt_earlier_state(connection)?;
                }
                if starts(Rule::CONFIRMED_GRANTS) {
                    sign_in::confirmations::adopt_earlier_state(connection, timestamp.0)?;
                    jobs_changed = true;
                }
            }
            cache.set_rules(rules);
        }
        EntryKind::RegisterNode => {
            if does_its_part()? {
                registration = Some(nodes::register(connection, entry)?);
            }
        }
        // A `Seal` changes the configuration (epochs.rs) and emits a cluster event below. `Noop` and `Ready`
        // do not change the state.
        EntryKind::Noop | EntryKind::Seal | EntryKind::Ready => {}
        // The Paxos library offers this kind, but no replica writes it.
        EntryKind::RegisterSession => return Err(Error::UnknownKind { slot }.into()),
    }
    let mut context = Context {
        connection,
        statements: HotStatements::default(),
        cache,
        slot,
        timestamp,
        confirmed_ms: time.confirmed_ms,
        rules,
        permission: Permission::ANONYMOUS,
        index: 0,
        address: String::new(),
        hourly_limits: proto::v1::HourlyLimits::default(),
        effects: Vec::new(),
        file_changes: Vec::new(),
        jobs_changed,
        team_changes,
    };
    if let Some(correction) = correction
        && does_its_part()?
    {
        context.correct_times(correction)?;
    }
    if let (EntryKind::Seal, Some(next)) = (entry.kind, active)
        && does_its_part()?
    {
        context.voters_changed(next)?;
    }
    if let Some(Ok(Registered { node, is_new: true })) =
        registration.as_ref().map(|one| &one.result)
    {
        context.record_replica(0, AuditAction::ReplicaJoined, node.0)?;
    }
    let mut outcomes = Vec::with_capacity(batch.commands.len());
    for (index, command) in batch.commands.into_iter().enumerate() {
        let skipped = steps.begin(slot, Part::Command(index as u32))?;
        outcomes.push(context.command(index, command, skipped)?);
    }
    if steps.begin(slot, Part::Upkeep)? == 0 && !context.is_upkeep_paused()? {
        if rules.has(Rule::GRADUAL_ERASURE) {
            context.erase_next_texts()?;
        }
        context.delete_expired_uploads()?;
    }
    let mut reach = None;
    if steps.begin(slot, Part::Report)? == 0 {
        for step in steps.skipped_at(slot) {
            context.report_skipped(step)?;
        }
        reach = Some(context.reach()?);
    }
    steps::end_step();
    let jobs_changed = context.jobs_changed;
    let (effects, file_changes) = (context.effects, context.file_changes);
    Ok(AppliedEntry {
        slot,
        time,
        outcomes,
        effects,
        registration,
        file_changes,
        jobs_changed,
        reach,
        team_changes: context.team_changes,
    })
}

/// Decodes a batch and checks its version. `rules` are the rules in effect before the entry.
fn decode_batch(entry: &Entry, rules: Rules) -> Result<Batch, Error> {
    let slot = entry.slot;
    let batch = Batch::decode(entry.payload.clone())
        .map_err(|source| Error::Unreadable { slot, source })?;
    let known = limits::BATCH_VERSION;
    let unknown = |found| Error::UnknownVersion { slot, found, known };
    // Valid versions start at 1; a batch without a version decodes to 0. No release writes 8 to 10.
    if matches!(batch.version, 0 | 8..=10) || batch.version > known {
        return Err(unknown(batch.version));
    }
    // A snapshot from a newer binary can have our file format but rules that we do not know.
    if rules > Rules::CURRENT {
        return Err(unknown(rules.version()));
    }
    Ok(batch)
}

impl Context<'_> {
    /// Applies one command, unless it is a retry. `skipped` counts how often applying it has
    /// failed: at 1 the command is rejected like any invalid command, and at 2 the rejection is not
    /// even stored.
    fn command(
        &mut self,
        index: usize,
        command: Command,
        skipped: u32,
    ) -> Result<Outcome, StorageError> {
        let slot = self.slot;
        let Command {
            cid,
            author,
            address,
            hourly_limits,
            body,
        } = command;
        (self.index, self.address) = (index, address);
        self.hourly_limits = hourly_limits.unwrap_or_default();
        let Some(body) = body else {
            return Err(Error::UnknownCommand { slot, index }.into());
        };
        let author = UserId(author);
        if cid.len() != limits::CID_BYTES {
            // An answer cannot be stored without a valid cid, but a retry gets the same error anyway.
            let refusal = outcome::Result::Refusal(CommandRefusal::CidLength.to_wire());
            return Ok(command_outcome(&cid, author, slot, false, refusal));
        }
        if skipped > 1 {
            let refusal = outcome::Result::Refusal(CommandRefusal::Skipped.to_wire());
            return Ok(command_outcome(&cid, author, slot, false, refusal));
        }
        let expected = match &body {
            command::Body::PostMessage(_) => self.expect_message(&cid, author)?,
            _ => None,
        };
        let first = match expected {
            Some(_) => None,
            None => dedupe::find_answer(self.connection, &mut self.statements, &cid, author)?,
        };
        let policy = Policy::of(&body, self.rules);
        if first.as_ref().is_some_and(dedupe::FirstAnswer::is_deleted)
            && self.rules.has(Rule::WIPED_RETRIES)
        {
            self.note_discarded_text()?;
        }
        let mut outcome = match first {
            Some(first) => {
                let slot = first.slot;
                let result = match &body {
                    command::Body::PostMessage(post) => self.answer_again(author, post, first)?,
                    _ => first.result,
                };
                command_outcome(&cid, author, slot, true, result)
            }
            None => {
                let body = (skipped == 0).then_some(body);
                let result = self.execute_new(index, author, &cid, body, &policy, expected)?;
                command_outcome(&cid, author, slot, false, result)
            }
        };
        self.add_retry_time(&mut outcome)?;
        Ok(outcome)
    }

    /// Stores the answer to a new message in advance, and returns the event id that the message will get.
    /// `None` if nothing was stored, usually because the command already has an answer.
    fn expect_message(&mut self, cid: &[u8], author: UserId) -> rusqlite::Result<Option<EventId>> {
        let Ok(event) = self.next_event_id() else {
            return Ok(None);
        };
        let is_new =
            dedupe::store_expected(self.connection, &mut self.statements, cid, author, event)?;
        Ok(is_new.then_some(event))
    }

    /// Executes a command for the first time, and stores the answer unless it is the `expected` one.
    /// `body` is `None` if the command is skipped.
    fn execute_new(
        &mut self,
        index: usize,
        author: UserId,
        cid: &[u8],
        body: Option<command::Body>,
        policy: &Policy,
        expected: Option<EventId>,
    ) -> Result<outcome::Result, StorageError> {
        let slot = self.slot;
        let effects_before = self.effects.len();
        let is_activity = body.as_ref().is_some_and(last_activity::is_activity);
        let executed = match body {
            Some(body) => self.execute(index, author, cid, body, policy),
            None => Err(CommandRefusal::Skipped.into()),
        };
        if let Ok(answer) = &executed {
            // Commands such as read markers are not deduplicated. If such a command had no effect,
            // it may be a retry and must not count as activity.
            let is_new = policy.retention != Retention::None || self.effects.len() > effects_before;
            if is_activity && is_new {
                self.record_activity(author, answer)?;
            }
            self.jobs_changed |= policy.wakes_jobs;
            if let Some(change) = policy.team_change {
                self.team_changes.include(&change.to_wire(author));
            }
        }
        let result = match executed {
            Ok(answer) if expected.is_some() => {
                assert_eq!(answer.event, expected, "a message is the next event");
                answer.result
            }
            Ok(answer) => {
                if policy.retention != Retention::None {
                    dedupe::store_answer(
                        self.connection,
                        &mut self.statements,
                        cid,
                        author,
                        slot,
                        &answer,
                    )?;
                }
                answer.result
            }
            Err(CommandError::Refused(refusal)) => {
                assert_eq!(
                    self.effects.len(),
                    effects_before,
                    "a refused command has no effect"
                );
                if expected.is_some() {
                    dedupe::delete_answer(self.connection, cid, author)?;
                }
                if policy.retention != Retention::None {
                    dedupe::store_refusal(
                        self.connection,
                        &mut self.statements,
                        cid,
                        author,
                        slot,
                        refusal,
                    )?;
                }
                outcome::Result::Refusal(refusal.to_wire())
            }
            Err(CommandError::Storage(error)) => return Err(error),
        };
        if policy.retention == Retention::Recent {
            let command_id =
                EventId::new(slot, index as u64).ok_or(Error::Unnumberable { slot })?;
            dedupe::evict_older_answers(self.connection, cid, author, command_id)?;
        }
        let effects = self.effects.len() - effects_before;
        assert!(
            effects <= limits::COMMAND_EFFECTS_MAX,
            "a command had {effects} effects"
        );
        Ok(result)
    }

    fn execute(
        &mut self,
        index: usize,
        author: UserId,
        cid: &[u8],
        body: command::Body,
        policy: &Policy,
    ) -> Result<Answer, CommandError> {
        self.permission = policy.permission;
        if !(policy.allows_system && author == NO_ONE) {
            self.require_account(author)?;
        }
        match body {
            command::Body::CreateAccount(command) => self.create_account(author, &command),
            command::Body::RevokeSession(command) => self.revoke_session(author, &command),
            command::Body::CreateRoom(command) => self.create_room(author, &command),
            command::Body::JoinRoom(command) => self.join_room(author, &command),
            command::Body::LeaveRoom(command) => self.leave_room(author, &command),
            command::Body::PostMessage(command) => self.post_from_client(author, cid, command),
            command::Body::PostNotice(command) => self.post_cluster_event(author, cid, command),
            command::Body::EditMessage(command) => self.edit_message(author, command),
            command::Body::DeleteMessage(command) => self.delete_message(author, command),
            command::Body::AddReaction(command) => {
                // Tests plant a panic here. Release builds have no failpoints.
                fail::fail_point!("before_reaction");
                self.add_reaction(author, command)
            }
            command::Body::RemoveReaction(command) => self.remove_reaction(author, command),
            command::Body::PinMessage(command) => self.pin_message(author, command),
            command::Body::UnpinMessage(command) => self.unpin_message(author, command),
            command::Body::MarkRead(command) => self.mark_read(author, &command),
            command::Body::MarkRoomsRead(command) => self.mark_rooms_read(author, &command),
            command::Body::MarkThreadRead(command) => self.mark_thread_read(author, command),
            command::Body::FollowThread(command) => self.follow_thread(author, command),
            command::Body::CreateSession(command) => self.sign_in(author, &command),
            command::Body::SetPassword(command) => self.set_password(author, &command),
            command::Body::ChangeProfile(command) => self.change_profile(author, &command),
            command::Body::SetActive(command) => self.set_active(author, &command),
            command::Body::SetRole(command) => self.set_role(author, &command),
            command::Body::SetSignUpMode(command) => self.change_settings(author, &command),
            command::Body::CreateInvitation(command) => self.create_invitation(author, &command),
            command::Body::RevokeInvitation(command) => self.revoke_invitation(author, command),
            command::Body::CreateInvitationWithTerms(command) => {
                self.create_invitation_with_terms(author, command)
            }
            command::Body::CreateGroup(command) => self.create_group(author, &command),
            command::Body::ChangeGroup(command) => self.change_group(author, &command),
            command::Body::DeleteGroup(command) => self.delete_group(author, command),
            command::Body::ChangeTeam(command) => self.change_team(author, command),
            command::Body::OpenDirectRoom(command) => self.open_direct_room(author, &command),
            command::Body::HideRoom(command) => self.hide_room(author, command),
            command::Body::BlockPerson(command) => self.block_person(author, command),
            command::Body::AddMember(command) => self.add_member(author, command),
            command::Body::AddMembers(command) => self.add_members(author, &command),
            command::Body::SetManager(command) => self.set_manager(author, command),
            command::Body::SetGuestEnd(command) => self.set_guest_end(author, command),
            command::Body::RemoveMember(command) => self.remove_member(author, command),
            command::Body::RenameRoom(command) => self.rename_room(author, &command),
            command::Body::SetTopic(command) => self.set_topic(author, &command),
            command::Body::ArchiveRoom(command) => self.archive_room(author, command),
            command::Body::ChangeRoomControls(command) => {
                self.change_room_controls(author, command)
            }
            command::Body::ConvertToPrivate(command) => self.convert_to_private(author, command),
            command::Body::DeleteRoom(command) => self.delete_room(author, &command),
            command::Body::TakeAwayMessage(command) => self.remove_message(author, command),
            command::Body::SetRoomWishes(command) => {
                self.set_notification_settings(author, &command)
            }
            command::Body::ResetPassword(command) => self.reset_password(author, &command),
            command::Body::CreateFile(command) => self.create_file(author, index, &command),
            command::Body::AppendFile(command) => self.append_file(author, &command),
            command::Body::DeleteFile(command) => self.delete_file(author, command),
            command::Body::SetPicture(command) => self.set_picture(author, command),
            command::Body::AddEmoji(command) => self.add_emoji(author, &command),
            command::Body::DeleteEmoji(command) => self.delete_emoji(author, command),
            command::Body::EnableLinkPreviews(command) => {
                self.enable_link_previews(author, command)
            }
            command::Body::StoreLinkPreviews(command) => self.store_link_previews(author, &command),
            command::Body::RemoveLinkPreview(command) => self.remove_link_preview(author, command),
            command::Body::VoteInPoll(command) => self.vote_in_poll(author, &command),
            command::Body::ClosePoll(command) => self.close_poll(author, command),
            command::Body::JoinHuddle(command) => self.join_huddle(author, cid, command),
            command::Body::EndHuddle(command) => self.end_huddle(author, command),
            command::Body::SetSections(command) => self.set_sections(author, command),
            command::Body::ChangeNotifications(command) => {
                self.change_notification_preferences(author, command)
            }
            command::Body::SetLanguage(command) => self.set_language(author, command),
            command::Body::SubscribePush(command) => self.subscribe_push(author, &command),
            command::Body::SetMailAddress(command) => self.set_mail_address(author, &command),
            command::Body::ClaimMail(command) => self.claim_mail(author, command),
            command::Body::CreateHook(command) => self.create_hook(author, &command),
            command::Body::DeleteHook(command) => self.delete_hook(author, command),
            command::Body::CreateOutgoingHook(command) => {
                self.create_outgoing_hook(author, &command)
            }
            command::Body::ClaimDelivery(command) => self.claim_delivery(author, &command),
            command::Body::ReportTokenUse(command) => self.report_token_use(author, &command),
            command::Body::CreateToken(command) => self.create_token(author, &command),
            command::Body::CreateBot(command)
                if command.adopt && self.rules.has(Rule::DEPENDENT_GRANTS) =>
            {
                self.adopt_bot(author, &command)
            }
            command::Body::CreateBot(command) if command.account != 0 => {
                self.create_imported_bot_token(author, &command)
            }
            command::Body::CreateBot(command) => self.create_bot(author, &command),
            command::Body::AuthorizeBot(command) => self.authorize_bot(author, command),
            command::Body::InstallBot(command) => self.install_bot(author, command),
            command::Body::SetBotPermissions(command) => self.set_bot_permissions(author, command),
            command::Body::SetBotUrls(command) => self.set_bot_urls(author, command),
            command::Body::ConfigureBot(command) => self.configure_bot(author, command),
            command::Body::RecordBot(command) => self.record_bot(author, command),
            command::Body::WriteStream(command) => self.write_stream(author, command),
            command::Body::WriteView(command) => self.write_view(author, command),
            command::Body::UseModal(command) => self.use_modal(author, &command),
            command::Body::AddReminder(command) => self.add_reminder(author, &command),
            command::Body::DeleteReminder(command) => self.delete_reminder(author, command),
            command::Body::SendReminder(command) => self.send_reminder(author, cid, command),
            command::Body::SaveMessage(command) => self.save_message(author, command),
            command::Body::RemindOfMessage(command) => self.remind_of_message(author, &command),
            command::Body::MoveReminder(command) => self.move_reminder(author, command),
            command::Body::ScheduleMessage(command) => self.schedule_message(author, cid, command),
            command::Body::ChangeScheduled(command) => self.change_scheduled(author, command),
            command::Body::DeleteScheduled(command) => self.delete_scheduled(author, &command),
            command::Body::SendScheduledNow(command) => {
                self.send_scheduled_now(author, cid, &command)
            }
            command::Body::SendScheduled(command) => self.send_scheduled(author, cid, &command),
            command::Body::RenewLease(command) => self.renew_lease(author, command),
            command::Body::SetTeamLogo(command) => self.set_team_logo(author, command),
            command::Body::RecordBackup(command) => self.record_backup(author, command),
            command::Body::ReportProblem(command) => self.report_problem(author, cid, command),
            command::Body::RecordTestMail(_) => self.record_test_mail(author),
            command::Body::StartSession(command) => self.start_session(author, &command),
            command::Body::ConfirmSession(command) => self.confirm_session(author, &command),
            command::Body::RecordFailedSignIn(command) => {
                self.record_failed_sign_in(author, command)
            }
            command::Body::ChangeOwnSignIn(command) => self.change_own_sign_in(author, command),
            command::Body::RestoreAccess(command) => self.restore_access(author, command),
            command::Body::RequestPasswordLink(command) => {
                self.request_password_link(author, &command)
            }
            command::Body::UsePasswordLink(command) => self.use_password_link(author, &command),
            command::Body::ChangeSignIn(command) => self.change_sign_in(author, command),
            command::Body::ApplyIdentity(command) => self.apply_identity(author, &command),
            command::Body::FinishComparison(command) => self.finish_comparison(author, command),
            command::Body::ReportIdentity(command) => self.report_identity(author, command),
            command::Body::IssueTicket(command) => self.issue_ticket(author, &command),
            command::Body::EndExpiredSessions(_) => self.end_expired_sessions(author),
            command::Body::Import(command) => self.import(author, index, command),
            command::Body::RecordTransfer(command) => self.record_transfer(author, command),
            command::Body::SetRetention(command) => self.set_retention(author, command),
            command::Body::ExpireMessages(command) => self.expire_messages(author, command),
            command::Body::EraseAccount(command) => self.erase_account(author, &command),
            command::Body::StartPush(command) => self.start_push(author, &command),
            command::Body::ClaimNotifications(command) => {
                self.claim_notifications(author, &command)
            }
        }
    }
}
