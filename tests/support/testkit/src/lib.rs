//! What the tests of every crate share: ports that no other test takes, a disk that fills up, servers
//! that fail on request, and the report of a test that cannot run on this machine.

mod fuzz_seeds;
mod generated;
pub mod http;
mod not_run;
pub mod ports;
mod preload;
pub mod s3;
mod seeded;
mod small_disk;

pub use fuzz_seeds::replay_fuzz_seeds;
pub use generated::assert_generated;
pub use not_run::not_run;
pub use preload::preloadable;
pub use small_disk::SmallDisk;
