//! Tests the production `wal` on a simulated disk that loses, tears and damages data.
//!
//! 1. `intercept.rs` replaces the functions of the C library that change files, for the whole test
//!    process. SQLite's own unix layer and the Rust standard library call them.
//! 2. [`Disk`] records the changes of a directory, and can make calls fail.
//! 3. [`Medium`] is the state of the disk after each recorded event. It produces the [`Image`]s
//!    that a power loss at that moment may leave.
//! 4. `tests/faults` runs the production code, opens its log again from each image, and compares it
//!    with what was acknowledged.
//!
//! The production code runs only once, and every moment of that run is a crash point afterwards.
//! Only failing calls need runs of their own, because the code continues differently after them.
//!
//! Linux only: on other systems these functions have other names, and this crate is empty.

#![cfg(target_os = "linux")]

mod event;
mod medium;

mod disk;
mod gate;
mod intercept;
mod layer;

mod directory;

pub use crate::directory::temp_directory;
pub use crate::disk::Disk;
pub use crate::event::{Call, CallKind, Event, Fault, FaultKind, FileId};
pub use crate::intercept::files_synced;
pub use crate::medium::{Effects, Image, Loss, Medium};
