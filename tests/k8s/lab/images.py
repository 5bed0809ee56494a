"""Puts images on the nodes, and keeps them for nodes that start later.

    images.py base                    busybox and the pause image
    images.py program PROGRAM NAME…
    images.py docker IMAGE NAME…
    images.py restore NODE            everything that is kept, for a node that starts

An archive is named by its image's digest, and each name is a link to an archive.
"""

import fcntl
import os
import re
import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote, unquote

import archives

LAB = Path(os.environ["LAB"])
ARCHIVES = LAB / "images/archives"
NAMES = LAB / "images/names"
FOREVER_SECONDS = 2**31 - 1


def full_name(name: str) -> str:
    """The name under which a kubelet looks for an image."""
    if not re.fullmatch(r"[a-z0-9][a-z0-9._:/-]*:\w[\w.-]*", name) or name.endswith(":latest"):
        raise ValueError(f"'{name}' is no image name with a tag other than latest, such as chatterbox:local")
    first, slash, _ = name.partition("/")
    if not slash:
        return f"docker.io/library/{name}"
    return name if first == "localhost" or "." in first or ":" in first else f"docker.io/{name}"


def name_inside(archive: Path) -> str:
    return f"chatterbox.test/image:{archive.stem}"


def runs_containerd(node: Path) -> bool:
    with socket.socket(socket.AF_UNIX) as probe:
        return probe.connect_ex(str(node / "containerd.sock")) == 0


def install(node: Path, links: list[Path]) -> None:
    images = ["ctr", "--address", str(node / "containerd.sock"), "--namespace", "k8s.io", "images"]
    for archive in {link.resolve() for link in links}:
        names = [unquote(link.name) for link in links if link.resolve() == archive]
        subprocess.check_output([*images, "import", str(archive)])
        subprocess.check_output([*images, "tag", "--force", name_inside(archive), *names])


def publish(image: archives.Image, names: list[str]) -> None:
    links = [NAMES / quote(full_name(name), safe="") for name in names]
    archive = ARCHIVES / f"{image.digest()}.tar"
    archive.write_bytes(image.archive(name_inside(archive)))
    for link in links:
        link.unlink(missing_ok=True)
        link.symlink_to(archive)
    for unused in set(ARCHIVES.iterdir()) - {link.resolve() for link in NAMES.iterdir()}:
        unused.unlink()
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: install(node, links), filter(runs_containerd, LAB.glob("node-*"))))


def main(arguments: list[str]) -> None:
    match arguments:
        case ["base"]:
            publish(archives.busybox(["sh"]), ["busybox:1.37"])
            publish(archives.busybox(["sleep", str(FOREVER_SECONDS)]), ["pause:local"])
        case ["program", program, *names]:
            publish(archives.chatterbox(program), names)
        case ["docker", image, *names]:
            publish(archives.from_docker(image), names or [image])
        case ["restore", node]:
            install(LAB / node, list(NAMES.iterdir()))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    ARCHIVES.mkdir(parents=True, exist_ok=True)
    NAMES.mkdir(exist_ok=True)
    with (LAB / "images/lock").open("w") as lock:
        # A node that starts during a replacement must not end up with the old image.
        fcntl.flock(lock, fcntl.LOCK_EX)
        try:
            main(sys.argv[1:])
        except (ValueError, subprocess.CalledProcessError) as error:
            sys.exit(f"error: {error}")
