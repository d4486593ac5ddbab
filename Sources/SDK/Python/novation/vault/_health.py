"""What is wrong with a service at this moment. Its log, metrics and readiness come from here (docs/services.md)."""

import re
import threading
from typing import Literal, get_args

from .._errors import NotSent, ReadError
from ._errors import EthereumError
from ._log import describe, log

Kind = Literal["node", "stale", "duty", "funds", "deadline", "external"]

_KINDS_THAT_STOP_WORK: tuple[Kind, ...] = ("node", "stale", "duty")
_FIGURE: re.Pattern[str] = re.compile(r"0x[0-9a-fA-F]+|\d+")


class Health:
    """Each subject has at most one problem. Threads can share it."""

    def __init__(self) -> None:
        self._problems: dict[str, tuple[Kind, str]] = {}
        self._lock: threading.Lock = threading.Lock()

    def note(self, subject: str, kind: Kind, problem: str | None) -> None:
        """None ends the subject's problem. A problem is logged again only if more than its figures has changed."""
        with self._lock:
            earlier = self._problems.pop(subject, None)
            if problem is not None:
                self._problems[subject] = kind, problem
        if problem is None:
            if earlier:
                log(f"resolved: {subject}")
        elif not earlier or earlier[0] != kind or _FIGURE.sub("", earlier[1]) != _FIGURE.sub("", problem):
            log(f"problem ({kind}): {subject}: {problem}")

    def clear(self, subject: str) -> None:
        self.note(subject, "duty", None)

    def note_failure(self, subject: str, error: Exception) -> None:
        self.note(subject, _kind_of(error), describe(error))

    def counts(self) -> dict[Kind, int]:
        with self._lock:
            kinds = [kind for kind, _ in self._problems.values()]
        return {kind: kinds.count(kind) for kind in get_args(Kind)}

    def obstacle(self) -> str | None:
        """The first problem that keeps the service from its work."""
        with self._lock:
            problems = sorted(self._problems.items())
        return next((f"{subject}: {text}" for subject, (kind, text) in problems if kind in _KINDS_THAT_STOP_WORK), None)


def _kind_of(error: Exception) -> Kind:
    if isinstance(error, NotSent) and error.code == "insufficientFunds":
        return "funds"
    if not isinstance(error, ReadError) or isinstance(error, EthereumError) or error.code == "badResponse":
        return "duty"
    # A Novation node that answers with an error lacks a quorum, is behind, or serves another chain.
    return "node" if error.code == "unreachable" else "stale"
