//! Serves `Submit`: one gateway's stream of commands, and the responses to them.

use std::collections::VecDeque;
use std::pin::pin;
use std::sync::Arc;

use futures_util::stream::{self, Stream, StreamExt as _};
use machine::{UserId, batch_version_needed, understands};
use proto::v1 as pb;
use proto::v1::command::Body;
use proto::v1::not_accepted::Reason;
use proto::v1::submit_response::Kind;
use tokio::sync::{Semaphore, mpsc};
use tonic::{Status, Streaming};

use crate::driver::pending_requests::{Key, ReplyStream, Submission, not_accepted};
use crate::driver::{batcher, traces};
use crate::errors::{RpcError, status_text};
use crate::lifecycle::stage::{Member, Shared};
use crate::limits::{STREAM_OUTSTANDING_MAX, SUBMISSIONS_GROUP_MAX};

/// Starts to read the stream, and returns the stream of responses.
pub(super) fn start(
    requests: Streaming<pb::SubmitRequest>,
    shared: Arc<Shared>,
    member: Arc<Member>,
) -> impl Stream<Item = Result<pb::SubmitResponse, Status>> + Send {
    let (replies, answers) = ReplyStream::new();
    let capacity = Arc::new(Semaphore::new(STREAM_OUTSTANDING_MAX));
    let (failed, failure) = mpsc::channel(1);
    tokio::spawn(read(
        requests,
        shared,
        member,
        replies,
        Arc::clone(&capacity),
        failed,
    ));
    answer(answers, failure, capacity)
}

/// The stream of responses. Each final response frees capacity for another command. The stream ends
/// when the gateway has closed its side and all commands have a result, or with the error of
/// `read`.
fn answer(
    answers: mpsc::Receiver<Vec<pb::SubmitResponse>>,
    failure: mpsc::Receiver<Status>,
    capacity: Arc<Semaphore>,
) -> impl Stream<Item = Result<pb::SubmitResponse, Status>> + Send {
    struct State {
        answers: mpsc::Receiver<Vec<pb::SubmitResponse>>,
        failure: mpsc::Receiver<Status>,
        capacity: Arc<Semaphore>,
        ready: VecDeque<pb::SubmitResponse>,
    }
    let state = State {
        answers,
        failure,
        capacity,
        ready: VecDeque::new(),
    };
    stream::unfold(state, |mut state| async move {
        loop {
            if let Some(answer) = state.ready.pop_front() {
                return Some((Ok(answer), state));
            }
            let Some(group) = state.answers.recv().await else {
                let failure = state.failure.try_recv().ok()?;
                return Some((Err(failure), state));
            };
            let is_final =
                |answer: &&pb::SubmitResponse| !matches!(answer.kind, Some(Kind::Progress(_)));
            state
                .capacity
                .add_permits(group.iter().filter(is_final).count());
            state.ready.extend(group);
        }
    })
}

/// Reads commands in groups, as long as there is capacity for their responses.
async fn read(
    requests: Streaming<pb::SubmitRequest>,
    shared: Arc<Shared>,
    member: Arc<Member>,
    replies: Arc<ReplyStream>,
    capacity: Arc<Semaphore>,
    failed: mpsc::Sender<Status>,
) {
    let mut groups = requests.ready_chunks(SUBMISSIONS_GROUP_MAX);
    let mut stopped = pin!(member.stop.cancelled());
    loop {
        // Reserve capacity for a whole group first, because every command that is read needs a
        // response.
        let Ok(permits) = capacity.acquire_many(SUBMISSIONS_GROUP_MAX as u32).await else {
            return;
        };
        let group = tokio::select! {
            group = groups.next() => group,
            // The replica is stopping. The gateways have been notified, so read no more commands.
            () = &mut stopped => return,
        };
        let Some(group) = group else { return };
        permits.forget();
        let unused = SUBMISSIONS_GROUP_MAX - group.len();
        capacity.add_permits(unused);
        let mut submissions = Vec::with_capacity(group.len());
        for request in group {
            match request
                .map_err(Stop::Broken)
                .and_then(|request| check(request, &shared, &member, &replies))
            {
                Ok(submission) => submissions.extend(submission),
                Err(stop) => {
                    stop.report(&failed);
                    return;
                }
            }
        }
        if !submissions.is_empty() && member.driver.submissions.send(submissions).await.is_err() {
            return;
        }
    }
}

