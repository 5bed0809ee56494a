//! Explains why the leader rejected a request about accounts.

use anyhow::anyhow;
use cluster_client::remote;
use tonic::{Code, Status};

pub(crate) fn explain(status: Status) -> anyhow::Error {
    match status.code() {
        Code::PermissionDenied => anyhow!(
            "the leader rejected the request: {}. Use the operator's certificate",
            remote::describe(status)
        ),
        _ => remote::describe(status),
    }
}
