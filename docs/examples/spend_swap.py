#!/usr/bin/env python3
"""Signs a transaction that claims or refunds the coins of a swap, and prints it for `sendrawtransaction`.

Wallets do not sign for scripts that they do not know, so this does it with embit (`pip install embit`). It reads the
private key of the claim or refund address, as `dumpprivkey` prints it, from standard input.
"""

import argparse
import json
import sys
from decimal import Decimal
from pathlib import Path

from embit import base58, bech32, ec  # type: ignore[import-untyped, import-not-found, unused-ignore]
from embit.script import Script, Witness  # type: ignore[import-untyped, import-not-found, unused-ignore]
from embit.transaction import (  # type: ignore[import-untyped, import-not-found, unused-ignore]
    Transaction,
    TransactionInput,
    TransactionOutput,
)

UNITS_PER_COIN: int = 100_000_000
SIGN_ALL: bytes = b"\x01"
# Any sequence number below the largest turns the lock time on. This one also allows a higher fee later.
SEQUENCE: int = 0xFFFFFFFD


def output_script(address: str) -> bytes:
    version, program = bech32.decode(address.rpartition("1")[0].lower(), address)
    if version != 0:
        raise ValueError(f"{address} is not a bech32 address")
    return bytes([0, len(program), *program])


def spend(lock: dict[str, str], funding: str, secret: bytes | None, key: str, fee: int) -> str:
    """Without a secret, the transaction is a refund."""
    source = Transaction.parse(bytes.fromhex(funding))
    locked: bytes = output_script(lock["address"])
    places: list[int] = [place for place, output in enumerate(source.vout) if output.script_pubkey.data == locked]
    if not places:
        raise ValueError(f"the funding transaction pays nothing to {lock['address']}")
    value: int = source.vout[places[0]].value
    if not 0 <= fee < value:
        raise ValueError("the fee must be less than the locked amount")
    payee: bytes = output_script(lock["refundAddress" if secret is None else "claimAddress"])
    transaction = Transaction(
        vin=[TransactionInput(source.txid(), places[0], sequence=SEQUENCE)],
        vout=[TransactionOutput(value - fee, Script(payee))],
        locktime=int(lock["refundTime"]) if secret is None else 0,
    )
    script: bytes = bytes.fromhex(lock["script"])
    # The first byte names the chain, and is ignored.
    signer = ec.PrivateKey(base58.decode_check(key)[1:33])
    signature: bytes = signer.sign(transaction.sighash_segwit(0, Script(script), value)).serialize() + SIGN_ALL
    branch: list[bytes] = [b""] if secret is None else [secret, b"\x01"]
    transaction.vin[0].witness = Witness([signature, signer.get_public_key().sec(), *branch, script])
    return str(transaction.serialize().hex())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lock", type=Path, help="the output of `novation swap script --json`")
    parser.add_argument("funding", help="the transaction that paid the lock's address, in hexadecimal")
    parser.add_argument("--secret-file", type=Path, help="claim with this secret (default: refund)")
    parser.add_argument("--fee", type=Decimal, default=Decimal("0.0001"), help="in coins (default: 0.0001)")
    arguments: argparse.Namespace = parser.parse_args()
    try:
        secret: bytes | None = bytes.fromhex(arguments.secret_file.read_text()) if arguments.secret_file else None
        lock: dict[str, str] = json.loads(arguments.lock.read_text())
        print(spend(lock, arguments.funding, secret, sys.stdin.read().strip(), int(arguments.fee * UNITS_PER_COIN)))
    except (OSError, KeyError, ValueError) as error:
        sys.exit(f"spend_swap.py: {error}")


if __name__ == "__main__":
    main()
