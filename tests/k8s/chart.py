"""Checks that the chart equals the overlays, does what its values say, and refuses wrong ones.

Usage: chart.py DIRECTORY-OF-PROGRAMS
"""

import difflib
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import check
import yaml
from manifests import OVERLAYS, environment, render, workloads

HELM = ["helm", "template", "--kube-version=1.30.0", "chat"]
KEYS = ["age1" + letter * 58 for letter in "xy"]
INGRESS = "ingress.enabled=true,ingress.host=a"
ROUTE = "httpRoute.enabled=true,httpRoute.host=a,httpRoute.parentRefs[0].name=a"
ARCHIVING = {"archive": {"url": "s3://a/archive"}, "backups": {"recipients": KEYS}}


def helm(*options, values=None, namespace="chatterbox", folder="k8s/chart"):
    command = [*HELM, folder, f"--namespace={namespace}", *options, "--values=-"]
    return subprocess.run(
        command, input=json.dumps(values or {}), capture_output=True, text=True, check=False
    )


def chart(*options, **arguments):
    """All objects of the chart, by (kind, name)."""
    result = helm(*options, **arguments)
    assert result.returncode == 0, result.stderr
    objects = filter(None, yaml.safe_load_all(result.stdout))
    return {(found["kind"], found["metadata"]["name"]): found for found in objects}


def pod_of(found):
    spec = found["spec"]
    return spec.get("jobTemplate", {"spec": spec})["spec"]["template"]["spec"]


def comparable(objects):
    """The objects as text, without what kustomize and Helm must do differently.

    Kustomize appends a hash to the name of a ConfigMap where the chart has an annotation, creates the
    namespace, labels more, sorts what its patches add first, and guards the voters of all namespaces.
    """
    renamed = {name: name.rpartition("-")[0] for kind, name in objects if kind == "ConfigMap" and "-" in name}
    objects.pop(("Namespace", "chatterbox"), None)
    for (kind, _), found in objects.items():
        if kind.startswith("ValidatingAdmission"):
            found["metadata"].pop("namespace", None)
            found["spec"].pop("matchResources", None)
        if kind in ("StatefulSet", "Deployment"):
            found["spec"]["template"]["metadata"]["annotations"].pop("checksum/settings", None)
            for claim in found["spec"].get("volumeClaimTemplates", []):
                claim["metadata"].pop("labels", None)
        if kind in ("StatefulSet", "Deployment", "CronJob"):
            pod = pod_of(found)
            (container,) = pod["containers"]
            for entries in (pod["volumes"], container["volumeMounts"], container.get("env", [])):
                entries.sort(key=lambda entry: entry["name"])
    text = json.dumps(list(objects.values()))
    for hashed, name in renamed.items():
        text = text.replace(hashed, name)
    ordered = sorted(json.loads(text), key=lambda found: (found["kind"], found["metadata"]["name"]))
    return yaml.safe_dump_all(ordered).splitlines()


def equals_the_overlays():
    folders = {folder.name for folder in Path("k8s/overlays").iterdir()}
    assert folders == set(OVERLAYS), f"manifests.py does not know {folders ^ set(OVERLAYS)}"
    for overlay in OVERLAYS:
        files = dict.fromkeys([overlay.partition("-")[0], overlay])
        ours = comparable(chart(*(f"--values=k8s/overlays/{name}/values.yaml" for name in files)))
        theirs = comparable(render(overlay))
        difference = "\n".join(difflib.unified_diff(ours, theirs, "chart", overlay, lineterm=""))
        assert not difference, difference


def has_safe_defaults(programs):
    objects = chart()
    check.schemas("chart", objects)
    check.templates(objects, programs)
    check.certificates("chart", objects)
    check.backups("chart", objects)
    check.services(objects)
    check.budgets(objects)
    check.encryption("chart", objects)
    check.trial("chart", objects)
    assert "CHATTERBOX_REPLICA_TLS" in variables(objects, "replica")


def variables(objects, service):
    return environment(objects, pod_of(workloads(objects)[service])["containers"][0], f"{service}-0")


