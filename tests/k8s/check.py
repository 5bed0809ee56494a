"""Checks the manifests of every overlay against Kubernetes and against the programs.

Usage: check.py DIRECTORY-OF-PROGRAMS
"""

import ipaddress
import re
import subprocess
import sys

import kubernetes_validate

from manifests import OVERLAYS, environment, port_of, render, workloads

# The oldest version with all used features (a preStop hook that sleeps), a middle one, the newest.
VERSIONS = ("1.30", "1.33", "1.36")
# Variables that are not settings of a program: those of the logger and of the pod.
COMMON = {"RUST_LOG", "CHATTERBOX_LOG_FORMAT", "POD_NAME", "CHATTERBOX_TLS"}
# The standard variables for traces (services/lib/ops/src/telemetry.rs).
TRACES = {"OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_TRACES_SAMPLER", "OTEL_TRACES_SAMPLER_ARG"}
# Destinations open to every pod: the name server and, with traces, their collector.
OPEN_TO_ALL = {"names": {("UDP", 53), ("TCP", 53)}, "traces": {("TCP", 4317)}}
# Push services of browsers, and mail servers.
OPEN_TO_INTERNET = {"gateway": {443, 465, 587}}
# Objects of cert-manager, the Gateway API and the Prometheus Operator, which have schemas of their own.
FOREIGN_KINDS = ("Certificate", "Issuer", "HTTPRoute", "PodMonitor", "PrometheusRule")
# What Kubernetes never changes in a StatefulSet, as existing installations have it: another value
# here would make `kubectl apply` refuse every update of them.
FIXED = {
    "replica": {"podManagementPolicy": "Parallel", "serviceName": "replica"},
    "membership": {"podManagementPolicy": "OrderedReady", "serviceName": "membership"},
}
DISKS = {"replica": {"dev": "1Gi", "prod": "50Gi"}, "membership": {"dev": "1Gi", "prod": "1Gi"}}
# Private networks that may contain users as well as pods: offices, VPNs, carriers.
PRIVATE = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fd00::/8")
ROLES = {"replica", "gateway", "membership", "operator"}
# The connections in ARCHITECTURE.md: client, server, port.
ARROWS = {
    ("gateway", "replica", 1061),
    ("gateway", "membership", 1051),
    ("replica", "replica", 1061),
    ("replica", "membership", 1051),
    ("membership", "replica", 1061),
}
# A backup asks like an operator.
BACKUP_ARROWS = {("backup", "replica", 1061), ("backup", "membership", 1051)}
ARCHIVER_ARROWS = {("archiver", "replica", 1061), ("archiver", "membership", 1051)}


def schemas(overlay, objects):
    for version in VERSIONS:
        for (kind, name), found in objects.items():
            if kind in FOREIGN_KINDS:
                continue
            try:
                kubernetes_validate.validate(found, version, strict=True)
            except kubernetes_validate.ValidationError as error:
                sys.exit(f"{overlay}: {kind}/{name} is invalid for Kubernetes {version}: {error}")


def in_namespace(overlay, objects):
    """Checks that nothing lands in the namespace that kubectl happens to use."""
    for (kind, name), found in objects.items():
        spaces = {None} if kind == "Namespace" else {"chatterbox"}
        assert found["metadata"].get("namespace") in spaces, f"{overlay}: {kind}/{name} has no namespace"


def stateful_sets(overlay, objects):
    """Checks that an existing installation accepts the update and finds its disks."""
    for name, fixed in FIXED.items():
        spec = objects["StatefulSet", name]["spec"]
        assert {key: spec.get(key) for key in fixed} == fixed, f"{overlay}: {name}"
        assert spec["selector"] == {"matchLabels": {"app.kubernetes.io/component": name}}, name
        # A plain `kubectl apply` must upgrade every service.
        assert spec["updateStrategy"]["type"] == "RollingUpdate", name
        (disk,) = spec["volumeClaimTemplates"]
        size = DISKS[name][overlay.partition("-")[0]]
        wanted = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}}
        meta = {"name": "data"}
        # The patch in prod/storage.yaml replaces the template with its labels.
        if size != "50Gi":
            meta["labels"] = {"app.kubernetes.io/name": "chatterbox"}
        # Kubernetes adds these two to a template that lacks them.
        kind = {"apiVersion": "v1", "kind": "PersistentVolumeClaim"}
        assert disk == {**kind, "metadata": meta, "spec": wanted}, f"{overlay}: {name}: {disk}"


