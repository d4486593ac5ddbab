"""The clients that make a busy network sign more blocks (TSS-13): a relayer, and a reader of proofs."""

import asyncio
import contextlib
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import systems
from devnet_node import DevnetNode
from pacing import paced
from systems import BenchError, devnet_key

PROOFS_PER_SECOND: int = 2


@contextlib.contextmanager
def linked(executable: Path, directory: Path, parent: Path, is_relayed: bool) -> Iterator[None]:
    """Links the devnet to a new one of one validator. If `is_relayed`, both clients run until the end."""
    with systems.devnet(executable, parent, "--validators=1") as peer, contextlib.ExitStack() as clients:
        # The benchmark of a link opens one, and leaves it open.
        words = ["bench", "link", f"--dir={directory}", f"--peer={peer}", "--rate=1", "--seconds=1"]
        systems.run_lab(executable, words, 120)
        if is_relayed:
            clients.enter_context(relayer(executable, directory, peer))
            clients.enter_context(proof_reader(directory))
        yield


@contextlib.contextmanager
def relayer(executable: Path, first: Path, second: Path) -> Iterator[None]:
    ends = [f"--from={first}/node0/novation.sock", f"--to={second}/node0/novation.sock"]
    keys = [f"--key={devnet_key(first, 'custodian')['path']}", f"--to-key={devnet_key(second, 'custodian')['path']}"]
    with systems.process([executable, "link", "relay", *ends, *keys], first / "relayer.log") as process:
        yield
        if process.poll() is not None:
            raise BenchError(f"the relayer has stopped: {(first / 'relayer.log').read_text()[-400:]}")


@contextlib.contextmanager
def proof_reader(directory: Path) -> Iterator[None]:
    """Asks another validator than the relayer's, and fails if a request does."""
    path = f"/v1/accounts/{devnet_key(directory, 'alice')['account']}?proof=true"
    is_over = threading.Event()

    async def read() -> None:
        node = DevnetNode(directory / "node1")
        await paced(PROOFS_PER_SECOND, lambda _: node.fetch(path), lambda _: not is_over.is_set())

    with ThreadPoolExecutor(1) as thread:
        reading = thread.submit(asyncio.run, read())
        try:
            yield
        finally:
            is_over.set()
    if error := reading.exception():
        raise BenchError(f"a request for a proof failed: {systems.first_cause(error)}")
