//! What operators see of a gateway: logs, metrics and traces.

pub(crate) mod logs;
pub(crate) mod metrics;
pub(crate) mod overload;
pub(crate) mod traces;
