"""The contract of Sources/SDK/Contract/Vault.vy, as typed reads and as calls to send.

Amounts are in millionths of a dollar, and times in seconds of Unix time.
"""

from bisect import bisect_right
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Any, TypeVar

from .._destinations import checksummed, ethereum_address
from .._documents import Document
from ._errors import EthereumError
from ._ethereum import Block, Call, Ethereum
from ._library import decode_arguments, decode_results, encode_arguments, selector
from ._releases import COMPILED, CREATION_CODE, Release, release_with

T = TypeVar("T")

DEPOSIT_MIN: int = 10 * 10**6
AMOUNT_MAX: int = 10**18
# A withdrawal's progress is one of these two, or else the time from which it can be paid.
UNREQUESTED: int = 0
PAID: int = 2**256 - 1

_FUNCTIONS: Document = {entry.get("name", entry["type"]): entry for entry in COMPILED["abi"]}
_IDS_PER_REPORT: int = 1000
# A network needs seconds for each true succession, and a vault that lags must be sent them one by one.
_SUCCESSIONS_PER_READ: int = 64


@dataclass(frozen=True)
class Network:
    """In hexadecimal, as a node prints them."""

    chain_id: str
    group_key: str


@dataclass(frozen=True)
class Terms:
    """The constructor's arguments but the freezers. The guardian can change the network and the limit."""

    token: str
    source: int
    network: Network
    overflow_account: str
    guardian: str
    daily_limit: int
    dispute_period: int
    notice_period: int


@dataclass(frozen=True)
class Report:
    """The vault after one block."""

    terms: Terms
    is_frozen: bool
    successor: str | None
    allowance: int
    token_balance: int
    paid_total: int
    # The sum of the deposits from the first one that was asked for, and the amounts of up to 64 of them.
    deposited_since: int
    deposits: list[int]
    deposit_count: int
    # The network that the guardian has announced, while that change waits.
    announced: Network | None = None


@dataclass(frozen=True)
class Request:
    """A withdrawal whose proof the vault has accepted."""

    id: bytes
    payee: str
    number: int
    amount: int
    ready_at: int
    payable_until: int

    @property
    def name(self) -> str:
        return f"the request for withdrawal {self.number}"


@dataclass(frozen=True)
class Succession:
    """One that the vault has followed. Before `ready_at`, a freeze rolls it back. Keys are in hexadecimal."""

    old_key: str
    new_key: str
    ready_at: int

    @property
    def name(self) -> str:
        return f"the succession to the group key {self.new_key}"


class Contract:
    def __init__(self, ethereum: Ethereum, address: str) -> None:
        self.ethereum: Ethereum = ethereum
        self.address: str = ethereum_address(address, "the vault's address")
        self._release: Release | None = None

    def check(self) -> None:
        """Raises `EthereumError` unless the node has the right chain, with the vault code of a release there."""
        self.ethereum.check_chain()
        self.release()

    def release(self) -> Release:
        if self._release is None:
            if not (code := self.ethereum.code(self.address)):
                raise EthereumError(f"{self.ethereum.name} knows no contract at {self.address}", "wrongVault")
            if (release := release_with(code)) is None:
                message = f"the contract at {self.address} has the vault code of neither this release nor 0.6.0"
                raise EthereumError(message, "wrongVault")
            self._release = release
        return self._release

    def call(self, name: str, *arguments: object) -> Call:
        function = _FUNCTIONS[name]
        return Call(f"the vault's {name}", self.address, selector(function) + encode_arguments(function, arguments))

    def report(self, at: Block | None = None, first_deposit: int = 1) -> Report:
        return self._read(_report, at, "report", first_deposit, [])

    def progress(self, ids: Sequence[bytes], at: Block) -> list[int]:
        found: list[int] = []
        for start in range(0, len(ids), _IDS_PER_REPORT):
            found += self._read(lambda *results: results[2], at, "report", 1, ids[start : start + _IDS_PER_REPORT])
        if len(found) != len(ids):
            raise EthereumError(f"{self.ethereum.name} reports on other withdrawals than were asked for", "badResponse")
        return found

    def unpaid_requests(self, after: int, at: Block) -> tuple[list[Request], int]:
        """One page, and the `after` of the next. `after` must be below the count of requests."""

        def read(rows: Sequence[tuple[Any, ...]], end: int) -> tuple[list[Request], int]:
            if end <= after:
                raise ValueError("the page is empty")
            return [Request(*row) for row in rows], end

        return self._read(read, at, "unpaid_requests", after)

    # `report` asks the token for a balance, and fails if the token does. These reads do not.

    def network(self, at: Block) -> Network:
        return self._read(_network, at, "network")

    def request_count(self, at: Block) -> int:
        return self._read(int, at, "request_count")

    def paid_total(self, at: Block) -> int:
        return self._read(int, at, "paid_total")

    def dispute_period(self) -> int:
        return self._read(int, None, "DISPUTE_PERIOD")

    def is_frozen(self, at: Block) -> bool:
        return self._read(bool, at, "frozen")

    def takes_deposits(self, at: Block) -> bool:
        return self._read(bool, at, "takes_deposits") if self.release().follows else not self.is_frozen(at)

    def disputed_successions(self, at: Block) -> list[Succession]:
        """Those that a block after this one could still roll back, oldest first. Of a flood, only the oldest few.

        A freeze rolls them all back, so one false succession is enough. Each later one starts from its false key.
        """
        count = self._read(int, at, "succession_count") if self.release().follows else 0

        @cache
        def entry(index: int) -> Succession:
            return self._read(lambda row: Succession(row[0].hex(), row[1].hex(), row[2]), at, "successions", index)

        if count == 0 or entry(count - 1).ready_at <= at.time:
            return []
        first = bisect_right(range(count), at.time, key=lambda index: entry(index).ready_at)
        return [entry(index) for index in range(first, min(count, first + _SUCCESSIONS_PER_READ))]

    def past_request(self, index: int, at: Block) -> tuple[bytes, int]:
        """The ID and the withdrawal number of any request, counted from 1, whether it still waits or not."""
        return self._read(lambda entry: (entry[0], entry[2] >> 192), at, "requests", index)

    def is_freezer(self, address: str) -> bool:
        return self._read(bool, None, "freezers", address)

    def _read(self, read: Callable[..., T], at: Block | None, name: str, *arguments: object) -> T:
        call = self.call(name, *arguments)
        return self.ethereum.call(call, lambda result: read(*decode_results(_FUNCTIONS[name], result)), at)


