//! The layout of an archive, for the archiver and for the commands that read it.

pub mod names;
pub mod objects;
pub mod store;
pub mod timeline;
