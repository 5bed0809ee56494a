//! Decodes, resizes and encodes images in a separate process.
//!
//! The `image` library is generic, so its code is compiled where it is called. All calls are in this
//! small crate, which `make up` optimises.

pub mod conversion;
pub mod limits;
pub mod process;
