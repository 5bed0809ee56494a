//! One history: all nodes decide the same requested values, and change the voters at the same slot.

mod i01_agreement;
mod i02_validity;
mod i09_same_prefix;
mod i12_epochs;

pub use i01_agreement::Agreement;
pub use i02_validity::Validity;
pub use i09_same_prefix::SamePrefix;
pub use i12_epochs::Epochs;
