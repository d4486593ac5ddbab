"""JSON-RPC 2.0: turns one request into its reply."""

from .documents import Document
from .errors import INVALID_PARAMETERS, INVALID_REQUEST, NO_SUCH_METHOD, RpcError
from .methods import METHODS, Method
from .node import Node


def is_call(request: object) -> bool:
    return (
        isinstance(request, dict)
        and request.get("jsonrpc") == "2.0"
        and isinstance(request.get("method"), str)
        and not isinstance(request.get("id"), dict | list)
    )


def refusal(request: object) -> Document:
    """The reply to something that is not a call."""
    identifier = request.get("id") if isinstance(request, dict) else None
    error = RpcError("invalid request", INVALID_REQUEST)
    return failure(None if isinstance(identifier, dict | list) else identifier, error)


def failure(identifier: object, error: RpcError) -> Document:
    return {"jsonrpc": "2.0", "id": identifier, "error": error.document}


def answer(node: Node, request: Document) -> Document:
    try:
        method = METHODS.get(request["method"])
        if method is None:
            raise RpcError(f"the method {request['method']} does not exist/is not available", NO_SUCH_METHOD)
        values = _read(method, request.get("params"))
        with node.lock:
            return {"jsonrpc": "2.0", "id": request.get("id"), "result": method.run(node, *values)}
    except RpcError as error:
        return failure(request.get("id"), error)


def _read(method: Method, parameters: object) -> list[object]:
    parameters = [] if parameters is None else parameters
    if not isinstance(parameters, list):
        raise RpcError("non-array args", INVALID_PARAMETERS)
    readers = method.required + method.optional
    if len(parameters) > len(readers):
        raise RpcError(f"too many arguments, want at most {len(readers)}", INVALID_PARAMETERS)
    values: list[object] = []
    for index, read in enumerate(readers):
        if index < len(parameters) and parameters[index] is not None:
            try:
                values.append(read(parameters[index]))
            except ValueError as error:
                raise RpcError(f"invalid argument {index}: {error}", INVALID_PARAMETERS) from error
        elif index < len(method.required):
            raise RpcError(f"missing value for required argument {index}", INVALID_PARAMETERS)
    return values
