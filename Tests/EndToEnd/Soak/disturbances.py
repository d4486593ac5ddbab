"""The faults of the services' soak, and how long the logs take to show each."""

import enum
import random
import re
import shutil
import signal
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

from child import Child
from cluster import Validator
from deployment import Deployment, Service
from faults import wipe
from network import require, wait

# RestartSec of the units.
RESTART_SECONDS = 2
# A problem that returns sooner counts as the same one, and is not logged again.
CALM_SECONDS = 5


class Kind(enum.Enum):
    KILL = "killed"
    PAUSE = "paused"
    # A validator from a new backup, and a service from the other archives.
    RESTORE = "wiped and restored"
    SKEW = "given a wrong clock"


class Disturbance(NamedTuple):
    kind: Kind
    victim: Child
    seconds: float
    skew: int


def is_survivor(child: Child) -> bool:
    """The first of each kind is only ever paused, so that a leak has the whole run to show."""
    return child.name.endswith("0")


def schedule(deployment: Deployment, generator: random.Random, interval: float) -> Iterator[Disturbance]:
    """Each round has every kind once for a validator and once for a service. Roles take turns."""
    counts = dict.fromkeys((child.name.rstrip("0123") for child in deployment.children), 0)
    plan = [(kind, is_node) for kind in Kind for is_node in (True, False)]
    while True:
        for kind, is_node in generator.sample(plan, len(plan)):
            candidates = [
                child
                for child in generator.sample(deployment.children, len(deployment.children))
                if isinstance(child, Validator) == is_node
                and (kind is Kind.PAUSE or not is_survivor(child))
                and (kind is not Kind.RESTORE or not isinstance(child, Service) or child.archive.exists())
            ]
            victim = min(candidates, key=lambda child: counts[child.name.rstrip("0123")])
            counts[victim.name.rstrip("0123")] += 1
            skew = generator.choice([-7, 7] if is_node else [-3600, -7, 7, 3600])
            yield Disturbance(kind, victim, min(20, max(12, interval / 3)), skew)


class ExpectedLine:
    """A line that a process must log from now on."""

    def __init__(self, child: Child, pattern: str) -> None:
        self.description = f"{child.name} to log /{pattern}/"
        self._log, self._pattern = child.log, re.compile(pattern.encode())
        self._offset, self._since = child.log.stat().st_size, time.monotonic()
        self.delay: float | None = None

    def has_appeared(self) -> bool:
        if self.delay is None and self._pattern.search(self._log.read_bytes(), self._offset):
            self.delay = time.monotonic() - self._since
        return self.delay is not None


class Disturber:
    """Carries out one fault at a time. `check` raises if the soak has failed meanwhile."""

    def __init__(self, deployment: Deployment, backups: Path, check: Callable[[], None]) -> None:
        self._deployment, self._backups, self._check = deployment, backups, check
        self.lines: list[ExpectedLine] = []

    def inject(self, fault: Disturbance) -> None:
        if isinstance(fault.victim, Validator):
            self._disturb_node(fault.victim, fault)
        elif isinstance(fault.victim, Service):
            self._disturb_service(fault.victim, fault)
        for line in self.lines:
            wait(line.description, line.has_appeared, 30)
        self._watch(CALM_SECONDS)

    def _watch(self, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            self._check()
            for line in self.lines:
                line.has_appeared()
            time.sleep(0.2)

    def _disturb_service(self, service: Service, fault: Disturbance) -> None:
        match fault.kind:
            case Kind.PAUSE:
                service.send(signal.SIGSTOP)
                self._watch(fault.seconds)
                self.lines.append(ExpectedLine(service, "warning .* was paused"))
                service.send(signal.SIGCONT)
            case Kind.KILL | Kind.RESTORE:
                self.lines.append(ExpectedLine(service, "info .* started"))
                service.kill()
                if fault.kind is Kind.RESTORE:
                    shutil.rmtree(service.archive)
                self._watch(RESTART_SECONDS)
                service.start()
            case Kind.SKEW:
                service.terminate()
                self.lines.append(ExpectedLine(service, "warning .* clock is .* the chain"))
                service.start(f"--clock-ahead={fault.skew}")
                self._watch(fault.seconds)
                service.terminate()
                service.start()

    def _disturb_node(self, node: Validator, fault: Disturbance) -> None:
        if node is not self._deployment.peer.first:
            done = node.program.attempt("validator", "safe-to-stop", "--wait", 90, "--socket", node.socket)
            require(done.returncode == 0, f"it was not safe to stop for 90 s: {done.stdout}{done.stderr}")
        backup = self._backups / f"{time.monotonic_ns()}"
        if fault.kind is Kind.RESTORE:
            node.program.run("backup", "--config", node.config, "--into", backup)
        if fault.kind is not Kind.SKEW:
            users = [service for service in self._deployment.services if node in service.nodes]
            self.lines += [ExpectedLine(service, "(warning|error) .*(no answer|view is stale)") for service in users]
        match fault.kind:
            case Kind.PAUSE:
                node.send(signal.SIGSTOP)
            case Kind.KILL:
                node.kill()
            case Kind.RESTORE:
                node.terminate()
                wipe(node)
                node.program.run("restore", "--config", node.config, "--from", max(backup.glob("novation-*")))
                shutil.rmtree(backup)
            case Kind.SKEW:
                node.terminate()
                node.start(f"--clock-ahead={fault.skew}")
        self._watch(fault.seconds)
        if fault.kind is Kind.PAUSE:
            node.send(signal.SIGCONT)
        else:
            node.terminate()
            node.start()
        wait(f"{node.name} to be ready", node.is_ready, 180, 0.5)
