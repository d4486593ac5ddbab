"""How old a node's prices become during a phase."""

import math
from collections.abc import Mapping

# Rule 19: with an older price, only cancels are accepted.
FRESH_SECONDS: int = 3
SUFFIX: str = "PriceAge"


class PriceAge:
    """Follows repeated reads of the newest price's time.

    A price counts as in use until a reply shows a newer one. So a stall counts in full although nobody can read the
    age meanwhile, and the result is too high by at most the time between two reads.
    """

    def __init__(self) -> None:
        self._priced_at: float = math.inf
        self.oldest_seconds: float = 0

    def see(self, priced_at: float, now: float) -> None:
        self.oldest_seconds = max(self.oldest_seconds, now - min(self._priced_at, priced_at))
        self._priced_at = priced_at


def stale_phases(figures: Mapping[str, float]) -> list[str]:
    """One sentence for each phase in which a price went stale."""
    return [
        f"prices went stale in the phase {name.removesuffix(SUFFIX)}: one was {seconds:.1f} s old"
        for name, seconds in figures.items()
        if name.endswith(SUFFIX) and seconds > FRESH_SECONDS
    ]
