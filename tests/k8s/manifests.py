"""Renders the manifests and reads them as Kubernetes would.

Fields that this module does not support are errors, so that no manifest contains untested settings.
"""

import subprocess

import yaml

OVERLAYS = (
    "dev",
    "prod",
    "prod-archive",
    "prod-cert-manager",
    "prod-gateway-api",
    "prod-monitoring",
    "prod-s3",
    "prod-traces",
)
POD_KINDS = ("StatefulSet", "Deployment")


def render(overlay, parent="k8s/overlays"):
    """All objects of an overlay, by (kind, name)."""
    text = subprocess.run(
        ["kubectl", "kustomize", f"{parent}/{overlay}"], check=True, capture_output=True, text=True
    ).stdout
    objects = [found for found in yaml.safe_load_all(text) if found]
    by_name = {(found["kind"], found["metadata"]["name"]): found for found in objects}
    assert len(by_name) == len(objects), f"{overlay}: two objects have the same kind and name"
    return by_name


def workloads(objects):
    """The objects that run the services. The archiver serves nothing, and has its own checks."""
    return {name: found for (kind, name), found in objects.items() if kind in POD_KINDS and name != "archiver"}


def environment(objects, container, pod_name):
    """The variables of a container in the pod of that name."""
    values = {}
    for source in container.get("envFrom", []):
        (kind, reference), = source.items()
        assert kind == "configMapRef", f"envFrom {kind} is not supported by the tests"
        values.update(objects["ConfigMap", reference["name"]]["data"])
    for variable in container.get("env", []):
        name = variable["name"]
        if "value" in variable:
            value = variable["value"]
            for known, text in values.items():
                value = value.replace(f"$({known})", text)
            assert "$(" not in value, f"{name}: {value} names an unknown variable"
            values[name] = value
        else:
            field = variable["valueFrom"]["fieldRef"]["fieldPath"]
            fields = {
                "metadata.name": pod_name,
                "metadata.labels['topology.kubernetes.io/zone']": "zone-a",
                "status.podIP": "10.42.1.7",
            }
            assert field in fields, f"{name}: {field} is not supported by the tests"
            values[name] = fields[field]
    return values


def port_of(container, wanted):
    """The number of a port that is given by number or name."""
    if isinstance(wanted, int):
        return wanted
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    return ports[wanted]
