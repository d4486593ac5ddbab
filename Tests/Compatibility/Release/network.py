"""What the recorder and the upgrade test share: executables, node APIs, keys and waiting."""

import hashlib
import http.client
import json
import os
import re
import secrets
import socket
import struct
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

from nacl.signing import SigningKey

Value = TypeVar("Value")
STARTED = time.monotonic()


class Failure(Exception):
    """A step did not do what it had to; the text says which and why."""


def say(text: str) -> None:
    print(f"[{time.monotonic() - STARTED:6.1f} s] {text}", flush=True)


def require(holds: object, otherwise: str) -> None:
    if not holds:
        raise Failure(otherwise)


def wait(what: str, probe: Callable[[], Value | None], seconds: float = 60, pause: float = 0.05) -> Value:
    """The first true value of `probe`."""
    deadline = time.monotonic() + seconds
    while True:
        value = probe()
        if value:
            return value
        require(time.monotonic() < deadline, f"waited {seconds:g} s in vain for {what}")
        time.sleep(pause)


def digest(*parts: bytes) -> bytes:
    return hashlib.blake2b(b"".join(parts), digest_size=32).digest()


def sized(part: bytes) -> bytes:
    return struct.pack("<I", len(part)) + part


def tagged(domain: bytes, part: bytes) -> bytes:
    return digest(bytes([len(domain)]), domain, sized(part))


class Key:
    """An unencrypted key file of a test network."""

    def __init__(self, path: Path) -> None:
        found = re.search(r"^secret = ([0-9a-f]{64})$", path.read_text(), re.MULTILINE)
        if found is None:
            raise Failure(f"{path} is not an unencrypted key file")
        self.path = path
        self.secret = SigningKey(bytes.fromhex(found[1]))
        self.public = bytes(self.secret.verify_key)

    def sign(self, message: bytes) -> bytes:
        return self.secret.sign(message).signature

    def transaction(self, chain: bytes, *actions: bytes) -> bytes:
        """A signed transaction that is valid for two minutes."""
        now = time.time_ns()
        nonce = now // 10**6 << 20 | secrets.randbits(20)
        terms = struct.pack("<Qq?BI", nonce, now + 120 * 10**9, False, 0, len(actions))
        body = b"\x01" + chain + self.public + self.public + terms + b"".join(actions)
        return body + self.sign(b"novation/transaction/v1" + body)

    def transfer(self, chain: bytes, to: "Key") -> bytes:
        """A signed transfer of one cent."""
        return self.transaction(chain, b"\x06" + to.public + struct.pack("<q", 10_000))

    def batch(self, lane_chain: bytes, lane: int, sequence: int, previous: bytes, transaction: bytes) -> bytes:
        """A signed lane batch of one transaction."""
        link = struct.pack("<HQ", lane, sequence) + previous
        body = link + struct.pack("<I", 1) + sized(transaction)
        return body + self.sign(batch_hash(lane_chain, body + bytes(64)))


def batch_hash(lane_chain: bytes, batch: bytes) -> bytes:
    """The hash of an encoded batch: link (42 bytes), count (4), transactions, signature (64)."""
    domain = b"novation/lane-batch/v1"
    return digest(bytes([len(domain)]), domain, lane_chain, batch[:42], digest(batch[46:-64]))


class Program:
    """One novation executable."""

    def __init__(self, path: Path, home: Path) -> None:
        self.path = path.resolve()
        self.environment = {"HOME": str(home), "XDG_DATA_HOME": str(home), "PATH": "/usr/bin:/bin", "NO_COLOR": "1"}
        # So that one host can test either layout of a node's threads.
        if processors := os.environ.get("NOVATION_PROCESSORS"):
            self.environment["NOVATION_PROCESSORS"] = processors

    @property
    def lab(self) -> "Program":
        """The novation-lab beside it."""
        return Program(self.path.with_name("novation-lab"), Path(self.environment["HOME"]))

    def attempt(self, *arguments: object, text: str = "", seconds: float = 120) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [str(self.path), *map(str, arguments)],
            input=text,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=seconds,
            check=False,
        )

    def run(self, *arguments: object, text: str = "") -> str:
        """Standard output of a command that has to succeed."""
        done = self.attempt(*arguments, text=text)
        command = " ".join([str(self.path), *map(str, arguments)])
        require(done.returncode == 0, f"{command} ended with {done.returncode}:\n{done.stdout[-1500:]}{done.stderr}")
        return done.stdout

    def ask(self, *arguments: object, text: str = "") -> Any:
        return json.loads(self.run(*arguments, "--json", text=text))

    def start(self, home: Path) -> subprocess.Popen[bytes]:
        """Runs the node of a home directory, which receives its log."""
        return self.spawn(home / "log", "start", "--config", home / "novation.toml")

    def spawn(self, log: Path, *arguments: object) -> subprocess.Popen[bytes]:
        with log.open("ab") as output:
            command = [str(self.path), *map(str, arguments)]
            return subprocess.Popen(
                command, env=self.environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output
            )


