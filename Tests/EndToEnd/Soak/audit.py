"""Checks every acknowledged receipt on every validator, before retention prunes it."""

import functools
import json
import time
from collections import deque

from background import Background
from clients import Acknowledgement
from cluster import Validator
from network import Receipt, say


class Audit:
    # Seconds before a receipt is checked, so that the last ones before a fault are checked after it.
    DELAY = 5.0

    def __init__(self, validators: list[Validator]) -> None:
        self._queues: dict[Validator, deque[Acknowledgement]] = {validator: deque() for validator in validators}
        self.confirmed = dict.fromkeys(validators, 0)
        # A validator that resumes from a state never has the blocks before it.
        self.skipped = dict.fromkeys(validators, 0)
        self.lost: list[str] = []
        self.threads = Background()
        for validator in validators:
            self.threads.repeat(functools.partial(self._check_due, validator))

    def add(self, acknowledgement: Acknowledgement) -> None:
        for queue in self._queues.values():
            queue.append(acknowledgement)

    @property
    def pending(self) -> int:
        return sum(map(len, self._queues.values()))

    def _check_due(self, validator: Validator) -> float:
        queue = self._queues[validator]
        healthy_since = validator.healthy_since
        stored = validator.status().get("storedHeight", 0) if validator.is_healthy else 0
        due = time.monotonic() - self.DELAY
        while queue and queue[0].heard <= due and queue[0].receipt.height <= stored:
            if not self._check(validator, queue[0], healthy_since):
                break
            queue.popleft()
        return 0.5

    def _check(self, validator: Validator, acknowledged: Acknowledgement, healthy_since: float) -> bool:
        """False if the validator gave no answer that counts, because a fault came in between."""
        promised = acknowledged.receipt
        status, body = validator.request(f"/v1/transactions/{promised.transaction}?consistency=local", seconds=5)
        found = Receipt.of(json.loads(body)) if status == 200 else None
        if found == promised:
            self.confirmed[validator] += 1
            return True
        # The first block of a synced ledger has no transactions, so the one before tells whether a receipt is due.
        before, _ = validator.request(f"/v1/blocks/{promised.height - 1}?consistency=local", seconds=5)
        if {status, before} & {0, 429, 503} or validator.healthy_since != healthy_since:
            return False
        if found is None and before != 200 and acknowledged.sent < healthy_since:
            self.skipped[validator] += 1
            return True
        self.lost.append(f"{validator.name} answers {found or status} for {promised}")
        if len(self.lost) <= 5:
            say(f"LOST: {self.lost[-1]}")
        return True
