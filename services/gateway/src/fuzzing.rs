//! The parsers of foreign input, for the targets in tests/fuzz. Each function takes any bytes, and
//! panics if the result breaks an invariant. The property tests check the same invariants.

use std::time::{Duration, UNIX_EPOCH};

use crate::features::files;
use crate::features::integrations::{incoming, programs};
use crate::features::search::query;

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

/// The text in the search field.
pub fn search_query(input: &[u8]) {
    query::properties::check_query(&String::from_utf8_lossy(input));
}

/// The size of a file, a line break, and the value of the header `Range`.
pub fn file_range(input: &[u8]) {
    let (size, header) = first_line(input);
    let size = size.parse().unwrap_or(u64::MAX);
    files::properties::check_range(&String::from_utf8_lossy(header), size);
}

/// The value of the header `Upload-Metadata`.
pub fn upload_metadata(input: &[u8]) {
    files::properties::check_metadata(input);
}

/// The name of a file, as it is stored and as it is written into `Content-Disposition`.
pub fn file_name(input: &[u8]) {
    let name = String::from_utf8_lossy(input);
    files::properties::check_stored_name(&name);
    files::properties::check_disposition(&name);
}

fn first_line(input: &[u8]) -> (String, &[u8]) {
    let mut parts = input.splitn(2, |byte| *byte == b'\n');
    let line = String::from_utf8_lossy(parts.next().unwrap_or_default());
    (line.into_owned(), parts.next().unwrap_or_default())
}

/// The same cases in every run. `PROPTEST_RNG_SEED` and `PROPTEST_CASES` choose others.
#[cfg(test)]
pub(crate) fn seeded(cases: u32) -> proptest::test_runner::Config {
    use proptest::test_runner::{Config, RngSeed};
    Config {
        cases,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Config::default()
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    /// An input that the fuzzer finds stays a test when it is added to the seeds.
    #[test]
    fn passes_the_seeds_of_the_fuzz_targets() {
        let seeds = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/fuzz/seeds");
        let pass = |target: &str, check: fn(&[u8])| {
            for seed in std::fs::read_dir(seeds.join(target)).expect(target) {
                let path = seed.expect(target).path();
                println!("{}", path.display());
                check(&std::fs::read(path).expect(target));
            }
        };
        pass("webhook_body", webhook_body);
        pass("webhook_markup", webhook_markup);
        pass("program_answer", program_answer);
        pass("retry_after", retry_after);
        pass("search_query", search_query);
        pass("file_range", file_range);
        pass("upload_metadata", upload_metadata);
        pass("file_name", file_name);
    }
}
