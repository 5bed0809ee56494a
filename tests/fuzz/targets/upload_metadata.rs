//! Fuzzes the header `Upload-Metadata`.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| gateway_shared::fuzzing::upload_metadata(input));
