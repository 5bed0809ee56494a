#!/bin/sh
# Runs the network tests of huddles. Each file gets network, mount and PID namespaces of its own, with no route
# outside, and the kernel removes its processes and networks when it ends. Needs root.
#
#   run.sh NAME [NODE-OPTION…]     for example: run.sh calls --test-name-pattern=NAT
set -eu

cd "$(dirname "$0")/../../../.."
. tests/support/tools.sh

file=tests/browser/huddles/networks/${1:-}.test.mjs
[ -f "$file" ] || fail "$file does not exist; choose relay, calls, firefox or failover"
shift
[ "$(id -u)" = 0 ] || impossible "network namespaces need root"
need unshare ip nft turnserver turnutils_uclient
has_chromium || impossible "Chromium is missing (make setup)"
unshare --net --mount --pid --fork --mount-proc sh -c 'ip link add name a type veth peer name b && nft add table nat' ||
    impossible "this machine does not allow network namespaces with nftables"
npm_packages tests

# `unshare` ignores these signals.
trap 'kill -KILL $!; exit 130' HUP INT TERM
# The private /run has the names of the namespaces. The inner shell is PID 1, and reaps orphaned processes.
unshare --net --mount --pid --fork --kill-child --mount-proc \
    sh -ec 'mount -t tmpfs tmpfs /run; ip link set lo up; node "$@"; exit' sh --test-reporter=spec "$@" "$file" &
wait $!
