"""Serves a service's /metrics, /healthz and /readyz, as docs/services.md describes them."""

import socket
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer

from .._errors import NovationError
from ._health import Health
from ._log import without_url_paths


class MonitoringServer(ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True

    def __init__(self, address: tuple[str, int], name: str, health: Health, is_starting: Callable[[], bool]) -> None:
        self._name: str = name
        self._health: Health = health
        self._is_starting: Callable[[], bool] = is_starting
        self.address_family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
        try:
            super().__init__(address, _Handler)
        except OSError as error:
            raise NovationError(f"cannot listen on {address[0]} port {address[1]}: {error.strerror}") from None

    def answer(self, path: str) -> tuple[int, str]:
        obstacle = self._health.obstacle() or ("starting" if self._is_starting() else None)
        match path.partition("?")[0]:
            case "/healthz":
                return 200, "ok"
            case "/readyz":
                return (503, without_url_paths(obstacle)) if obstacle else (200, "ready")
            case "/metrics":
                return 200, self._metrics(is_ready=obstacle is None)
        return 404, "not found"

    def handle_error(self, request: object, client_address: object) -> None:
        """A client that hangs up is no problem of the service's."""

    def _metrics(self, *, is_ready: bool) -> str:
        problems = {f'{{kind="{kind}"}}': count for kind, count in self._health.counts().items()}
        gauges = (
            ("novation_service_info", "Always 1, by `service`.", {f'{{service="{self._name}"}}': 1}),
            ("novation_service_ready", "1 while /readyz answers 200.", {"": int(is_ready)}),
            ("novation_service_problems", "Present problems, by `kind`. The log names them.", problems),
        )
        lines = []
        for name, meaning, values in gauges:
            lines += [f"# HELP {name} {meaning}", f"# TYPE {name} gauge"]
            lines += [f"{name}{labels} {value}" for labels, value in values.items()]
        return "\n".join(lines)


class _Handler(BaseHTTPRequestHandler):
    server: MonitoringServer
    # In seconds. A silent client must not keep its thread.
    timeout = 5

    def do_GET(self) -> None:
        status, text = self.server.answer(self.path)
        body = f"{text}\n".encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *arguments: object) -> None:
        """Requests are not logged."""
