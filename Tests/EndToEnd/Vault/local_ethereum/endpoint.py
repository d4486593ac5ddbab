"""Serves a node over HTTP on loopback, and fails in the ways that a test asks for."""

import contextlib
import json
import socket
import threading
from collections import Counter
from collections.abc import Callable
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler

from . import protocol
from .documents import Document
from .errors import INVALID_REQUEST, PARSE_ERROR, RpcError
from .node import Node

# Takes a request and its true reply. Bytes that it returns are sent as they are, in place of the reply's JSON.
Alteration = Callable[[Document, Document], Document | bytes]

CONTENT_TYPES: tuple[str, ...] = ("application/json", "application/json-rpc", "application/jsonrequest")
REQUEST_BYTES_MAX: int = 5 * 1024 * 1024
CHUNK_BYTES: int = 1000


class Endpoint:
    """One URL. It serves every path, as a provider does that expects an API key there."""

    def __init__(self, node: Node) -> None:
        # Another chain's node may be put here, to make this URL lie.
        self.node: Node = node
        # While this is set, every request gets that HTTP status and a body that is no JSON.
        self.http_status: int | None = None
        self.alter: Alteration | None = None
        # Whether replies come in chunks and without a length, as they do through many proxies.
        self.is_chunked: bool = False
        # How often each method has been answered.
        self.counts: Counter[str] = Counter()

        self._lock: threading.Lock = threading.Lock()
        self._connections: set[socket.socket] = set()
        self._acceptor: threading.Thread | None = None
        self._listener: socket.socket = _bound(0)
        self.port: int = self._listener.getsockname()[1]
        self.url: str = f"http://127.0.0.1:{self.port}"
        self.start()

    def start(self) -> None:
        if self._acceptor is None:
            self._listener.listen(128)
            self._acceptor = threading.Thread(target=self._accept, daemon=True)
            self._acceptor.start()

    def stop(self) -> None:
        """Cuts all connections, and refuses new ones until `start`. The port stays reserved."""
        if self._acceptor is not None:
            self.close()
            self._listener = _bound(self.port)

    def close(self) -> None:
        if self._acceptor is not None:
            self._listener.shutdown(socket.SHUT_RDWR)
            self._acceptor.join()
            self._acceptor = None
        self._listener.close()
        with self._lock:
            for connection in self._connections:
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)

    def reply_to(self, body: bytes) -> bytes:
        try:
            request = json.loads(body)
        except ValueError:
            return _encoded(protocol.failure(None, RpcError("parse error", PARSE_ERROR)))
        if not isinstance(request, list):
            return self._reply_to_one(request)
        if not request:
            return _encoded(protocol.failure(None, RpcError("empty batch", INVALID_REQUEST)))
        replies = [reply for reply in map(self._reply_to_one, request) if reply]
        return b"[" + b",".join(replies) + b"]" if replies else b""

    def _reply_to_one(self, request: Document) -> bytes:
        if not protocol.is_call(request):
            return _encoded(protocol.refusal(request))
        reply = protocol.answer(self.node, request)
        with self._lock:
            self.counts[request["method"]] += 1
        # A request without an ID is a notification, which gets no reply.
        if "id" not in request:
            return b""
        alter = self.alter
        altered = alter(request, reply) if alter else reply
        return altered if isinstance(altered, bytes) else _encoded(altered)

    def _accept(self) -> None:
        while True:
            try:
                connection, _ = self._listener.accept()
            except OSError:
                return
            with self._lock:
                self._connections.add(connection)
            threading.Thread(target=self._serve, args=(connection,), daemon=True).start()

    def _serve(self, connection: socket.socket) -> None:
        try:
            # Tests kill clients in the middle of a request.
            with contextlib.suppress(OSError):
                _Conversation(connection, self)
        finally:
            with self._lock:
                self._connections.remove(connection)
            connection.close()


class _Conversation(BaseHTTPRequestHandler):
    """Creating one serves the connection until it ends."""

    protocol_version: str = "HTTP/1.1"
    disable_nagle_algorithm = True

    def __init__(self, connection: socket.socket, endpoint: Endpoint) -> None:
        self._endpoint: Endpoint = endpoint
        super().__init__(connection, ("127.0.0.1", 0), None)  # type: ignore[arg-type]

    def do_POST(self) -> None:
        length = self.headers.get("Content-Length", "")
        if not length.isdecimal():
            return self._refuse(HTTPStatus.LENGTH_REQUIRED, "length required")
        if int(length) > REQUEST_BYTES_MAX:
            return self._refuse(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, "content length too large")
        body = self.rfile.read(int(length))
        status = self._endpoint.http_status
        if status is not None:
            return self._refuse(status, "this endpoint is failing on purpose")
        if self.headers.get_content_type() not in CONTENT_TYPES:
            message = "invalid content type, only application/json is supported"
            return self._refuse(HTTPStatus.UNSUPPORTED_MEDIA_TYPE, message)
        self._send(HTTPStatus.OK, "application/json", self._endpoint.reply_to(body))

    def log_message(self, format: str, *arguments: object) -> None:
        """A line for each request would drown a test's own output."""

    def _refuse(self, status: int, message: str) -> None:
        self.close_connection = True
        self._send(status, "text/plain; charset=utf-8", f"{message}\n".encode())

    def _send(self, status: int, content_type: str, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        if self.close_connection:
            self.send_header("Connection", "close")
        if self._endpoint.is_chunked:
            self.send_header("Transfer-Encoding", "chunked")
            chunks = [body[start : start + CHUNK_BYTES] for start in range(0, len(body), CHUNK_BYTES)]
            body = b"".join(b"%x\r\n%b\r\n" % (len(chunk), chunk) for chunk in [*chunks, b""])
        else:
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def _bound(port: int) -> socket.socket:
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(("127.0.0.1", port))
    return listener


def _encoded(reply: Document) -> bytes:
    return json.dumps(reply, separators=(",", ":")).encode()
