//! Formats errors for logs and operators.

use std::error::Error;

/// Joins an error and its causes: `a: b: c`. Skips a cause that its parent's text already contains.
#[must_use]
pub fn chain(error: &dyn Error) -> String {
    let mut text = error.to_string();
    let mut cause = error.source();
    while let Some(next) = cause {
        let message = next.to_string();
        if !text.contains(&message) {
            text.push_str(": ");
            text.push_str(&message);
        }
        cause = next.source();
    }
    text
}

#[cfg(test)]
mod tests {
    use super::chain;

    #[derive(Debug, thiserror::Error)]
    #[error("open the log")]
    struct Outer(#[source] std::io::Error);

    #[test]
    fn joins_error_and_causes() {
        let error = Outer(std::io::Error::other("no such file"));
        assert_eq!(chain(&error), "open the log: no such file");
    }
}
