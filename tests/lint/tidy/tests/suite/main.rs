//! Checks of the repository itself: its conventions, its build, and the scripts that run the tests.

mod conventions;
mod features;
mod gateway_layers;
mod links;
mod machine_layers;
mod tiers;
mod version;
