"""Asks the validators for every acknowledged receipt while the soak runs, and for its proof at the end."""

import functools
import random
import runpy
import threading
import time
from collections import deque
from pathlib import Path
from typing import Any

from background import Background
from cluster import Validator
from network import Receipt, require, say
from promises import Occasion, Tally, lookup_fault, proof_fault

# The manual's verifier, which shares no code with the node.
VERIFIER = Path(__file__).resolve().parents[3] / "docs/examples/verify.py"


class ManualVerifier:
    """Verifies receipts as the manual's example does, and keeps the newest key that a proof has led to."""

    def __init__(self, chain: bytes, group_key: str) -> None:
        self._example = runpy.run_path(str(VERIFIER))
        self._chain = chain
        self.key = bytes.fromhex(group_key)

    def __call__(self, document: Any) -> None:
        successions = document["proof"].get("successions", [])
        self.key = self._example["newest"](self.key, successions, self._chain)
        self._example["receipt"](document, chain=self._chain, key=self.key)


class Duties:
    """What one validator has to find."""

    def __init__(self) -> None:
        # Acknowledged by this validator, and not yet looked up there.
        self.own: deque[Receipt] = deque()
        # Acknowledged by any validator. These are due once this one has stored their block.
        self.all: deque[Receipt] = deque()
        # The last ones that it acknowledged, which a loss of quorum puts most at risk.
        self.latest: deque[Receipt] = deque(maxlen=50)


class Lookups:
    """A validator is excused only while the soak itself has it down, and is asked when it is back."""

    # Seconds for which a running validator may be too busy to answer.
    PATIENCE = 15
    # Broken promises that are printed for each occasion.
    SHOWN = 5

    def __init__(self, chain: bytes, group_key: str, generator: random.Random) -> None:
        self._verify = ManualVerifier(chain, group_key)
        self._generator = generator
        self._duties: dict[Validator, Duties] = {}
        self._lock = threading.Lock()
        self.acknowledged: list[Receipt] = []
        self.tally = Tally()
        self.threads = Background()

    def watch(self, validator: Validator) -> None:
        duties = Duties()
        with self._lock:
            self._duties[validator] = duties
        self.threads.repeat(functools.partial(self._find_own, validator, duties))
        self.threads.repeat(functools.partial(self._find_stored, validator, duties))

    def forget(self, validator: Validator) -> None:
        with self._lock:
            del self._duties[validator]

    def add(self, receipt: Receipt, validator: Validator) -> None:
        with self._lock:
            self.acknowledged.append(receipt)
            for duties in self._duties.values():
                duties.all.append(receipt)
            # The answer may be the last that a replaced validator gave.
            if own := self._duties.get(validator):
                own.own.append(receipt)
                own.latest.append(receipt)

    @property
    def pending(self) -> int:
        with self._lock:
            return sum(len(duties.own) + len(duties.all) for duties in self._duties.values())

    def check_during_halt(self, survivor: Validator) -> None:
        """It finds what it acknowledged last, and proves the newest transaction that has a certificate."""
        certified = survivor.status().get("certifiedHeight")
        require(certified, f"{survivor.name} reports no certified height")
        with self._lock:
            latest = list(self._duties[survivor].latest)
            newest = next((receipt for receipt in reversed(self.acknowledged) if receipt.height <= certified), None)
        for receipt in latest:
            self._ask(survivor, receipt, Occasion.IN_HALT)
        if newest is not None:
            self._ask(survivor, newest, Occasion.PROVEN_IN_HALT)

    def prove_all(self, validators: list[Validator]) -> None:
        """The validators take turns. After four replacements, none of them saw the first transactions happen."""
        said = time.monotonic()
        for number, receipt in enumerate(self.acknowledged):
            self._ask(validators[number % len(validators)], receipt, Occasion.PROVEN)
            if time.monotonic() - said > 10:
                said = time.monotonic()
                say(f"asked for {number + 1:,} of {len(self.acknowledged):,} proofs")

    def _find_own(self, validator: Validator, duties: Duties) -> float:
        while duties.own and self._ask(validator, duties.own[0], Occasion.AT_ONCE):
            duties.own.popleft()
        return 0.02 if validator.is_healthy else 1

    def _find_stored(self, validator: Validator, duties: Duties) -> float:
        stored = validator.status().get("storedHeight", 0) if validator.is_healthy else 0
        while duties.all and duties.all[0].height <= stored:
            if not self._ask(validator, duties.all[0], Occasion.EVERYWHERE):
                break
            duties.all.popleft()
        for receipt in self._generator.sample(self.acknowledged, min(5, len(self.acknowledged))):
            if receipt.height <= stored:
                self._ask(validator, receipt, Occasion.LATER)
        return 1

    def _ask(self, validator: Validator, receipt: Receipt, occasion: Occasion) -> bool:
        """Notes the answer. False if there is none that counts, because the validator is down."""
        wants_proof = occasion in (Occasion.PROVEN, Occasion.PROVEN_IN_HALT)
        path = f"/v1/transactions/{receipt.transaction}?consistency=local" + "&proof=true" * wants_proof
        answer = self._request(validator, path)
        if answer is None:
            return False
        fault = proof_fault(receipt, *answer, self._verify) if wants_proof else lookup_fault(receipt, *answer)
        with self._lock:
            count = self.tally.note(occasion, is_kept=fault is None)
        if fault is not None and count <= self.SHOWN:
            say(f"NOT {occasion.value}: {validator.name} answers with {fault} for {receipt}")
        return True

    def _request(self, validator: Validator, path: str) -> tuple[int, bytes] | None:
        healthy_since, deadline = validator.healthy_since, time.monotonic() + self.PATIENCE
        is_repeated = False
        while validator.is_healthy:
            status, body = validator.request(path, seconds=self.PATIENCE)
            if validator.healthy_since != healthy_since:
                break
            if status not in (0, 429, 503):
                if is_repeated:
                    with self._lock:
                        self.tally.note_repetition()
                return status, body
            is_repeated = True
            require(time.monotonic() < deadline, f"{validator.name} still answers {path} with {status}: {body!r}")
            time.sleep(0.1)
        return None
