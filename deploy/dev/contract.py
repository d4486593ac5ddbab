#!/usr/bin/env python3
"""Compiles the vault, and writes the result where the Python package ships it. `make contract` runs this.

The compiler sees the sources under their bare names, so every checkout gives the same bytes. Those include a hash of
the sources, so a changed comment changes them too.
"""

import argparse
import json
import sys
from pathlib import Path, PurePath

import vyper  # type: ignore[import-untyped]
from vyper.compiler.input_bundle import JSONInputBundle  # type: ignore[import-untyped]
from vyper.exceptions import VyperException  # type: ignore[import-untyped]

ROOT: Path = Path(__file__).resolve().parents[2]
SOURCES: Path = ROOT / "Sources/SDK/Contract"
ARTIFACT: Path = ROOT / "Sources/SDK/Python/novation/vault/Vault.json"


def compiled_vault() -> str:
    files = {PurePath(file.name): {"content": file.read_text()} for file in SOURCES.glob("*.vy")}
    bundle = JSONInputBundle(files, search_paths=[PurePath(".")])
    output = vyper.compile_from_file_input(
        bundle.load_file("Vault.vy"), input_bundle=bundle, output_formats=["abi", "bytecode", "bytecode_runtime"]
    )
    artifact = {
        "compiler": f"vyper {vyper.__version__}",
        "abi": output["abi"],
        "bytecode": output["bytecode"],
        # A deployed vault has this code, followed by the values of its immutable variables.
        "runtimeBytecode": output["bytecode_runtime"],
    }
    return json.dumps(artifact, indent=1) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--out", type=Path, default=ARTIFACT, metavar="FILE", help="write to this file instead")
    arguments = parser.parse_args()
    try:
        arguments.out.write_text(compiled_vault())
    except (VyperException, OSError) as error:
        sys.exit(f"novation: {error}")


if __name__ == "__main__":
    main()
