//! Writes a fixture: runs a cluster, records what its people can read, and packs its data.

use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use flate2::Compression;
use flate2::write::GzEncoder;
use proto::v1::chat_client::ChatClient;
use proto::v1::command::Body;
use proto::v1::submit_response::Kind;
use proto::v1::{Command, Outcome, PostMessage, SubmitRequest, outcome};
use tempfile::TempDir;
use tokio_stream::StreamExt as _;
use uuid::Uuid;
use wire::Account;

use super::conversation::{NAMES, PASSWORD, arrive, live, live_on};
use super::outside::{Outside, PREVIEW_NETWORKS};
use super::{
    BACKUP, Formats, Person, REPLICAS, SEEN, SOON, Seen, answer, history, integrations, pictures,
    sign_in, slack_bot, working_day,
};
use crate::client::GENERAL;
use crate::{Client, Cluster};

/// A fixture lies in the repository for ever.
const FIXTURE_BYTES_MAX: u64 = 400 * 1024;
/// The replica whose state is older than its log.
const LAGGING: usize = 2;
/// What every person reads, below `/api/v1`.
const PATHS: &[&str] = &[
    "commands",
    "emoji",
    "groups",
    "later?messages=true",
    "me",
    "me/notifications",
    "me/sections",
    "me/blocked",
    "me/sessions",
    "mentions",
    "people",
    "reminders",
    "rooms",
    "rooms/1/files",
    "rooms/1/members",
    "rooms/1/pins",
    "search?q=mistake",
    "settings",
    "team",
    "threads",
    "unread",
];
/// What only the owner may read.
const OWNER_PATHS: &[&str] = &[
    "audit?limit=200",
    "bots",
    "hooks",
    "invitations",
    "legal-holds/people",
    "link-previews",
    "outgoing-hooks",
    "retention",
    "sign-in/settings",
    "storage",
    "unclaimed",
];

/// Has a new cluster of these programs (`None`: those of the workspace) live through one of
/// everything, stops it, and keeps its data: returns the path of the fixture.
///
/// # Errors
/// When the cluster does not do what it should, or its data are larger than a fixture may be.
pub async fn make(programs: Option<&Path>) -> Result<PathBuf> {
    let mut outside = Outside::at(integrations::ADDRESS).await?;
    let mut settings = outside.gateway_settings();
    settings.push((PREVIEW_NETWORKS, "127.0.0.1".to_owned()));
    let mut cluster = Cluster::start_of(programs, REPLICAS, &[], &settings).await?;
    let base = cluster.gateway_urls[0].clone();
    let mut people = Vec::new();
    for (name, password) in NAMES.iter().zip([Some(PASSWORD), Some(PASSWORD), None]) {
        people.push(arrive(&base, name, password).await?);
    }
    let files = send_files(&mut people[2].0).await?;
    let mut rooms = live(&mut people).await?;
    let older = keep_state(&mut cluster).await?;
    let (mut lena, _) = arrive(&base, "Lena", None).await?;
    let private = serde_json::json!({"t": "create", "name": "links", "private": true});
    let unseen_room = lena.change(private).await?["room"].as_u64();
    let tail = live_on(&base, &mut people).await?;
    rooms.iter_mut().take(2).for_each(|rooms| rooms.push(tail));
    pictures::add(&base, &people[0].1, &outside).await?;
    let (protected, emil, of_sign_in) = sign_in::add(&cluster, &people[0].1, &mut outside).await?;
    let integrations = integrations::add(&base, &people, &mut outside).await?;
    rooms[0].push(integrations.reminder_room);
    let assistant = slack_bot::add(&base, &people[0].1).await?;
    working_day::add(&base, &people).await?;
    rooms[0].extend(history::add(&cluster, programs, &people[0].1).await?);
    working_day::restrict(&base, &people, emil.user).await?;
    working_day::manage(&base, &people, emil.user).await?;
    working_day::vote(&base, &people).await?;
    working_day::start_huddle(&base, &people).await?;
    let mut seen = Seen {
        people: Vec::new(),
        files,
        integrations: Some(integrations),
        protected: Some(protected),
        assistant: Some(assistant),
    };
    for (index, (client, account)) in people.iter().enumerate() {
        let mut paths = paths(client, index == 0).await?;
        if index == 0 {
            paths.extend_from_slice(&of_sign_in);
        }
        let mut person = read_view(client, account, NAMES[index], &rooms[index], &paths).await?;
        person.password = (index < 2).then(|| PASSWORD.to_owned());
        seen.people.push(person);
    }
    let (client, paths) = (Client::with(&base, emil.clone()), ["me".to_owned()]);
    let emil = read_view(&client, &emil, "Emil", &[], &paths).await?;
    seen.people.push(emil);
    // Without a gateway, the preview of this link stays queued.
    cluster.gateways.remove(0).stop(SOON)?;
    let link = PostMessage {
        room: unseen_room.context("a private room")?,
        body: outside.url("/queued.gif"),
        ..Default::default()
    };
    submit(&cluster, lena.user, Body::PostMessage(link)).await?;
    let backup = cluster.directory().join(BACKUP);
    run_cli(&cluster, programs, &["backup"], &backup).await?;
    seen.expect_audit_entry("backup_started");
    // A replica that had not applied the end of the log would be no less right, but another fixture.
    cluster.equal_chains(&cluster.all(), SOON).await?;
    cluster.stop()?;
    put_back(&older, &cluster.replicas[LAGGING].data)?;
    // The lagging replica shows that a write-ahead log opens; three would double the fixture's size.
    for replica in &cluster.replicas[..LAGGING] {
        let state = rusqlite::Connection::open(replica.data.join("state.db"))?;
        state.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |_| Ok(()))?;
    }
    let path = Formats::of(&cluster.replicas[0].data)?.path();
    pack(&cluster, &seen, &path)?;
    Ok(path)
}

