"""Which bytes of an LMDB file are in use, read independently of the product (mdb.c of LMDB 0.9, on 64 bits)."""

import struct
from collections.abc import Iterator
from typing import NamedTuple

HEADER = 16
NO_PAGE = 2**64 - 1
BRANCH_PAGE, LARGE_VALUE, NAMED_TABLE = 1, 1, 2
STRUCTURE = "structure"


class Span(NamedTuple):
    """`part` is a table's name for its keys and values, or `STRUCTURE`."""

    part: str
    start: int
    end: int

    def of(self, image: bytes) -> bytes:
        return image[self.start : self.end]


class Layout:
    """Leaves out padding, statistics, free pages and the older meta page, on which no result depends."""

    def __init__(self, image: bytes) -> None:
        self._image = image
        self._page_size = self._number("I", 40)
        # Of the last walk, in the order of their trees, and whether each is in a branch page.
        self._keys: list[tuple[Span, bool]] = []

    def still_separates(self, offset: int, changed: bytes) -> bool:
        """Whether the offset is in a branch page's key that leads every search the same way in the changed image."""
        self._keys = []
        list(self.spans())
        for index, (key, is_branch) in enumerate(self._keys):
            if is_branch and key.part != STRUCTURE and key.start <= offset < key.end:
                return self._keys[index - 1][0].of(changed) < key.of(changed) <= self._keys[index + 1][0].of(changed)
        return False

    def spans(self) -> Iterator[Span]:
        metas = (0, self._page_size)
        for meta in metas:
            # Both are read to choose the newer: flags, magic and version, page size, transaction.
            yield from (Span(STRUCTURE, meta + a, meta + b) for a, b in ((10, 12), (16, 24), (40, 44), (144, 152)))
        newest = max(metas, key=lambda meta: self._number("Q", meta + 144))
        yield Span(STRUCTURE, newest + 136, newest + 144)
        for free_pages_or_tables in (40, 88):
            yield from self._table(STRUCTURE, newest + free_pages_or_tables)

    def _number(self, kind: str, offset: int) -> int:
        return int(struct.unpack_from("<" + kind, self._image, offset)[0])

    def _table(self, name: str, record: int) -> Iterator[Span]:
        yield Span(STRUCTURE, record + 4, record + 8)
        yield Span(STRUCTURE, record + 40, record + 48)
        if (root := self._number("Q", record + 40)) != NO_PAGE:
            yield from self._page(name, root * self._page_size)

    def _page(self, name: str, page: int) -> Iterator[Span]:
        is_branch = bool(self._number("H", page + 10) & BRANCH_PAGE)
        pointers_end = page + self._number("H", page + 12)
        yield Span(STRUCTURE, page, page + 8)
        yield Span(STRUCTURE, page + 10, pointers_end)
        for pointer in range(page + HEADER, pointers_end, 2):
            node = page + self._number("H", pointer)
            size, flags, key_size = struct.unpack_from("<IHH", self._image, node)
            key = Span(name, node + 8, node + 8 + key_size)
            if key_size:
                self._keys.append((key, is_branch))
            if is_branch:
                yield Span(STRUCTURE, node, key.end)
                yield from self._page(name, (flags << 32 | size) * self._page_size)
                continue
            yield Span(STRUCTURE, node, key.start)
            if flags & NAMED_TABLE:
                yield key
                yield from self._table(key.of(self._image).decode(errors="replace"), key.end)
            elif flags & LARGE_VALUE:
                first = self._number("Q", key.end) * self._page_size
                yield Span(name, key.start, key.end + 8)
                yield Span(STRUCTURE, first, first + 8)
                yield Span(STRUCTURE, first + 10, first + HEADER)
                yield Span(name, first + HEADER, first + HEADER + size)
            else:
                yield Span(name, key.start, key.end + size)
