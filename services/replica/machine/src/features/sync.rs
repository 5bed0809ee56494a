//! What clients and gateways read to catch up when they connect.

pub(crate) mod replay;
pub(crate) mod user_state;
