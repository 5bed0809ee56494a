//! The order of slots, commands and reads.

mod i10_at_most_once;
mod i11_session_order;
mod i14_slot_order;
mod i15_linearizable_reads;

pub use i10_at_most_once::AtMostOnce;
pub use i11_session_order::SessionOrder;
pub use i14_slot_order::SlotOrder;
pub use i15_linearizable_reads::LinearizableReads;
