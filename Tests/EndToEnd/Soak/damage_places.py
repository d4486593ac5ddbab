"""The kinds of stored file, and the choice of one bit in one of them."""

import random
import re
from pathlib import Path
from typing import NamedTuple

import journal
from lmdb_layout import STRUCTURE, Layout, Span
from network import require

LEDGER = "ledger/state/ledger.mdb"
ANYWHERE = ("anywhere",)


class Kind(NamedTuple):
    """`files` is a pattern in a validator's home, or else in the services' fixture. No `parts` means all in use."""

    name: str
    files: str
    parts: tuple[str, ...] = ()
    is_of_node: bool = True


KINDS = (
    Kind("blocks", LEDGER, ("blocks",)),
    Kind("account history", "ledger/state/accounts.mdb", ("index",)),
    Kind("records", LEDGER, ("records",)),
    Kind("transaction index", LEDGER, ("transactions",)),
    Kind("events", LEDGER, ("events",)),
    Kind("certificates", LEDGER, ("certificates",)),
    Kind("ledger metadata", LEDGER, ("meta", "notes")),
    Kind("LMDB structure", "ledger/state/*.mdb", (STRUCTURE,)),
    Kind("any byte of a store", "ledger/state/*.mdb", ANYWHERE),
    Kind("journal", "ledger/journal"),
    Kind("checkpoint", "ledger/checkpoint-*"),
    Kind("holds", "ledger/holds.json"),
    Kind("probes", "probes"),
    Kind("shares", "shares"),
    Kind("identity key", "identity.key"),
    Kind("genesis", "genesis.json"),
    Kind("backup ledger", "backups/*/state/ledger.mdb"),
    Kind("backup account history", "backups/*/state/accounts.mdb"),
    Kind("backup blocks", "backups/history/*"),
    Kind("backup manifest", "backups/*/backup.json"),
    Kind("archive segment", "archive/segment-*", is_of_node=False),
    Kind("archive state", "archive/[gs][en][na]*", is_of_node=False),
    Kind("wallet", "wallets/*/*/book-0/seat-0.??????", is_of_node=False),
    Kind("exported state", "state", is_of_node=False),
    Kind("trader's files", "trader/*", is_of_node=False),
)


def spans_in_use(name: str, image: bytes) -> list[Span]:
    if name.endswith(".mdb"):
        return list(Layout(image).spans())
    if name == "journal":
        return [Span("", start, start + journal.SECTOR) for start in range(0, journal.read(image)[1], journal.SECTOR)]
    if name.endswith(".key"):
        # The comment and the name of an unencrypted key are labels.
        return [Span("", *line.span()) for line in re.finditer(rb"(?m)^(format|public|secret) = .*", image)]
    return [Span("", 0, len(image))]


def without_hex_case(text: bytes) -> bytes:
    return re.sub(rb"[0-9a-fA-F]{64}", lambda digits: digits[0].lower(), text)


class Damage:
    """Creating one flips the bit."""

    def __init__(self, kind: Kind, folder: Path, generator: random.Random) -> None:
        files = sorted(folder.glob(kind.files))
        require(files, f"the fixture has no {kind.files}")
        self.file = generator.choice(files)
        self.original = self.file.read_bytes()
        spans = spans_in_use(self.file.name, self.original)
        targets = [span for span in spans if not kind.parts or span.part in kind.parts]
        if kind.parts == ANYWHERE:
            targets = [Span("", 0, len(self.original))]
        require(targets, f"{self.file} has no {kind.name}")
        target = generator.choices(targets, [span.end - span.start for span in targets])[0]
        self.offset, self.bit = generator.randrange(target.start, target.end), generator.randrange(8)
        image = bytearray(self.original)
        image[self.offset] ^= 1 << self.bit
        self._damaged = bytes(image)
        self.file.write_bytes(image)
        self._span = next((span for span in spans if span.start <= self.offset < span.end), None)

    @property
    def is_unused(self) -> bool:
        """No span has the bit, or the file means the same with either value."""
        if self._span is None:
            return True
        if self.file.suffix == ".mdb":
            return Layout(self.original).still_separates(self.offset, self._damaged)
        return self.original.isascii() and without_hex_case(self._damaged) == without_hex_case(self.original)

    def remains(self) -> bool:
        """Whether the damaged bytes are still in use. LMDB moves them, so they are counted wherever they are."""
        if self._span is None or not self.file.exists():
            return False
        image, wrong = self.file.read_bytes(), self._span.of(self._damaged)
        if self.file.suffix != ".mdb":
            return self._span.of(image) == wrong
        now, before = ([span.of(one) for span in Layout(one).spans()].count(wrong) for one in (image, self.original))
        return now > before
