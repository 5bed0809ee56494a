//! What operators see of a gateway: logs, metrics and traces.

pub(crate) mod logs;
pub mod metrics;
pub mod overload;
pub(crate) mod traces;
