//! What `chatterbox backup` and the archiver need to take a backup from a running cluster.

pub mod daily;
pub mod disk;
pub mod download;
pub mod history;
pub mod keys;
pub mod record;
pub mod work;
