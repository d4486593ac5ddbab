"""Replaces one of four validators under load, with the commands of docs/validator-changes.md."""

import asyncio
import json
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import loads
import systems
from devnet_node import DevnetNode
from systems import BenchError

ORDERS_PER_SECOND: int = 500
LOAD_SECONDS: int = 8
# From the start of `novation bench` until the last approval. The load's warm-up is over by then.
LEAD_SECONDS: float = 2.5


@dataclass(frozen=True)
class Case:
    """`name` says how the old validator is."""

    name: str
    is_dead: bool

    @property
    def figures(self) -> tuple[str, ...]:
        return f"replaced.{self.name}Seconds", f"replaced.{self.name}Wait"


CASES: tuple[Case, ...] = (Case("alive", is_dead=False), Case("dead", is_dead=True))


def measure(executable: Path, directory: Path, case: Case) -> dict[str, float]:
    """The seconds from the last approval until the newcomer votes, and the milliseconds of the orders' p99.9."""

    def vote(node: int, *words: str) -> None:
        own = [f"--key={directory}/node{node}/identity.key", f"--socket={directory}/node{node}/novation.sock"]
        systems.run([executable, "validator", *words, *own], 120)

    home, listen = directory / "node4", f"--listen=127.0.0.1:{systems.free_ports(1)[0]}"
    init = [str(executable), "init", f"--home={home}", f"--genesis={directory}/genesis.json", listen, "--unencrypted"]
    line = systems.run(init, 60).strip()
    start = [str(executable), "start", f"--config={home}/novation.toml", "--synthetic-seed=1"]
    with systems.process(start, home / "log"), ThreadPoolExecutor(1) as thread:
        vote(0, "propose", "replace", "node3", line)
        vote(1, "approve", "1")
        if case.is_dead:
            os.kill(DevnetNode(directory / "node3").pid, signal.SIGKILL)
        orders = thread.submit(hold_rate, executable, directory)
        time.sleep(LEAD_SECONDS)
        began = time.monotonic()
        vote(2, "approve", "1")
        asyncio.run(wait_for_vote(DevnetNode(directory / "node0"), "node4"))
        seconds = time.monotonic() - began
        report = orders.result()

    (load,) = report["loads"]
    if faults := loads.load_faults(load):
        raise BenchError("replacement: " + "; ".join(faults))
    if not load["startSeconds"] < LEAD_SECONDS < LEAD_SECONDS + seconds < load["startSeconds"] + load["seconds"]:
        raise BenchError(f"the replacement took {seconds:.1f} s, and the measured load did not cover it")
    return dict(zip(case.figures, (seconds, load["latency"]["p999Milliseconds"]), strict=True))


def hold_rate(executable: Path, directory: Path) -> loads.Report:
    """Through the three validators that stay."""
    sockets = [f"--socket={directory}/node{node}/novation.sock" for node in range(3)]
    custodian = f"--custodian={systems.devnet_key(directory, 'custodian')['path']}"
    load = ["--only=held", f"--rate={ORDERS_PER_SECOND}", f"--seconds={LOAD_SECONDS}"]
    return dict(json.loads(systems.run([executable, "bench", "--json", *sockets, custodian, *load], 120)))


async def wait_for_vote(witness: DevnetNode, name: str) -> None:
    async with asyncio.timeout(60):
        while True:
            validators = (await witness.read("/v1/validators"))["validators"]
            if any(entry["name"] == name and entry["votes"] + entry["proposed"] > 0 for entry in validators):
                return
            await asyncio.sleep(0.05)
