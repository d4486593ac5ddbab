"""How long each duty's present pass has run. A service that still answers /healthz may have a duty that hangs."""

import threading

from ._health import Health

# A pass normally takes under a second, and each of its requests has a deadline of seconds.
OVERDUE_SECONDS: float = 60
# With the unit's WatchdogSec of a minute, the restart comes within half of the usual dispute period.
STUCK_SECONDS: float = 180


class Passes:
    """Threads can share it. Times are those of the monotonic clock."""

    def __init__(self, health: Health) -> None:
        self._health: Health = health
        # For each duty that has begun a pass, when it began the present one. None between two passes.
        self._began_at: dict[str, float | None] = {}
        self._lock: threading.Lock = threading.Lock()

    def begin(self, duty: str, now: float) -> None:
        with self._lock:
            self._began_at[duty] = now

    def end(self, duty: str) -> None:
        with self._lock:
            self._began_at[duty] = None

    def review(self, now: float) -> bool:
        """Makes each overdue pass a problem. Returns whether one is stuck, so that the process should be replaced."""
        with self._lock:
            ages = {duty: 0 if began_at is None else now - began_at for duty, began_at in self._began_at.items()}
        for duty, age in ages.items():
            problem = f"it has not ended for {age:.0f} s" if age >= OVERDUE_SECONDS else None
            self._health.note(f"the pass over {duty}", "duty", problem)
        return any(age >= STUCK_SECONDS for age in ages.values())
