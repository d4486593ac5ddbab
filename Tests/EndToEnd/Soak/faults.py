"""The faults of a soak: which validator gets which, and the runbooks of docs/recovery.md that bring it back."""

import enum
import random
import shutil
import signal
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

from cluster import Cluster, Validator
from network import require, wait


class Kind(enum.Enum):
    KILL = "killed"
    PAUSE = "paused"
    # The node replays the blocks since the backup, and the others repair its share of the group key.
    NEW_BACKUP = "wiped, restored from a new backup"
    # The peers have usually pruned the blocks that follow it.
    OLD_BACKUP = "lost its ledger, restored from its last backup"
    STATE_SYNC = "wiped, started empty"


class Fault(NamedTuple):
    kind: Kind
    victim: Validator
    # Seconds.
    outage: float


def schedule(cluster: Cluster, generator: random.Random, interval: float) -> Iterator[Fault]:
    """Every kind once in each round of five. The survivor gets every other pause, and nothing else."""
    others = [validator for validator in cluster.validators if validator is not cluster.survivor]
    # Longer than the limit on certificate pauses, so the others must go on without the victim.
    longest_outage = min(20, interval / 3)
    pauses_survivor = True
    while True:
        for kind in generator.sample(list(Kind), len(Kind)):
            victim = generator.choice(others)
            if kind is Kind.PAUSE:
                victim = cluster.survivor if pauses_survivor else victim
                pauses_survivor = not pauses_survivor
            # The survivor's pauses are alike, because its tables keep the capacity that the longest one needed.
            share = 1 if victim is cluster.survivor else generator.uniform(0.3, 1)
            yield Fault(kind, victim, share * longest_outage)


class Injector:
    """Carries out one fault at a time. `check` raises if the soak has failed meanwhile."""

    PATIENCE = 180

    def __init__(self, cluster: Cluster, backups: Path, check: Callable[[], None]) -> None:
        self._cluster, self._backups, self._check = cluster, backups, check

    def back_up(self, validator: Validator) -> None:
        folder = self._backups / validator.name
        validator.program.run("backup", "--config", validator.config, "--into", folder, "--keep", 2)

    def wait_until_safe(self, validator: Validator) -> None:
        done = validator.program.attempt("validator", "safe-to-stop", "--wait", 90, "--socket", validator.socket)
        self._check()
        require(done.returncode == 0, f"{validator.name} was not safe to stop for 90 s: {done.stdout}{done.stderr}")

    def wait_until_recovered(self, validator: Validator, height: int) -> None:
        def has_recovered() -> bool:
            self._check()
            return validator.has_stored(height) and validator.is_ready()

        wait(f"{validator.name} to be ready beyond block {height}", has_recovered, self.PATIENCE, 0.2)
        validator.healthy_since = time.monotonic()

    def inject(self, fault: Fault) -> float:
        """Returns the seconds from the end of the outage until another validator may be stopped."""
        victim = fault.victim
        witness = next(validator for validator in self._cluster.validators if validator is not victim)
        # From before the backup, during which the ledger's file may grow: that file is about to be wiped.
        victim.healthy_since = float("inf")
        if fault.kind is Kind.NEW_BACKUP:
            self.back_up(victim)
        self.wait_until_safe(victim)
        began = time.monotonic()
        self._take_down(fault)
        time.sleep(max(0, began + fault.outage - time.monotonic()))
        height, resumed = witness.height(), time.monotonic()
        if fault.kind is Kind.PAUSE:
            victim.send(signal.SIGCONT)
        else:
            victim.start()
        self.wait_until_recovered(victim, height)
        self.wait_until_safe(witness)
        return time.monotonic() - resumed

    def _take_down(self, fault: Fault) -> None:
        victim = fault.victim
        match fault.kind:
            case Kind.PAUSE:
                victim.send(signal.SIGSTOP)
            case Kind.KILL:
                victim.kill()
            case Kind.NEW_BACKUP:
                victim.terminate()
                wipe(victim)
                self._restore(victim)
            case Kind.OLD_BACKUP:
                victim.terminate()
                shutil.rmtree(victim.home / "ledger")
                self._restore(victim)
            case Kind.STATE_SYNC:
                victim.kill()
                wipe(victim)

    def _restore(self, validator: Validator) -> None:
        newest = max((self._backups / validator.name).glob("novation-*"))
        validator.program.run("restore", "--config", validator.config, "--from", newest)


def wipe(validator: Validator) -> None:
    """Removes the ledger, the journal and the share of the group key. Anything else stays, so that litter shows."""
    shutil.rmtree(validator.home / "ledger")
    (validator.home / "shares").unlink()
