#!/usr/bin/env python3
"""Writes the schemas of docs/openapi.yaml and the Python models from the answers' Swift types. It needs no build.

An answer is a struct whose `Codable` conformance the compiler writes. An optional property is absent without a value,
and a `@Nullable` one is null. The typealiases in APIModel/TextKinds.swift say what a string holds. A doc comment is the
description, and may end with lines such as `- Values: buy, sell`, `- Count: 9`, `- Pattern:` and `- Format:`.
"""

import argparse
import sys
from pathlib import Path

import python_models
import schemas
from catalog import Catalog
from swift_types import SwiftTypes, Unreadable

FOLDERS = ["Sources/SDK/APIModel", "Sources/Node/Server"]
NAMES = "deploy/dev/answers/names.toml"
DESCRIPTION = "docs/openapi.yaml"
MODELS = "Sources/SDK/Python/novation/models/_answers.py"


def stale_files(root: Path) -> dict[str, str]:
    """The right text of each file that has another."""
    catalog = Catalog(SwiftTypes([root / folder for folder in FOLDERS]), root / NAMES)
    old = {name: (root / name).read_text("utf-8") for name in (DESCRIPTION, MODELS)}
    new = {DESCRIPTION: schemas.regenerated(old[DESCRIPTION], catalog), MODELS: python_models.generated(catalog)}
    return {name: text for name, text in new.items() if text != old[name]}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a file is stale")
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[3], help="the checkout")
    options = parser.parse_args()
    try:
        stale = stale_files(options.root)
    except (Unreadable, OSError, ValueError) as error:
        print(f"the answers' types: {error}", file=sys.stderr)
        return 1
    for name, text in stale.items():
        if options.check:
            print(f"{name}: it differs from the answers' Swift types; run `make docs`", file=sys.stderr)
        else:
            (options.root / name).write_text(text, "utf-8")
            print(f"wrote {name}")
    return 1 if stale and options.check else 0


if __name__ == "__main__":
    sys.exit(main())
