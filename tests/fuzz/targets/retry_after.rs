//! Fuzzes the header `Retry-After`.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| gateway_integrations::fuzzing::retry_after(input));
