"""Runs contracts on revm, which is far faster than py-evm. It has no blocks and no signatures, and a clock to set.

Its rules are Cancun's, and it keeps storage warm between calls, so its gas says nothing. test_contract_gas.py runs the
later rules.
"""

import re
from collections.abc import Callable, Sequence
from typing import Any

import pyrevm
from artifacts import Artifact
from eth_abi.abi import decode, encode
from eth_utils.abi import collapse_if_tuple, event_abi_to_log_topic, function_abi_to_4byte_selector

CHAIN_ID: int = 1337
# The sender of calls for which it should not matter.
ANYBODY: str = "0x" + "a0" * 20

Event = tuple[str, dict[str, Any]]


class Reverted(Exception):
    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        # Empty if the contract gave none.
        self.reason: str = reason


class Interface:
    """Encodes a contract's calls, and decodes its results and events. A struct is decoded as a dictionary."""

    def __init__(self, artifact: Artifact) -> None:
        self._artifact: Artifact = artifact
        self._functions: dict[str, Any] = {item["name"]: item for item in artifact.abi if item["type"] == "function"}
        self._events: dict[bytes, Any] = {
            event_abi_to_log_topic(item): item for item in artifact.abi if item["type"] == "event"
        }

    def creation(self, *arguments: object) -> bytes:
        inputs = [field for item in self._artifact.abi if item["type"] == "constructor" for field in item["inputs"]]
        return self._artifact.bytecode + encode(_types(inputs), arguments)

    def calldata(self, name: str, *arguments: object) -> bytes:
        function = self._functions[name]
        return function_abi_to_4byte_selector(function) + encode(_types(function["inputs"]), arguments)

    def result(self, name: str, output: bytes) -> Any:
        values = _decoded(self._functions[name]["outputs"], output)
        return values[0] if len(values) == 1 else tuple(values)

    def event(self, topics: list[bytes], data: bytes) -> Event:
        event = self._events[topics[0]]
        indexed = [field for field in event["inputs"] if field["indexed"]]
        plain = [field for field in event["inputs"] if not field["indexed"]]
        values = _decoded(indexed, b"".join(topics[1:])) + _decoded(plain, data)
        return event["name"], {field["name"]: value for field, value in zip(indexed + plain, values, strict=True)}


class Evm:
    def __init__(self, now: int) -> None:
        self.now: int = now
        self._machine: pyrevm.EVM = pyrevm.EVM(pyrevm.Env(pyrevm.CfgEnv(chain_id=CHAIN_ID)), spec_id="CANCUN")

    def deploy(self, artifact: Artifact, *arguments: object) -> "Deployed":
        interface = Interface(artifact)
        address = self._run(lambda: self._machine.deploy(ANYBODY, interface.creation(*arguments)))
        return Deployed(self, address, interface)

    def call(self, sender: str, address: str, calldata: bytes, value: int = 0) -> bytes:
        if value:
            self._machine.set_balance(sender, value)
        return bytes(self._run(lambda: self._machine.message_call(sender, address, calldata, value)))

    def store(self, address: str, slot: int, word: int) -> None:
        """Writes storage from outside, as the code that creates a contract could."""
        self._machine.insert_account_storage(address, slot, word)

    def logs(self, address: str) -> list[tuple[list[bytes], bytes]]:
        """The topics and the data of what this contract logged in the latest call."""
        result = self._machine.result
        return [log.data for log in (result.logs if result else []) if log.address.lower() == address]

    def _run(self, action: Callable[[], Any]) -> Any:
        self._machine.set_block_env(pyrevm.BlockEnv(timestamp=self.now))
        self._machine.reset_transient_storage()
        try:
            return action()
        except RuntimeError as error:
            # pyrevm gives the output of a revert only as a part of this text.
            match = re.match(r"Revert \{.* output: 0x([0-9a-f]*)", str(error))
            if match is None:
                raise
            output = bytes.fromhex(match[1])
            raise Reverted(decode(["string"], output[4:])[0] if output else "") from None


class Deployed:
    """`vault("pay", identifier)` calls a function, and raises Reverted if it reverts. Addresses are in lower case."""

    def __init__(self, evm: Evm, address: str, interface: Interface) -> None:
        self._evm: Evm = evm
        self.address: str = address.lower()
        self.interface: Interface = interface

    def __call__(self, name: str, *arguments: object, sender: str = ANYBODY) -> Any:
        output = self._evm.call(sender, self.address, self.interface.calldata(name, *arguments))
        return self.interface.result(name, output)

    def events(self) -> list[Event]:
        """Its events in the EVM's latest call."""
        return [self.interface.event(topics, data) for topics, data in self._evm.logs(self.address)]


def _types(fields: Sequence[Any]) -> list[str]:
    return [collapse_if_tuple(field) for field in fields]


def _decoded(fields: Sequence[Any], data: bytes) -> list[Any]:
    return [_named(field, value) for field, value in zip(fields, decode(_types(fields), data), strict=True)]


def _named(field: Any, value: Any) -> Any:
    if field["type"].endswith("]"):
        return [_named(field | {"type": field["type"].rpartition("[")[0]}, element) for element in value]
    if field["type"] == "tuple":
        return {part["name"]: _named(part, member) for part, member in zip(field["components"], value, strict=True)}
    return value.lower() if field["type"] == "address" else value
