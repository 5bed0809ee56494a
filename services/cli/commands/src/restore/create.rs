//! Creates the new cluster, and reports who has access to it.

use anyhow::ensure;
use archive::{Access, Backup, Changes, FileId, Source};
use cluster_client::terminal::{Output, counted};
use serde_json::json;

use super::args::RestoreArgs;
use crate::new_cluster::{NewCluster, audit};

/// Creates the cluster from a verified backup, without the files that were deleted before they could be saved.
pub(crate) fn create(
    args: &RestoreArgs,
    new: &NewCluster,
    backup: &Backup,
    deleted_files: Vec<FileId>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let manifest = backup.manifest();
    let access = backup.access()?;
    ensure!(
        !args.end_sessions || access.accounts == 0 || access.owners_with_sign_in > 0,
        "no owner has a password, passkey or identity provider in this backup, so no owner \
         could sign in without an existing session: restore it without --end-sessions, and set \
         a password in the new cluster with `chatterbox user reset-password`"
    );
    let source = json!({
        "backup": args.backup,
        "cluster_id": manifest.cluster_id,
        "cluster_name": manifest.cluster_name,
        "client_epoch": manifest.restore_generation,
        "backup_made_ms": manifest.made_ms,
        "slot": manifest.snapshot.applied.slot.0,
        "end_sessions": args.end_sessions,
    });
    let state = Source {
        changes: Changes {
            end_sessions: args.end_sessions,
            restored_ms: None,
            deleted_files,
        },
        ..backup.source()
    };
    output.line(&access_summary(&access, args.end_sessions))?;
    if let Some(integrations) = integrations_summary(&access) {
        output.line(&integrations)?;
    }
    output.line(
        "IDs that were assigned after this point, such as those of users, rooms and files, will be \
         assigned again. Check integrations that grant access by ID.",
    )?;
    new.create(state, &audit("restore", source, None), output)
}

/// Reports who will have access, because changes after the backup are undone.
fn access_summary(access: &Access, end_sessions: bool) -> String {
    let accounts = counted(access.accounts, "active account", "active accounts");
    let sessions = counted(access.sessions, "session", "sessions");
    let invitations = counted(access.invitations, "invitation", "invitations");
    let without_sign_in = access.without_sign_in;
    let undone = "Accounts that were deactivated after the backup are active again. Passwords, two-factor \
     authentication and identity providers are back to their state at the time of the backup. \
     Recovery codes used since then are valid again.";
    if end_sessions {
        return format!(
            "The backup's {sessions} and {invitations} were revoked, \
             including personal access tokens. Its {accounts} must sign in \
             again.\n{undone}\nAccounts without a password, passkey or usable identity \
             provider: {without_sign_in}. An owner or admin can give them a password reset \
             link."
        );
    }
    format!(
        "The backup contains {accounts}, {sessions}, \
         {invitations}.\n{undone} Sessions that were signed out and \
         invitations that were used or revoked after the backup are valid again.\nTo revoke all \
         sessions and invitations, restore with --end-sessions."
    )
}

/// A secret that was withdrawn after the backup is valid again, and only an admin knows which one.
fn integrations_summary(access: &Access) -> Option<String> {
    let (webhooks, bot_tokens) = (access.webhooks, access.bot_tokens);
    (webhooks > 0 || bot_tokens > 0).then(|| {
        let webhooks = counted(
            webhooks,
            "webhook or slash command",
            "webhooks and slash commands",
        );
        let bot_tokens = counted(bot_tokens, "bot token", "bot tokens");
        format!(
            "{webhooks} and {bot_tokens} keep working. \
             If any were deleted after the backup, an admin must delete them again in the web \
             app."
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_who_has_access() {
        let access = Access {
            accounts: 12,
            without_sign_in: 3,
            owners_with_sign_in: 1,
            sessions: 31,
            invitations: 2,
            webhooks: 4,
            bot_tokens: 5,
        };
        let integrations = integrations_summary(&access).expect("there are some");
        assert!(integrations.contains("4 webhooks and slash commands and 5 bot tokens keep"));
        let kept = access_summary(&access, false);
        assert!(kept.contains("12 active accounts, 31 sessions, 2 invitations"));
        assert!(kept.contains("--end-sessions") && kept.contains("deactivated"));
        let ended = access_summary(&access, true);
        assert!(ended.contains("The backup's 31 sessions and 2 invitations"));
        assert!(ended.contains("passkey or usable identity provider: 3."));
    }

    #[test]
    fn uses_the_singular_for_one() {
        let access = Access {
            accounts: 1,
            without_sign_in: 1,
            owners_with_sign_in: 1,
            sessions: 1,
            invitations: 1,
            webhooks: 1,
            bot_tokens: 1,
        };
        let integrations = integrations_summary(&access).expect("there are some");
        assert!(integrations.starts_with("1 webhook or slash command and 1 bot token keep"));
        assert!(
            access_summary(&access, false).contains("1 active account, 1 session, 1 invitation.")
        );
        assert!(access_summary(&access, true).contains("1 session and 1 invitation were"));
    }
}
