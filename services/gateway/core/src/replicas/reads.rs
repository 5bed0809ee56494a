//! Reads from the replicas, with retries.
//!
//! In: a request, and the slot that the answer must at least contain. Out: the answer, or an error
//! of the client protocol.
//! Must hold: every read asks for at least the highest slot that this gateway has shown to any
//! client (`SeenSlot`), so that no client sees an older state.

mod call;
mod order;
mod rooms;

use std::sync::Arc;

use proto::Query;
use proto::v1::get_history_request::Range;
use proto::v1::{
    GetHistoryRequest, GetSessionRequest, GetSessionResponse, GetTeamChangesRequest,
    ListPeopleRequest, SearchResponse, TeamChanges, query_request, query_response,
};
use tokio::time::{Instant, sleep, timeout};
use tonic::{Code, Status};

use self::call::{call, wrong_response};
use self::order::candidates;
use crate::convert;
use crate::errors::{Error, another_replica_may_answer, is_storage_damaged, lacks_leader};
use crate::limits::{
    CLOCK_RETRY_MS, LINK_BACKOFF, READ_ATTEMPT_TIMEOUT, READ_LAST_TIMEOUT, READ_LEADER_TIMEOUT,
    READ_SLOW_AFTER,
};
use crate::replicas::channels::{Channels, Purpose};
use crate::replicas::clock::ClusterClock;
use crate::replicas::cluster::{Cluster, SendProblem, View};
use crate::replicas::seen::SeenSlot;
use crate::telemetry::logs::LogThrottle;
use frames::ids::{NodeId, RoomId, Seq, Slot, UserId};
use frames::{EventsAnswer, Me, PersonEntry, TokenScope};

/// A page of a room's events.
#[derive(Clone, Copy, Debug)]
pub enum Page {
    /// The newest events before this `seq`.
    Before(Seq),
    /// The oldest events after this `seq`.
    After(Seq),
}

/// A handle for reads. Clones share everything.
#[derive(Clone, Debug)]
pub struct Reads {
    cluster: Cluster,
    channels: Arc<Channels>,
    seen: Arc<SeenSlot>,
    pub clock: Arc<ClusterClock>,
    /// Throttles the warning about failed reads, because every read of every client fails during an outage.
    failure_log: Arc<LogThrottle>,
}

impl Reads {
    pub fn new(cluster: Cluster, channels: Arc<Channels>, seen: Arc<SeenSlot>) -> Self {
        Self {
            cluster,
            channels,
            seen,
            clock: Arc::default(),
            failure_log: Arc::default(),
        }
    }

    /// Makes all later reads ask for a state that contains this slot.
    pub fn require(&self, slot: Slot) {
        self.seen.raise(slot);
    }

    /// The slot that a read starting now will include at least. The gateway knows of no later
    /// change until this slot advances.
    pub fn seen(&self) -> Slot {
        self.seen.get()
    }

    /// Queries a replica whose state includes everything that this gateway has shown to clients.
    pub async fn query<Q: Query>(&self, request: Q) -> Result<Q::Response, Error> {
        Ok(self.query_at(Slot(0), request).await?)
    }

    /// As [`Self::query`], for a query that only admins may send.
    pub async fn query_as_admin<Q: Query>(&self, request: Q) -> Result<Q::Response, Error> {
        let response = self.query_at(Slot(0), request).await;
        response.map_err(|status| Error::from_admin_status(&status))
    }

    /// As [`Self::query`], in a state that also contains `min_slot`. Tries one replica after the other, until
    /// one answers or its error is final. `?` turns the status into an [`Error`].
    pub async fn query_at<Q: Query>(
        &self,
        min_slot: Slot,
        request: Q,
    ) -> Result<Q::Response, Status> {
        let response = self.ask_any(min_slot, request.into_kind()).await?;
        Q::response(response).ok_or_else(wrong_response)
    }

