#!/usr/bin/env python3
"""Writes the reference tables of docs/spec from the sources. It needs no build.

A table stands between `<!-- generated: KIND PATH... -->` and `<!-- end -->`. KIND names a function below, and the paths
are the files to edit. They are read as `make format` lays them out; what cannot be read is an error.
"""

import argparse
import math
import re
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import takewhile
from pathlib import Path

Row = dict[str, str]
BLOCK = re.compile(r"(<!-- generated: ([^>]+) -->\n)(?:(?:\|.*)?\n)*(<!-- end -->)?")
STRING = r'"((?:[^"\\]|\\")*)"'
TYPE = re.compile(r"(?:\w+ )*?(?:struct|enum|class|actor|protocol|extension) ([\w.]+)")


class Unreadable(Exception):
    pass


def find(pattern: str, text: str, what: str) -> re.Match[str]:
    found = re.search(pattern, text)
    if not found:
        raise Unreadable(f"cannot find {what}")
    return found


def read(path: Path) -> str:
    """A file, or the Swift files in a folder."""
    files = sorted(path.rglob("*.swift")) if path.is_dir() else [path]
    return "".join(file.read_text("utf-8") for file in files)


@dataclass
class Declaration:
    scope: str
    code: str
    comment: str


def declarations(source: str) -> Iterator[Declaration]:
    """Public declarations and the cases of public enums, without bodies, and with their comments' first paragraphs."""
    lines = source.splitlines()
    types: list[tuple[str, bool]] = []
    comment: list[str] = []
    for number, line in enumerate(lines):
        code = line.lstrip()
        depth = (len(line) - len(code)) // 2
        if code.startswith("///"):
            comment.append(code[4:])
        elif not re.fullmatch(r"(@\w+)?", code):
            del types[depth:]
            is_case = code.startswith("case ") and 0 < depth == len(types) and types[-1][1]
            if is_case or re.match(r"(@\w+ )*public (?!import)", code):
                head = " ".join(lines[number : number + 20]) if re.search(r"\b(func|init|subscript)\b", code) else code
                head = " ".join(head.split("{")[0].split()).replace("( ", "(").replace(" )", ")")
                summary = " ".join(takewhile(bool, comment))
                yield Declaration(".".join(name for name, _ in types), head.split("public ")[-1], summary)
            if opened := TYPE.match(code):
                types.append((opened[1], code.startswith("public enum")))
            comment = []


def cases(source: str) -> Iterator[tuple[int, str, str]]:
    """The number, name and comment of each case of a file's first enum. A nested `Tag` may give the numbers."""
    found = [each for each in declarations(source) if each.code.startswith("case ")]
    tags = re.search(r"enum Tag: .*?\{([^}]*)", source)
    if tags and re.search("[=/]", tags[1]):
        raise Unreadable("a nested Tag must list only names")
    for index, case in enumerate(each for each in found if each.scope == found[0].scope):
        name, number = find(r"^case (\w+)(?:$|\(| = (\d+)$)", case.code, f"one case in '{case.code}'").groups()
        position = re.findall(r"\b(?!case\b)\w+", tags[1]).index(name) if tags else index
        yield int(number or position), name, case.comment


def rejections(path: Path) -> Iterator[Row]:
    source = read(path)
    for number, name, _ in sorted(cases(source)):
        message = find(rf"case \.{name}:\s+{STRING}\n", source, f"the message of {name}")[1]
        yield {"Number": str(number), "Name": f"`{name}`", "Message": message}


def actions(path: Path) -> Iterator[Row]:
    """Each `- Column: text` in a case's comment is a cell."""
    source = read(path)
    for number, name, comment in sorted(cases(source)):
        _, *parts = re.split(r"(?:^| )- ([A-Z]\w+): ", comment)
        if not parts:
            raise Unreadable(f"the action {name} needs a comment with its columns, such as '- Fields: ...'")
        row = {"Tag": str(number), "Action": f"`{name}`"} | dict(zip(parts[::2], parts[1::2], strict=True))
        if "var since" in source:
            row["Since"] = find(rf"var since[^}}]*?\.{name}\b[^:]*:\s+(\d+)", source, f"the version of {name}")[1]
        yield row


