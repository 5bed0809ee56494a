//! The conventions of this repository. Each failure gives the reason of its rule.

use std::collections::BTreeMap;
use std::process::Command;

use anyhow::{Result, ensure};
use tidy::{files, metadata, root};

pub(crate) fn report(rule: &str, why: &str, violations: &[String]) -> Result<()> {
    ensure!(
        violations.is_empty(),
        "{rule}\n({why})\n  {}",
        violations.join("\n  ")
    );
    Ok(())
}

#[test]
fn rust_files_start_with_a_description() -> Result<()> {
    let violations: Vec<String> = files()?
        .iter()
        .filter(|file| file.path.ends_with(".rs") && !file.text.starts_with("//!"))
        .map(|file| file.path.clone())
        .collect();
    report(
        "a Rust file begins with //!",
        "a reader must see at once what the file is for",
        &violations,
    )
}

/// A file called `utils` collects whatever has no place of its own.
#[test]
fn file_names_are_specific() -> Result<()> {
    let banned = [
        "utils", "util", "common", "helpers", "helper", "manager", "misc",
    ];
    let violations: Vec<String> = files()?
        .iter()
        .filter(|file| {
            file.path.split('/').any(|part| {
                let stem = part.split('.').next().unwrap_or(part);
                banned.contains(&stem.to_lowercase().as_str())
            })
        })
        .map(|file| file.path.clone())
        .collect();
    report(
        "no file is called utils, common, helpers or manager",
        "name it after what it does",
        &violations,
    )
}

/// Unfinished work belongs in an issue, not in the code.
#[test]
fn code_has_no_unfinished_work() -> Result<()> {
    // Split, so that the test does not find itself.
    let banned = [
        ["TO", "DO"],
        ["FIX", "ME"],
        ["XX", "X:"],
        ["unimpl", "emented!"],
        ["dbg", "!("],
    ]
    .map(|p| p.concat());
    let code = [
        ".rs", ".ts", ".tsx", ".proto", ".yaml", ".yml", ".css", ".sh", "Makefile",
    ];
    let mut violations = Vec::new();
    for file in files()?
        .iter()
        .filter(|file| code.iter().any(|end| file.path.ends_with(end)))
    {
        for (number, line) in file.text.lines().enumerate() {
            if banned.iter().any(|word| line.contains(word.as_str())) {
                violations.push(format!("{}:{}: {}", file.path, number + 1, line.trim()));
            }
        }
    }
    report(
        "no unfinished work in the code",
        "open an issue instead",
        &violations,
    )
}

#[test]
fn files_have_no_machine_specific_paths() -> Result<()> {
    let mut violations = Vec::new();
    for file in files()? {
        let lock = file.path.ends_with("package-lock.json");
        for (number, line) in file.text.lines().enumerate() {
            let path = ["/wo", "/ro", "/fa"]
                .iter()
                .zip(["rk/", "ot/", "rm/"])
                .any(|(a, b)| {
                    line.split(['"', '\'', ' ', '=', '('])
                        .any(|word| word.starts_with(&format!("{a}{b}")))
                });
            if path || (lock && line.contains("\"resolved\"")) {
                violations.push(format!("{}:{}: {}", file.path, number + 1, line.trim()));
            }
        }
    }
    report(
        "no absolute path of one machine, no download address in a lock file",
        "a clone must build on any machine",
        &violations,
    )
}

#[test]
fn documents_name_releases_by_version() -> Result<()> {
    let commits = ["34fe70b", "2925fb2", "07c3d15", "6904fd1"];
    let allowed = ["CHANGELOG.md", "CONTRIBUTING.md", "docs/operate/upgrade.md"];
    let violations: Vec<String> = files()?
        .iter()
        .filter(|file| file.path.ends_with(".md") && !allowed.contains(&file.path.as_str()))
        .filter(|file| commits.iter().any(|commit| file.text.contains(*commit)))
        .map(|file| file.path.clone())
        .collect();
    report(
        "only the changelog, the upgrade guide and CONTRIBUTING.md name a release by its commit",
        "readers know versions; put upgrade steps in the changelog",
        &violations,
    )
}

