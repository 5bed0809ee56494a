#!/bin/sh
# `make bench`: measures the cluster beside etcd, RabbitMQ, NATS and mosquitto.
#
# QUICK=1              takes a few minutes instead of an hour or two
# SERIES=commit,web    runs only these series (see `load run --help`)
# SYSTEMS=etcd,nats    runs only these systems
# ROUNDS=5             number of rounds in which each system is measured
# OUT=folder           where the results go
# KEEP=1               keeps the results of other series in OUT
# PUBLISH=1            writes the tables and charts into docs/benchmarks.md
set -eu

cd "$(dirname "$0")/.."
. tests/tools.sh

docker/cluster.sh need cargo cc || exit 1
# etcd's client is generated from its protocol buffers.
has_protoc || tests/setup.sh bench

OUT=${OUT:-target/bench}

# Installs the other systems from Debian. Those that cannot be installed are left out of the run.
peers() {
    missing=
    for pair in etcd:etcd-server nats-server:nats-server mosquitto:mosquitto \
        rabbitmqctl:rabbitmq-server; do
        have "${pair%%:*}" || [ -x "/usr/sbin/${pair%%:*}" ] || missing="$missing ${pair#*:}"
    done
    [ -n "$missing" ] || return 0
    if ! have apt-get || [ "$(id -u)" != 0 ]; then
        print "not installed and therefore not compared; on Debian: apt-get install$missing"
        return 0
    fi
    print "installing$missing"
    # Keeps the packages from starting their servers: the run starts its own, with its own data.
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
        printf '#!/bin/sh\nexit 101\n' >"$policy"
        chmod 755 "$policy"
        trap 'rm -f "$policy"' EXIT
    fi
    log=$(mktemp)
    # shellcheck disable=SC2086
    { apt-get update && DEBIAN_FRONTEND=noninteractive \
        apt-get install -y --no-install-recommends $missing; } >"$log" 2>&1 || {
        tail -n 20 "$log"
        print "apt-get could not install$missing; they are not compared"
    }
    rm -f "$log"
}
peers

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
