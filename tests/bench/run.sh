#!/bin/sh
# `make bench`: installs and builds what the selected series need, and measures them.
# docs/benchmark-method.md lists the series and the variables.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

docker/cluster.sh need node npm
# Checks the variables before anything is built.
series=$(node tests/bench/main.mjs list)

if [ "$(id -u)" = 0 ] && have apt-get; then
    tests/setup.sh bench || print "Continuing with the programs that are installed."
fi
npm_packages tests

case $series in *chat* | *commit* | *failover*)
    docker/cluster.sh need cargo cc
    has_protoc || fail "etcd's client needs protoc: run 'make setup FOR=bench'"
    # The generator's tests run here, where its dependencies are compiled anyway. $LOAD is several words.
    # shellcheck disable=SC2086
    {
        cargo test --release --quiet --lib $LOAD
        cargo build --release $LOAD
    }
    ;;
esac
case $series in *history*)
    # The series moves the clock with this library, and reads the search index with Python.
    docker/cluster.sh need cargo cc python3
    [ -f target/debug/deps/libinterpose.so ] || cargo build -p interpose
    ;;
esac
if [ -z "${PROGRAM:-}" ]; then
    if [ "${OPTIMISED:=release}" = dist ]; then target=dist; else target=programs; fi
    ${MAKE:-make} --no-print-directory "$target"
    export PROGRAM="target/$OPTIMISED/chatterbox"
fi

exec node tests/bench/main.mjs measure
