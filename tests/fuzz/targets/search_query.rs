//! Fuzzes the query language of the search field.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| gateway_shared::fuzzing::search_query(input));
