//! Programs that were written against a release keep working: names may be added, never removed.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::Result;
use scenarios::released::{self, RELEASES, nothing_is_missing, recorded, recorded_of};

/// A client that speaks the routes and frames of the first release is answered with all names that
/// any release gave it, and the services measure under the same names.
#[tokio::test(flavor = "multi_thread")]
async fn understands_a_client_of_the_first_release() -> Result<()> {
    let (answers, metrics) = released::observe(None).await?;
    nothing_is_missing(&recorded("answers")?, &answers)?;
    nothing_is_missing(&recorded("metrics")?, &metrics)
}

/// The same for files, integrations and notifications, including what the gateway sends to other
/// programs. The OpenAPI description keeps each operation, parameter and property.
#[tokio::test(flavor = "multi_thread")]
async fn understands_a_client_of_later_releases() -> Result<()> {
    let (answers, description) = released::observe_additions(None).await?;
    nothing_is_missing(&recorded("additions")?, &answers)?;
    nothing_is_missing(&recorded("openapi")?, &description)
}

/// From the third release on, a script uses the routes, frames, Slack methods and MCP tools that the
/// release added.
#[tokio::test(flavor = "multi_thread")]
async fn answers_the_request_script_of_each_release() -> Result<()> {
    for release in &RELEASES[2..] {
        let responses = released::run_script(release, None).await?;
        nothing_is_missing(&recorded_of(release, "responses")?, &responses)?;
    }
    Ok(())
}

/// Protects manifests and scripts: each flag and each variable of the services is taken.
#[test]
fn accepts_released_settings() -> Result<()> {
    released::accepts_settings(None, &recorded("settings")?)
}

/// Protects programs that speak gRPC, and rolling upgrades: services, methods, messages and the
/// numbers of their fields stay.
#[test]
fn keeps_the_grpc_contract() -> Result<()> {
    let contract = released::grpc(proto::v1::FILE_DESCRIPTOR_SET)?;
    nothing_is_missing(&recorded("grpc")?, &contract)
}

/// Also covers the commands that no script below can run, such as `rescue` and `backup fetch`.
#[test]
fn keeps_all_commands_and_their_flags() -> Result<()> {
    nothing_is_missing(&recorded("flags")?, &released::flags(None)?)
}

#[test]
fn keeps_the_make_targets() -> Result<()> {
    let makefile = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../Makefile");
    let targets = released::make_targets(&std::fs::read_to_string(makefile)?);
    nothing_is_missing(&recorded("make")?, &targets)
}

/// Protects operators' scripts: each command of a release works with its flags, and what it says as
/// JSON has the same names.
#[test]
fn runs_the_operator_script_of_each_release() -> Result<()> {
    for release in RELEASES {
        let said = released::operate(release, None)?;
        nothing_is_missing(&recorded_of(release, "commands")?, &said)?;
    }
    Ok(())
}

#[test]
fn checks_every_recorded_release() -> Result<()> {
    let mut folders = BTreeSet::new();
    for entry in std::fs::read_dir(released::folder(""))? {
        folders.insert(entry?.file_name());
    }
    let listed = RELEASES.iter().map(Into::into).collect();
    assert_eq!(folders, listed, "RELEASES must name each folder");
    Ok(())
}
