//! A small file system in memory, for tests of a disk that fills up.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicU32, Ordering};

use crate::not_run;

/// Set in a test process that was started in a user namespace.
const IN_NAMESPACE: &str = "TESTKIT_IN_NAMESPACE";

/// The options of `unshare` with which any user is root over a private table of mounts.
const UNSHARE: [&str; 3] = ["--user", "--map-root-user", "--mount"];

/// A mounted tmpfs, which is unmounted when this is dropped.
#[derive(Debug)]
pub struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Mounts a disk for the calling test, whose name `test` is
    /// `concat!(module_path!(), "::NAME")`. Call it before anything else in the test.
    ///
    /// On `None` the test must return. This process may not mount, so the test has either passed in
    /// a child process in a user namespace, or has been reported as not run.
    ///
    /// # Panics
    ///
    /// If the test fails in the child process.
    pub fn mount(mib: u32, test: &str) -> Option<Self> {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let name = format!("small-disk-{}-{number}", std::process::id());
        let disk = Self(std::env::temp_dir().join(name));
        if let Err(error) = std::fs::create_dir_all(disk.path()) {
            panic!("cannot create {}: {error}", disk.path().display());
        }
        let size = format!("size={mib}m");
        let mount = |command: &mut Command| {
            run(command
                .args(["-t", "tmpfs", "-o", &size, "tmpfs"])
                .arg(disk.path()))
        };
        let Err(refusal) = mount(&mut Command::new("mount")) else {
            return Some(disk);
        };
        assert!(
            std::env::var_os(IN_NAMESPACE).is_none(),
            "cannot mount in the user namespace: {refusal}"
        );
        // The harness names a test without its crate.
        let test = test.split_once("::").map_or(test, |(_, path)| path);
        match mount(Command::new("unshare").args(UNSHARE).arg("mount")) {
            Ok(_) => run_in_namespace(test),
            Err(error) => not_run(
                test,
                &format!("a small disk needs root or a user namespace ({error})"),
            ),
        }
        None
    }

    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        // The unmount is lazy because a server of a failed test may still have files open.
        let _ = run(Command::new("umount").arg("-l").arg(&self.0));
        let _ = std::fs::remove_dir(&self.0);
    }
}

fn run_in_namespace(test: &str) {
    let program = std::env::current_exe().map_err(|error| error.to_string());
    let printed = program.and_then(|program| {
        run(Command::new("unshare")
            .args(UNSHARE)
            .arg(program)
            .args(["--exact", test])
            .env(IN_NAMESPACE, "1"))
    });
    match printed {
        // The harness also succeeds if no test has that name.
        Ok(printed) => assert!(printed.contains(" 1 passed;"), "{test}: {printed}"),
        Err(printed) => panic!("{test} failed in a user namespace: {printed}"),
    }
}

/// Returns the output of the command, as an error if it failed.
fn run(command: &mut Command) -> Result<String, String> {
    let output = command.output();
    let output = output.map_err(|error| format!("{}: {error}", command.get_program().display()))?;
    let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    if output.status.success() {
        Ok(printed)
    } else {
        Err(printed.trim().to_owned())
    }
}
