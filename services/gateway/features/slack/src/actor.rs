//! Commands and reads in the name of an account. They wait through a change of leader, because Slack's calls
//! have no `cid` with which a client could safely repeat them.

use proto::Query;
use proto::names::{Ambiguous, Target, slack_id};
use proto::v1::read_messages_request::Which;
use proto::v1::{
    GetPeopleRequest, GetSettingsRequest, LinkedEvent, ListPeopleRequest, ListRoomsRequest,
    MessageKey, OpenDirectRoom, Outcome, ReadMessagesRequest, ReadMessagesResponse, RecordBot,
    Selection, bot_trouble, command, outcome, record_bot,
};
use tokio::time::Instant;
use uuid::Uuid;

use super::failure::{Failure, NO_CHANNEL};
use super::{Slack, ids};
use crate::limits::{OUTAGE_WAIT, READ_RETRY_PAUSE};
use frames::ids::{Cid, Slot, UserId};
use frames::{AccountRole, ErrorCode, Me, PersonEntry, RoomKind, RoomSummary};
use gateway_core::convert;
use gateway_core::errors::Error;
use gateway_core::replicas::router::accepted;
use gateway_core::replicas::with_retries;

/// Rooms that are compared with a name. Two of them already make it ambiguous.
const NAMESAKES_MAX: u32 = 100;

/// A direct room has no name by which it can be found.
fn id_and_name(room: &RoomSummary) -> (u64, &str) {
    match room.about.kind {
        RoomKind::Direct => (room.id.0, ""),
        _ => (room.id.0, room.name.as_str()),
    }
}

#[derive(Clone, Debug)]
pub(super) struct Actor {
    pub(super) slack: Slack,
    pub(super) id: UserId,
    pub(super) name: String,
    pub(super) is_bot: bool,
}

/// Retries an idempotent call on transient errors, for at most [`OUTAGE_WAIT`].
pub(super) async fn retrying<T, F: Future<Output = Result<T, Error>>>(
    attempt: impl FnMut() -> F,
) -> Result<T, Error> {
    with_retries(Instant::now() + OUTAGE_WAIT, READ_RETRY_PAUSE, attempt).await
}

/// `unpadded` is the id that a text such as `G20` could also stand for.
const fn target(id: Option<u64>, unpadded: Option<u64>, name: &str) -> Target<'_> {
    match (id, unpadded) {
        (Some(id), _) => Target::Id(id),
        (None, Some(id)) => Target::Either(id, name),
        (None, None) => Target::Name(name),
    }
}

impl Actor {
    pub(super) fn new(slack: &Slack, user: &Me) -> Self {
        Self {
            slack: slack.clone(),
            id: user.id,
            name: user.name.clone(),
            is_bot: user.role == AccountRole::Bot,
        }
    }

    pub(super) fn bot(slack: &Slack, id: u64, name: String) -> Self {
        Self {
            slack: slack.clone(),
            id: UserId(id),
            name,
            is_bot: true,
        }
    }

    pub(super) fn require_bot(&self) -> Result<(), Failure> {
        let failure = || Failure::new("not_allowed_token_type", "this method needs a bot token");
        self.is_bot.then_some(()).ok_or_else(failure)
    }

    /// The outcome may be a refusal. Later reads include it.
    pub(super) async fn execute(&self, body: command::Body) -> Result<Outcome, Error> {
        self.execute_with_cid(Cid(Uuid::now_v7()), body).await
    }

    pub(super) async fn execute_with_cid(
        &self,
        cid: Cid,
        body: command::Body,
    ) -> Result<Outcome, Error> {
        let (replicas, until) = (&self.slack.replicas, Instant::now() + OUTAGE_WAIT);
        let outcome = replicas
            .router
            .execute_until(self.id, cid, body, until)
            .await?;
        replicas.reads.require(Slot(outcome.slot));
        Ok(outcome)
    }

    pub(super) async fn submit(&self, body: command::Body) -> Result<outcome::Result, Failure> {
        Ok(accepted(self.execute(body).await?)?)
    }

