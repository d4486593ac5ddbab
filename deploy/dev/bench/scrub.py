"""Switches a devnet's scrub on or off, and proves from the metrics that it did as it was told."""

import asyncio
import contextlib
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from devnet_node import DevnetNode
from systems import BenchError, run, say


class Progress(NamedTuple):
    entries: float
    passes: float


def progress(home: Path) -> Progress:
    text = asyncio.run(DevnetNode(home).fetch("/metrics")).decode()
    counters = dict(re.findall(r"(?m)^novation_scrub_(\w+)_total (\S+)", text))
    return Progress(float(counters["entries"]), float(counters["passes"]))


def fault(before: Progress, after: Progress, is_on: bool) -> str | None:
    if not is_on:
        return "read although it was off" if after.entries else None
    if after.passes:
        return "finished its pass, and rested for part of the load"
    return None if after.entries > before.entries else "read nothing during the load"


@contextlib.contextmanager
def switched(executable: Path, directory: Path, is_on: bool) -> Iterator[None]:
    """Restarts the devnet, which begins a pass. On means the default setting."""
    homes = sorted(directory.glob("node*"))
    run([executable, "devnet", "down", "--dir", directory], 60)
    for file in (home / "novation.toml" for home in homes):
        text = re.sub(r"(?m)^scrub_percent = .*\n", "", file.read_text())
        file.write_text(text if is_on else text.replace("\n[ledger]\n", "\n[ledger]\nscrub_percent = 0\n"))
    run([executable, "devnet", "up", "--dir", directory, "--detach"], 600)
    os.sync()
    before = list(map(progress, homes))
    yield
    pairs = list(zip(before, map(progress, homes), strict=True))
    for home, (first, last) in zip(homes, pairs, strict=True):
        if found := fault(first, last, is_on):
            raise BenchError(f"the scrub of {home.name} {found}")
    if is_on:
        say(f"      each scrub read at least {min(last.entries - first.entries for first, last in pairs):,.0f} entries")