/// The protocol does not depend on the chat, and services do not import each other.
#[test]
fn dependencies_point_one_way() -> Result<()> {
    let allowed: BTreeMap<&str, &[&str]> = BTreeMap::from([
        ("paxos", &[][..]),
        ("proto", &[]),
        ("allocator", &[]),
        ("ops", &["allocator"]),
        ("tls", &[]),
        ("bucket", &[]),
        ("content", &["proto"]),
        ("images", &["content"]),
        ("outgoing", &[]),
        (
            "transfer",
            &["content", "outgoing", "frames", "proto", "sqlite"],
        ),
        ("sqlite", &[]),
        ("wal", &["paxos", "sqlite"]),
        ("paxos-node", &["paxos", "wal"]),
        ("paxos-kv", &["paxos-node"]),
        ("machine", &["paxos", "proto", "sqlite"]),
        ("files", &["machine"]),
        ("archive", &["paxos", "wal", "machine", "files", "proto"]),
        (
            "replica",
            &[
                "paxos", "wal", "machine", "files", "bucket", "proto", "ops", "tls",
            ],
        ),
        ("frames", &["proto"]),
        // gateway_layers.rs checks the gateway's crates.
        ("membership", &["proto", "ops", "tls"]),
        (
            "cluster-client",
            &["proto", "ops", "tls", "archive", "transfer"],
        ),
        (
            "archiver",
            &["cluster-client", "proto", "ops", "bucket", "archive"],
        ),
        (
            "supervisor",
            &["cluster-client", "proto", "ops", "tls", "archive"],
        ),
        (
            "cli-commands",
            &[
                "cluster-client",
                "archiver",
                "supervisor",
                "frames",
                "proto",
                "ops",
                "tls",
                "bucket",
                "archive",
                "content",
                "images",
                "outgoing",
                "transfer",
            ],
        ),
        (
            "chatterbox",
            &[
                "cli-commands",
                "commit",
                "gateway",
                "membership",
                "ops",
                "replica",
            ],
        ),
    ]);
    let metadata = metadata()?;
    let none = Vec::new();
    let packages = metadata["packages"].as_array().unwrap_or(&none);
    ensure!(
        packages.len() >= allowed.len(),
        "cargo metadata names {} packages",
        packages.len()
    );
    let names: Vec<&str> = packages
        .iter()
        .filter_map(|package| package["name"].as_str())
        .map(short_name)
        .collect();
    let mut violations = Vec::new();
    for package in packages {
        let name = short_name(package["name"].as_str().unwrap_or_default());
        let Some(may) = allowed.get(name) else {
            continue;
        };
        for dependency in package["dependencies"].as_array().unwrap_or(&none) {
            let other = short_name(dependency["name"].as_str().unwrap_or_default());
            let normal = dependency["kind"].is_null();
            if normal && names.contains(&other) && !may.contains(&other) {
                violations.push(format!("{name} must not depend on {other}"));
            }
        }
    }
    report(
        "crates depend on each other in one direction",
        "see the invariants in ARCHITECTURE.md",
        &violations,
    )
}

/// The name of a published package inside the workspace.
fn short_name(package: &str) -> &str {
    match package {
        "chatterbox-paxos-wal" => "wal",
        _ => package.strip_prefix("chatterbox-").unwrap_or(package),
    }
}

/// The core must have no clock, no I/O and no threads. `no_std` rules out those of the standard
/// library, and this test those of its dependencies.
#[test]
fn consensus_core_has_no_io() -> Result<()> {
    let lib = std::fs::read_to_string(root().join("services/paxos/core/src/lib.rs"))?;
    ensure!(lib.contains("#![no_std]"), "paxos has no `#![no_std]`");
    let output = Command::new("cargo")
        .args([
            "tree",
            "-p",
            "chatterbox-paxos",
            "-e",
            "normal",
            "--prefix",
            "none",
            "--offline",
        ])
        .current_dir(root())
        .output()?;
    let tree = String::from_utf8(output.stdout)?;
    ensure!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    let violations: Vec<String> = tree
        .lines()
        .filter(|line| {
            ["tokio", "rand", "rusqlite", "tonic", "getrandom"]
                .iter()
                .any(|name| line.split(' ').next() == Some(name))
        })
        .map(str::to_owned)
        .collect();
    report(
        "the consensus core is pure",
        "otherwise it could not be simulated and model-checked",
        &violations,
    )
}

