//! The checker detects violations: each kind in several variants, and random modifications of
//! correct records. Correct records must pass, also unusual ones.

#![allow(
    clippy::expect_used,
    clippy::type_complexity,
    reason = "the tables have many cases, and a case that does not find its line ends the test"
)]

mod accepted;
mod edit;
mod health;
mod mutations;
mod near_misses;
mod violations;

use checker::synthetic::{History, Size};

/// Correct records that contain every kind of event.
fn correct() -> History {
    History::generate(7, SIZE)
}

const SIZE: Size = Size {
    clients: 4,
    rooms: 3,
    steps: 150,
};
