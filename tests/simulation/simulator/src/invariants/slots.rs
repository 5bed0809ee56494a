//! A vector indexed by slot.

use paxos::Slot;

/// One value per slot, counted from genesis. Slots that were not set have the default value.
#[derive(Clone, Debug)]
pub(super) struct Slots<T> {
    all: Vec<T>,
}

impl<T> Default for Slots<T> {
    fn default() -> Self {
        Self { all: Vec::new() }
    }
}

fn index(slot: Slot) -> usize {
    slot.distance_above(Slot::GENESIS) as usize
}

impl<T: Default> Slots<T> {
    /// The value of a slot, or `None` if neither it nor a higher one was set.
    #[must_use]
    pub(super) fn get(&self, slot: Slot) -> Option<&T> {
        self.all.get(index(slot))
    }

    /// The value of a slot, to be changed.
    ///
    /// # Panics
    ///
    /// If the slot is higher than any run can reach, which would allocate too much memory.
    pub(super) fn entry(&mut self, slot: Slot) -> &mut T {
        let index = index(slot);
        assert!(index < 1 << 20, "{slot} is beyond what a run can reach");
        if index >= self.all.len() {
            self.all.resize_with(index + 1, T::default);
        }
        &mut self.all[index]
    }
}
