//! `chatterbox send`: one message, with files, for scripts.

use std::io::{IsTerminal as _, Read as _, Write as _, stderr, stdin};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use cluster_client::terminal::Output;
use frames::ids::RoomId;
use uuid::Uuid;

use super::account::{self, RETRY};
use super::api::{Api, Failure};
use super::args::{SendArgs, UserArgs};
use super::room_name::find_room;
use super::tokens::Tokens;

/// How long a request is repeated.
const RETRY_TIMEOUT: Duration = Duration::from_secs(60);

/// Part of a file per request. Some proxies accept no more.
const PART: usize = 1 << 20;

/// As `sysexits.h` names a failure that may end: programs that send mail use it, too.
const TEMPORARY_FAILURE: u8 = 75;

pub(crate) async fn run(args: SendArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    match send(args, output).await {
        Ok(()) => Ok(ExitCode::SUCCESS),
        Err(error) if is_temporary(&error) => {
            Output::stderr_line(&format!("not sent: {}", ops::errors::chain(&*error)));
            Ok(ExitCode::from(TEMPORARY_FAILURE))
        }
        Err(error) => Err(error),
    }
}

fn is_temporary(error: &anyhow::Error) -> bool {
    error.downcast_ref().is_some_and(Failure::is_temporary)
}

async fn send(args: SendArgs, output: &mut Output) -> anyhow::Result<()> {
    let (room_name, text_given) = room_and_text(args.room, args.message)?;
    let text = text(text_given, !args.file.is_empty())?;
    // All of them, before the first one is sent.
    let files: Vec<Attached> = args
        .file
        .into_iter()
        .map(Attached::open)
        .collect::<Result<_, _>>()?;
    let mut api = Api::new(account::gateway(&args.user)?)?;
    // Not an option, because everyone on the machine can read those.
    let token = std::env::var("CHATTERBOX_TOKEN").ok();
    api.token = token.filter(|token| !token.is_empty());
    if api.token.is_none() {
        sign_in(&mut api, &args.user, output).await?;
    }
    let room = room(&api, &room_name).await?;
    let mut ids = Vec::new();
    for file in files {
        ids.push(upload(&api, file).await?);
    }
    let cid = Uuid::now_v7();
    repeat(async || api.post(room, cid, &text, &ids).await).await?;
    Ok(())
}

async fn sign_in(api: &mut Api, user: &UserArgs, output: &mut Output) -> anyhow::Result<()> {
    let url = api.url.clone();
    let silent = |_| Failure::Unreachable(format!("{url} does not respond"));
    let mut tokens = Tokens::open()?;
    let name = user.name.clone().or_else(|| tokens.last(&url));
    let name = name.context("no name was given; use --name, or set CHATTERBOX_TOKEN")?;
    let signing_in = account::sign_in(api, &mut tokens, &name, output);
    let signed_in = tokio::time::timeout(RETRY_TIMEOUT, signing_in).await;
    if signed_in.map_err(silent)??.is_some() {
        return Ok(());
    }
    // A script that has redirected either stream would wait for ever.
    let is_at_terminal = stdin().is_terminal() && stderr().is_terminal();
    if let Some(question) = account::question(user, &name, is_at_terminal)? {
        write!(stderr(), "{question}")?;
        let mut answer = String::new();
        stdin()
            .read_line(&mut answer)
            .context("cannot read stdin")?;
        account::require_yes(&name, &answer)?;
    }
    let signing_up = account::sign_up(api, &mut tokens, &name, user, output);
    let signed_up = tokio::time::timeout(RETRY_TIMEOUT, signing_up).await;
    signed_up.map_err(silent)?.map(drop)
}

/// `#ops "disk full"`, or only one of them.
fn room_and_text(
    room: String,
    mut message: Vec<String>,
) -> anyhow::Result<(String, Option<String>)> {
    let text = message.pop();
    let is_room = |word: &String| word.starts_with('#') && !word.contains(char::is_whitespace);
    match (message.pop(), text) {
        (Some(first), text) if is_room(&first) => Ok((first, text)),
        (Some(first), _) => {
            bail!(
                "`{first}` is not a room: room names begin with #. If the message contains spaces, \
             put it in quotes"
            )
        }
        (None, Some(only)) if is_room(&only) => Ok((only, None)),
        (None, text) => Ok((room, text)),
    }
}

