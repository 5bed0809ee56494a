//! Fuzzes the words and snippets of the search index.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| machine::search::fuzzing::search_text(input));