def entrance(overlay, objects):
    """Checks that exactly one object leads users to the port of the gateways."""
    (port,) = objects["Service", "gateway"]["spec"]["ports"]
    if ("HTTPRoute", "gateway") in objects:
        assert ("Ingress", "gateway") not in objects, f"{overlay}: an Ingress and an HTTPRoute"
        (rule,) = objects["HTTPRoute", "gateway"]["spec"]["rules"]
        assert rule["backendRefs"] == [{"name": "gateway", "port": port["port"]}], rule
        assert rule["timeouts"] == {"request": "0s"}, "a WebSocket would end after the limit of the controller"
    elif overlay != "dev":
        (rule,) = objects["Ingress", "gateway"]["spec"]["rules"]
        (path,) = rule["http"]["paths"]
        assert path["backend"]["service"] == {"name": "gateway", "port": {"name": port["name"]}}, path


def encryption(overlay, objects):
    """Checks that plain text is allowed and declared exactly where there is no TLS."""
    for name in FIXED:
        container = workloads(objects)[name]["spec"]["template"]["spec"]["containers"][0]
        given = environment(objects, container, f"{name}-0")
        is_encrypted = f"CHATTERBOX_{name.upper()}_TLS" in given
        allowed = given.get(f"CHATTERBOX_{name.upper()}_ALLOW_PLAINTEXT")
        assert allowed == (None if is_encrypted else "true"), f"{overlay}: {name}"
        for (kind, service), found in objects.items():
            if kind == "Service" and service.startswith(name):
                (port,) = found["spec"]["ports"]
                assert ("appProtocol" in port) != is_encrypted, f"{overlay}: Service {service}: {port}"


def settings(program, programs):
    """The environment variables of a program, from its --help."""
    text = subprocess.run([f"{programs}/{program}", "--help"], check=True, capture_output=True, text=True)
    return set(re.findall(r"CHATTERBOX_[A-Z0-9_]+", text.stdout)) | COMMON | TRACES


def secure(name, spec):
    """Checks the pod security profile `restricted`, a read-only root file system, and limits."""
    pod = spec["securityContext"]
    assert pod["runAsNonRoot"] and pod["runAsUser"] > 0, f"{name}: may run as root"
    assert pod["seccompProfile"] == {"type": "RuntimeDefault"}, f"{name}: no seccomp profile"
    assert spec["automountServiceAccountToken"] is False, f"{name}: has a service account token"
    for container in [*spec.get("initContainers", []), *spec["containers"]]:
        own = container["securityContext"]
        assert own["allowPrivilegeEscalation"] is False, name
        assert own["readOnlyRootFilesystem"] is True, name
        assert own["capabilities"] == {"drop": ["ALL"]}, name
        assert "memory" in container["resources"]["limits"], f"{name}: no memory limit"
        assert {"cpu", "memory"} <= container["resources"]["requests"].keys(), name
        assert container["image"].count(":") == 1, f"{name}: the image has no tag"


def templates(objects, programs):
    for name, found in workloads(objects).items():
        spec = found["spec"]["template"]["spec"]
        labels = found["spec"]["template"]["metadata"]["labels"]
        selector = found["spec"]["selector"]["matchLabels"]
        assert selector.items() <= labels.items(), f"{name}: its selector does not match its pods"
        secure(name, spec)
        assert len(spec["containers"]) == 1, f"{name}: one program per pod"
        container = spec["containers"][0]
        for probe in ("startupProbe", "readinessProbe", "livenessProbe"):
            assert probe in container, f"{name}: no {probe}"
        binary, program = container["command"]
        assert binary == "/usr/local/bin/chatterbox", f"{name}: {binary}"
        known = settings(program, programs)
        given = environment(objects, container, f"{name}-0")
        unknown = given.keys() - known
        assert not unknown, f"{name}: {program} does not read {sorted(unknown)}"
        listen = given[f"CHATTERBOX_{program.upper()}_LISTEN"]
        port = int(listen.rpartition(":")[2])
        assert port in [one["containerPort"] for one in container["ports"]], f"{name}: {listen}"
        mounts = {mount["name"] for mount in container["volumeMounts"]}
        volumes = {volume["name"] for volume in spec.get("volumes", [])}
        claims = {claim["metadata"]["name"] for claim in found["spec"].get("volumeClaimTemplates", [])}
        assert mounts == volumes | claims, f"{name}: mounts {mounts}, but has {volumes | claims}"


