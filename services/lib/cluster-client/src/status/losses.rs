//! Reports the data of which disk damage has destroyed every copy.

use futures_util::future::join_all;
use proto::v1::Losses;

use super::issues::Issue;
use super::view::View;
use crate::remote;

/// How long `status` reports lost messages and rows. Nothing brings them back, so the report must end.
const REPORTED_FOR_MS: u64 = 24 * 3600 * 1000;
const RUNBOOK: &str = "docs/runbooks/data-lost.md";

/// One line for each loss that any replica knows of.
pub async fn of_cluster(view: &View) -> Vec<String> {
    let members = view.replicas.iter().filter(|one| one.applied.is_some());
    let statuses = join_all(members.map(|one| remote::backup_status(&one.address))).await;
    let mut lines = Vec::new();
    for losses in statuses.into_iter().flatten().filter_map(|one| one.losses) {
        for line in losses.state.into_iter().chain(losses.files) {
            if !lines.contains(&line) {
                lines.push(line);
            }
        }
    }
    lines
}

/// None is severe, because the chat works.
pub(super) fn issues(losses: &Losses, now_ms: u64) -> Vec<Issue> {
    let issue = |what: &str, lines: &[String], remedy: &str| Issue {
        summary: Some(format!(
            "disk damage has destroyed {what}, which `chatterbox status` names"
        )),
        ..Issue::new(
            format!("lost:{what}"),
            format!("lost to disk damage: {}", lines.join("; ")),
            format!("{remedy}: {RUNBOOK}"),
        )
    };
    let mut issues = Vec::new();
    if !losses.state.is_empty() && now_ms.saturating_sub(losses.last_ms) < REPORTED_FOR_MS {
        issues.push(issue("data", &losses.state, "check the disks"));
    }
    if !losses.files.is_empty() {
        let remedy = "copy the files from a backup, or delete them";
        issues.push(issue("files", &losses.files, remedy));
    }
    issues
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_lost_messages_for_a_day_and_lost_files_until_they_are_deleted() {
        let losses = Losses {
            state: vec!["message 4".to_owned(), "event 9".to_owned()],
            last_ms: 1000,
            files: vec!["file 7".to_owned()],
        };
        let messages = |losses: &Losses, now_ms| -> Vec<String> {
            let issues = issues(losses, now_ms).into_iter();
            issues.map(|issue| issue.message).collect()
        };
        let state = "lost to disk damage: message 4; event 9";
        let files = "lost to disk damage: file 7";
        assert_eq!(messages(&losses, REPORTED_FOR_MS), [state, files]);
        assert_eq!(messages(&losses, REPORTED_FOR_MS + 1000), [files]);
        assert!(messages(&Losses::default(), 0).is_empty());
    }
}
