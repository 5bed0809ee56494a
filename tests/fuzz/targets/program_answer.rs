//! Fuzzes the answers of programs.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| gateway_integrations::fuzzing::program_answer(input));