    /// Tries the replicas one after the other. Not generic, so that it is compiled once instead of
    /// for each kind of query.
    async fn ask_any(
        &self,
        min_slot: Slot,
        request: query_request::Kind,
    ) -> Result<query_response::Kind, Status> {
        let min_slot = min_slot.max(self.seen.get());
        let view = self.cluster.view();
        let mut candidates = candidates(&view, min_slot).into_iter().peekable();
        let mut last = Status::unavailable("no replica is reachable");
        // The result of the most complete search index so far. Another replica may have a more
        // complete index.
        let mut incomplete: Option<SearchResponse> = None;
        while let Some(address) = candidates.next() {
            let Some(replica) = self.channels.get(&address) else {
                continue;
            };
            let is_last = candidates.peek().is_none();
            let asked = call(
                replica.unary,
                Arc::clone(&self.clock),
                min_slot,
                false,
                &request,
            );
            let answer = tokio::select! {
                biased;
                answer = timeout(READ_LAST_TIMEOUT, asked) => answer,
                () = self.wait_until_unfit(&address, min_slot), if !is_last => continue,
            };
            match answer {
                Ok(Ok(query_response::Kind::Search(page))) if page.missing_percent > 0 => {
                    let pages = incomplete.into_iter().chain([page]);
                    incomplete = pages.min_by_key(|page| page.missing_percent);
                    continue;
                }
                Ok(Ok(answer)) => return Ok(answer),
                Ok(Err(status)) if !another_replica_may_answer(&status) => return Err(status),
                Ok(Err(status)) => last = status,
                // A working replica would have reported its own timeout by now, so the connection is stuck.
                Err(_) => {
                    self.channels.reopen(&address, Purpose::Unary);
                    last = Status::deadline_exceeded("a replica did not respond in time");
                }
            }
            tracing::debug!(address, %last, "a replica did not respond to a read");
            self.cluster.poll_now();
        }
        if let Some(page) = incomplete {
            return Ok(query_response::Kind::Search(page));
        }
        // `Unimplemented` is expected during an upgrade.
        if last.code() != Code::Unimplemented && self.failure_log.due() {
            tracing::warn!(%min_slot, error = last.message(), "no replica responded to a read");
        }
        Err(last)
    }

    /// Runs beside a read. Once `READ_ATTEMPT_TIMEOUT` has passed, returns as soon as the replica
    /// is unreachable or has not applied `min_slot`. A replica that is only busy keeps the read,
    /// because repeating it elsewhere would add to the load.
    async fn wait_until_unfit(&self, address: &str, min_slot: Slot) {
        sleep(READ_SLOW_AFTER).await;
        self.cluster.poll_now();
        sleep(READ_ATTEMPT_TIMEOUT - READ_SLOW_AFTER).await;
        let is_unfit = |view: &Arc<View>| {
            !view
                .nodes
                .iter()
                .any(|node| node.address == address && node.serves() && node.applied() >= min_slot)
        };
        // This fails only when the gateway stops.
        let _ = self.cluster.watch().wait_for(is_unfit).await;
    }

    /// The changes to users, groups, emoji and settings between `after` and [`Self::seen`]. If
    /// `after` is 0 or they cannot be read, reports that everything has changed.
    pub async fn team_changes(&self, after: Slot) -> TeamChanges {
        if after == Slot(0) {
            return TeamChanges::EVERYTHING;
        }
        let request = GetTeamChangesRequest {
            after_slot: after.0,
        };
        self.query(request).await.unwrap_or(TeamChanges::EVERYTHING)
    }

    /// Asks the leader, which first confirms that it still reaches a majority. Retries at the new
    /// leader if the leader changes. `Ok(None)`: not found.
    pub async fn query_leader<Q: Query>(&self, request: Q) -> Result<Option<Q::Response>, Error> {
        let response = self.ask_leader(request.into_kind()).await?;
        let response = response.map(|kind| Q::response(kind).ok_or_else(wrong_response));
        Ok(response.transpose()?)
    }

    async fn ask_leader(
        &self,
        request: query_request::Kind,
    ) -> Result<Option<query_response::Kind>, Error> {
        let until = Instant::now() + READ_LEADER_TIMEOUT;
        let mut failure = Error::no_quorum();
        while Instant::now() < until {
            let view = self.cluster.view();
            if let Some(leader) = view.quorum_leader()
                && let Some(replica) = self.channels.get(&leader.address)
            {
                let asked = call(
                    replica.unary,
                    Arc::clone(&self.clock),
                    self.seen.get(),
                    true,
                    &request,
                );
                let answer = tokio::select! {
                    answer = timeout(READ_LAST_TIMEOUT, asked) => answer,
                    () = self.wait_until_deposed(leader.id) => continue,
                };
                match answer {
                    Ok(Ok(answer)) => return Ok(Some(answer)),
                    Ok(Err(status)) => match status.code() {
                        Code::NotFound => return Ok(None),
                        // Since the last poll, the replica has lost its leadership or its majority, or the
                        // connection has broken.
                        Code::FailedPrecondition
                        | Code::Unavailable
                        | Code::Unknown
                        | Code::Cancelled => self.cluster.poll_now(),
                        // The leader may be repaired or replaced in time.
                        _ if is_storage_damaged(&status) => failure = Error::from_status(&status),
                        _ => return Err(Error::from_status(&status)),
                    },
                    Err(_) => {
                        self.channels.reopen(&leader.address, Purpose::Unary);
                        return Err(Error::leader_timeout());
                    }
                }
            }
            sleep(LINK_BACKOFF).await;
        }
        Err(failure)
    }

