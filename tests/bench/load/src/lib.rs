//! Compares Chatterbox with ejabberd, etcd and NATS: in one run, with one generator, and with all data
//! on one disk.
//!
//! It writes the measurements of one series as JSON, and tests/bench turns them into tables.
//! docs/benchmark-method.md describes the method.
//!
//! A message counts when the system has acknowledged it at its safest documented setting. The CPU time
//! of the generator never counts for a server. Missing or failing systems are reported.

// The compared systems and their clients.
pub mod client;
pub mod system;

// The measurements.
pub mod board;
pub mod proc;
pub mod series;
pub mod syncs;

// The run and its results.
pub mod limits;
pub mod record;
pub mod run;
