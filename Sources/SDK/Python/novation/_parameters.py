"""Keyword arguments as query parameters, and what to do about those that a node ignored."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal

from ._errors import InvalidInput, warn

Parameter = str | int | Decimal | date | Sequence[str | int | Decimal | date] | None

# These say how to answer, and select nothing. Without them, the answer is still to the question that was asked.
_OPTIONS: frozenset[str] = frozenset({"depth", "limit", "proof", "wait"})


def query_of(parameters: Mapping[str, Parameter]) -> dict[str, str]:
    """`min_strike` becomes `minStrike`, and `from_` becomes `from`. None leaves a parameter out."""
    query: dict[str, str] = {}
    for name, value in parameters.items():
        if value is not None:
            key, text = _key(name), _text(name, value)
            if not text.strip(", "):
                warn(f"{name} is empty, which may select everything: give None to leave it out")
            if query.setdefault(key, text) != text:
                raise InvalidInput(f"{key} is given in two spellings, with different values")
    return query


def report_ignored(path: str, ignored: Collection[str], given: Iterable[str], tolerated: Collection[str] = ()) -> None:
    """Raises `InvalidInput`, or only warns if all the `ignored` parameters are options or `tolerated`."""
    if not ignored:
        return
    spelling = {_key(name): name for name in given}
    names = ", ".join(repr(spelling.get(key, key)) for key in ignored)
    if not _OPTIONS.union(tolerated).issuperset(ignored):
        raise InvalidInput(f"the node does not apply {names} to this request: see {path} in docs/openapi.yaml")
    warn(f"the node ignored {names} in this request to {path}")


def _key(name: str) -> str:
    return re.sub(r"(?<=[a-z0-9])_([a-z])", lambda match: match[1].upper(), name.removesuffix("_"))


def _text(name: str, value: Parameter) -> str:
    match value:
        case bool():
            return str(value).lower()
        case str() | int():
            return str(value)
        case Decimal():
            return f"{value:f}"
        case date() if not isinstance(value, datetime) or value.utcoffset() is not None:
            return value.isoformat()
        case [_, *_]:
            return ",".join(_text(name, member) for member in value)
    kinds = "a str, int, Decimal, date, datetime with a time zone, or a list of at least one"
    raise InvalidInput(f"{name} must be {kinds}, not {value!r}")
