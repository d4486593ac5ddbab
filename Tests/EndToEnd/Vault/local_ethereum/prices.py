"""Two lists of gas prices for py-evm: today's, and those that the Glamsterdam fork has scheduled.

The scheduled list has EIP-8037 (new state), EIP-8038 (access to state), EIP-2780 (a transaction's base cost) and
EIP-7976 (the least cost of its data), and Osaka's EIP-7883 (modular exponentiation). It counts the gas of new state and
of execution as one sum, as the sender pays it. It does not reprice what the vault and its token never do: calls that
carry ether, contracts that create others, access lists and delegations.

VAULT_GAS=scheduled makes that list the default.
"""

import os
from dataclasses import dataclass
from typing import Any, cast

from eth.abc import ComputationAPI, MessageAPI, OpcodeAPI, SignedTransactionAPI
from eth.exceptions import OutOfGas
from eth.precompiles.modexp import extract_lengths, modexp
from eth.vm import opcode_values
from eth.vm.forks.prague import PragueVM
from eth.vm.forks.prague.computation import PragueComputation
from eth.vm.forks.prague.state import PragueState, PragueTransactionExecutor
from eth_typing import Address

BLOCK_GAS_LIMIT: int = 60_000_000

# EIP-8037
STATE_BYTE: int = 1_530
NEW_SLOT: int = 64 * STATE_BYTE
NEW_ACCOUNT: int = 120 * STATE_BYTE
# EIP-8038
COLD_ACCOUNT: int = 3_000
COLD_SLOT: int = 2_100
WARM: int = 100
SLOT_WRITE: int = 10_000
SLOT_CLEAR_REFUND: int = 11_616
CREATE_ACCESS: int = 12_000
# EIP-2780
TRANSACTION_BASE: int = 12_000
TRANSACTION_VALUE: int = 6_000
# EIP-7976
FLOOR_PER_BYTE: int = 64

# What py-evm charges by itself.
_PRAGUE_TRANSACTION: int = 21_000
_PRAGUE_CREATION: int = 32_000
_PRAGUE_COLD_ACCOUNT: int = 2_600
_PRAGUE_CODE_BYTE: int = 200
_CALL_STIPEND: int = 2_300
_MODEXP: bytes = (5).to_bytes(20)


def _sstore(computation: ComputationAPI) -> None:
    if computation.get_gas_remaining() <= _CALL_STIPEND:
        raise OutOfGas("a write needs more gas than a call's stipend")
    state, address = computation.state, computation.msg.storage_address
    if computation.msg.is_static:
        return PragueComputation.opcodes[opcode_values.SSTORE](computation=computation)
    slot, new = computation.stack_pop_ints(2)
    original = state.get_storage(address, slot, from_journal=False)
    current = state.get_storage(address, slot)
    gas = WARM if state.is_storage_warm(address, slot) else COLD_SLOT
    state.mark_storage_warm(address, slot)
    if new != current and current == original:
        gas += SLOT_WRITE + (NEW_SLOT if original == 0 else 0)
    computation.consume_gas(gas, "SSTORE")
    if new != current and original != 0 and 0 in (new, current):
        computation.refund_gas(SLOT_CLEAR_REFUND if new == 0 else -SLOT_CLEAR_REFUND)
    if new != current and new == original:
        computation.refund_gas(SLOT_WRITE)
        computation.return_gas(NEW_SLOT if original == 0 else 0)
    state.set_storage(address, slot, new)
    return None


def _with_cold_account(code: int, depth: int) -> Any:
    """Adds the dearer access to an opcode that has its address at this depth of the stack."""

    def run(computation: ComputationAPI) -> None:
        words = computation.stack_pop_ints(depth)
        for word in reversed(words):
            computation.stack_push_int(word)
        if not computation.state.is_address_warm(Address(words[-1].to_bytes(32)[-20:])):
            computation.consume_gas(COLD_ACCOUNT - _PRAGUE_COLD_ACCOUNT, "cold account")
        PragueComputation.opcodes[code](computation=computation)

    return run


