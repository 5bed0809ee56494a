//! The top floor: how requests arrive. It joins the features, and no lower floor imports it.

pub(crate) mod openapi;
mod read_queue;
pub(crate) mod scheduler;
pub(crate) mod server;
pub(crate) mod socket;
mod task_group;
