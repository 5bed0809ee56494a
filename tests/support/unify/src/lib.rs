//! Has no code: its manifest makes all test commands build the same dependencies.
//!
//! Cargo compiles a dependency with the features that the selected crates ask for. Without this
//! crate, `cargo test -p gateway` would select fewer features of tokio than `cargo test`, and build
//! tokio and all that uses it a second time. Every crate has this one as a dev-dependency, which
//! leaves the program that people run as it is. `tests/lint/tidy` reports what the manifest lacks.
//!
//! `cargo-hakari` could generate the manifest, but every contributor would have to install it.
