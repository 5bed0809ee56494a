#!/bin/sh
# `make soak`: builds the programs and runs tests/chaos/soak.
#
# MINUTES=120 PEOPLE=10000 SEED=1 FAULTS=kill,replace OUT=folder
# PROGRAM=file   tests this build of Chatterbox instead of making a release build
set -eu

cd "$(dirname "$0")/../../.."
. tests/support/tools.sh

docker/cluster.sh need cargo cc node || exit 1
need age-keygen
npm_packages tests
if [ -z "${PROGRAM:-}" ]; then
    "${MAKE:-make}" --no-print-directory programs
    PROGRAM=target/release/chatterbox
fi
[ -x "$PROGRAM" ] || fail "$PROGRAM is not executable: set PROGRAM to a build of chatterbox"
# The same build as that of `make chaos`.
cargo build --locked -p chatterbox -p chaos -p interpose --bins --tests
exec node --max-semi-space-size=64 tests/chaos/soak/run.mjs "$PROGRAM" target/debug
