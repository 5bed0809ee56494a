#!/bin/sh
# Tests the manifests of k8s/ without a cluster. It checks them against the schemas of three
# versions of Kubernetes and against the settings of the programs. Then it runs the pods of the
# overlays with their users, mounts, environments and probes in network namespaces, and chats in
# them. Last it runs the commands of k8s/cluster.sh with the real kubectl, against a small model of
# the API server. `tests/k8s.sh check` only reads.
set -eu

cd "$(dirname "$0")/.."
. tests/tools.sh

need kubectl

[ -x target/debug/chatterbox ] || fail "target/debug/chatterbox is missing: cargo test --no-run"
# As in the image. The sandbox of a pod can read this directory and nothing else of target/.
bin=target/k8s-bin
rm -rf "$bin"
mkdir -p "$bin"
cp target/debug/chatterbox "$bin/"
for part in replica gateway membership chatterctl; do
    ln -s chatterbox "$bin/$part"
done
venv=target/k8s-venv
# shellcheck disable=SC2046
python_venv "$venv" $(grep -v '^#' tests/k8s/requirements.txt)
python() { PYTHONDONTWRITEBYTECODE=1 "$venv/bin/python" "$@"; }

python tests/k8s/check.py "$bin"
[ "${1:-}" != check ] || exit 0

[ "$(id -u)" = 0 ] || impossible "only root can create the network namespaces of the pods"
need ip bwrap setpriv unshare
# In the temporary directory, because the user of a pod needs access.
data=$(mktemp -d)
chmod 755 "$data"
trap 'rm -rf "$data"' EXIT
# In a separate network, so that no firewall of this machine, such as Docker's, interferes.
for part in pods commands; do
    unshare --net sh -c 'ip link set lo up && exec "$@"' pods \
        env PYTHONDONTWRITEBYTECODE=1 "$venv/bin/python" "tests/k8s/$part.py" "$bin" "$data/$part"
done