def certificates(overlay, objects):
    """Checks that services with TLS have a certificate of their own role at the configured path."""
    mounted = set()
    for name, found in workloads(objects).items():
        spec = found["spec"]["template"]["spec"]
        container = spec["containers"][0]
        secrets = {one["name"]: one["secret"] for one in spec.get("volumes", []) if "secret" in one}
        at = {
            mount["mountPath"]: secrets[mount["name"]]["secretName"]
            for mount in container["volumeMounts"]
            if mount["name"] in secrets
        }
        mounted |= set(at.values())
        given = environment(objects, container, f"{name}-0")
        own = given.get(f"CHATTERBOX_{name.upper()}_TLS")
        assert (own is None) == (not at), f"{name}: {own} is set, {at} is mounted"
        if own is None:
            continue
        assert at[own] == f"{name}-tls", f"{name}: {own} holds {at[own]}"
        # The probes of gateways use HTTP. The probes of other services use chatterctl, which needs a
        # certificate.
        assert name == "gateway" or given["CHATTERBOX_TLS"] in at, f"{name}: its probes use plain text"
        assert spec["securityContext"]["fsGroup"] == spec["securityContext"]["runAsGroup"], name
        for secret in secrets.values():
            assert secret["defaultMode"] == 0o440, f"{name}: others may read {secret}"
    assert mounted in (set(), {f"{role}-tls" for role in ROLES}), f"{overlay}: {mounted}"
    made = {name: found["spec"] for (kind, name), found in objects.items() if kind == "Certificate"}
    if not made:
        return
    cluster = objects["ConfigMap", config_of(objects, "membership")]["data"]
    for role in ROLES:
        spec = made.pop(role)
        wanted = f"spiffe://chatterbox/{cluster['CHATTERBOX_MEMBERSHIP_CLUSTER']}/{role}"
        assert spec["uris"] == [wanted], f"{role}: {spec['uris']}, not {wanted}"
        assert spec["secretName"] == f"{role}-tls", role
        assert {"server auth", "client auth"} <= set(spec["usages"]), role
        assert ("Issuer", spec["issuerRef"]["name"]) in objects, role
    (authority,) = made.values()
    assert authority["isCA"] is True
    issuer = objects["Issuer", "authority"]["spec"]
    assert issuer["ca"]["secretName"] == authority["secretName"]


def backups(overlay, objects):
    """Checks that `prod` makes backups, with the certificate of an operator."""
    if overlay == "dev":
        return
    pod = objects["CronJob", "backup"]["spec"]["jobTemplate"]["spec"]["template"]["spec"]
    secure("backup", pod)
    (maker,) = pod["containers"]
    volumes = {volume["name"]: volume for volume in pod["volumes"]}
    (path,) = [one["value"] for one in maker["env"] if one["name"] == "CHATTERBOX_TLS"]
    (tls,) = [mount["name"] for mount in maker["volumeMounts"] if mount["mountPath"] == path]
    assert volumes[tls]["secret"]["secretName"] == "operator-tls"
    claim = volumes["backups"]["persistentVolumeClaim"]["claimName"]
    assert ("PersistentVolumeClaim", claim) in objects, claim


def archiver(objects, programs):
    """Checks that the archiver has valid options and an operator's certificate, and leaves a lost node."""
    pod = objects["Deployment", "archiver"]["spec"]["template"]["spec"]
    secure("archiver", pod)
    (container,) = pod["containers"]
    command = [f"{programs}/chatterbox", *container["command"][1:], "--help"]
    usage = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    given = {one["name"]: one["value"] for one in container["env"]}
    for name in given.keys() - COMMON - {"AWS_REGION", "AWS_ENDPOINT_URL"}:
        assert re.search(rf"\b{name}\b", usage), f"the archiver does not read {name}"
    volumes = {volume["name"]: volume for volume in pod["volumes"]}
    at = {mount["mountPath"]: volumes[mount["name"]] for mount in container["volumeMounts"]}
    assert at[given["CHATTERBOX_TLS"]]["secret"] == {"secretName": "operator-tls", "defaultMode": 0o440}
    assert not any("persistentVolumeClaim" in one for one in pod["volumes"]), "a disk ties it to its node"
    waits = {one["key"]: one["tolerationSeconds"] for one in pod["tolerations"]}
    assert all(waits[f"node.kubernetes.io/{taint}"] <= 10 for taint in ("not-ready", "unreachable")), waits


