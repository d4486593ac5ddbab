"""Starts and stops the systems under test: devnets of either executable, and an etcd cluster."""

import argparse
import contextlib
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

STOP_SIGNALS: tuple[signal.Signals, ...] = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
HOUSE_ACCOUNTS: int = 100_000
# With more, the maker's quotes would exceed the largest order (rule 31).
HOUSE_ACCOUNTS_MAX: int = 1_000_000
# How the name of the thread that runs a node's replica begins. The node creates that event loop first.
LOOP_THREAD: str = "NIO-ELT-1-"


class BenchError(Exception):
    """The comparison cannot give a figure that can be trusted."""


def first_cause(error: BaseException) -> str:
    return first_cause(error.exceptions[0]) if isinstance(error, BaseExceptionGroup) else str(error) or repr(error)


def say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def run_lab(executable: Path, arguments: Sequence[str], seconds: float) -> str:
    """The output of the novation-lab that lies beside an executable, and starts its nodes and services from it."""
    return run([executable.with_name("novation-lab"), *arguments], seconds, {"NOVATION_EXECUTABLE": str(executable)})


def run(command: Sequence[str | Path], seconds: float, variables: Mapping[str, str] | None = None) -> str:
    """The output of a command that has to succeed in time. Shows a sign of life every ten seconds."""
    name = " ".join(map(str, command))
    began = time.monotonic()
    environment = {**os.environ, **(variables or {})}
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdout=pipe, stderr=pipe, text=True, env=environment) as process:
        try:
            while True:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    output, errors = process.communicate(timeout=10)
                    break
                elapsed = time.monotonic() - began
                if elapsed > seconds:
                    raise BenchError(f"no result after {elapsed:.0f} s from: {name}")
                say(f"    still running after {elapsed:.0f} s")
        finally:
            process.kill()
    if process.returncode != 0:
        raise BenchError(f"exit code {process.returncode} from: {name}\n" + "\n".join(errors.splitlines()[-3:]))
    return output


def add_accounts_option(parser: argparse.ArgumentParser) -> None:
    def accounts(text: str) -> int:
        if not 1000 <= int(text) <= HOUSE_ACCOUNTS_MAX:
            raise argparse.ArgumentTypeError("must be from 1000 to 1000000")
        return int(text)

    meaning = "accounts of the large house, 1000 to 1000000 (default: %(default)s)"
    parser.add_argument("--accounts", type=accounts, default=HOUSE_ACCOUNTS, metavar="N", help=meaning)


def add_houses_option(parser: argparse.ArgumentParser) -> None:
    meaning = "keep the opened houses in this directory, and use those that are there (default: keep none)"
    parser.add_argument("--houses", type=Path, metavar="DIR", help=meaning)


def script_figures(script: str, executable: Path, parent: Path, *options: str) -> dict[str, Any]:
    """The figures of a script, which has its own deadlines and progress. It is not killed, as it stops its devnet."""
    command = [str(Path(__file__).with_name(script)), str(executable), f"--dir={parent}", *options]
    with subprocess.Popen(command, stdout=subprocess.PIPE, start_new_session=True) as process:
        try:
            output = process.communicate()[0]
        finally:
            process.terminate()
    if process.returncode != 0:
        raise BenchError(f"exit code {process.returncode} from: {' '.join(command)}")
    return dict(json.loads(output))


def exit_on_stop_signals() -> None:
    """An exit unwinds the stack, and so stops the networks that were started."""
    for number in STOP_SIGNALS:
        signal.signal(number, lambda received, _: sys.exit(128 + received))


@contextlib.contextmanager
def uninterrupted() -> Iterator[None]:
    """Keeps a second ^C from cutting the clean-up short. Child processes inherit the mask."""
    previous = signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, previous)


def require_disk(directory: Path) -> None:
    if not directory.is_dir() or not os.access(directory, os.W_OK):
        raise BenchError(f"{directory} is not a writable directory; choose one with --dir")
    kind = run(["stat", "--file-system", "--format=%T", directory], 10).strip()
    if kind in ("tmpfs", "ramfs"):
        raise BenchError(f"{directory} is on {kind}, where a sync costs nothing; choose a disk with --dir")


