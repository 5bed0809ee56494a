//! All output to the terminal. Tests pass a buffer.

use std::fmt;
use std::io::{self, Write};
use std::time::{Duration, Instant};

pub struct Output {
    sink: Box<dyn Write + Send>,
    ignores_errors: bool,
}

impl Output {
    pub fn stdout() -> Self {
        Self::to(io::stdout())
    }

    pub fn discard() -> Self {
        Self::to(io::sink())
    }

    pub fn to(sink: impl Write + Send + 'static) -> Self {
        Self {
            sink: Box::new(sink),
            ignores_errors: false,
        }
    }

    /// From here on nothing fails because the output was closed.
    pub fn ignore_errors(&mut self) {
        self.ignores_errors = true;
    }

    /// Writes a line and flushes.
    pub fn line(&mut self, text: &str) -> io::Result<()> {
        self.write(format_args!("{text}\n"))
    }

    /// Writes a prompt, without a line break.
    pub fn prompt(&mut self, text: &str) -> io::Result<()> {
        self.write(format_args!("{text}"))
    }

    fn write(&mut self, text: fmt::Arguments<'_>) -> io::Result<()> {
        let written = self.sink.write_fmt(text).and_then(|()| self.sink.flush());
        if self.ignores_errors { Ok(()) } else { written }
    }

    /// Writes to stderr, ignoring errors, which cannot be reported anywhere.
    pub fn stderr_line(text: &str) {
        let _ = writeln!(io::stderr(), "{text}");
    }
}

/// Reports the progress of long work on stderr.
#[derive(Debug)]
pub struct ProgressLine {
    shown: Instant,
}

impl Default for ProgressLine {
    fn default() -> Self {
        Self {
            shown: Instant::now(),
        }
    }
}

impl ProgressLine {
    pub const INTERVAL: Duration = Duration::from_secs(10);

    /// Writes the text unless a line was written within [`Self::INTERVAL`].
    pub fn show(&mut self, text: impl FnOnce() -> String) {
        if self.shown.elapsed() >= Self::INTERVAL {
            self.show_step(&text());
        }
    }

    /// Always writes the text.
    pub fn show_step(&mut self, text: &str) {
        self.shown = Instant::now();
        Output::stderr_line(&format!("{text} …"));
    }
}

/// Whether an error is due to a closed pipe.
pub fn is_closed_pipe(error: &anyhow::Error) -> bool {
    error
        .chain()
        .filter_map(|cause| cause.downcast_ref::<io::Error>())
        .any(|error| error.kind() == io::ErrorKind::BrokenPipe)
}

/// Formats a table with two spaces between columns. `right`: right-aligned columns.
pub fn table(header: &[&str], rows: &[Vec<String>], right: &[usize]) -> String {
    let width = |column: usize| {
        let cells = rows
            .iter()
            .filter_map(|row| row.get(column))
            .map(|cell| cell.chars().count());
        cells
            .chain([header[column].chars().count()])
            .max()
            .unwrap_or(0)
    };
    let widths: Vec<usize> = (0..header.len()).map(width).collect();
    let line = |cells: Vec<&str>| {
        let padded = cells.iter().enumerate().map(|(column, cell)| {
            let pad = " ".repeat(widths[column].saturating_sub(cell.chars().count()));
            match right.contains(&column) {
                true => format!("{pad}{cell}"),
                false => format!("{cell}{pad}"),
            }
        });
        padded.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    let mut lines = vec![line(header.to_vec())];
    lines.extend(
        rows.iter()
            .map(|row| line(row.iter().map(String::as_str).collect())),
    );
    lines.join("\n")
}

/// The text as one word of a command that is printed to be copied.
pub fn shell_word(text: impl ToString) -> String {
    let text = text.to_string();
    let is_plain = |c: char| c.is_alphanumeric() || "/._-:=@%+,~".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        text
    } else {
        format!("'{}'", text.replace('\'', r"'\''"))
    }
}

/// Formats a count with the words that agree with it: `1 file is`, `2 files are`.
pub fn counted<N: fmt::Display + PartialEq + From<u8>>(count: N, one: &str, many: &str) -> String {
    let words = if count == N::from(1) { one } else { many };
    format!("{count} {words}")
}

/// Formats a size: 1536 → `1.5 KiB`.
pub fn bytes(count: u64) -> String {
    let mut unit = "B";
    // One decimal is shown, so lost precision does not matter.
    #[allow(clippy::cast_precision_loss)]
    let mut value = count as f64;
    for next in ["KiB", "MiB", "GiB", "TiB"] {
        if value < 1024.0 {
            break;
        }
        value /= 1024.0;
        unit = next;
    }
    if unit == "B" {
        format!("{count} B")
    } else {
        format!("{value:.1} {unit}")
    }
}

/// Formats a duration with its two largest units: 93784000 ms → `1d 2h`.
pub fn duration(ms: u64) -> String {
    let seconds = ms / 1000;
    let (days, hours, minutes) = (seconds / 86_400, seconds / 3600 % 24, seconds / 60 % 60);
    match (days, hours, minutes) {
        (0, 0, 0) => format!("{seconds}s"),
        (0, 0, _) => format!("{minutes}m {}s", seconds % 60),
        (0, _, _) => format!("{hours}h {minutes}m"),
        _ => format!("{days}d {hours}h"),
    }
}

#[cfg(test)]
mod tests {
    use super::{bytes, duration, shell_word, table};

    #[test]
    fn aligns_columns_by_characters() {
        let rows = vec![
            vec!["r1".to_owned(), "7".to_owned(), "führt".to_owned()],
            vec!["r10".to_owned(), "1024".to_owned(), "x".to_owned()],
        ];
        let expected = "NODE  SLOT  ROLE\nr1       7  führt\nr10   1024  x";
        assert_eq!(table(&["NODE", "SLOT", "ROLE"], &rows, &[1]), expected);
    }

    #[test]
    fn quotes_what_a_shell_would_split() {
        for (text, expected) in [
            ("./data", "./data"),
            ("my data", "'my data'"),
            ("it's", r"'it'\''s'"),
            ("$HOME", "'$HOME'"),
            ("", "''"),
        ] {
            assert_eq!(shell_word(text), expected);
        }
    }

    #[test]
    fn formats_sizes_and_durations() {
        assert_eq!(
            (bytes(0), bytes(1536)),
            ("0 B".to_owned(), "1.5 KiB".to_owned())
        );
        assert_eq!(bytes(5 * 1024 * 1024), "5.0 MiB");
        for (ms, expected) in [
            (999, "0s"),
            (61_000, "1m 1s"),
            (3_660_000, "1h 1m"),
            (93_784_000, "1d 2h"),
        ] {
            assert_eq!(duration(ms), expected);
        }
    }
}
