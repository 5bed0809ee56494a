//! Finds out whether a team has its first owner, without changing anything.

use proto::v1::admin_client::AdminClient;
use proto::v1::{ListUsersRequest, Role};
use tonic::transport::Channel;

use crate::remote;

/// What commands print for a team without one.
pub const MISSING: &str =
    "This server has no owner yet. To get the link that creates one, run `chatterbox setup-link`.";

pub async fn exists(mut leader: AdminClient<Channel>) -> anyhow::Result<bool> {
    // The owner is the first account, unless an import came before it.
    let mut after = 0;
    loop {
        let page = leader.list_users(ListUsersRequest { after }).await;
        let people = page.map_err(remote::describe)?.into_inner().people;
        if people.iter().any(|one| one.role == i32::from(Role::Owner)) {
            return Ok(true);
        }
        match people.last() {
            Some(last) => after = last.user,
            None => return Ok(false),
        }
    }
}
