"""Reads the vault's events, which are the only record of a payment once the network has closed its withdrawal."""

from collections.abc import Iterator
from dataclasses import dataclass

from .._destinations import checksummed
from .._documents import Document
from .._errors import ReadError
from ._contract import Contract
from ._ethereum import Block, data
from ._library import decode, keccak

_DEPOSITED: bytes = keccak(b"Deposited(uint256,bytes32,address,uint256)")
_REQUESTED: bytes = keccak(b"Requested(bytes32,uint64,bytes32,address,uint256,uint256)")
_PAID: bytes = keccak(b"Paid(bytes32,uint64,address,uint256)")
_BLOCKS_PER_READ: int = 10_000


@dataclass(frozen=True)
class Payout:
    number: int
    account: str
    # In millionths of a dollar.
    amount: int
    payee: str


def deposit_number(contract: Contract, receipt: Document) -> int:
    """From the receipt of a deposit."""
    logs = [log for log in receipt["logs"] if data(log["address"]) == data(contract.address)]
    (number,) = (int.from_bytes(data(log["topics"][1])) for log in logs if data(log["topics"][0]) == _DEPOSITED)
    return number


def payouts(contract: Contract, at: Block) -> Iterator[Payout]:
    """Every payment up to a block, from the latest request back to the earliest.

    The search ends when the payments add up to the vault's own total. So it needs no first block, and a node that has
    lost some events causes an error instead of a short list.
    """
    missing = contract.paid_total(at)
    # The amounts and payees of the payments whose request, which names the account, is further back.
    payments: dict[bytes, tuple[int, str]] = {}
    events = _events_backwards(contract, at.number)
    while missing or payments:
        if (event := next(events, None)) is None:
            raise ReadError(f"the events of {contract.ethereum.name} do not add up to what was paid", "badResponse")
        (kind, withdrawal_id, number, party), first_word = event
        if kind == _PAID:
            payments[withdrawal_id] = first_word, checksummed("0x" + party[-20:].hex())
            missing -= first_word
        elif withdrawal_id in payments:
            yield Payout(int.from_bytes(number), party.hex(), *payments.pop(withdrawal_id))


def _events_backwards(contract: Contract, last: int) -> Iterator[tuple[tuple[bytes, ...], int]]:
    """The four topics and the first word of data of each request and payment."""

    def read(logs: list[Document]) -> list[tuple[tuple[bytes, ...], int]]:
        topics = [decode(["bytes32"] * 4, b"".join(map(data, log["topics"]))) for log in logs]
        return list(zip(topics, [decode(["uint256"], data(log["data"]))[0] for log in logs], strict=True))

    span = _BLOCKS_PER_READ
    kinds = ["0x" + kind.hex() for kind in (_REQUESTED, _PAID)]
    while last >= 0:
        first = max(0, last - span + 1)
        query = {"address": contract.address, "topics": [kinds], "fromBlock": hex(first), "toBlock": hex(last)}
        try:
            events = contract.ethereum.ask("eth_getLogs", [query], read)
        except ReadError as error:
            # Providers limit the range or the number of results, each in words of its own.
            if error.code not in ("rpcError", "http400", "http413") or first == last:
                raise
            span = (last - first + 1) // 2
            continue
        yield from reversed(events)
        last = first - 1
