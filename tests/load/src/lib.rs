//! Compares Chatterbox with other chat servers (ejabberd, Prosody, Synapse), and with etcd, RabbitMQ,
//! NATS and mosquitto: in one run, with one generator, and with all data on one disk.
//!
//! In: the series to run, and their size. Out: all measurements as JSON, and tables with ratios.
//! docs/benchmarks.md contains the last published run, and docs/benchmark-method.md the method.
//!
//! Must hold: a message counts when the system has acknowledged it at its safest documented
//! setting; latencies of the open loop begin when a message was due; the CPU time of the generator
//! never counts for a server; missing or failing systems are reported.

// The compared systems and their clients.
pub mod bare;
pub mod client;
pub mod subscriber;
pub mod system;

// The measurements.
pub mod board;
pub mod parts;
pub mod proc;
pub mod series;
pub mod syncs;

// The run and its report.
pub mod limits;
pub mod machine;
pub mod plan;
pub mod publish;
pub mod record;
pub mod report;
pub mod run;
