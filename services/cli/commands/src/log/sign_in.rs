//! How the log shows the commands for sign-in and sessions: without passwords, keys and other secrets.

use proto::v1::command::Body;
use proto::v1::proof::{First, Second};
use proto::v1::{
    ChangeOwnSignIn, ChangeSignIn, Proof, RestoreAccess, change_own_sign_in, change_sign_in,
    restore_access,
};
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::RevokeSession(_) => ("revoke_session", json!({})),
        Body::CreateSession(c) => ("create_session", json!({"device": c.device})),
        Body::SetPassword(_) => ("set_password", json!({})),
        Body::ResetPassword(c) => ("reset_password", json!({"user": c.user})),
        Body::StartSession(c) => (
            "start_session",
            json!({"device": c.device, "proof": proof(c.proof.as_ref())}),
        ),
        Body::ConfirmSession(c) => ("confirm_session", json!({"proof": proof(c.proof.as_ref())})),
        // The reason may quote a provider.
        Body::RecordFailedSignIn(c) => (
            "record_failed_sign_in",
            json!({"user": c.user, "method": c.method().as_str_name(), "provider": c.provider}),
        ),
        Body::ChangeOwnSignIn(c) => ("change_own_sign_in", own_change(c)),
        Body::RestoreAccess(c) => ("restore_access", restored_access(c)),
        Body::RequestPasswordLink(c) => ("request_password_link", json!({"user": c.user})),
        Body::UsePasswordLink(_) => ("use_password_link", json!({})),
        Body::ChangeSignIn(c) => ("change_sign_in", team_change(c)),
        // A subject is often an address.
        Body::ApplyIdentity(c) => (
            "apply_identity",
            json!({"occasion": c.occasion().as_str_name(), "provider": c.provider, "name": c.name}),
        ),
        Body::FinishComparison(c) => ("finish_comparison", json!({"provider": c.provider})),
        Body::ReportIdentity(c) => ("report_identity", json!({"provider": c.provider})),
        Body::IssueTicket(_) => ("issue_ticket", json!({})),
        Body::EndExpiredSessions(_) => ("end_expired_sessions", json!({})),
        _ => return None,
    })
}

fn proof(proof: Option<&Proof>) -> Vec<&'static str> {
    let first = proof.and_then(|one| one.first).map(|first| match first {
        First::PasswordSlot(_) => "password",
        First::Provider(_) => "provider",
    });
    let second = proof.and_then(|one| one.second.as_ref());
    let second = second.map(|second| match second {
        Second::TotpStep(_) => "totp",
        Second::RecoveryHash(_) => "recovery_code",
        Second::Passkey(_) => "passkey",
    });
    first.into_iter().chain(second).collect()
}

fn own_change(command: &ChangeOwnSignIn) -> Value {
    use change_own_sign_in::Change;
    let change = command.change.as_ref().map(|change| match change {
        Change::AddTotp(_) => "add_totp",
        Change::RemoveTotp(_) => "remove_totp",
        Change::AddPasskey(_) => "add_passkey",
        Change::RemovePasskey(_) => "remove_passkey",
        Change::ReplaceRecoveryCodes(_) => "replace_recovery_codes",
        Change::UnlinkProvider(_) => "unlink_provider",
        Change::RemoveAddress(_) => "remove_address",
    });
    json!({"change": change})
}

fn restored_access(command: &RestoreAccess) -> Value {
    use restore_access::Change;
    let change = command.change.as_ref().map(|change| match change {
        Change::PasswordLink(_) => "password_link",
        Change::MailedLink(_) => "mailed_link",
        Change::ClearSecondFactor(_) => "clear_second_factor",
        Change::UnlinkProvider(_) => "unlink_provider",
        Change::MakeOwner(_) => "make_owner",
    });
    json!({"user": command.user, "change": change})
}

fn team_change(command: &ChangeSignIn) -> Value {
    use change_sign_in::Change;
    match &command.change {
        Some(Change::Policy(policy)) => json!({
            "change": "policy",
            "passwords_off": policy.passwords_off,
            "second_factor": policy.second_factor().as_str_name(),
            "session_minutes": policy.session_minutes,
            "idle_minutes": policy.idle_minutes,
        }),
        Some(Change::Provider(provider)) => {
            json!({"change": "provider", "provider": provider.id, "enabled": provider.enabled})
        }
        Some(Change::DeleteProvider(id)) => json!({"change": "delete_provider", "provider": id}),
        Some(Change::Sync(sync)) => json!({"change": "sync", "provider": sync.provider}),
        None => json!({"change": null}),
    }
}
