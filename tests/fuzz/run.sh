#!/bin/sh
# `make fuzz`: runs the targets of tests/fuzz one after the other, and stops at the first input that breaks an
# invariant. What the fuzzer learns stays in target/fuzz/corpus for the next run.
#
# MINUTES=5 for each target   ONLY="webhook_body retry_after"
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

MINUTES=${MINUTES:-1}
case $MINUTES in
    0* | *[!0-9]*) fail "MINUTES is '$MINUTES', but must be a whole number from 1" ;;
esac
targets=${ONLY:-$(basename -s .rs tests/fuzz/targets/*.rs)}
for target in $targets; do
    [ -f "tests/fuzz/targets/$target.rs" ] || fail "there is no target '$target' in tests/fuzz/targets"
done

need cargo c++
have cargo-fuzz || cargo install --quiet --locked --root target/tools cargo-fuzz

# The parsers are fuzzed with the versions of their dependencies that the product has.
cp Cargo.lock tests/fuzz/Cargo.lock

# Sanitizers need a nightly compiler, and the parsers have no unsafe code for them to check. An input may be
# longer than two messages, so that texts are split.
fuzz() {
    mkdir -p "target/fuzz/corpus/$1"
    cargo fuzz run --fuzz-dir tests/fuzz --target-dir target/fuzz/build --dev --sanitizer none \
        "$1" "target/fuzz/corpus/$1" "tests/fuzz/seeds/$1" -- \
        -max_total_time=$((MINUTES * 60)) -max_len=40000 -timeout=10 -verbosity=0 -print_final_stats=1
}

for target in $targets; do
    step "$target" fuzz "$target"
done
report_steps
