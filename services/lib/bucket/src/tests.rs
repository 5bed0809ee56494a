//! Tests against servers on the loopback address. No test reads the environment of its process, so
//! none finds a real key or address.

#![allow(clippy::unwrap_used, reason = "tests: a panic is the report")]

mod addresses;
mod keys;
mod requests;

use std::time::Duration;

use crate::Bucket;
use crate::settings::{Settings, Values};

const KEY: [(&str, &str); 2] = [
    ("AWS_ACCESS_KEY_ID", "id"),
    ("AWS_SECRET_ACCESS_KEY", "secret"),
];

fn variables(pairs: &[(&str, &str)]) -> Values {
    let mut values = Values::default();
    for (name, value) in pairs {
        values.set(name, value);
    }
    values
}

fn settings(pairs: &[(&str, &str)]) -> Settings {
    Settings::load(variables(pairs)).unwrap()
}

/// The folder `chat` at this endpoint, with parts of 10 bytes and without pauses.
fn open(endpoint: &str, pairs: &[(&str, &str)]) -> Bucket {
    let mut variables = variables(pairs);
    variables.set("AWS_ENDPOINT_URL_S3", endpoint);
    let mut bucket = Bucket::open_with("s3://bucket/chat", variables).unwrap();
    bucket.backoff = bucket.backoff.with_min_delay(Duration::ZERO);
    bucket.part_bytes = 10;
    bucket
}
