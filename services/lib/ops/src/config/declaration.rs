//! The macro [`settings!`](crate::settings), which declares the settings of a service.

use super::ConfigErrors;

/// What [`settings!`](crate::settings) knows about a struct.
pub trait Declared {
    /// Every key with its help text, in the order of `--help`.
    const FIELDS: &'static [(&'static str, &'static str)];

    /// Adds every number outside its range to `errors`.
    fn check_ranges(&self, errors: &mut ConfigErrors);
}

/// Declares each setting once: help text, range of a number, name, type and default. The
/// [crate's documentation](crate) has an example.
///
/// Generates the struct, its `Default` and its [`Declared`](crate::config::Declared). The doc
/// comment of a field is its text in `--help`, in `--print-config` and in the manual. The crate
/// needs `serde` as a dependency.
///
/// clap's derive cannot replace it, because it reads no TOML file and stops at the first error.
#[macro_export]
macro_rules! settings {
    (
        $(#[$attribute:meta])*
        $visibility:vis struct $Settings:ident {
            $(
                $(#[doc = $help:literal])+
                $(#[range($range:expr)])?
                $field_visibility:vis $field:ident: $type:ty = $default:expr,
            )+
        }
    ) => {
        $(#[$attribute])*
        #[derive(Debug, Clone, serde::Serialize, serde::Deserialize)]
        $visibility struct $Settings {
            $(
                $(#[doc = $help])+
                $field_visibility $field: $type,
            )+
        }

        impl Default for $Settings {
            fn default() -> Self {
                Self { $($field: $default,)+ }
            }
        }

        impl $crate::config::Declared for $Settings {
            // Each line of a doc comment begins with a space, which separates it from the last one.
            const FIELDS: &'static [(&'static str, &'static str)] =
                &[$((stringify!($field), concat!($($help),+).trim_ascii()),)+];

            fn check_ranges(&self, errors: &mut $crate::config::ConfigErrors) {
                $($(errors.check_range(stringify!($field), self.$field, $range);)?)+
            }
        }
    };
}
