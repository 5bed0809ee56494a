//! Finds the Git commit that the binary is built from. Tests: tests/install/commit.sh
//!
//! This is a macro so that a new commit recompiles only the calling crate. A build script would
//! recompile every target of its package, including the large `quick` test.

use std::path::{Path, PathBuf};
use std::process::Command;

use proc_macro::TokenStream;

/// Overrides the commit, for builds without a repository such as that of the container image.
const VARIABLE: &str = "CHATTERBOX_COMMIT";
/// `git archive` replaces this placeholder: see `.gitattributes`.
const ARCHIVED: &str = "$Format:%H$";
const SHOWN_DIGITS: usize = 12;

/// Expands to the abbreviated commit hash, or to `"unknown"`. Only for `services/cli`.
#[proc_macro]
pub fn hash(_: TokenStream) -> TokenStream {
    let package = PathBuf::from(std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default());
    let repository = package.join("../../.git");
    let (commit, watched) = match std::env::var(VARIABLE) {
        Ok(given) if is_hash(&given) => (Some(given), Vec::new()),
        _ => (
            git(&repository, &["rev-parse", "--verify", "HEAD"]),
            head_files(&repository),
        ),
    };
    let commit = match &commit {
        Some(commit) => commit,
        None if is_hash(ARCHIVED) => ARCHIVED,
        None => "unknown",
    };
    let commit = commit.get(..SHOWN_DIGITS).unwrap_or(commit);

    // Cargo watches what these macros read. The unused constants are not linked.
    let mut inputs = format!("const _: Option<&str> = option_env!({VARIABLE:?});");
    for file in watched {
        inputs += &format!("const _: &[u8] = include_bytes!({file:?});");
    }
    format!("{{ {inputs} {commit:?} }}")
        .parse()
        .unwrap_or_else(|error| unreachable!("the expansion is not Rust: {error}"))
}

fn is_hash(text: &str) -> bool {
    text.len() >= 7 && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Existing files, of which at least one changes when `HEAD` moves to another commit.
fn head_files(repository: &Path) -> Vec<String> {
    let existing = |name: &str| {
        git(repository, &["rev-parse", "--git-path", name]).filter(|path| Path::new(path).is_file())
    };
    // A packed or unborn branch has no file of its own. Its reflog is the next best, then the
    // index, which also changes for other reasons.
    let branch = git(repository, &["symbolic-ref", "HEAD"]).and_then(|branch| {
        existing(&branch)
            .or_else(|| existing(&format!("logs/{branch}")))
            .or_else(|| existing("index"))
    });
    let files = [existing("HEAD"), existing("reftable/tables.list"), branch];
    files.into_iter().flatten().collect()
}

/// `--git-dir` keeps Git from finding another project's repository around an unpacked archive.
fn git(repository: &Path, args: &[&str]) -> Option<String> {
    let mut command = Command::new("git");
    command.arg("--git-dir").arg(repository).args(args);
    let output = command.output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| text.trim_end().to_owned())
}
