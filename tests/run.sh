#!/bin/sh
# `make test`: runs all tests, the cheapest first, and stops at the first failure (KEEP_GOING=1: runs
# them all). Needs Rust and Node. As root on Debian it installs everything else; otherwise it names what
# is missing.
set -eu

cd "$(dirname "$0")/.."
. tests/tools.sh

docker/cluster.sh need cargo node npm || exit 1
need_package cc gcc libc6-dev
# Needed by the etcd client in tests/load.
need_protoc
# Used by the last step: a missing browser should be reported now, not in twenty minutes.
find_chromium >/dev/null || need_package chromium chromium fonts-liberation
# Most browser tests are faster with it, but none needs it.
(need_package chromium-headless-shell chromium-headless-shell) >/dev/null 2>&1 || true
for component in fmt clippy; do
    cargo "$component" --version >/dev/null ||
        fail "cargo $component is missing: rustup component add rustfmt clippy"
done

# Many suites mostly wait, so two more builds use what they leave of the cores.
logs=$(mktemp -d)
trap 'cat "$logs"/*.pid 2>/dev/null | xargs kill 2>/dev/null || true; rm -rf "$logs"' EXIT

# in_background NAME COMMAND…
in_background() {
    job=$logs/$1
    shift
    nice -n 19 "$@" >"$job" 2>&1 &
    print "$!" >"$job.pid"
}

# wait_for NAME: prints its output and returns its status.
wait_for() {
    result=0
    wait "$(cat "$logs/$1.pid")" || result=$?
    rm "$logs/$1.pid"
    cat "$logs/$1"
    return "$result"
}

step "page: packages" npm_packages web
step "page: types and rules" in_directory web npm run check
step "page: unit tests" in_directory web npm test
step "page: build" in_directory web npm run build
step "page: size" in_directory web npm run budget

# Most tests wait for processes and timers, so the cores serve twice as many.
RUST_TEST_THREADS=${RUST_TEST_THREADS:-$(($(nproc) * 2))}
export RUST_TEST_THREADS

# One compilation lints as well: `cargo clippy` would check all dependencies a second time.
RUSTC_WORKSPACE_WRAPPER=$PWD/tests/clippy-rustc
export RUSTC_WORKSPACE_WRAPPER

# $FEATURES is several words.
# shellcheck disable=SC2086
{
    step "rust: format" cargo fmt --all --check
    # Also builds the programs, which the scenarios and the browser tests start from target/debug.
    step "rust: build and lints" cargo build $FEATURES --all-targets
    in_background install env -u RUSTC_WORKSPACE_WRAPPER WHERE_POSSIBLE=1 tests/cargo-install.sh
    step "rust: tests, with real processes" cargo test $FEATURES ${keep_going:+--no-fail-fast}
    step "benchmark: format" cargo fmt --manifest-path tests/load/Cargo.toml --check
}

step "kubernetes: manifests and pods, without a cluster" tests/k8s.sh

# Ten kinds of faults in 100 s. Fails if fewer than six of them were injected or no voter was
# replaced.
step "chaos: faults under load" env MODE=local MINUTES=1.6 SEED=3 CLIENTS=20 \
    AT_LEAST_KINDS=6 AT_LEAST_REPLACED=1 \
    FAULTS=kill-leader,pause,partition-one,partition-halves,loss,restart,replace,power-one,power-all,gateway \
    tests/chaos.sh

step "HTTP API: answers as described" env WHERE_POSSIBLE=1 tests/api.sh

# Not earlier: the suites above call Cargo, and would wait for its lock.
# shellcheck disable=SC2086
in_background benchmark cargo check $LOAD --all-targets

step "browser: packages" npm_packages tests/browser
step "browser: tests" in_directory tests/browser npm test

step "benchmark: lints" wait_for benchmark
step "packages: the program" wait_for install
step "containers: image and cluster" env WHERE_POSSIBLE=1 OPT_LEVEL=0 tests/containers.sh target/installed/bin/chatterbox
step "packages: cargo install, archive and .deb" env -u RUSTC_WORKSPACE_WRAPPER WHERE_POSSIBLE=1 tests/package.sh

report_steps
printf '\nAll tests passed.\n'
