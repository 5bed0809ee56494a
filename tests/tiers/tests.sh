# The tiers of tests: which suites each one runs. Nothing is compiled while tests run, because a
# compiler that takes the cores makes replicas miss their heartbeats.
# shellcheck shell=sh

# Most tests wait for processes and timers, so the cores serve twice as many.
RUST_TEST_THREADS=${RUST_TEST_THREADS:-$(($(getconf _NPROCESSORS_ONLN) * 2))}
export RUST_TEST_THREADS

build() {
    [ "$(uname)" = Linux ] || fail "the tests need Linux: they simulate disks and clocks by replacing calls of its C library"
    suite "page: build" "${MAKE:-make}" --no-print-directory page
    suite "rust: build" build_tests
}

# api_suites PATH…: runs each of these folders or files in tests/api as a suite.
api_suites() {
    for api_path in "$@"; do
        suite "api: $api_path" tests/api/run.sh "$api_path"
    done
}

# in_chromium SCRIPT: runs a script of tests/package.json.
in_chromium() {
    has_chromium || impossible "Chromium is missing (make setup)"
    in_node "$1"
}

# in_node SCRIPT: the same without Chromium. The tests report a missing browser or server as not run.
in_node() {
    npm_packages tests
    in_directory tests npm run "$1"
}

rust_tests() {
    if have cargo-nextest; then
        cargo nextest run --locked --test-threads "$RUST_TEST_THREADS"
        cargo test --locked --doc
    else
        cargo test --locked --no-fail-fast
    fi
}

# `make test`: for every change.
tier_quick() {
    has_chromium || print "Chromium is missing, so the walks in the browser will not run; 'make setup' installs it."
    build
    suite "page: unit tests" in_directory web npm test
    suite "rust: services, protocol, storage and real clusters" rust_tests
    api_suites leaks gateway
    suite "browser: walks" in_chromium walks
}

# `make test-api`: after a change to a feature of the gateway. Each folder is also part of another tier.
tier_api() {
    build
    # Each path is a word.
    # shellcheck disable=SC2046
    api_suites $(print "${ONLY:-leaks gateway sign-in import-export bots archive}" | tr , ' ')
}

# `make test-browser`: after a change of the page or the gateway.
tier_browser() {
    build
    api_suites sign-in import-export
    suite "browser: all features" in_chromium test
    suite "browser: the core walk in Firefox and WebKit" in_node engines
}

# `make test-sso`: after a change to sign-in or to the sync with identity providers.
tier_sso() {
    build
    suite "sso: Samba and LemonLDAP::NG" tests/api/run.sh sso
}

# The crates of the workspace that `cargo test` leaves out, with the options of Cargo that follow. The
# model checker has its own command, because it gives the protocol core a feature.
test_tools() { cargo test --locked -p scenarios -p chaos -p checker -p workload -p interpose "$@"; }

# one_ignored_test SELECTION…: Cargo alone would also succeed if a new name left nothing to run.
one_ignored_test() {
    holds "$(cargo test --locked "$@" -- --ignored --list)" ': test'
    cargo test --locked "$@" -- --ignored
}

# `make test-cluster`: after a change of the replica, membership, the gateway or the protocol.
tier_cluster() {
    build
    suite "cluster: build" test_tools --no-run
    suite "cluster: scenarios and the tools of chaos" test_tools --no-fail-fast -- --skip public_port::proxies
    suite "gateway: a silent client" one_ignored_test -p gateway --test faults asks_a_silent_client
    suite "model: small worlds" cargo test --locked -p model
    # Ten kinds of faults in 100 s. Fails if fewer than six of them were injected or no voter was replaced.
    suite "chaos: faults under load" env MODE=local MINUTES=1.6 SEED=3 CLIENTS=20 \
        AT_LEAST_KINDS=6 AT_LEAST_REPLACED=1 \
        FAULTS=kill-leader,pause,partition-one,partition-halves,loss,restart,replace,power-one,power-all,gateway \
        tests/chaos/run.sh
    suite "chaos: restore after losing every server" env ROUNDS=2 CLIENTS=20 tests/chaos/disaster.sh
    suite "soak: the level-off rule" node --test tests/chaos/soak/levels.test.mjs
    suite "HTTP API: answers as described" tests/api/schema.sh
    api_suites bots archive
}

# `make test-install`: after a change of packages, image, manifests or Cargo.lock.
tier_install() {
    build
    suite "proxies: the manual's configurations" cargo test --locked -p scenarios --test cluster public_port::proxies
    suite "alerts" tests/install/observe.sh
    suite "kubernetes: chart and manifests" tests/k8s/manifests.sh
    suite "the commit in the binary" tests/install/commit.sh
    suite "packages: cargo install, archive and .deb" tests/install/package.sh
    suite "containers: image and cluster" env OPT_LEVEL=0 tests/install/containers.sh target/installed/bin/chatterbox
}

# `make test-kubernetes`: after a change of k8s/, of readiness or of how a service stops.
tier_kubernetes() {
    suite "page: build" "${MAKE:-make}" --no-print-directory page
    suite "kubernetes: three real nodes" tests/k8s/run.sh
}

# `make test-all`: before a release.
tier_all() {
    tier_quick
    tier_browser
    tier_sso
    tier_cluster
    tier_install
    tier_kubernetes
    tier_verify
    printf '\nThese have commands of their own: make zoo, make test-versions, make bench.\n'
}
