//! Ties each request of `Chat.Query` to its response, so that callers need not match on kinds.

use prost::Message;

use crate::v1::{self, query_request, query_response};

/// The request of one kind of query.
pub trait Query: Message + Clone + Default + 'static {
    /// What a replica responds.
    type Response: Message + Default + 'static;

    /// This request as the kind of a `QueryRequest`.
    fn into_kind(self) -> query_request::Kind;

    /// `None`: the response belongs to another kind of query.
    fn response(kind: query_response::Kind) -> Option<Self::Response>;

    /// This request as a `QueryRequest` without conditions.
    fn into_query(self) -> v1::QueryRequest {
        v1::QueryRequest {
            kind: Some(self.into_kind()),
            ..v1::QueryRequest::default()
        }
    }
}

macro_rules! queries {
    ($($kind:ident($request:ident) -> $response:ident;)*) => {$(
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
        }
    )*};
}

queries! {
    GetJobs(GetJobsRequest) -> GetJobsResponse;
    ListOwners(ListOwnersRequest) -> ListOwnersResponse;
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
    FindRoomNames(FindRoomNamesRequest) -> FindRoomNamesResponse;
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
    GetSession(GetSessionRequest) -> GetSessionResponse;
    GetUserState(GetUserStateRequest) -> GetUserStateResponse;
    ListRooms(ListRoomsRequest) -> ListRoomsResponse;
    ListMembers(ListMembersRequest) -> ListMembersResponse;
    GetHistory(GetHistoryRequest) -> GetHistoryResponse;
    ListMessages(ListMessagesRequest) -> ListMessagesResponse;
    Search(SearchRequest) -> SearchResponse;
    ListMentions(ListMentionsRequest) -> ListMentionsResponse;
    ListThreads(ListThreadsRequest) -> ListThreadsResponse;
    GetCredentials(GetCredentialsRequest) -> GetCredentialsResponse;
    ListSessions(ListSessionsRequest) -> ListSessionsResponse;
    ListPeople(ListPeopleRequest) -> ListPeopleResponse;
    GetSettings(GetSettingsRequest) -> GetSettingsResponse;
    ListInvitations(ListInvitationsRequest) -> ListInvitationsResponse;
    GetFile(GetFileRequest) -> GetFileResponse;
    ListNotifications(ListNotificationsRequest) -> ListNotificationsResponse;
    GetHook(GetHookRequest) -> Hook;
    ListHooks(ListHooksRequest) -> ListHooksResponse;
    ListOutgoingHooks(ListOutgoingHooksRequest) -> ListOutgoingHooksResponse;
    ListAudit(ListAuditRequest) -> ListAuditResponse;
    GetStorage(GetStorageRequest) -> GetStorageResponse;
    ListReminders(ListRemindersRequest) -> ListRemindersResponse;
    ListMailAddresses(ListMailAddressesRequest) -> ListMailAddressesResponse;
    GetNotificationPreferences(GetNotificationPreferencesRequest) -> GetNotificationPreferencesResponse;
}
