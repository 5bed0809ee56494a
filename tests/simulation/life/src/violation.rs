//! A broken invariant. The crate's documentation lists them.

use std::fmt;

use crate::limits::PRINTED_CHARS_MAX;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    pub invariant: &'static str,
    pub found: String,
}

pub(crate) type Checked<T = ()> = Result<T, Violation>;

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "invariant={} {}", self.invariant, self.found)
    }
}

/// No disk fails in a life, so every error is a violation.
impl<E: std::error::Error> From<E> for Violation {
    fn from(error: E) -> Self {
        Self {
            invariant: "no-error",
            found: error.to_string(),
        }
    }
}

pub(crate) fn require(
    holds: bool,
    invariant: &'static str,
    found: impl FnOnce() -> String,
) -> Checked {
    if holds {
        return Ok(());
    }
    let found = found();
    Err(Violation { invariant, found })
}

/// The beginning of a value's debug output.
pub(crate) fn brief(value: &impl fmt::Debug) -> String {
    let whole = format!("{value:?}");
    whole.chars().take(PRINTED_CHARS_MAX).collect()
}
