#!/usr/bin/env python3
"""Prints a swap's secret if it is on standard input, and fails otherwise.

The input is the output of `getblock HASH 2`, `decoderawtransaction` or `novation export interchain`. Only its hash
identifies the secret, so neither a decoy nor an unusual witness hides it.
"""

import argparse
import hashlib
import re
import sys


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("hash", type=str.lower, help="SHA-256 hash of the secret")
    digest = parser.parse_args().hash
    if not re.fullmatch("[0-9a-f]{64}", digest):
        parser.error("the hash must be 64 hexadecimal digits")
    secret: str | None = None
    # To the end, so that the writer does not fail on a closed pipe.
    for line in sys.stdin.buffer:
        for word in re.findall(rb"\b[0-9a-f]{64}\b", line):
            if hashlib.sha256(bytes.fromhex(word.decode())).hexdigest() == digest:
                secret = word.decode()
    if secret is None:
        sys.exit("swap_secret.py: the input has no secret with this hash")
    print(secret)


if __name__ == "__main__":
    main()
