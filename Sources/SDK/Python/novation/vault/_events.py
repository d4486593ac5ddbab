"""Reads the vault's events, which are the only full record of a payment once the network has closed its withdrawal."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from .._destinations import checksummed
from .._documents import Document
from .._errors import ReadError
from ._contract import PAID, Contract
from ._errors import EthereumError
from ._ethereum import Block, data
from ._library import decode, keccak
from ._log import log

_DEPOSITED: bytes = keccak(b"Deposited(uint256,bytes32,address,uint256)")
_REQUESTED: bytes = keccak(b"Requested(bytes32,uint64,bytes32,address,uint256,uint256)")
_PAID: bytes = keccak(b"Paid(bytes32,uint64,address,uint256)")
_BLOCKS_PER_READ: int = 10_000
_REQUESTS_PER_NOTICE: int = 1_000
# The codes with which a node refuses a search.
_REFUSALS: tuple[str, ...] = ("rpcError", "tooLong", "http400", "http413")


@dataclass(frozen=True)
class Payout:
    number: int
    account: str
    # In millionths of a dollar.
    amount: int
    payee: str


class MissingHistory(EthereumError):
    """The vault has paid a withdrawal that was asked for, but the node no longer has its events."""


def deposit_number(contract: Contract, receipt: Document) -> int:
    """From the receipt of a deposit."""
    topics = [entry["topics"] for entry in receipt["logs"] if data(entry["address"]) == data(contract.address)]
    (number,) = (int.from_bytes(data(words[1])) for words in topics if data(words[0]) == _DEPOSITED)
    return number


def payouts(contract: Contract, at: Block, is_wanted: Callable[[int], bool]) -> Iterator[Payout]:
    """The payments of the wanted withdrawal numbers up to a block, from the latest request back to the earliest.

    The search ends when the payments add up to the vault's own total, so it needs no first block. A node that prunes
    runs out of events before that. The vault's state then shows whether any older request is wanted and was paid. If
    one was, this raises `MissingHistory` rather than give a short list.
    """
    missing = contract.paid_total(at)
    # The amounts and payees of the payments whose request, which names the account, is further back.
    payments: dict[bytes, tuple[int, str]] = {}
    found: set[bytes] = set()
    events = _events_backwards(contract, at.number)
    while missing or payments:
        if (event := next(events, None)) is None:
            _require_none_lost(contract, at, is_wanted, found)
            return
        (kind, withdrawal_id, number, party), first_word = event
        if kind == _PAID:
            payments[withdrawal_id] = first_word, checksummed("0x" + party[-20:].hex())
            missing -= first_word
        elif withdrawal_id in payments:
            found.add(withdrawal_id)
            payout = Payout(int.from_bytes(number), party.hex(), *payments.pop(withdrawal_id))
            if is_wanted(payout.number):
                yield payout


def _require_none_lost(contract: Contract, at: Block, is_wanted: Callable[[int], bool], found: set[bytes]) -> None:
    """`found` has the IDs of the payments whose events the node has given."""
    advice = "ask a node that has not pruned that part of the history"
    if not contract.release().shows_past_requests:
        raise EthereumError(
            f"the events of {contract.ethereum.name} do not add up to what was paid: {advice}", "pruned"
        )
    for index in range(contract.request_count(at), 0, -1):
        if index % _REQUESTS_PER_NOTICE == 0:
            log(f"the node lacks old events, so the vault's requests are read: {index} are left")
        withdrawal_id, number = contract.past_request(index, at)
        if is_wanted(number) and withdrawal_id not in found and contract.progress([withdrawal_id], at) == [PAID]:
            lack = f"the vault has paid withdrawal {number}, but {contract.ethereum.name} does not give its events"
            raise MissingHistory(f"{lack}: {advice}", "pruned")


def _events_backwards(contract: Contract, last: int) -> Iterator[tuple[tuple[bytes, ...], int]]:
    """The four topics and the first word of data of each request and payment, as far back as the node gives them."""

    def read(logs: list[Document]) -> list[tuple[tuple[bytes, ...], int]]:
        topics = [decode(["bytes32"] * 4, b"".join(map(data, entry["topics"]))) for entry in logs]
        return list(zip(topics, [decode(["uint256"], data(entry["data"]))[0] for entry in logs], strict=True))

    span = _BLOCKS_PER_READ
    kinds = ["0x" + kind.hex() for kind in (_REQUESTED, _PAID)]
    while last >= 0:
        first = max(0, last - span + 1)
        query = {"address": contract.address, "topics": [kinds], "fromBlock": hex(first), "toBlock": hex(last)}
        try:
            events = contract.ethereum.ask("eth_getLogs", [query], read)
        except ReadError as error:
            # Nodes limit the range or the number of results, or have pruned a part, each in words of its own.
            if error.code not in _REFUSALS:
                raise
            if first == last:
                return
            span = (last - first + 1) // 2
            continue
        yield from reversed(events)
        last = first - 1
