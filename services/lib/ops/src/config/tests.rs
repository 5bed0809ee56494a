//! Goal: an invalid setting never starts a service, and the operator sees all errors at once.

use std::ffi::OsString;
use std::io::Write;
use std::net::SocketAddr;
use std::path::PathBuf;

use super::{ConfigErrors, Loaded, Request, Settings, load};

crate::settings! {
    #[derive(PartialEq)]
    struct Sample {
        /// host:port to listen on.
        listen: SocketAddr = SocketAddr::from(([127, 0, 0, 1], 1050)),
        /// Name of the instance.
        name: String = "one".to_owned(),
        /// Timeout of a request,
        /// in milliseconds.
        #[range(1..=60_000)]
        timeout_ms: u64 = 100,
        /// Log more.
        verbose: bool = false,
        /// Data directory.
        data: PathBuf = PathBuf::from("./data"),
        /// Addresses of peers.
        peers: Vec<String> = Vec::new(),
        /// Further ports.
        ports: Vec<u16> = Vec::new(),
        /// An optional text.
        file: Option<String> = None,
        /// An optional number.
        limit: Option<u64> = None,
        /// A secret.
        token: String = String::new(),
    }
}

impl Settings for Sample {
    const PROGRAM: &'static str = "sample";
    const PREFIX: &'static str = "CHATTERBOX_SAMPLE_";
    const ABOUT: &'static str = "A sample.";
    const SECRETS: &'static [&'static str] = &["token"];

    fn validate(&self, errors: &mut ConfigErrors) {
        errors.check(!self.name.is_empty(), "name", "must not be empty");
    }
}

fn request(args: &[&str], env: &[(&str, &str)]) -> Result<Request<Sample>, ConfigErrors> {
    let args = std::iter::once("sample")
        .chain(args.iter().copied())
        .map(OsString::from);
    let env = env
        .iter()
        .map(|(name, value)| (OsString::from(name), OsString::from(value)));
    load::<Sample>(args.collect::<Vec<_>>(), env.collect::<Vec<_>>())
}

fn run(args: &[&str], env: &[(&str, &str)]) -> Loaded<Sample> {
    match request(args, env) {
        Ok(Request::Run(loaded)) => loaded,
        other => panic!("{other:?}"),
    }
}

fn errors(args: &[&str], env: &[(&str, &str)]) -> String {
    request(args, env)
        .err()
        .map(|errors| errors.to_string())
        .expect("must be refused")
}

fn file(text: &str) -> tempfile::NamedTempFile {
    let mut file = tempfile::NamedTempFile::new().expect("temporary file");
    file.write_all(text.as_bytes()).expect("write");
    file
}

#[test]
fn later_sources_override_earlier_ones() {
    let file = file("name = 'file'\ntimeout_ms = 1\nverbose = true\nports = [1, 2]\n");
    let path = file.path().to_str().expect("path");
    let env = [
        ("CHATTERBOX_SAMPLE_CONFIG", path),
        ("CHATTERBOX_SAMPLE_TIMEOUT_MS", "2"),
        ("CHATTERBOX_SAMPLE_VERBOSE", "false"),
        ("OTHER_NAME", "ignored"),
    ];
    let settings = run(&["--verbose", "--listen", "0.0.0.0:9"], &env).into_settings();
    let expected = Sample {
        name: "file".to_owned(),
        timeout_ms: 2,
        verbose: true,
        ports: vec![1, 2],
        listen: SocketAddr::from(([0, 0, 0, 0], 9)),
        ..Sample::default()
    };
    assert_eq!(settings, expected);
    assert_eq!(run(&[], &[]).into_settings(), Sample::default());
}