def network_parameters(path: Path) -> Iterator[Row]:
    source = read(path)
    for _, name, _ in cases(source):
        terms = rf"case \.{name}:\s+Terms\(\s*summary:\s+{STRING},\s+range: (\S+),\s+initial: (\w+),\s+since: (\d+)"
        summary, bounds, initial, since = find(terms, source, f"the terms of {name}").groups()
        safe = re.search(rf"return self == \.{name} \? (\S+)", source)
        bounds = " to ".join(f"{int(bound):,}" for bound in (safe[1] if safe else bounds).split("..."))
        yield {"Name": f"`{name}`", "Default": f"{int(initial):,}", "Range": bounds, "Since": since, "Meaning": summary}


# The engine's type for each section of a genesis file, and the properties that are not named after their keys.
SECTIONS = {
    "Risk": "RiskParameters",
    "Fees": "FeeSchedule",
    "Trading": "TradingRules",
    "Liquidation": "LiquidationParameters",
    "Custody": "CustodyTerms",
}
PROPERTIES = {"enabled": "isOn", "turnoverDays": "days"}
UNITS = {"Amount": (10**6, " USD"), "Quantity": (1000, " contracts"), "Timestamp": (10**9, "")}
SECONDS = {"Duration64.second": 1, "Duration64.minute": 60, "Duration64.hour": 3600, "Duration64.day": 86400}


def default(code: str, members: list[Declaration]) -> str:
    """A property's initial value, or else that of its argument, in the units of a genesis file."""
    name, kind = find(r"var (\w+)(?:: (\S+))?", code, f"a property in '{code}'").groups("")
    if kind.startswith("["):
        return "none"
    value = find(rf"\b{name}(?:: \w+)? = ([\w.* ]+)", ",".join(m.code for m in members), f"the default of {name}")[1]
    if value in ("true", "false"):
        return value
    scale, unit = UNITS.get(kind, (1, ""))
    product = math.prod(SECONDS.get(factor, 0) * 10**9 or int(factor) for factor in value.split(" * "))
    return f"{product / scale:.15g}{unit}"


def market_parameters(genesis: Path, model: Path) -> Iterator[Row]:
    keys, engine = list(declarations(read(genesis))), list(declarations(read(model)))
    for section, owner in SECTIONS.items():
        members = [each for each in engine if each.scope == owner]
        for key in re.findall(r"\bvar (\w+)", " ".join(k.code for k in keys if k.scope == f"GenesisFile.{section}")):
            name = PROPERTIES.get(key) or re.sub("(Ppm|Seconds)$", "", key)
            found = next((each for each in members if re.match(rf"var {name}\b", each.code) and each.comment), None)
            if not found:
                raise Unreadable(f"cannot find {owner}.{name} with a comment")
            value = default(found.code, members)
            yield {"Parameter": f"`{section.lower()}.{key}`", "Default": value, "Meaning": found.comment}


KINDS: list[Callable[..., Iterator[Row]]] = [
    rejections,
    actions,
    network_parameters,
    market_parameters,
]


def table(rows: list[Row]) -> str:
    columns = list(dict.fromkeys(column for row in rows for column in row))
    lines = [columns, ["---"] * len(columns), *([row.get(column, "") for column in columns] for row in rows)]
    texts = (" | ".join(cell.replace("|", r"\|") for cell in cells) for cells in lines)
    return "".join(" ".join(f"| {text} |".split()) + "\n" for text in texts)


def regenerated(page: str, root: Path) -> str:
    def block(found: re.Match[str]) -> str:
        name, *paths = found[2].split()
        rows = [row for kind in KINDS if kind.__name__ == name for row in kind(*(root / path for path in paths))]
        if not rows or not found[3]:
            raise Unreadable(f"the table '{found[2]}' has no rows, or no <!-- end --> after them")
        return f"{found[1]}\n{table(rows)}\n{found[3]}"

    return BLOCK.sub(block, page)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a table is stale")
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[2], help="the checkout")
    options = parser.parse_args()
    status = 0
    for path in sorted(options.root.glob("docs/spec/**/*.md")):
        name, old = path.relative_to(options.root), read(path)
        try:
            if (new := regenerated(old, options.root)) == old:
                continue
            if options.check:
                raise Unreadable("a table differs from its source; run `make docs`")
            path.write_text(new, "utf-8")
            print(f"wrote {name}")
        except (Unreadable, OSError, ValueError) as error:
            print(f"{name}: {error}", file=sys.stderr)
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
