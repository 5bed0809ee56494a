//! Violations of an invariant, and how a failed run reports them.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::fmt;
use std::panic;
use std::sync::Once;

use crate::environment::network::Micros;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The name in `docs/consensus.md`: `I1` to `I20`, or `L1` to `L6`.
    pub invariant: &'static str,
    /// What was observed.
    pub what: String,
}

impl Violation {
    #[must_use]
    pub const fn new(invariant: &'static str, what: String) -> Self {
        Self { invariant, what }
    }
}

/// The result of a check.
pub type Verdict = Result<(), Violation>;

/// Returns a [`Violation`] from the enclosing function if the condition is false. The first
/// argument is the name of the invariant.
macro_rules! ensure {
    ($name:expr, $condition:expr, $($what:tt)+) => {
        if !$condition {
            return Err($crate::violation::Violation::new($name, format!($($what)+)));
        }
    };
}
pub(crate) use ensure;

/// A seed whose run violated an invariant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FailedRun {
    pub seed: u64,
    /// The simulated time of the violation.
    pub at_us: Micros,
    pub violation: Violation,
}

impl fmt::Display for FailedRun {
    /// Prints one line. Scripts parse it, so its format must not change.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = self.violation.what.replace('\n', " ");
        write!(
            f,
            "VIOLATION seed={} invariant={} at_us={} what={what}",
            self.seed, self.violation.invariant, self.at_us
        )
    }
}

thread_local! {
    /// Whether a panic on this thread is a finding, and not a bug of the simulator.
    static CATCHING: Cell<bool> = const { Cell::new(false) };
    /// The simulated time of the run on this thread. A panic unwinds the world that knows it.
    static AT_US: Cell<Micros> = const { Cell::new(0) };
    /// The source location of the last panic.
    static LOCATION: RefCell<String> = const { RefCell::new(String::new()) };
}

pub(crate) fn at_us() -> Micros {
    AT_US.get()
}

pub(crate) fn set_at_us(now: Micros) {
    AT_US.set(now);
}

static HOOK: Once = Once::new();

/// Runs a closure. A panic, such as a failed assertion of the core, becomes an error with its
/// message and location.
pub(crate) fn catch<T>(run: impl FnOnce() -> T + panic::UnwindSafe) -> Result<T, String> {
    HOOK.call_once(|| {
        let default_hook = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            if CATCHING.get() {
                let location = info.location().map(ToString::to_string);
                LOCATION.set(location.unwrap_or_default());
            } else {
                default_hook(info);
            }
        }));
    });
    CATCHING.set(true);
    let result = panic::catch_unwind(run);
    CATCHING.set(false);
    result.map_err(|payload| format!("{} ({})", panic_message(&*payload), LOCATION.take()))
}

fn panic_message(payload: &(dyn Any + Send)) -> String {
    let text = payload.downcast_ref::<&str>().map(ToString::to_string);
    text.or_else(|| payload.downcast_ref::<String>().cloned())
        .unwrap_or_else(|| "a panic without a message".to_owned())
}

#[cfg(test)]
mod tests {
    use super::{FailedRun, Violation, catch};

    #[test]
    fn catches_a_panic_with_its_message_and_location() {
        let caught = catch(|| assert_eq!(1, 2, "the numbers differ"));
        let text = caught.expect_err("it panics");
        assert!(
            text.contains("the numbers differ") && text.contains("violation.rs"),
            "{text}"
        );
        assert_eq!(catch(|| 5), Ok(5));
    }

    #[test]
    fn prints_a_failed_run_as_one_line() {
        let violation = Violation::new("I7", "two\nlines".to_owned());
        let line = FailedRun {
            seed: 42,
            at_us: 9,
            violation,
        }
        .to_string();
        assert_eq!(
            line,
            "VIOLATION seed=42 invariant=I7 at_us=9 what=two lines"
        );
    }
}
