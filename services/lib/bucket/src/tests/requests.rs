//! What the storage receives, and what happens when it fails.

use std::path::{Path, PathBuf};

use bytes::Bytes;
use testkit::http::{Request, Response, Server};
use testkit::s3::{FakeS3, Fault};

use super::{KEY, open};
use crate::Error;
use crate::limits::ATTEMPTS_MAX;

/// Four parts.
const LARGE: &[u8] = b"the state of a team, in several parts";

fn large_file(directory: &Path) -> PathBuf {
    let path = directory.join("state.db");
    std::fs::write(&path, LARGE).unwrap();
    path
}

/// The fake refuses what Object Lock or Google would refuse, and answers in Google's namespace.
#[tokio::test]
async fn satisfies_object_lock_and_google() {
    let (s3, directory) = (FakeS3::start().unwrap(), tempfile::tempdir().unwrap());
    let bucket = open(s3.url(), &KEY);
    bucket.put("a/small", Bytes::from("hello")).await.unwrap();
    let sent = s3.requests().remove(0);
    assert_eq!(sent.header("content-md5"), Some("XUFAKrxLKna5cZ2REBfFkg=="));
    assert_eq!(sent.query("X-Amz-SignedHeaders"), Some("content-md5;host"));
    bucket.put("a/empty", Bytes::new()).await.unwrap();
    let path = large_file(directory.path());
    bucket.put_file("b/large", &path).await.unwrap();
    assert_eq!(bucket.find("b/large").await.unwrap().unwrap(), LARGE);
    let names = bucket.list("").await.unwrap();
    assert_eq!(names, ["a/empty", "a/small", "b/large"]);
    assert_eq!(bucket.folders().await.unwrap(), ["a", "b"]);
    for _ in 0..2 {
        bucket.delete("a/small").await.unwrap();
    }
    assert!(!bucket.has("a/small").await.unwrap());
    assert!(bucket.has("a/empty").await.unwrap());
}

#[tokio::test]
async fn repeats_only_failures_that_pass() {
    let s3 = FakeS3::start().unwrap();
    let bucket = open(s3.url(), &KEY);
    for (status, code, passes) in [
        (400, "RequestTimeout", true),
        (400, "BadDigest", true),
        (409, "OperationAborted", true),
        (429, "TooManyRequests", true),
        (503, "SlowDown", true),
        (403, "AccessDenied", false),
        (404, "NoSuchBucket", false),
        (501, "NotImplemented", false),
        // The key in the variables never changes.
        (400, "ExpiredToken", false),
    ] {
        s3.fail_once("PUT", code, Fault::Refuse(status, code));
        let stored = bucket.put(code, Bytes::from("content")).await;
        assert_eq!(stored.is_ok(), passes, "{code}: {stored:?}");
    }
    for _ in 0..ATTEMPTS_MAX {
        s3.fail_once("PUT", "never", Fault::Refuse(500, "InternalError"));
    }
    let error = bucket.put("never", Bytes::new()).await.unwrap_err();
    assert!(error.has_code("InternalError"), "{error}");
}

#[tokio::test]
async fn repeats_the_last_step_of_an_upload() {
    let (s3, directory) = (FakeS3::start().unwrap(), tempfile::tempdir().unwrap());
    let (bucket, path) = (open(s3.url(), &KEY), large_file(directory.path()));
    for (name, fault) in [
        ("refused", Fault::Refuse(500, "InternalError")),
        ("late", Fault::Refuse(200, "InternalError")),
        ("lost", Fault::BreakOff),
    ] {
        s3.fail_once("POST", "uploadId", fault);
        bucket.put_file(name, &path).await.unwrap();
        assert_eq!(s3.object(&format!("chat/{name}")).unwrap(), LARGE, "{name}");
        assert_eq!(s3.pending_faults(), 0);
    }
    s3.fail_once("POST", "uploadId", Fault::Refuse(403, "AccessDenied"));
    bucket.put_file("denied", &path).await.unwrap_err();
    let last = s3.requests().pop().unwrap();
    assert_eq!(last.method, "DELETE", "the parts are deleted");
    assert!(last.query("uploadId").is_some());
}

#[tokio::test]
async fn continues_downloads_that_break_off() {
    let s3 = FakeS3::start().unwrap();
    let bucket = open(s3.url(), &KEY);
    let content: Vec<u8> = (0..5000_u32).map(|number| (number % 251) as u8).collect();
    s3.set_object("chat/state.db", Some(content.clone()));
    s3.fail_once("GET", "state.db", Fault::BreakOff);
    assert_eq!(bucket.find("state.db").await.unwrap().unwrap(), content);

    // Each answer brings half of the rest.
    for _ in 0..=ATTEMPTS_MAX {
        s3.fail_once("GET", "state.db", Fault::BreakOff);
    }
    let file = tempfile::NamedTempFile::new().unwrap();
    bucket.get_file("state.db", file.as_file()).await.unwrap();
    assert_eq!(std::fs::read(file.path()).unwrap(), content);
    assert!(s3.requests().pop().unwrap().header("range").is_some());
}

#[tokio::test]
async fn does_not_take_a_proxy_page_for_success() {
    let proxy = Server::start(|_: &Request| Response::new(200, "<html>Back soon</html>")).unwrap();
    let bucket = open(proxy.url(), &KEY);
    for result in [
        bucket.put("a", Bytes::from("content")).await,
        bucket.has("a").await.map(drop),
        bucket.list("").await.map(drop),
    ] {
        assert!(matches!(result, Err(Error::NotStorage)), "{result:?}");
    }
}

#[tokio::test]
async fn repeats_the_steps_of_an_upload_that_the_storage_does_not_confirm() {
    let (s3, directory) = (FakeS3::start().unwrap(), tempfile::tempdir().unwrap());
    let (bucket, path) = (open(s3.url(), &KEY), large_file(directory.path()));
    s3.fail_once("PUT", "partNumber", Fault::ProxyPage);
    s3.fail_once("POST", "uploadId", Fault::ProxyPage);
    bucket.put_file("large", &path).await.unwrap();
    assert_eq!(s3.object("chat/large").unwrap(), LARGE);
}

#[tokio::test]
async fn gives_up_on_a_listing_or_download_that_hangs() {
    // The kernel accepts connections, but nothing reads them.
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let mut bucket = open(&format!("http://{}", silent.local_addr().unwrap()), &KEY);
    bucket.stall_timeout = std::time::Duration::from_millis(10);
    assert!(matches!(bucket.list("").await, Err(Error::Stalled)));
    let file = tempfile::tempfile().unwrap();
    assert!(matches!(
        bucket.get_file("a", &file).await,
        Err(Error::Stalled)
    ));
}

#[tokio::test]
async fn lists_what_it_wrote_to_a_folder_with_dots() {
    let s3 = FakeS3::start().unwrap();
    let at = |url| {
        let mut variables = super::variables(&KEY);
        variables.set("AWS_ENDPOINT_URL_S3", s3.url());
        crate::Bucket::open_with(url, variables)
    };
    let bucket = at("s3://bucket/./a/../chat").unwrap();
    bucket.put("one", Bytes::new()).await.unwrap();
    assert_eq!(s3.keys(), ["chat/one"]);
    assert_eq!(bucket.list("").await.unwrap(), ["one"]);
    assert!(matches!(at("s3://bucket/../other"), Err(Error::Url(_))));
    let error = at("s3://bucket/a//b")
        .unwrap()
        .require_listable()
        .unwrap_err();
    assert!(error.to_string().contains("`s3://bucket/a//b`"), "{error}");
}
