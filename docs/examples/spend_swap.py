#!/usr/bin/env python3
"""Signs a transaction that claims or refunds the coins of a swap, and prints it for `sendrawtransaction`.

Wallets do not sign for scripts that they do not know, so this does it with embit (`pip install embit`). It reads the
private key of the claim or refund address, as swap_key.py writes it (WIF), from standard input. A claim publishes the
secret, so none is printed unless it passes the checks that docs/swaps.md lists.
"""

import argparse
import codecs
import hashlib
import json
import math
import re
import sys
import time
from dataclasses import dataclass
from decimal import Decimal, InvalidOperation
from pathlib import Path

from embit import base58, bech32, ec, hashes  # type: ignore[import-untyped, import-not-found, unused-ignore]
from embit.base import EmbitError  # type: ignore[import-untyped, import-not-found, unused-ignore]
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
# Smaller lock times are block heights.
REFUND_TIMES: range = range(500_000_000, 2**32)
CONFIRMATIONS: int = 6
# Miners can put the chain's clock two hours ahead, and the claim needs time to confirm.
HOURS_LEFT: float = 3
FEE_PERCENT_MAX: int = 10
# Litecoin relays no smaller payment to a version 0 address. Bitcoin's limit is lower.
PAYMENT_UNITS_MIN: int = 3_300
# Anybody can pay dust to the lock's address, which must not make a refund too large to relay.
INPUTS_MAX: int = 20


@dataclass(frozen=True)
class Lock:
    address: str
    script: bytes
    hash: bytes
    claim_address: str
    refund_address: str
    refund_time: int


@dataclass(frozen=True)
class Output:
    """One payment to the lock's address."""

    txid: bytes
    index: int
    units: int
    confirmations: int


