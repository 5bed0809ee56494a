# The tiers of tests: which suites each one runs. Nothing is compiled while tests run, because a
# compiler that takes the cores makes replicas miss their heartbeats.
# shellcheck shell=sh

# Builds the binary of `make up`, and the test programs of `make test`.
build() {
    [ "$(uname)" = Linux ] || fail "the tests need Linux: they simulate disks and clocks by replacing calls of its C library"
    suite "page: build" "${MAKE:-make}" --no-print-directory page
    suite "rust: build" test_quick_packages --no-run
}

# Builds all that `make test` and `make test-more` need, so that .ci/run can run them side by side.
tier_build() {
    build
    suite "rust: build the other tests" test_other_packages --no-run
    suite "rust: build the API description" api_description --no-run
    suite "npm packages of the tests" npm_packages tests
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

# `make test`: the main path of every part. It needs only what `make up` needs.
tier_quick() {
    build
    suite "page: unit tests" in_directory web npm test
    suite "rust: Paxos, log, state machine and real clusters" quick_rust_tests
    api_suites features
}

# `make test-more`: the other tests that every change must pass.
tier_more() {
    has_chromium || print "Chromium is missing, so the browser walks will not run; 'make setup' installs it."
    tier_build
    suite "rust: slower scenarios and seeds" slow_rust_tests
    suite "rust: services, storage and conventions" test_other_packages --no-fail-fast
    suite "rust: API description" api_description
    suite "rust: the Paxos library's driver and example" cargo test --locked -p chatterbox-paxos-node -p paxos-kv
    api_suites leaks gateway storage
    suite "browser: walks" in_chromium walks
}

# `make test-api`: after a change to a feature of the gateway. Each folder is also part of another tier.
tier_api() {
    build
    # Each path is a word.
    # shellcheck disable=SC2046
    api_suites $(print "${ONLY:-features leaks gateway storage abuse jobs sign-in import-export bots generated-client archive servers}" | tr , ' ')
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
    api_suites abuse jobs bots generated-client archive servers
}

# `make test-install`: after a change of packages, image, manifests or Cargo.lock.
tier_install() {
    build
    suite "proxies: the manual's configurations" cargo test --locked -p scenarios --test cluster public_port::proxies
    suite "alerts" tests/install/observe.sh
    suite "kubernetes: chart and manifests" tests/k8s/manifests.sh
    suite "the commit in the binary" tests/install/commit.sh
    suite "the Paxos library in other projects" tests/install/library.sh
    suite "packages: cargo install, archive and .deb" tests/install/package.sh
    suite "containers: image and cluster" env OPT_LEVEL=0 tests/install/containers.sh target/installed/bin/chatterbox
}

# `make test-servers`: after a change of joining, certificates, the supervisor or the package.
tier_servers() {
    build
    for servers_test in $(print "${ONLY:-strangers replace failover mistakes renewal grow}" | tr , ' '); do
        suite "servers: $servers_test" tests/servers/run.sh "$servers_test"
    done
}

# `make test-huddles`: after a change to the media engine, signalling or coturn's configuration.
tier_huddles() {
    build
    for huddles_test in $(print "${ONLY:-relay calls firefox failover}" | tr , ' '); do
        suite "huddles: $huddles_test" tests/browser/huddles/networks/run.sh "$huddles_test"
    done
}

# `make test-kubernetes`: after a change of k8s/, of readiness or of how a service stops.
tier_kubernetes() {
    suite "page: build" "${MAKE:-make}" --no-print-directory page
    suite "kubernetes: three real nodes" tests/k8s/run.sh
}

# `make test-all`: before a release.
tier_all() {
    tier_quick
    tier_more
    tier_browser
    tier_sso
    tier_cluster
    tier_install
    tier_servers
    tier_huddles
    tier_kubernetes
    tier_verify
    printf '\nThese have commands of their own: make zoo, make test-versions, make bench.\n'
}
