"""How a read or a transaction on Ethereum can fail, beside the base package's `NotSent`."""

from .._errors import NovationError, ReadError


class EthereumError(ReadError):
    """A read has failed on Ethereum's side. The code `rpcError` stands for the node's own error."""


class Refused(NovationError):
    """The vault or its token refuses the call, so no tokens have moved. `reason` is such as `frozen`."""

    def __init__(self, message: str, reason: str) -> None:
        super().__init__(message)
        self.reason: str = reason


class OutcomeUnknown(NovationError):
    """An Ethereum transaction may have executed, or still may. Look up its `hash` before you repeat a deposit."""

    def __init__(self, what: str, hash: str, reason: str) -> None:
        super().__init__(f"the outcome of Ethereum transaction {hash} ({what}) is unknown: {reason}")
        self.hash: str = hash
