"""A proxy in front of a real node, which loses, replaces or alters replies as it is told."""

import contextlib
import json
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple

import httpx
from local_network import PATIENCE, forget_node


class Fault(NamedTuple):
    """Whether the node gets a transaction, and the proxy's own status. 0 closes the connection."""

    forwards: bool
    status: int
    # With a code, the reply looks like a node's.
    code: str | None = None


class FaultyProxy(ThreadingHTTPServer):
    def __init__(self, socket: str) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        forget_node(self.url)
        transport = httpx.HTTPTransport(verify=False, uds=socket)
        self.node = httpx.Client(base_url="http://localhost", transport=transport, timeout=PATIENCE)
        self.faults: list[Fault] = []
        # By path.
        self.edits: dict[str, Callable[[dict[str, Any]], object]] = {}
        # Added to every reply.
        self.headers: dict[str, str] = {}
        self.authorization: str | None = None
        self.forwards_cursor = True
        self.stream_bytes = 0
        self.streams = 0
        self.transactions: list[bytes] = []
        # The path and query of each read, with the number of transactions that came before it.
        self.reads: list[tuple[int, str]] = []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self) -> None:
        self.shutdown()
        self.server_close()
        self.node.close()


class Handler(BaseHTTPRequestHandler):
    server: FaultyProxy

    def log_message(self, format: str, *arguments: Any) -> None:
        pass

    def do_GET(self) -> None:
        self.server.authorization = self.headers["Authorization"]
        self.server.reads.append((len(self.server.transactions), self.path))
        if not self.path.startswith("/v1/stream"):
            return self.relay(self.server.node.get(self.path, headers=self.known_key()))
        self.server.streams += 1
        headers = {"Last-Event-ID": self.headers.get("Last-Event-ID", "")} if self.server.forwards_cursor else {}
        with (
            contextlib.suppress(OSError, httpx.HTTPError),
            self.server.node.stream("GET", self.path, headers=headers) as reply,
        ):
            self.answer(reply.status_code, b"")
            left = self.server.stream_bytes
            for chunk in reply.iter_bytes():
                self.wfile.write(chunk[:left])
                if (left := left - len(chunk)) <= 0:
                    return

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        fault = None
        if self.path.startswith("/v1/transactions"):
            self.server.transactions.append(body)
            fault = self.server.faults.pop(0) if self.server.faults else None
        if fault is None or fault.forwards:
            headers = {"Content-Type": "application/octet-stream", **self.known_key()}
            reply = self.server.node.post(self.path, content=body, headers=headers)
            if fault is None:
                return self.relay(reply)
        if fault.code:
            self.answer(fault.status, json.dumps({"error": {"code": fault.code, "message": "no", "hint": ""}}).encode())
        elif fault.status:
            self.answer(fault.status, b'{"error": {"code": "gateway", "message": "no"}}')

    def known_key(self) -> dict[str, str]:
        return {name: value for name, value in self.headers.items() if name.lower() == "known-group-key"}

    def relay(self, reply: httpx.Response) -> None:
        edit = self.server.edits.get(self.path.partition("?")[0])
        if edit is None or reply.status_code != 200:
            return self.answer(reply.status_code, reply.content)
        document = reply.json()
        edit(document)
        self.answer(200, json.dumps(document).encode())

    def answer(self, status: int, body: bytes) -> None:
        with contextlib.suppress(OSError):
            self.send_response(status)
            for name, value in self.server.headers.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)
