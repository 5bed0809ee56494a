//! Injects faults into a cluster under load and checks from every client's history that no message
//! was lost.
//!
//! 1. [`schedule`] draws steps from the seed, of the kinds in [`kind`].
//! 2. [`nemesis`] carries them out in an [`environment`], while [`watch`] observes the cluster and
//!    [`monitor`] samples its health signals.
//! 3. [`run`] collects the evidence and has the checker judge it; [`report`] shows the result.
//!    Before the verdict, all processes restart, and [`ending`] runs the deep check and restores a
//!    backup.
//!
//! [`disaster`] uses the same load and faults, but destroys the cluster and restores its archive.

pub mod clock;
pub mod disaster;
pub mod ending;
pub mod environment;
pub mod evidence;
pub mod features;
pub mod figures;
pub mod kind;
pub mod limits;
pub mod monitor;
pub mod nemesis;
pub mod options;
pub mod progress;
pub mod record;
pub mod report;
pub mod run;
pub mod schedule;
pub mod signals;
pub mod soak;
pub mod table;
pub mod watch;
