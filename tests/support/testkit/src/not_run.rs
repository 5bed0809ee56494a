//! The report of a test that cannot run on this machine, which the harness counts as passed.

use std::fs::File;
use std::io::Write;

/// Reports that a test did not run because this machine lacks something.
///
/// The line `WHAT: REASON` goes to stderr and is appended to the file that `NOT_RUN_FILE` names, if
/// any. The test scripts list that file at the end of a run, and CI fails unless it is empty.
///
/// # Panics
///
/// If the file cannot be written, because the test would otherwise count as passed.
pub fn not_run(what: &str, reason: &str) {
    // The reason is often the output of a program, and the file has one line for each test.
    let reason: Vec<&str> = reason.split_whitespace().collect();
    let line = format!("{what}: {}\n", reason.join(" "));
    // The harness hides the output of `eprintln!` when a test passes.
    let _ = std::io::stderr().write_all(format!("not run: {line}").as_bytes());
    let Some(path) = std::env::var_os("NOT_RUN_FILE").filter(|path| !path.is_empty()) else {
        return;
    };
    // A single write in append mode keeps the lines of concurrent tests apart.
    let file = File::options().create(true).append(true).open(&path);
    if let Err(error) = file.and_then(|mut file| file.write_all(line.as_bytes())) {
        panic!("cannot append to NOT_RUN_FILE {}: {error}", path.display());
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    #[ignore = "the child process of the test below"]
    fn child() {
        not_run("small disk", "mount failed:\n  permission denied\n");
    }

    #[test]
    fn appends_one_line_and_bypasses_the_capture() {
        let path = std::env::temp_dir().join(format!("not-run-{}", std::process::id()));
        std::fs::write(&path, "earlier: a reason\n").unwrap();
        let output = Command::new(std::env::current_exe().unwrap())
            .args(["--ignored", "--exact", "not_run::tests::child"])
            .env("NOT_RUN_FILE", &path)
            .env_remove("RUST_TEST_NOCAPTURE")
            .output()
            .unwrap();
        let listed = std::fs::read_to_string(&path).unwrap();
        std::fs::remove_file(&path).unwrap();

        let line = "small disk: mount failed: permission denied\n";
        assert_eq!(listed, format!("earlier: a reason\n{line}"));
        let shown = String::from_utf8_lossy(&output.stderr);
        assert_eq!(shown, format!("not run: {line}"));
    }
}
