"""Runs the commands of k8s/cluster.sh with the real kubectl against a small control plane, whose pods are real, and chats meanwhile.

Usage: commands.py DIRECTORY-OF-PROGRAMS DIRECTORY-FOR-DATA
"""

import base64
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import threading
import time

from control_plane import ControlPlane, is_ready
from pods import Cluster, Person, Pod

# Answers `kubectl exec`, which needs a protocol of its own, and passes on everything else.
KUBECTL = """#!/bin/sh
for word in "$@"; do
    case $word in
        exec) exec "$TEST_PYTHON" "$TEST_EXEC" "$@" ;;
        apply) set -- "$@" --validate=false; break ;;
    esac
done
exec "$TEST_KUBECTL" "$@"
"""
EXEC = """import json, os, sys, urllib.request
words = sys.argv[1:]
given = sys.stdin.buffer.read() if "-i" in words else b""
pod = next(word for word in words[words.index("exec") + 1:] if word != "-i")
body = {"command": words[words.index("--") + 1:], "input": given.decode("latin-1")}
request = urllib.request.Request(f"{os.environ['TEST_URL']}/exec/{pod}", json.dumps(body).encode())
answer = json.load(urllib.request.urlopen(request, timeout=120))
sys.stdout.buffer.write(answer["out"].encode("latin-1"))
sys.stderr.write(answer["err"])
sys.exit(answer["code"])
"""


class Objects:
    """The ConfigMaps of the control plane, for the environment of a pod."""

    def __init__(self, cluster):
        self.cluster = cluster

    def __getitem__(self, of):
        return self.cluster.plane.store.get({"ConfigMap": "configmaps"}[of[0]], of[1])


