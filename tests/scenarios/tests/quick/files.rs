//! Files survive whatever messages survive: replicas that die during an upload, an exchanged disk, a
//! backup and its restore. And they are gone from the disks when their message is deleted.

mod limits;
mod replacement;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use rand::{Rng as _, SeedableRng as _};
use reqwest::header::HeaderMap;
use reqwest::{Client as Http, Method, RequestBuilder, Response, StatusCode};
use scenarios::client::GENERAL;
use scenarios::process::binary;
use scenarios::{Client, Cluster};
use serde_json::json;
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(40);
const MIB: usize = 1024 * 1024;

/// A user with a file to send.
struct Uploader<'a> {
    http: Http,
    client: &'a mut Client,
    /// `http://host:port/api/v1/uploads/ID`.
    url: String,
}

impl<'a> Uploader<'a> {
    async fn begin(gateway: &str, client: &'a mut Client, size: usize) -> Result<Self> {
        let http = Http::new();
        let uploads = format!("{gateway}/api/v1/uploads");
        let begun = tus(&http, client, Method::POST, &uploads)
            .header("Upload-Length", size)
            .header("Upload-Metadata", "filename cGxhbi5wZGY=")
            .send()
            .await?;
        ensure!(begun.status() == StatusCode::CREATED, "{begun:?}");
        let place = header(begun.headers(), "location")?;
        let url = format!("{gateway}/api/v1/{place}");
        Ok(Self { http, client, url })
    }

    fn id(&self) -> &str {
        self.url.rsplit('/').next().unwrap_or_default()
    }

    async fn offset(&self) -> Result<usize> {
        let request = tus(&self.http, self.client, Method::HEAD, &self.url);
        let answer = request.send().await?;
        Ok(header(answer.headers(), "upload-offset")?.parse()?)
    }

    async fn append(&self, offset: usize, content: &[u8]) -> Result<Response> {
        let request = tus(&self.http, self.client, Method::PATCH, &self.url)
            .header("Upload-Offset", offset)
            .header("Content-Type", "application/offset+octet-stream")
            .body(content.to_vec());
        Ok(request.send().await?)
    }

    /// Continues until everything has arrived, as a browser does on a bad day.
    async fn finish(&self, content: &[u8]) -> Result<()> {
        let until = tokio::time::Instant::now() + TIMEOUT;
        loop {
            if let Ok(offset) = self.offset().await {
                if offset == content.len() {
                    return Ok(());
                }
                let _ = self.append(offset, &content[offset..]).await;
            }
            ensure!(
                tokio::time::Instant::now() < until,
                "the upload did not end"
            );
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    async fn send(&mut self) -> Result<u64> {
        let (cid, file) = (Uuid::now_v7(), self.id().to_owned());
        let frame = json!({"t": "send", "cid": cid, "room": GENERAL, "body": "", "files": [file]});
        match self.client.request(frame, cid, TIMEOUT).await? {
            scenarios::Reply::Ack { seq, .. } => Ok(seq),
            other => anyhow::bail!("{other:?}"),
        }
    }
}

fn tus(http: &Http, client: &Client, method: Method, url: &str) -> RequestBuilder {
    let request = http.request(method, url).bearer_auth(client.token());
    request.header("Tus-Resumable", "1.0.0")
}

fn header<'a>(headers: &'a HeaderMap, name: &str) -> Result<&'a str> {
    Ok(headers
        .get(name)
        .with_context(|| format!("no {name}"))?
        .to_str()?)
}

fn content(size: usize) -> Vec<u8> {
    let mut content = vec![0; size];
    rand::rngs::StdRng::seed_from_u64(7).fill(&mut content[..]);
    content
}

