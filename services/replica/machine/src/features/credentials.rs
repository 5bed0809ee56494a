//! The stored credentials of an account. `sessions` reads them to decide whether a session is
//! valid. The commands that change them are mostly in `sign_in`.

pub(crate) mod addresses;
