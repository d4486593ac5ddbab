"""Which client IDs belong to orders whose outcome this program has not learnt."""

import math
import time
from collections.abc import Iterator
from contextlib import contextmanager

from .._errors import NovationError
from .._outcomes import Unknown

# A transaction's lifetime, and some more for a clock that is ahead of the network's.
LIFETIME_SECONDS: int = 30
_CLOCK_ERROR_SECONDS: int = 5


class UnsettledOrders:
    """While an earlier attempt can still arrive, neither a refusal nor "not found" is the truth about its client ID."""

    def __init__(self) -> None:
        # For each client ID, the monotonic time until which each of its attempts can execute.
        self._attempts: dict[int, dict[object, float]] = {}

    def may_have_executed(self, client_id: int) -> bool:
        return client_id in self._attempts

    def may_still_execute(self, client_id: int | None) -> bool:
        ends = [] if client_id is None else list(self._attempts.get(client_id, {}).values())
        return any(time.monotonic() < end for end in ends)

    @contextmanager
    def attempt(self, client_id: int) -> Iterator[None]:
        """Surrounds a submission. A cancelled task or a ^C leaves it as open as `Unknown` does."""
        attempts, token = self._attempts.setdefault(client_id, {}), object()
        attempts[token] = math.inf
        is_open = False
        try:
            yield
        except BaseException as error:
            is_open = isinstance(error, Unknown) or not isinstance(error, NovationError)
            raise
        finally:
            if is_open:
                attempts[token] = time.monotonic() + LIFETIME_SECONDS + _CLOCK_ERROR_SECONDS
                # Another thread may have found the entry empty, and removed it.
                self._attempts.setdefault(client_id, attempts)[token] = attempts[token]
            else:
                del attempts[token]
                if not attempts:
                    self._attempts.pop(client_id, None)
