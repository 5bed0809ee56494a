//! The bottom floor: what all features share. It imports no feature and no transport.

pub(crate) mod auth;
pub(crate) mod blocks;
pub(crate) mod bots;
pub(crate) mod cluster_key;
pub mod config;
pub(crate) mod convert;
pub(crate) mod describe;
pub(crate) mod errors;
pub(crate) mod extract;
pub(crate) mod gzip;
pub(crate) mod jobs;
pub(crate) mod later;
pub(crate) mod limits;
pub(crate) mod outgoing;
pub(crate) mod proxies;
pub(crate) mod replicas;
pub(crate) mod rooms;
pub(crate) mod routes;
pub(crate) mod selection;
pub(crate) mod smtp;
pub(crate) mod state;
pub(crate) mod team;
pub(crate) mod telemetry;
pub(crate) mod validate;
