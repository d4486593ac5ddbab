"""Saturates an etcd cluster with writes through gRPC, the interface that etcd's own clients use.

A gRPC call is an HTTP/2 request, so one h2load for each member can post a prepared `PutRequest` again and again. Each
member's clients therefore overwrite a single key. A gRPC error has HTTP status 200 too, which h2load takes for a
success. So writes are counted by etcd's revision, which each of them raises by one.
"""

import contextlib
import http.client
import json
import random
import re
import subprocess
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import systems
from systems import BenchError

# Each has one write in flight. These two are the same as for the single orders of `novation bench`.
CLIENTS: int = 128
WARM_UP_SECONDS: float = 1
# The load goes on for so long after the measured time, so that the last reading finds it still running.
OVERRUN_SECONDS: float = 1
VALUE_BYTES: int = 128


@dataclass(frozen=True)
class Form:
    """How the clients reach the members."""

    figure: str
    title: str
    shares_connections: bool

    def options(self, clients: int) -> list[str]:
        """Those of the h2load that stands for so many clients of one member."""
        connections, streams = (1, clients) if self.shares_connections else (clients, 1)
        return [f"--clients={connections}", f"--max-concurrent-streams={streams}"]


FORMS: tuple[Form, ...] = (
    Form("separatePuts", "a connection for each client", shares_connections=False),
    Form("sharedPuts", "one connection for each member", shares_connections=True),
)


def clients_of_members(members: int) -> list[int]:
    return [len(range(member, CLIENTS, members)) for member in range(members)]


def varint(number: int) -> bytes:
    """Protobuf's integer: seven bits in a byte, the lowest first. The eighth bit says that more follow."""
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def put_request(key: bytes, value: bytes) -> bytes:
    """The body of a call: a zero for "not compressed", the message's length, and its fields 1 and 2."""
    message = b"\x0a" + varint(len(key)) + key + b"\x12" + varint(len(value)) + value
    return b"\x00" + len(message).to_bytes(4, "big") + message


def replies(output: str) -> int:
    """How many calls an h2load got an answer to. Raises BenchError unless it had some, and no failure."""
    found = re.search(r"(?m)^requests: .* (\d+) succeeded, (\d+) failed, (\d+) errored, (\d+) timeout", output)
    if found is None:
        raise BenchError("\n".join(["h2load printed no result", *output.splitlines()[-3:]]))
    succeeded, *failures = map(int, found.groups())
    if succeeded == 0 or any(failures):
        raise BenchError(f"etcd did not answer every write: {found[0]}")
    return succeeded


def revision(port: int) -> int:
    """The header of any read has it. Only this read goes through the JSON gateway."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=10)) as connection:
        try:
            connection.request("POST", "/v3/kv/range", json.dumps({"key": "AA=="}))
            return int(json.load(connection.getresponse())["header"]["revision"])
        except (http.client.HTTPException, KeyError, ValueError) as error:
            raise BenchError(f"etcd did not tell its revision: {error!r}") from error


class PutLoad:
    """One run against the members that listen on these loopback ports. Nobody else may write to them."""

    def __init__(self, h2load: Path, ports: Sequence[int], form: Form, seconds: float) -> None:
        self._h2load: Path = h2load
        self._ports: Sequence[int] = ports
        self._form: Form = form
        self._seconds: float = seconds

    def measure(self, parent: Path) -> dict[str, float]:
        """The rate is that of the measured time. The two counts are those of the whole run."""
        first = revision(self._ports[0])
        with systems.scratch(parent) as directory, self._generators(directory) as generators:
            time.sleep(WARM_UP_SECONDS)
            rate = self._writes_per_second()
            if any(generator.poll() is not None for generator in generators.values()):
                outputs = (line for log in generators for line in log.read_text().splitlines()[-1:])
                raise BenchError("\n".join(["h2load ended before the measurement did", *outputs]))
            answered = sum(self._replies(generator, log) for log, generator in generators.items())
        # Writes that were in flight at the end have no reply, so there may be more writes than replies.
        written = revision(self._ports[0]) - first
        if written < answered:
            raise BenchError(f"etcd answered {answered:,} writes, but made only {written:,}")
        return {"writesPerSecond": rate, "writes": written, "replies": answered}

    @contextlib.contextmanager
    def _generators(self, directory: Path) -> Iterator[dict[Path, subprocess.Popen[bytes]]]:
        """An h2load for each member, by the file that takes its output."""
        with contextlib.ExitStack() as running:
            generators = {}
            for port, clients in zip(self._ports, clients_of_members(len(self._ports)), strict=True):
                request, log = directory / f"{port}.request", directory / f"{port}.log"
                request.write_bytes(put_request(f"novation-bench/{port}".encode(), random.randbytes(VALUE_BYTES)))
                generators[log] = running.enter_context(systems.process(self._command(port, clients, request), log))
            yield generators

    def _command(self, port: int, clients: int, request: Path) -> list[str | Path]:
        milliseconds = round(1000 * (WARM_UP_SECONDS + self._seconds + OVERRUN_SECONDS))
        return [
            self._h2load,
            *self._form.options(clients),
            f"--duration={milliseconds}ms",
            f"--data={request}",
            "--header=content-type: application/grpc",
            "--header=te: trailers",
            f"http://127.0.0.1:{port}/etcdserverpb.KV/Put",
        ]

    def _writes_per_second(self) -> float:
        before, began = revision(self._ports[0]), time.monotonic()
        time.sleep(self._seconds)
        after, ended = revision(self._ports[0]), time.monotonic()
        return (after - before) / (ended - began)

    @staticmethod
    def _replies(generator: subprocess.Popen[bytes], log: Path) -> int:
        try:
            generator.wait(timeout=30)
        except subprocess.TimeoutExpired as error:
            raise BenchError("h2load did not end") from error
        return replies(log.read_text())
