//! Simulates many clients that chat over WebSockets, and records what each of them sends and
//! receives. The `checker` judges these histories.
//!
//! A client follows the rules of `docs/protocol.md` for resuming and retrying. It keeps the `cid`
//! of a message until there is an answer, has one message in flight per room, and resumes from its
//! last `seq` and highest slot. It asserts nothing, but records errors like everything else.
//!
//! Beside them, [`Product`] uses the other features, and judges each of them itself.

pub mod limits;
pub mod options;

// The simulated clients.
mod client;
mod figures;
mod history;
mod outbox;
mod reader;
mod run;
mod setup;
mod uploads;

// Roles, tokens, webhooks and the other features.
mod product;

pub use figures::Live;
pub use options::Options;
pub use product::{Product, Usage};
pub use run::{RestoredFiles, Summary, Workload};
pub use uploads::{FILE_NAME, FILE_START};
