"""VAULT-12: decides whether something that the vault has accepted is forged, by the ledger of the operator's node.

A valid signature proves little, because an outgoing committee may have kept its shares. So nothing that a proof says is
believed. The ledger is read linearizably after the *claim*, a request or a group key, was seen, and must therefore have
any true one.

A linearizable read needs a quorum, and forgers who still have seats can withhold it. A claim that the node's last
state does not confirm during such a halt therefore counts as forged too, before its dispute period is over.
"""

import time
from collections.abc import Callable, Sequence
from typing import Generic, Protocol, TypeVar

from .._errors import ReadError
from ._contract import Contract
from ._ethereum import Block
from ._health import Health
from ._ledger import Ledger, ledger_of
from ._standstill import Standstill


class Claim(Protocol):
    @property
    def name(self) -> str: ...

    @property
    def ready_at(self) -> int:
        """When a freeze comes too late. The vault accepted the claim at least one dispute period earlier."""


C = TypeVar("C", bound=Claim)


class Disputes(Generic[C]):
    """Judges one kind of claim, and raises the alert of `subject` if one stays unjudged for half its dispute period.

    `compare` gives what is wrong with each claim that the ledger does not confirm, and the ledger's time. Its last
    argument says whether to read the node's last state, which needs no quorum.
    """

    def __init__(
        self,
        contract: Contract,
        node: str,
        health: Health,
        subject: str,
        compare: Callable[[Ledger, Sequence[C], bool], tuple[dict[C, str], int]],
    ) -> None:
        self._contract: Contract = contract
        self._node: str = node
        self._health: Health = health
        self._subject: str = subject
        self._compare: Callable[[Ledger, Sequence[C], bool], tuple[dict[C, str], int]] = compare
        self._standstill: Standstill = Standstill()
        # The oldest claim that has been seen and not judged.
        self._unjudged: C | None = None
        self._latest_time: int = 0
        self.period: int = 0

    def latest_block(self) -> Block:
        """Begins a pass."""
        self._contract.check()
        self.period = self.period or self._contract.dispute_period()
        block = self._contract.ethereum.block()
        self._latest_time = block.time
        return block

    def judge(self, chain_id: str, claims: Sequence[C], convict: Callable[[dict[C, str], int], None]) -> None:
        """Calls `convict` if some of the claims, oldest first, are forged: with a reason each, and the ledger's time.

        Raises `ReadError` unless the ledger has given a verdict on all.
        """
        self._unjudged = claims[0]
        try:
            with ledger_of(self._node, chain_id) as ledger:
                faults, ledger_time = self._compare(ledger, claims, False)
        except ReadError:
            # A node that is down, or on another chain, fails the local read too.
            if not self._judge_without_quorum(chain_id, claims, convict):
                raise
            return
        if faults:
            convict({claim: f"is forged: {fault}" for claim, fault in faults.items()}, ledger_time)

    def note_all_judged(self) -> None:
        self._unjudged = None

    def note_deadline(self) -> None:
        """Ends a pass, also one that has failed."""
        problem = None
        if (claim := self._unjudged) and self._is_overdue(claim):
            left = max(0, self._seconds_left(claim))
            problem = f"{claim.name} could not be checked, and its dispute period ends in {left} s"
        self._health.note(self._subject, "deadline", problem)

    def _judge_without_quorum(
        self, chain_id: str, claims: Sequence[C], convict: Callable[[dict[C, str], int], None]
    ) -> bool:
        """Returns whether all are sound. An old state can confirm a claim, because what it has is final."""
        with ledger_of(self._node, chain_id) as ledger:
            stood_for = self._standstill.seconds(ledger.position(), time.monotonic())
            faults, ledger_time = self._compare(ledger, claims, True)
        if not faults:
            return True
        self._unjudged = next(iter(faults))

        def is_forged(claim: C) -> bool:
            """The node may only be behind, unless its state is later than the claim or the network has halted."""
            patience = self.period / 4
            is_later = ledger_time >= claim.ready_at - self.period + patience
            return is_later or (stood_for >= patience and self._is_overdue(claim))

        if forged := list(filter(is_forged, faults)):
            convict(dict.fromkeys(forged, "is unknown to the ledger, and the network has no quorum"), ledger_time)
        return False

    def _is_overdue(self, claim: C) -> bool:
        """Whether half of its dispute period is gone."""
        return 2 * self._seconds_left(claim) <= self.period

    def _seconds_left(self, claim: C) -> int:
        # The clock goes on when the Ethereum node does not.
        return claim.ready_at - max(self._latest_time, int(time.time()))
