//! The file `state.db`: its tables, how it is opened and checked, and how it becomes durable.
//!
//! `schema.sql` describes every table and column. These modules handle rows and files; they execute
//! no commands.

pub(crate) mod encoded;
pub(crate) mod event_kind;
pub(crate) mod event_rows;
pub(crate) mod lookup;
pub(crate) mod losses;
pub(crate) mod packed_events;
pub(crate) mod schema;
pub(crate) mod sql;
pub(crate) mod tables;

pub(crate) mod condemned;
pub(crate) mod damage;
pub(crate) mod migrate;
pub(crate) mod open;
pub(crate) mod wal_rewrite;

pub(crate) mod cache;
pub(crate) mod checksum;
pub(crate) mod dedupe;
pub(crate) mod fingerprints;
pub(crate) mod statements;

pub(crate) mod checkpoint;
pub(crate) mod durable;
pub(crate) mod flusher;
pub(crate) mod holes;

pub(crate) mod active_rules;
pub(crate) mod clock;
pub(crate) mod hash;
pub(crate) mod import_keys;
pub(crate) mod import_runs;
pub(crate) mod interrupt;
pub(crate) mod restores;
pub(crate) mod steps;