/// Why a stream is not read any further.
enum Stop {
    Broken(Status),
    Rejected(RpcError),
}

impl Stop {
    fn report(self, failed: &mpsc::Sender<Status>) {
        match self {
            Self::Broken(status) => tracing::debug!(
                error = status_text(&status),
                "a stream from a gateway broke"
            ),
            // This cannot fail: the channel has capacity for one error, and this is the only one.
            Self::Rejected(error) => drop(failed.try_send(error.into())),
        }
    }
}

/// Checks a command. Returns `None` if it was rejected and the response has already been queued.
fn check(
    request: pb::SubmitRequest,
    shared: &Shared,
    member: &Member,
    replies: &Arc<ReplyStream>,
) -> Result<Option<Submission>, Stop> {
    let own = member.cluster.shard;
    if request.shard != own {
        return Err(Stop::Rejected(RpcError::UnknownShard {
            found: request.shard,
            own,
        }));
    }
    if let Some(why) = shared.wrong_cluster() {
        return Err(Stop::Rejected(RpcError::WrongCluster(why)));
    }
    let Some(command) = request.command else {
        return Err(Stop::Rejected(RpcError::InvalidArgument(
            "command is missing".to_owned(),
        )));
    };
    let Some(key) = Key::of(&command) else {
        return Err(Stop::Rejected(RpcError::InvalidArgument(
            "cid must have 16 bytes".to_owned(),
        )));
    };
    if !understands(&command) {
        // In the log, this command would stop every replica that does not know it.
        let why = "unknown kind of command".to_owned();
        return Err(Stop::Rejected(RpcError::InvalidArgument(why)));
    }
    if key.author == UserId::REPLICAS.0 || matches!(command.body, Some(Body::PostNotice(_))) {
        let why = "only the leader may post cluster events".to_owned();
        return Err(Stop::Rejected(RpcError::InvalidArgument(why)));
    }
    if let Some(reason) = unmet_condition(&command, member) {
        replies.send(vec![not_accepted(&key, reason, None)]);
        return Ok(None);
    }
    let bytes = batcher::encoded_bytes(&command);
    if !batcher::fits(bytes) {
        replies.send(vec![not_accepted(&key, Reason::TooLarge, None)]);
        return Ok(None);
    }
    Ok(Some(Submission {
        key,
        command,
        bytes,
        progress: request.progress,
        stream: Arc::clone(replies),
        trace: traces::begin_proposal(&request.traceparent, member.cluster.node),
    }))
}

/// Whether all voters support the command. A voter that does not would stop when it applies the command.
fn is_understood(command: &pb::Command, member: &Member) -> bool {
    let needed = batch_version_needed(command);
    // `has_rules` changes only when a batch is applied. In an idle cluster, this command may be the
    // first since the last voter was upgraded, so also check the voters' reported versions.
    needed <= machine::limits::BATCH_VERSION_PREVIOUS
        || member.signals.has_rules(needed)
        || member.signals.all_understand_newest()
}

/// Why a command cannot be accepted yet: a voter may run a version that does not support it, a similar
/// command has caused a panic, or a file's chunks are not on a majority of the voters.
pub(in crate::rpc) fn unmet_condition(command: &pb::Command, member: &Member) -> Option<Reason> {
    if member.findings.holds_back(command) {
        return Some(Reason::Overloaded);
    }
    if !is_understood(command, member) {
        return Some(Reason::Upgrading);
    }
    let (Some(Body::AppendFile(append))
    | Some(Body::Import(pb::Import {
        step: Some(pb::import::Step::AppendFile(append)),
        ..
    }))) = &command.body
    else {
        return None;
    };
    let voters = member.driver.status().configuration.voters;
    let is_safe = |chunk: &pb::FileChunk| {
        let holders = voters.iter().filter(|node| chunk.holders.contains(&node.0));
        holders.count() * 2 > voters.len()
    };
    (!append.chunks.iter().all(is_safe)).then_some(Reason::NoQuorum)
}
