"""Keyword arguments as query parameters."""

import re
from collections.abc import Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal

from ._errors import InvalidInput

Parameter = str | int | Decimal | date | Sequence[str | int | Decimal | date] | None


def query_of(parameters: Mapping[str, Parameter]) -> dict[str, str]:
    """`min_strike` becomes `minStrike`, and `from_` becomes `from`. None leaves a parameter out."""
    query: dict[str, str] = {}
    for name, value in parameters.items():
        if value is not None:
            key, text = _key(name), _text(name, value)
            if not text.strip(", "):
                raise InvalidInput(f"{name} is empty, which may select everything: give None to leave it out")
            if query.setdefault(key, text) != text:
                raise InvalidInput(f"{key} is given in two spellings, with different values")
    return query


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
