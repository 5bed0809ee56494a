"""Translates network policies into the iptables rules of one node.

The rules fill the table `security`, which no other program of a node uses, so it can be replaced as a whole.
It sees a packet after kube-proxy has turned a Service's address into a pod's. A new connection passes the
chain `egress`, then `ingress`; each sends the packets of an isolated pod to a chain of that pod.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from ipaddress import IPv4Network
from typing import Any

Object = dict[str, Any]
Labels = dict[str, str]


@dataclass(frozen=True)
class Pod:
    namespace: str
    labels: Labels
    address: str
    node: str | None
    ports: list[Object]


@dataclass(frozen=True)
class Direction:
    # The field of a policy and the chain.
    name: str
    peers_field: str
    own_flag: str
    peer_flag: str
    allow: str


EGRESS = Direction("egress", "to", "-s", "-d", "-g ingress")
INGRESS = Direction("ingress", "from", "-d", "-s", "-j ACCEPT")


def running_pods(objects: list[Object]) -> Iterator[Pod]:
    """A pod that has ended keeps an address in its status, which another pod may have by then."""
    for pod in objects:
        metadata, spec, status = pod["metadata"], pod["spec"], pod["status"]
        if "podIP" not in status or status["phase"] in ("Succeeded", "Failed") or spec.get("hostNetwork"):
            continue
        containers = spec["containers"] + spec.get("initContainers", [])
        ports = [port for container in containers for port in container.get("ports", [])]
        yield Pod(metadata["namespace"], metadata.get("labels", {}), status["podIP"], spec["nodeName"], ports)


def meets(expression: Object, labels: Labels) -> bool:
    value = labels.get(expression["key"])
    listed = value in expression.get("values", [])
    results = {"In": listed, "NotIn": not listed, "Exists": value is not None, "DoesNotExist": value is None}
    return results[expression["operator"]]


def selects(selector: Object, labels: Labels) -> bool:
    return selector.get("matchLabels", {}).items() <= labels.items() and all(
        meets(expression, labels) for expression in selector.get("matchExpressions", [])
    )


def block_networks(block: Object) -> list[IPv4Network]:
    """The block without its exceptions. The lab has no IPv6."""
    if ":" in block["cidr"]:
        return []
    networks = [IPv4Network(block["cidr"], strict=False)]
    for exception in block.get("except", []):
        hole = IPv4Network(exception, strict=False)
        networks = [
            part
            for network in networks
            if not network.subnet_of(hole)
            for part in (network.address_exclude(hole) if hole.subnet_of(network) else [network])
        ]
    return networks


def port_matches(port: Object, receiver: Pod | None) -> list[str]:
    """A port's name has a meaning only in the pod that receives the connection."""
    protocol, number = f"-p {port['protocol'].lower()}", port.get("port")
    if number is None:
        return [protocol]
    if isinstance(number, int):
        return [f"{protocol} --dport {number}:{port.get('endPort', number)}"]
    return [
        f"{protocol} --dport {declared['containerPort']}"
        for declared in (receiver.ports if receiver else [])
        if declared.get("name") == number and declared["protocol"] == port["protocol"]
    ]


@dataclass(frozen=True)
class Cluster:
    pods: list[Pod]
    namespaces: dict[str, Labels]
    policies: list[Object]

    def peers(self, peer: Object, namespace: str) -> Iterator[tuple[str, Pod | None]]:
        """The addresses that an entry of `from` or `to` means, each with its pod if it has one."""
        if "ipBlock" in peer:
            for network in block_networks(peer["ipBlock"]):
                yield str(network), None
                yield from (
                    (pod.address, pod) for pod in self.pods if network.overlaps(IPv4Network(pod.address))
                )
            return
        for pod in self.pods:
            if "namespaceSelector" in peer:
                in_scope = selects(peer["namespaceSelector"], self.namespaces.get(pod.namespace, {}))
            else:
                in_scope = pod.namespace == namespace
            if in_scope and selects(peer.get("podSelector", {}), pod.labels):
                yield pod.address, pod

    def matches(self, rule: Object, pod: Pod, direction: Direction) -> Iterator[str]:
        """The packets that one rule of a policy allows."""
        for peer in rule.get(direction.peers_field) or [{"ipBlock": {"cidr": "0.0.0.0/0"}}]:
            for address, other in self.peers(peer, pod.namespace):
                side = f"{direction.peer_flag} {address}"
                if not rule.get("ports"):
                    yield side
                for port in rule.get("ports", []):
                    for match in port_matches(port, pod if direction is INGRESS else other):
                        yield f"{side} {match}"

    def allowed(self, pod: Pod, direction: Direction) -> list[str] | None:
        """None if no policy isolates the pod in this direction."""
        specs = [
            policy["spec"]
            for policy in self.policies
            if policy["metadata"]["namespace"] == pod.namespace
            and direction.name.capitalize() in policy["spec"]["policyTypes"]
            and selects(policy["spec"].get("podSelector", {}), pod.labels)
        ]
        if not specs:
            return None
        rules = [rule for spec in specs for rule in spec.get(direction.name, [])]
        matches = {match for rule in rules for match in self.matches(rule, pod, direction)}
        # A pod may always reach itself, also through a Service.
        return [f"{direction.peer_flag} {pod.address}", *sorted(matches)]

    def table(self, node: str) -> str:
        """The input for iptables-restore. OUTPUT stays open, so a kubelet reaches the probes of its pods."""
        chains, rules = [EGRESS.name, INGRESS.name], []
        for hook in ("FORWARD", "INPUT"):
            rules += [
                f"-A {hook} -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT",
                f"-A {hook} -g egress",
            ]
        local = {pod.address: pod for pod in self.pods if pod.node == node}
        for address, pod in sorted(local.items()):
            for direction in (EGRESS, INGRESS):
                allowed = self.allowed(pod, direction)
                if allowed is None:
                    continue
                chain = f"{direction.name}-{address}"
                chains.append(chain)
                rules.append(f"-A {direction.name} {direction.own_flag} {address} -g {chain}")
                rules += [f"-A {chain} {match} {direction.allow}" for match in allowed]
                rules.append(f"-A {chain} -j DROP")
        rules.append(f"-A egress {EGRESS.allow}")
        return "\n".join(["*security", *(f":{chain} - [0:0]" for chain in chains), *rules, "COMMIT\n"])
