#!/bin/sh
# `make bench`: measures the cluster beside etcd, RabbitMQ, NATS and mosquitto.
#
# QUICK=1              takes a few minutes instead of an hour or two
# SERIES=commit,web    runs only these series (see `load run --help`)
# SYSTEMS=etcd,nats    runs only these systems
# ROUNDS=5             number of rounds in which each system is measured
# OUT=folder           where the results go
# KEEP=1               keeps the results of other series in OUT
# PUBLISH=1            writes the tables into docs/benchmarks.md
set -eu

cd "$(dirname "$0")/.."
. tests/tools.sh

docker/cluster.sh need cargo cc || exit 1
# The other systems, and protoc, with which etcd's client is generated.
if [ "$(id -u)" = 0 ] || ! has_protoc; then
    tests/setup.sh bench || has_protoc
fi
print "A system that is not installed is left out; 'make setup FOR=bench' installs them all."

OUT=${OUT:-target/bench}

# Ten thousand connections need ten thousand open files, here and in the server.
ulimit -n "$(ulimit -H -n)" || print "the limit of open files stays at $(ulimit -n)"

${MAKE:-make} --no-print-directory programs
# The tests of the tool run here, where its release build is needed anyway. A build for them alone
# would be the slowest step of `make test`.
# shellcheck disable=SC2086
cargo test --release --quiet $LOAD
# shellcheck disable=SC2086
cargo build --release $LOAD

set -- run --out "$OUT"
[ -z "${QUICK:-}" ] || set -- "$@" --quick
[ -z "${SERIES:-}" ] || set -- "$@" --series "$SERIES"
[ -z "${SYSTEMS:-}" ] || set -- "$@" --systems "$SYSTEMS"
[ -z "${KEEP:-}" ] || set -- "$@" --keep
[ -z "${ROUNDS:-}" ] || set -- "$@" --rounds "$ROUNDS"
target/release/load "$@"
[ -z "${PUBLISH:-}" ] || target/release/load report --from "$OUT"
