//! User groups that can be mentioned, such as `@design`.

mod commands;
mod queries;
pub(crate) mod rows;
