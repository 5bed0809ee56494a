//! Adds the client's IP address to the commands that the audit log records.
//!
//! Each HTTP request and each socket runs in one task, so the address is task-local and the functions in
//! between need not pass it on.

use proto::v1::command::Body;

use crate::proxies::ClientAddress;

tokio::task_local! {
    static CLIENT: ClientAddress;
}

/// Runs a request or a socket's session, so that its commands carry this client's address.
pub async fn for_client<F: Future>(client: ClientAddress, work: F) -> F::Output {
    CLIENT.scope(client, work).await
}

/// The address to put into a command. Empty if it is unknown, or if the audit log ignores the command.
pub(super) fn address_for(body: &Body) -> String {
    if !is_recorded(body) {
        return String::new();
    }
    let client = CLIENT.try_with(|client| *client).ok();
    // A proxy's own address would implicate everyone behind it.
    let client = client.filter(|client| !client.shared);
    client.map_or(String::new(), |client| {
        client.address.to_canonical().to_string()
    })
}

/// Whether the audit log records the command, that is, whether the state machine calls
/// `Context::record` for it.
const fn is_recorded(body: &Body) -> bool {
    matches!(
        body,
        Body::CreateAccount(_)
            | Body::CreateSession(_)
            | Body::RevokeSession(_)
            | Body::SetPassword(_)
            | Body::ResetPassword(_)
            | Body::SetRole(_)
            | Body::SetActive(_)
            | Body::SetSignUpMode(_)
            | Body::CreateInvitation(_)
            | Body::RevokeInvitation(_)
            | Body::CreateInvitationWithTerms(_)
            | Body::CreateGroup(_)
            | Body::ChangeGroup(_)
            | Body::DeleteGroup(_)
            | Body::ChangeTeam(_)
            | Body::CreateHook(_)
            | Body::CreateOutgoingHook(_)
            | Body::DeleteHook(_)
            | Body::CreateBot(_)
            | Body::ConfigureBot(_)
            | Body::SetBotPermissions(_)
            | Body::SetBotUrls(_)
            | Body::AuthorizeBot(_)
            | Body::InstallBot(_)
            | Body::CreateToken(_)
            | Body::SetPicture(_)
            | Body::SetTeamLogo(_)
            | Body::DeleteEmoji(_)
            | Body::EnableLinkPreviews(_)
            | Body::ArchiveRoom(_)
            | Body::ChangeRoomControls(_)
            | Body::ConvertToPrivate(_)
            | Body::DeleteRoom(_)
            | Body::RemoveMember(_)
            | Body::AddMember(_)
            | Body::AddMembers(_)
            | Body::SetManager(_)
            | Body::RenameRoom(_)
            | Body::SetGuestEnd(_)
            | Body::ChangeProfile(_)
            | Body::TakeAwayMessage(_)
            | Body::ClosePoll(_)
            | Body::SetMailAddress(_)
            | Body::StartSession(_)
            | Body::RecordFailedSignIn(_)
            | Body::ChangeOwnSignIn(_)
            | Body::RestoreAccess(_)
            | Body::RequestPasswordLink(_)
            | Body::UsePasswordLink(_)
            | Body::ChangeSignIn(_)
            | Body::ApplyIdentity(_)
            | Body::RecordTransfer(_)
            | Body::SetRetention(_)
            | Body::EraseAccount(_)
    )
}

#[cfg(test)]
mod tests {
    use proto::v1::{ArchiveRoom, PostMessage};

    use super::*;

    fn archive() -> Body {
        Body::ArchiveRoom(ArchiveRoom::default())
    }

    #[tokio::test]
    async fn names_the_client_of_recorded_commands_only() {
        let address = "::ffff:192.0.2.7".parse().unwrap();
        let client = ClientAddress::single(address);
        let post = Body::PostMessage(PostMessage::default());
        let found = for_client(client, async {
            (address_for(&archive()), address_for(&post))
        });
        assert_eq!(found.await, ("192.0.2.7".to_owned(), String::new()));
    }

    #[tokio::test]
    async fn names_no_proxy_and_no_client_for_work_of_the_gateway() {
        let address = "10.0.0.1".parse().unwrap();
        let proxy = ClientAddress {
            address,
            shared: true,
        };
        assert_eq!(
            for_client(proxy, async { address_for(&archive()) }).await,
            ""
        );
        assert_eq!(address_for(&archive()), "");
    }
}
