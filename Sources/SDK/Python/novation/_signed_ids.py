"""The client IDs of the transactions that a client has signed, for as long as the network executes each only once."""

import math
import time

_SPAN_SECONDS: int = 180
# There are two generations. When the newer one is full, the older one is forgotten.
_GENERATION_MAX: int = 50_000


class SignedClientIDs:
    """Threads share it without a lock. A lost entry only means that a repetition is checked like a new order."""

    def __init__(self) -> None:
        self._newer: dict[tuple[str, int], float] = {}
        self._older: dict[tuple[str, int], float] = {}

    def has(self, account: str, client_id: int | None) -> bool:
        if not isinstance(client_id, int):
            return False
        key = (account, client_id)
        return time.monotonic() < self._newer.get(key, self._older.get(key, -math.inf))

    def add(self, account: str, client_id: int | None) -> None:
        """A repetition does not prolong the span."""
        if not isinstance(client_id, int) or self.has(account, client_id):
            return
        if len(self._newer) >= _GENERATION_MAX:
            self._older, self._newer = self._newer, {}
        self._newer[account, client_id] = time.monotonic() + _SPAN_SECONDS
