//! An operator's reset of an owner's password. It goes through the log like a command of a gateway.

use bytes::Bytes;
use machine::AccountKey;
use paxos::status::RoleName;
use proto::v1 as pb;
use proto::v1::command::Body;
use proto::v1::submit_response::Kind;
use proto::v1::{RefusalCode, outcome};
use tokio::time::timeout;
use uuid::Uuid;

use crate::driver::batcher;
use crate::driver::pending_requests::{Key, ReplyStream, Submission};
use crate::errors::RpcError;
use crate::lifecycle::stage::Member;
use crate::limits::CHANGE_TIMEOUT;
use crate::rpc::admin::changes::not_leader;

/// The author of an operator's command. No account has this id.
const OPERATOR: u64 = 0;
const UNCONFIRMED: &str =
    "the cluster has not confirmed the new password: run the command again for another one";

pub(super) async fn reset(
    member: &Member,
    request: pb::ResetOwnerPasswordRequest,
) -> Result<pb::ResetOwnerPasswordResponse, RpcError> {
    let pb::ResetOwnerPasswordRequest { name, password } = request;
    let status = member.driver.status_now().await;
    if status.role != RoleName::Leader {
        return Err(not_leader(member, status.leader));
    }
    let key = AccountKey::Name(name.clone());
    let found = member
        .reads
        .read(status.decided.0, move |reader| reader.credentials(&key))
        .await?;
    let Some(account) = found.value else {
        let why = format!("no active account has the name `{name}`");
        return Err(RpcError::InvalidArgument(why));
    };
    let user = account.user.0;
    let body = Body::ResetPassword(pb::ResetPassword { user, password });
    let result = timeout(CHANGE_TIMEOUT, submit(member, body)).await;
    match result.map_err(|_| RpcError::NotConfirmed(UNCONFIRMED))?? {
        outcome::Result::Refusal(refusal) => Err(explain(&refusal, &account.name)),
        _ => Ok(pb::ResetOwnerPasswordResponse { name: account.name }),
    }
}

async fn submit(member: &Member, body: Body) -> Result<outcome::Result, RpcError> {
    let cid = Uuid::now_v7().into_bytes();
    let command = pb::Command {
        cid: Bytes::copy_from_slice(&cid),
        author: OPERATOR,
        body: Some(body),
        ..pb::Command::default()
    };
    let bytes = batcher::encoded_bytes(&command);
    if !batcher::fits(bytes) {
        let why = "password must be the PHC string of a hash".to_owned();
        return Err(RpcError::InvalidArgument(why));
    }
    let (stream, mut answers) = ReplyStream::new();
    let submission = Submission {
        key: Key {
            author: OPERATOR,
            cid,
        },
        command,
        bytes,
        progress: false,
        stream,
        trace: None,
    };
    let sent = member.driver.submissions.send(vec![submission]).await;
    sent.map_err(|_| RpcError::Stopping)?;
    let answer = answers.recv().await.and_then(|mut group| group.pop());
    let result = match answer.and_then(|answer| answer.kind) {
        Some(Kind::Outcome(outcome)) => outcome.result,
        _ => None,
    };
    result.ok_or(RpcError::NotConfirmed(UNCONFIRMED))
}

fn explain(refusal: &pb::Refusal, name: &str) -> RpcError {
    RpcError::PreconditionFailed(match refusal.code() {
        // Before batch version 12, every replica refuses the author 0 as one without an account.
        RefusalCode::Unauthenticated => {
            "a voter still runs an earlier release, or has not responded since its upgrade: upgrade \
             all voters, then run the command again"
                .to_owned()
        }
        RefusalCode::Forbidden => {
            format!("{name} is not an owner: an owner resets this password on the page")
        }
        _ => refusal.message.clone(),
    })
}
