//! Fuzzes the markup of Slack and Mattermost.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| gateway_integrations::fuzzing::webhook_markup(input));