/// A change to the sources that breaks a planted bug must update its patch.
#[test]
fn planted_bugs_match_the_sources() -> Result<()> {
    let root = root().canonicalize()?;
    let mut violations = Vec::new();
    for file in files()?.iter().filter(|file| file.path.ends_with(".patch")) {
        let output = Command::new("git")
            .args(["apply", "--check", &file.path])
            .current_dir(&root)
            .output()?;
        if !output.status.success() {
            violations.push(String::from_utf8_lossy(&output.stderr).trim().to_owned());
        }
    }
    report(
        "the patches in tests/bugs apply",
        "`make zoo` uses them to check that the tests detect bugs",
        &violations,
    )
}

/// Where each program declares its settings.
const SETTINGS: [(&str, &str); 3] = [
    ("REPLICA", "services/replica/src/config.rs"),
    ("GATEWAY", "services/gateway/config/src/lib.rs"),
    ("MEMBERSHIP", "services/membership/src/config.rs"),
];

/// The names of a program's environment variables, from the declaration in its source.
fn settings(program: &str, text: &str) -> Vec<String> {
    let declaration = text.split("ops::settings! {").nth(1).unwrap_or_default();
    let declaration = declaration.split("\n}").next().unwrap_or_default();
    declaration
        .lines()
        .filter_map(|line| line.trim().strip_prefix("pub ")?.split_once(": "))
        .map(|(key, _)| format!("CHATTERBOX_{program}_{}", key.to_uppercase()))
        .collect()
}

/// The schema lists the names, so that Helm refuses a misspelt one. The chart sets the others itself.
#[test]
fn chart_accepts_every_setting() -> Result<()> {
    let set_by_the_chart = "listen metrics tls allow_plaintext data cluster advertise membership name replicas zone leader_zone";
    let all = files()?;
    let text_of = |path: &str| {
        let found = all.iter().find(|file| file.path == path);
        found.map_or("", |file| file.text.as_str())
    };
    let schema = text_of("k8s/chart/values.schema.json");
    let mut violations = Vec::new();
    for (program, path) in SETTINGS {
        let declared = text_of(path);
        let names = settings("", declared);
        ensure!(!names.is_empty(), "{program} declares no settings");
        for name in names {
            let name = name.trim_start_matches("CHATTERBOX__").to_lowercase();
            let is_set = set_by_the_chart.split(' ').any(|one| one == name);
            if !is_set && !schema.contains(&format!("\"{name}\"")) {
                violations.push(format!("{program}: {name}"));
            }
        }
    }
    report(
        "the chart accepts every setting",
        "add its name to k8s/chart/values.schema.json",
        &violations,
    )
}

/// Every setting that a deployment file, a script or a document names must exist.
#[test]
fn named_settings_exist() -> Result<()> {
    let all = files()?;
    let mut known = Vec::new();
    for (program, path) in SETTINGS {
        let found = all.iter().find(|file| file.path == path);
        let own = found.map_or_else(Vec::new, |file| settings(program, &file.text));
        ensure!(
            own.len() > 5,
            "{path}: no declaration of settings was found"
        );
        known.extend(own);
        // Names a file with all settings.
        known.push(format!("CHATTERBOX_{program}_CONFIG"));
    }
    let mut violations = Vec::new();
    for file in &all {
        let named = file.path.starts_with("docker/")
            || file.path.starts_with("k8s/")
            || file.path == "Makefile"
            || file.path.ends_with(".md")
            || file.path.ends_with(".sh");
        if !named {
            continue;
        }
        for word in file
            .text
            .split(|c: char| !(c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_'))
        {
            let setting = ["REPLICA", "GATEWAY", "MEMBERSHIP"]
                .iter()
                .any(|program| word.starts_with(&format!("CHATTERBOX_{program}_")));
            // A bare prefix refers to all settings of a program.
            if setting && !word.ends_with('_') && !known.iter().any(|one| one == word) {
                violations.push(format!("{}: {word}", file.path));
            }
        }
    }
    report(
        "settings have the names that the programs read",
        "a misspelt variable is ignored, and the default applies",
        &violations,
    )
}
