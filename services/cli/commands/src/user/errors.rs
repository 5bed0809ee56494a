//! Explains why the leader rejected a request about accounts.

use anyhow::anyhow;
use cluster_client::remote;
use tonic::{Code, Status};

pub(crate) fn explain(status: Status) -> anyhow::Error {
    match status.code() {
        // A release without the method also lets no role call it.
        Code::Unimplemented | Code::PermissionDenied => anyhow!(
            "the leader rejected the request: {}. Use the operator's certificate. If any voters \
             run an earlier release, upgrade them first",
            remote::describe(status)
        ),
        _ => remote::describe(status),
    }
}