    /// Runs beside a read from the leader. If the read is slow, polls the replicas, and returns once `leader`
    /// no longer leads with a quorum.
    async fn wait_until_deposed(&self, leader: NodeId) {
        sleep(READ_SLOW_AFTER).await;
        self.cluster.poll_now();
        let is_deposed =
            |view: &Arc<View>| view.quorum_leader().is_none_or(|node| node.id != leader);
        // This fails only when the gateway stops.
        let _ = self.cluster.watch().wait_for(is_deposed).await;
    }

    /// The owner of a session, in a state that contains `min_slot`. `Ok(None)`: the leader has
    /// confirmed that there is no such session.
    pub async fn find_session(
        &self,
        token_hash: [u8; 32],
        min_slot: Slot,
    ) -> Result<Option<Me>, Error> {
        let request = GetSessionRequest {
            token_hash: token_hash.to_vec(),
        };
        let session = match self.query_at(min_slot, request.clone()).await {
            // A lagging replica may not know a new session yet, and the client has no slot to wait for. So
            // only a leader with a quorum may declare a session invalid.
            Err(status) if status.code() == Code::NotFound => self.query_leader(request).await?,
            // A replica that has had no leader lately confirms no session. During an election, such as
            // after a restart, the read waits for the new leader.
            Err(status) if lacks_leader(&status) => {
                match self.cluster.view().lasting_send_problem() {
                    Some(SendProblem::NoQuorum) => return Err(Error::no_quorum()),
                    _ => self.query_leader(request).await?,
                }
            }
            found => Some(found?),
        };
        session.map_or(Ok(None), |session| self.unless_ended(session))
    }

    /// Converts a session to its user. `None` if the session or access token has expired.
    pub(crate) fn unless_ended(&self, session: GetSessionResponse) -> Result<Option<Me>, Error> {
        let terms = session.terms.unwrap_or_default();
        let me = Me {
            scope: TokenScope::from_wire(session.scope()),
            until_ms: session.until_ms,
            second_factor_missing: terms.lacks_second_factor,
            terms,
            ..Me::from_wire(session.user, session.name, session.profile)
        };
        let has_ended = |now_ms| me.ends_in(now_ms).is_some_and(|left| left.is_zero());
        let by_own_clock = has_ended(ops::clock::now_ms());
        let by_cluster = self.clock.differing_ms().map_or(by_own_clock, has_ended);
        match (by_cluster, by_own_clock) {
            (false, false) => Ok(Some(me)),
            (true, true) => Ok(None),
            // A client forgets a session that was rejected, so a wrong clock must not reject it.
            _ => Err(Error::overloaded(
                "the server cannot tell yet whether this session has expired, because its clock has \
                 changed; try again in a few minutes",
                CLOCK_RETRY_MS,
            )),
        }
    }

    /// Whether any replica still tells valid sessions from revoked ones.
    pub(crate) async fn confirms_sessions(&self) -> bool {
        let request = GetSessionRequest {
            token_hash: vec![0; 32],
        };
        let answer = self.query_at(Slot(0), request).await;
        answer.is_err_and(|status| status.code() == Code::NotFound)
    }

    /// The users that this user can see.
    pub async fn people(&self, user: UserId) -> Result<Vec<PersonEntry>, Error> {
        let request = ListPeopleRequest {
            user: user.0,
            ..Default::default()
        };
        let people = self.query(request).await?.people;
        Ok(people.into_iter().map(PersonEntry::from_wire).collect())
    }

    /// A page of a room's events.
    pub async fn history(
        &self,
        user: UserId,
        room: RoomId,
        page: Page,
        limit: u32,
        min_slot: Slot,
    ) -> Result<EventsAnswer, Error> {
        let range = match page {
            Page::Before(seq) => Range::Before(seq.0),
            Page::After(seq) => Range::After(seq.0),
        };
        let request = GetHistoryRequest {
            user: user.0,
            room: room.0,
            range: Some(range),
            limit,
            skip_replies: false,
        };
        Ok(convert::events(self.query_at(min_slot, request).await?))
    }
}