def knows_only_real_settings(programs):
    schema = json.loads(Path("k8s/chart/values.schema.json").read_text())
    for service in ("gateway", "replica", "membership"):
        names = schema["properties"][service]["properties"]["settings"]["propertyNames"]["enum"]
        named = {f"CHATTERBOX_{service}_{name}".upper() for name in names}
        unknown = named - check.settings(service, programs)
        assert not unknown, f"the schema has settings that do not exist: {unknown}"


def trusts_the_pod_network_only_behind_a_controller():
    name = "CHATTERBOX_GATEWAY_TRUSTED_PROXIES"
    for values, trusted in (
        ("ingress.enabled=false", None),
        (INGRESS, "10.42.1.7/16"),
        (ROUTE, "10.42.1.7/16"),
        (f"{INGRESS},gateway.service.type=NodePort", None),
        (f"{INGRESS},gateway.settings.trusted_proxies[0]=10.1.2.3", "10.1.2.3"),
        (f"{INGRESS},gateway.env[0].name={name},gateway.env[0].value=10.1.2.3", "10.1.2.3"),
    ):
        assert variables(chart(f"--set={values}"), "gateway").get(name) == trusted, values


def passes_the_zones():
    objects = chart("--set=leaderZone=zone-b")
    assert variables(objects, "replica")["CHATTERBOX_REPLICA_ZONE"] == "zone-a"
    assert variables(objects, "membership")["CHATTERBOX_MEMBERSHIP_LEADER_ZONE"] == "zone-b"


def passes_settings_as_they_were_written():
    sender = 'Chät "{{ .Release.Name }}" <chat@example.org>: #1\nkind: Pod'
    settings = {
        "files_mib": 20_000_000,
        "hsts_seconds": 0,
        "demo": False,
        "trusted_proxies": ["10.1.0.0/16", "fd00:1::/64"],
        "mail_from": sender,
    }
    objects = chart(values={"gateway": {"settings": settings}})
    found = variables(objects, "gateway")
    texts = [found[f"CHATTERBOX_GATEWAY_{name.upper()}"] for name in settings]
    assert texts == ["20000000", "0", "false", "10.1.0.0/16,fd00:1::/64", sender], texts
    # Only the pods of this service are replaced.
    before = workloads(chart())
    changed = {name for name, one in workloads(objects).items() if one != before[name]}
    assert changed == {"gateway"}, changed


def passes_the_turn_server(programs):
    urls = ["turn:turn.example.org:3478", "turns:turn.example.org:443?transport=tcp"]
    objects = chart(values={"turn": {"urls": urls, "existingSecret": "coturn"}})
    check.schemas("turn", objects)
    assert objects["ConfigMap", "gateway"]["data"]["CHATTERBOX_GATEWAY_TURN_URLS"] == ",".join(urls)
    source = {"secretKeyRef": {"name": "coturn", "key": "secret"}}
    secret = {"name": "CHATTERBOX_GATEWAY_TURN_SECRET", "valueFrom": source}
    assert secret in pod_of(objects["Deployment", "gateway"])["containers"][0]["env"]
    assert {"CHATTERBOX_GATEWAY_TURN_URLS", secret["name"]} <= check.settings("gateway", programs)
    # STUN needs no secret.
    chart("--set=turn.urls[0]=stun:turn.example.org")


