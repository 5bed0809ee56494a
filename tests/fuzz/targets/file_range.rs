//! Fuzzes the header `Range`.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| gateway_shared::fuzzing::file_range(input));
