//! Reads from the replicas, with retries.
//!
//! In: a request, and the slot that the answer must at least contain. Out: the answer, or an error
//! of the client protocol.
//! Must hold: every read asks for at least [`SeenSlot`], so that no client sees an older state than
//! this gateway has already shown.

use std::sync::Arc;
use std::time::Duration;

use axum::http::uri::PathAndQuery;
use proto::Query;
use proto::v1::QueryRequest;
use proto::v1::chat_client::ChatClient;
use proto::v1::get_credentials_request::Of;
use proto::v1::get_history_request::Range;
use proto::v1::list_messages_request::Which;
use proto::v1::{
    GetCredentialsRequest, GetCredentialsResponse, GetFileRequest, GetFileResponse,
    GetHistoryRequest, GetSessionRequest, GetSessionResponse, GetUserStateRequest,
    ListMembersRequest, ListMessagesRequest, ListNotificationsRequest, ListNotificationsResponse,
    ListPeopleRequest, ListRoomsRequest, ListSessionsRequest, SearchRequest, SessionInfo,
};
use tokio::time::{Instant, sleep, timeout};
use tonic::Request;
use tonic::client::Grpc;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};
use tonic_prost::ProstCodec;

use crate::features::search::query::SearchQuery;
use crate::shared::convert;
use crate::shared::convert::UserState;
use crate::shared::errors::{Error, another_replica_may_answer};
use crate::shared::limits::{
    LINK_BACKOFF, READ_ATTEMPT_TIMEOUT, READ_LAST_TIMEOUT, READ_LEADER_TIMEOUT, REPLY_BYTES_MAX,
};
use crate::shared::replicas::channels::Channels;
use crate::shared::replicas::cluster::{Cluster, SHARD, View};
use crate::shared::replicas::seen::SeenSlot;
use frames::ids::{NodeId, RoomId, Seq, Slot, UserId};
use frames::{
    EventsAnswer, Me, MessagesAnswer, Person, PersonEntry, RoomSummary, SearchAnswer, TokenScope,
};

pub(crate) type ReplicaClient = ChatClient<Channel>;

/// A page of a room's events.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Page {
    /// The newest events below this one.
    Before(Seq),
    /// The oldest events above this one.
    After(Seq),
}

/// Messages of a room that belong together.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Related {
    /// The replies to a message.
    Replies(Seq),
    /// A message and its edits.
    Versions(Seq),
    /// The pinned messages.
    Pinned,
    /// Messages with files, below this one.
    WithFiles(Seq),
}

/// A handle for reads. Clones share everything.
#[derive(Clone, Debug)]
pub(crate) struct Reads {
    cluster: Cluster,
    channels: Arc<Channels>,
    seen: Arc<SeenSlot>,
}

impl Reads {
    pub(crate) fn new(cluster: Cluster, channels: Arc<Channels>, seen: Arc<SeenSlot>) -> Self {
        Self {
            cluster,
            channels,
            seen,
        }
    }

    /// Asks a replica whose state has everything that this gateway has shown.
    pub(crate) async fn query<Q: Query>(&self, request: Q) -> Result<Q::Response, Error> {
        let response = self.query_at(Slot(0), request).await;
        response.map_err(|status| Error::from_status(&status))
    }

    /// As [`Self::query`], in a state that also contains `min_slot`. The caller interprets the status.
    pub(crate) async fn query_at<Q: Query>(
        &self,
        min_slot: Slot,
        request: Q,
    ) -> Result<Q::Response, Status> {
        let min_slot = self.at_least(min_slot);
        let conditions = || QueryRequest {
            min_slot: min_slot.0,
            ..QueryRequest::default()
        };
        self.read_at(min_slot, |channel| {
            call(channel, conditions(), request.clone())
        })
        .await
    }

    /// The owner of a session, in a state that contains `min_slot`. `Ok(None)`: the leader has
    /// confirmed that there is no such session.
    pub(crate) async fn find_session(
        &self,
        token_hash: [u8; 32],
        min_slot: Slot,
    ) -> Result<Option<Me>, Error> {
        let request = |min_slot: Slot| GetSessionRequest {
            shard: SHARD,
            token_hash: token_hash.to_vec(),
            min_slot: min_slot.0,
            linearizable: false,
        };
        let min_slot = self.at_least(min_slot);
        let found = self
            .read(min_slot, move |mut chat| async move {
                chat.get_session(request(min_slot)).await
            })
            .await;
        match found {
            Ok(session) => Ok(unless_ended(session)),
            Err(status) if status.code() == Code::NotFound => {
                self.find_session_at_leader(request(min_slot)).await
            }
            Err(status) => Err(Error::from_status(&status)),
        }
    }