def services(objects):
    for (kind, name), service in objects.items():
        if kind != "Service":
            continue
        selector = service["spec"]["selector"]
        # Kubernetes labels each pod of a StatefulSet with its name.
        if selector == {"statefulset.kubernetes.io/pod-name": name}:
            selector = {"app.kubernetes.io/component": name.rpartition("-")[0]}
        found = [
            one["spec"]["template"]["spec"]["containers"][0]
            for one in workloads(objects).values()
            if selector.items() <= one["spec"]["template"]["metadata"]["labels"].items()
        ]
        assert len(found) == 1, f"service {name} selects {len(found)} workloads"
        for port in service["spec"]["ports"]:
            port_of(found[0], port["targetPort"])
    for name, found in workloads(objects).items():
        if found["kind"] == "StatefulSet":
            assert ("Service", found["spec"]["serviceName"]) in objects, name
    # The name of a replica must keep its address, whatever a name server has cached.
    container = workloads(objects)["replica"]["spec"]["template"]["spec"]["containers"][0]
    for ordinal in range(8):
        host = environment(objects, container, f"replica-{ordinal}")["CHATTERBOX_REPLICA_ADVERTISE"].split(":")[0]
        spec = objects["Service", host]["spec"]
        assert "clusterIP" not in spec and spec["publishNotReadyAddresses"], host


def components(peers):
    """The components that a rule selects; None for an empty selector, which selects all pods."""
    return [
        peer.get("podSelector", {}).get("matchLabels", {}).get("app.kubernetes.io/component")
        for peer in peers
    ]


def policies(objects):
    """Checks that exactly the connections in ARROWS are allowed, at both ends."""
    goes, comes, denied = set(), set(), False
    for (kind, name), policy in objects.items():
        if kind != "NetworkPolicy":
            continue
        spec = policy["spec"]
        (of,) = components([spec])
        if of is None and not {"egress", "ingress"} & spec.keys():
            denied = {"Ingress", "Egress"} <= set(spec["policyTypes"])
        # Policies for all pods open only metrics, to the namespace of the monitoring.
        for rule in spec.get("ingress", []) if of is None else []:
            assert [list(peer) for peer in rule["from"]] == [["namespaceSelector"]], name
            assert [port["port"] for port in rule["ports"]] == ["metrics"], name
        for rule in spec.get("egress", []) if of is None else []:
            ports = {(port["protocol"], port["port"]) for port in rule["ports"]}
            assert ports == OPEN_TO_ALL[name], f"{name}: {ports}"
            assert all("namespaceSelector" in peer for peer in rule["to"]), name
        if of is None:
            continue
        for rule in spec.get("egress", []):
            if name in ("backup-bucket", "archiver-bucket"):
                assert rule == {"ports": [{"protocol": "TCP", "port": 443}]}, rule
                continue
            if any("ipBlock" in peer for peer in rule["to"]):
                ports = {port["port"] for port in rule["ports"]}
                assert ports == OPEN_TO_INTERNET[of], f"{name}: {ports}"
                continue
            for to in components(rule["to"]):
                goes |= {(of, to, port["port"]) for port in rule["ports"]}
        for rule in spec.get("ingress", []):
            for origin in components(rule.get("from", [])):
                comes |= {(origin, of, port["port"]) for port in rule["ports"]}
    assert denied, "no policy denies everything else"
    arrows = ARROWS | (BACKUP_ARROWS if ("CronJob", "backup") in objects else set())
    arrows |= ARCHIVER_ARROWS if ("Deployment", "archiver") in objects else set()
    assert goes == arrows, f"egress differs from ARCHITECTURE.md: {goes ^ arrows}"
    assert comes == arrows, f"ingress differs from ARCHITECTURE.md: {comes ^ arrows}"


def traces(overlay, objects):
    """Checks that either all services export traces and are allowed to, or none."""
    exporting = {
        name: given["OTEL_EXPORTER_OTLP_ENDPOINT"]
        for name, found in workloads(objects).items()
        for given in [environment(objects, found["spec"]["template"]["spec"]["containers"][0], f"{name}-0")]
        if "OTEL_EXPORTER_OTLP_ENDPOINT" in given
    }
    assert set(exporting) in (set(), set(workloads(objects))), f"{overlay}: only {exporting} export"
    may = ("NetworkPolicy", "traces") in objects
    assert may == bool(exporting), f"{overlay}: exporting: {bool(exporting)}, policy `traces`: {may}"
    ((_, port),) = OPEN_TO_ALL["traces"]
    assert all(where.endswith(f":{port}") for where in exporting.values()), exporting


