//! Submits operators' commands. They go through the log like a gateway's commands, with author 0.

use paxos::status::RoleName;
use proto::v1 as pb;
use proto::v1::command::Body;
use proto::v1::not_accepted::Reason;
use proto::v1::submit_response::Kind;
use tokio::time::timeout;

use crate::driver::batcher;
use crate::driver::pending_requests::{Key, ReplyStream, Submission};
use crate::errors::RpcError;
use crate::lifecycle::stage::Member;
use crate::limits::CHANGE_TIMEOUT;
use crate::rpc::admin::changes::not_leader;
use crate::rpc::chat::submit::unmet_condition;

const UNCONFIRMED: &str = "the cluster has not confirmed the change: run the command again";
const UPGRADING: &str = "a voter still runs an earlier release, or has not responded since its upgrade: \
                         upgrade all voters, then run the command again";

/// Submits an import, export or backup command, or a setup link. An operator cannot send users' commands this way.
pub(super) async fn submit_transfer(
    member: &Member,
    command: pb::Command,
) -> Result<pb::Outcome, RpcError> {
    if command.author != 0
        || !matches!(
            command.body,
            Some(
                Body::Import(_)
                    | Body::RecordTransfer(_)
                    | Body::RecordBackup(_)
                    | Body::CreateInvitation(_)
            )
        )
    {
        let why = "the command must be import, record_transfer, record_backup or a setup link, without an author";
        return Err(RpcError::InvalidArgument(why.to_owned()));
    }
    let status = member.driver.status_now().await;
    if status.role != RoleName::Leader {
        return Err(not_leader(member, status.leader));
    }
    submit(member, command).await
}

pub(super) async fn submit(member: &Member, command: pb::Command) -> Result<pb::Outcome, RpcError> {
    let bytes = batcher::encoded_bytes(&command);
    let Some(key) = Key::of(&command).filter(|_| batcher::fits(bytes)) else {
        let why = "cid must have 16 bytes, and the command must fit into a slot";
        return Err(RpcError::InvalidArgument(why.to_owned()));
    };
    match unmet_condition(&command, member) {
        Some(Reason::Upgrading) => return Err(RpcError::PreconditionFailed(UPGRADING.to_owned())),
        Some(_) => {
            return Err(RpcError::Unavailable(
                "the leader cannot accept this command right now",
            ));
        }
        None => {}
    }
    let (stream, mut answers) = ReplyStream::new();
    let submission = Submission {
        key,
        command,
        bytes,
        progress: false,
        stream,
        trace: None,
    };
    let sent = member.driver.submissions.send(vec![submission]).await;
    sent.map_err(|_| RpcError::Stopping)?;
    let answer = timeout(CHANGE_TIMEOUT, answers.recv()).await.ok().flatten();
    match answer.and_then(|mut group| group.pop()?.kind) {
        Some(Kind::Outcome(outcome)) => Ok(outcome),
        _ => Err(RpcError::NotConfirmed(UNCONFIRMED)),
    }
}