    /// A replica that lags does not know a new session yet, and the client has no slot that would
    /// reveal it. So only a leader that reaches a majority may deny a session.
    async fn find_session_at_leader(
        &self,
        request: GetSessionRequest,
    ) -> Result<Option<Me>, Error> {
        let request = GetSessionRequest {
            linearizable: true,
            ..request
        };
        let session = self
            .ask_leader(|mut chat| {
                let request = request.clone();
                async move { chat.get_session(request).await }
            })
            .await?;
        Ok(session.and_then(unless_ended))
    }

    /// What a password is verified against. The leader answers, because a new password must count
    /// at once. `Ok(None)`: there is no such account.
    pub(crate) async fn credentials(
        &self,
        of: Of,
    ) -> Result<Option<GetCredentialsResponse>, Error> {
        let request = GetCredentialsRequest {
            shard: SHARD,
            of: Some(of),
        };
        self.ask_leader(|mut chat| {
            let request = request.clone();
            async move { chat.get_credentials(request).await }
        })
        .await
    }

    /// A file that the user may read. A linearizable request goes to the leader.
    pub(crate) async fn file(
        &self,
        request: GetFileRequest,
    ) -> Result<Option<GetFileResponse>, Error> {
        if request.linearizable {
            return self
                .ask_leader(|mut chat| async move { chat.get_file(request).await })
                .await;
        }
        let min_slot = self.at_least(Slot(request.min_slot));
        let request = GetFileRequest {
            min_slot: min_slot.0,
            ..request
        };
        let found = self
            .read(min_slot, move |mut chat| async move {
                chat.get_file(request).await
            })
            .await;
        match found {
            Ok(found) => Ok(Some(found)),
            Err(status) if status.code() == Code::NotFound => Ok(None),
            Err(status) => Err(Error::from_status(&status)),
        }
    }

    /// `Ok(None)`: no browser has subscribed yet.
    pub(crate) async fn notifications(
        &self,
        min_slot: Slot,
        request: ListNotificationsRequest,
    ) -> Result<Option<ListNotificationsResponse>, Error> {
        let ask =
            move |mut chat: ReplicaClient| async move { chat.list_notifications(request).await };
        match self.read(min_slot, ask).await {
            Ok(found) => Ok(Some(found)),
            Err(status) if status.code() == Code::NotFound => Ok(None),
            Err(status) => Err(Error::from_status(&status)),
        }
    }

