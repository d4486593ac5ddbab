#!/usr/bin/env python3
"""Writes a new key for one swap to a file, and prints its address for `novation swap script`.

Wallets neither sign for a swap's script nor, as a rule, export keys. spend_swap.py signs with this one. It needs embit
(`pip install embit`).
"""

import argparse
import os
import secrets
import sys
from pathlib import Path

from embit import bech32, ec, hashes  # type: ignore[import-untyped, import-not-found, unused-ignore]


def write_new(path: Path, text: str) -> None:
    """Writes durably. It never replaces a file, whose key may still guard coins."""
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    directory = os.open(path.parent, os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("file", type=Path, help="new file for the key")
    parser.add_argument("--prefix", required=True, help="of the chain's addresses, such as bc or ltc")
    arguments = parser.parse_args()
    key = ec.PrivateKey(secrets.token_bytes(32))
    address = bech32.encode(arguments.prefix, 0, hashes.hash160(key.sec()))
    if address is None or not arguments.prefix.isalpha():
        parser.error("--prefix must be the lower-case letters before an address's 1, such as bc or ltc")
    try:
        write_new(arguments.file, key.wif() + "\n")
    except OSError as error:
        sys.exit(f"swap_key.py: {error}")
    print(address)


if __name__ == "__main__":
    main()