@contextlib.contextmanager
def scratch(parent: Path) -> Iterator[Path]:
    directory = Path(tempfile.mkdtemp(prefix="novation-bench.", dir=parent))
    try:
        yield directory
    finally:
        with uninterrupted():
            shutil.rmtree(directory)
        # The next system must not wait for this one's writes.
        os.sync()


@contextlib.contextmanager
def house_directory(kept: Path | None, parent: Path) -> Iterator[Path]:
    """Where opened houses are stored: in `kept`, or else in a directory that is deleted afterwards."""
    if kept:
        kept.mkdir(parents=True, exist_ok=True)
        yield kept.resolve()
    else:
        with scratch(parent) as directory:
            yield directory


@contextlib.contextmanager
def devnet_directory(executable: Path, parent: Path) -> Iterator[Path]:
    """An empty directory. Afterwards a devnet in it is stopped, and it is deleted."""
    with scratch(parent) as directory:
        try:
            yield directory
        finally:
            if (directory / "devnet.json").exists():
                with uninterrupted():
                    run([executable, "devnet", "down", "--dir", directory], 60)


@contextlib.contextmanager
def devnet(executable: Path, parent: Path, *options: str, variables: Mapping[str, str] | None = None) -> Iterator[Path]:
    """A new, running devnet, whose nodes have these further environment variables. Gives its directory."""
    with devnet_directory(executable, parent) as directory:
        run([executable, "devnet", "up", "--dir", directory, "--detach", *options], 600, variables)
        yield directory


def devnet_key(directory: Path, name: str) -> dict[str, str]:
    keys: list[dict[str, str]] = json.loads((directory / "devnet.json").read_text())["keys"]
    return next(key for key in keys if key["name"] == name)


@contextlib.contextmanager
def process(command: Sequence[str | Path], log: Path) -> Iterator[subprocess.Popen[bytes]]:
    """A program that runs until the end of the block."""
    with log.open("wb") as file, subprocess.Popen(command, stdout=file, stderr=file) as running:
        try:
            yield running
        finally:
            running.kill()


def ledger_bytes(executable: Path, directory: Path) -> int:
    """The live pages of a devnet's first ledger."""
    status = run([executable, "status", "--json", "--socket", directory / "node0/novation.sock"], 30)
    return int(json.loads(status)["ledger"]["liveBytes"])


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def is_healthy(port: int) -> bool:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=2)) as connection:
        try:
            connection.request("GET", "/health")
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False


@contextlib.contextmanager
def etcd(executable: Path, parent: Path) -> Iterator[list[int]]:
    """A new cluster of three members with etcd's default settings. Gives their client ports."""
    ports = free_ports(6)
    clients, peers = ([f"http://127.0.0.1:{port}" for port in half] for half in (ports[:3], ports[3:]))
    cluster = ",".join(f"m{member}={peer}" for member, peer in enumerate(peers))
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ETCD_")}
    # The members talk HTTP to each other, which must not go through a proxy.
    environment |= {"NO_PROXY": "*", "no_proxy": "*"}
    members: list[subprocess.Popen[bytes]] = []
    with scratch(parent) as directory, (directory / "log").open("wb") as log:
        try:
            for member, (client, peer) in enumerate(zip(clients, peers, strict=True)):
                command = [
                    str(executable),
                    f"--name=m{member}",
                    f"--data-dir={directory}/m{member}",
                    f"--listen-client-urls={client}",
                    f"--advertise-client-urls={client}",
                    f"--listen-peer-urls={peer}",
                    f"--initial-advertise-peer-urls={peer}",
                    f"--initial-cluster={cluster}",
                ]
                members.append(subprocess.Popen(command, stdout=log, stderr=log, env=environment))
            deadline = time.monotonic() + 30
            while not all(map(is_healthy, ports[:3])):
                if time.monotonic() > deadline or any(process.poll() is not None for process in members):
                    last = (directory / "log").read_text(errors="replace").splitlines()[-3:]
                    raise BenchError("\n".join(["etcd did not start", *last]))
                time.sleep(0.1)
            yield ports[:3]
        finally:
            with uninterrupted():
                for process in members:
                    process.kill()
                    process.wait()
