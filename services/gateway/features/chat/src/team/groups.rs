//! The routes for groups to mention.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{self, DeleteGroup, ListGroupsRequest, command, outcome};

use crate::Chat;
use frames::ids::UserId;
use frames::{ChangeGroup, CreateGroup, GroupAnswer, GroupEntry, GroupsAnswer};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{
    Admin, Caller, Freshness, JsonBody, Params, READ, TrustedOrigin, path_id,
};
use gateway_shared::api::routes::{Created, Routes, api_routes};

pub(super) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        get "/api/v1/groups" => list, "getGroups", "List the groups you can mention";
        post "/api/v1/groups" => create, "createGroup", "Create a group",
            |op| op.fails(&[NameTaken, NotFound]);
        patch "/api/v1/groups/{id}" => change,
            "changeGroup", "Change a group's name, description or members",
            |op| op.fails(&[NameTaken]);
        delete "/api/v1/groups/{id}" => delete, "deleteGroup", "Delete a group";
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(query): Params<Freshness>,
) -> Result<Json<GroupsAnswer>, Error> {
    let request = ListGroupsRequest {
        user: caller.user.id.0,
    };
    let found = replicas.reads.query_at(query.min_slot, request).await?;
    let groups = found.groups.into_iter().map(GroupEntry::from).collect();
    Ok(Json(GroupsAnswer { groups }))
}

async fn create(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<CreateGroup>,
) -> Result<Created<GroupAnswer>, Error> {
    let body = command::Body::CreateGroup(v1::CreateGroup {
        name: without_sign(&request.name),
        description: request.description,
        members: numbers(&request.members),
    });
    match replicas.submit(admin.user.id, request.cid, body).await? {
        outcome::Result::GroupCreated(created) => Ok(Created(GroupAnswer { id: created.group })),
        _ => Err(Error::reused_cid()),
    }
}

async fn change(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ChangeGroup>,
) -> Result<NoContent, Error> {
    let body = command::Body::ChangeGroup(v1::ChangeGroup {
        group: path_id(&id, "group")?,
        name: request.name.as_deref().map(without_sign),
        description: request.description,
        add: numbers(&request.add),
        remove: numbers(&request.remove),
        by_token: admin.user.scope.is_some(),
    });
    replicas.submit(admin.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn delete(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let group = path_id(&id, "group")?;
    let body = command::Body::DeleteGroup(DeleteGroup { group });
    replicas.submit_once(admin.user.id, body).await?;
    Ok(NoContent)
}

/// Admins type `@design`, and a group with the sign in its name could not be mentioned.
fn without_sign(name: &str) -> String {
    name.trim().trim_start_matches('@').to_owned()
}

fn numbers(users: &[UserId]) -> Vec<u64> {
    users.iter().map(|user| user.0).collect()
}
