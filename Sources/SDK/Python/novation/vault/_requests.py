"""VAULT-12: compares the vault's waiting requests with the ledger of the operator's own node.

A waiting request is compared again in every pass. Stolen attestation keys could otherwise book it as paid, credit the
surplus that this leaves to a thief, and still have it paid later.
"""

from collections.abc import Callable, Sequence
from functools import partial

from ._contract import Contract, Request
from ._disputes import Disputes
from ._ethereum import Block
from ._health import Health
from ._ledger import Ledger, Withdrawal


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


def compare(ledger: Ledger, requests: Sequence[Request], is_local: bool) -> tuple[dict[Request, str], int]:
    """The `compare` of `Disputes`."""
    withdrawals, ledger_time = ledger.withdrawals(list({one.number for one in requests}), is_local=is_local)
    return {one: fault for one in requests if (fault := mismatch(one, withdrawals.get(one.number)))}, ledger_time


def payable(requests: list[Request], block: Block) -> list[Request]:
    """Those that a block after this one could still pay."""
    return [request for request in requests if block.time < request.payable_until]


class RequestCheck:
    """A flood of sound requests cannot starve it. A pass ends with the requests of one block, the oldest come first
    because they can be paid first, and a page of 256 takes one read of the ledger.
    """

    def __init__(self, contract: Contract, node: str, health: Health, freeze: Callable[[str], None]) -> None:
        self._contract: Contract = contract
        self._freeze: Callable[[str], None] = freeze
        # No request up to this number needs another look, whatever is reorganised.
        self._cursor: int = 0
        self._disputes: Disputes[Request] = Disputes(contract, node, health, "dispute period", compare)

    def make_pass(self) -> None:
        try:
            block = self._disputes.latest_block()
            chain_id = self._contract.network(block).chain_id
            after, count = self._cursor, self._contract.request_count(block)
            while after < count:
                page, end = self._contract.unpaid_requests(after, block)
                if requests := payable(page, block):
                    self._disputes.judge(chain_id, requests, partial(self._freeze_if_still_waiting, after))
                after = end
            self._disputes.note_all_judged()
        finally:
            self._disputes.note_deadline()
        self._advance_cursor()

    def _freeze_if_still_waiting(self, after: int, faults: dict[Request, str], ledger_time: int) -> None:
        """A real withdrawal leaves the ledger only after it was paid or has expired, which a newer block then shows."""
        block = self._contract.ethereum.block()
        self._contract.ethereum.require_recent(block, ledger_time)
        if self._contract.request_count(block) <= after:
            return
        for request in payable(self._contract.unpaid_requests(after, block)[0], block):
            if fault := faults.get(request):
                self._freeze(f"{request.name} {fault}")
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