def decode_text(data: bytes, name: str) -> str:
    """UTF-8, or UTF-16 after a byte order mark, as PowerShell's `>` writes it."""
    try:
        if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
            # An odd byte at the end is what remains of a line ending after a Unix tool has edited the file.
            return data[: len(data) // 2 * 2].decode("utf-16")
        return data.decode("utf-8-sig")
    except UnicodeError:
        raise ValueError(f"{name} is not UTF-8 or UTF-16 text") from None


def read_text(path: Path) -> str:
    return decode_text(path.read_bytes(), str(path))


def format_coins(units: int) -> str:
    return f"{Decimal(units) / UNITS_PER_COIN:.8f}"


def chain_of(address: str) -> str:
    return address.rpartition("1")[0].lower()


def witness_program(address: str, chain: str) -> bytes:
    version, program = bech32.decode(chain, address)
    if version != 0:
        raise ValueError(f"{address} is not a version 0 bech32 address that starts with {chain}1")
    return bytes(program)


def push(data: bytes) -> bytes:
    return bytes([len(data)]) + data


def output_script(address: str, chain: str) -> bytes:
    return b"\x00" + push(witness_program(address, chain))


def lock_script(digest: bytes, claim_key_hash: bytes, refund_key_hash: bytes, refund_time: int) -> bytes:
    """The script of docs/spec/networks/swaps.md."""
    deadline = refund_time.to_bytes(4 if refund_time < 2**31 else 5, "little")
    claim = b"\x82\x01\x20\x88\xa8" + push(digest) + b"\x88\x76\xa9" + push(claim_key_hash)
    refund = push(deadline) + b"\xb1\x75\x76\xa9" + push(refund_key_hash)
    return b"\x63" + claim + b"\x67" + refund + b"\x68\x88\xac"


def read_lock(path: Path) -> Lock:
    """The file may come from the other party, so its script and address must follow from its terms."""
    try:
        fields = json.loads(read_text(path))
        lock = Lock(
            address=str(fields["address"]),
            script=bytes.fromhex(fields["script"]),
            hash=bytes.fromhex(fields["hash"]),
            claim_address=str(fields["claimAddress"]),
            refund_address=str(fields["refundAddress"]),
            refund_time=int(fields["refundTime"]),
        )
    except (KeyError, OverflowError, TypeError, ValueError) as error:
        raise ValueError(f"{path} is not the output of `novation swap script --json`: {error}") from None
    chain = chain_of(lock.address)
    claim, refund = witness_program(lock.claim_address, chain), witness_program(lock.refund_address, chain)
    if (len(lock.hash), len(claim), len(refund)) != (32, 20, 20) or lock.refund_time not in REFUND_TIMES:
        raise ValueError(f"{path} has an invalid hash, key address or refund time")
    if lock.script != lock_script(lock.hash, claim, refund, lock.refund_time):
        raise ValueError(f"the script in {path} does not match its hash, addresses and refund time")
    if witness_program(lock.address, chain) != hashlib.sha256(lock.script).digest():
        raise ValueError(f"the address in {path} does not match its script")
    return lock


def read_secret(path: Path, lock: Lock) -> bytes:
    digits = "".join(read_text(path).split())
    if not re.fullmatch("[0-9a-fA-F]{64}", digits):
        raise ValueError(f"{path} does not hold a secret of 64 hexadecimal digits")
    secret = bytes.fromhex(digits)
    if hashlib.sha256(secret).digest() != lock.hash:
        raise ValueError(f"the secret in {path} does not have the lock's hash")
    return secret


def read_key(address: str, role: str) -> bytes:
    text = decode_text(sys.stdin.buffer.read(), "standard input").strip()
    try:
        # The first byte names the chain, and is ignored.
        key = bytes(base58.decode_check(text)[1:33])
        public = ec.PrivateKey(key).sec()
    except (EmbitError, ValueError):
        raise ValueError("standard input does not hold a private key in WIF") from None
    if hashes.hash160(public) != witness_program(address, chain_of(address)):
        raise ValueError(f"the key does not belong to the {role} address {address}")
    return key


def transaction_outputs(digits: str, locked: bytes) -> list[Output]:
    """A transaction does not show that it is in a block, or even valid."""
    try:
        raw = bytes.fromhex(digits)
        source = Transaction.parse(raw)
        is_complete = source.serialize() == raw
    except (EmbitError, IndexError, OverflowError, RuntimeError, TypeError, ValueError):
        is_complete = False
    if not is_complete:
        raise ValueError("the funding transaction is malformed")
    txid = source.txid()
    return [
        Output(txid, index, out.value, 0) for index, out in enumerate(source.vout) if out.script_pubkey.data == locked
    ]


def scanned_outputs(path: Path, locked: bytes) -> list[Output]:
    try:
        scan = json.loads(read_text(path), parse_float=Decimal)
        return [
            Output(
                txid=bytes.fromhex(unspent["txid"]),
                index=int(unspent["vout"]),
                units=int(Decimal(unspent["amount"]) * UNITS_PER_COIN),
                confirmations=scan["height"] - unspent["height"] + 1,
            )
            for unspent in scan["unspents"]
            if unspent["scriptPubKey"] == locked.hex()
        ]
    except (ArithmeticError, KeyError, TypeError, ValueError) as error:
        raise ValueError(f"{path} is not the output of `scantxoutset`: {error}") from None


def is_transaction(funding: str) -> bool:
    return re.fullmatch(r"[0-9a-fA-F\s]*", funding) is not None


def read_outputs(funding: str, lock: Lock) -> list[Output]:
    """Largest first, and at least one."""
    locked = output_script(lock.address, chain_of(lock.address))
    if is_transaction(funding):
        outputs = transaction_outputs(funding, locked)
        problem = f"the funding transaction pays nothing to {lock.address}"
    else:
        outputs = scanned_outputs(Path(funding), locked)
        problem = f"the scan shows no confirmed, unspent coins at {lock.address}"
    if not outputs:
        raise ValueError(problem)
    return sorted(outputs, key=lambda output: -output.units)


def agreed_output(outputs: list[Output], amount: int, confirmations: int, is_scan: bool) -> Output:
    """One output must hold everything: with many small ones, the other party could make the claim too dear to send."""
    output = outputs[0]
    if output.units < amount:
        raise ValueError(f"the lock's largest output holds {format_coins(output.units)}, not {format_coins(amount)}")
    if output.confirmations < confirmations:
        if not is_scan:
            raise ValueError("a transaction shows no confirmations; give a file with the output of `scantxoutset`")
        raise ValueError(f"the coins have {output.confirmations} of {confirmations} confirmations")
    return output


def check_deadline(lock: Lock, hours_min: float) -> None:
    hours = (lock.refund_time - time.time()) / 3600
    if hours <= 0:
        raise ValueError("the refund time has passed, so the other party can take the coins back")
    if not hours >= hours_min:
        raise ValueError(f"the refund time is {hours:.2f} hours away, and --hours-left requires {hours_min:g}")


def sign(
    outputs: list[Output], script: bytes, key: bytes, branch: list[bytes], payment: tuple[int, bytes], lock_time: int
) -> bytes:
    """`payment` is units and an output script. `branch` is the witness items that select claim or refund."""
    transaction = Transaction(
        vin=[TransactionInput(output.txid, output.index, sequence=SEQUENCE) for output in outputs],
        vout=[TransactionOutput(payment[0], Script(payment[1]))],
        locktime=lock_time,
    )
    signer = ec.PrivateKey(key)
    for index, output in enumerate(outputs):
        signature = signer.sign(transaction.sighash_segwit(index, Script(script), output.units)).serialize() + SIGN_ALL
        transaction.vin[index].witness = Witness([signature, signer.sec(), *branch, script])
    return bytes(transaction.serialize())


def check_fee_rate(raw: bytes, fee: int) -> None:
    """Nodes relay from one unit per virtual byte (BIP 141)."""
    witness_bytes = 2 + sum(len(spent.witness.serialize()) for spent in Transaction.parse(raw).vin)
    size = math.ceil(len(raw) - witness_bytes * 3 / 4)
    if fee < size:
        raise ValueError(f"nodes do not relay this transaction for a fee below {format_coins(size)}")


def spend(arguments: argparse.Namespace) -> bytes:
    lock = read_lock(arguments.lock)
    secret = read_secret(arguments.secret_file, lock) if arguments.secret_file else None
    address, role = (lock.refund_address, "refund") if secret is None else (lock.claim_address, "claim")
    key = read_key(address, role)
    payee = output_script(address if arguments.to is None else arguments.to, chain_of(lock.address))
    outputs = read_outputs(arguments.funding, lock)[:INPUTS_MAX]
    reveals_secret = secret is not None and not arguments.revealed
    if reveals_secret:
        check_deadline(lock, arguments.hours_left)
        is_scan = not is_transaction(arguments.funding)
        outputs = [agreed_output(outputs, arguments.amount, arguments.confirmations, is_scan)]
    units, fee = sum(output.units for output in outputs), arguments.fee
    if fee < 0 or units - fee < PAYMENT_UNITS_MIN:
        raise ValueError(f"the fee must be above zero, and leave more than dust of the {format_coins(units)} locked")
    if reveals_secret and fee * 100 > units * FEE_PERCENT_MAX:
        raise ValueError(f"the fee is more than {FEE_PERCENT_MAX} % of the {format_coins(units)} locked")
    branch, lock_time = ([b""], lock.refund_time) if secret is None else ([secret, b"\x01"], 0)
    raw = sign(outputs, lock.script, key, branch, (units - fee, payee), lock_time)
    check_fee_rate(raw, fee)
    return raw


def coins(text: str) -> int:
    """A number of coins, in units."""
    try:
        value = Decimal(text)
        if -(10**10) < value < 10**10:
            return math.ceil(value * UNITS_PER_COIN)
    except InvalidOperation:
        pass
    raise argparse.ArgumentTypeError(f"{text} is not a number of coins")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lock", type=Path, help="the output of `novation swap script --json`")
    parser.add_argument("funding", help="a file with the output of `scantxoutset`, or a transaction in hexadecimal")
    parser.add_argument("--secret-file", type=Path, help="claim with this secret (default: refund)")
    parser.add_argument("--to", help="address to pay (default: the key's)")
    parser.add_argument("--fee", type=coins, default="0.0001", help="in coins (default: 0.0001)")
    claim = parser.add_argument_group("conditions of a claim")
    exclusive = claim.add_mutually_exclusive_group()
    exclusive.add_argument("--amount", type=coins, help="the agreed coins")
    exclusive.add_argument("--revealed", action="store_true", help="the secret is public: take any amount, at any time")
    claim.add_argument("--confirmations", type=int, default=CONFIRMATIONS, help="of the coins (default: %(default)s)")
    claim.add_argument("--hours-left", type=float, default=HOURS_LEFT, help="to the refund time (default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.amount is not None and arguments.amount <= 0:
        parser.error("--amount must be above zero")
    if arguments.secret_file is None and (arguments.amount is not None or arguments.revealed):
        parser.error("a claim needs --secret-file")
    if arguments.secret_file is not None and arguments.amount is None and not arguments.revealed:
        parser.error("a claim publishes the secret: give the agreed --amount, or --revealed if it is public already")
    return arguments


def main() -> None:
    try:
        print(spend(parse_arguments()).hex())
    except (OSError, ValueError) as error:
        sys.exit(f"spend_swap.py: {error}")


if __name__ == "__main__":
    main()
