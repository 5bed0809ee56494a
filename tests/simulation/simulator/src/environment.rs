//! What replicas run on: clocks, disks and a network, and the generator that decides their faults.

pub mod clock;
pub mod disk;
pub mod network;
pub mod random;
