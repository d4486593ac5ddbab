"""Writes the tables of the benchmark page and of the README from one run's samples.

A table stands between `<!-- measured: NAME -->` and `<!-- end -->`. page_tables.py defines each NAME, except that
`setting` is the sentence about the machine.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from page_cells import Cell
from page_tables import TABLES, Table
from systems import BenchError
from table import RELEASES, Key, Samples

FILES: tuple[str, ...] = ("docs/benchmarks.md", "README.md")
BLOCK: re.Pattern[str] = re.compile(r"(<!-- measured: ([\w-]+) -->\n).*?(<!-- end -->)", re.DOTALL)


def needed(names: Iterable[str]) -> set[Key]:
    return {key for name in names for cells in TABLES[name].rows.values() for cell in cells for key in cell.keys}


def lacking(samples: Samples) -> list[str]:
    """The tables of which a figure has no sample."""
    return [name for name in TABLES if not all(samples.get(key) for key in needed([name]))]


def lines_of(table: Table, samples: Samples, baseline: str) -> list[list[str]]:
    """The last column says how many samples each cell of a row has, or once for all if they have equally many."""
    lines = [[*table.headings, table.counted]]
    for title, cells in table.rows.items():
        counts = [min(len(samples.get(key, ())) for key in cell.keys) for cell in cells]
        count = str(counts[0]) if len(set(counts)) == 1 else ", ".join(map(str, counts))
        texts = [cell.text(samples) if runs else "not measured" for cell, runs in zip(cells, counts, strict=True)]
        lines.append([title.replace("{baseline}", baseline), *texts, count])
    return lines


def aligned(table: Table, samples: Samples, baseline: str) -> str:
    """For a terminal."""
    lines = lines_of(table, samples, baseline)
    widths = [max(map(len, column)) for column in zip(*lines, strict=True)]
    return "\n".join("  ".join(map(str.ljust, line, widths)).rstrip() for line in lines)


def render(table: Table, samples: Samples, baseline: str = RELEASES["previous"]) -> str:
    lines = lines_of(table, samples, baseline)
    lines.insert(1, ["---", *["---:"] * len(table.headings)])
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def describe(setting: Mapping[str, Any]) -> str:
    vectors = "with" if setting["hasIFMA"] else "without"
    return (
        f"The figures are from release {setting['release']} on {setting['cores']} cores and {setting['gibibytes']} GiB "
        f"of memory. The processor is: {setting['processor']}, {vectors} AVX-512 IFMA."
    )


def write(root: Path, samples: Samples, setting: Mapping[str, Any]) -> None:
    """Changes no file unless every table can be written, and has exactly one place."""
    if names := lacking(samples):
        raise BenchError(f"these tables lack a figure: {', '.join(names)}")
    write_some(root, {name: render(table, samples) for name, table in TABLES.items()} | {"setting": describe(setting)})


def write_lines(root: Path, samples: Samples) -> int:
    """Rewrites only those lines of the tables that have samples for all their figures. Returns how many there are."""
    places = {found[2]: found[0] for file in FILES for found in BLOCK.finditer((root / file).read_text())}
    texts: dict[str, str] = {}
    count = 0
    for name, table in TABLES.items():
        rows = {title: cells for title, cells in table.rows.items() if is_measured(cells, samples)}
        if rows:
            lines = render(replace(table, rows=rows), samples).splitlines()[2:]
            texts[name] = with_lines(name, places.get(name, ""), lines)
            count += len(lines)
    write_some(root, texts)
    return count


def is_measured(cells: Iterable[Cell], samples: Samples) -> bool:
    return all(samples.get(key) for cell in cells for key in cell.keys)


def with_lines(name: str, place: str, lines: Iterable[str]) -> str:
    """The table that stands in a place, with these lines instead of those that have the same titles."""
    by_title = {line.split(" | ")[0]: line for line in place.splitlines() if line.startswith("| ")}
    for line in lines:
        title = line.split(" | ")[0]
        if title not in by_title:
            raise BenchError(f"the table {name} has no line that begins with: {title}")
        by_title[title] = line
    return "\n".join(by_title.values())


def write_some(root: Path, texts: Mapping[str, str]) -> None:
    """Leaves the other places as they are."""

    def filled(found: re.Match[str]) -> str:
        return f"{found[1]}\n{texts[found[2]]}\n\n{found[3]}" if found[2] in texts else found[0]

    names = [*TABLES, "setting"]
    pages = {root / file: (root / file).read_text() for file in FILES}
    places = sorted(found[2] for text in pages.values() for found in BLOCK.finditer(text))
    if places != sorted(names):
        raise BenchError(f"{' and '.join(FILES)} must together have one place for each of: {', '.join(names)}")
    for path, text in pages.items():
        path.write_text(BLOCK.sub(filled, text))
