//! `chatterbox verify --deep --stopped DIR`: the deep check on the files of stopped replicas.

use std::path::PathBuf;
use std::process::ExitCode;

use archive::Digest;
use cluster_client::terminal::Output;
use proto::v1::DeepCheckResponse;

use super::deep::{self, Checked};
use super::verdict::exit_code;

pub(super) fn run(directories: &[PathBuf], output: &mut Output) -> anyhow::Result<ExitCode> {
    let (mut checked, mut digests) = (Vec::new(), Vec::new());
    for directory in directories {
        let name = directory.display().to_string();
        let result = match archive::inspect(directory) {
            Ok(found) => {
                digests.extend(found.digest.map(|digest| (name.clone(), digest)));
                Ok(DeepCheckResponse {
                    state_finding: found.state_finding,
                    log_finding: found.log_finding,
                    files_finding: found.files_finding,
                })
            }
            Err(why) => Err(why.to_string()),
        };
        checked.push(Checked { name, result });
    }
    output.line(&deep::report(&checked))?;
    let comparison = compare(&digests);
    let is_whole = deep::is_clean(&checked) && comparison.is_ok();
    let (Ok(sentence) | Err(sentence)) = comparison;
    output.line(&sentence)?;
    Ok(exit_code(is_whole))
}

/// Compares the states that have stopped at the same slot of the same cluster, and returns the
/// result in a sentence. An error: two of them differ.
fn compare(digests: &[(String, Digest)]) -> Result<String, String> {
    let mut compared = 0;
    for (index, (name, one)) in digests.iter().enumerate() {
        let mut is_compared = false;
        for (other_index, (other_name, other)) in digests.iter().enumerate() {
            if index == other_index || one.cluster_id != other.cluster_id || one.slot != other.slot
            {
                continue;
            }
            if one.hash != other.hash {
                return Err(format!(
                    "DIFFERENT: the states of {name} and {other_name} at slot {}; see \
                     docs/runbooks/replica-differs.md",
                    one.slot
                ));
            }
            is_compared = true;
        }
        compared += usize::from(is_compared);
    }
    Ok(match compared {
        0 => "nothing to compare: no two replicas stopped at the same slot".to_owned(),
        1 => "1 state matches another replica's state at the same slot".to_owned(),
        _ => format!("{compared} states match another replica's state at the same slot"),
    })
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;

    fn state(name: &str, cluster: u128, slot: u64, hash: u8) -> (String, Digest) {
        let digest = Digest {
            cluster_id: Uuid::from_u128(cluster),
            slot,
            hash: [hash; 32],
        };
        (name.to_owned(), digest)
    }

    #[test]
    fn compares_only_states_of_one_cluster_at_one_slot() {
        let apart = [
            state("a", 1, 5, 1),
            state("b", 1, 6, 2),
            state("c", 2, 5, 3),
        ];
        assert!(compare(&apart).unwrap().starts_with("nothing to compare"));
        let equal = [
            state("a", 1, 5, 1),
            state("b", 1, 6, 2),
            state("c", 1, 5, 1),
        ];
        assert!(compare(&equal).unwrap().starts_with("2 states"));
        let different = [state("a", 1, 5, 1), state("b", 1, 5, 2)];
        assert!(
            compare(&different)
                .unwrap_err()
                .contains("a and b at slot 5")
        );
    }
}
