//! What every step of a recovery works with.

use std::path::Path;

use archive::encryption::Identities;

use super::catalog::History;

pub(crate) struct Recovery<'a> {
    pub(crate) history: &'a History,
    pub(crate) identities: &'a Identities,
    pub(crate) work: &'a Path,
}
