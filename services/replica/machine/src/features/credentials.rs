//! The stored credentials of an account. `sessions` reads them to decide whether a session is
//! valid. The commands that change them are mostly in `sign_in`.

pub(crate) mod addresses;
pub(crate) mod factors;
pub(crate) mod identities;
pub(crate) mod password_links;
pub(crate) mod passwords;
