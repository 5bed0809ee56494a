//! The sources of keys, and their renewal. Each source is a server that the test has started.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};

use bytes::Bytes;
use testkit::http::{Request, Response, Server};
use testkit::s3::{FakeS3, Fault};

use super::{KEY, open, settings};
use crate::Error;
use crate::keys::Keys;
use crate::limits::{KEY_RENEWAL_SECONDS, KEY_REREAD_SECONDS};

/// The end of every temporary key, as text and as Unix time.
const END: &str = "2100-01-01T00:00:00Z";
const END_SECONDS: i64 = 4_102_444_800;
const EARLY: i64 = END_SECONDS - 3600;
const LATE: i64 = END_SECONDS - KEY_RENEWAL_SECONDS;

fn keys_of(pairs: &[(&str, &str)]) -> Keys {
    Keys::new(&settings(pairs)).unwrap()
}

async fn id_at(keys: &Keys, now: i64) -> String {
    keys.current(now).await.unwrap().key().to_owned()
}

fn role_key(id: &str) -> Response {
    let json = format!(
        r#"{{"Code":"Success","AccessKeyId":"{id}","SecretAccessKey":"s","Token":"t","Expiration":"{END}"}}"#
    );
    Response::new(200, json)
}

/// Answers each request with a new key, unless it is down.
fn container(is_down: Arc<AtomicBool>) -> Server {
    let issued = AtomicU32::new(1);
    let answer = move |_: &Request| match is_down.load(Ordering::SeqCst) {
        true => Response::new(503, ""),
        false => role_key(&format!("key-{}", issued.fetch_add(1, Ordering::SeqCst))),
    };
    Server::start(answer).unwrap()
}

/// Choosing a source sends nothing, so this test cannot reach any address.
#[test]
fn chooses_no_metadata_service_without_its_address() {
    assert!(matches!(Keys::new(&settings(&[])), Err(Error::NoKey)));
    let path = ("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/role");
    let error = Keys::new(&settings(&[path])).unwrap_err().to_string();
    assert!(error.contains("AWS_CONTAINER_SERVICE_ENDPOINT"), "{error}");

    let server = container(Arc::default());
    let address = ("AWS_EC2_METADATA_SERVICE_ENDPOINT", server.url());
    // Half a key is a mistake, and no reason to take a role.
    for other in [("AWS_EC2_METADATA_DISABLED", "TRUE"), KEY[0]] {
        let chosen = Keys::new(&settings(&[address, other]));
        assert!(matches!(chosen, Err(Error::NoKey)), "{other:?}");
    }
    let chosen = keys_of(&[address, KEY[0], KEY[1]]);
    assert_eq!(format!("{chosen:?}"), "Keys(the environment variables)");
}

#[tokio::test]
async fn reads_the_key_of_a_profile_again() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let write = |id: &str| {
        let text = format!(
            "[default]\naws_access_key_id=first\naws_secret_access_key=s\n\n[backups]\r\n\
             # aws_session_token = old\naws_access_key_id = {id}\r\naws_secret_access_key = a+b==\n"
        );
        std::fs::write(file.path(), text).unwrap();
    };
    write("second");
    let path = ("AWS_SHARED_CREDENTIALS_FILE", file.path().to_str().unwrap());
    assert_eq!(id_at(&keys_of(&[path]), 0).await, "first");
    let keys = keys_of(&[path, ("AWS_PROFILE", "backups")]);
    let key = keys.current(0).await.unwrap();
    assert_eq!(
        (key.key(), key.secret(), key.token()),
        ("second", "a+b==", None)
    );
    write("third");
    assert_eq!(id_at(&keys, KEY_REREAD_SECONDS).await, "third");
    let error = Keys::new(&settings(&[path, ("AWS_PROFILE", "typo")])).unwrap_err();
    assert!(error.to_string().contains("`typo`"), "{error}");
}

