//! Follows the answers and the effects of the log.

use proto::v1::command::Body;
use proto::v1::outcome::Result as Answer;
use proto::v1::{
    AccountCreated, AppendFile, Command, CreateFile, Effect, Import, Outcome, RefusalCode,
    RenewLease, Role, RoomEvent, RoomKind, UserEvent, WriteStream, effect, job_progress, notice,
    room_event, user_event,
};

use crate::marks::{Place, mark, marks_in};
use crate::oracle::accepted;
use crate::team::{Account, File, Message, Purpose, Team};

impl Team {
    /// `index`: the command's position in its batch. Call it before [`Self::learn_effects`].
    pub(crate) fn learn(
        &mut self,
        command: &Command,
        outcome: &Outcome,
        index: usize,
        now_ms: u64,
    ) {
        self.learn_refusal(command, outcome);
        let (Some(body), Some(answer)) = (&command.body, accepted(outcome)) else {
            return;
        };
        self.learn_parent(body);
        let (author, own) = (command.author, Place::Account(command.author));
        self.learn_sign_in(author, body, answer, outcome.slot);
        match (body, answer) {
            // These answer with an account that may have existed.
            (Body::ApplyIdentity(_) | Body::ReportIdentity(_) | Body::UsePasswordLink(_), _) => {}
            (
                Body::Import(Import {
                    owner,
                    step: Some(step),
                }),
                _,
            ) => self.learn_import(*owner, step, answer),
            (Body::SetRetention(rule), _) => self.learn_retention(*rule, outcome.slot),
            (Body::EraseAccount(erase), _) => self.learn_erasure(erase),
            (Body::ConvertToPrivate(change), _) => {
                self.rooms.entry(change.room).or_default().kind = RoomKind::Private;
            }
            (Body::DeleteRoom(delete), _) => self.learn_room_deletion(delete.room, &delete.name),
            (_, Answer::AccountCreated(created)) => self.learn_account(body, created, outcome.slot),
            (Body::CreateBot(bot), _) => self.secrets.push((bot.account, bot.token_hash.clone())),
            (Body::CreateSession(session), _) => {
                self.secrets.push((author, session.token_hash.clone()));
                self.places.add(&session.device, own);
            }
            (Body::CreateToken(token), _) => {
                self.secrets.push((author, token.token_hash.clone()));
                self.tokens.push((author, token.token_hash.clone()));
                self.places.add(&token.name, own);
            }
            (Body::SetSignUpMode(change), _) => {
                self.public_rooms_readable = change
                    .public_rooms_readable
                    .unwrap_or(self.public_rooms_readable);
            }
            (Body::SetPassword(_), _) => {
                self.change(author, |account| account.password_slot = outcome.slot);
            }
            (Body::ResetPassword(reset), _) => {
                self.change(reset.user, |account| account.password_slot = outcome.slot);
            }
            (Body::SetRole(set), _) => self.change(set.user, |account| account.role = set.role()),
            (Body::SetActive(set), _) => {
                self.change(set.user, |account| account.active = set.active);
            }
            (Body::DeleteHook(delete), _) => {
                let account = self.accounts.get_mut(&delete.hook);
                if let Some(bot) = account.filter(|one| one.purpose == Purpose::Webhook)
                    && self.deleted_hooks.insert(delete.hook)
                {
                    bot.active = false;
                }
            }
            (Body::CreateInvitation(invitation), Answer::InvitationCreated(created)) => {
                let (hash, role) = (invitation.secret_hash.clone(), invitation.role());
                self.invitations.push((created.invitation, hash, role));
            }
            (Body::CreateInvitationWithTerms(terms), Answer::InvitationCreated(created)) => {
                let invitation = terms.invitation.clone().unwrap_or_default();
                let role = invitation.role();
                self.invitations
                    .push((created.invitation, invitation.secret_hash, role));
            }
            (Body::CreateFile(file), Answer::FileCreated(created)) => {
                self.learn_upload(author, created.file, file);
            }
            (Body::AppendFile(append), _) => self.learn_content(append),
            (Body::SetPicture(set), _) => self.learn_picture(set.file, Place::Team),
            (Body::SetTeamLogo(set), _) => self.learn_picture(set.file, Place::Public),
            (Body::AddEmoji(add), _) => self.learn_picture(add.file, Place::Team),
            (Body::AddReminder(reminder), _) => {
                // The answer does not contain the id, which is the command's position in the log.
                let id = (outcome.slot << 16) | index as u64;
                self.reminders.insert(id, (author, reminder.at_ms));
                self.places.add(&reminder.text, own);
            }
            (Body::DeleteReminder(delete), _) => self
                .reminders
                .retain(|id, (user, _)| *id != delete.reminder || *user != author),
            (Body::SendReminder(send), _) => {
                self.reminders
                    .retain(|id, (_, at_ms)| *id != send.reminder || *at_ms > now_ms);
                if let Answer::MessagePosted(_) = answer {
                    self.learn_service_account();
                }
            }
            (Body::ReportProblem(_), Answer::MessagePosted(_)) => self.learn_service_account(),
            (Body::RemindOfMessage(reminder), _) => {
                let id = (outcome.slot << 16) | index as u64;
                self.reminders.insert(id, (author, reminder.at_ms));
                self.places.add(&reminder.text, own);
            }
            (Body::MoveReminder(moved), _) => {
                self.reminders.insert(moved.reminder, (author, moved.at_ms));
            }
            (Body::ScheduleMessage(new), _) => {
                self.scheduled
                    .insert((author, command.cid.to_vec()), new.room);
                self.places.add(&new.body, own);
                self.places.add(&new.blocks, own);
            }
            (Body::ChangeScheduled(change), _) => self.places.add(change.body(), own),
            (Body::DeleteScheduled(delete), _) => {
                self.scheduled.remove(&(author, delete.id.clone()));
            }
            (Body::SendScheduledNow(send), _) => {
                self.scheduled.remove(&(author, send.id.clone()));
            }
            (Body::SendScheduled(send), Answer::MessagePosted(posted)) => {
                let key = (send.user, send.id.clone());
                // A message in another room is the report of a failure.
                if self.scheduled.get(&key) == Some(&posted.room) {
                    self.scheduled.remove(&key);
                } else {
                    self.learn_service_account();
                }
            }
            (Body::SubscribePush(push), _) => self.places.add(&push.endpoint, own),
            (Body::SetMailAddress(mail), _) => {
                self.mails.insert(author, now_ms);
                self.places.add(&mail.address, own);
            }
            (Body::ClaimMail(claim), _) => {
                self.mails.insert(claim.user, now_ms);
            }
            (Body::RenewLease(lease), _) => self.learn_lease(lease, now_ms),
            (Body::AuthorizeBot(consent), _) => {
                self.consents.insert(consent.bot, author);
                let granted = self.bot_permissions.entry(consent.bot).or_default();
                granted.extend(consent.permissions());
            }
            (Body::InstallBot(install), _) => {
                self.consents.remove(&install.bot);
                self.secrets.push((install.bot, install.token_hash.clone()));
            }
            (Body::SetBotPermissions(set), _) => {
                self.bot_permissions
                    .insert(set.bot, set.permissions().collect());
            }
            // It replaces the commands of deactivated bots.
            (Body::ConfigureBot(configure), _) => {
                for one in &configure.commands {
                    self.deleted_hooks
                        .extend(self.slash_commands.remove(&one.name));
                }
            }
            (Body::WriteStream(piece), _) => self.learn_stream(piece),
            (Body::WriteView(view), _) if view.mode() != proto::v1::write_view::Mode::Update => {
                self.views.push((view.id, author, view.user));
            }
            _ => {}
        }
    }

