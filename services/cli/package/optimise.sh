#!/bin/sh
# `make dist`: builds target/dist/chatterbox with profile-guided optimisation. A first build counts how
# often each branch is taken under the load of train.mjs, and the second one is arranged by these counts.
#
#   PORT=1450     the first of the ports that the cluster under load takes
set -eu

cd "$(dirname "$0")/../../.."
. tests/support/tools.sh

host=$(rustc --print host-tuple)
work=$PWD/target/optimise
profdata=$(llvm_profdata) ||
    fail "llvm-profdata $(llvm_version) is missing: run 'rustup component add llvm-tools' or 'make setup FOR=dist'"

print "This build compiles twice and takes 45 to 90 minutes on two cores."
npm_packages tests

# build STAGE FLAG: with a target, the flag does not reach build scripts. A directory for each stage keeps
# both builds for the next time.
build() {
    # The flags of the environment are several words, and the path may have a space.
    # shellcheck disable=SC2086
    CARGO_ENCODED_RUSTFLAGS=$(printf '%s\n' ${RUSTFLAGS:-} "$2" | paste -sd "$(printf '\037')" -) \
        cargo build --profile dist --locked -p chatterbox --target "$host" --target-dir "$work/$1"
}

# With a fixed commit, unchanged code gives the same binary and keeps its profile.
(export CHATTERBOX_COMMIT=0000000 && build counting "-Cprofile-generate=$work/counts")
counting=$work/counting/$host/dist/chatterbox
# Cargo knows a profile only by its name, and builds every library again for a new one.
profile=$work/$(cat "$counting" services/cli/package/train.mjs | cksum | cut -d ' ' -f 1).profdata
if [ ! -f "$profile" ]; then
    rm -rf "$work/counts" "$work/final" "$work"/*.profdata
    node services/cli/package/train.mjs "$counting"
    # Without --sparse, functions that the load never calls would be optimised for size.
    "$profdata" merge --sparse --output "$profile" "$work/counts"
fi
build final "-Cprofile-use=$profile"
mkdir -p target/dist
cp -f "$work/final/$host/dist/chatterbox" target/dist/
