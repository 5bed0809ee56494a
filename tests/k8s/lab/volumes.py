"""The provisioner of the storage class `local`: a directory per claim, on the node that the scheduler chose.

It runs beside the control plane, so it can delete the volume of a node that is gone.
"""

import shutil
from pathlib import Path

from api import LAB, Object, Refused, mirror, request

PROVISIONER = "chatterbox.test/local"
VOLUMES = "/api/v1/persistentvolumes"
PROVISIONED_BY = "pv.kubernetes.io/provisioned-by"


def annotation(item: Object, key: str) -> str | None:
    return item["metadata"].get("annotations", {}).get(key)


def chosen_node(claim: Object) -> str | None:
    """The node on which the claim waits for a volume of ours."""
    ours = annotation(claim, "volume.kubernetes.io/storage-provisioner") == PROVISIONER
    if not ours or claim["spec"].get("volumeName") or "deletionTimestamp" in claim["metadata"]:
        return None
    return annotation(claim, "volume.kubernetes.io/selected-node")


def create(claim: Object, node: str) -> None:
    name = f"pvc-{claim['metadata']['uid']}"
    directory = LAB / node / "volumes" / name
    directory.mkdir(parents=True, exist_ok=True)
    on_node = {"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}
    volume = {
        "metadata": {"name": name, "annotations": {PROVISIONED_BY: PROVISIONER}},
        "spec": {
            "accessModes": claim["spec"]["accessModes"],
            "capacity": {"storage": claim["spec"]["resources"]["requests"]["storage"]},
            "claimRef": {key: claim["metadata"][key] for key in ("namespace", "name", "uid")},
            "local": {"path": str(directory)},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [on_node]}]}},
            "persistentVolumeReclaimPolicy": "Delete",
            "storageClassName": claim["spec"]["storageClassName"],
        },
    }
    change("POST", VOLUMES, volume)


def is_released(volume: Object) -> bool:
    return (
        annotation(volume, PROVISIONED_BY) == PROVISIONER
        and volume["status"].get("phase") == "Released"
        and volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete"
        and "deletionTimestamp" not in volume["metadata"]
    )


def delete(volume: Object) -> None:
    name = volume["metadata"]["name"]
    for directory in LAB.glob("node-*/volumes/*"):
        if directory == Path(volume["spec"]["local"]["path"]):
            # The pod of a node that is cut off may still write there. `down` removes what remains.
            shutil.rmtree(directory, ignore_errors=True)
    change("DELETE", f"{VOLUMES}/{name}")


def change(method: str, path: str, body: Object | None = None) -> None:
    """The mirror lags behind our own requests, so a change may have been made already."""
    try:
        request(method, path, body)
    except Refused as refusal:
        if refusal.status not in (404, 409):
            raise


def main() -> None:
    for claims, volumes in mirror("/api/v1/persistentvolumeclaims", VOLUMES):
        served = {volume["spec"].get("claimRef", {}).get("uid") for volume in volumes}
        for claim in claims:
            if claim["metadata"]["uid"] not in served and (node := chosen_node(claim)):
                create(claim, node)
        for volume in filter(is_released, volumes):
            delete(volume)


if __name__ == "__main__":
    main()
