//! Decodes, resizes and encodes images in a separate process.
//!
//! Parts of the `image` library are generic, and are compiled where they are called. All calls are in
//! this small crate, which `make up` optimises.

mod animation;
pub mod conversion;
pub mod limits;
pub mod process;
