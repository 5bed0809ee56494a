//! The deep check: asks a replica to check all its data for damage, and judges the answers.

use cluster_client::remote;
use cluster_client::terminal::{Output, counted, table};
use proto::v1::admin_client::AdminClient;
use proto::v1::{DeepCheckRequest, DeepCheckResponse, GetStatusResponse};

const RESUMED: &str = "To check everything again, repeat this command after it ends.";
const SHARED_FINDING: &str = "Most replicas report the same problem, which points to a bug rather than a disk failure. Do \
 not move any files; see docs/runbooks/bug.md";

/// The deep check of one replica.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Checked {
    pub(super) name: String,
    /// Its findings, or why it was not checked.
    pub(super) result: Result<DeepCheckResponse, String>,
}

impl Checked {
    pub(super) async fn request(name: &str, address: &str) -> Self {
        let request = async {
            let mut admin = AdminClient::new(remote::channel(address).await?);
            if remote::status(address)
                .await
                .is_ok_and(|status| status.deep_check.is_some())
            {
                Output::stderr_line(&format!(
                    "{name} continues an earlier check, and skips what that has read. {RESUMED}"
                ));
            }
            let answer = admin.deep_check(DeepCheckRequest {});
            let found = super::wait_for(name, address, answer, progress).await;
            anyhow::Ok(found.map_err(remote::describe)?.into_inner())
        };
        Self {
            name: name.to_owned(),
            result: request.await.map_err(|error| format!("{error:#}")),
        }
    }

    pub(super) fn has_damaged_state(&self) -> bool {
        let found = self.result.as_ref();
        found.is_ok_and(|found| found.state_finding.is_some())
    }

    fn findings(&self) -> Vec<String> {
        let Ok(found) = &self.result else {
            return Vec::new();
        };
        let parts = [
            ("state", &found.state_finding),
            ("log", &found.log_finding),
            ("files", &found.files_finding),
        ];
        let findings = parts
            .into_iter()
            .filter_map(|(part, finding)| Some(format!("its {part}: {}", finding.as_ref()?)));
        findings.collect()
    }

    fn cells(&self) -> Vec<String> {
        let findings = self.findings();
        let result = match &self.result {
            Err(why) => format!("not checked: {why}"),
            Ok(_) if findings.is_empty() => "no damage".to_owned(),
            Ok(_) => format!("DAMAGED: {}", findings.join("; ")),
        };
        vec![self.name.clone(), result]
    }
}

fn progress(status: &GetStatusResponse) -> String {
    match status.deep_check {
        None => "is checking the structure of its state".to_owned(),
        Some(done) if done.chunks == 0 => format!(
            "has checked up to {}",
            counted(done.events, "event", "events")
        ),
        Some(done) => format!(
            "has checked its state and {}",
            counted(done.chunks, "file chunk", "file chunks")
        ),
    }
}

/// Whether there is a replica, and all were checked without a finding.
pub(super) fn is_clean(all: &[Checked]) -> bool {
    let is_clean = |one: &Checked| one.result.is_ok() && one.findings().is_empty();
    !all.is_empty() && all.iter().all(is_clean)
}

/// A table with a line per replica, and the result in a sentence.
pub(super) fn report(all: &[Checked]) -> String {
    let rows: Vec<Vec<String>> = all.iter().map(Checked::cells).collect();
    let lines = table(&["NODE", "DEEP CHECK"], &rows, &[]);
    format!("{lines}\n\n{}", summary(all))
}

/// Whether several replicas, and most of them, have the same finding in their state.
fn is_finding_shared(all: &[Checked]) -> bool {
    let findings: Vec<&String> = all
        .iter()
        .filter_map(|one| one.result.as_ref().ok()?.state_finding.as_ref())
        .collect();
    findings.iter().any(|finding| {
        let equal = findings.iter().filter(|other| *other == finding).count();
        equal > 1 && equal * 2 > all.len()
    })
}

fn summary(all: &[Checked]) -> String {
    let (mut damaged, mut unchecked) = (Vec::new(), Vec::new());
    for one in all {
        if one.result.is_err() {
            unchecked.push(one.name.as_str());
        } else if !one.findings().is_empty() {
            damaged.push(one.name.as_str());
        }
    }
    let mut sentences = Vec::new();
    if !damaged.is_empty() {
        let names = damaged.join(", ");
        sentences.push(format!(
            "DAMAGED: {names}; see docs/runbooks/replica-differs.md"
        ));
    }
    if is_finding_shared(all) {
        sentences.push(SHARED_FINDING.to_owned());
    }
    if !unchecked.is_empty() {
        sentences.push(format!("NOT CHECKED: {}", unchecked.join(", ")));
    }
    match (all.len(), sentences.is_empty()) {
        (0, _) => "nothing to check: no active replica responds".to_owned(),
        (1, true) => "1 replica: no damage found".to_owned(),
        (count, true) => format!("{count} replicas: no damage found"),
        (_, false) => sentences.join("\n"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn whole(name: &str) -> Checked {
        Checked {
            name: name.to_owned(),
            result: Ok(DeepCheckResponse::default()),
        }
    }

    #[test]
    fn names_the_replica_and_the_part_of_each_finding() {
        assert!(is_clean(&[whole("r1"), whole("r2")]));
        assert!(!is_clean(&[]), "no replica proves nothing");
        let found = DeepCheckResponse {
            state_finding: None,
            log_finding: Some("slot 1030".to_owned()),
            files_finding: Some("file 7".to_owned()),
        };
        let damaged = Checked {
            result: Ok(found),
            ..whole("r2")
        };
        assert!(!damaged.has_damaged_state());
        let all = [whole("r1"), damaged];
        let text = report(&all);
        assert!(!is_clean(&all));
        assert!(
            text.contains("its log: slot 1030; its files: file 7"),
            "{text}"
        );
        assert!(text.contains("DAMAGED: r2;"), "{text}");
    }

    #[test]
    fn calls_a_finding_a_bug_only_if_most_replicas_share_it() {
        let cases: [(&[Option<&str>], bool); 5] = [
            (&[Some("row 1"), Some("row 1"), Some("row 1")], true),
            (&[Some("row 1"), None, Some("row 1")], true),
            (&[Some("row 1"), Some("row 2"), None], false),
            (&[Some("row 1"), Some("row 1"), None, None, None], false),
            (&[Some("row 1")], false),
        ];
        for (findings, is_bug) in cases {
            let checked = |finding: &Option<&str>| Checked {
                result: Ok(DeepCheckResponse {
                    state_finding: finding.map(str::to_owned),
                    ..DeepCheckResponse::default()
                }),
                ..whole("r1")
            };
            let all: Vec<Checked> = findings.iter().map(checked).collect();
            assert!(!is_clean(&all));
            assert_eq!(
                report(&all).contains(SHARED_FINDING),
                is_bug,
                "{findings:?}"
            );
        }
    }

    #[test]
    fn does_not_count_an_unchecked_replica_as_clean() {
        let unchecked = Checked {
            result: Err("timeout".to_owned()),
            ..whole("r2")
        };
        let all = [whole("r1"), unchecked];
        let text = report(&all);
        assert!(!is_clean(&all));
        assert!(text.contains("not checked: timeout"), "{text}");
        assert!(text.ends_with("NOT CHECKED: r2"), "{text}");
    }
}
