#!/bin/sh
# `make disaster`: builds the programs, checks ids and credentials after a restore, and runs tests/chaos/disaster.mjs.
#
# ROUNDS=20 SEED=1 MINUTES=0.4 FAULTS=kill,replace CLIENTS=40 OUT=folder
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

docker/cluster.sh need cargo cc node || exit 1
need age weed
# The same build as that of `make chaos`.
cargo build --locked -p chatterbox -p chaos -p interpose --bins --tests
npm_packages tests
node --test tests/api/archive/access.test.mjs
exec node tests/chaos/disaster.mjs target/debug/disaster ${FAULTS:+--faults "$FAULTS"} ${CLIENTS:+--clients "$CLIENTS"}
