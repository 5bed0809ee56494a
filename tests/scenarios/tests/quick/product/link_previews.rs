//! Previews of links, fetched from a site of the test.

use std::convert::Infallible;
use std::future::pending;

use anyhow::{Context as _, Result};
use axum::Router;
use axum::body::Body;
use axum::http::{HeaderMap, Uri, header};
use axum::response::{Html, IntoResponse as _, Redirect, Response};
use futures_util::{StreamExt as _, stream};
use scenarios::client::GENERAL;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;

use super::pictures::{GIF, download};
use super::support::chat::Chat;
use super::support::clock::MINUTE_MS;
use super::support::user::{NO_BODY, User, assert_fields, column};
use super::support::wait::{Deadline, TIMEOUT};

const NETWORKS: (&str, &str) = ("CHATTERBOX_GATEWAY_LINK_PREVIEW_NETWORKS", "127.0.0.1");

/// Runs until the runtime of the test ends.
struct Site {
    url: String,
    /// The path of each request.
    requests: mpsc::Receiver<String>,
    /// `/held` responds once this is `true`.
    release: watch::Sender<bool>,
}

impl Site {
    async fn start(host: &str) -> Result<Self> {
        let listener = TcpListener::bind((host, 0)).await?;
        let url = format!("http://{}", listener.local_addr()?);
        let (sender, requests) = mpsc::channel(100);
        let (release, released) = watch::channel(false);
        let router = Router::new().fallback(move |uri: Uri, headers: HeaderMap| {
            // An error means that the test has ended.
            let _ = sender.try_send(uri.path().to_owned());
            respond(uri, headers, released.clone())
        });
        tokio::spawn(axum::serve(listener, router).into_future());
        Ok(Self {
            url,
            requests,
            release,
        })
    }

    async fn next(&mut self) -> Result<String> {
        timeout(TIMEOUT, self.requests.recv())
            .await?
            .context("a request")
    }
}

async fn respond(uri: Uri, headers: HeaderMap, mut released: watch::Receiver<bool>) -> Response {
    let page = "<title>Plan &lt;B&gt;</title><meta name=description content='For May'>\
                <meta property=og:image content=/picture>";
    match uri.path() {
        _ if headers.contains_key(header::COOKIE) => Html("<title>A cookie").into_response(),
        "/redirect" => {
            let target = Redirect::to(uri.query().unwrap_or_default());
            ([(header::SET_COOKIE, "seen=1")], target).into_response()
        }
        "/picture" => ([(header::CONTENT_TYPE, "image/gif")], GIF).into_response(),
        "/long" => {
            let late = "<meta name=description content=Late>";
            Html(format!(
                "<title>Long</title>{}{late}",
                " ".repeat(1_000_000)
            ))
            .into_response()
        }
        "/gallery" => Html(
            "<title>Gallery</title><base href=/store/><meta property=og:image content=drawing>\
             <meta property=og:image content=untyped>",
        )
        .into_response(),
        "/store/drawing" => ([(header::CONTENT_TYPE, "image/svg+xml")], "<svg/>").into_response(),
        "/store/untyped" => ([(header::CONTENT_TYPE, "binary/octet-stream")], GIF).into_response(),
        "/stalls" => {
            let head = stream::iter([Ok::<_, Infallible>("<title>Stalls</title>")]);
            Html(Body::from_stream(head.chain(stream::pending()))).into_response()
        }
        "/never" => pending().await,
        "/held" => {
            // An error means that the test has ended.
            drop(released.wait_for(|is_released| *is_released).await);
            Html(page).into_response()
        }
        _ => Html(page).into_response(),
    }
}

