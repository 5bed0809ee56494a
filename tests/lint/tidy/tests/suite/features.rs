//! `cargo test -p CRATE` must find the dependencies that `cargo test` has built. tests/support/unify says how.

use std::collections::BTreeSet;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use tidy::{metadata, root};

/// The crates of others that a test of this selection builds, each with its features.
fn dependencies(selection: &[&str]) -> Result<BTreeSet<String>> {
    let output = Command::new("cargo")
        .args([
            "tree", "--locked", "--prefix", "none", "--format", "{p} {f}",
        ])
        .args(selection)
        .current_dir(root())
        .output()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "cargo tree: {errors}");
    let tree = String::from_utf8(output.stdout)?;
    let of_others = tree.lines().filter(|line| !line.contains(" (/"));
    let lines = of_others.map(|line| line.trim_end_matches("(*)").trim().to_owned());
    Ok(lines.filter(|line| !line.is_empty()).collect())
}

#[test]
fn unify_has_every_feature_of_the_quick_tier() -> Result<()> {
    let (all, unified) = (dependencies(&[])?, dependencies(&["-p", "unify"])?);
    ensure!(all.len() > 100, "cargo tree lists {} crates", all.len());
    let missing: Vec<&String> = all.difference(&unified).collect();
    ensure!(
        missing.is_empty(),
        "add the dependency or the feature that brings these to tests/support/unify/Cargo.toml: {missing:#?}"
    );
    Ok(())
}

#[test]
fn the_tests_reuse_the_dependencies_of_the_quick_build() -> Result<()> {
    // Build dependencies have their own features, and would hide a difference.
    let edges = "--edges=normal,no-proc-macro";
    let quick = dependencies(&[edges, "-p", "chatterbox", "--features", "shared-build"])?;
    let tests = dependencies(&[edges, "-p", "unify"])?;
    let different: Vec<&String> = quick.difference(&tests).collect();
    ensure!(
        different.is_empty(),
        "update `shared-build` in services/cli/Cargo.toml: {different:#?}"
    );
    Ok(())
}

#[test]
fn every_crate_of_the_quick_tier_depends_on_unify() -> Result<()> {
    let metadata = metadata()?;
    let quick = metadata["workspace_default_members"].as_array();
    let quick = quick.context("cargo metadata names no default members")?;
    let packages = metadata["packages"].as_array().context("no packages")?;
    for package in packages.iter().filter(|one| quick.contains(&one["id"])) {
        let dependencies = package["dependencies"].as_array().context("no list")?;
        // A published crate must build and test without the product's dependencies.
        let is_published = package["publish"].is_null();
        ensure!(
            dependencies.iter().any(|one| one["name"] == "unify") != is_published,
            "{} needs `unify` among its dev-dependencies, unless it is published",
            package["name"]
        );
    }
    Ok(())
}

/// Failpoints let a caller crash a replica.
#[test]
fn a_release_build_has_no_failpoints() -> Result<()> {
    let has_failpoints = |options: &[&str]| -> Result<bool> {
        let all = dependencies(&[&["--edges=normal", "-p", "chatterbox"], options].concat())?;
        Ok(all.iter().any(|one| one.ends_with(" failpoints")))
    };
    ensure!(has_failpoints(&["--features", "shared-build"])?);
    ensure!(!has_failpoints(&[])?, "only `shared-build` may enable them");
    Ok(())
}