#[tokio::test]
async fn accepts_the_files_that_the_aws_cli_accepts() {
    let directory = tempfile::tempdir().unwrap();
    let credentials = directory.path().join("credentials");
    let text = "\u{feff}[default]\n  aws_access_key_id = id\n[other] note\n  region: x\n";
    std::fs::write(&credentials, text).unwrap();
    let path = ("AWS_SHARED_CREDENTIALS_FILE", credentials.to_str().unwrap());
    let keys = keys_of_profile(directory.path(), "aws_secret_access_key = s", &[path]);
    assert_eq!(id_at(&keys.unwrap(), 0).await, "id");
}

/// The keys of a default profile with these lines, beside these variables.
fn keys_of_profile(directory: &Path, lines: &str, others: &[(&str, &str)]) -> Result<Keys, Error> {
    let config = directory.join("config");
    std::fs::write(&config, format!("[default]\n{lines}\n")).unwrap();
    let mut pairs = vec![("AWS_CONFIG_FILE", config.to_str().unwrap())];
    pairs.extend_from_slice(others);
    Keys::new(&settings(&pairs))
}

#[tokio::test]
async fn takes_and_renews_the_key_that_a_process_prints() {
    let directory = tempfile::tempdir().unwrap();
    let printed = directory.path().join("a key");
    let print = |id: &str, rest: &str| {
        let json = format!(r#"{{"Version":1,"AccessKeyId":"{id}","SecretAccessKey":"s"{rest}}}"#);
        std::fs::write(&printed, json).unwrap();
    };
    let line = format!("credential_process = cat  \"{}\"", printed.display());
    let keys = keys_of_profile(directory.path(), &line, &[]).unwrap();
    print(
        "one",
        &format!(r#","SessionToken":"t","Expiration":"{END}""#),
    );
    let key = keys.current(EARLY).await.unwrap();
    assert_eq!(
        (key.key(), key.secret(), key.token()),
        ("one", "s", Some("t"))
    );
    print("two", r#","SessionToken":null"#);
    assert_eq!(id_at(&keys, LATE - 1).await, "one");
    let key = keys.current(LATE).await.unwrap();
    assert_eq!((key.key(), key.token()), ("two", None));
}

#[tokio::test]
async fn reports_why_a_process_gave_no_key_without_its_secrets() {
    let directory = tempfile::tempdir().unwrap();
    for (line, reason) in [
        ("sh -c 'echo hunter2; echo log in >&2; exit 3'", "log in"),
        ("/no/such/program hunter2", "cannot be started"),
        ("echo 'hunter2", "quotes"),
        ("echo hunter2", "must print JSON"),
        (
            r#"echo '{"Version":2,"AccessKeyId":"a","SecretAccessKey":"hunter2"}'"#,
            "Version 1",
        ),
        (
            r#"echo '{"Version":1,"AccessKeyId":"a","SecretAccessKey":"hunter2","Expiration":"soon"}'"#,
            "Expiration",
        ),
    ] {
        let line = format!("credential_process = {line}");
        let keys = keys_of_profile(directory.path(), &line, &[]).unwrap();
        let error = keys.current(0).await.unwrap_err().to_string();
        assert!(error.contains(reason), "{line}: {error}");
        assert!(!error.contains("hunter2"), "{line}: {error}");
    }
}

#[test]
fn names_the_remedy_for_a_role_or_single_sign_on() {
    let directory = tempfile::tempdir().unwrap();
    let server = container(Arc::default());
    let later_source = [("AWS_CONTAINER_CREDENTIALS_FULL_URI", server.url())];
    for lines in [
        "role_arn = arn:role\naws_access_key_id = a\naws_secret_access_key = s",
        "sso_session = work",
        "sso_start_url = start",
    ] {
        let chosen = keys_of_profile(directory.path(), lines, &later_source);
        let error = chosen.unwrap_err().to_string();
        assert!(error.contains("credential_process = aws"), "{error}");
    }
}

#[tokio::test]
async fn exchanges_the_current_token_of_a_pod() {
    let answer = |request: &Request| {
        let form = String::from_utf8_lossy(&request.body);
        let token = form
            .split('&')
            .find_map(|field| field.strip_prefix("WebIdentityToken="))
            .unwrap();
        let xml = format!(
            "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>\
             <SessionToken>t</SessionToken><SecretAccessKey>s</SecretAccessKey>\
             <Expiration>{END}</Expiration><AccessKeyId>for-{token}</AccessKeyId>\
             </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"
        );
        Response::new(200, xml)
    };
    let server = Server::start(answer).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "one\n").unwrap();
    let keys = keys_of(&[
        ("AWS_WEB_IDENTITY_TOKEN_FILE", file.path().to_str().unwrap()),
        ("AWS_ROLE_ARN", "arn:role"),
        ("AWS_ENDPOINT_URL_STS", server.url()),
    ]);
    assert_eq!(id_at(&keys, EARLY).await, "for-one");
    std::fs::write(file.path(), "two").unwrap();
    assert_eq!(id_at(&keys, LATE).await, "for-two");
    let form = String::from_utf8(server.requests().remove(0).body).unwrap();
    assert!(form.contains("Action=AssumeRoleWithWebIdentity"), "{form}");
    assert!(form.contains("RoleArn=arn%3Arole"), "{form}");
    let path = file.path().to_str().unwrap().to_owned();
    drop(file);
    let error = keys.current(END_SECONDS).await.unwrap_err().to_string();
    assert!(error.contains(&path), "{error}");
}

#[tokio::test]
async fn renews_the_key_of_a_container_and_outlasts_its_source() {
    let is_down = Arc::new(AtomicBool::new(false));
    let server = container(Arc::clone(&is_down));
    let keys = keys_of(&[
        ("AWS_CONTAINER_SERVICE_ENDPOINT", server.url()),
        ("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/role"),
        ("AWS_CONTAINER_AUTHORIZATION_TOKEN", "pass"),
    ]);
    for (now, id) in [(EARLY, "key-1"), (LATE - 1, "key-1"), (LATE, "key-2")] {
        assert_eq!(id_at(&keys, now).await, id);
    }
    let asked = server.requests().remove(0);
    assert_eq!(asked.path, "/role");
    assert_eq!(asked.header("authorization"), Some("pass"));
    is_down.store(true, Ordering::SeqCst);
    assert_eq!(id_at(&keys, END_SECONDS - 1).await, "key-2");
    let error = keys.current(END_SECONDS).await.unwrap_err();
    assert!(error.is_temporary(), "{error}");
    assert!(error.to_string().contains("container"), "{error}");
}

#[tokio::test]
async fn takes_the_role_of_a_machine_at_the_named_address() {
    let answer = |request: &Request| {
        let has_token = request.header("x-aws-ec2-metadata-token") == Some("session");
        let role = request
            .path
            .strip_prefix("/latest/meta-data/iam/security-credentials/");
        match (request.method.as_str(), role) {
            ("PUT", None) if request.path == "/latest/api/token" => Response::new(200, "session"),
            ("GET", Some("")) if has_token => Response::new(200, "chat"),
            ("GET", Some("chat")) if has_token => role_key("of-the-machine"),
            _ => Response::new(401, ""),
        }
    };
    let server = Server::start(answer).unwrap();
    let keys = keys_of(&[("AWS_EC2_METADATA_SERVICE_ENDPOINT", server.url())]);
    assert_eq!(id_at(&keys, EARLY).await, "of-the-machine");
}

#[tokio::test]
async fn signs_with_a_new_key_when_the_storage_refuses_the_old_one() {
    let (s3, server) = (FakeS3::start().unwrap(), container(Arc::default()));
    let source = ("AWS_CONTAINER_CREDENTIALS_FULL_URI", server.url());
    let bucket = open(s3.url(), &[source]);
    s3.fail_once("PUT", "name", Fault::Refuse(400, "ExpiredToken"));
    bucket.put("name", Bytes::from("content")).await.unwrap();
    let last = s3.requests().pop().unwrap();
    assert!(
        last.query("X-Amz-Credential")
            .unwrap()
            .starts_with("key-2/")
    );
    assert_eq!(last.query("X-Amz-Security-Token"), Some("t"));
}
