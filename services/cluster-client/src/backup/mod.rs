//! What `chatterbox backup` and the archiver need to take a backup from a running cluster.

pub mod download;
pub mod keys;
pub mod record;
pub mod work;
