"""The keyword arguments of queries: those of docs/openapi.yaml, in Python's spelling."""

from collections.abc import Sequence
from datetime import date
from typing import Literal, TypedDict

from ._wire import Amount

# A datetime needs a time zone.
When = date | str | None


class ReadOptions(TypedDict, total=False):
    """`at_least` is a height, and `timeout` the seconds for which the node waits for it."""

    consistency: Literal["linearizable", "causal", "local", "speculative"] | None
    at_least: int | None
    timeout: int | None


class Filters(ReadOptions, total=False):
    instrument: str | None
    underlying: Sequence[str] | None
    expiry: When
    kind: Sequence[str] | None
    strike: Amount | None
    min_strike: Amount | None
    max_strike: Amount | None
    state: Sequence[str] | None


class Paging(ReadOptions, total=False):
    """`cursor` is the `next` of the page before, which is None on the last."""

    since: When
    until: When
    limit: int | None
    cursor: str | None


class OrderFilters(Filters, Paging, total=False):
    id: int | None
    client_id: int | None
