//! The layers of the gateway's crates, and of the modules in its core.

use anyhow::{Context, Result, ensure};
use tidy::{files, metadata};

const CORE: &str = "services/gateway/core/src/";

/// The core's upper layer, which handles connections. Its other modules must not import these.
const TRANSPORT: [&str; 6] = [
    "app",
    "port",
    "read_queue",
    "scheduler",
    "socket",
    "task_group",
];

/// A crate may depend only on lower layers. `None`: the gateway must not use this crate of ours.
fn layer(name: &str) -> Option<u8> {
    match name {
        "gateway" => Some(5),
        "gateway-shared" => Some(3),
        "gateway-core" => Some(2),
        "gateway-blocks" | "gateway-config" => Some(1),
        "frames" | "proto" | "ops" | "tls" | "content" | "images" | "outgoing" | "transfer" => {
            Some(0)
        }
        feature => feature.starts_with("gateway-").then_some(4),
    }
}

fn may_depend(name: &str, other: &str) -> bool {
    layer(other).is_some() && layer(other) < layer(name)
}

#[test]
fn crates_depend_only_on_lower_layers() -> Result<()> {
    let (metadata, mut checked) = (metadata()?, 0);
    for package in metadata["packages"].as_array().context("no packages")? {
        let name = package["name"].as_str().context("no name")?;
        if !name.starts_with("gateway") {
            continue;
        }
        for dependency in package["dependencies"].as_array().context("no list")? {
            if dependency["kind"].is_null() && dependency["path"].is_string() {
                let other = dependency["name"].as_str().context("no name")?;
                ensure!(
                    may_depend(name, other),
                    "{name} must not depend on {other}: move the item down, or take it through a trait"
                );
                checked += 1;
            }
        }
    }
    ensure!(checked > 0, "cargo metadata names no gateway crates");
    Ok(())
}

#[test]
fn rejects_dependencies_on_features_and_other_services() {
    assert!(may_depend("gateway-slack", "gateway-shared"));
    assert!(!may_depend("gateway-slack", "gateway-sign-in"));
    assert!(!may_depend("gateway-core", "gateway-shared"));
    assert!(!may_depend("gateway-config", "gateway-core"));
    assert!(!may_depend("gateway", "machine"));
}

/// The transport modules that a file of the core names, but must not.
fn upward_imports(path: &str, text: &str) -> Vec<String> {
    let is_transport = |path: &str| TRANSPORT.iter().any(|module| path.starts_with(module));
    // Tests may use the real parts of any layer.
    if is_transport(path) || path.ends_with("/tests.rs") {
        return Vec::new();
    }
    let code = text.split("#[cfg(test)]\nmod tests {").next();
    let lines = code.unwrap_or_default().lines();
    let to_root = "super::".repeat(path.split('/').count());
    lines
        .filter(|line| !line.trim_start().starts_with("//"))
        .flat_map(|line| {
            let absolute = line.split("crate::").skip(1);
            absolute.chain(line.split(to_root.as_str()).skip(1))
        })
        .filter(|rest| is_transport(rest) || rest.starts_with('{'))
        .map(|rest| format!("{path}: {rest}"))
        .collect()
}

#[test]
fn keeps_the_cores_imports_pointing_down() -> Result<()> {
    let (mut violations, mut checked) = (Vec::new(), 0);
    for file in files()? {
        if let Some(path) = file.path.strip_prefix(CORE) {
            checked += usize::from(path.starts_with("socket/"));
            violations.extend(upward_imports(path, &file.text));
        }
    }
    ensure!(checked > 0, "{CORE} has no sockets");
    ensure!(
        violations.is_empty(),
        "a layer imports only those below it: move the item down, or take it through a trait\n  {}",
        violations.join("\n  ")
    );
    Ok(())
}

#[test]
fn finds_imports_that_point_up() {
    for (path, text, found) in [
        ("auth/callers.rs", "use crate::app::App;", 1),
        ("auth/callers.rs", "crate::socket::post()", 1),
        ("auth/callers.rs", "use super::super::app::App;", 1),
        ("auth/callers.rs", "use crate::{app, errors};", 1),
        ("auth.rs", "use crate::port;", 1),
        ("auth/callers.rs", "use crate::errors;", 0),
        ("socket.rs", "use crate::app::App;", 0),
    ] {
        assert_eq!(upward_imports(path, text).len(), found, "{path}: {text}");
    }
}
