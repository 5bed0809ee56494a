#!/bin/sh
# Tests k8s/ without a cluster: the overlays against the schemas of three versions of Kubernetes and
# against the settings of the programs, the chart against the overlays and against wrong values, and its
# alerts. tests/k8s/run.sh runs all this on real nodes.
set -eu

cd "$(dirname "$0")/../.."
. tests/support/tools.sh

need kubectl helm promtool

[ -x target/debug/chatterbox ] || fail "target/debug/chatterbox is missing: cargo test --no-run"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for part in chatterbox replica gateway membership; do
    ln -s "$PWD/target/debug/chatterbox" "$work/$part"
done
venv=target/k8s-venv
# shellcheck disable=SC2046
python_venv "$venv" $(grep -v '^#' tests/k8s/requirements.txt)
python() { PYTHONDONTWRITEBYTECODE=1 "$venv/bin/python" "$@"; }

k8s/render.sh --check
helm lint --strict --quiet k8s/chart
python tests/k8s/check.py "$work"
python tests/k8s/chart.py "$work"

# The groups of a PrometheusRule are a file of rules.
sed -n '/^spec:/,$s/^  //p' k8s/components/monitoring/alerts.yaml >"$work/alerts.yml"
cp tests/k8s/alerts.test.yml "$work/"
promtool test rules "$work/alerts.test.yml"
