//! Fuzzes the names of files, and the header `Content-Disposition`.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| gateway_shared::fuzzing::file_name(input));
