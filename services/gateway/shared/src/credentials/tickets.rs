//! Cookies and links that lead into an account, and so count only if a gateway has handed them out.
//!
//! The key that seals or signs them is in every backup. Their hashes in the state are what its reader
//! cannot add to.

use proto::v1::command::Body;
use proto::v1::get_credentials_request::Of;
use proto::v1::{GetCredentialsRequest, IssueTicket};
use sha2::{Digest as _, Sha256};

use frames::ids::UserId;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

fn hash(ticket: &str) -> Vec<u8> {
    Sha256::digest(format!("chatterbox ticket v1\0{ticket}")).to_vec()
}

/// Only for a caller who has proved something, because it writes to the log.
pub async fn issue_ticket(replicas: &Replicas, user: UserId, ticket: &str) -> Result<(), Error> {
    let body = Body::IssueTicket(IssueTicket { hash: hash(ticket) });
    replicas.submit_once(user, body).await.map(drop)
}

/// The leader answers, because another gateway may just have issued it.
pub async fn has_ticket(replicas: &Replicas, user: UserId, ticket: &str) -> Result<bool, Error> {
    let request = GetCredentialsRequest {
        of: Some(Of::User(user.0)),
    };
    let found = replicas.reads.query_leader(request).await?;
    let account = found.and_then(|found| found.sign_in).unwrap_or_default();
    Ok(account.tickets.contains(&hash(ticket)))
}
