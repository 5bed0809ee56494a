//! Replays the seeds in tests/fuzz, so that an input that the fuzzer found becomes a regression test.

use std::path::Path;

/// Calls `check` with each seed of a fuzz target, and prints the seed's path first.
#[expect(clippy::expect_used, reason = "a missing seed fails the test")]
pub fn replay_fuzz_seeds(target: &str, check: fn(&[u8])) {
    let seeds = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fuzz/seeds");
    for seed in std::fs::read_dir(seeds.join(target)).expect(target) {
        let path = seed.expect(target).path();
        eprintln!("{}", path.display());
        check(&std::fs::read(path).expect(target));
    }
}