def creation(terms: Terms, freezers: Sequence[str]) -> Call:
    arguments = (
        terms.token,
        terms.source,
        (bytes.fromhex(terms.network.chain_id), bytes.fromhex(terms.network.group_key)),
        bytes.fromhex(terms.overflow_account),
        terms.guardian,
        freezers,
        terms.daily_limit,
        terms.dispute_period,
        terms.notice_period,
    )
    return Call("the vault's creation", None, CREATION_CODE + encode_arguments(_FUNCTIONS["constructor"], arguments))


def read_creation(data: bytes, release: Release) -> tuple[Terms, list[str]] | None:
    """The arguments with which that release's creation has exactly this data, if there are any."""
    if (encoded := release.arguments_in(data)) is None:
        return None
    try:
        arguments = decode_arguments(_FUNCTIONS["constructor"], encoded)
    except ValueError:
        return None
    token, source, network, overflow_account, guardian, freezers, *numbers = arguments
    terms = Terms(
        checksummed(token), source, _network(network), overflow_account.hex(), checksummed(guardian), *numbers
    )
    is_exact = creation(terms, freezers).data == CREATION_CODE + encoded
    return (terms, list(map(checksummed, freezers))) if is_exact else None


def is_reserved(account: bytes) -> bool:
    """The network's own accounts take no deposits."""
    return account.startswith(bytes(24))


def _network(pair: tuple[bytes, bytes]) -> Network:
    return Network(pair[0].hex(), pair[1].hex())


def _report(summary: tuple[Any, ...], deposits: Sequence[tuple[bytes, int]], _progress: object) -> Report:
    names = [member["name"] for member in _FUNCTIONS["report"]["outputs"][0]["components"]]
    fields = dict(zip(names, summary, strict=True))
    return Report(
        terms=Terms(
            token=checksummed(fields["token"]),
            source=fields["source"],
            network=_network(fields["network"]),
            overflow_account=fields["overflow_account"].hex(),
            guardian=checksummed(fields["guardian"]),
            daily_limit=fields["daily_limit"],
            dispute_period=fields["dispute_period"],
            notice_period=fields["notice_period"],
        ),
        is_frozen=fields["frozen"],
        successor=checksummed(fields["successor"]) if int(fields["successor"], 16) else None,
        allowance=fields["allowance"],
        token_balance=fields["token_balance"],
        paid_total=fields["paid_total"],
        deposited_since=fields["deposited_since"],
        deposits=[amount for _, amount in deposits],
        deposit_count=fields["deposit_count"],
        announced=_network(fields["announced"][0]) if fields["announced_for"] else None,
    )
