#!/bin/sh
# Uses the Paxos crates as another project does. One project depends on the packaged crates, and one on a Git URL.
# Both are outside the checkout, and run the code in each crate's README.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

need_repository
repository=$PWD
export CARGO_TARGET_DIR="$repository/target/library" CARGO_PROFILE_DEV_DEBUG=false
crates="chatterbox-paxos chatterbox-sqlite chatterbox-paxos-wal chatterbox-paxos-node"
selection=$(for crate in $crates; do printf ' -p %s' "$crate"; done)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# without_warning CARGO_ARGUMENT…
without_warning() {
    cargo "$@" 2>"$work/log" || fail "$(cat "$work/log")"
    if grep -A8 '^warning' "$work/log"; then fail "cargo $1 gave a warning"; fi
    print "ok: cargo $1"
}

# run_readmes NAME DEPENDENCY: makes a project. The function DEPENDENCY prints the source of the crate it is given.
run_readmes() {
    mkdir -p "$work/$1/src/bin"
    cd "$work/$1"
    cp "$repository/rust-toolchain.toml" .
    {
        print "package = { name = \"$1\", edition = \"2024\" }"
        for crate in $crates; do "$2" "$crate"; done
    } >Cargo.toml
    for folder in core wal node; do
        # The backticks are Markdown.
        # shellcheck disable=SC2016
        sed -n '/^```rust$/,/^```$/{/^```/!p}' "$repository/services/paxos/$folder/README.md" >"src/bin/readme-$folder.rs"
        cargo run --quiet --bin "readme-$folder"
        print "ok: $1, the README of $folder"
    done
}

from_package() {
    print "dependencies.$1 = \"1\""
    print "patch.crates-io.$1.path = \"$(print "$work/$1"-[0-9]*)\""
}
from_git() { print "dependencies.$1.git = \"file://$work/repository\""; }

copy_tracked "$work/repository" Cargo.toml Cargo.lock rust-toolchain.toml proto services tests
cd "$work/repository"
rm -rf "$CARGO_TARGET_DIR/package"
# The selection is a list of words. The first project compiles the packages, so Cargo need not verify them.
# shellcheck disable=SC2086
without_warning package --locked --no-verify $selection
# shellcheck disable=SC2086
without_warning doc --locked --no-deps $selection
for package in "$CARGO_TARGET_DIR"/package/*.crate; do tar -xzf "$package" -C "$work"; done

run_readmes packaged from_package
run_readmes cloned from_git
