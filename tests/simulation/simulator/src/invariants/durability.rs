//! What must be on disk, on how many disks, and how long it must stay there.

mod i06_persist_before_send;
mod i07_chosen_is_durable;
mod i08_acknowledged_is_durable;
mod i13_one_disk;
mod i16_watermarks;

pub use i06_persist_before_send::PersistBeforeSend;
pub use i07_chosen_is_durable::ChosenIsDurable;
pub use i08_acknowledged_is_durable::AcknowledgedIsDurable;
pub use i13_one_disk::OneDisk;
pub use i16_watermarks::{WatermarkOrder, Watermarks};