    /// Call it after [`Self::learn`]. `confirmed_ms`: the time by which the machine ends accounts.
    pub(crate) fn learn_guest_ends(
        &mut self,
        command: &Command,
        outcome: &Outcome,
        confirmed_ms: u64,
    ) {
        match accepted(outcome).and(command.body.as_ref()) {
            Some(Body::SetGuestEnd(set)) => drop(self.guest_ends.insert(set.user, set.until_ms)),
            Some(Body::ExpireMessages(step)) if step.room == 0 => {
                let ends = self.guest_ends.iter().map(|(user, ms)| (*ms, *user));
                if let Some((_, user)) = ends.filter(|(ms, _)| *ms <= confirmed_ms).min() {
                    self.guest_ends.remove(&user);
                    self.change(user, |account| account.active = false);
                }
            }
            _ => {}
        }
        let is_guest = |user: &u64| {
            self.accounts
                .get(user)
                .is_some_and(|one| one.role == Role::Guest)
        };
        self.guest_ends
            .retain(|user, until_ms| *until_ms > 0 && is_guest(user));
    }

    pub(crate) fn learn_effects(&mut self, effects: &[Effect]) {
        for one in effects {
            match &one.kind {
                Some(effect::Kind::Room(event)) => self.learn_room_event(event),
                Some(effect::Kind::User(event)) => self.learn_user_event(event),
                None => {}
            }
        }
    }

    pub(super) fn learn_upload(&mut self, owner: u64, id: u64, file: &CreateFile) {
        let upload = File {
            owner,
            size: file.size,
            mark: marks_in(&file.name).next(),
            ..File::default()
        };
        self.files.insert(id, upload);
        let place = match self.history.erased.contains_key(&owner) {
            true => Place::UploadOfErased(owner),
            false => Place::Account(owner),
        };
        self.places.add(&file.name, place);
    }

