//! All worlds by name. Each must reach its goals.

mod ballots;
mod epochs;
mod faults;

use crate::world::World;

/// The worlds that `make model` searches. The quickest of them are also in `cargo test`.
#[must_use]
pub fn small() -> Vec<World> {
    let groups = [ballots::small(), epochs::small(), faults::small()];
    groups.into_iter().flatten().collect()
}

/// The worlds that take long, for `make model WORLD=large`.
#[must_use]
pub fn large() -> Vec<World> {
    let groups = [ballots::large(), epochs::large(), faults::large()];
    groups.into_iter().flatten().collect()
}

#[must_use]
pub fn named(name: &str) -> Option<World> {
    let mut all = small().into_iter().chain(large());
    all.find(|world| world.name == name)
}
