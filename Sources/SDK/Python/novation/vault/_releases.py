"""The releases of the contract that this package serves, told apart by their code.

A deployed vault never changes. Today's ABI only adds to that of 0.6.0, so its code's hashes are all that is kept of it.
"""

import json
from dataclasses import dataclass
from hashlib import sha256
from importlib.resources import files

from .._documents import Document

COMPILED: Document = json.loads(files("novation.vault").joinpath("Vault.json").read_text())
CREATION_CODE: bytes = bytes.fromhex(COMPILED["bytecode"].removeprefix("0x"))
# Vyper appends a word to the code for each immutable value.
_IMMUTABLE_BYTES: int = 6 * 32


@dataclass(frozen=True)
class Release:
    # The hashes are SHA-256, in hexadecimal. The constructor's arguments follow the creation code.
    creation_length: int
    creation_hash: str
    runtime_hash: str
    # Whether it can follow a succession of group keys, and can take deposits while it is frozen.
    follows: bool
    # Whether a request draws the daily allowance. Otherwise a payment does, and may be refused for it.
    queues: bool
    # Whether it shows a request that has been paid.
    shows_past_requests: bool

    def arguments_in(self, creation: bytes) -> bytes | None:
        """What follows the code in a transaction's data, if it is this release's."""
        is_own = sha256(creation[: self.creation_length]).hexdigest() == self.creation_hash
        return creation[self.creation_length :] if is_own else None


CURRENT: Release = Release(
    creation_length=len(CREATION_CODE),
    creation_hash=sha256(CREATION_CODE).hexdigest(),
    runtime_hash=sha256(bytes.fromhex(COMPILED["runtimeBytecode"].removeprefix("0x"))).hexdigest(),
    follows=True,
    queues=True,
    shows_past_requests=True,
)
_RELEASE_0_6_0: Release = Release(
    creation_length=27_756,
    creation_hash="7ac3ea8b6cec86fc5fa2e5b1bb207ca5ff1d8c07b95ce530824b34a92984db12",
    runtime_hash="f7de6ecf05105d626786b1bfca2e79422c4ff0cda956c16e916ac73924a6347f",
    follows=False,
    queues=False,
    shows_past_requests=False,
)


def release_with(code: bytes) -> Release | None:
    """`code` is that of a deployed contract."""
    runtime_hash = sha256(code[:-_IMMUTABLE_BYTES]).hexdigest()
    return next((release for release in (CURRENT, _RELEASE_0_6_0) if release.runtime_hash == runtime_hash), None)
