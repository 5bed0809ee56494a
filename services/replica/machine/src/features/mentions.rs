//! Finds the mentions in a message and stores whom they notify.

pub(crate) mod audience;
pub(crate) mod blocks;
pub(crate) mod parse;
pub(crate) mod rows;
