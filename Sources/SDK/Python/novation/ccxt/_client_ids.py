"""A program's client IDs, which are text, as the network's, which are 64-bit numbers.

The number depends on nothing but the text, so a retry finds its order in any process. There are three cases:

- Digits that fit are the number itself.
- A short name, such as `grid-12`, is packed into the number, so every process can read it back.
- Other text is hashed. Only a process that has been given the text can show it again, or one that shares its file.

These rules must never change: a retry across an upgrade would then place its order twice.
"""

import hashlib
import json
import os
import re
import string
from collections import OrderedDict
from contextlib import suppress
from typing import Any

from .._errors import advise
from ._arguments import identifier, is_identifier
from ._library import ccxt

_TEXT_LENGTH_MAX: int = 256
_ALPHABET: str = string.digits + string.ascii_letters + "-_"
_SHORT_NAME: re.Pattern[str] = re.compile("[0-9A-Za-z_-]{1,8}")
# Short names take one part in 65,000 of all numbers. They lie far from counters and from times in any unit.
_PACKED: range = range(0xE7A5 << 48, (0xE7A5 << 48) + sum(len(_ALPHABET) ** length for length in range(9)))
_HASHED: range = range(2 << 62, 3 << 62)
_REMEMBERED_MAX: int = 100_000


class ClientIds:
    """If the exchange's `options.clientOrderIdFile` names a file, it keeps the hashed texts there, one on a line."""

    def __init__(self, exchange: Any) -> None:
        self._exchange: Any = exchange
        self._texts: OrderedDict[int, str] = OrderedDict()
        # How many bytes of each file have been read. Other processes may append to it.
        self._bytes_read: dict[str, int] = {}

    def number(self, value: object) -> int:
        """Also remembers the text, and does so before any order with it can be sent."""
        if not isinstance(value, str):
            value = str(identifier(value, "a clientOrderId that is no text"))
        if not 1 <= len(value) <= _TEXT_LENGTH_MAX:
            raise ccxt.InvalidOrder(f"novation clientOrderId must have 1 to {_TEXT_LENGTH_MAX} characters")
        text = str(value)
        number = _number_of(text)
        if self.text(number) != text:
            self._save(text)
            self._remember(text)
        return number

    def text(self, number: int) -> str:
        """The number's digits if the text is not known. They name the same order in every call."""
        if number not in self._texts and (number in _HASHED or number in _PACKED):
            self._load()
        if number in self._texts:
            return self._texts[number]
        name = _unpacked(number) if number in _PACKED else ""
        return name if name and not is_identifier(name) else str(number)

    @property
    def _file(self) -> str | None:
        file = self._exchange.options.get("clientOrderIdFile")
        return os.fspath(file) if file else None

    def _remember(self, text: str) -> None:
        self._texts[_number_of(text)] = text
        if len(self._texts) > _REMEMBERED_MAX:
            self._texts.popitem(last=False)

    def _save(self, text: str) -> None:
        """A full disk must not keep a trader from cancelling."""
        if not self._file:
            return
        try:
            with open(self._file, "a") as file:
                file.write(json.dumps(text) + "\n")
        except OSError as error:
            advise(f"novation cannot write options.clientOrderIdFile, so a restart will lose this text: {error}")

    def _load(self) -> None:
        """A missing file or a damaged line costs only the text, and must not hide an order."""
        if not (path := self._file):
            return
        with suppress(OSError), open(path, "rb") as file:
            position = file.seek(self._bytes_read.get(path, 0))
            for line in file:
                if line.endswith(b"\n"):
                    position += len(line)
                    with suppress(ValueError):
                        self._remember(str(json.loads(line)))
            self._bytes_read[path] = position


def _number_of(text: str) -> int:
    if is_identifier(text):
        return int(text)
    if _SHORT_NAME.fullmatch(text):
        # The digits of this numeral run from 1 to 64, so that names of different lengths differ.
        return _PACKED.start + sum((_ALPHABET.index(letter) + 1) * 64**place for place, letter in enumerate(text))
    digest = hashlib.sha256(text.encode(errors="surrogatepass")).digest()
    return _HASHED.start + int.from_bytes(digest[:8], "big") % (_HASHED.stop - _HASHED.start)


def _unpacked(number: int) -> str:
    name, rest = "", number - _PACKED.start
    while rest:
        rest, digit = divmod(rest - 1, len(_ALPHABET))
        name += _ALPHABET[digit]
    return name