/// Sends a small file, and one of two chunks that compresses well.
async fn send_files(client: &mut Client) -> Result<Vec<(String, String)>> {
    let mut files = Vec::new();
    for (name, content) in [
        ("plan.txt", "What comes next".to_owned()),
        ("long.txt", "A line of a long file.\n".repeat(46_000)),
    ] {
        let id = client.send_file(GENERAL, name, content.as_bytes()).await?;
        files.push((id, content));
    }
    Ok(files)
}

/// Submits a command to the leader, as a gateway does.
pub(super) async fn submit(cluster: &Cluster, author: u64, body: Body) -> Result<outcome::Result> {
    let mut chat = ChatClient::new(cluster.channel(cluster.leader(SOON).await?).await?);
    let command = Command {
        cid: Uuid::now_v7().into_bytes().to_vec().into(),
        author,
        body: Some(body),
        ..Default::default()
    };
    let request = SubmitRequest {
        command: Some(command),
        ..Default::default()
    };
    let requests = tokio_stream::once(request).chain(tokio_stream::pending());
    let answer = chat.submit(requests).await?.into_inner().message().await?;
    match answer.and_then(|answer| answer.kind) {
        Some(Kind::Outcome(Outcome {
            result: Some(result),
            ..
        })) if !matches!(result, outcome::Result::Refusal(_)) => Ok(result),
        other => bail!("the command failed: {other:?}"),
    }
}

/// Unlike [`Cluster::ctl`], runs the CLI of the version that writes the fixture.
pub(super) async fn run_cli(
    cluster: &Cluster,
    programs: Option<&Path>,
    command: &[&str],
    path: &Path,
) -> Result<()> {
    let program = match programs {
        Some(folder) => folder.join("chatterctl"),
        None => crate::process::binary("chatterctl")?,
    };
    let output = tokio::process::Command::new(program)
        .args(command)
        .arg(path)
        .args(["--membership", &cluster.membership_url])
        .output()
        .await?;
    ensure!(output.status.success(), "{command:?}: {output:?}");
    Ok(())
}

