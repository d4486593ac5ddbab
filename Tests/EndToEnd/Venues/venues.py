#!/usr/bin/env python3
"""Local stand-ins for the public market data APIs of the feeder's venues. `mocks` has one file for each.

    venues.py --dir DIR [--certificate good|other-host|expired|other-ca|none]

Each venue listens on a free loopback port. Once all do, DIR/venues.json holds their URLs, the control URL and the
path of the CA's certificate. The program ends on SIGTERM or when its parent ends.

A POST to the control URL changes the market or a venue. Members that are left out keep their values:

    {"prices": {"BTC": 90000}, "market": {"volatility": 0.6}, "kraken": {"mode": "down"}, "coinbase": {"lie": 1.05}}

`Market` and `Venue` in mocks/world.py list the members. The reply, also to a GET, is the whole state with request
counts.
"""

import argparse
import json
import os
import socket
import ssl
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from mocks import APIS
from mocks.world import Reply, Venue, World, document


class Server(ThreadingHTTPServer):
    def __init__(self, name: str, world: World, tls: ssl.SSLContext | None) -> None:
        super().__init__(("127.0.0.1", 0), ControlHandler if name == "control" else VenueHandler)
        self.name = name
        self.world = world
        self.tls = tls
        self.url = f"https://localhost:{self.server_port}" if tls else f"http://127.0.0.1:{self.server_port}"

    def finish_request(self, request: Any, client_address: Any) -> None:
        """Shakes hands on the connection's own thread. A client that leaves or refuses the certificate is normal."""
        try:
            request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with self.tls.wrap_socket(request, server_side=True) if self.tls else request as connection:
                super().finish_request(connection, client_address)
        except OSError:
            pass


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Server

    def send(self, reply: Reply) -> None:
        self.send_response(reply.status)
        self.send_header("Content-Type", reply.content_type)
        self.send_header("Content-Length", str(len(reply.body)))
        if reply.retry_after:
            self.send_header("Retry-After", str(reply.retry_after))
        self.end_headers()
        self.wfile.write(reply.body)

    def log_message(self, format: str, *args: Any) -> None:
        pass


class VenueHandler(Handler):
    def setup(self) -> None:
        super().setup()
        with self.server.world.lock:
            self.server.world.venues[self.server.name].connections += 1

    def do_GET(self) -> None:
        world = self.server.world
        venue = world.venues[self.server.name]
        with world.lock:
            venue.requests += 1
        while venue.mode == "hang":
            time.sleep(0.1)
        if venue.mode == "slow":
            time.sleep(2)
        with world.lock:
            reply = None if venue.mode == "down" else self.reply(world, venue)
        if reply:
            self.send(reply)
        else:
            self.close_connection = True

    def reply(self, world: World, venue: Venue) -> Reply:
        name = self.server.name
        if name == "coinbase" and not self.headers["User-Agent"]:
            return document(400, {"message": "User-Agent header is required."})
        if venue.mode == "garbage":
            return Reply(502, b"<html>\x1b[31mBad gateway\nerror: forged line</html>", "text/html")
        if venue.mode == "huge":
            return Reply(200, b" " * (16 << 20))
        if venue.mode != "stale" or (name, self.path) not in world.last:
            url = urlsplit(self.path)
            world.last[name, self.path] = APIS[name](world.view(name), url.path, parse_qs(url.query))
        return world.last[name, self.path]


class ControlHandler(Handler):
    def do_GET(self) -> None:
        with self.server.world.lock:
            reply = document(200, self.server.world.state())
        self.send(reply)

    def do_POST(self) -> None:
        try:
            changes = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            with self.server.world.lock:
                self.server.world.update(changes)
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            self.send(document(400, {"error": repr(error)}))
        else:
            self.do_GET()


def make_tls(directory: Path, kind: str) -> ssl.SSLContext:
    """Writes ca.pem, and returns a context whose certificate is valid for localhost only if `kind` is "good"."""

    def openssl(command: str) -> None:
        subprocess.run(["openssl", *command.split()], cwd=directory, check=True, capture_output=True)

    new_key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    signer = "other-ca" if kind == "other-ca" else "ca"
    for authority in {"ca", signer}:
        openssl(f"req -x509 {new_key} -keyout {authority}.key -out {authority}.pem -subj /CN={authority} -days 30")
    host = "venue.invalid" if kind == "other-host" else "localhost"
    (directory / "server.ext").write_text(f"subjectAltName=DNS:{host}\n")
    openssl(f"req {new_key} -keyout server.key -out server.csr -subj /CN={host}")
    openssl(
        f"x509 -req -in server.csr -CA {signer}.pem -CAkey {signer}.key -set_serial 1 -extfile server.ext"
        f" -days {0 if kind == 'expired' else 30} -out server.pem"
    )
    if kind == "expired":
        # It is valid only for the second in which it was made.
        time.sleep(1.1)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(directory / "server.pem", directory / "server.key")
    return context


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--dir", type=Path, required=True)
    parser.add_argument("--certificate", choices=("good", "other-host", "expired", "other-ca", "none"), default="good")
    options = parser.parse_args()
    parent = os.getppid()
    directory: Path = options.dir.resolve()
    directory.mkdir(parents=True, exist_ok=True)
    tls = None if options.certificate == "none" else make_tls(directory, options.certificate)
    world = World(APIS)
    servers = [Server(name, world, tls) for name in APIS] + [Server("control", world, None)]
    for server in servers:
        threading.Thread(target=server.serve_forever, daemon=True).start()
    places = {server.name: server.url for server in servers} | {"ca": str(directory / "ca.pem") if tls else ""}
    (directory / "venues.tmp").write_text(json.dumps(places))
    (directory / "venues.tmp").rename(directory / "venues.json")
    while os.getppid() == parent:
        time.sleep(0.5)


if __name__ == "__main__":
    main()