    pub(super) async fn record(&self, step: record_bot::Step) -> Result<(), Failure> {
        let body = command::Body::RecordBot(RecordBot { step: Some(step) });
        self.submit(body).await.map(drop)
    }

    pub(super) async fn query<Q: Query>(&self, request: Q) -> Result<Q::Response, Error> {
        retrying(|| self.slack.replicas.reads.query(request.clone())).await
    }

    /// Asks the leader, too, before something counts as missing: another gateway may just have made it.
    pub(super) async fn find<Q: Query, T>(
        &self,
        request: Q,
        pick: impl Fn(Q::Response) -> Option<T>,
    ) -> Result<Option<T>, Error> {
        match self.query(request.clone()).await.map(&pick) {
            Ok(None) => {}
            Err(error) if error.code == ErrorCode::NotFound => {}
            found => return found,
        }
        let reads = &self.slack.replicas.reads;
        let found = retrying(|| reads.query_leader(request.clone())).await?;
        Ok(found.and_then(pick))
    }

    /// The room with this id or name, among those that the account is in or can join.
    pub(super) async fn room(&self, channel: &str) -> Result<RoomSummary, Failure> {
        let name = channel.trim_start_matches('#');
        // Some clients put a `#` before whatever they are configured with.
        let target = target(slack_id(name, "CDG"), ids::number(channel, "CDG"), name);
        let requests = match target {
            Target::Id(id) => vec![self.room_request(id)],
            Target::Name(name) => vec![self.name_request(name)],
            Target::Either(id, name) => vec![self.room_request(id), self.name_request(name)],
        };
        let mut rooms = Vec::new();
        for request in requests {
            let matching = |found: proto::v1::ListRoomsResponse| {
                let rooms = found.rooms.into_iter().map(convert::summary);
                let is_meant = |room: &RoomSummary| {
                    matches!(
                        target.resolve([room], |room| id_and_name(room)),
                        Ok(Some(_))
                    )
                };
                Some(rooms.filter(is_meant).collect::<Vec<_>>()).filter(|rooms| !rooms.is_empty())
            };
            rooms.extend(self.find(request, matching).await?.unwrap_or_default());
        }
        rooms.dedup_by_key(|room| room.id);
        let found = target.resolve(rooms, id_and_name);
        let found = found.map_err(|error| self.report_ambiguous(&error, 'C'))?;
        found.ok_or_else(|| {
            let remedy = match self.is_bot {
                true => format!(
                    "the channel does not exist or the bot is not in it; to add the \
                    bot, send /invite @{} there",
                    self.name
                ),
                false => "no such channel; call conversations.list to see the available channels"
                    .to_owned(),
            };
            Failure::new(NO_CHANNEL, remedy)
        })
    }

    pub(super) async fn team_name(&self) -> Result<String, Error> {
        let name = self.query(GetSettingsRequest::default()).await?.team;
        Ok(if name.is_empty() {
            "Chatterbox".to_owned()
        } else {
            name
        })
    }

    pub(super) async fn rooms(&self) -> Result<Vec<RoomSummary>, Error> {
        retrying(|| self.slack.replicas.reads.rooms(self.id)).await
    }

    pub(super) fn room_request(&self, room: u64) -> ListRoomsRequest {
        gateway_shared::rooms::request_for(self.id, frames::ids::RoomId(room))
    }

    /// The rooms with exactly this name come first.
    fn name_request(&self, name: &str) -> ListRoomsRequest {
        let selection = Selection {
            text: name.to_owned(),
            limit: NAMESAKES_MAX,
            ..Default::default()
        };
        ListRoomsRequest {
            user: self.id.0,
            selection: Some(selection),
            ..Default::default()
        }
    }

    /// As [`Self::room`], but the id of a person, or `@Ann`, stands for the direct room.
    pub(super) async fn destination(&self, channel: &str) -> Result<RoomSummary, Failure> {
        let user = match (channel.strip_prefix('@'), ids::number(channel, "U")) {
            (Some(name), _) => self.named(name).await?,
            (None, Some(user)) => user,
            (None, None) => return self.room(channel).await,
        };
        self.direct_room(vec![user]).await
    }

