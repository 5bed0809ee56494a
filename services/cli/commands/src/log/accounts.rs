//! How the log shows the commands for accounts, profiles, access tokens and invitations.

use proto::v1::command::Body;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::CreateAccount(c) => ("create_account", json!({"name": c.name})),
        Body::ChangeProfile(c) => (
            "change_profile",
            json!({"name": c.name, "colour": c.colour, "user": c.user}),
        ),
        Body::SetActive(c) => ("set_active", json!({"user": c.user, "active": c.active})),
        Body::SetGuestEnd(c) => (
            "set_guest_end",
            json!({"user": c.user, "until_ms": c.until_ms}),
        ),
        Body::SetRole(c) => (
            "set_role",
            json!({"user": c.user, "role": c.role().as_str_name()}),
        ),
        Body::CreateInvitation(c) => (
            "create_invitation",
            json!({"uses": c.uses, "role": c.role().as_str_name(), "room": c.room}),
        ),
        Body::CreateInvitationWithTerms(c) => {
            let uses = c.invitation.as_ref().map(|invitation| invitation.uses);
            (
                "create_invitation_with_terms",
                json!({"uses": uses, "until_ms": c.until_ms}),
            )
        }
        Body::RevokeInvitation(c) => ("revoke_invitation", json!({"invitation": c.invitation})),
        Body::BlockPerson(c) => (
            "block_person",
            json!({"user": c.user, "blocked": c.blocked}),
        ),
        Body::SetLanguage(c) => ("set_language", json!({"language": c.language})),
        Body::CreateToken(c) => (
            "create_token",
            json!({"name": c.name, "scope": c.scope().as_str_name(), "until_ms": c.until_ms}),
        ),
        Body::ReportTokenUse(c) => ("report_token_use", json!({"tokens": c.token_hashes.len()})),
        Body::SetPicture(c) => ("set_picture", json!({"user": c.user, "file": c.file})),
        _ => return None,
    })
}
