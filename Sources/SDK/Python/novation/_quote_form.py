"""Refuses a firm quote that its taker could never trade on, so that the maker learns it before handing it over."""

from collections.abc import Iterator
from contextlib import suppress
from decimal import Decimal
from time import monotonic

from ._earlier_versions import read_version
from ._errors import InvalidInput, ReadError
from ._model import Document
from ._queries import Queries
from ._rfq import FirmQuote
from ._wire import CONTRACTS, from_units

_PRICE_STEP: Decimal = Decimal("0.001")
_PRICE_MAX: int = 1_000_000
_CONTRACTS_MAX: int = 100_000
# The first protocol version in which no leg needs the ratio 1 (SPREAD-1).
_FREE_RATIOS_VERSION: int = 7
_MEMORY_SECONDS: int = 5


class QuoteForm:
    """Checks the quote in the network's form of its legs. A check raises `InvalidInput`."""

    def __init__(self, quote: FirmQuote, client: Queries) -> None:
        self._quote: FirmQuote = quote
        self._client: Queries = client

    def check_from_memory(self) -> None:
        """It reads nothing, so a leg that the client has not seen passes."""
        for fault in (*self._faults_of_terms(), *self._faults_of_legs()):
            raise InvalidInput(f"nothing was signed: {fault}")

    async def check(self) -> None:
        """It reads the list of all contracts, so that the node does not learn which are quoted."""
        if not self._has_unit_leg:
            await read_version(self._client)
        start = monotonic()
        # An unreadable list proves nothing against the quote.
        with suppress(ReadError):
            for oldest in (start - _MEMORY_SECONDS, start):
                await self._client._market.read_list(self._read, "instruments", oldest)
                unlisted = [leg for leg in self._quote.legs if self._client._market.listing(leg) is None]
                if not unlisted:
                    break
            else:
                raise InvalidInput(f"nothing was signed: {unlisted[0]} is not listed")
        self.check_from_memory()

    @property
    def _has_unit_leg(self) -> bool:
        return any(abs(ratio) == 1 for ratio in self._quote.legs.values())

    def _faults_of_terms(self) -> Iterator[str]:
        quote = self._quote
        if quote.taker == quote.maker:
            yield "the taker is the maker's own account"
        if abs(quote.price) > _PRICE_MAX or quote.price % _PRICE_STEP:
            yield f"the price must be a multiple of {_PRICE_STEP}, and at most {_PRICE_MAX:,} either way"
        if quote.quantity * sum(map(abs, quote.legs.values())) > _CONTRACTS_MAX:
            yield f"all legs together can have at most {_CONTRACTS_MAX:,} contracts"
        if not self._has_unit_leg and 0 < self._client._protocol_version < _FREE_RATIOS_VERSION:
            yield f"before protocol version {_FREE_RATIOS_VERSION}, one leg must have the ratio 1"

    def _faults_of_legs(self) -> Iterator[str]:
        for name, ratio in self._quote.legs.items():
            if (listing := self._client._market.listing(name)) is None:
                continue
            if listing.has_expired:
                yield f"{name} has expired"
            contracts, lot = self._quote.quantity * abs(ratio), from_units(listing.lot or 0, CONTRACTS)
            if lot and contracts % lot:
                yield f"{contracts} contracts of {name} are not a multiple of its lot, {lot}"

    async def _read(self, path: str, query: dict[str, str]) -> Document:
        return await self._client._read(path, {**query, "consistency": "local"}, lambda document: document)
