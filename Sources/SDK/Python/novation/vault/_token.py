"""The calls of ERC-20 that are needed here. Amounts are in the token's units, which are millionths of a dollar."""

from ._errors import Refused
from ._ethereum import Call, Ethereum
from ._library import decode, encode_arguments, selector


class Token:
    def __init__(self, ethereum: Ethereum, address: str) -> None:
        self._ethereum: Ethereum = ethereum
        self._address: str = address

    def decimals(self) -> int:
        return self._ethereum.call(self._call("decimals"), _number)

    def balance(self, owner: str) -> int:
        return self._ethereum.call(self._call("balanceOf", owner), _number)

    def allowance(self, owner: str, spender: str) -> int:
        return self._ethereum.call(self._call("allowance", owner, spender), _number)

    def approval(self, spender: str, amount: int) -> Call:
        return self._call("approve", spender, amount)

    def check_transfer(self, sender: str, recipient: str, amount: int) -> None:
        """Raises `Refused` if this transfer would fail now, as when the token is paused or has blacklisted a party."""
        if not self._ethereum.call(self._call("transfer", recipient, amount), _number, sender=sender):
            raise Refused("the token's transfer is refused", "transfer failed")

    def confirms_transfers(self, owner: str) -> bool:
        """Whether `transfer` and `transferFrom` return true, as the vault requires. Some tokens return nothing."""
        calls = (self._call("transfer", owner, 0), self._call("transferFrom", owner, owner, 0))
        return all(self._ethereum.call(call, bytes, sender=owner) == (1).to_bytes(32) for call in calls)

    def _call(self, name: str, *arguments: str | int) -> Call:
        inputs = [{"type": "address" if isinstance(argument, str) else "uint256"} for argument in arguments]
        function = {"type": "function", "name": name, "inputs": inputs}
        return Call(f"the token's {name}", self._address, selector(function) + encode_arguments(function, arguments))


def _number(result: bytes) -> int:
    return int(decode(["uint256"], result)[0])
