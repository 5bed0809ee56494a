//! How proposers and acceptors use ballots.

mod i03_monotonic_promises;
mod i04_one_value;
mod i05_no_accepted_after_promise;
mod i19_one_proposer;

pub use i03_monotonic_promises::MonotonicPromises;
pub use i04_one_value::OneValue;
pub use i05_no_accepted_after_promise::NoAcceptedAfterPromise;
pub use i19_one_proposer::OneProposer;
