"""A Unix socket in front of a node's API that notes the receipts which pass through it."""

import contextlib
import json
import re
import socket
import threading
from pathlib import Path

from network import Node, Receipt


class Tap:
    """Shows what another program, the replay, was acknowledged. It changes no byte."""

    def __init__(self, path: Path, node: Node) -> None:
        self.node = node
        self.receipts: list[Receipt] = []
        listener = socket.create_server(str(path), family=socket.AF_UNIX)
        threading.Thread(target=self.accept, args=(listener,), daemon=True).start()

    def accept(self, listener: socket.socket) -> None:
        while True:
            threading.Thread(target=self.serve, args=(listener.accept()[0],), daemon=True).start()

    def serve(self, client: socket.socket) -> None:
        with client, socket.socket(socket.AF_UNIX) as node, contextlib.suppress(OSError):
            try:
                node.connect(str(self.node.socket))
                threading.Thread(target=pass_requests, args=(client, node), daemon=True).start()
                unread = b""
                while data := node.recv(1 << 16):
                    unread = self.note(unread + data)
                    client.sendall(data)
            finally:
                client.shutdown(socket.SHUT_RDWR)

    def note(self, unread: bytes) -> bytes:
        """Takes whole responses from the front. An event stream has no length, and is dropped."""
        while b"\r\n\r\n" in unread:
            head, _, rest = unread.partition(b"\r\n\r\n")
            found = re.search(rb"(?i)content-length: *(\d+)", head)
            if found is None:
                return b""
            length = int(found[1])
            if len(rest) < length:
                break
            if b'"transaction"' in rest[:length]:
                self.receipts.append(Receipt.of(json.loads(rest[:length])))
            unread = rest[length:]
        return unread


def pass_requests(client: socket.socket, node: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := client.recv(1 << 16):
            node.sendall(data)
        node.shutdown(socket.SHUT_RDWR)
