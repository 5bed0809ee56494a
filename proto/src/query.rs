//! Ties each request of `Chat.Query` to its response, so that callers need not match on kinds.

use bytes::{Buf, BufMut};
use prost::{DecodeError, EncodeError, Message};

use crate::v1::{self, query_request, query_response};

/// The request of one kind of query.
pub trait Query: Message + Clone + Default + 'static {
    /// What a replica responds.
    type Response: Message + Default + 'static;

    /// The path of the gRPC method at which replicas of a release answer this request.
    const RELEASED_METHOD: Option<&'static str> = None;

    /// This request as the kind of a `QueryRequest`.
    fn into_kind(self) -> query_request::Kind;

    /// `None`: the response belongs to another kind of query.
    fn response(kind: query_response::Kind) -> Option<Self::Response>;

    /// Copies the conditions of a `QueryRequest` into the fields from which the released method
    /// takes them.
    fn copy_conditions(&mut self, _from: &v1::QueryRequest) {}

    /// The `QueryRequest` that a call of the released method stands for.
    fn into_query(self) -> v1::QueryRequest {
        v1::QueryRequest {
            kind: Some(self.into_kind()),
            ..v1::QueryRequest::default()
        }
    }
}

macro_rules! queries {
    ($($kind:ident($request:ident) -> $response:ident
        $(, released with [$($condition:ident),*])?;)*) => {$(
        impl Query for v1::$request {
            type Response = v1::$response;

            fn into_kind(self) -> query_request::Kind {
                query_request::Kind::$kind(self)
            }

            fn response(kind: query_response::Kind) -> Option<Self::Response> {
                match kind {
                    query_response::Kind::$kind(response) => Some(response),
                    _ => None,
                }
            }

            $(
                const RELEASED_METHOD: Option<&'static str> =
                    Some(concat!("/chatterbox.v1.Chat/", stringify!($kind)));

                fn copy_conditions(&mut self, _from: &v1::QueryRequest) {
                    $(self.$condition = _from.$condition;)*
                }

                #[allow(clippy::needless_update, reason = "some requests have all conditions")]
                fn into_query(self) -> v1::QueryRequest {
                    v1::QueryRequest {
                        $($condition: self.$condition,)*
                        kind: Some(self.into_kind()),
                        ..v1::QueryRequest::default()
                    }
                }
            )?
        }
    )*

    /// The methods of [`Query`] without its type parameter, so that a caller is compiled only once.
    impl query_request::Kind {
        /// See [`Query::RELEASED_METHOD`].
        pub fn released_method(&self) -> Option<&'static str> {
            match self {
                $(Self::$kind(_) => v1::$request::RELEASED_METHOD,)*
            }
        }

        /// See [`Query::copy_conditions`].
        pub fn copy_conditions(&mut self, from: &v1::QueryRequest) {
            match self {
                $(Self::$kind(request) => request.copy_conditions(from),)*
            }
        }

        /// Encodes the request of the released method.
        pub fn encode_request(&self, buffer: &mut impl BufMut) -> Result<(), EncodeError> {
            match self {
                $(Self::$kind(request) => request.encode(buffer),)*
            }
        }

        /// Decodes the response of the released method.
        pub fn decode_response(&self, buffer: impl Buf) -> Result<query_response::Kind, DecodeError> {
            Ok(match self {
                $(Self::$kind(_) => query_response::Kind::$kind(Message::decode(buffer)?),)*
            })
        }
    }};
}

