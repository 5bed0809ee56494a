//! The wire contract between the services, generated from `chatterbox/v1/*.proto`.
//!
//! The comments of the .proto files are the documentation; they appear here on the types.

#![warn(missing_docs)]

mod bots;
pub mod health;
pub mod limits;
pub mod marks;
pub mod names;
pub mod placement;
mod progress;
mod query;
pub mod reasons;
mod sign_in;
mod team_changes;
pub mod versions;

pub use query::Query;
pub use reasons::Reason;

/// An event id is its slot, followed by this many bits for its position in the slot. Stored ids and
/// the state machine's SQL depend on the value.
pub const EVENT_ORDINAL_BITS: u32 = 16;

/// A header of `/health/ready`, by which old servers recognise that their cluster was restored elsewhere.
pub const GENERATION_HEADER: &str = "chatterbox-restore-generation";

/// Version 1 of the contract.
pub mod v1 {
    // Generated code documents fields through the .proto comments, where there are any.
    #![allow(missing_docs, unreachable_pub, clippy::all)]
    tonic::include_proto!("chatterbox.v1");

    /// The serialised descriptors, for gRPC reflection.
    pub const FILE_DESCRIPTOR_SET: &[u8] =
        include_bytes!(concat!(env!("OUT_DIR"), "/descriptor.bin"));
}
