"""Reads a node's JSON into typed values, by the annotations of their classes."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field, fields
from datetime import datetime
from decimal import Decimal
from functools import cache, lru_cache
from types import NoneType
from typing import Any, Literal, Self, cast, dataclass_transform, get_args, get_origin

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
    required, optional = _plan(kind)
    values = {}
    for name, key, read in required:
        if (value := document.get(key)) is None:
            raise KeyError(key)
        values[name] = read(value)
    for name, key, read, is_list in optional:
        value = document.get(key)
        # A position without a mark has an empty string for it.
        if value is None or value == "":
            values[name] = [] if is_list else None
        else:
            values[name] = read(value)
    return values


@cache
def _plan(kind: type) -> tuple[list[tuple[str, str, Read]], list[tuple[str, str, Read, bool]]]:
    """The name, key and reader of each required field, and of each optional one with whether it defaults to a list."""
    required, optional = [], []
    for member in fields(kind):
        key = re.sub("_(.?)", lambda match: match[1].upper(), member.name)
        is_list = member.default_factory is list
        if is_list or NoneType in get_args(member.type):
            optional.append((member.name, key, _reader(member.type), is_list))
        elif member.name != "document":
            required.append((member.name, key, _reader(member.type)))
    return required, optional


def _reader(kind: Any) -> Read:
    if get_origin(kind) is Literal:
        return str
    if get_origin(kind) is list:
        element = _element_reader(get_args(kind)[0])
        return lambda rows: list(map(element, rows))
    if get_origin(kind) is dict:
        element = _element_reader(get_args(kind)[1])
        return lambda rows: {key: element(value) for key, value in rows.items()}
    if NoneType in get_args(kind):
        return _reader(get_args(kind)[0])
    if kind in (int, float, str, bool):
        return cast(Read, kind)
    parsers: dict[type, Read] = {Decimal: decimal, datetime: datetime.fromisoformat}
    return parsers.get(kind) or kind.read


def _element_reader(kind: Any) -> Read:
    read = _reader(kind)
    if NoneType in get_args(kind):
        return lambda value: None if value is None else read(value)
    return read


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
