//! The gateway's three floors: `transport` imports `features`, which import `shared`.

use anyhow::{Result, ensure};
use tidy::files;

const GATEWAY: &str = "services/gateway/src/";

/// The modules of the gateway's root that a file names, but must not.
fn upward_imports(path: &str, text: &str) -> Vec<String> {
    let allowed: &[&str] = match path.split(['/', '.']).next() {
        Some("shared") => &["shared"],
        Some("features") => &["shared", "features"],
        _ => return Vec::new(),
    };
    // Tests may use the real parts of any floor.
    if path.ends_with("/tests.rs") {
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
        .filter(|rest| !allowed.iter().any(|floor| rest.starts_with(floor)))
        .map(|rest| format!("{path}: {rest}"))
        .collect()
}

#[test]
fn keeps_the_gateways_imports_pointing_down() -> Result<()> {
    let (mut violations, mut checked) = (Vec::new(), 0);
    for file in files()? {
        if let Some(path) = file.path.strip_prefix(GATEWAY) {
            checked += usize::from(path.starts_with("features/"));
            violations.extend(upward_imports(path, &file.text));
        }
    }
    ensure!(checked > 0, "{GATEWAY} has no features");
    ensure!(
        violations.is_empty(),
        "a floor imports only those below it: move the item down, or take it through a trait\n  {}",
        violations.join("\n  ")
    );
    Ok(())
}

#[test]
fn finds_imports_that_point_up() {
    for (path, text, found) in [
        ("features/rooms.rs", "use crate::app::App;", 1),
        ("features/rooms.rs", "crate::transport::socket::post()", 1),
        ("features/rooms.rs", "use super::super::app::App;", 1),
        ("features/rooms.rs", "use crate::{app, shared};", 1),
        ("shared.rs", "use crate::features::rooms;", 1),
        ("features/rooms.rs", "use crate::shared::errors;", 0),
        ("transport/socket.rs", "use crate::features::rooms;", 0),
    ] {
        assert_eq!(upward_imports(path, text).len(), found, "{path}: {text}");
    }
}