#[test]
fn parses_values_by_field_type() {
    let env = [
        ("CHATTERBOX_SAMPLE_NAME", "1234"),
        ("CHATTERBOX_SAMPLE_PEERS", "a:1, b:2"),
        ("CHATTERBOX_SAMPLE_PORTS", "7,8"),
        ("CHATTERBOX_SAMPLE_FILE", "true"),
        ("CHATTERBOX_SAMPLE_LIMIT", "5"),
        ("CHATTERBOX_SAMPLE_TOKEN", ""),
    ];
    let settings = run(&["--data", "/tmp/x"], &env).into_settings();
    assert_eq!(settings.name, "1234");
    assert_eq!(settings.peers, ["a:1", "b:2"]);
    assert_eq!(settings.ports, [7, 8]);
    assert_eq!(settings.file.as_deref(), Some("true"));
    assert_eq!(settings.limit, Some(5));
    assert_eq!(settings.data, PathBuf::from("/tmp/x"));
    assert_eq!(settings.token, "", "an empty variable counts as unset");
}

#[test]
fn reports_all_errors_at_once() {
    let file = file("nmae = 'x'\ntimeout_ms = 'soon'\n");
    let path = file.path().to_str().expect("path");
    let env = [
        ("CHATTERBOX_SAMPLE_CONFIG", path),
        ("CHATTERBOX_SAMPLE_LISTNE", "x"),
        ("CHATTERBOX_SAMPLE_PORTS", "70000"),
        ("CHATTERBOX_SAMPLE_NAME", ""),
    ];
    let text = errors(&["--listen", "here", "--timeout-ms", "0"], &env);
    for part in [
        "sample: 6 errors",
        "unknown setting `nmae`; did you mean `name`?",
        "timeout_ms: \"soon\" from /",
        "cannot be used: invalid type: found string \"soon\", expected u64",
        "CHATTERBOX_SAMPLE_LISTNE: unknown setting `listne`; did you mean `listen`?",
        "ports: `70000` from CHATTERBOX_SAMPLE_PORTS cannot be used: invalid value unsigned int",
        "listen: `here` from --listen cannot be used: invalid socket address syntax",
        "timeout_ms: 0 must be 1 to 60000",
    ] {
        assert!(text.contains(part), "{part:?} is not in:\n{text}");
    }
}

#[test]
fn reports_number_out_of_range() {
    let text = errors(&["--timeout-ms", "-1"], &[]);
    assert!(text.contains("-1") && text.contains("u64"), "{text}");
}

#[test]
fn suggests_nearest_flag() {
    let text = errors(&["--listn", "x"], &[]);
    assert!(
        text.contains("--listn") && text.contains("--listen"),
        "{text}"
    );
}

/// Files for `docker run --env-file` are not read by a shell.
#[test]
fn removes_quotes_and_carriage_returns_of_variables() {
    for (value, data) in [
        ("\"/srv/chat\"", "/srv/chat"),
        ("'/srv/my chat'\r", "/srv/my chat"),
        ("/srv/chat\r", "/srv/chat"),
        ("/srv/it's", "/srv/it's"),
        ("\"a\",\"b\"", "\"a\",\"b\""),
    ] {
        let settings = run(&[], &[("CHATTERBOX_SAMPLE_DATA", value)]).into_settings();
        assert_eq!(settings.data, PathBuf::from(data), "{value:?}");
    }
}

#[test]
fn reads_switches_in_every_common_spelling() {
    let verbose = |value| {
        run(&[], &[("CHATTERBOX_SAMPLE_VERBOSE", value)])
            .settings
            .verbose
    };
    for on in ["TRUE", "True ", "yes", "on", "1", "true # for now"] {
        assert!(verbose(on), "{on}");
    }
    for off in ["FALSE", "No", "off", "0", "\"false\"\t# for now"] {
        assert!(!verbose(off), "{off}");
    }
    assert!(errors(&["--verbose=maybe"], &[]).contains("verbose: `maybe`"));
}

