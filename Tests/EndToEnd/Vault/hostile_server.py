"""A server on loopback that answers every request with bytes of a test's choice, which need not be HTTP."""

import contextlib
import gzip
import itertools
import socketserver
import threading
import time
from collections.abc import Callable, Iterable, Iterator

Script = Callable[[], Iterable[bytes]]

_OK: bytes = b"HTTP/1.1 200 OK\r\n"


def dripping(start: bytes, drop: bytes) -> Script:
    """It never ends, and is never silent for long."""

    def parts() -> Iterator[bytes]:
        yield start
        while True:
            time.sleep(0.05)
            yield drop

    return parts


def whole(body: bytes, headers: bytes = b"") -> Script:
    return lambda: [_OK + headers + b"Content-Length: %d\r\n\r\n" % len(body) + body]


ENDLESS: dict[str, Script] = {
    "a body of spaces": dripping(_OK + b"Content-Length: 1000000\r\n\r\n", b" "),
    "100 Continue": dripping(b"", b"HTTP/1.1 100 Continue\r\n\r\n"),
    "a header": dripping(_OK + b"X-Slow: ", b"a"),
    "a chunk's extension": dripping(_OK + b"Transfer-Encoding: chunked\r\n\r\n1;", b"a"),
}
OVERSIZED: dict[str, Script] = {
    "brackets": whole(b"[" * 900_000),
    "matching brackets": whole(b'{"result":' + b"[" * 400_000 + b"]" * 400_000 + b"}"),
    "gzip": whole(gzip.compress(b" " * (30 << 20)), b"Content-Encoding: gzip\r\n"),
    "a flood": lambda: itertools.chain([_OK + b"\r\n"], itertools.repeat(b" " * 65_536)),
}


@contextlib.contextmanager
def hostile_server(script: Script) -> Iterator[str]:
    """Gives its URL."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(OSError):
                self.request.recv(65_536)
                for part in script():
                    self.request.sendall(part)
                # Closing with a request's body unread would reset the connection.
                while self.request.recv(65_536):
                    pass

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()