def uses_every_value():
    own = {
        "env": [{"name": "RUST_LOG", "valueFrom": {"secretKeyRef": {"name": "mine", "key": "log"}}}],
        "volumes": [{"name": "mine", "secret": {"secretName": "mine"}}],
        "volumeMounts": [{"name": "mine", "mountPath": "/mine"}],
        "egress": [{"ports": [{"protocol": "TCP", "port": 2525}]}],
        "nodeSelector": {"disk": "ssd"},
        "tolerations": [{"key": "chat", "operator": "Exists"}],
        "podAnnotations": {"note": "true"},
        "podLabels": {"team": "chat"},
        "serviceAccountName": "mine",
        "priorityClassName": "high",
    }
    service = {**own, "existingSecrets": ["keys"]}
    storage = {"size": "2Ti", "className": "fast", "accessMode": "ReadWriteOncePod"}
    values = {
        "image": {"repository": "localhost:5000/chat", "tag": "1.2", "pullSecrets": ["registry"]},
        "voters": 5,
        "standbys": 1,
        "tls": {"source": "existing", "existingSecrets": {"gateway": "theirs"}},
        "ingress": {"enabled": True, "host": "chat.example.org"},
        "gateway": {**service, "service": {"type": "LoadBalancer"}, "settings": {"public_tls": "/mine"}},
        "replica": {**service, "storage": storage},
        "membership": service,
        "backups": {
            **own,
            "s3": {"url": "s3://a/b", "endpoint": "http://minio.storage:9000", "unencrypted": True},
        },
    }
    objects = chart(values=values, namespace="1234")
    check.schemas("all values", objects)
    for name, found in [*workloads(objects).items(), ("backup", objects["CronJob", "backup"])]:
        pod = pod_of(found)
        (container,) = pod["containers"]
        assert found["metadata"]["namespace"] == "1234", name
        assert container["image"] == "localhost:5000/chat:1.2", name
        assert pod["imagePullSecrets"] == [{"name": "registry"}], name
        for key in ("nodeSelector", "tolerations", "serviceAccountName", "priorityClassName"):
            assert pod[key] == own[key], f"{name}: {key}"
        for key, holder in (("env", container), ("volumeMounts", container), ("volumes", pod)):
            assert own[key][0] in holder[key], f"{name}: {key}"
        policy = objects["NetworkPolicy", "backup-bucket" if name == "backup" else name]
        assert own["egress"][0] in policy["spec"]["egress"], name
        assert name == "backup" or {"secretRef": {"name": "keys"}} in container["envFrom"], name
    replica = objects["StatefulSet", "replica"]["spec"]
    assert replica["replicas"] == 6
    assert replica["volumeClaimTemplates"][0]["spec"]["storageClassName"] == "fast"
    gateway = pod_of(objects["Deployment", "gateway"])
    assert gateway["containers"][0]["readinessProbe"]["httpGet"]["scheme"] == "HTTPS"
    assert "theirs" in [volume.get("secret", {}).get("secretName") for volume in gateway["volumes"]]
    address = objects["ConfigMap", "gateway"]["data"]["CHATTERBOX_GATEWAY_PUBLIC_URL"]
    assert address == "https://chat.example.org/", address


def keeps_to_its_own_pods():
    objects = chart(namespace="team")
    binding = objects["ValidatingAdmissionPolicyBinding", "chatterbox-keep-voters.team"]["spec"]
    selected = binding["matchResources"]["namespaceSelector"]["matchLabels"]
    assert selected == {"kubernetes.io/metadata.name": "team"}, selected
    for (kind, name), found in objects.items():
        assert kind != "NetworkPolicy" or found["spec"]["podSelector"], name


def leaves_the_user_to_the_platform():
    for (kind, name), found in chart("--set=fixedUser=false").items():
        if kind in ("StatefulSet", "Deployment", "Job", "CronJob"):
            context = pod_of(found)["securityContext"]
            assert context["runAsNonRoot"], name
            assert not {"runAsUser", "runAsGroup", "fsGroup"} & context.keys(), name


def opens_the_port_of_the_bucket():
    for endpoint, port in (("", 443), ("http://minio", 80), ("https://[fd00::1]:9000/", 9000)):
        objects = chart(
            values={"backups": {"recipients": KEYS, "s3": {"url": "s3://a/b", "endpoint": endpoint}}}
        )
        (rule,) = objects["NetworkPolicy", "backup-bucket"]["spec"]["egress"]
        assert rule["ports"] == [{"protocol": "TCP", "port": port}], endpoint


def encrypts_backups_and_the_archive_for_every_key():
    objects = chart(values=ARCHIVING)
    for key in (("CronJob", "backup"), ("Deployment", "archiver")):
        given = environment(objects, pod_of(objects[key])["containers"][0], "pod")
        assert given["CHATTERBOX_BACKUP_RECIPIENTS"] == ",".join(KEYS), key
    assert workloads(objects) == workloads(chart()), "turning archiving on restarts the chat"


