#!/bin/sh
# `make verify`: runs every check that does not modify the sources. A failure does not stop it: the
# end lists all failed checks.
set -eu

cd "$(dirname "$0")/.."
. tests/tools.sh

docker/cluster.sh need cargo node npm cc || exit 1

# shellcheck disable=SC2034
keep_going=yes
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

documentation() {
    # shellcheck disable=SC2086
    RUSTDOCFLAGS="-D warnings" cargo doc $FEATURES --no-deps
}

benchmark_lints() {
    if ! has_protoc; then
        print "skipped: protoc is not installed (Debian: apt-get install protobuf-compiler libprotobuf-dev)"
        return 0
    fi
    # shellcheck disable=SC2086
    cargo clippy $LOAD --all-targets -- -D warnings
}

dependencies() {
    if ! have cargo-deny; then
        print "skipped: cargo-deny is not installed (cargo install --locked cargo-deny)"
        return 0
    fi
    for manifest in Cargo.toml tests/load/Cargo.toml; do
        cargo deny --log-level error --manifest-path "$manifest" \
            check --config deny.toml bans licenses sources || return 1
    done
    # The advisories come from a repository that has to be fetched. Without a network the check is
    # skipped, because that is not a finding.
    if cargo deny --log-level error fetch db >/dev/null 2>&1; then
        cargo deny --log-level error check advisories
    else
        print "skipped: the advisory database cannot be fetched from here"
    fi
}

# Only packages that are shipped with the page; build tools run on developers' machines only.
page_advisories() {
    npm audit --prefix "$1" --omit=dev --audit-level=high >"$work/audit" 2>&1 && return 0
    if grep -q 'ENOAUDIT\|EAI_AGAIN\|ENOTFOUND\|ECONNREFUSED\|audit endpoint returned an error' "$work/audit"; then
        print "skipped: the package registry does not support audits"
        return 0
    fi
    cat "$work/audit"
    return 1
}

# Keys and tokens that were committed by mistake. Such a one counts as public: replace it, then remove it.
secrets() {
    if have gitleaks; then
        gitleaks git --no-banner --redact .
    elif have ripsecrets; then
        git ls-files -z | xargs -0 ripsecrets --strict-ignore
    else
        print "skipped: neither gitleaks nor ripsecrets is installed (cargo install --locked ripsecrets)"
    fi
}

kubernetes() {
    build_programs && tests/k8s.sh check
}

unused_dependencies() {
    if have cargo-machete; then
        cargo machete
    else
        print "skipped: cargo-machete is not installed (cargo install --locked cargo-machete)"
    fi
}

# Counts instructions, which do not depend on the load of the machine as time does.
instructions() {
    if ! have valgrind; then
        print "skipped: valgrind is not installed (Debian: apt-get install valgrind)"
        return 0
    fi
    cargo run --quiet --release --locked -p hotpaths -- count
}

# shellcheck disable=SC2086
{
    step "rust: format" cargo fmt --all --check
    step "rust: lints" cargo clippy $FEATURES --all-targets -- -D warnings
    step "benchmark: format" cargo fmt --manifest-path tests/load/Cargo.toml --check
    step "benchmark: lints" benchmark_lints
    step "rust: documentation" documentation
    step "rust: dependencies" dependencies
    step "rust: unused dependencies" unused_dependencies
    step "repository conventions" cargo test --locked -p tidy
    step "rust: instructions of the hot paths" instructions
}
step "kubernetes: manifests" kubernetes
step "alerts" tests/observe.sh
step "page: packages" npm_packages web
step "page: advisories" page_advisories web
step "secrets" secrets
step "page: types and rules" in_directory web npm run check

report_steps
print "All checks passed."
