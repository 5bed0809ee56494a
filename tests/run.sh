#!/bin/sh
# Runs tiers of tests and ends with what passed, what failed and what was not run. It installs no system
# package and starts no daemon: that is `make setup`. docs/testing.md says which tier to run when.
#
#   run.sh [TIER…]     quick (the default), more, api, browser, sso, cluster, install, servers, huddles, kubernetes, lint, verify, all
#                      or build, which only compiles the first two
#
# KEEP_GOING=1 goes on after a failure. With CI set, a test that was not run is a failure.
set -eu

cd "$(dirname "$0")/.."
. tests/support/tools.sh
. tests/tiers/report.sh
. tests/tiers/rust.sh
. tests/tiers/tests.sh
. tests/tiers/lint.sh
. tests/tiers/verify.sh

[ $# -gt 0 ] || set -- quick
for tier in "$@"; do
    have "tier_$tier" || fail "there is no tier '$tier'; choose quick, more, api, browser, sso, cluster, install, servers, huddles, kubernetes, lint, verify or all"
done
docker/cluster.sh need cargo cc node npm git curl

begin_report
for tier in "$@"; do
    "tier_$tier"
done
end_report