def archives_with_the_backup_settings_while_backups_are_off():
    own = {
        "enabled": False,
        "recipients": KEYS,
        "s3": {"endpoint": "http://minio:9000", "existingSecret": "keys"},
        "tolerations": [{"key": "chat", "operator": "Exists"}],
        "serviceAccountName": "mine",
    }
    objects = chart(
        "--set=tls.source=none,archive.window=30d,archive.keepMonthly=0", values={**ARCHIVING, "backups": own}
    )
    pod = pod_of(objects["Deployment", "archiver"])
    (container,) = pod["containers"]
    given = {one["name"]: one["value"] for one in container["env"]}
    assert given["AWS_ENDPOINT_URL"] == "http://minio:9000" and "CHATTERBOX_TLS" not in given, given
    assert given["CHATTERBOX_ARCHIVE_WINDOW"] == "30d", given
    assert given["CHATTERBOX_ARCHIVE_KEEP_MONTHLY"] == "0", given
    assert container["envFrom"] == [{"secretRef": {"name": "keys"}}]
    assert own["tolerations"][0] in pod["tolerations"] and pod["serviceAccountName"] == "mine"
    (rule,) = objects["NetworkPolicy", "archiver-bucket"]["spec"]["egress"]
    assert rule["ports"] == [{"protocol": "TCP", "port": 9000}], rule


def upgrades_with_the_released_values(programs):
    """`helm upgrade --reuse-values` replaces the chart's defaults with those of the installed chart."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree("k8s/chart", folder, dirs_exist_ok=True)
        shutil.copy("tests/k8s/released-values.yaml", f"{folder}/values.yaml")
        assert chart(folder=folder) == chart()
        check.archiver(chart(folder=folder, values=ARCHIVING), programs)


def refuses_wrong_values_by_name():
    trial = "gateway.settings.trial=true"
    for wrong, named in (
        ("voters=4", "voters"),
        ("votres=3", "votres"),
        ("leaderZone=a/b", "leaderZone"),
        ("gateway.settings.send_burst=1", "send_burst"),
        ("replica.settings.data=/tmp", "data"),
        ("replica.storage.size=10", "size"),
        ("tls.source=off", "source"),
        ("ingress.enabled=true", "host"),
        ("backups.s3.url=bucket", "url"),
        ("backups.enabled=false,backups.s3.url=s3://a", "backups.enabled"),
        ("backups.s3.url=s3://a", "unencrypted"),
        ("archive.url=s3://a", "backups.recipients"),
        (f"archive.url=/archive,backups.recipients[0]={KEYS[0]}", "url"),
        ("turn.urls[0]=turn:a", "turn.existingSecret"),
        ("turn.urls[0]=turn://a,turn.existingSecret=a", "urls"),
        ("archive.window=14", "window"),
        ("backups.recipients[0]=AGE-SECRET-KEY-1X", "recipients"),
        ("gateway.autoscaler.enabled=true,gateway.autoscaler.min=20", "autoscaler.min"),
        (f"{INGRESS},{ROUTE}", "choose one"),
        (f"{trial},{INGRESS}", "strangers"),
        (f"{trial},{ROUTE}", "strangers"),
        (f"{trial},gateway.service.type=NodePort", "strangers"),
        (f"{trial},gateway.service.type=LoadBalancer", "strangers"),
        (f"gateway.env[0].name=CHATTERBOX_TRIAL,gateway.env[0].value=on,{INGRESS}", "strangers"),
        ("gateway.settings.trial=no", "trial"),
    ):
        result = helm(f"--set={wrong}")
        assert result.returncode != 0 and named in result.stderr, f"{wrong}: {result.stderr}"


def main():
    (programs,) = sys.argv[1:]
    equals_the_overlays()
    has_safe_defaults(programs)
    knows_only_real_settings(programs)
    trusts_the_pod_network_only_behind_a_controller()
    passes_the_zones()
    passes_settings_as_they_were_written()
    passes_the_turn_server(programs)
    uses_every_value()
    keeps_to_its_own_pods()
    leaves_the_user_to_the_platform()
    opens_the_port_of_the_bucket()
    encrypts_backups_and_the_archive_for_every_key()
    archives_with_the_backup_settings_while_backups_are_off()
    upgrades_with_the_released_values(programs)
    refuses_wrong_values_by_name()
    print(f"the chart equals {len(OVERLAYS)} overlays, and takes and refuses values as it should")


if __name__ == "__main__":
    main()
