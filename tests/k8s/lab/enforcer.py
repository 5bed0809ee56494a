"""Keeps the iptables rules of a node in step with the network policies.

    enforcer.py NODE NAME_SERVER

Rules that cannot be loaded end the program, which `lab.sh check` reports.
"""

import subprocess
import sys
import time

from api import mirror
from policies import Cluster, Pod, running_pods

COLLECTIONS = ("/api/v1/pods", "/api/v1/namespaces", "/apis/networking.k8s.io/v1/networkpolicies")
NAME_SERVER_PORTS = [
    {"name": "dns", "protocol": "UDP", "containerPort": 53},
    {"name": "dns-tcp", "protocol": "TCP", "containerPort": 53},
]


def main(node: str, name_server: str) -> None:
    # CoreDNS runs beside the control plane, but policies select it as the pod that it usually is.
    coredns = Pod("kube-system", {"k8s-app": "kube-dns"}, name_server, None, NAME_SERVER_PORTS)
    loaded = None
    for pods, namespaces, policies in mirror(*COLLECTIONS):
        labels = {item["metadata"]["name"]: item["metadata"]["labels"] for item in namespaces}
        table = Cluster([coredns, *running_pods(pods)], labels, policies).table(node)
        if table == loaded:
            continue
        result = subprocess.run(
            ["iptables-restore", "--wait"], input=table, text=True, capture_output=True, check=False
        )
        if result.returncode:
            sys.exit(f"{table}cannot load the rules above: {result.stderr}")
        loaded = table
        print(f"{time.strftime('%T')} loaded {table.count('-A ')} rules", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