async fn start_enabled(settings: &[(&'static str, &str)]) -> Result<Chat> {
    let chat = Chat::start_with(settings).await?;
    let enable = json!({"enabled": true});
    chat.owner.expect(204, "PUT link-previews", enable).await?;
    Ok(chat)
}

async fn previews(user: &User, seq: u64) -> Result<Value> {
    let path = format!("rooms/{GENERAL}/messages/{seq}/previews");
    Ok(user.get(&path).await?["previews"].clone())
}

async fn wait_for_previews(user: &User, seq: u64) -> Result<Value> {
    let deadline = Deadline::start();
    loop {
        let found = previews(user, seq).await?;
        if found != json!([]) {
            return Ok(found);
        }
        deadline.retry("no preview").await?;
    }
}

/// The entry in the admins' list, once it has an error.
async fn wait_for_failure(chat: &Chat) -> Result<Value> {
    let deadline = Deadline::start();
    loop {
        let list = chat.owner.get("jobs").await?;
        let mut entries = list["jobs"].as_array().context("jobs")?.iter();
        let has_failed = |job: &&Value| job["kind"] == "link_preview" && job["error"].is_string();
        if let Some(entry) = entries.find(has_failed) {
            return Ok(entry.clone());
        }
        deadline.retry(&format!("no failure: {list}")).await?;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn shows_a_preview_live_and_in_history_until_its_author_removes_it() -> Result<()> {
    let (chat, mut site) = (
        Chat::start_with(&[NETWORKS]).await?,
        Site::start("127.0.0.1").await?,
    );
    let enable = json!({"enabled": true});
    chat.require_admin_for(&[
        ("GET link-previews", NO_BODY),
        ("PUT link-previews", enable.clone()),
    ])
    .await?;
    let ann = chat.member("Ann").await?;
    ann.post(GENERAL, &format!("{}/before", site.url)).await?;
    chat.owner.expect(204, "PUT link-previews", enable).await?;

    let mut socket = chat.owner.connect().await?;
    let link = format!("{}/redirect?/page", site.url);
    let seq = ann
        .post(GENERAL, &format!("`{}/code` and {link}.", site.url))
        .await?;
    socket.read_to(GENERAL, seq + 1, TIMEOUT).await?;
    let changed = json!({"kind": "reaction_removed", "of": seq, "emoji": ""});
    assert_fields(&socket.events[&GENERAL][&(seq + 1)], &changed);
    let found = previews(&chat.owner, seq).await?;
    let expected =
        json!({"url": link, "site": "127.0.0.1", "title": "Plan <B>", "description": "For May"});
    assert_fields(&found[0], &expected);
    assert_eq!(chat.owner.messages(GENERAL).await?[1]["previews"], found);
    let picture = &found[0]["picture"]["id"];
    let response = download(&chat, &chat.owner, picture).await?;
    assert_eq!(response.headers()["content-type"], "image/jpeg");
    for path in ["/redirect", "/page", "/picture"] {
        assert_eq!(site.next().await?, path);
    }
    assert!(site.requests.is_empty());

    let remove = format!("POST rooms/{GENERAL}/messages/{seq}/previews/remove");
    chat.owner
        .expect(403, &remove, json!({"url": link}))
        .await?;
    ann.expect(204, &remove, json!({"url": link})).await?;
    assert_eq!(previews(&ann, seq).await?, json!([]));
    assert_eq!(download(&chat, &ann, picture).await?.status(), 404);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn leaves_the_networks_of_webhooks_alone() -> Result<()> {
    // `outgoing_networks` has this address.
    let (chat, site) = (start_enabled(&[]).await?, Site::start("127.0.0.1").await?);
    chat.owner.post(GENERAL, &site.url).await?;
    let error = "A link was blocked. It must be a public HTTPS URL or point to a host in link_preview_networks.";
    assert_fields(
        &wait_for_failure(&chat).await?,
        &json!({"enabled": true, "error": error}),
    );
    assert!(site.requests.is_empty());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn fetches_no_link_of_a_call() -> Result<()> {
    let (chat, site) = (
        start_enabled(&[NETWORKS]).await?,
        Site::start("127.0.0.1").await?,
    );
    let calls = site.url.replace("http:", "https:");
    let team = json!({"call_url": format!("{calls}/call/{{room}}")});
    chat.owner.expect(204, "PATCH team", team).await?;
    // Only the first three links of a message are fetched.
    let text = format!("{calls}/call/a {calls}/call/b {calls}/call/c {}", site.url);
    let seq = chat.owner.post(GENERAL, &text).await?;
    assert_eq!(
        wait_for_previews(&chat.owner, seq).await?[0]["url"],
        site.url
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn checks_each_redirect_and_reads_only_the_beginning_of_a_page() -> Result<()> {
    let (chat, site) = (
        start_enabled(&[NETWORKS]).await?,
        Site::start("127.0.0.1").await?,
    );
    let unlisted = Site::start("127.0.0.2").await?;
    let text = format!(
        "{0}/redirect?{1}/page {0}/long {0}/picture",
        site.url, unlisted.url
    );
    let seq = chat.owner.post(GENERAL, &text).await?;
    let found = wait_for_previews(&chat.owner, seq).await?;
    assert_eq!(column(&found, "title"), json!(["Long", null]));
    assert_eq!(column(&found, "description"), json!([null, null]));
    assert_fields(&found[1]["picture"], &json!({"width": 1, "height": 1}));
    let error = wait_for_failure(&chat).await?["error"].to_string();
    assert!(error.contains("link_preview_networks"), "{error}");
    assert!(unlisted.requests.is_empty());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn takes_the_first_picture_that_can_be_shown() -> Result<()> {
    let (chat, mut site) = (
        start_enabled(&[NETWORKS]).await?,
        Site::start("127.0.0.1").await?,
    );
    let seq = chat
        .owner
        .post(GENERAL, &format!("{}/gallery", site.url))
        .await?;
    let found = wait_for_previews(&chat.owner, seq).await?;
    assert_fields(&found[0]["picture"], &json!({"width": 1, "height": 1}));
    for path in ["/gallery", "/store/drawing", "/store/untyped"] {
        assert_eq!(site.next().await?, path);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn gives_up_on_a_slow_site_without_delaying_other_previews() -> Result<()> {
    let (chat, mut site) = (
        start_enabled(&[NETWORKS]).await?,
        Site::start("127.0.0.1").await?,
    );
    let slow = chat
        .owner
        .post(GENERAL, &format!("{0}/never {0}/stalls", site.url))
        .await?;
    let mut paths = [site.next().await?, site.next().await?];
    paths.sort();
    assert_eq!(paths, ["/never", "/stalls"]);
    let held = chat
        .owner
        .post(GENERAL, &format!("{}/held", site.url))
        .await?;
    assert_eq!(site.next().await?, "/held");
    let seq = chat
        .owner
        .post(GENERAL, &format!("{}/page", site.url))
        .await?;
    wait_for_previews(&chat.owner, seq).await?;
    // If the last preview had waited for the others, this one would have been given up.
    site.release.send(true)?;
    wait_for_previews(&chat.owner, held).await?;
    let entry = wait_for_failure(&chat).await?;
    assert_eq!(entry["error"], "A site did not respond within 5 s.");
    // The beginning of a page is enough.
    let found = wait_for_previews(&chat.owner, slow).await?;
    assert_eq!(column(&found, "title"), json!(["Stalls"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn makes_a_preview_that_a_crash_has_interrupted() -> Result<()> {
    let (mut chat, mut site) = (
        start_enabled(&[NETWORKS]).await?,
        Site::start("127.0.0.1").await?,
    );
    let seq = chat
        .owner
        .post(GENERAL, &format!("{}/held", site.url))
        .await?;
    assert_eq!(site.next().await?, "/held");
    chat.cluster.gateways[0].kill();
    site.release.send(true)?;
    // The lease of the killed gateway runs out.
    chat.clock.advance(2 * MINUTE_MS)?;
    chat.crash().await?;
    let found = wait_for_previews(&chat.owner, seq).await?;
    assert_eq!(column(&found, "title"), json!(["Plan <B>"]));
    Ok(())
}