def budgets(objects):
    """Checks that draining a machine cannot break the quorum."""
    for name in ("replica", "gateway"):
        budget = objects["PodDisruptionBudget", name]["spec"]
        assert budget["maxUnavailable"] == 1, name
        assert (budget.get("unhealthyPodEvictionPolicy") == "AlwaysAllow") == (name == "gateway"), name
        labels = workloads(objects)[name]["spec"]["template"]["metadata"]["labels"]
        assert budget["selector"]["matchLabels"].items() <= labels.items(), name
    replica = workloads(objects)["replica"]["spec"]
    assert replica["persistentVolumeClaimRetentionPolicy"] == {
        "whenDeleted": "Retain",
        "whenScaled": "Retain",
    }
    settings_of_membership = objects["ConfigMap", config_of(objects, "membership")]["data"]
    first_voters = int(settings_of_membership["CHATTERBOX_MEMBERSHIP_REPLICAS"])
    assert first_voters <= replica["replicas"], "too few replicas to form the cluster"


def probes(objects):
    """Checks that liveness does not depend on a certificate: its expiry would restart all replicas."""
    for name, found in workloads(objects).items():
        container = found["spec"]["template"]["spec"]["containers"][0]
        for probe in ("startupProbe", "livenessProbe"):
            asked = container[probe]
            assert "httpGet" in asked or "--alive" in asked["exec"]["command"], f"{name}: {probe}"


def proxies(overlay, objects):
    """Checks that no whole private range is trusted: its users would count as proxies, without limits."""
    settings_of_gateway = objects["ConfigMap", config_of(objects, "gateway")]["data"]
    trusted = settings_of_gateway.get("CHATTERBOX_GATEWAY_TRUSTED_PROXIES", "")
    for network in map(ipaddress.ip_network, filter(None, trusted.split(","))):
        for private in map(ipaddress.ip_network, PRIVATE):
            wide = private.version == network.version and private.subnet_of(network)
            assert not wide, f"{overlay}: trusts all of {private} as proxies"


def trial(overlay, objects):
    """Checks that only `dev` is a trial, and that only a port forward reaches its gateways."""
    given = objects["ConfigMap", config_of(objects, "gateway")]["data"]
    is_trial = overlay == "dev"
    assert given.get("CHATTERBOX_GATEWAY_TRIAL") == ("true" if is_trial else None), overlay
    assert ("ingress" in objects["NetworkPolicy", "gateway"]["spec"]) != is_trial, overlay


def released_overlay():
    """Checks that what operators wrote on top of the released manifests keeps its effect."""
    objects = render("released-overlay", "tests/k8s")
    backups("released", objects)
    job = objects["CronJob", "backup"]
    (container,) = job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"]
    assert environment(objects, container, "backup")["KEEP"] == "30"
    assert "--keep=$(KEEP)" in container["command"]
    assert job["spec"]["schedule"] == "0 1 * * *"
    assert job["metadata"]["annotations"]["chatterbox/shell-image"] == "mirror.example.org/busybox:1.36"
    assert objects["PersistentVolumeClaim", "backups"]["spec"]["resources"]["requests"]["storage"] == "200Gi"
    assert objects["ConfigMap", config_of(objects, "gateway")]["data"]["CHATTERBOX_GATEWAY_SENDS_BURST"] == "40"
    assert objects["Service", "replica-0"]["metadata"]["namespace"] == "team"
    # Their own pods, such as one that copies backups, rely on these policies.
    for name in ("nothing", "names", "metrics"):
        assert objects["NetworkPolicy", name]["spec"]["podSelector"] == {}, name


def config_of(objects, name):
    container = workloads(objects)[name]["spec"]["template"]["spec"]["containers"][0]
    return container["envFrom"][0]["configMapRef"]["name"]


def main():
    (programs,) = sys.argv[1:]
    released_overlay()
    archiver(render("prod-archive"), programs)
    for overlay in OVERLAYS:
        objects = render(overlay)
        schemas(overlay, objects)
        in_namespace(overlay, objects)
        stateful_sets(overlay, objects)
        entrance(overlay, objects)
        encryption(overlay, objects)
        backups(overlay, objects)
        templates(objects, programs)
        certificates(overlay, objects)
        services(objects)
        policies(objects)
        traces(overlay, objects)
        budgets(objects)
        probes(objects)
        proxies(overlay, objects)
        trial(overlay, objects)
        print(f"{overlay}: {len(objects)} objects, valid for Kubernetes {', '.join(VERSIONS)}")


if __name__ == "__main__":
    main()