/// A copy of one replica's state as it is now.
async fn keep_state(cluster: &mut Cluster) -> Result<TempDir> {
    cluster.equal_chains(&cluster.all(), SOON).await?;
    let replica = &mut cluster.replicas[LAGGING];
    replica.process.stop(SOON)?;
    let kept = TempDir::new()?;
    for file in state_files(&replica.data)? {
        let name = file.file_name().context("a name")?;
        std::fs::copy(&file, kept.path().join(name))?;
    }
    replica.process.restart()?;
    cluster
        .until(LAGGING, SOON, |status| {
            status.admitted && status.leader != 0
        })
        .await?;
    Ok(kept)
}

/// The state goes back to the copy, as after a loss of power: the tail of the log has the rest.
fn put_back(kept: &TempDir, data: &Path) -> Result<()> {
    for file in state_files(data)? {
        std::fs::remove_file(file)?;
    }
    for file in state_files(kept.path())? {
        let name = file.file_name().context("a name")?;
        std::fs::copy(&file, data.join(name))?;
    }
    Ok(())
}

fn state_files(directory: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        let is_state = entry.file_name().to_string_lossy().starts_with("state.db");
        files.extend(is_state.then(|| entry.path()));
    }
    ensure!(!files.is_empty(), "{} has no state", directory.display());
    Ok(files)
}

async fn paths(client: &Client, is_owner: bool) -> Result<Vec<String>> {
    let own = if is_owner { OWNER_PATHS } else { &[] };
    let mut paths: Vec<String> = PATHS.iter().chain(own).map(|&path| path.into()).collect();
    let history = client.whole_history(GENERAL).await?;
    let first = history.iter().find(|event| event["replies"].is_u64());
    let first = first.context("a message with a reply")?;
    for what in ["replies", "versions"] {
        paths.push(format!("rooms/1/messages/{}/{what}", first["seq"]));
    }
    Ok(paths)
}

/// Records the histories of these rooms and the answers at these paths, without a password.
pub(super) async fn read_view(
    client: &Client,
    account: &Account,
    name: &str,
    rooms: &[u64],
    paths: &[String],
) -> Result<Person> {
    let mut histories = Vec::new();
    for room in rooms {
        histories.push((*room, client.whole_history(*room).await?));
    }
    let mut answers = Vec::new();
    for path in paths {
        let path = format!("/api/v1/{path}");
        let answer = answer(client, &path).await?;
        answers.push((path, answer));
    }
    Ok(Person {
        name: name.to_owned(),
        password: None,
        user: account.user,
        token: account.token.clone(),
        answers,
        histories,
    })
}

pub(super) fn pack(cluster: &Cluster, seen: &Seen, path: &Path) -> Result<()> {
    let root = cluster.directory();
    let gzip = GzEncoder::new(File::create(path)?, Compression::best());
    let mut archive = tar::Builder::new(gzip);
    archive.mode(tar::HeaderMode::Deterministic);
    for entry in std::fs::read_dir(root)? {
        let entry = entry?;
        // The files beside them are what the processes printed.
        if entry.file_type()?.is_dir() {
            archive.append_dir_all(entry.file_name(), entry.path())?;
        }
    }
    let text = serde_json::to_vec_pretty(seen)?;
    let mut header = tar::Header::new_gnu();
    header.set_size(u64::try_from(text.len())?);
    header.set_mode(0o644);
    header.set_cksum();
    archive.append_data(&mut header, SEEN, text.as_slice())?;
    archive.into_inner()?.finish()?;
    let bytes = std::fs::metadata(path)?.len();
    ensure!(
        bytes <= FIXTURE_BYTES_MAX,
        "{} has {bytes} bytes, more than {FIXTURE_BYTES_MAX}: let people do less in it",
        path.display()
    );
    Ok(())
}
