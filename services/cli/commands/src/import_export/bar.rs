//! The progress of an import on stderr: a bar on a terminal, and a line now and then in a log.

use std::io::{self, IsTerminal as _, Write as _};
use std::time::{Duration, Instant};

use cluster_client::terminal::{Output, duration};
use frames::{ImportProgress, ImportStep};

const WIDTH: usize = 30;
const LINE_PAUSE: Duration = Duration::from_secs(10);
/// Returns to the beginning of the line, and clears it.
const CLEAR: &str = "\r\x1b[K";

pub(super) struct Bar {
    is_terminal: bool,
    shown: Instant,
}

impl Bar {
    pub(super) fn new() -> Self {
        Self {
            is_terminal: io::stderr().is_terminal(),
            shown: Instant::now(),
        }
    }

    pub(super) fn show(&mut self, progress: ImportProgress) {
        if self.is_terminal {
            write!(io::stderr(), "{CLEAR}{}", line(progress)).unwrap_or_default();
        } else if self.shown.elapsed() >= LINE_PAUSE {
            self.shown = Instant::now();
            Output::stderr_line(&line(progress));
        }
    }
}

impl Drop for Bar {
    fn drop(&mut self) {
        clear();
    }
}

/// Makes room for other text. The next progress draws the bar again.
pub(super) fn clear() {
    if io::stderr().is_terminal() {
        write!(io::stderr(), "{CLEAR}").unwrap_or_default();
    }
}

fn line(progress: ImportProgress) -> String {
    let step = match progress.step {
        ImportStep::Reading => "reading",
        ImportStep::People => "people",
        ImportStep::Rooms => "rooms",
        ImportStep::History => "history",
        ImportStep::Checking => "checking",
    };
    let percent = (u128::from(progress.done) * 100)
        .checked_div(progress.total.into())
        .unwrap_or(100) as usize;
    let left = progress
        .seconds_left
        .map(|seconds| format!(", {} left", duration(seconds.saturating_mul(1000))));
    format!(
        "{step:<8} [{:<WIDTH$}] {percent:>3} %{}",
        "#".repeat(percent * WIDTH / 100),
        left.unwrap_or_default()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shows_the_part_that_is_done_and_the_time_left() {
        let progress = ImportProgress {
            step: ImportStep::History,
            done: 50,
            total: 200,
            seconds_left: Some(42),
        };
        assert_eq!(
            line(progress),
            format!(
                "history  [#######                       ]  25 %, {} left",
                duration(42_000)
            )
        );
    }
}
