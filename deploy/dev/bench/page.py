"""Writes the tables of the benchmark page and of the README from one run's samples.

A table stands between `<!-- measured: NAME -->` and `<!-- end -->`. page_tables.py defines each NAME, except that
`setting` is the sentence about the machine.
"""

import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from page_tables import TABLES, Table
from systems import BenchError
from table import Key, Samples

FILES: tuple[str, ...] = ("docs/benchmarks.md", "README.md")
BLOCK: re.Pattern[str] = re.compile(r"(<!-- measured: ([\w-]+) -->\n).*?(<!-- end -->)", re.DOTALL)


def needed(names: Iterable[str]) -> set[Key]:
    return {key for name in names for cells in TABLES[name].rows.values() for cell in cells for key in cell.keys}


def lacking(samples: Samples) -> list[str]:
    """The tables of which a figure has no sample."""
    return [name for name in TABLES if not all(samples.get(key) for key in needed([name]))]


def render(table: Table, samples: Samples) -> str:
    """The last column says how many samples each cell of a row has, or once for all if they have equally many."""
    lines = [[*table.headings, table.counted], ["---", *["---:"] * len(table.headings)]]
    for title, cells in table.rows.items():
        counts = [str(min(len(samples[key]) for key in cell.keys)) for cell in cells]
        count = counts[0] if len(set(counts)) == 1 else ", ".join(counts)
        lines.append([title, *(cell.text(samples) for cell in cells), count])
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def describe(setting: Mapping[str, Any]) -> str:
    vectors = "with" if setting["hasIFMA"] else "without"
    return (
        f"The figures are from release {setting['release']} on {setting['cores']} cores and {setting['gibibytes']} GiB "
        f"of memory. The processor is: {setting['processor']}, {vectors} AVX-512 IFMA."
    )


def write(root: Path, samples: Samples, setting: Mapping[str, Any]) -> None:
    """Changes no file unless every table can be written, and has exactly one place."""
    texts = {name: render(table, samples) for name, table in TABLES.items()} | {"setting": describe(setting)}
    pages = {root / file: (root / file).read_text() for file in FILES}
    places = sorted(found[2] for text in pages.values() for found in BLOCK.finditer(text))
    if places != sorted(texts):
        raise BenchError(f"{' and '.join(FILES)} must together have one place for each of: {', '.join(texts)}")
    for path, text in pages.items():
        path.write_text(BLOCK.sub(lambda found: f"{found[1]}\n{texts[found[2]]}\n\n{found[3]}", text))