    /// Asks the leader, which first confirms that it still reaches a majority. Follows a change of
    /// leader, as commands do. `Ok(None)`: not found.
    pub(crate) async fn ask_leader<T, F>(
        &self,
        ask: impl Fn(ReplicaClient) -> F,
    ) -> Result<Option<T>, Error>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let until = Instant::now() + READ_LEADER_TIMEOUT;
        while Instant::now() < until {
            let view = self.cluster.view();
            let leader = view.quorum_leader();
            if let Some(replica) = leader.and_then(|node| self.channels.get(&node.address)) {
                match timeout(READ_LAST_TIMEOUT, ask(ChatClient::new(replica.unary))).await {
                    Ok(Ok(answer)) => return Ok(Some(answer.into_inner())),
                    Ok(Err(status)) => match status.code() {
                        Code::NotFound => return Ok(None),
                        // It has lost its leadership or its majority since the last poll, or its
                        // connection has broken.
                        Code::FailedPrecondition
                        | Code::Unavailable
                        | Code::Unknown
                        | Code::Cancelled => self.cluster.poll_now(),
                        _ => return Err(Error::from_status(&status)),
                    },
                    Err(_) => return Err(Error::internal("the leader did not answer in time")),
                }
            }
            sleep(LINK_BACKOFF).await;
        }
        Err(Error::no_quorum())
    }

    /// The user's profile and rooms, in a state that contains `min_slot`.
    pub(crate) async fn user_state(
        &self,
        user: UserId,
        min_slot: Slot,
    ) -> Result<UserState, Error> {
        let min_slot = self.at_least(min_slot);
        let request = GetUserStateRequest {
            shard: SHARD,
            user: user.0,
            min_slot: min_slot.0,
        };
        let state = self
            .read(min_slot, move |mut chat| async move {
                chat.get_user_state(request).await
            })
            .await
            .map_err(|status| Error::from_status(&status))?;
        Ok(convert::user_state(state))
    }

    /// The rooms that the user is a member of or can join.
    pub(crate) async fn rooms(
        &self,
        user: UserId,
        min_slot: Slot,
    ) -> Result<Vec<RoomSummary>, Error> {
        let min_slot = self.at_least(min_slot);
        let request = ListRoomsRequest {
            shard: SHARD,
            user: user.0,
            min_slot: min_slot.0,
        };
        let answer = self
            .read(min_slot, move |mut chat| async move {
                chat.list_rooms(request).await
            })
            .await
            .map_err(|status| Error::from_status(&status))?;
        Ok(answer.rooms.into_iter().map(convert::summary).collect())
    }

    pub(crate) async fn members(
        &self,
        user: UserId,
        room: RoomId,
        min_slot: Slot,
    ) -> Result<Vec<Person>, Error> {
        let min_slot = self.at_least(min_slot);
        let request = ListMembersRequest {
            shard: SHARD,
            user: user.0,
            room: room.0,
            min_slot: min_slot.0,
        };
        let answer = self
            .read(min_slot, move |mut chat| {
                let request = request;
                async move { chat.list_members(request).await }
            })
            .await
            .map_err(|status| Error::from_status(&status))?;
        let person = |member: proto::v1::Member| Person {
            id: UserId(member.user),
            name: member.name,
        };
        Ok(answer.members.into_iter().map(person).collect())
    }

    /// The people that the user can see.
    pub(crate) async fn people(&self, user: UserId) -> Result<Vec<PersonEntry>, Error> {
        let min_slot = self.at_least(Slot(0));
        let request = ListPeopleRequest {
            shard: SHARD,
            user: user.0,
            min_slot: min_slot.0,
        };
        let answer = self
            .read(min_slot, move |mut chat| async move {
                chat.list_people(request).await
            })
            .await
            .map_err(|status| Error::from_status(&status))?;
        Ok(answer
            .people
            .into_iter()
            .map(PersonEntry::from_wire)
            .collect())
    }

    /// The sessions and access tokens of an account, the newest first.
    pub(crate) async fn sessions(&self, user: UserId) -> Result<Vec<SessionInfo>, Error> {
        let min_slot = self.at_least(Slot(0));
        let request = ListSessionsRequest {
            shard: SHARD,
            user: user.0,
            min_slot: min_slot.0,
        };
        let answer = self
            .read(min_slot, move |mut chat| async move {
                chat.list_sessions(request).await
            })
            .await
            .map_err(|status| Error::from_status(&status))?;
        Ok(answer.sessions)
    }

    /// A page of a room's events.
    pub(crate) async fn history(
        &self,
        user: UserId,
        room: RoomId,
        page: Page,
        limit: u32,
        min_slot: Slot,
    ) -> Result<EventsAnswer, Error> {
        let min_slot = self.at_least(min_slot);
        let range = match page {
            Page::Before(seq) => Range::Before(seq.0),
            Page::After(seq) => Range::After(seq.0),
        };
        let request = GetHistoryRequest {
            shard: SHARD,
            user: user.0,
            room: room.0,
            range: Some(range),
            limit,
            min_slot: min_slot.0,
            linearizable: false,
        };
        let answer = self
            .read(min_slot, move |mut chat| async move {
                chat.get_history(request).await
            })
            .await
            .map_err(|status| Error::from_status(&status))?;
        convert::events(answer)
    }

    /// Related messages of a room. All but pins are above `after`.
    pub(crate) async fn messages(
        &self,
        user: UserId,
        room: RoomId,
        which: Related,
        (after, limit): (Seq, u32),
        min_slot: Slot,
    ) -> Result<MessagesAnswer, Error> {
        let min_slot = self.at_least(min_slot);
        let request = ListMessagesRequest {
            shard: SHARD,
            user: user.0,
            room: room.0,
            which: Some(match which {
                Related::Replies(seq) => Which::RepliesTo(seq.0),
                Related::Versions(seq) => Which::VersionsOf(seq.0),
                Related::Pinned => Which::Pinned(true),
                Related::WithFiles(_) => Which::WithFiles(true),
            }),
            before: match which {
                Related::WithFiles(before) => before.0,
                _ => 0,
            },
            after: after.0,
            limit,
            min_slot: min_slot.0,
        };
        let answer = self
            .read(min_slot, move |mut chat| async move {
                chat.list_messages(request).await
            })
            .await
            .map_err(|status| Error::from_status(&status))?;
        convert::messages(answer)
    }

    pub(crate) async fn search(
        &self,
        user: UserId,
        query: SearchQuery,
        (cursor, limit): (u64, u32),
        min_slot: Slot,
    ) -> Result<SearchAnswer, Error> {
        let min_slot = self.at_least(min_slot);
        let request = SearchRequest {
            shard: SHARD,
            user: user.0,
            words: query.words,
            without: query.excluded,
            from: query.from.unwrap_or_default(),
            in_room: query.in_room.unwrap_or_default(),
            before_ms: query.before_ms.unwrap_or(0),
            after_ms: query.after_ms.unwrap_or(0),
            has_file: query.has_file,
            cursor,
            limit,
            min_slot: min_slot.0,
        };
        let answer = self
            .read(min_slot, move |mut chat| {
                let request = request.clone();
                async move { chat.search(request).await }
            })
            .await
            .map_err(|status| Error::from_status(&status))?;
        Ok(convert::search(answer))
    }

    /// The requested slot, or the highest one that this gateway has shown if that is higher.
    pub(crate) fn at_least(&self, min_slot: Slot) -> Slot {
        min_slot.max(self.seen.get())
    }

    pub(crate) async fn read<T, F>(
        &self,
        min_slot: Slot,
        ask: impl Fn(ReplicaClient) -> F,
    ) -> Result<T, Status>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        self.read_at(min_slot, |channel| {
            ask(ChatClient::new(channel).max_decoding_message_size(REPLY_BYTES_MAX))
        })
        .await
    }

    /// Tries one replica after the other, until one answers or its error is final.
    async fn read_at<T, F>(&self, min_slot: Slot, ask: impl Fn(Channel) -> F) -> Result<T, Status>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let view = self.cluster.view();
        let mut candidates = candidates(&view, min_slot).into_iter().peekable();
        let mut last = Status::unavailable("no replica is reachable");
        while let Some(address) = candidates.next() {
            let Some(replica) = self.channels.get(&address) else {
                continue;
            };
            let limit = attempt_timeout(candidates.peek().is_none());
            match timeout(limit, ask(replica.unary)).await {
                Ok(Ok(answer)) => return Ok(answer.into_inner()),
                Ok(Err(status)) if !another_replica_may_answer(&status) => return Err(status),
                Ok(Err(status)) => last = status,
                Err(_) => last = Status::deadline_exceeded("a replica did not answer in time"),
            }
            tracing::debug!(address, %last, "a replica did not answer a read");
            self.cluster.poll_now();
        }
        tracing::warn!(%min_slot, error = last.message(), "no replica answered a read");
        Err(last)
    }
}

