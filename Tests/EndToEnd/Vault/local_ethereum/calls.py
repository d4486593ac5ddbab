"""eth_call and eth_estimateGas. py-evm is slow, so each distinct call runs once for each block."""

import functools
from dataclasses import dataclass

from eth.exceptions import OutOfGas, Revert
from eth_abi.abi import decode
from eth_abi.exceptions import DecodingError
from eth_utils.exceptions import ValidationError

from . import documents
from .arguments import PricedCall
from .blocks import Block, Call, Machine
from .errors import REVERTED, RpcError

# The first four bytes of the hash of "Error(string)", with which a reason for reverting begins.
ERROR_SELECTOR: bytes = bytes.fromhex("08c379a0")
TRANSFER_GAS: int = 21_000


@dataclass(frozen=True)
class Outcome:
    output: bytes = b""
    # Before refunds, which are paid only at the end.
    gas_spent: int = 0
    has_reverted: bool = False
    failure: str | None = None


def output(machine: Machine, block: Block, priced: PricedCall) -> bytes:
    return _successful(machine, block, priced).output


def estimate(machine: Machine, block: Block, priced: PricedCall) -> int:
    """geth searches for the least gas that suffices. This runs the call once, and adds a margin.

    The margin covers the 64th of its gas that a contract must keep when it calls another.
    """
    spent = _successful(machine, block, priced).gas_spent
    floor = machine.prices.floor_gas(priced.call.data)
    gas = spent if spent == TRANSFER_GAS else max(spent + spent // 20 + 2_300, floor)
    if priced.fee_cap:
        balance = machine.state_after(block).get_balance(priced.call.sender)
        affordable = (balance - priced.call.value) // priced.fee_cap
        if gas > affordable:
            raise RpcError(f"gas required exceeds allowance ({affordable})")
    return gas


def _successful(machine: Machine, block: Block, priced: PricedCall) -> Outcome:
    if priced.chain_id not in (None, machine.chain_id):
        raise RpcError(f"chainId does not match node's (have={priced.chain_id}, want={machine.chain_id})")
    if 0 < priced.fee_cap < block.base_fee:
        fees = f"maxFeePerGas: {priced.fee_cap}, baseFee: {block.base_fee}"
        raise RpcError(f"err: max fee per gas less than block base fee: {fees}")
    outcome = _run(machine, block, priced.call)
    if outcome.has_reverted:
        raise RpcError(_revert_message(outcome.output), REVERTED, documents.data(outcome.output))
    if outcome.failure is not None:
        raise RpcError(outcome.failure)
    return outcome


@functools.lru_cache(maxsize=256)
def _run(machine: Machine, block: Block, call: Call) -> Outcome:
    if call.value and call.value > machine.state_after(block).get_balance(call.sender):
        return Outcome(failure="err: insufficient funds for gas * price + value")
    if call.gas < machine.prices.floor_gas(call.data):
        return Outcome(failure="err: intrinsic gas too low")
    try:
        computation = machine.call(block, call)
    except ValidationError as error:
        return Outcome(failure=f"err: {error}")
    if computation.is_success:
        return Outcome(computation.output, call.gas - computation.get_gas_remaining())
    if isinstance(computation.error, Revert):
        return Outcome(computation.output, has_reverted=True)
    return Outcome(failure="out of gas" if isinstance(computation.error, OutOfGas) else str(computation.error))


def _revert_message(revert_data: bytes) -> str:
    if not revert_data.startswith(ERROR_SELECTOR):
        return "execution reverted"
    try:
        return f"execution reverted: {decode(['string'], revert_data[4:])[0]}"
    except (DecodingError, UnicodeDecodeError):
        return "execution reverted"
