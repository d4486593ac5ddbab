"""Compiled contracts: the vault as the release ships it, and the tests' own in contracts/."""

import functools
import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import vyper  # type: ignore[import-untyped]
from vyper.compiler.input_bundle import FilesystemInputBundle  # type: ignore[import-untyped]

ROOT: Path = Path(__file__).resolve().parents[3]
VAULT_SOURCES: Path = ROOT / "Sources/SDK/Contract"
VAULT_JSON: Path = ROOT / "Sources/SDK/Python/novation/vault/Vault.json"
TEST_SOURCES: Path = Path(__file__).resolve().parent / "contracts"


@dataclass(frozen=True)
class Artifact:
    abi: list[Any]
    bytecode: bytes


@functools.cache
def released_vault() -> Artifact:
    return _artifact(json.loads(VAULT_JSON.read_text()))


@functools.cache
def compiled(name: str) -> Artifact:
    """contracts/NAME.vy, which may import the vault's modules."""
    bundle = FilesystemInputBundle([VAULT_SOURCES, TEST_SOURCES])
    source = bundle.load_file(f"{name}.vy")
    return _artifact(vyper.compile_from_file_input(source, input_bundle=bundle, output_formats=["abi", "bytecode"]))


def _artifact(output: dict[str, Any]) -> Artifact:
    return Artifact(output["abi"], bytes.fromhex(output["bytecode"].removeprefix("0x")))