/// The chunks of a file on the disk of a replica.
fn chunks(data: &Path, file: &str) -> usize {
    std::fs::read_dir(data.join("files").join(file)).map_or(0, Iterator::count)
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_the_headers_that_tus_requires() -> Result<()> {
    let cluster = Cluster::start(1).await?;
    let gateway = &cluster.gateway_urls[0];
    let mut alice = Client::sign_up(gateway, "alice").await?;
    let upload = Uploader::begin(gateway, &mut alice, 10).await?;
    let patched = upload.append(0, b"part").await?;
    let head = tus(&upload.http, upload.client, Method::HEAD, &upload.url);
    let head = head.send().await?;
    let expires = header(patched.headers(), "upload-expires")?;
    ensure!(expires == header(head.headers(), "upload-expires")?);
    ensure!(header(head.headers(), "upload-metadata")? == "filename cGxhbi5wZGY=");
    for method in [Method::HEAD, Method::PATCH, Method::DELETE] {
        let anonymous = upload.http.request(method, &upload.url);
        let refused = anonymous.header("Tus-Resumable", "1.0.0").send().await?;
        ensure!(refused.status() == StatusCode::UNAUTHORIZED, "{refused:?}");
        ensure!(header(refused.headers(), "tus-resumable")? == "1.0.0");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn serves_a_client_that_only_posts_and_ends_the_endpoint_with_a_slash() -> Result<()> {
    let cluster = Cluster::start(1).await?;
    let gateway = &cluster.gateway_urls[0];
    let alice = Client::sign_up(gateway, "alice").await?;
    let (http, uploads) = (Http::new(), format!("{gateway}/api/v1/uploads/"));
    let post = |method: &str, url: &str| {
        tus(&http, &alice, Method::POST, url).header("X-HTTP-Method-Override", method)
    };
    let begun = post("POST", &uploads).header("Upload-Length", "10");
    let begun = begun.send().await?.error_for_status()?;
    let url = begun.url().join(header(begun.headers(), "location")?)?;
    let url = url.as_str();
    let patch = post("PATCH", url)
        .header("Upload-Offset", "0")
        .header("Content-Type", "application/offset+octet-stream");
    patch.body("part").send().await?.error_for_status()?;
    let head = post("HEAD", url).send().await?;
    ensure!(header(head.headers(), "upload-offset")? == "4");
    for (method, url, status) in [
        ("OPTIONS", uploads.as_str(), 204),
        ("DELETE", uploads.as_str(), 405),
        ("OPTIONS", url, 204),
        ("PUT", url, 405),
        ("DELETE", url, 204),
        ("HEAD", url, 404),
    ] {
        let response = post(method, url).send().await?;
        ensure!(
            response.status().as_u16() == status,
            "{method}: {response:?}"
        );
    }
    Ok(())
}

/// An upload is interrupted, a follower dies, then the leader. The file arrives whole, the replicas
/// that missed a part fetch it, and a deleted message takes its file from all disks.
#[tokio::test(flavor = "multi_thread")]
async fn completes_an_upload_while_replicas_die() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let gateway = cluster.gateway_urls[0].clone();
    let mut alice = Client::sign_up(&gateway, "alice").await?;
    alice.connect().await?;
    let content = content(20 * MIB + 12_345);
    let mut upload = Uploader::begin(&gateway, &mut alice, content.len()).await?;
    let half = 7 * MIB + 99;
    let answer = upload.append(0, &content[..half]).await?;
    ensure!(answer.status() == StatusCode::NO_CONTENT, "{answer:?}");
    ensure!(upload.offset().await? == half);
    let wrong = upload.append(0, &content[..10]).await?;
    ensure!(wrong.status() == StatusCode::CONFLICT, "{wrong:?}");

    let leader = cluster.leader(TIMEOUT).await?;
    let follower = cluster.others(leader)[0];
    cluster.replicas[follower].process.kill();
    let file = upload.id().to_owned();
    let continuing = upload.finish(&content);
    let killing = async {
        let goes_on = || chunks(&cluster.replicas[leader].data, &file) > 8;
        until("the upload goes on without the follower", goes_on).await?;
        cluster.replicas[follower].process.restart()?;
        cluster.replicas[leader].process.kill();
        cluster.leader(TIMEOUT).await?;
        cluster.replicas[leader].process.restart()
    };
    let (continued, killed) = tokio::join!(continuing, killing);
    continued?;
    killed?;
    let seq = upload.send().await?;
    require_content(&alice, &file, &content).await?;

    // 8 before the interruption, and at least 14 after it.
    let disks: Vec<_> = cluster
        .replicas
        .iter()
        .map(|replica| replica.data.clone())
        .collect();
    let is_whole = || disks.iter().all(|data| chunks(data, &file) >= 22);
    until("every replica has the whole file", is_whole).await?;
    alice
        .change(json!({"t": "delete", "room": GENERAL, "seq": seq}))
        .await?;
    ensure!(alice.file(&file).await? == Err(404));
    let is_gone = || {
        disks
            .iter()
            .all(|data| !data.join("files").join(&file).exists())
    };
    until("no replica has the deleted file", is_gone).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_download_waits_for_the_replica_that_has_the_file() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let gateway = cluster.gateway_urls[0].clone();
    let mut alice = Client::sign_up(&gateway, "alice").await?;
    alice.connect().await?;
    let content = content(1000);
    let mut upload = Uploader::begin(&gateway, &mut alice, content.len()).await?;
    upload.finish(&content).await?;
    upload.send().await?;
    let file = upload.id().to_owned();
    let is_stored = || (cluster.replicas.iter()).all(|replica| chunks(&replica.data, &file) == 1);
    until("every replica has the file", is_stored).await?;

    let holder = cluster.others(cluster.leader(TIMEOUT).await?)[0];
    cluster.replicas[holder].process.kill();
    for other in cluster.others(holder) {
        std::fs::remove_dir_all(cluster.replicas[other].data.join("files").join(&file))?;
    }
    let restarting = async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        cluster.replicas[holder].process.restart()
    };
    tokio::try_join!(require_content(&alice, &file, &content), restarting)?;
    Ok(())
}

async fn require_content(client: &Client, file: &str, content: &[u8]) -> Result<()> {
    match client.file(file).await.context("download the file")? {
        Ok(found) => ensure!(found == content, "the file has changed"),
        Err(status) => anyhow::bail!("the download was refused with {status}"),
    }
    Ok(())
}

async fn until(what: &str, holds: impl Fn() -> bool) -> Result<()> {
    let until = tokio::time::Instant::now() + TIMEOUT;
    while !holds() {
        ensure!(tokio::time::Instant::now() < until, "not in time: {what}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    Ok(())
}

/// `chatterbox send` must deliver its files and text once, although the leader dies meanwhile, and
/// change nothing if a file is missing.
#[tokio::test(flavor = "multi_thread")]
async fn sends_files_from_a_script() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let gateway = cluster.gateway_urls[0].clone();
    let directory = tempfile::tempdir()?;
    let (small, large) = ("März 'a'.csv", "film.bin");
    let content = content(60 * MIB);
    std::fs::write(directory.path().join(small), "a;b\n")?;
    std::fs::write(directory.path().join(large), &content)?;
    let send = |files: &[&str], text: &str| {
        let mut command = tokio::process::Command::new(binary("chatterctl")?);
        command
            .args(["send", "--name", "robot", "--url", &gateway])
            .args(files.iter().flat_map(|file| ["--file", file]))
            .arg(text)
            .env("XDG_STATE_HOME", directory.path())
            .current_dir(directory.path());
        anyhow::Ok(command)
    };
    let refused = send(&["missing.txt"], "not this")?.output().await?;
    let error = String::from_utf8_lossy(&refused.stderr);
    ensure!(
        !refused.status.success() && error.contains("missing.txt"),
        "{error}"
    );

    let leader = cluster.leader(TIMEOUT).await?;
    let sending = send(&[small, large], "the night's results")?
        .stderr(std::process::Stdio::inherit())
        .spawn()?;
    let data = &cluster.replicas[leader].data;
    let is_under_way = || {
        let files = std::fs::read_dir(data.join("files")).into_iter().flatten();
        let mut names = files.flatten().map(|file| file.file_name());
        names.any(|name| chunks(data, &name.to_string_lossy()) > 2)
    };
    until("the large file is under way", is_under_way).await?;
    cluster.replicas[leader].process.kill();
    ensure!(sending.wait_with_output().await?.status.success());

    let alice = Client::sign_up(&gateway, "alice").await?;
    let history = alice.whole_history(GENERAL).await?;
    let sent: Vec<_> = history
        .iter()
        .filter(|event| event["kind"] == "message")
        .collect();
    let [message] = sent[..] else {
        anyhow::bail!("{sent:?}");
    };
    ensure!(message["body"] == "the night's results" && message["files"][0]["name"] == small);
    let id = message["files"][1]["id"].to_string();
    ensure!(alice.file(id.trim_matches('"')).await? == Ok(content));
    Ok(())
}