fn text(given: Option<String>, has_files: bool) -> anyhow::Result<String> {
    let text = match given {
        Some(text) if text != "-" => text,
        None if has_files => return Ok(String::new()),
        _ => {
            let mut text = Vec::new();
            stdin()
                .lock()
                .read_to_end(&mut text)
                .context("cannot read stdin")?;
            String::from_utf8(text)
                .context("stdin is not UTF-8 text; to send binary data, use --file")?
        }
    };
    let text = text.trim_end().to_owned();
    ensure!(
        has_files || !text.is_empty(),
        "the message is empty; provide text or use --file"
    );
    Ok(text)
}

async fn room(api: &Api, name: &str) -> anyhow::Result<RoomId> {
    let rooms = repeat(async || api.rooms().await).await?;
    let found = find_room(name, rooms, |room| (room.id.0, &room.name));
    match found.map_err(|error| anyhow::anyhow!("--room {name}: {error}"))? {
        Some(room) if room.joined => Ok(room.id),
        Some(_) => bail!("you are not in the room `{name}`; join it first"),
        None => bail!("there is no room `{name}`"),
    }
}

struct Attached {
    path: PathBuf,
    content: std::fs::File,
    size: u64,
}

impl Attached {
    fn open(path: PathBuf) -> anyhow::Result<Self> {
        let opened = || format!("cannot read {}", path.display());
        // Opening a named pipe would wait for its other end.
        let is_file = std::fs::metadata(&path).with_context(opened)?.is_file();
        ensure!(is_file, "{} is not a regular file", path.display());
        let content = std::fs::File::open(&path).with_context(opened)?;
        let size = content.metadata().with_context(opened)?.len();
        Ok(Self {
            path,
            content,
            size,
        })
    }

    fn part(&self, offset: u64) -> anyhow::Result<Vec<u8>> {
        use std::os::unix::fs::FileExt as _;
        let length = usize::try_from(self.size - offset)
            .unwrap_or(PART)
            .min(PART);
        let mut part = vec![0; length];
        self.content
            .read_exact_at(&mut part, offset)
            .with_context(|| format!("cannot read {}", self.path.display()))?;
        Ok(part)
    }
}

/// Uploads a file. After a lost connection it continues with what has not arrived.
async fn upload(api: &Api, file: Attached) -> anyhow::Result<String> {
    let name = Path::new(file.path.file_name().unwrap_or_default());
    let name = name.display().to_string();
    let id = repeat(async || api.begin_upload(&name, file.size).await)
        .await
        .with_context(|| format!("cannot send {}", file.path.display()))?;
    let mut offset = 0;
    while offset < file.size {
        let part = file.part(offset)?;
        let mut is_known = true;
        offset = repeat(async || {
            if !std::mem::replace(&mut is_known, false) {
                let arrived = api.uploaded(&id).await?;
                if arrived != offset {
                    return Ok(arrived);
                }
            }
            api.upload(&id, offset, part.clone()).await
        })
        .await
        .with_context(|| format!("cannot send {}", file.path.display()))?;
    }
    Ok(id)
}

/// Repeats a request until it succeeds or cannot.
async fn repeat<T>(mut request: impl AsyncFnMut() -> Result<T, Failure>) -> anyhow::Result<T> {
    let began = Instant::now();
    loop {
        match request().await {
            Ok(answer) => return Ok(answer),
            Err(failure) if failure.is_temporary() && began.elapsed() < RETRY_TIMEOUT => {
                tokio::time::sleep(RETRY).await;
            }
            Err(failure) => bail!(failure),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn takes_room_and_text_in_the_order_of_a_shell() {
        let split = |words: &[&str]| {
            let words = words.iter().map(|word| (*word).to_owned()).collect();
            let (room, text) = room_and_text("general".to_owned(), words).ok()?;
            Some(format!("{room}: {}", text.as_deref().unwrap_or("stdin")))
        };
        for (words, expected) in [
            (&["#ops", "disk full"][..], Some("#ops: disk full")),
            (&["#ops"], Some("#ops: stdin")),
            (&["disk full"], Some("general: disk full")),
            (&["# a heading"], Some("general: # a heading")),
            (&[], Some("general: stdin")),
            (&["disk", "full"], None),
        ] {
            assert_eq!(split(words).as_deref(), expected, "{words:?}");
        }
    }

    #[test]
    fn tells_temporary_failures_from_final_ones() {
        let failed = |failure: Failure| is_temporary(&anyhow::anyhow!(failure).context("send x"));
        assert!(failed(Failure::Unreachable("closed".to_owned())));
        assert!(!failed(Failure::Refused {
            status: 403,
            code: "forbidden".to_owned(),
            message: String::new(),
            temporary: false,
        }));
    }
}
