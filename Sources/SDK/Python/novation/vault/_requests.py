"""VAULT-12: compares the vault's waiting requests with the ledger of the operator's own node.

A valid signature proves little, because a past committee may have kept its shares. So nothing that a proof claims is
believed. The ledger is read linearizably after the request was seen, and must therefore have any real withdrawal.

A waiting request is compared again in every pass. Stolen attestation keys could otherwise book it as paid, credit the
surplus that this leaves to a thief, and still have it paid later.

A linearizable read needs a quorum, and forgers who still have seats can withhold it. A request that the node's last
state does not confirm during such a halt therefore freezes the vault too, before it can be paid.
"""

import time
from collections.abc import Callable

from .._errors import ReadError
from ._contract import Contract, Request
from ._ethereum import Block
from ._health import Health
from ._ledger import Withdrawal, ledger_of
from ._standstill import Standstill


def mismatch(request: Request, withdrawal: Withdrawal | None) -> str | None:
    """Why the ledger's open withdrawal with the request's number does not justify it. None if it does."""
    if withdrawal is None:
        return "the ledger has no such open withdrawal"
    if withdrawal.id != request.id:
        return "the ledger's withdrawal has other terms"
    if not withdrawal.is_authorised:
        return "the ledger has not authorised it"
    if withdrawal.payable_until != request.payable_until:
        return "the ledger gives it another payment period"
    return None


def payable(requests: list[Request], block: Block) -> list[Request]:
    """Those that a block after this one could still pay."""
    return [request for request in requests if block.time < request.payable_until]


class RequestCheck:
    """A flood of sound requests cannot starve it. A pass ends with the requests of one block, the oldest come first
    because they can be paid first, and a page of 256 takes one read of the ledger.
    """

    def __init__(self, contract: Contract, node: str, health: Health, freeze: Callable[[str], None]) -> None:
        self._contract: Contract = contract
        self._node: str = node
        self._health: Health = health
        self._freeze: Callable[[str], None] = freeze
        # No request up to this number needs another look, whatever is reorganised.
        self._cursor: int = 0
        self._standstill: Standstill = Standstill()
        # The oldest request that has been seen and not judged.
        self._unjudged: Request | None = None
        self._dispute_period: int = 0
        self._latest_time: int = 0

    def make_pass(self) -> None:
        try:
            self._contract.check()
            self._dispute_period = self._dispute_period or self._contract.dispute_period()
            block = self._contract.ethereum.block()
            self._latest_time = block.time
            chain_id = self._contract.network(block).chain_id
            after, count = self._cursor, self._contract.request_count(block)
            while after < count:
                after = self._judge_page(chain_id, after, block)
            self._unjudged = None
        finally:
            self._note_deadline()
        self._advance_cursor()

    def _judge_page(self, chain_id: str, after: int, block: Block) -> int:
        """Returns the `after` of the next page."""
        page, end = self._contract.unpaid_requests(after, block)
        requests = payable(page, block)
        if not requests:
            return end
        self._unjudged = requests[0]
        try:
            faults, ledger_time = self._compare(chain_id, requests, is_local=False)
        except ReadError:
            # A node that is down, or on another chain, fails the local read too.
            if not self._judge_without_quorum(chain_id, requests, after):
                raise
            return end
        if faults:
            self._freeze_if_still_waiting({key: f"is forged: {why}" for key, why in faults.items()}, after, ledger_time)
        return end

    def _compare(self, chain_id: str, requests: list[Request], *, is_local: bool) -> tuple[dict[Request, str], int]:
        """Returns what is wrong with each request that the ledger does not confirm, and the ledger's time."""
        with ledger_of(self._node, chain_id) as ledger:
            withdrawals, ledger_time = ledger.withdrawals(list({one.number for one in requests}), is_local=is_local)
        faults = {one: fault for one in requests if (fault := mismatch(one, withdrawals.get(one.number)))}
        return faults, ledger_time

    def _judge_without_quorum(self, chain_id: str, requests: list[Request], after: int) -> bool:
        """Returns whether all are sound. An old state can confirm a request, because an authorisation is final."""
        with ledger_of(self._node, chain_id) as ledger:
            stood_for = self._standstill.seconds(ledger.position(), time.monotonic())
        faults, ledger_time = self._compare(chain_id, requests, is_local=True)
        if not faults:
            return True
        self._unjudged = next(iter(faults))

        def is_forged(request: Request) -> bool:
            """The node may only be behind, unless its state is later than the request or the network has halted."""
            patience = self._dispute_period / 4
            is_later = ledger_time >= request.ready_at - self._dispute_period + patience
            return is_later or (stood_for >= patience and self._is_overdue(request))

        if forged := list(filter(is_forged, faults)):
            reason = "is unknown to the ledger, and the network has no quorum"
            self._freeze_if_still_waiting(dict.fromkeys(forged, reason), after, ledger_time)
        return False

    def _freeze_if_still_waiting(self, faults: dict[Request, str], after: int, ledger_time: int) -> None:
        """A real withdrawal leaves the ledger only after it was paid or has expired, which a newer block then shows."""
        block = self._contract.ethereum.block()
        self._contract.ethereum.require_recent(block, ledger_time)
        if self._contract.request_count(block) <= after:
            return
        for request in payable(self._contract.unpaid_requests(after, block)[0], block):
            if fault := faults.get(request):
                self._freeze(f"the request for withdrawal {request.number} {fault}")
                return

    def _advance_cursor(self) -> None:
        """This reads the finalized block. The latest one hides requests whose freeze or payment may yet be undone."""
        final = self._contract.ethereum.finalized()
        if final is None:
            return
        count = self._contract.request_count(final)
        while self._cursor < count:
            page, end = self._contract.unpaid_requests(self._cursor, final)
            if payable(page, final):
                break
            self._cursor = end

    def _note_deadline(self) -> None:
        problem = None
        if (request := self._unjudged) and self._is_overdue(request):
            left = max(0, self._seconds_left(request))
            problem = f"withdrawal {request.number} could not be checked, and can be paid in {left} s"
        self._health.note("dispute period", "deadline", problem)

    def _is_overdue(self, request: Request) -> bool:
        """Whether half of its dispute period is gone."""
        return 2 * self._seconds_left(request) <= self._dispute_period

    def _seconds_left(self, request: Request) -> int:
        # The clock goes on when the Ethereum node does not.
        return request.ready_at - max(self._latest_time, int(time.time()))
