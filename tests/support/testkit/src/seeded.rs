//! Makes property tests repeatable.

/// A proptest configuration with the same cases in every run. `PROPTEST_RNG_SEED` and `PROPTEST_CASES`
/// choose others. It is a macro so that tools that use this crate need not compile proptest.
#[macro_export]
macro_rules! seeded {
    ($cases:expr) => {
        ::proptest::test_runner::Config {
            cases: $cases,
            rng_seed: ::proptest::test_runner::RngSeed::Fixed(1),
            failure_persistence: None,
            ..Default::default()
        }
    };
}
