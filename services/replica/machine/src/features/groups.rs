//! User groups that can be mentioned, such as `@design`.

pub(crate) mod commands;
mod queries;
