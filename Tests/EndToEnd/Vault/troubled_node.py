"""Stands before a real node, and answers as it would if its height had stopped, with other validators connected.

A test cannot make a real disk hang, and one validator always has a quorum. test_faults_theft.py halts a real network.
"""

import json
import threading
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingUnixStreamServer
from typing import Any

import httpx

_DISK_WARNING: str = "the disk does not answer: a write of the journal in /var/lib/novation/ledger has waited for 7 s"


class TroubledNode(ThreadingUnixStreamServer):
    """It replaces the file at `path`, and serves until its `with` block ends."""

    daemon_threads = True

    def __init__(self, path: Path, node: str) -> None:
        self.is_disk_stuck: bool = False
        self._node: httpx.Client = httpx.Client(transport=httpx.HTTPTransport(uds=node), base_url="http://localhost")
        self._status: Any = self._node.get("/v1/status").json()
        path.unlink()
        super().__init__(str(path), _Handler)
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()
        self._node.close()

    def answer(self, target: str, body: bytes) -> tuple[int, bytes]:
        route = target.partition("?")[0]
        if route == "/v1/status":
            status = self._status | {"peers": 3, "warnings": [_DISK_WARNING] if self.is_disk_stuck else []}
            return 200, json.dumps(status).encode()
        if route != "/v1/genesis" and "consistency=local" not in target:
            return 503, json.dumps({"error": {"code": "noQuorum", "message": "no quorum", "hint": ""}}).encode()
        headers = {"Content-Type": "application/octet-stream"}
        reply = self._node.post(target, content=body, headers=headers) if body else self._node.get(target)
        return reply.status_code, reply.content


class _Handler(BaseHTTPRequestHandler):
    server: TroubledNode

    def do_GET(self) -> None:
        status, body = self.server.answer(self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))))
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        # A client would otherwise repeat a refused read until its timeout.
        self.send_header("Retry-After", "1000")
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def log_message(self, format: str, *arguments: object) -> None:
        """Requests are not logged."""
