"""Records when threshold certificates arrive, and what each validator takes of memory, descriptors and disk."""

import contextlib
import functools
import http.client
import json
import os
import re
import threading
import time
from pathlib import Path

from background import Background
from cluster import Validator
from flatness import MIB, Usage
from judges import Point, longest_gap
from network import Failure


class CertificateWatch:
    """Follows the certificate streams of all validators, so that a fault of one is not mistaken for a pause."""

    def __init__(self, validators: list[Validator]) -> None:
        # Monotonic time and height of each certificate above all earlier ones.
        self.arrivals: list[Point] = []
        self.height = 0
        self._lock = threading.Lock()
        self.threads = Background()
        for validator in validators:
            self.threads.repeat(functools.partial(self._follow, validator))

    def longest_pause(self, since: float) -> float:
        now = time.monotonic()
        return longest_gap([arrival.seconds for arrival in self.arrivals], since, now).length

    def _follow(self, validator: Validator) -> float:
        # A fault may refuse the stream, or cut it in the middle of a line.
        with contextlib.suppress(OSError, http.client.HTTPException, Failure, json.JSONDecodeError):
            for name, certificate in validator.events("topics=certificates", seconds=10):
                with self._lock:
                    if name == "certificate" and certificate["height"] > self.height:
                        self.height = certificate["height"]
                        self.arrivals.append(Point(time.monotonic(), self.height))
        return 0.2


class UsageSampler:
    """Samples the healthy validators every two seconds, and also writes the samples to a CSV file."""

    def __init__(self, validators: list[Validator], began: float, path: Path) -> None:
        self._validators, self._began, self._path = validators, began, path
        self.usage = {validator.name: Usage() for validator in validators}
        path.write_text("seconds,node,memory_mib,descriptors,disk_mib,journal_mib\n")
        self.threads = Background()
        self.threads.repeat(self._sample_all)

    def _sample_all(self) -> float:
        for validator in self._validators:
            if (process := validator.process) is not None and validator.is_healthy:
                # A fault may end the process, or the node may delete a file, at any moment.
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    self._sample(validator, process.pid)
        return 2

    def _sample(self, validator: Validator, pid: int) -> None:
        seconds, used = time.monotonic() - self._began, self.usage[validator.name]
        journals = (validator.home / "ledger").glob("journal*")
        journal = sum(allocated_bytes(path) for path in journals if path.suffix in ("", ".spare"))
        home = sum(map(allocated_bytes, validator.home.rglob("*")))
        values = [anonymous_bytes(pid) / MIB, open_descriptors(pid), (home - journal) / MIB, journal / MIB]
        used.memory.add(pid, Point(seconds, values[0]))
        for series, value in zip([used.descriptors, used.disk, used.journal], values[1:], strict=True):
            series.append(Point(seconds, value))
        with self._path.open("a") as file:
            print(f"{seconds:.0f}", validator.name, *(f"{value:.6g}" for value in values), sep=",", file=file)


def allocated_bytes(path: Path) -> int:
    return path.lstat().st_blocks * 512


def anonymous_bytes(pid: int) -> int:
    """Resident memory without the mapped ledger, plus what was swapped out."""
    sizes = re.findall(r"^(?:RssAnon|VmSwap):\s+(\d+) kB", Path(f"/proc/{pid}/status").read_text(), re.MULTILINE)
    if not sizes:
        raise ProcessLookupError(pid)
    return sum(map(int, sizes)) * 1024


def open_descriptors(pid: int) -> int:
    """A node is not dumpable, so only root may list them. Linux 6.2 and later give their number as the size."""
    folder = f"/proc/{pid}/fd"
    try:
        return os.stat(folder).st_size or len(os.listdir(folder))
    except PermissionError:
        raise Failure("counting a node's descriptors needs root, or Linux 6.2 or later") from None
