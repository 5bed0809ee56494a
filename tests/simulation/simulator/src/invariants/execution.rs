//! The run itself: it is bounded and deterministic, and no core panics.

mod i17_bounds;
pub mod i18_determinism;
pub mod i20_no_halt;

pub use i17_bounds::Bounds;