queries! {
    GetJobs(GetJobsRequest) -> GetJobsResponse;
    ListGroups(ListGroupsRequest) -> ListGroupsResponse;
    GetTeam(GetTeamRequest) -> GetTeamResponse;
    GetTeamChanges(GetTeamChangesRequest) -> TeamChanges;
    CheckInvitation(CheckInvitationRequest) -> CheckInvitationResponse;
    GetPeople(GetPeopleRequest) -> ListPeopleResponse;
    GetLater(GetLaterRequest) -> GetLaterResponse;
    ListDueMessages(ListDueMessagesRequest) -> ListDueMessagesResponse;
    GetOverview(GetOverviewRequest) -> GetOverviewResponse;
    GetPeopleTable(GetPeopleTableRequest) -> GetPeopleTableResponse;
    GetRoomTable(GetRoomTableRequest) -> GetRoomTableResponse;
    ListEmoji(ListEmojiRequest) -> ListEmojiResponse;
    GetPoll(GetPollRequest) -> GetPollResponse;
    GetHuddle(GetHuddleRequest) -> GetHuddleResponse;
    ListHuddles(ListHuddlesRequest) -> ListHuddlesResponse;
    FindFirstMessage(FindFirstMessageRequest) -> FindFirstMessageResponse;
    ListLinkPreviews(ListLinkPreviewsRequest) -> ListLinkPreviewsResponse;
    ListLinkPreviewJobs(ListLinkPreviewJobsRequest) -> ListLinkPreviewJobsResponse;
    CheckPasswordLink(CheckPasswordLinkRequest) -> CheckPasswordLinkResponse;
    ListIdentities(ListIdentitiesRequest) -> ListIdentitiesResponse;
    Transfer(TransferRequest) -> TransferResponse;
    GetRetention(GetRetentionRequest) -> GetRetentionResponse;
    ListSignIns(ListSignInsRequest) -> ListSignInsResponse;
    ListNews(ListNewsRequest) -> ListNewsResponse;
    ReadMessages(ReadMessagesRequest) -> ReadMessagesResponse;
    ListBots(ListBotsRequest) -> ListBotsResponse;
    GetViews(GetViewsRequest) -> GetViewsResponse;
    FindPerson(FindPersonRequest) -> ListPeopleResponse;
    GetEmailAddresses(GetEmailAddressesRequest) -> GetEmailAddressesResponse;
    FindMentions(FindMentionsRequest) -> FindMentionsResponse;
    ListSharedFiles(ListSharedFilesRequest) -> ListSharedFilesResponse;
    GetSession(GetSessionRequest) -> GetSessionResponse, released with [min_slot, linearizable];
    GetUserState(GetUserStateRequest) -> GetUserStateResponse, released with [min_slot];
    ListRooms(ListRoomsRequest) -> ListRoomsResponse, released with [min_slot];
    ListMembers(ListMembersRequest) -> ListMembersResponse, released with [min_slot];
    GetHistory(GetHistoryRequest) -> GetHistoryResponse, released with [min_slot, linearizable];
    ListMessages(ListMessagesRequest) -> ListMessagesResponse, released with [min_slot];
    Search(SearchRequest) -> SearchResponse, released with [min_slot];
    ListMentions(ListMentionsRequest) -> ListMentionsResponse, released with [min_slot];
    ListThreads(ListThreadsRequest) -> ListThreadsResponse, released with [min_slot];
    GetCredentials(GetCredentialsRequest) -> GetCredentialsResponse, released with [];
    ListSessions(ListSessionsRequest) -> ListSessionsResponse, released with [min_slot];
    ListPeople(ListPeopleRequest) -> ListPeopleResponse, released with [min_slot];
    GetSettings(GetSettingsRequest) -> GetSettingsResponse, released with [min_slot];
    ListInvitations(ListInvitationsRequest) -> ListInvitationsResponse, released with [min_slot];
    GetFile(GetFileRequest) -> GetFileResponse, released with [min_slot, linearizable];
    ListNotifications(ListNotificationsRequest) -> ListNotificationsResponse, released with [min_slot];
    GetHook(GetHookRequest) -> Hook, released with [min_slot];
    ListHooks(ListHooksRequest) -> ListHooksResponse, released with [min_slot];
    ListOutgoingHooks(ListOutgoingHooksRequest) -> ListOutgoingHooksResponse, released with [min_slot];
    ListAudit(ListAuditRequest) -> ListAuditResponse, released with [min_slot];
    GetStorage(GetStorageRequest) -> GetStorageResponse, released with [min_slot];
    ListReminders(ListRemindersRequest) -> ListRemindersResponse, released with [min_slot];
    ListMailAddresses(ListMailAddressesRequest) -> ListMailAddressesResponse, released with [min_slot];
    GetNotificationPreferences(GetNotificationPreferencesRequest) -> GetNotificationPreferencesResponse, released with [min_slot];
}
