#!/bin/sh
# Runs tiers of tests, and ends with how many tests passed, failed and were not run. It installs no system
# package and starts no daemon: that is `make setup`. docs/testing.md says which tier to run when.
#
#   run.sh [TIER[,TIER…]]   a tier that --list shows (by default quick), lint, verify,
#                           or build, which only compiles quick and more
#   run.sh --list           lists the values of SUITE for `make test`
#
# KEEP_GOING=1 goes on after a failure. With CI set, a test that was not run is a failure.
set -eu

cd "$(dirname "$0")/.."
. tests/support/tools.sh
. tests/install/old-builds.sh
. tests/tiers/report.sh
. tests/tiers/rust.sh
. tests/tiers/tests.sh
. tests/tiers/lint.sh
. tests/tiers/verify.sh

list_tiers() { sed -n 's/^tier_\([a-z]*\)() { ## /\1 /p' tests/tiers/tests.sh | while read -r name text; do printf '  %-11s %s\n' "$name" "$text"; done; }

if [ "${1:-}" = --list ]; then
    list_tiers
    exit
fi
tiers=$(print "$*" | tr , ' ' | xargs)
for tier in ${tiers:=quick}; do
    have "tier_$tier" || fail "there is no suite '$tier'. Set SUITE to one of these:
$(list_tiers)"
    case ${ONLY:+only}-$tier in
    -* | *-api | *-servers | *-huddles | *-kubernetes | *-lint | *-verify) ;;
    *) fail "ONLY works with SUITE=api, servers, huddles or kubernetes, but not with $tier" ;;
    esac
done
docker/cluster.sh need cargo cc node npm git curl

begin_report "target/test-logs/$(print "$tiers" | tr ' ' -)-$(date +%Y%m%d-%H%M%S)"
for tier in $tiers; do
    "tier_$tier"
done
end_report
