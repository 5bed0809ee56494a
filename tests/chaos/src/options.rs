//! The command line.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use clap::Parser;

use crate::clock::now_rfc3339;
use crate::kind::{Kind, Track};
use crate::limits::{
    CYCLE_MS, MINUTES_MAX, POD_REPLACE_AFTER_MS, PROCESSES_MAX, REPLACE_AFTER_MS, REPLACE_PAUSE_MS,
};
use crate::schedule::{self, Step};
use crate::soak::Soak;

const RULES: &str = "docker/observe/alerts.yml";

/// Injects faults into a real cluster under load, then checks the histories of all clients and all
/// logs. Exits with status 1 if a message was lost or another claim was violated.
#[derive(Clone, Debug, Parser)]
#[command(name = "chaos", version, after_help = kinds())]
pub struct Options {
    /// Where the cluster runs.
    #[arg(long, default_value = "local", value_parser = ["local", "compose", "k8s"])]
    pub mode: String,
    /// Length of the load.
    #[arg(long, default_value_t = 2.0)]
    pub minutes: f64,
    /// Determines the kinds, times and targets of the faults.
    #[arg(long, default_value_t = 1)]
    pub seed: u64,
    /// Kinds of faults, separated by commas. By default all, but the long ones and those of the archive
    /// only in runs of at least ten minutes.
    #[arg(long, value_delimiter = ',')]
    pub faults: Vec<Kind>,
    /// Make each short fault last this many seconds, and inject them one after the other.
    #[arg(long, value_name = "SECONDS")]
    pub hold: Option<u32>,
    /// Test this build of `chatterbox` instead of the workspace's. Local mode only.
    #[arg(long, value_name = "FILE")]
    pub program: Option<PathBuf>,
    /// The alert rules that Prometheus evaluates.
    #[arg(long, value_name = "FILE", default_value = RULES)]
    pub rules: PathBuf,
    /// First voters, 1 to 7; 3 by default on Kubernetes.
    #[arg(long, default_value_t = 5, default_value_if("mode", "k8s", "3"))]
    pub replicas: usize,
    /// Number of gateways.
    #[arg(long, default_value_t = 2)]
    pub gateways: usize,
    /// Replicas that are ready to replace a voter.
    #[arg(long, default_value_t = 1)]
    pub standbys: usize,
    /// Number of clients; 8 by default on Kubernetes.
    #[arg(long, default_value_t = 40, default_value_if("mode", "k8s", "8"))]
    pub clients: usize,
    /// Messages per second of each client; 3 by default on Kubernetes.
    #[arg(long, default_value_t = 9.0, default_value_if("mode", "k8s", "3"))]
    pub rate: f64,
    /// Number of rooms.
    #[arg(long, default_value_t = 6)]
    pub rooms: usize,
    /// Number of accounts that send files, about two per second each, and fewer on Kubernetes.
    #[arg(long, default_value_t = 2)]
    pub uploaders: usize,
    /// The image of the containers or pods.
    #[arg(long, default_value = "chatterbox:local")]
    pub image: String,
    /// Secrets that Kubernetes needs to pull the image, as NAMESPACE/NAME separated by commas. They
    /// are copied into the namespace of the run.
    #[arg(long, value_delimiter = ',')]
    pub pull_secrets: Vec<String>,
    /// Folder for histories, logs and the report; `target/chaos/SEED-TIME` by default.
    #[arg(long)]
    pub out: Option<PathBuf>,
    /// Fail if fewer kinds of faults were installed, because such a run proves little.
    #[arg(long, default_value_t = 0)]
    pub at_least_kinds: usize,
    /// Fail if fewer nodes were destroyed and replaced.
    #[arg(long, default_value_t = 0)]
    pub at_least_replaced: u32,
    /// Print the planned faults and exit.
    #[arg(long)]
    pub plan: bool,
    #[command(flatten)]
    pub soak: Soak,
}

fn kinds() -> String {
    let mut text = "Faults:\n".to_owned();
    for kind in Kind::ALL {
        text.push_str(&format!("  {:<22} {}\n", kind.name(), kind.description()));
    }
    text
}

impl Options {
    #[must_use]
    pub fn kinds(&self) -> Vec<Kind> {
        if !self.faults.is_empty() {
            return self.faults.clone();
        }
        let here = |kind: &Kind| self.mode == "k8s" || !kind.needs_kubernetes();
        let fits = |kind: &Kind| kind.track() == Track::Random || self.tests_all_signals();
        Kind::ALL
            .iter()
            .copied()
            .filter(here)
            .filter(fits)
            .collect()
    }

    /// Whether the plan has all steps that test the health signals.
    #[must_use]
    pub fn tests_all_signals(&self) -> bool {
        self.faults.is_empty() && self.length_ms() >= CYCLE_MS && !self.soak.attached
    }

    /// The plan of faults. On Kubernetes a step can take a minute, so that many are never reached.
    /// There the plan begins with the replacement of a voter, unless the kinds were chosen.
    #[must_use]
    pub fn steps(&self, kinds: &[Kind]) -> Vec<Step> {
        let slowdown = self.soak.slowdown;
        let hold_ms = self.hold.map(|seconds| u64::from(seconds) * 1000);
        let mut steps = schedule::draw(self.seed, self.length_ms() / slowdown, kinds, hold_ms);
        for step in &mut steps {
            step.at_ms *= slowdown;
        }
        if self.mode == "k8s"
            && self.faults.is_empty()
            && let Some(first) = steps.first_mut()
        {
            first.kind = Kind::Replace;
        }
        steps
    }

