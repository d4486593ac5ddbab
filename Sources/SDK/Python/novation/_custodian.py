"""The key to which a withdrawal's destination is encrypted. A node that could name its own would read the details."""

import time
from collections.abc import Callable
from functools import partial
from typing import Protocol, TypeVar

from ._documents import parse
from ._errors import ProofError, malformed_as
from ._request import Request
from ._trees import require
from ._verifier import Verifier, record_request
from ._wire import Reader, hex32, tagged

T = TypeVar("T")

_TOTALS, _AMENDMENTS = 1, 33
_SINGLETON: bytes = b"\0"
_CUSTODIAN_ROLE: int = 0
_OPERATOR_TEXTS: int = 4
_LISTING_BYTES: int = 24
_LISTING_RULE_LAYOUT: str = "7B5qI"
# An older key could be that of a custodian that a quorum has replaced since, perhaps because it was stolen.
_AGE_SECONDS_MAX: int = 60


class Fetch(Protocol):
    """Asks the nodes until `read` accepts an answer, and gives its result."""

    async def __call__(self, request: Request, read: Callable[[bytes], T]) -> T: ...


class Custodian:
    """Reads the present custodian's key, and remembers it for a minute."""

    def __init__(self, fetch: Fetch) -> None:
        self._fetch: Fetch = fetch
        self._key: str | None = None
        self._valid_until: float = 0

    @property
    def recent_key(self) -> str | None:
        return self._key if time.monotonic() < self._valid_until else None

    async def read(self, chain_id: str, verifier: Verifier | None) -> str:
        """With a verifier, the key is proven."""
        if verifier is None:
            key = await self._fetch(Request("/v1/genesis", {}), _stated_key)
        else:
            founder = await self._fetch(Request("/v1/genesis", {"proof": "true"}), partial(_founding_key, chain_id))
            height = await self._record(_TOTALS, partial(_recent_height, verifier))
            key = await self._record(_AMENDMENTS, partial(_present_key, verifier, founder, height))
        self._key, self._valid_until = key, time.monotonic() + _AGE_SECONDS_MAX
        return key

    async def _record(self, table: int, read: Callable[[bytes], T]) -> T:
        return await self._fetch(Request("/v1/records", {"proof": "true"}, record_request(table, _SINGLETON)), read)


def _stated_key(reply: bytes) -> str:
    return hex32(parse(reply)["custodian"], "custodian").hex()


def _founding_key(chain_id: str, reply: bytes) -> bytes:
    """The custodian in the genesis's bytes, whose hash is the chain ID."""
    with malformed_as(ProofError, "the genesis"):
        genesis = bytes.fromhex(parse(reply)["bytes"])
        require(tagged("novation/genesis/v1", genesis).hex() == chain_id, "this is the genesis of another chain")
        reader = Reader(genesis)
        reader.sized()
        for _ in reader.count():
            _skip_validator(reader)
        _skip_market_name(reader)
        reader.fields("3q")
        for _ in reader.count():
            reader.sized()
        reader.take(_LISTING_BYTES * len(reader.count()))
        return reader.take(32)


def _skip_validator(reader: Reader) -> None:
    """A name, a key, a host and a port. Port 0 says that the real one and the operator's details follow."""
    reader.sized()
    reader.take(32)
    reader.sized()
    if reader.integer("H") == 0:
        reader.integer("H")
        for _ in range(_OPERATOR_TEXTS):
            reader.sized()


def _skip_market_name(reader: Reader) -> None:
    """Empty names come before the real one. Three of them announce listing rules, and others announce later parts."""
    empty_names = 0
    while not reader.sized():
        empty_names += 1
        if empty_names == 3:
            for _ in reader.count():
                reader.fields(_LISTING_RULE_LAYOUT)


def _recent_height(verifier: Verifier, answer: bytes) -> int:
    with malformed_as(ProofError, "the proof of the time"):
        height, totals = verifier._record_or_absence(answer, _TOTALS, _SINGLETON)
        seconds = Reader(totals or b"").integer("8xq") / 10**9
        require(time.time() - seconds <= _AGE_SECONDS_MAX, "the proof is old: use another node, and check the clock")
        return height


def _present_key(verifier: Verifier, founder: bytes, least_height: int, answer: bytes) -> str:
    """From the record of the market's amendments. A network that has never been amended proves that it has none."""
    with malformed_as(ProofError, "the proof of the custodian"):
        height, amendments = verifier._record_or_absence(answer, _AMENDMENTS, _SINGLETON)
        require(height >= least_height, "the proof of the custodian is old")
        if amendments is None:
            return founder.hex()
        reader = Reader(amendments)
        _skip_to_roles(reader)
        for _ in reader.count():
            role, key, replaced = reader.fields("B32s32s")
            # A resumed genesis that names another key overrides the replacement.
            if role == _CUSTODIAN_ROLE and replaced == founder:
                return bytes(key).hex()
        return founder.hex()


def _skip_to_roles(reader: Reader) -> None:
    """Skips the revision, the settings in force, the announced settings and the added underlyings."""
    reader.integer("Q")
    for _ in reader.count():
        _skip_setting(reader)
    for _ in reader.count():
        reader.fields("Qq")
        _skip_setting(reader)
    for _ in reader.count():
        reader.integer("B")
        reader.sized()
        reader.integer("Q")


def _skip_setting(reader: Reader) -> None:
    """A code, and then one number, a list of numbers or a list of names."""
    match reader.integer("xB"):
        case 0:
            reader.integer("q")
        case 1:
            reader.take(8 * len(reader.count()))
        case _:
            for _ in reader.count():
                reader.sized()
