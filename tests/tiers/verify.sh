# `make verify`: the linters, and the slower checks that only read the sources.
# shellcheck shell=sh

documentation() { RUSTDOCFLAGS="-D warnings" cargo doc --locked --workspace --lib --no-deps; }

benchmark_lints() {
    has_protoc || impossible "protoc is missing (make setup)"
    # $LOAD is several words.
    # shellcheck disable=SC2086
    cargo clippy $LOAD --all-targets -- --deny warnings
}

dependencies() {
    need cargo-deny
    for manifest in Cargo.toml tests/bench/load/Cargo.toml; do
        cargo deny --log-level error --manifest-path "$manifest" check --config deny.toml bans licenses sources
    done
}

advisories() {
    need cargo-deny
    cargo deny --log-level error fetch db >/dev/null 2>&1 || impossible "the advisory database cannot be fetched"
    cargo deny --log-level error check advisories
}

# Only packages that are shipped with the page; build tools run on developers' machines only.
page_advisories() {
    npm_packages web
    audit=$(npm audit --prefix web --omit=dev --audit-level=high 2>&1) && return 0
    if print "$audit" | grep -q 'ENOAUDIT\|EAI_AGAIN\|ENOTFOUND\|ECONNREFUSED\|audit endpoint returned an error'; then
        impossible "the package registry does not support audits"
    fi
    fail "$audit"
}

# Keys and tokens that were committed by mistake. Such a one counts as public: replace it, then remove it.
secrets() {
    if have gitleaks; then
        gitleaks git --no-banner --redact .
    else
        have ripsecrets || cargo install --quiet --locked --debug --root target/tools ripsecrets@0.1.11
        git ls-files -z | xargs -0 ripsecrets --strict-ignore
    fi
}

unused_dependencies() {
    need cargo-machete
    # tests/support/unify uses none of its dependencies, on purpose.
    git ls-files '*/Cargo.toml' | sed '/^tests.support.unify/d; s/.Cargo.toml$//' | xargs cargo machete
}

# Counts instructions, which do not depend on the load of the machine as time does.
instructions() {
    need valgrind
    cargo run --quiet --release --locked -p hotpaths -- count
}

tier_verify() {
    # These checks do not depend on each other, but an earlier tier's failure still ends the run.
    has_failed || export KEEP_GOING=1
    tier_lint
    check "benchmark: lints" benchmark_lints
    suite "benchmark: tables and publishing" node --test tests/bench/report.test.mjs
    check "rust: documentation" documentation
    check "rust: licences and sources" dependencies
    check "rust: advisories" advisories
    check "rust: unused dependencies" unused_dependencies
    check "web app: advisories" page_advisories
    check "secrets" secrets
    suite "hot paths: tests" cargo test --release --locked -p hotpaths --lib
    check "hot paths: instructions" instructions
    build
    suite "repository conventions" cargo test --locked -p tidy
    check "kubernetes: chart and manifests" tests/k8s/manifests.sh
    check "alerts" tests/install/observe.sh
}
