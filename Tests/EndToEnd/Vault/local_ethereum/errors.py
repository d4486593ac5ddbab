"""The errors of JSON-RPC replies, with geth's codes."""

PARSE_ERROR: int = -32700
INVALID_REQUEST: int = -32600
NO_SUCH_METHOD: int = -32601
INVALID_PARAMETERS: int = -32602
# geth gives this code to every error that has none of its own, so only the message tells them apart.
OTHER: int = -32000
REVERTED: int = 3
PRUNED_HISTORY: int = 4444


class RpcError(Exception):
    def __init__(self, message: str, code: int = OTHER, data: str | None = None) -> None:
        super().__init__(message)
        self.document: dict[str, object] = {"code": code, "message": message}
        if data is not None:
            self.document["data"] = data
