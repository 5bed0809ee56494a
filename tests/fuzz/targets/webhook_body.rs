//! Fuzzes the bodies and payloads of webhooks.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| gateway_integrations::fuzzing::webhook_body(input));
