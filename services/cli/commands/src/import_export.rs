//! `chatterbox import` and `chatterbox export`. The crate `transfer` does the work.

pub(crate) mod args;
mod bar;
pub(crate) mod export;
pub(crate) mod import;
mod operator;
mod owner;
mod report;
