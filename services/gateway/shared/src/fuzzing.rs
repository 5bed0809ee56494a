//! The parsers of foreign input, for the targets in tests/fuzz. Each function takes any bytes, and
//! panics if the result breaks an invariant. The property tests check the same invariants.

use crate::{files, search};

/// The text in the search field.
pub fn search_query(input: &[u8]) {
    search::properties::check_query(&String::from_utf8_lossy(input));
}

/// The size of a file, a line break, and the value of the header `Range`.
pub fn file_range(input: &[u8]) {
    let input = String::from_utf8_lossy(input);
    let (size, header) = input.split_once('\n').unwrap_or((&input, ""));
    let size = size.parse().unwrap_or(u64::MAX);
    files::properties::check_range(header, size);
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
