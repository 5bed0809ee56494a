#!/bin/sh
# Runs the tests of clusters on several hosts, each file in a lab of its own. Needs root.
#
#   run.sh [NAME…]     such as replace for replace.test.mjs; by default all
#
# RELEASE_BINARY=FILE is the binary of the previous release, which is otherwise built once.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh
. tests/install/old-builds.sh

RELEASE=$PREVIOUS_RELEASE
export RELEASE

[ $# -gt 0 ] || set -- strangers replace failover mistakes renewal addresses problems restore grow
for name in "$@"; do
    [ -f "tests/servers/$name.test.mjs" ] || fail "tests/servers/$name.test.mjs does not exist"
done
program=target/${CHATTERBOX_PROFILE:-debug}/chatterbox
[ -x "$program" ] || fail "$program is missing: cargo test --test quick --no-run"
has_chromium || impossible "Chromium is missing (make setup)"
[ "$(id -u)" = 0 ] || impossible "the lab needs root"
# Ends the suite before the long build if this machine cannot run the lab.
tests/servers/isolate.sh true
npm_packages tests

case " $* " in *" grow "*)
    if [ -z "${RELEASE_BINARY:-}" ]; then
        build_old "$RELEASE"
        RELEASE_BINARY=$(old_build "$RELEASE")/chatterbox
    fi
    export RELEASE_BINARY
    ;;
esac

failed=
trap 'exit 130' HUP INT TERM
for name in "$@"; do
    tests/servers/isolate.sh node --test-reporter=spec "tests/servers/$name.test.mjs" || failed="$failed $name"
done
[ -z "$failed" ] || fail "these tests failed:$failed; the logs of their hosts are in target/servers/logs"
