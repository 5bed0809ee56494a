//! A child process that runs a program of the workspace and never outlives the test.

use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};

use crate::Service;

/// A child process, which is killed when this is dropped.
#[derive(Debug)]
pub struct Process {
    service: Service,
    /// The file for its output.
    log: PathBuf,
    child: Option<Child>,
}

/// The names under which `chatterbox` is one of its parts.
const PARTS: [&str; 4] = ["replica", "gateway", "membership", "chatterctl"];

/// Replaces the `chatterbox` of the workspace.
static PROGRAM: OnceLock<PathBuf> = OnceLock::new();

/// Makes [`binary`] return another build of `chatterbox`, through links in the new directory `links`.
pub fn use_program(program: &Path, links: &Path) -> Result<()> {
    let link = links.join("chatterbox");
    let target = program.canonicalize();
    let target = target.with_context(|| format!("find {}", program.display()))?;
    std::fs::create_dir(links).with_context(|| format!("create {}", links.display()))?;
    std::os::unix::fs::symlink(target, &link)?;
    ensure!(PROGRAM.set(link).is_ok(), "a program was already chosen");
    Ok(())
}

/// The path of a program of the workspace. Fails if it has not been built. The parts of `chatterbox` are
/// links to it, as in the packages, and share a directory.
pub fn binary(name: &str) -> Result<PathBuf> {
    if !PARTS.contains(&name) {
        return built(name);
    }
    let links = built("chatterbox")?.with_file_name("parts");
    std::fs::create_dir_all(&links)?;
    for part in PARTS {
        match std::os::unix::fs::symlink("../chatterbox", links.join(part)) {
            Err(error) if error.kind() != ErrorKind::AlreadyExists => {
                return Err(error).with_context(|| format!("link {part} in {}", links.display()));
            }
            _ => {}
        }
    }
    Ok(links.join(name))
}

/// The library of `tests/support/interpose`, for `LD_PRELOAD`.
pub fn interpose_library() -> Result<PathBuf> {
    Ok(testkit::preloadable(&built("libinterpose.so")?)?)
}

/// Finds a file of Cargo's in the profile of this program.
fn built(name: &str) -> Result<PathBuf> {
    if let Some(program) = PROGRAM.get().filter(|_| name == "chatterbox") {
        return Ok(program.clone());
    }
    let own = std::env::current_exe()?;
    // Tests are in target/PROFILE/deps, programs in target/PROFILE.
    let mut places = own.ancestors().skip(1).take(2);
    let found = places.find_map(|place| {
        let paths = [place.join("deps").join(name), place.join(name)];
        paths.into_iter().find(|path| path.exists())
    });
    found.with_context(|| {
        let own = own.display();
        format!("{name} is missing beside {own}: run `cargo test --no-run` first")
    })
}

/// Runs `chatterctl`. Returns its output and whether it succeeded.
pub async fn chatterctl(args: &[&str]) -> Result<(String, bool)> {
    run(tokio::process::Command::new(binary("chatterctl")?).args(args)).await
}

/// Runs a command to its end. Returns its output and whether it succeeded.
pub async fn run(command: &mut tokio::process::Command) -> Result<(String, bool)> {
    let output = command.stdin(Stdio::null()).output().await?;
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    Ok((text, output.status.success()))
}

impl Process {
    /// Starts a service, with its output in `NAME.log` in the directory `logs`.
    pub fn start(service: Service, logs: &Path) -> Result<Self> {
        let mut process = Self {
            log: logs.join(format!("{}.log", service.name)),
            service,
            child: None,
        };
        process.restart()?;
        Ok(process)
    }

    /// Starts the process again with the same settings. Fails if it is still running.
    pub fn restart(&mut self) -> Result<()> {
        if self.is_running() {
            bail!("{} is still running", self.service.name);
        }
        let log = File::options().create(true).append(true).open(&self.log)?;
        let program = match &self.service.programs {
            Some(folder) => folder.join(self.service.binary),
            None => binary(self.service.binary)?,
        };
        let child = Command::new(program)
            .envs(&self.service.env)
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
            .with_context(|| format!("start {}", self.service.name))?;
        self.child = Some(child);
        Ok(())
    }

    /// Sets an environment variable for the next start.
    pub fn set_env(&mut self, key: &str, value: &str) {
        self.service.env.insert(key.to_owned(), value.to_owned());
    }

    /// Removes an environment variable for the next start.
    pub fn remove_env(&mut self, key: &str) {
        self.service.env.remove(key);
    }

    /// Uses the program of the workspace from the next start on.
    pub fn use_workspace(&mut self) {
        self.service.programs = None;
    }

    pub fn is_running(&mut self) -> bool {
        self.child
            .as_mut()
            .is_some_and(|child| matches!(child.try_wait(), Ok(None)))
    }

    /// The process id; `None` after it was killed or has ended.
    pub fn id(&self) -> Option<u32> {
        self.child.as_ref().map(Child::id)
    }

    /// Kills the process (`kill -9`) and waits until it is gone.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            // An error means that it has already ended.
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    pub fn stop(&mut self, within: Duration) -> Result<ExitStatus> {
        self.signal(Signal::TERM)?;
        self.wait_exit(within)
    }

    /// Suspends the process (SIGSTOP), like a long pause of its machine.
    pub fn pause(&self) -> Result<()> {
        self.signal(Signal::STOP)
    }

    /// Resumes the process (SIGCONT).
    pub fn resume(&self) -> Result<()> {
        self.signal(Signal::CONT)
    }

    /// Waits until the process has ended without a signal from here.
    pub fn wait_exit(&mut self, within: Duration) -> Result<ExitStatus> {
        let deadline = Instant::now() + within;
        let name = self.service.name.clone();
        let child = self
            .child
            .as_mut()
            .with_context(|| format!("{name} was not started"))?;
        loop {
            if let Some(status) = child.try_wait()? {
                self.child = None;
                return Ok(status);
            }
            if Instant::now() > deadline {
                bail!("{name} is still running after {within:?}");
            }
            std::thread::sleep(Duration::from_millis(10));
        }
    }

    pub fn output(&self) -> String {
        std::fs::read_to_string(&self.log).unwrap_or_default()
    }

    pub fn log_path(&self) -> &Path {
        &self.log
    }

    fn signal(&self, signal: Signal) -> Result<()> {
        let id = self
            .id()
            .with_context(|| format!("{} does not run", self.service.name))?;
        let pid = Pid::from_raw(i32::try_from(id)?).context("a process id is positive")?;
        kill_process(pid, signal).with_context(|| format!("signal {}", self.service.name))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}