class Receipt(NamedTuple):
    """What an acknowledgement promises."""

    transaction: str
    status: str
    height: int
    state_root: str

    @classmethod
    def of(cls, document: Any) -> "Receipt":
        return cls(*(document.get(name) for name in ("transaction", "status", "height", "stateRoot")))


class Node:
    """The API of the node in a home directory."""

    # Whether requests offer to keep their connection, as a client library's do. Only those take a node's direct path.
    keeps_alive = False

    def __init__(self, home: Path) -> None:
        self.home = home
        self.name = home.name
        self.socket = home / "novation.sock"
        self.config = home / "novation.toml"

    def open(self, path: str, body: bytes | None, kind: str, seconds: float) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection("node")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(seconds)
        connection.sock.connect(str(self.socket))
        headers = {"Content-Type": kind, "Connection": "keep-alive" if self.keeps_alive else "close"}
        connection.request("GET" if body is None else "POST", path, body, headers)
        # The response keeps the socket open for as long as it needs it.
        with connection.sock:
            return connection.getresponse()

    def request(
        self, path: str, body: bytes | None = None, kind: str = "application/json", seconds: float = 30
    ) -> tuple[int, bytes]:
        """Status and body; status 0 where the node does not answer."""
        try:
            with self.open(path, body, kind, seconds) as response:
                return response.status, response.read()
        except (OSError, http.client.HTTPException):
            return 0, b""

    def get(self, path: str) -> Any:
        """The document, or an empty one where there is none."""
        status, body = self.request(path)
        return json.loads(body) if status == 200 else {}

    def submit(self, transaction: bytes) -> tuple[int, Any]:
        status, body = self.request("/v1/transactions?wait=final", transaction, "application/octet-stream")
        return status, json.loads(body) if status else {}

    def events(self, query: str, seconds: float) -> Iterator[tuple[str, Any]]:
        """Subscribes at once, and yields names and data until the stream ends or is silent for so long."""
        response = self.open(f"/v1/stream?{query}", None, "text/plain", seconds)
        require(response.status == 200, f"{self.name} answers {response.status} to the stream {query}")
        return read_events(response)

    def status(self) -> Any:
        return self.get("/v1/status")

    def height(self) -> int:
        return int(self.status().get("height", 0))

    def height_above(self, height: int) -> int:
        wait(f"{self.name} to get beyond block {height}", lambda: self.height() > height, 120)
        return self.height()

    def receipt(self, transaction: str) -> Receipt:
        return Receipt.of(self.get(f"/v1/transactions/{transaction}?consistency=local"))

    def root(self, height: int) -> str:
        """The state root after a block, once the node has stored it."""
        wait(f"{self.name} to store block {height}", lambda: self.status().get("storedHeight", 0) >= height, 300)
        return str(self.get(f"/v1/blocks/{height}?consistency=local")["stateRoot"])

    def configure(self, **settings: object) -> None:
        """Replaces the first line of each key in the configuration file, which may be commented out."""
        text = self.config.read_text()
        for name, value in settings.items():
            prefix = "" if f"\n{name} = " in text else "# "
            text, count = re.subn(rf"(?m)^{prefix}{name} = .*$", f"{name} = {json.dumps(value)}", text, count=1)
            require(count == 1, f"{self.config} has no key {name}")
        self.config.write_text(text)


def read_events(response: http.client.HTTPResponse) -> Iterator[tuple[str, Any]]:
    name = ""
    with response:
        try:
            while line := response.readline().decode():
                if line.startswith("event:"):
                    name = line[6:].strip()
                elif line.startswith("data:"):
                    yield name, json.loads(line[5:])
        except (OSError, http.client.HTTPException):
            return


def free_port() -> int:
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return int(listener.getsockname()[1])