    pub(super) fn learn_content(&mut self, append: &AppendFile) {
        let bytes: u64 = append.chunks.iter().map(|one| u64::from(one.size)).sum();
        if let Some(file) = self.files.get_mut(&append.file) {
            file.received = file.received.max(append.offset.saturating_add(bytes));
        }
    }

    pub(super) fn learn_picture(&mut self, file: u64, place: Place) {
        if let Some(file) = self.files.get_mut(&file) {
            file.sent = true;
            let name = file.mark.map(mark).unwrap_or_default();
            self.places.publish(&name, place);
        }
    }

    fn learn_stream(&mut self, piece: &WriteStream) {
        let (room, seq) = (piece.room, piece.seq);
        self.places.add(&piece.text, Place::Message { room, seq });
        let bytes = piece.offset + piece.text.len() as u64;
        match piece.end {
            true => self.streams.remove(&(room, seq)),
            false => self.streams.insert((room, seq), bytes),
        };
    }

    fn learn_lease(&mut self, lease: &RenewLease, now_ms: u64) {
        self.lease = (lease.holder.clone(), now_ms + u64::from(lease.for_ms));
        for progress in &lease.progress {
            if let Some(job_progress::Kind::Mail(mail)) = &progress.kind
                && let Some(sent_ms) = self.mails.get_mut(&mail.user)
            {
                *sent_ms = mail.through_ms.min(now_ms).max(*sent_ms);
            }
        }
    }

    /// The hash of an ended token can be used again, with another parent or with none.
    fn learn_parent(&mut self, body: &Body) {
        let (hash, parent) = match body {
            Body::CreateAccount(new) => (&new.token_hash, None),
            Body::CreateSession(new) => (&new.token_hash, None),
            Body::StartSession(new) => (&new.token_hash, None),
            Body::InstallBot(new) => (&new.token_hash, None),
            Body::CreateToken(new) => (&new.token_hash, Some(&new.parent_hash)),
            Body::CreateBot(new) if new.adopt => (&new.token_hash, None),
            Body::CreateBot(new) => (&new.token_hash, Some(&new.parent_hash)),
            _ => return,
        };
        match parent.filter(|parent| self.version >= 12 && !parent.is_empty()) {
            Some(parent) => self.parents.insert(hash.clone(), parent.clone()),
            None => self.parents.remove(hash),
        };
    }

    /// Before batch version 12, a webhook was deleted even if its bot was an admin who could not be deactivated.
    fn learn_refusal(&mut self, command: &Command, outcome: &Outcome) {
        if let (Some(Body::DeleteHook(delete)), Some(Answer::Refusal(refusal))) =
            (&command.body, &outcome.result)
            && self.version < 12
            && !outcome.duplicate
            && refusal.code() == RefusalCode::Forbidden
            && self.is(command.author, Account::is_admin)
            && self
                .accounts
                .get(&delete.hook)
                .is_some_and(Account::is_admin)
        {
            self.deleted_hooks.insert(delete.hook);
        }
    }

    pub(crate) fn learn_room_deletion(&mut self, id: u64, name: &str) {
        if let Some(rule) = self.history.rules.get_mut(&id) {
            rule.days = 0;
        }
        let room = self.rooms.entry(id).or_default();
        if room.kind == RoomKind::Public {
            self.places.add(name, Place::Audit);
        }
        (room.kind, room.is_deleted) = (RoomKind::Private, true);
        for hook in std::mem::take(&mut room.hooks) {
            if self.deleted_hooks.insert(hook) {
                self.change(hook, |bot| bot.active &= bot.role != Role::Bot);
            }
        }
    }

    fn learn_account(&mut self, body: &Body, created: &AccountCreated, slot: u64) {
        let user = created.user;
        let mut account = program(Purpose::Webhook, &created.name);
        match body {
            Body::CreateAccount(sign_up) => {
                self.public_rooms_readable |=
                    sign_up.public_rooms_readable && !self.accounts.values().any(Account::is_owner);
                let mut invitations = self.invitations.iter();
                let used = invitations.find(|(_, hash, _)| *hash == sign_up.invitation);
                account.purpose = Purpose::Person;
                account.role = match used {
                    _ if !self.accounts.values().any(Account::is_owner) => Role::Owner,
                    Some((_, _, role)) => *role,
                    None => Role::Member,
                };
                account.password_slot = if sign_up.password.is_empty() { 0 } else { slot };
                self.secrets.push((user, sign_up.token_hash.clone()));
                self.places.add(&sign_up.device, Place::Account(user));
            }
            Body::CreateBot(bot) => {
                account.purpose = Purpose::Bot;
                self.secrets.push((user, bot.token_hash.clone()));
            }
            Body::CreateHook(hook) => {
                self.secrets.push((user, hook.secret_hash.clone()));
                self.rooms.entry(hook.room).or_default().hooks.push(user);
            }
            // It replaces the command of a deactivated bot.
            Body::CreateOutgoingHook(hook) if !hook.command.is_empty() => {
                let replaced = self.slash_commands.insert(hook.command.clone(), user);
                self.deleted_hooks.extend(replaced);
            }
            Body::CreateOutgoingHook(hook) => {
                self.rooms.entry(hook.room).or_default().hooks.push(user);
            }
            _ => {}
        }
        self.accounts.insert(user, account);
    }

