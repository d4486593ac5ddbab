"""HTTP with one node, whether it blocks or not. It follows no redirects, and repeats nothing."""

import time
from abc import ABC, abstractmethod
from contextlib import suppress
from dataclasses import dataclass, field
from ssl import SSLCertVerificationError

from ._connections import Connections, Reply
from ._documents import Document, parse
from ._endpoint import Endpoint
from ._errors import ReadError, malformed_as
from ._request import Request

REPLY_BYTES_MAX: int = 64 << 20


@dataclass(eq=False)
class Failure(Exception):
    """One request did not get the answer that it asked for."""

    message: str
    code: str
    # Whether the same node may do better later.
    is_temporary: bool
    # Whether the request certainly did not leave this process.
    is_unsent: bool = False
    # Whether the time ran out.
    is_silent: bool = False
    # 0 without a reply.
    status: int = 0
    # Only a node's own error document has a hint, if an empty one.
    hint: str | None = None
    retry_after: int = 0
    # The member `error` of a node's own error document.
    error: Document = field(default_factory=dict)


class Node(ABC):
    _reply_bytes_max: int = REPLY_BYTES_MAX

    def __init__(self, endpoint: Endpoint) -> None:
        self.name: str = endpoint.name
        self.is_remote: bool = not endpoint.is_socket
        self._endpoint: Endpoint = endpoint
        self._is_closed: bool = False

    @staticmethod
    @abstractmethod
    async def sleep(seconds: float) -> None: ...

    @abstractmethod
    def _connections(self) -> Connections:
        """Those that the caller's process and event loop may use."""

    @abstractmethod
    async def disconnect(self) -> None:
        """Closes only this process's connections."""

    async def close(self) -> None:
        self._is_closed = True
        await self.disconnect()

    async def fetch(self, request: Request, seconds: float) -> bytes:
        return await self._body(await self.open(request, seconds), seconds)

    async def open(self, request: Request, seconds: float) -> Reply:
        """A reply with status 200, or 422 for a rejection. Raises `Failure`, also if its head takes over `seconds`."""
        if self._is_closed:
            raise Failure("the client is closed", "unreachable", is_temporary=False, is_unsent=True)
        connections, deadline = self._connections(), time.monotonic() + seconds
        try:
            data = request.encoded(self._endpoint.prefix, self._endpoint.headers)
            connection = connections.take_idle() or await connections.connect(deadline)
        except OSError as error:
            raise self._failure(error, is_unsent=True) from error
        # From here on the node may have the request, whatever goes wrong.
        try:
            reply = await connections.exchange(connection, data, deadline)
        except OSError as error:
            raise self._failure(error) from error
        if not reply.is_decodable:
            reply.close()
            raise Failure(f"{self.name}: the reply's encoding is not gzip", "badResponse", is_temporary=False)
        if reply.status != 200 and (reply.status != 422 or request.body is None):
            raise self._refusal(reply, await self._body(reply, seconds))
        return reply

    async def read(self, reply: Reply, deadline: float) -> bytes:
        """The next part of the body, or nothing at its end."""
        try:
            return await reply.read(deadline)
        except OSError as error:
            raise self._failure(error) from error

    async def _body(self, reply: Reply, seconds: float) -> bytes:
        body, deadline = bytearray(), time.monotonic() + seconds
        try:
            while chunk := await self.read(reply, deadline):
                body += chunk
                if len(body) > self._reply_bytes_max:
                    raise Failure(f"{self.name}: the reply is too long", "badResponse", is_temporary=True)
        finally:
            reply.close()
        return bytes(body)

    def _failure(self, error: OSError, *, is_unsent: bool = False) -> Failure:
        is_silent = isinstance(error, TimeoutError)
        reason = "timed out" if is_silent else str(error) or type(error).__name__
        return Failure(f"{self.name}: {reason}", "unreachable", not _is_untrusted(error), is_unsent, is_silent)

    def _refusal(self, reply: Reply, body: bytes) -> Failure:
        status, pause = reply.status, reply.header("Retry-After") or ""
        failure = Failure(
            f"{self.name}: the server answered with status {status}",
            f"http{status}",
            is_temporary=status == 429 or status >= 500,
            status=status,
            retry_after=int(pause) if pause.isdecimal() and len(pause) < 10 else 1 if status == 429 else 0,
        )
        if status == 400 and b"HTTPS" in body[:1024]:
            failure.message, failure.code = f"{self.name}: the server expects https:// on this port", "needsTLS"
        # A gateway's own JSON lacks one of the three texts.
        with suppress(ReadError), malformed_as(ReadError, "the error"):
            error = parse(body)["error"]
            code, message, hint = error["code"], error["message"], error["hint"]
            if all(isinstance(text, str) for text in (code, message, hint)):
                failure.message, failure.code, failure.hint = f"{self.name}: {message}. {hint}".strip(), code, hint
                failure.error = error
        return failure


def _is_untrusted(error: BaseException | None) -> bool:
    """Whether the server's certificate is the cause."""
    while error is not None and not isinstance(error, SSLCertVerificationError):
        error = error.__cause__ or error.__context__
    return error is not None
