//! The fields of the commands of sign-in: kinds, ids and numbers, but none of their texts and bytes.

use proto::v1::proof::{First, Second};
use proto::v1::{
    ChangeOwnSignIn, ChangeSignIn, Proof, RestoreAccess, change_own_sign_in, change_sign_in,
    restore_access,
};
use serde_json::{Value, json};

pub(super) fn proof(proof: Option<&Proof>) -> Vec<&'static str> {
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

pub(super) fn own_change(command: &ChangeOwnSignIn) -> Value {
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

pub(super) fn restored_access(command: &RestoreAccess) -> Value {
    use restore_access::Change;
    let change = command.change.as_ref().map(|change| match change {
        Change::PasswordLink(_) => "password_link",
        Change::ClearSecondFactor(_) => "clear_second_factor",
        Change::UnlinkProvider(_) => "unlink_provider",
        Change::MakeOwner(_) => "make_owner",
    });
    json!({"user": command.user, "change": change})
}

pub(super) fn team_change(command: &ChangeSignIn) -> Value {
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
