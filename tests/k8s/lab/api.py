"""A client of the lab's API server, with a mirror of collections that follows their changes."""

import http.client
import json
import os
import queue
import socket
import ssl
import threading
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

Object = dict[str, Any]

LAB = Path(os.environ["LAB"])
PORT = 6443
CONNECT_SECONDS = 2
REQUEST_SECONDS = 30
RETRY_SECONDS = 1
# After a cut, the server retransmits ever more rarely. Keepalives end such a watch within seconds, so that
# a mended node does not keep old rules for minutes.
KEEPALIVE_SECONDS = 3
KEEPALIVE_PROBES = 2

TLS = ssl.create_default_context(cafile=LAB / "pki/ca.crt")
TLS.load_cert_chain(LAB / "pki/apiserver-kubelet-client.crt", LAB / "pki/apiserver-kubelet-client.key")


class Refused(Exception):
    """The API server answered with an error."""

    def __init__(self, status: int, text: str) -> None:
        super().__init__(f"{status} {text}")
        self.status = status


def connect(timeout: float | None) -> http.client.HTTPSConnection:
    connection = http.client.HTTPSConnection(os.environ["API"], PORT, timeout=CONNECT_SECONDS, context=TLS)
    connection.connect()
    connection.sock.settimeout(timeout)
    connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, KEEPALIVE_SECONDS)
    connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, KEEPALIVE_SECONDS)
    connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPCNT, KEEPALIVE_PROBES)
    return connection


def send(
    connection: http.client.HTTPSConnection, method: str, path: str, body: Object | None = None
) -> http.client.HTTPResponse:
    connection.request(method, path, json.dumps(body) if body else None, {"Content-Type": "application/json"})
    response = connection.getresponse()
    if response.status >= 300:
        raise Refused(response.status, f"{method} {path}: {response.read().decode()}")
    return response


def request(method: str, path: str, body: Object | None = None) -> Object:
    with closing(connect(REQUEST_SECONDS)) as connection:
        return json.load(send(connection, method, path, body))


def versions(path: str) -> Iterator[list[Object]]:
    """Yields a collection, and again after each change, until the server ends the watch."""
    listed = request("GET", path)
    objects = {item["metadata"]["uid"]: item for item in listed["items"]}
    yield list(objects.values())
    watch = f"{path}?watch=true&resourceVersion={listed['metadata']['resourceVersion']}"
    with closing(connect(None)) as connection:
        for line in send(connection, "GET", watch):
            event = json.loads(line)
            if event["type"] == "ERROR":
                return
            uid = event["object"]["metadata"]["uid"]
            if event["type"] == "DELETED":
                objects.pop(uid, None)
            else:
                objects[uid] = event["object"]
            yield list(objects.values())


def mirror(*paths: str) -> Iterator[list[list[Object]]]:
    """Yields the collections once all are known, and after changes. It sleeps while nothing changes."""
    updates: queue.SimpleQueue[tuple[str, list[Object]] | Exception] = queue.SimpleQueue()

    def follow(path: str) -> None:
        while True:
            try:
                for objects in versions(path):
                    updates.put((path, objects))
            except (OSError, http.client.HTTPException, json.JSONDecodeError) as error:
                print(f"cannot watch {path}, will retry: {error!r}", flush=True)
            except Exception as error:  # noqa: BLE001
                # The caller must crash. A thread that ended alone would leave it with old objects.
                updates.put(error)
                return
            time.sleep(RETRY_SECONDS)

    for path in paths:
        threading.Thread(target=follow, args=[path], daemon=True).start()
    known: dict[str, list[Object]] = {}
    while True:
        update = updates.get()
        if isinstance(update, Exception):
            raise update
        known[update[0]] = update[1]
        if updates.empty() and len(known) == len(paths):
            yield [known[path] for path in paths]