class Kubelet(Cluster):
    """Runs the pods of the control plane as the other tests run theirs."""

    def __init__(self, programs, data):
        self.programs, self.data = programs, data
        shutil.rmtree(data, ignore_errors=True)
        data.mkdir(parents=True)
        self.pods, self.states, self.numbers = {}, {}, {}
        self.others = itertools.count(30)
        self.objects = Objects(self)

    def __enter__(self):
        self.clear()
        self.make_network()
        self.plane = ControlPlane(self)
        config = {"clusters": [{"name": "test", "cluster": {"server": self.plane.url}}],
                  "contexts": [{"name": "test", "context": {"cluster": "test", "user": ""}}], "current-context": "test"}
        (self.data / "config").write_text(json.dumps(config))
        tools = self.data / "tools"
        tools.mkdir()
        (tools / "kubectl").write_text(KUBECTL)
        (tools / "kubectl").chmod(0o755)
        (tools / "exec.py").write_text(EXEC)
        self.environment = os.environ | {
            "KUBECONFIG": str(self.data / "config"), "PATH": f"{tools}:{os.environ['PATH']}", "HOME": str(self.data),
            "TEST_KUBECTL": shutil.which("kubectl"), "TEST_PYTHON": sys.executable,
            "TEST_EXEC": str(tools / "exec.py"), "TEST_URL": self.plane.url, "READY_SECONDS": "100",
            "CHATTERCTL": str(self.programs / "chatterbox")}
        shutil.copytree("k8s", self.data / "checkout/k8s")
        return self

    def __exit__(self, *_):
        self.plane.close()
        super().__exit__()

    def kustomization(self, overlay):
        return self.data / "checkout/k8s/overlays" / overlay / "kustomization.yaml"

    def command(self, name, fails=False, answer="", **settings):
        """Runs `k8s/cluster.sh NAME` and returns what it printed."""
        began = time.monotonic()
        found = subprocess.run(
            [self.data / "checkout/k8s/cluster.sh", name], env=self.environment | settings, input=answer, cwd=self.data,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        assert not self.plane.error, self.plane.error
        if (found.returncode != 0) != fails:
            sys.exit(f"{settings} cluster.sh {name} ended with {found.returncode}:\n{found.stdout}")
        words = " ".join(f"{key}={value}" for key, value in settings.items() if len(value) < 20)
        print(f"{time.monotonic() - began:6.1f} s  {words} cluster.sh {name}{', as it should, failed' * fails}", flush=True)
        return found.stdout

    def kubectl(self, *words, text="", fails=False):
        found = subprocess.run([self.data / "tools/kubectl", "--namespace=chatterbox", *words],
                               env=self.environment, input=text, capture_output=True, text=True)
        assert (found.returncode != 0) == fails, found.stderr
        return found.stderr if fails else found.stdout

    def number(self, name):
        if name not in self.numbers:
            fixed = {"membership-0": 10} | {f"replica-{n}": 20 + n for n in range(5)}
            self.numbers[name] = fixed.get(name) or next(self.others)
        return self.numbers[name]

    # What the control plane calls.

    def state(self, pod):
        name = pod["metadata"]["name"]
        if pod["spec"]["containers"][0]["image"].endswith(":missing"):
            return "ErrImagePull"
        if name not in self.states:
            self.states[name] = "ContainerCreating"
            threading.Thread(target=self.run_pod, args=(name, pod["spec"]), daemon=True).start()
        return self.states[name]

    def run_pod(self, name, spec):
        self.mount_secrets(spec)
        is_known = name in self.numbers
        pod = Pod(self, name, spec, self.number(name))
        if not is_known:
            pod.plug()
        if spec.get("restartPolicy") == "Never":
            self.run_to_end(pod)
            return
        self.pods[name] = pod
        pod.start()
        self.states[name] = "starting"
        failures = 3
        while pod.process.poll() is None and self.pods.get(name) is pod:
            if self.states.get(name) == "stopping":
                break
            # The default of Kubernetes: three failures in a row count.
            failures = 0 if pod.probe("readinessProbe") else failures + 1
            if self.states.get(name) in ("starting", "ready"):
                self.states[name] = "ready" if failures < 3 else "starting"
            time.sleep(0.5)
        # The sandbox ends with the thread that started it.
        pod.process.wait()
        if self.pods.get(name) is pod and self.states.get(name) in ("starting", "ready"):
            self.states[name] = "CrashLoopBackOff"

    def run_to_end(self, pod):
        log = (self.data / f"{pod.name}.log").open("w")
        end = "succeeded"
        for container in [*pod.spec.get("initContainers", []), *pod.spec["containers"]]:
            pod.process = subprocess.Popen(pod.sandbox(container["command"], container), stdout=log, stderr=log)
            self.pods[pod.name], self.states[pod.name] = pod, "ready"
            if pod.process.wait() != 0:
                end = "failed"
                break
        if self.pods.pop(pod.name, None):
            self.states[pod.name] = end

    def mount_secrets(self, spec):
        for volume in spec.get("volumes", []):
            if "secret" not in volume:
                continue
            name = volume["secret"]["secretName"]
            mounted = self.data / "secrets" / name
            mounted.mkdir(parents=True, exist_ok=True)
            for file, text in self.plane.store.get("secrets", name)["data"].items():
                # Replaced in one step, because the pods of a role share the directory.
                new = mounted / f".{file}-{threading.get_ident()}"
                new.write_bytes(base64.b64decode(text))
                shutil.chown(new, 0, 65532)
                new.chmod(0o440)
                new.rename(mounted / file)

    def stop(self, pod):
        """Whether the pod has ended, which it is asked to at the first call."""
        name = pod["metadata"]["name"]
        running = self.pods.get(name)
        if running is None or running.process is None or running.process.poll() is not None:
            self.pods.pop(name, None)
            self.states.pop(name, None)
            return True
        if self.states.get(name) != "stopping":
            self.states[name] = "stopping"
            threading.Thread(target=self.terminate, args=(running,), daemon=True).start()
        return False

    def terminate(self, pod):
        try:
            if pod.spec.get("restartPolicy") == "Never":
                pod.process.kill()
            else:
                pod.terminate()
        except AssertionError as error:
            self.plane.error = error

    def log(self, name):
        return (self.data / f"{name}.log").read_text()

    def run(self, pod, command, given):
        return subprocess.run(self.pods[pod].sandbox(command), capture_output=True, input=given)

    # What the tests ask.

    def gateway(self):
        names = [name for name, pod in self.pods.items() if name.startswith("gateway") and self.states[name] == "ready"]
        return self.pods[names[0]]

    def replicas_down_at_once(self, since):
        """The largest number of replicas that were not ready at one time, from the history of the pods."""
        ready, most = {}, 0
        for at, (kind, resource, found) in enumerate(self.plane.store.history):
            name = found["metadata"]["name"]
            if resource == "pods" and name.startswith("replica-"):
                ready[name] = kind != "DELETED" and is_ready(found)
            if at >= since:
                most = max(most, list(ready.values()).count(False))
        return most


def main():
    programs, data = (pathlib.Path(path).resolve() for path in sys.argv[1:])
    with Kubelet(programs, data) as cluster:
        history = cluster.plane.store.history
        cluster.command("up")
        ann = Person(cluster.gateway(), "ann")
        sent = ["a trial"]
        ann.send(sent[-1])

        began = len(history)
        cluster.command("roll")
        assert cluster.replicas_down_at_once(began) == 1, "a restart stopped two replicas at once"
        ann = again(cluster, ann)

        cluster.command("scale", REPLICAS="5")
        cluster.kubectl("scale", "deployment/gateway", "--replicas=3")
        cluster.wait("five voters", lambda: cluster.voters_are_first(5))
        overlay = cluster.kustomization("dev")
        good = overlay.read_text()
        began = len(history)
        overlay.write_text(good.replace("newTag: local", "newTag: missing"))
        output = cluster.command("up", fails=True, READY_SECONDS="50")
        assert "membership-0 (ErrImagePull) is not ready" in output, output
        assert cluster.replicas_down_at_once(began) == 0, "an image that does not exist stopped a replica"
        overlay.write_text(good.replace("newTag: local", "newTag: next"))
        # A setting that only the replicas read stops at the first of them.
        changed = overlay.read_text()
        overlay.write_text(changed + """  - name: replica
    behavior: merge
    literals: [CHATTERBOX_REPLICA_LISTEN=nowhere]
""")
        output = cluster.command("up", fails=True, READY_SECONDS="50")
        assert "replica-4 (CrashLoopBackOff) is not ready" in output, output
        overlay.write_text(changed)
        cluster.command("up")
        replicas = cluster.plane.store.list("pods", lambda pod: pod["metadata"]["name"].startswith("replica-"))
        images = {pod["spec"]["containers"][0]["image"] for pod in replicas}
        gateways = cluster.plane.store.get("deployments", "gateway")["spec"]["replicas"]
        assert gateways == 3, f"an update returned to {gateways} gateways"
        assert len(replicas) == 5 and images == {"chatterbox:next"}, f"{len(replicas)} replicas with {images}"
        assert cluster.replicas_down_at_once(began) == 1, "an update stopped two replicas at once"

        # Kubernetes refuses to change the size of new disks.
        began = len(history)
        cluster.plane.expands = True
        overlay.write_text(overlay.read_text().replace("storage, value: 1Gi", "storage, value: 2Gi"))
        cluster.command("up")
        assert cluster.replicas_down_at_once(began) <= 1, "larger disks stopped two replicas at once"
        sizes = cluster.kubectl("get", "persistentvolumeclaims", "--selector=app.kubernetes.io/component=replica",
                                "--output=jsonpath={.items[*].spec.resources.requests.storage}")
        assert sizes.split() == ["2Gi"] * 5, sizes
        sent.append("after an update")
        ann = again(cluster, ann)
        ann.send(sent[-1])

        output = cluster.command("up", fails=True, OVERLAY="prod")
        assert "certificates" in output, output
        authority = str(data / "authority")
        cluster.command("certificates", AUTHORITY=authority)
        output = cluster.command("up", fails=True, OVERLAY="prod")
        assert "make k8s-down" in output, output
        cluster.command("down")
        cluster.wait("all pods are gone", lambda: not cluster.plane.store.list("pods"))
        cluster.command("up", OVERLAY="prod")
        assert len(cluster.voters()) == 5, "the voters did not all start again"
        # The policy guards the manifests that are applied without the command.
        path = cluster.kustomization("prod").parent
        output = cluster.kubectl("apply", f"--kustomize={path}", fails=True)
        assert "keep-voters" in output and cluster.voters_are_first(5), output
        ann = again(cluster, ann)
        assert ann.texts() == sent, f"the trial had {sent}, and its successor has {ann.texts()}"

        for number in range(5):
            machine = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"machine-{number}"}}
            cluster.kubectl("apply", "--filename=-", text=json.dumps(machine))
        output = cluster.command("scale", fails=True, REPLICAS="7")
        assert "7 replicas need 7 machines, and this cluster has 5" in output, output
        output = cluster.command("status")
        assert "5 of 5 replicas" in output, output

        job = cluster.kubectl("create", "job", "backup-1", "--from=cronjob/backup", "--dry-run=client", "--output=json")
        cluster.kubectl("apply", "--filename=-", text=job)
        cluster.kubectl("wait", "--for=condition=Complete", "job/backup-1", "--timeout=60s")
        (name,) = re.findall(r"^20\S+", cluster.command("backups"), re.MULTILINE)
        # To the machine of the operator and back, as after the loss of a cluster.
        cluster.command("download", BACKUP=name)
        (data / name).rename(data / "copy")
        cluster.command("upload", BACKUP="copy")
        ann.send("after the backup")
        output = cluster.command("restore", fails=True, BACKUP="2020-01-01", answer="restore\n")
        assert ann.texts() == [*sent, "after the backup"], output
        cluster.command("restore", BACKUP="copy", answer="restore\n")
        ann = again(cluster, ann)
        ann.min_slot = 0
        assert ann.texts() == sent, f"backed up {sent}, restored {ann.texts()}"
        cluster.wait("all vote after a restore", lambda: cluster.voters_are_first(5))


def again(cluster, person):
    """The same person at a gateway that runs now."""
    gateway = cluster.gateway()
    person.base = re.sub(r"//[^:]+", f"//{gateway.address}", person.base)
    return person


if __name__ == "__main__":
    main()