def _modexp_gas(data: bytes) -> int:
    """For numbers of at most 32 bytes."""
    base_bytes, exponent_bytes, modulus_bytes = extract_lengths(data)
    assert max(base_bytes, exponent_bytes, modulus_bytes) <= 32
    exponent = int.from_bytes(data[96 + base_bytes : 96 + base_bytes + exponent_bytes])
    return max(500, 16 * (exponent.bit_length() - 1))


_ADDRESS_DEPTHS: dict[int, int] = {
    opcode_values.BALANCE: 1,
    opcode_values.EXTCODESIZE: 1,
    opcode_values.EXTCODEHASH: 1,
    opcode_values.EXTCODECOPY: 1,
    opcode_values.CALL: 2,
    opcode_values.STATICCALL: 2,
    opcode_values.DELEGATECALL: 2,
}


class _Computation(PragueComputation):
    opcodes = (
        PragueComputation.opcodes
        | {code: _with_cold_account(code, depth) for code, depth in _ADDRESS_DEPTHS.items()}
        | {opcode_values.SSTORE: cast(OpcodeAPI, _sstore)}
    )
    _precompiles = PragueComputation.get_precompiles() | {_MODEXP: modexp(gas_calculator=_modexp_gas)}

    def consume_gas(self, amount: int, reason: str) -> None:
        # py-evm has no other place in which to change the price of new code.
        if reason == "Write contract code for CREATE":
            size = amount // _PRAGUE_CODE_BYTE
            amount = size * STATE_BYTE + 6 * -(-size // 32)
        super().consume_gas(amount, reason)


def _base_gas(transaction: SignedTransactionAPI) -> int:
    if not transaction.to:
        return TRANSACTION_BASE + CREATE_ACCESS
    if transaction.to == transaction.sender:
        return TRANSACTION_BASE
    return TRANSACTION_BASE + COLD_ACCOUNT + (TRANSACTION_VALUE if transaction.value else 0)


class _Executor(PragueTransactionExecutor):
    def build_computation(self, message: MessageAPI, transaction: SignedTransactionAPI) -> ComputationAPI:
        gas = message.gas + _PRAGUE_TRANSACTION + (_PRAGUE_CREATION if message.is_create else 0)
        gas -= _base_gas(transaction)
        if (message.is_create or message.value) and self.vm_state.account_is_empty(message.storage_address):
            gas -= NEW_ACCOUNT
        message.gas = max(0, gas)
        if gas >= 0:
            return super().build_computation(message, transaction)
        computation = self.vm_state.get_computation(message, self.vm_state.get_transaction_context(transaction))
        computation.error = OutOfGas("a new account")
        return computation

    @staticmethod
    def calc_data_floor_gas(transaction: SignedTransactionAPI, gas_used: int, gas_refund: int) -> int:
        return max(0, _base_gas(transaction) + FLOOR_PER_BYTE * len(transaction.data) - (gas_used - gas_refund))


class _State(PragueState):
    computation_class = _Computation
    transaction_executor_class = _Executor


class _ScheduledVM(PragueVM):
    _state_class = _State


@dataclass(frozen=True)
class Prices:
    name: str
    vm: type[PragueVM]
    # The most gas that one transaction may ask for.
    transaction_gas_max: int
    # The least that a byte of a transaction's data costs, if it is zero and if it is not.
    floor_per_byte: tuple[int, int]

    def floor_gas(self, data: bytes) -> int:
        """The least gas that a transaction with this data must ask for. py-evm takes none below 21,000."""
        zeros = data.count(0)
        return _PRAGUE_TRANSACTION + self.floor_per_byte[0] * zeros + self.floor_per_byte[1] * (len(data) - zeros)


# EIP-7825 caps a transaction's gas. Under EIP-8037, the gas of new state is exempt.
TODAY: Prices = Prices("today", PragueVM, 2**24, (10, 40))
SCHEDULED: Prices = Prices("scheduled", _ScheduledVM, BLOCK_GAS_LIMIT, (FLOOR_PER_BYTE, FLOOR_PER_BYTE))
DEFAULT: Prices = {prices.name: prices for prices in (TODAY, SCHEDULED)}[os.environ.get("VAULT_GAS", TODAY.name)]
