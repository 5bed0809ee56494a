//! The parsers of foreign input, for the targets in tests/fuzz. Each function takes any bytes, and
//! panics if the result breaks an invariant. The property tests check the same invariants.

use std::time::{Duration, UNIX_EPOCH};

use crate::{incoming, programs};

/// A content type, a line break, and the body of a request to a webhook.
pub fn webhook_body(input: &[u8]) {
    let (content_type, body) = first_line(input);
    incoming::properties::check_body(&content_type, body);
}

/// A text in the markup of Slack or Mattermost.
pub fn webhook_markup(input: &[u8]) {
    incoming::properties::check_markup(&String::from_utf8_lossy(input));
}

/// A content type, a line break, and the body of a program's answer.
pub fn program_answer(input: &[u8]) {
    let (content_type, body) = first_line(input);
    programs::properties::check_answer(&content_type, body);
}

/// The value of the header `Retry-After`.
pub fn retry_after(input: &[u8]) {
    let now = UNIX_EPOCH + Duration::from_secs(1_800_000_000);
    let wait = ops::retry_after::parse(&String::from_utf8_lossy(input), now);
    assert!(wait.is_none_or(|wait| wait <= ops::retry_after::WAIT_MAX));
}

fn first_line(input: &[u8]) -> (String, &[u8]) {
    let mut parts = input.splitn(2, |byte| *byte == b'\n');
    let line = String::from_utf8_lossy(parts.next().unwrap_or_default());
    (line.into_owned(), parts.next().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use testkit::replay_fuzz_seeds;

    use super::*;

    #[test]
    fn passes_the_seeds_of_the_fuzz_targets() {
        replay_fuzz_seeds("webhook_body", webhook_body);
        replay_fuzz_seeds("webhook_markup", webhook_markup);
        replay_fuzz_seeds("program_answer", program_answer);
        replay_fuzz_seeds("retry_after", retry_after);
    }
}
