"""The pure parts of the soak with replacements: its timetable, and the judges of what nodes say about a receipt."""

import enum
import json
from collections import Counter
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from judges import Verdict

# What a receipt promises, in the order of `network.Receipt`.
PROMISED_FIELDS = ("transaction", "status", "height", "stateRoot")


class Event(enum.Enum):
    REPLACE_RUNNING = "a running validator is replaced"
    REPLACE_DEAD = "a dead validator is replaced"
    PAUSE_TWO = "two validators are paused"
    KILL_TWO = "two validators are killed"


class Planned(NamedTuple):
    seconds: float
    event: Event


def timetable(seconds: float, interval: float) -> list[Planned]:
    """A replacement in the middle of each interval, and a loss of quorum at the end of every other one.

    Each has two kinds, which take turns.
    """
    plan = []
    for number in range(int(seconds // interval)):
        plan.append(Planned((number + 0.5) * interval, Event.REPLACE_DEAD if number % 2 else Event.REPLACE_RUNNING))
        if number % 2 == 0:
            plan.append(Planned((number + 1) * interval, Event.KILL_TWO if number % 4 else Event.PAUSE_TWO))
    return plan


class Occasion(enum.Enum):
    """When a node is asked for a receipt, and which node."""

    AT_ONCE = "found at once, where they were acknowledged"
    IN_HALT = "found without a quorum, where they were acknowledged"
    EVERYWHERE = "found on every validator"
    LATER = "found again later, also on new validators"
    PROVEN_IN_HALT = "proven without a quorum, if certified before"
    PROVEN = "proven at the end"


def lookup_fault(promised: Sequence[object], status: int, body: bytes) -> str | None:
    """Why an answer does not keep the promise of a receipt. None if it does."""
    if status != 200:
        return f"status {status}"
    document = json.loads(body)
    found = tuple(document.get(name) for name in PROMISED_FIELDS)
    return None if found == tuple(promised) else f"another receipt, {found}"


def proof_fault(promised: Sequence[object], status: int, body: bytes, verify: Callable[[Any], object]) -> str | None:
    """The same for an answer that must carry a proof. `verify` ends the program if it refuses a document."""
    if fault := lookup_fault(promised, status, body):
        return fault
    document = json.loads(body)
    if not document.get("proof"):
        return "no proof"
    try:
        verify(document)
    except SystemExit as refusal:
        return f"a false proof ({refusal})"
    return None


class Tally:
    """Counts the promises that were kept and broken on each occasion. Not safe for several threads."""

    def __init__(self) -> None:
        self._kept: Counter[Occasion] = Counter()
        self._broken: Counter[Occasion] = Counter()
        self._repeated = 0

    def note(self, occasion: Occasion, is_kept: bool) -> int:
        """Returns how often this has now happened on such an occasion."""
        counts = self._kept if is_kept else self._broken
        counts[occasion] += 1
        return counts[occasion]

    def note_repetition(self) -> None:
        """A running validator was too busy for a lookup, and answered a later try."""
        self._repeated += 1

    def verdicts(self, acknowledged: int) -> list[Verdict]:
        """A check that never ran fails, and so does an acknowledged transaction that was not proven."""
        rows = [Verdict("receipts acknowledged", acknowledged, None)]
        for occasion in Occasion:
            kept, broken = self._kept[occasion], self._broken[occasion]
            if occasion is Occasion.PROVEN:
                broken = max(broken, acknowledged - kept)
            rows.append(Verdict(occasion.value, kept, None))
            rows.append(Verdict("  failures", broken if kept or broken else None, 0))
        lookups = self._kept.total() + self._broken.total()
        rows.append(Verdict("lookups that a busy validator put off", self._repeated, lookups // 10_000))
        return rows