    #[must_use]
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "validated to be positive and below a week"
    )]
    pub fn length_ms(&self) -> u64 {
        (self.minutes * 60_000.0) as u64
    }

    /// A run takes minutes, so membership has to react faster than in production.
    #[must_use]
    pub fn membership_settings(&self) -> [(&'static str, String); 2] {
        let replace_after_ms = if self.mode == "k8s" {
            POD_REPLACE_AFTER_MS
        } else {
            REPLACE_AFTER_MS
        };
        [
            (
                "CHATTERBOX_MEMBERSHIP_REPLACE_AFTER_MS",
                (replace_after_ms * self.soak.slowdown).to_string(),
            ),
            (
                "CHATTERBOX_MEMBERSHIP_CHANGE_PAUSE_MS",
                REPLACE_PAUSE_MS.to_string(),
            ),
        ]
    }

    /// The folder for all results of this run.
    #[must_use]
    pub fn folder(&self) -> PathBuf {
        self.out.clone().unwrap_or_else(|| {
            let time = now_rfc3339().replace([':', '-'], "");
            PathBuf::from(format!("target/chaos/{}-{time}", self.seed))
        })
    }

    /// Checks that all options are in range.
    pub fn validate(&self) -> Result<()> {
        ensure!(
            self.minutes > 0.0 && self.minutes <= MINUTES_MAX,
            "--minutes {}: must be above 0 and at most {MINUTES_MAX}",
            self.minutes
        );
        ensure!(
            (1..=7).contains(&self.replicas),
            "--replicas {}: must be 1 to 7",
            self.replicas
        );
        ensure!(
            (1..=PROCESSES_MAX).contains(&self.gateways),
            "--gateways {}: must be 1 to {PROCESSES_MAX}",
            self.gateways
        );
        ensure!(
            self.standbys <= PROCESSES_MAX,
            "--standbys {}: must be at most {PROCESSES_MAX}",
            self.standbys
        );
        ensure!(
            self.mode != "k8s" || self.standbys <= 1,
            "--standbys {}: must be at most 1 on Kubernetes, because two would become voters",
            self.standbys
        );
        for (name, value) in [("clients", self.clients), ("rooms", self.rooms)] {
            ensure!(
                (1..=10_000).contains(&value),
                "--{name} {value}: must be 1 to 10000"
            );
        }
        ensure!(
            self.rate > 0.0 && self.rate <= 9.0,
            "--rate {}: must be above 0 and at most 9",
            self.rate
        );
        ensure!(
            self.program.is_none() || self.mode == "local",
            "--program needs the local mode; choose an image with --image instead"
        );
        let steps = self.steps(&self.faults);
        for kind in self
            .faults
            .iter()
            .filter(|kind| kind.track() != Track::Random)
        {
            ensure!(
                steps.iter().any(|step| step.kind == *kind),
                "--minutes {}: too short for the fault {kind}",
                self.minutes
            );
        }
        Ok(())
    }

    /// The command that repeats the run.
    #[must_use]
    pub fn command(&self) -> String {
        let faults: Vec<&str> = self.faults.iter().map(|kind| kind.name()).collect();
        let optional = [
            (!faults.is_empty()).then(|| format!(" FAULTS={}", faults.join(","))),
            self.hold.map(|seconds| format!(" HOLD={seconds}")),
            self.program
                .as_ref()
                .map(|file| format!(" PROGRAM={}", file.display())),
            (self.rules != Path::new(RULES)).then(|| format!(" RULES={}", self.rules.display())),
        ];
        let optional: String = optional.into_iter().flatten().collect();
        format!(
            "make chaos MODE={} MINUTES={} SEED={} REPLICAS={} GATEWAYS={} STANDBYS={} CLIENTS={} \
             RATE={} ROOMS={} UPLOADERS={}{optional}",
            self.mode,
            self.minutes,
            self.seed,
            self.replicas,
            self.gateways,
            self.standbys,
            self.clients,
            self.rate,
            self.rooms,
            self.uploaders
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn begins_with_a_replacement_under_a_modest_load_on_kubernetes() -> Result<()> {
        let mut options = Options::try_parse_from(["chaos", "--mode", "k8s"])?;
        assert_eq!((options.replicas, options.clients), (3, 8));
        for seed in 0..20 {
            options.seed = seed;
            assert_eq!(options.steps(&options.kinds())[0].kind, Kind::Replace);
        }
        let local = Options::try_parse_from(["chaos"])?;
        assert_eq!((local.replicas, local.clients), (5, 40));
        Ok(())
    }

    #[test]
    fn rejects_invalid_options() -> Result<()> {
        let parse = |args: &[&str]| Options::try_parse_from([&["chaos"], args].concat());
        parse(&[])?.validate()?;
        let some = parse(&["--faults", "kill,bit-flip", "--minutes", "0.5"])?;
        assert_eq!(some.kinds(), [Kind::Kill, Kind::BitFlip]);
        assert_eq!(some.length_ms(), 30_000);
        assert!(some.command().contains("FAULTS=kill,bit-flip"));
        let unknown = parse(&["--faults", "earthquake"]).map_err(|error| error.to_string());
        assert!(unknown.is_err_and(|error| error.contains("earthquake") && error.contains("kill")));
        for wrong in [
            ["--minutes", "0"],
            ["--replicas", "8"],
            ["--rate", "-1"],
            ["--faults", "archive-unmount"],
        ] {
            let result = parse(&wrong).map(|options| options.validate());
            assert!(!matches!(result, Ok(Ok(()))), "{wrong:?}");
        }
        Ok(())
    }
}
