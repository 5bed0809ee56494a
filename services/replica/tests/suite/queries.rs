//! The method `Query`: its status codes and conditions.

use proto::v1::get_credentials_request::Of;
use proto::v1::list_messages_request::Which;
use proto::v1::*;
use tonic::{Code, Status};

use crate::support::{Cluster, conditions, leave, person, post, query, token_hash};

const FAR_SLOT: u64 = 1_000_000;

fn code<T>(response: &Result<T, Status>) -> Code {
    response.as_ref().map_or_else(Status::code, |_| Code::Ok)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[rustfmt::skip]
async fn answers_each_query_with_its_status_code() {
    let cluster = Cluster::running(1).await;
    let owner = person(&cluster, "alice").await;
    let member = person(&cluster, "bob").await;
    cluster.commit(post(member, "hello @alice")).await;
    cluster.commit(leave(member)).await;
    let chat = cluster.chat(0).await;

    macro_rules! check {
        ($code:ident, $request:ident { $($field:ident: $value:expr),* }) => {{
            #[allow(clippy::needless_update, reason = "some requests have no other fields")]
            let request = $request { $($field: $value,)* ..$request::default() };
            let response = query(&chat, conditions(0, false), request).await;
            let name = stringify!($request { $($field: $value),* });
            assert_eq!(code(&response), Code::$code, "{name}: {response:?}");
        }};
    }

    check!(Ok, GetSessionRequest { token_hash: token_hash("bob") });
    check!(NotFound, GetSessionRequest { token_hash: token_hash("eve") });
    check!(Ok, GetUserStateRequest { user: owner });
    check!(NotFound, GetUserStateRequest { user: 77 });
    check!(Ok, GetCredentialsRequest { of: Some(Of::User(owner)) });
    check!(InvalidArgument, GetCredentialsRequest { of: None });
    check!(Ok, ListSessionsRequest { user: owner });
    check!(Ok, ListPeopleRequest { user: owner });
    check!(Ok, GetSettingsRequest {});
    check!(Ok, ListInvitationsRequest { user: owner });
    check!(PermissionDenied, ListInvitationsRequest { user: member });
    check!(Ok, ListAuditRequest { user: owner, limit: 10 });
    check!(PermissionDenied, ListAuditRequest { user: member, limit: 10 });
    check!(Ok, ListRoomsRequest { user: owner });
    check!(Ok, ListMembersRequest { user: owner, room: 1 });
    check!(PermissionDenied, ListMembersRequest { user: member, room: 1 });
    check!(Ok, GetHistoryRequest { user: owner, room: 1, limit: 200 });
    check!(Ok, GetHistoryRequest { user: 0, room: 1, limit: 500 });
    check!(InvalidArgument, GetHistoryRequest { user: 0, room: 1, limit: 501 });
    check!(NotFound, GetHistoryRequest { user: owner, room: 77, limit: 1 });
    let (pinned, replies) = (Some(Which::Pinned(true)), Some(Which::RepliesTo(77)));
    check!(Ok, ListMessagesRequest { room: 1, limit: 1, which: pinned });
    check!(NotFound, ListMessagesRequest { room: 1, limit: 1, which: replies });
    check!(InvalidArgument, ListMessagesRequest { room: 1, limit: 1 });
    check!(Ok, SearchRequest { user: owner, words: vec!["hello".into()], limit: 50 });
    check!(InvalidArgument, SearchRequest { user: owner, limit: 51 });
    check!(Ok, ListMentionsRequest { user: owner, limit: 50 });
    check!(InvalidArgument, ListMentionsRequest { user: owner, limit: 0 });
    check!(Ok, ListThreadsRequest { user: owner, limit: 50 });
    check!(InvalidArgument, ListThreadsRequest { user: owner, limit: 51 });
    check!(NotFound, GetFileRequest { user: owner, file: 1 });
    check!(Ok, GetStorageRequest { user: owner });
    check!(PermissionDenied, GetStorageRequest { user: member });
    check!(NotFound, GetHookRequest { secret_hash: token_hash("eve") });
    check!(Ok, ListHooksRequest { user: owner });
    check!(PermissionDenied, ListHooksRequest { user: member });
    check!(Ok, ListOutgoingHooksRequest { user: 0 });
    check!(PermissionDenied, ListOutgoingHooksRequest { user: member });
    check!(Ok, GetNotificationPreferencesRequest { user: owner });
    check!(NotFound, ListNotificationsRequest {});
    check!(Ok, ListMailAddressesRequest {});
    check!(Ok, ListRemindersRequest { user: owner });
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn meets_the_conditions_of_a_query() {
    let cluster = Cluster::running(3).await;
    let owner = person(&cluster, "alice").await;
    let member = person(&cluster, "bob").await;
    let slot = cluster.commit(post(owner, "hello")).await.slot;
    let leader = cluster.leader().await;
    let mut follower = cluster.chat((leader + 1) % 3).await;
    let leader = cluster.chat(leader).await;

    let history = GetHistoryRequest {
        room: 1,
        limit: 1,
        ..GetHistoryRequest::default()
    };
    let page = query(&follower, conditions(slot, false), history).await;
    assert!(page.expect("a page").applied >= slot);
    let behind = query(&follower, conditions(FAR_SLOT, false), history).await;
    let behind = behind.expect_err("not applied yet");
    assert_eq!(behind.code(), Code::Unavailable);
    assert!(behind.message().contains("behind"), "{behind}");

    // Every kind of query can be linearizable.
    for (chat, user, expected) in [
        (&follower, owner, Code::FailedPrecondition),
        (&leader, owner, Code::Ok),
        (&leader, 0, Code::Ok),
        (&leader, member, Code::PermissionDenied),
    ] {
        let jobs = query(chat, conditions(0, true), GetJobsRequest { user }).await;
        assert_eq!(code(&jobs), expected, "user {user}");
    }
    let credentials = GetCredentialsRequest {
        of: Some(Of::User(owner)),
    };
    let unconfirmed = query(&follower, conditions(0, false), credentials).await;
    assert_eq!(code(&unconfirmed), Code::FailedPrecondition);

    let unknown = follower.query(conditions(0, false)).await;
    assert_eq!(code(&unknown), Code::Unimplemented);
}