    /// No answer names the account that the first reminder creates. It has the next id.
    fn learn_service_account(&mut self) {
        if self
            .accounts
            .values()
            .all(|one| one.purpose != Purpose::Service)
        {
            let user = self.accounts.len() as u64 + 1;
            self.accounts
                .insert(user, program(Purpose::Service, "Reminders"));
        }
    }

    pub(super) fn learn_room_event(&mut self, event: &RoomEvent) {
        let (room, seq, author) = (event.room, event.seq, event.author);
        if let Some(room_event::Kind::Notice(reported)) = &event.kind {
            if let Some(notice::Kind::Silent(silent)) = &reported.kind {
                self.silence = (silent.node, event.slot);
            }
            return;
        }
        self.rooms.entry(room).or_default();
        match &event.kind {
            Some(room_event::Kind::Message(message)) => {
                let place = Place::Message { room, seq };
                self.messages.push(Message {
                    room,
                    seq,
                    author,
                    at_ms: event.timestamp_ms,
                    is_imported: message.imported,
                    is_poll: message.poll.is_some(),
                    is_huddle: message.huddle.is_some(),
                });
                if message.imported {
                    self.history
                        .keys
                        .insert((room, message.cid.clone()), author);
                }
                if let Some(poll) = &message.poll {
                    self.places.add(&poll.question, place);
                }
                for missing in &message.missing_files {
                    self.places.add(&missing.name, place);
                }
                self.places.publish(&message.body, place);
                self.places.add(&message.blocks, place);
                for file in &message.files {
                    self.places.publish(&file.name, place);
                    self.files.entry(file.file).or_default().sent = true;
                }
            }
            Some(room_event::Kind::Edited(edited)) => {
                let seq = edited.target;
                for text in [&edited.body, &edited.blocks] {
                    self.places.add(text, Place::Message { room, seq });
                }
            }
            Some(room_event::Kind::Deleted(deleted)) => {
                self.deleted.insert((room, deleted.target));
                self.deleted
                    .extend(deleted.expired.iter().map(|seq| (room, *seq)));
            }
            Some(room_event::Kind::Created(new)) => {
                self.rooms.entry(room).or_default().creator = author;
                self.places.add(&new.name, Place::Room(room));
            }
            Some(room_event::Kind::Renamed(new)) => self.places.add(&new.name, Place::Room(room)),
            Some(room_event::Kind::Topic(new)) if new.manager != 0 => {
                self.rooms.entry(room).or_default().managers = Some(new.managers.clone());
            }
            Some(room_event::Kind::Topic(new)) => self.places.add(&new.topic, Place::Room(room)),
            _ => {}
        }
    }

    fn learn_user_event(&mut self, event: &UserEvent) {
        match &event.kind {
            Some(user_event::Kind::Joined(joined)) => {
                let room = self.rooms.entry(joined.room).or_default();
                // A later command of the same batch may have made the room private.
                if room.kind != RoomKind::Private {
                    room.kind = joined.kind();
                }
                room.name.clone_from(&joined.name);
                room.members.insert(event.user);
            }
            Some(user_event::Kind::Left(room)) => {
                self.history.learn_departure(event.user, *room, event.slot);
                let left = self.rooms.entry(*room).or_default();
                left.members.remove(&event.user);
                if self.version >= 15 {
                    let managers = left.managers.get_or_insert_with(|| vec![left.creator]);
                    managers.retain(|user| *user != event.user);
                }
                // Earlier rules did not extend a hold to a deleted room.
                if left.is_deleted && self.version < 15 {
                    self.history.uncertain.insert(*room);
                }
            }
            _ => {}
        }
    }

    pub(super) fn change(&mut self, user: u64, change: impl FnOnce(&mut Account)) {
        if let Some(account) = self.accounts.get_mut(&user) {
            change(account);
        }
    }
}

fn program(purpose: Purpose, name: &str) -> Account {
    Account {
        name: name.to_owned(),
        purpose,
        role: Role::Bot,
        active: true,
        password_slot: 0,
    }
}