    async fn named(&self, name: &str) -> Result<u64, Failure> {
        let target = target(slack_id(name, "U"), ids::number(name, "U"), name);
        let found = target.resolve(self.everyone().await?, |person| (person.id.0, &person.name));
        let found = found.map_err(|error| self.report_ambiguous(&error, 'U'))?;
        let remedy = "no user with this name or id shares a room with the caller";
        found
            .map(|person| person.id.0)
            .ok_or_else(|| Failure::new(NO_CHANNEL, remedy))
    }

    /// Tells admins too, because an alerting bot's errors often go unread. `letter` is the prefix of the ids.
    fn report_ambiguous(&self, error: &Ambiguous, letter: char) -> Failure {
        self.report_trouble(bot_trouble::Kind::AmbiguousName);
        Failure::new(
            "ambiguous_name_use_id",
            error.message(|id| format!("{letter}{id:08}")),
        )
    }

    /// All accounts that this one can see.
    pub(super) async fn everyone(&self) -> Result<Vec<PersonEntry>, Error> {
        let request = ListPeopleRequest {
            user: self.id.0,
            ..Default::default()
        };
        let people = self.query(request).await?.people.into_iter();
        Ok(people.map(PersonEntry::from_wire).collect())
    }

    pub(super) async fn direct_room(&self, people: Vec<u64>) -> Result<RoomSummary, Failure> {
        let body = command::Body::OpenDirectRoom(OpenDirectRoom { people });
        match self.submit(body).await? {
            outcome::Result::RoomChanged(opened) => self.room(&ids::room(opened.room)).await,
            _ => Err(Error::reused_cid().into()),
        }
    }

    /// Those of the accounts that this one can see. `authors`: as in `GetPeopleRequest`.
    pub(super) async fn people(
        &self,
        people: Vec<u64>,
        authors: bool,
    ) -> Result<Vec<PersonEntry>, Error> {
        let user = self.id.0;
        let found = self
            .query(GetPeopleRequest {
                user,
                people,
                authors,
            })
            .await?;
        Ok(found
            .people
            .into_iter()
            .map(PersonEntry::from_wire)
            .collect())
    }

    pub(super) fn reading(&self, room: u64, which: Which) -> ReadMessagesRequest {
        ReadMessagesRequest {
            user: self.id.0,
            room,
            which: Some(which),
            limit: 1,
            ..Default::default()
        }
    }

    /// A response with at least one message.
    pub(super) async fn read(
        &self,
        request: ReadMessagesRequest,
    ) -> Result<ReadMessagesResponse, Failure> {
        let pick = |found: ReadMessagesResponse| (!found.messages.is_empty()).then_some(found);
        self.find(request, pick)
            .await?
            .ok_or_else(Failure::no_message)
    }

    pub(super) async fn message(&self, room: u64, key: MessageKey) -> Result<LinkedEvent, Failure> {
        let found = self.read(self.reading(room, Which::One(key))).await?;
        found
            .messages
            .into_iter()
            .next()
            .ok_or_else(Failure::no_message)
    }

    /// The `seq` of the message that began the thread with this one in it; 0 without a `ts`.
    pub(super) async fn thread(&self, room: u64, ts: Option<ids::Ts>) -> Result<u64, Failure> {
        let Some(ts) = ts else { return Ok(0) };
        let found = self.read(self.reading(room, Which::Thread(ts.key()))).await;
        let found =
            found.map_err(|failure| failure.renamed("message_not_found", "thread_not_found"))?;
        let first = found
            .messages
            .first()
            .and_then(|first| first.event.as_ref());
        Ok(first.map_or(0, |event| event.seq))
    }

    /// Whether an account is active and in a room.
    pub(super) async fn is_member(&self, user: u64, room: u64) -> Result<bool, Error> {
        let request = ReadMessagesRequest {
            user,
            ..self.reading(room, Which::One(MessageKey::default()))
        };
        match self.query(request).await {
            Err(error) if error.is_temporary() => Err(error),
            found => Ok(found.is_ok()),
        }
    }
}
