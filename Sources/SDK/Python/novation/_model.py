"""Reads a node's JSON into typed values, by the annotations of their classes."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field, fields
from datetime import datetime
from decimal import Decimal
from functools import cache, lru_cache
from types import NoneType
from typing import Any, Literal, Self, dataclass_transform, get_args, get_origin

Document = dict[str, Any]
Read = Callable[[Any], Any]


# Sizes, ticks and zeros recur in almost every row.
@lru_cache(maxsize=1024)
def decimal(text: str) -> Decimal:
    is_short = isinstance(text, str) and len(text) <= 1000
    # The exponent is within that of a double: 1e999999999 as an int would fill the memory.
    if not is_short or not (value := Decimal(text)).is_finite() or abs(value.adjusted()) > 400:
        raise ValueError(f"{text!r} is not a decimal string")
    return value


def read_fields(kind: type, document: Document) -> dict[str, Any]:
    """The arguments for a dataclass. `mark_price` is read from `markPrice`, and `from_` from `from`."""
    values = {}
    for name, key, read, if_absent in _plan(kind):
        value = document.get(key)
        # A position without a mark has an empty string for it.
        if value is not None and (value != "" or if_absent is None):
            values[name] = read(value)
        elif if_absent:
            values[name] = if_absent()
        else:
            raise KeyError(key)
    return values


@cache
def _plan(kind: type) -> list[tuple[str, str, Read, type | None]]:
    plan = []
    for member in fields(kind):
        if member.name != "document":
            key = re.sub("_(.?)", lambda match: match[1].upper(), member.name)
            if_absent = (
                NoneType if NoneType in get_args(member.type) else list if member.default_factory is list else None
            )
            plan.append((member.name, key, _reader(member.type), if_absent))
    return plan


def _reader(kind: Any) -> Read:
    if get_origin(kind) is Literal:
        return str
    if get_origin(kind) is list:
        element = _reader(get_args(kind)[0])
        return lambda rows: list(map(element, rows))
    if NoneType in get_args(kind):
        return _reader(get_args(kind)[0])
    scalars: dict[type, Read] = {Decimal: decimal, datetime: datetime.fromisoformat, int: int, str: str, bool: bool}
    return scalars.get(kind) or kind.read


@dataclass(frozen=True, kw_only=True)
class _Received:
    document: Document = field(default_factory=dict, repr=False, compare=False)


@dataclass_transform(frozen_default=True, kw_only_default=True, field_specifiers=(field,))
class Model(_Received):
    """Makes each subclass a frozen dataclass. Its `document` holds all that the node sent."""

    def __init_subclass__(cls) -> None:
        dataclass(frozen=True, kw_only=True)(cls)

    @classmethod
    def read(cls, document: Document) -> Self:
        # The constructor of a frozen dataclass takes as long as reading the fields.
        model, values = object.__new__(cls), read_fields(cls, document)
        values["document"] = document
        object.__setattr__(model, "__dict__", values)
        return model
