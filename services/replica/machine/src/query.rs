//! Answers `Chat.Query`: validates a request, reads the state, and builds the response.
//!
//! A new read is one arm of [`Reader::query`]. The replica has already handled `min_slot` and `linearizable`,
//! so request fields with these names are ignored here.
//! Tests: `services/replica/tests/suite/queries.rs`.

use proto::v1 as pb;
use proto::v1::query_request::Kind as Request;
use proto::v1::query_response::Kind as Response;

use crate::features::sync::user_state;
use crate::features::{accounts, activity, messages, sign_in};
use crate::model::error::QueryError;
use crate::model::ids::{FileId, RoomId, Seq, UserId};
use crate::shared::reader::{Caller, Reader};
use crate::shared::selection::select;
use crate::shared::validation::page_limit;
use QueryError::{NotFound, RoleTooLow};

impl Reader {
    /// Runs a query. The response variant has the same name as the request variant.
    pub fn query(&mut self, request: Request) -> Result<Response, QueryError> {
        Ok(match request {
            // Accounts and the team.
            Request::GetSession(request) => {
                let session = self.session(&request.token_hash)?.value;
                Response::GetSession(session.ok_or(NotFound("session"))?)
            }
            Request::GetUserState(request) => {
                Response::GetUserState(user_state::user_state(self, &request)?)
            }
            Request::GetCredentials(request) => {
                Response::GetCredentials(sign_in::queries::credentials(self, request)?)
            }
            Request::ListSessions(request) => {
                let sessions = self.sessions(UserId(request.user))?.value;
                Response::ListSessions(pb::ListSessionsResponse { sessions })
            }
            Request::ListPeople(request) => Response::ListPeople(
                self.select_people(UserId(request.user), request.selection.as_ref())?,
            ),
            Request::GetSettings(request) => {
                let mut settings = self.settings()?.value;
                if request.with_providers {
                    settings.providers = self.providers()?.value;
                }
                Response::GetSettings(settings)
            }
            Request::ListInvitations(request) => {
                let invitations = self
                    .invitations_at(UserId(request.user), request.now_ms)?
                    .value;
                let invitations = invitations.ok_or(RoleTooLow)?;
                Response::ListInvitations(pb::ListInvitationsResponse { invitations })
            }
            Request::CheckInvitation(request) => {
                let found = self.check_invitation(&request.secret_hash, request.now_ms)?;
                Response::CheckInvitation(found.value)
            }
            Request::GetPeople(request) => {
                Response::GetPeople(accounts::queries::people(self, &request)?)
            }
            Request::ListGroups(request) => {
                let groups = self.groups(UserId(request.user))?.value;
                Response::ListGroups(pb::ListGroupsResponse { groups })
            }
            // The state does not record changes of team data, so tell the client to reload
            // everything. The replica keeps recent changes in memory and normally answers this
            // request itself.
            Request::GetTeamChanges(_) => Response::GetTeamChanges(pb::TeamChanges::EVERYTHING),
            Request::GetTeam(request) => Response::GetTeam(self.team(UserId(request.user))?.value),
            Request::ListAudit(request) => {
                let (user, limit) = (UserId(request.user), request.limit as usize);
                let entries = self.audit(user, request.before, limit)?.value;
                let entries = entries.ok_or(RoleTooLow)?;
                Response::ListAudit(pb::ListAuditResponse { entries })
            }

            // Administration.
            Request::GetOverview(request) => {
                Response::GetOverview(self.overview(request)?.ok_or(RoleTooLow)?)
            }
            Request::GetPeopleTable(request) => {
                Response::GetPeopleTable(self.people_table(&request)?.ok_or(RoleTooLow)?)
            }
            Request::GetRoomTable(request) => {
                Response::GetRoomTable(self.room_table(&request)?.ok_or(RoleTooLow)?)
            }

            // Sign-in.
            Request::CheckPasswordLink(request) => {
                let link = self.check_password_link(&request.secret_hash, request.now_ms)?;
                Response::CheckPasswordLink(link.value.ok_or(NotFound("link"))?)
            }
            Request::ListIdentities(request) => {
                let mut found = pb::ListIdentitiesResponse::default();
                if request.count_only {
                    found.unchecked = self.unchecked_accounts(request.provider)?.value;
                } else {
                    found.accounts = self
                        .linked_accounts(request.provider, &request.after)?
                        .value;
                }
                Response::ListIdentities(found)
            }
            Request::ListSignIns(request) => {
                let limit = page_limit(request.limit, crate::limits::SIGN_INS_LISTED_MAX)?;
                let people =
                    self.sign_ins(Caller::from_wire(request.user), request.after, limit)?;
                let people = people.value.ok_or(RoleTooLow)?;
                Response::ListSignIns(pb::ListSignInsResponse { people })
            }

            // Import, export and retention.
            Request::Transfer(request) => Response::Transfer(self.transfer(request)?),
            Request::GetRetention(request) => {
                Response::GetRetention(self.retention(&request)?.value.ok_or(RoleTooLow)?)
            }

            // Rooms and their messages.
            Request::ListRooms(request) => Response::ListRooms(self.select_rooms(&request)?),
            Request::ListMembers(request) => {
                let caller = Caller::from_wire(request.user);
                let members = self
                    .members_or_guests(caller, RoomId(request.room), request.guests)?
                    .value?;
                let (members, has_more) = select(
                    members,
                    request.selection.as_ref(),
                    crate::limits::MEMBERS_LISTED_MAX,
                    |one| (one.user, &one.name),
                );
                Response::ListMembers(pb::ListMembersResponse { members, has_more })
            }
            Request::FindRoomNames(request) => {
                Response::FindRoomNames(self.find_room_names(&request)?)
            }
            Request::GetHistory(request) => {
                Response::GetHistory(messages::queries::history(self, &request)?)
            }
            Request::ListMessages(request) => {
                Response::ListMessages(messages::queries::related(self, &request)?)
            }
            Request::Search(request) => Response::Search(self.search_page(request, None)?),
            Request::ListMentions(request) => {
                Response::ListMentions(activity::queries::mentions(self, &request)?)
            }
            Request::ListThreads(request) => {
                Response::ListThreads(activity::queries::threads(self, &request)?)
            }

            // Files.
            Request::GetFile(request) => {
                let stored = self.file(UserId(request.user), FileId(request.file))?.value;
                Response::GetFile(stored.ok_or(NotFound("file"))?)
            }
            Request::GetStorage(request) => {
                let storage = self.storage(UserId(request.user))?.value;
                Response::GetStorage(storage.ok_or(RoleTooLow)?)
            }

            // Custom emoji and link previews.
            Request::ListEmoji(request) => {
                let emoji = self.emoji(UserId(request.user))?.value;
                Response::ListEmoji(pb::ListEmojiResponse { emoji })
            }
            Request::GetPoll(request) => Response::GetPoll(self.poll(&request)?),
            Request::GetHuddle(request) => Response::GetHuddle(self.huddle(request)?),
            Request::ListHuddles(_) => Response::ListHuddles(self.huddles()?),
            Request::FindFirstMessage(request) => {
                Response::FindFirstMessage(self.first_message(&request)?)
            }
            Request::ListLinkPreviews(request) => {
                let (room, seq) = (RoomId(request.room), Seq(request.seq));
                let previews = self.link_previews(UserId(request.user), room, seq)?.value?;
                Response::ListLinkPreviews(pb::ListLinkPreviewsResponse { previews })
            }
            Request::ListLinkPreviewJobs(request) => {
                let (room, seq) = (RoomId(request.room), Seq(request.seq));
                let jobs = self.link_preview_jobs(room, seq)?.value;
                Response::ListLinkPreviewJobs(pb::ListLinkPreviewJobsResponse { jobs })
            }

            // Integrations.
            Request::GetHook(request) => {
                let hook = self.hook(&request.secret_hash)?.value;
                Response::GetHook(hook.ok_or(NotFound("webhook"))?)
            }
            Request::ListHooks(request) => {
                let hooks = self
                    .hooks(UserId(request.user), RoomId(request.room))?
                    .value
                    .ok_or(RoleTooLow)?;
                Response::ListHooks(pb::ListHooksResponse { hooks })
            }
            Request::ListOutgoingHooks(request) => {
                let hooks = self.outgoing_hooks(Caller::from_wire(request.user))?.value;
                let hooks = hooks.ok_or(RoleTooLow)?;
                Response::ListOutgoingHooks(pb::ListOutgoingHooksResponse { hooks })
            }

            // Bots and assistants.
            Request::ListNews(request) => Response::ListNews(self.news(&request)?),
            Request::FindMentions(request) => Response::FindMentions(self.find_mentions(&request)?),
            Request::ListSharedFiles(request) => {
                Response::ListSharedFiles(self.shared_files(&request)?)
            }
            Request::ReadMessages(request) => Response::ReadMessages(self.messages(&request)?),
            Request::GetViews(request) => Response::GetViews(self.views(&request)?.value),
            Request::ListBots(request) => {
                let bots = self.bots(Caller::from_wire(request.user))?.value;
                let bots = bots.ok_or(RoleTooLow)?;
                let imported = match request.user {
                    0 => Vec::new(),
                    user => self.imported_bots(UserId(user))?.value,
                };
                Response::ListBots(pb::ListBotsResponse { bots, imported })
            }
            Request::GetEmailAddresses(request) => {
                Response::GetEmailAddresses(self.email_addresses(&request)?)
            }
            Request::FindPerson(request) => {
                let people = self.person_by_address(UserId(request.user), &request.address)?;
                let people = people.value.ok_or(RoleTooLow)?;
                Response::FindPerson(pb::ListPeopleResponse {
                    people,
                    has_more: false,
                })
            }

            // Notifications, and the jobs that send them.
            Request::GetNotificationPreferences(request) => {
                let stored = self.notification_preferences(UserId(request.user))?.value;
                Response::GetNotificationPreferences(stored)
            }
            Request::ListNotifications(request) => {
                let page = match Caller::from_wire(request.user) {
                    Caller::Gateway => self.notifications(request.after)?,
                    Caller::User(user) => self.notification_of(user, request.after)?,
                };
                Response::ListNotifications(page.value.ok_or(NotFound("subscription"))?)
            }
            Request::ListMailAddresses(request) => {
                Response::ListMailAddresses(self.mail_address_page(&request)?)
            }
            Request::ListReminders(request) => {
                let reminders = match Caller::from_wire(request.user) {
                    Caller::Gateway => self.due_reminders(request.until_ms)?.value,
                    Caller::User(user) => self.reminders_of(user)?.value,
                };
                Response::ListReminders(pb::ListRemindersResponse { reminders })
            }
            Request::GetLater(request) => {
                Response::GetLater(self.later(UserId(request.user), request.with_messages)?)
            }
            Request::ListDueMessages(request) => {
                let due = self.due_messages(request.until_ms)?.value;
                Response::ListDueMessages(pb::ListDueMessagesResponse { due })
            }
            Request::ListOwners(_) => Response::ListOwners(self.owners()?.value),
            Request::GetJobs(request) => {
                let jobs = self.jobs(Caller::from_wire(request.user))?.value;
                Response::GetJobs(jobs.ok_or(RoleTooLow)?)
            }
        })
    }
}
