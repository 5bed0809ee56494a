//! Requests that break off, race or stall take neither quota nor disk, nor the gateway from others.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use reqwest::{Client as Http, StatusCode};
use scenarios::{Client, Cluster};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};

use super::{MIB, TIMEOUT, Uploader, chunks, content, header, require_content, until};

/// Sends the head of a request, such as `GET files/1`. Each of `headers` ends with its line break.
async fn send_head(
    gateway: &str,
    client: &Client,
    route: &str,
    headers: &str,
) -> Result<TcpStream> {
    let (method, path) = route.split_once(' ').context("a method and a path")?;
    let (host, token) = (gateway.trim_start_matches("http://"), client.token());
    let head = format!(
        "{method} /api/v1/{path} HTTP/1.1\r\nHost: {host}\r\nAuthorization: Bearer {token}\r\n{headers}\r\n"
    );
    let mut connection = TcpStream::connect(host).await?;
    connection.write_all(head.as_bytes()).await?;
    Ok(connection)
}

/// Reads the head of a response, and nothing of its body.
async fn read_status(connection: &mut TcpStream) -> Result<u16> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        head.push(timeout(TIMEOUT, connection.read_u8()).await??);
    }
    let head = String::from_utf8(head)?;
    Ok(head.split(' ').nth(1).context("a status")?.parse()?)
}

#[tokio::test(flavor = "multi_thread")]
async fn gives_back_quota_and_disk_of_a_broken_upload() -> Result<()> {
    let quota = [("CHATTERBOX_GATEWAY_ACCOUNT_FILES_MIB", "4".to_owned())];
    let cluster = Cluster::start_tuned(1, &[], &quota).await?;
    let gateway = &cluster.gateway_urls[0];
    let alice = Client::sign_up(gateway, "alice").await?;
    let length = format!("Content-Length: {}\r\n", 4 * MIB);
    let mut broken = send_head(gateway, &alice, "PUT files/film", &length).await?;
    broken.write_all(&content(MIB + 3)).await?;
    let directory = cluster.replicas[0].data.join("files");
    let stored = || std::fs::read_dir(&directory).map_or(0, Iterator::count);
    until("a part is stored", || stored() == 1).await?;
    ensure!(alice.upload("plan", b"no").await.is_err(), "no quota");

    drop(broken);
    until("the part is deleted", || stored() == 0).await?;
    alice.upload("plan", &content(4 * MIB)).await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn bounds_and_collects_the_chunks_of_racing_requests() -> Result<()> {
    let cluster = Cluster::start(1).await?;
    let (gateway, data) = (&cluster.gateway_urls[0], &cluster.replicas[0].data);
    let mut alice = Client::sign_up(gateway, "alice").await?;
    let upload = Uploader::begin(gateway, &mut alice, 2000).await?;
    let file = upload.id().to_owned();
    let route = format!("PATCH uploads/{file}");
    let headers = "Tus-Resumable: 1.0.0\r\nUpload-Offset: 0\r\nContent-Length: 1999\r\n\
                   Content-Type: application/offset+octet-stream\r\nExpect: 100-continue\r\n";
    let mut racers = Vec::new();
    for letter in b'a'..=b'j' {
        let mut racer = send_head(gateway, upload.client, &route, headers).await?;
        // The gateway asks for the body when it has accepted the offset.
        ensure!(read_status(&mut racer).await? == 100);
        racers.push((letter, racer));
    }
    let mut statuses = Vec::new();
    for (letter, racer) in &mut racers {
        racer.write_all(&[*letter; 1999]).await?;
        statuses.push(read_status(racer).await?);
    }
    ensure!(
        statuses[0] == 204 && statuses[1..] == [400; 9],
        "{statuses:?}"
    );
    ensure!(chunks(data, &file) == 4, "{} chunks", chunks(data, &file));

    let content = [b'a'; 2000];
    upload.finish(&content).await?;
    until("only its own chunks are left", || chunks(data, &file) == 2).await?;
    require_content(&alice, &file, &content).await
}

#[tokio::test(flavor = "multi_thread")]
async fn serves_others_while_one_user_stalls_downloads() -> Result<()> {
    let cluster = Cluster::start(1).await?;
    let gateway = &cluster.gateway_urls[0];
    let alice = Client::sign_up(gateway, "alice").await?;
    let bob = Client::sign_up(gateway, "bob").await?;
    let note = alice.upload("plan", b"hello").await?;
    // More than the buffers of a connection take.
    let film = bob.upload("plan", &vec![0; 32 * MIB]).await?;
    let route = format!("GET files/{film}");
    let mut stalled = Vec::new();
    for _ in 0..64 {
        stalled.push(send_head(gateway, &bob, &route, "").await?);
    }
    let mut running = 0;
    let mut count_running = || {
        // Reading the status takes too little to move a download on.
        for connection in &stalled {
            let mut status = [0; 12];
            let read = connection.try_read(&mut status);
            running += usize::from(read.is_ok() && &status == b"HTTP/1.1 200");
        }
        running
    };
    let deadline = Instant::now() + TIMEOUT;
    while count_running() < 8 {
        ensure!(Instant::now() < deadline, "the downloads did not begin");
        sleep(Duration::from_millis(10)).await;
    }
    require_content(&alice, &note, b"hello").await?;
    ensure!(count_running() == 8, "one user has more than a share");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn answers_ranges_that_are_longer_than_the_file() -> Result<()> {
    let cluster = Cluster::start(1).await?;
    let gateway = &cluster.gateway_urls[0];
    let alice = Client::sign_up(gateway, "alice").await?;
    let get = |file: &str, range: &str| {
        let request = Http::new().get(format!("{gateway}/api/v1/files/{file}"));
        request
            .bearer_auth(alice.token())
            .header("Range", range)
            .send()
    };
    let empty = alice.upload("plan", b"").await?;
    let whole = get(&empty, "bytes=0-").await?;
    ensure!(whole.status() == StatusCode::OK, "{whole:?}");
    ensure!(whole.text().await?.is_empty());

    let short = alice.upload("plan", b"0123456789").await?;
    let end = get(&short, "bytes=-500").await?;
    ensure!(end.status() == StatusCode::PARTIAL_CONTENT, "{end:?}");
    ensure!(header(end.headers(), "content-range")? == "bytes 0-9/10");
    ensure!(end.text().await? == "0123456789");
    Ok(())
}
