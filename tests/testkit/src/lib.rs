//! What the tests of every crate share: ports that no other test takes, a disk that fills up, and
//! the report of a test that cannot run on this machine.

mod not_run;
pub mod ports;
mod preload;
mod small_disk;

pub use not_run::not_run;
pub use preload::preloadable;
pub use small_disk::SmallDisk;
