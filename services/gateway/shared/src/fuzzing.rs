//! The parsers of foreign input, for the targets in tests/fuzz. Each function takes any bytes, and
//! panics if the result breaks an invariant. The property tests check the same invariants.

use crate::{files, search};

/// The text in the search field.
pub fn search_query(input: &[u8]) {
    search::properties::check_query(&String::from_utf8_lossy(input));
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
    use testkit::replay_fuzz_seeds;

    use super::*;

    #[test]
    fn passes_the_seeds_of_the_fuzz_targets() {
        replay_fuzz_seeds("search_query", search_query);
        replay_fuzz_seeds("file_range", file_range);
        replay_fuzz_seeds("upload_metadata", upload_metadata);
        replay_fuzz_seeds("file_name", file_name);
    }
}