/// Asks one replica. During a rolling upgrade it may be one of a release, which has no `Query`.
async fn call<Q: Query>(
    channel: Channel,
    conditions: QueryRequest,
    mut request: Q,
) -> Result<Response<Q::Response>, Status> {
    request.copy_conditions(&conditions);
    let query = QueryRequest {
        kind: Some(request.clone().into_kind()),
        ..conditions
    };
    let mut chat = ChatClient::new(channel.clone()).max_decoding_message_size(REPLY_BYTES_MAX);
    match (chat.query(query).await, Q::RELEASED_METHOD) {
        (Ok(response), _) => {
            let response = response.into_inner().kind.and_then(Q::response);
            let other = || Status::internal("a replica has answered another kind of query");
            response.map(Response::new).ok_or_else(other)
        }
        (Err(status), Some(method)) if status.code() == Code::Unimplemented => {
            let mut grpc = Grpc::new(channel).max_decoding_message_size(REPLY_BYTES_MAX);
            let ready = grpc.ready().await;
            ready.map_err(|error| Status::unavailable(error.to_string()))?;
            let path = PathAndQuery::from_static(method);
            grpc.unary(Request::new(request), path, ProstCodec::default())
                .await
        }
        (Err(status), _) => Err(status),
    }
}

fn attempt_timeout(is_last: bool) -> Duration {
    if is_last {
        READ_LAST_TIMEOUT
    } else {
        READ_ATTEMPT_TIMEOUT
    }
}

/// The addresses to try, in order: followers that have applied the slot, since the leader has more
/// to do; then the leader, which has applied everything that it acknowledged; then the others.
fn candidates(view: &View, min_slot: Slot) -> Vec<String> {
    let leader = view.leader().map(|node| node.id);
    let rank = |id: NodeId, applied: Slot| {
        let leads = Some(id) == leader;
        match (applied >= min_slot, leads) {
            (true, false) => 0,
            (_, true) => 1,
            (false, false) => 2,
        }
    };
    let mut nodes: Vec<_> = view.nodes.iter().filter(|node| node.serves()).collect();
    // A random start spreads the reads over the followers.
    let start = rand::random_range(0..nodes.len().max(1));
    nodes.rotate_left(start);
    nodes.sort_by_key(|node| rank(node.id, node.applied()));
    nodes.into_iter().map(|node| node.address.clone()).collect()
}

/// An access token may have an end.
fn unless_ended(session: GetSessionResponse) -> Option<Me> {
    let me = Me {
        scope: TokenScope::from_wire(session.scope()),
        until_ms: session.until_ms,
        ..Me::from_wire(session.user, session.name, session.profile)
    };
    let is_valid = me
        .token_ends_in(ops::clock::now_ms())
        .is_none_or(|left| !left.is_zero());
    is_valid.then_some(me)
}
