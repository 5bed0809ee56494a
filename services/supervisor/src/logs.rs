//! `chatterbox logs`: prints the log files of the local cluster.

use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::bail;
use cluster_client::local::plan::log_file;
use cluster_client::local::state::State;
use cluster_client::terminal::Output;

use crate::args::LogsArgs;

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Bytes read from the end of a file to find its last lines.
const TAIL_BYTES: u64 = 256 * 1024;

/// A log file, and how many bytes of it were printed.
struct Source {
    name: String,
    path: PathBuf,
    printed: u64,
}

pub async fn run(args: LogsArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let data = &args.data.data;
    let state = State::require(data)?;
    let names = match args.name.as_deref() {
        Some("supervisor") => vec!["supervisor".to_owned()],
        Some(name) => vec![state.process(name)?.name.clone()],
        None => state
            .processes
            .iter()
            .map(|process| process.name.clone())
            .collect(),
    };
    let width = names.iter().map(String::len).max().unwrap_or(0);
    let single = names.len() == 1;
    let mut sources = Vec::new();
    for name in names {
        let path = log_file(data, &name);
        if single && !path.exists() {
            bail!("{} does not exist", path.display());
        }
        let printed = fs::metadata(&path).map(|found| found.len()).unwrap_or(0);
        for line in tail(data, &name, args.lines).lines() {
            print(output, &name, line, width, single)?;
        }
        sources.push(Source {
            name,
            path,
            printed,
        });
    }
    if !args.follow {
        return Ok(ExitCode::SUCCESS);
    }
    loop {
        for source in &mut sources {
            for line in new_lines(source).lines() {
                print(output, &source.name, line, width, single)?;
            }
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn print(
    output: &mut Output,
    name: &str,
    line: &str,
    width: usize,
    single: bool,
) -> anyhow::Result<()> {
    if single {
        output.line(line)?;
    } else {
        output.line(&format!("{name:width$} | {line}"))?;
    }
    Ok(())
}

/// The last lines of a log; empty if it does not exist.
pub(crate) fn tail(data: &Path, name: &str, count: usize) -> String {
    let path = log_file(data, name);
    let size = fs::metadata(&path).map(|found| found.len()).unwrap_or(0);
    let text = read_from(&path, size.saturating_sub(TAIL_BYTES)).unwrap_or_default();
    let lines: Vec<&str> = text.lines().collect();
    lines[lines.len().saturating_sub(count)..].join("\n")
}

/// Complete lines written since the last call.
fn new_lines(source: &mut Source) -> String {
    let size = fs::metadata(&source.path)
        .map(|found| found.len())
        .unwrap_or(0);
    if size < source.printed {
        // The file was rotated.
        source.printed = 0;
    }
    let mut text = read_from(&source.path, source.printed).unwrap_or_default();
    text.truncate(text.rfind('\n').map_or(0, |end| end + 1));
    source.printed += u64::try_from(text.len()).unwrap_or(0);
    text
}

fn read_from(path: &Path, from: u64) -> std::io::Result<String> {
    let mut file = File::open(path)?;
    file.seek(SeekFrom::Start(from))?;
    let mut bytes = Vec::new();
    file.take(TAIL_BYTES).read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::{Source, fs, log_file, new_lines, tail};

    #[test]
    fn prints_the_end_and_then_complete_lines() {
        let directory = tempfile::tempdir().expect("directory");
        let data = directory.path();
        fs::create_dir(data.join("logs")).expect("directory");
        assert_eq!(tail(data, "r1", 3), "");
        fs::write(log_file(data, "r1"), "a\nb\nc\n").expect("write");
        assert_eq!(tail(data, "r1", 2), "b\nc");
        let mut source = Source {
            name: "r1".to_owned(),
            path: log_file(data, "r1"),
            printed: 6,
        };
        let mut log = fs::File::options()
            .append(true)
            .open(&source.path)
            .expect("open");
        log.write_all(b"d\nhal").expect("write");
        assert_eq!(new_lines(&mut source), "d\n");
        log.write_all(b"f\n").expect("write");
        assert_eq!(new_lines(&mut source), "half\n");
        fs::write(&source.path, "new\n").expect("write");
        assert_eq!(new_lines(&mut source), "new\n");
    }
}
