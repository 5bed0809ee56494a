#!/bin/sh
# Tests the alerts of docker/observe with promtool: their syntax, when each of them fires, and that
# every runbook exists. tests/scenarios/tests/cluster/operation/metrics.rs checks that the metrics in
# alerts and dashboards are served.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

need promtool
promtool check config docker/observe/prometheus.yml
promtool test rules docker/observe/alerts.test.yml
sed -n 's/^ *runbook: //p' docker/observe/alerts.yml | sort -u | while read -r runbook; do
    [ -f "$runbook" ] || fail "docker/observe/alerts.yml refers to $runbook, which does not exist"
done
