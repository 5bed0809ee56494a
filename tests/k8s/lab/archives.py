"""Makes container images from files of this machine, or takes them from a Docker engine."""

import hashlib
import io
import json
import platform
import re
import shutil
import subprocess
import tarfile
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
NONROOT = 65532
LINKS = ("replica", "gateway", "membership", "chatterctl")
TLS_DIRECTORIES = ("own", "ca", "replica", "gateway", "membership", "operator")
CA_BUNDLE = Path("/etc/ssl/certs/ca-certificates.crt")


@dataclass(frozen=True)
class Image:
    config: bytes
    layers: list[bytes]

    def digest(self) -> str:
        return hashlib.sha256(self.config).hexdigest()

    def archive(self, name: str) -> bytes:
        """The format of `docker save`."""
        files = Files()
        layers = [f"{index}.tar" for index in range(len(self.layers))]
        for path, layer in zip(layers, self.layers, strict=True):
            files.file(path, layer)
        files.file("config.json", self.config)
        manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": layers}]
        files.file("manifest.json", json.dumps(manifest).encode())
        return files.finish()


class Files:
    """A tar archive in memory. Equal contents give equal bytes, because no entry has a time."""

    def __init__(self) -> None:
        self.buffer = io.BytesIO()
        self.tar = tarfile.TarFile(fileobj=self.buffer, mode="w")

    def file(self, path: str, content: bytes, mode: int = 0o644) -> None:
        entry = tarfile.TarInfo(path.lstrip("/"))
        entry.size, entry.mode = len(content), mode
        self.tar.addfile(entry, io.BytesIO(content))

    def directory(self, path: str, owner: int = 0, mode: int = 0o755) -> None:
        entry = tarfile.TarInfo(path.lstrip("/"))
        entry.type, entry.mode, entry.uid, entry.gid = tarfile.DIRTYPE, mode, owner, owner
        self.tar.addfile(entry)

    def link(self, path: str, target: str) -> None:
        entry = tarfile.TarInfo(path.lstrip("/"))
        entry.type, entry.linkname = tarfile.SYMTYPE, target
        self.tar.addfile(entry)

    def program(self, path: str, source: Path) -> None:
        """Adds a program with the libraries that it links to. For a static one, ldd fails and lists none."""
        self.file(path, source.read_bytes(), 0o755)
        listed = subprocess.run(["ldd", source], capture_output=True, text=True, check=False).stdout
        for library in re.findall(r"(/\S+) \(0x", listed):
            self.file(library, Path(library).read_bytes(), 0o755)

    def finish(self) -> bytes:
        self.tar.close()
        return self.buffer.getvalue()

    def image(self, settings: dict[str, Any]) -> Image:
        layer = self.finish()
        config = {
            "architecture": ARCHITECTURES[platform.machine()],
            "os": "linux",
            "config": settings,
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
        }
        return Image(json.dumps(config).encode(), [layer])


def chatterbox(program: str) -> Image:
    """The runtime image of docker/Dockerfile, with this machine's glibc in the place of the base image."""
    files = Files()
    with tempfile.TemporaryDirectory() as directory:
        stripped = Path(directory, "chatterbox")
        subprocess.run(["strip", "-o", stripped, "--", program], check=True)
        files.program("/usr/local/bin/chatterbox", stripped)
    for name in LINKS:
        files.link(f"/usr/local/bin/{name}", "chatterbox")
    for path in ("/data", "/tls", *(f"/tls/{name}" for name in TLS_DIRECTORIES), "/home/nonroot"):
        files.directory(path, NONROOT)
    files.directory("/tmp", mode=0o1777)
    files.file("/etc/passwd", f"nonroot:x:{NONROOT}:{NONROOT}::/home/nonroot:/sbin/nologin\n".encode())
    files.file("/etc/group", f"nonroot:x:{NONROOT}:\n".encode())
    files.file("/etc/nsswitch.conf", b"hosts: files dns\n")
    if CA_BUNDLE.exists():
        files.file(str(CA_BUNDLE), CA_BUNDLE.read_bytes())
    return files.image(
        {
            "User": f"{NONROOT}:{NONROOT}",
            "WorkingDir": "/data",
            "Env": ["PATH=/usr/local/bin:/usr/bin:/bin"],
            "Cmd": ["/usr/local/bin/chatterbox", "--help"],
        }
    )


def busybox(command: list[str]) -> Image:
    files = Files()
    files.program("/bin/busybox", Path(shutil.which("busybox") or "busybox"))
    for name in subprocess.check_output(["busybox", "--list"], text=True).split():
        if name != "busybox":
            files.link(f"/bin/{name}", "busybox")
    files.directory("/tmp", mode=0o1777)
    files.file("/etc/passwd", b"root:x:0:0::/:/bin/sh\n")
    return files.image({"Env": ["PATH=/bin"], "Cmd": command})


def from_docker(name: str) -> Image:
    saved = subprocess.check_output(["docker", "save", "--", name])
    with tarfile.open(fileobj=io.BytesIO(saved)) as archive:

        def read(path: str) -> bytes:
            member = archive.extractfile(path)
            if member is None:
                raise ValueError(f"{path} in the archive of {name} is no file")
            return member.read()

        manifests = json.loads(read("manifest.json"))
        if len(manifests) != 1:
            raise ValueError(f"{name} means {len(manifests)} images; add a tag")
        return Image(read(manifests[0]["Config"]), [read(layer) for layer in manifests[0]["Layers"]])