#[test]
fn drops_comments_and_spaces_except_from_names_and_directories() {
    let env = [
        ("CHATTERBOX_SAMPLE_FILE", "https://chat.example.org/ # ours"),
        ("CHATTERBOX_SAMPLE_TOKEN", "smtps://a:b@mail.example.org "),
        ("CHATTERBOX_SAMPLE_TIMEOUT_MS", "7  # short"),
        ("CHATTERBOX_SAMPLE_PEERS", "a:1, b:2 # c:3, later"),
        ("CHATTERBOX_SAMPLE_NAME", "gateway #2"),
        ("CHATTERBOX_SAMPLE_DATA", "/srv/chat #2 "),
    ];
    let expected = Sample {
        file: Some("https://chat.example.org/".to_owned()),
        token: "smtps://a:b@mail.example.org".to_owned(),
        timeout_ms: 7,
        peers: vec!["a:1".to_owned(), "b:2".to_owned()],
        name: "gateway #2".to_owned(),
        data: PathBuf::from("/srv/chat #2 "),
        ..Sample::default()
    };
    assert_eq!(run(&[], &env).into_settings(), expected);
}

/// A service must not start on its default directory because the name of another one is skipped.
#[test]
fn refuses_variables_that_are_not_utf8() {
    use std::os::unix::ffi::OsStringExt as _;
    let value = OsString::from_vec(b"b\xfcro".to_vec());
    let env = vec![(OsString::from("CHATTERBOX_SAMPLE_LISTEN"), value)];
    let error = load::<Sample>([OsString::from("sample")], env).expect_err("refused");
    let error = error.to_string();
    assert!(
        error.contains("CHATTERBOX_SAMPLE_LISTEN: `b\u{fffd}ro` is not valid UTF-8"),
        "{error}"
    );
}

#[test]
fn ignores_kubernetes_service_links() {
    let env = [
        ("CHATTERBOX_SAMPLE_SERVICE_HOST", "10.0.0.1"),
        ("CHATTERBOX_SAMPLE_SERVICE_PORT_HTTP", "1050"),
        ("CHATTERBOX_SAMPLE_PORT", "tcp://10.0.0.1:1050"),
        ("CHATTERBOX_SAMPLE_PORT_1050_TCP_ADDR", "10.0.0.1"),
    ];
    assert_eq!(run(&[], &env).into_settings(), Sample::default());
}

#[test]
fn rejects_missing_or_invalid_file() {
    assert!(errors(&["--config", "/nowhere/x.toml"], &[]).contains("cannot read"));
    let file = file("name = \n");
    let path = file.path().to_str().expect("path").to_owned();
    assert!(errors(&["--config", &path], &[]).contains("not valid TOML"));
}

#[test]
fn hides_secrets() {
    let env = [("CHATTERBOX_SAMPLE_TOKEN", "hunter2")];
    let loaded = run(&[], &env);
    assert_eq!(loaded.settings().token, "hunter2");
    assert!(!loaded.to_toml().contains("hunter2"));
    let Ok(Request::Print(help)) = request(&["--help"], &env) else {
        panic!("no help")
    };
    assert!(!help.contains("hunter2"));
}

#[test]
fn reloads_printed_configuration() {
    let args = [
        "--name",
        "a \"b\"\t",
        "--peers",
        "x,y",
        "--limit",
        "3",
        "--verbose",
    ];
    let loaded = run(&args, &[]);
    let file = file(&loaded.to_toml());
    let path = file.path().to_str().expect("path").to_owned();
    let again = run(&["--config", &path], &[]);
    assert_eq!(again.settings(), loaded.settings());
}

#[test]
fn lists_every_setting_in_help() {
    let Ok(Request::Print(help)) = request(&["--help"], &[]) else {
        panic!("no help")
    };
    for part in [
        "--timeout-ms",
        "Timeout of a request, in milliseconds.",
        "[default: 100]",
        "CHATTERBOX_SAMPLE_LISTEN",
    ] {
        assert!(help.contains(part), "{part} is not in:\n{help}");
    }
}
