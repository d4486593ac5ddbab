"""HTTP with one node, whether it blocks or not. It follows no redirects, and repeats nothing."""

import time
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping
from contextlib import AbstractAsyncContextManager, contextmanager, suppress
from dataclasses import dataclass, field
from ssl import SSLCertVerificationError, SSLError
from typing import Protocol
from urllib.parse import quote, urlencode

import httpx

from ._documents import Document, parse
from ._endpoint import Endpoint
from ._errors import ReadError, malformed_as

REPLY_BYTES_MAX: int = 64 << 20

# These come before the first byte of a request.
_NOT_CONNECTED: tuple[type[Exception], ...] = (
    httpx.ConnectError,
    httpx.ConnectTimeout,
    httpx.PoolTimeout,
    httpx.ProxyError,
)


@dataclass(frozen=True)
class Request:
    """A GET, or a POST of `body`."""

    path: str
    query: Mapping[str, str] = field(default_factory=dict)
    body: bytes | None = None
    headers: Mapping[str, str] = field(default_factory=dict)

    def build(self, http: httpx.Client | httpx.AsyncClient, seconds: float) -> httpx.Request:
        # httpx would write a space as +, which a node reads as a space only in a time.
        target = f"{self.path}?{urlencode(self.query, quote_via=quote)}" if self.query else self.path
        method, headers = "GET", {"Accept-Encoding": "gzip"}
        if self.body is not None:
            method, headers["Content-Type"] = "POST", "application/octet-stream"
        headers.update(self.headers)
        return http.build_request(method, target, content=self.body, headers=headers, timeout=seconds)


class Reply(Protocol):
    """A reply whose status and headers have arrived."""

    head: httpx.Response

    async def read(self) -> bytes: ...

    async def close(self) -> None: ...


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

    @staticmethod
    @abstractmethod
    def _within(seconds: float) -> AbstractAsyncContextManager[object]:
        """Ends all waits for the node after that time, however steadily it sends something."""

    @abstractmethod
    async def _send(self, request: Request, seconds: float) -> Reply: ...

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
        with self._as_failure():
            async with self._within(seconds):
                reply = await self._send(request, seconds)
        # With other or nested encodings, one chunk could expand without limit.
        if reply.head.headers.get("Content-Encoding", "gzip").lower() not in ("gzip", "identity"):
            await reply.close()
            raise Failure(f"{self.name}: the reply's encoding is not gzip", "badResponse", is_temporary=False)
        status = reply.head.status_code
        if status != 200 and (status != 422 or request.body is None):
            raise self._refusal(reply.head, await self._body(reply, seconds))
        return reply

    async def read(self, reply: Reply) -> bytes:
        """The next part of the body, or nothing at its end."""
        with self._as_failure():
            return await reply.read()

    async def _body(self, reply: Reply, seconds: float) -> bytes:
        body, deadline = bytearray(), time.monotonic() + seconds
        try:
            with self._as_failure():
                # Bytes that decode to nothing would never reach the check below.
                async with self._within(2 * seconds):
                    while chunk := await reply.read():
                        body += chunk
                        if len(body) > self._reply_bytes_max or time.monotonic() > deadline:
                            message = f"{self.name}: the reply is too long or too slow"
                            raise Failure(message, "badResponse", is_temporary=True)
        finally:
            await reply.close()
        return bytes(body)

    @contextmanager
    def _as_failure(self) -> Iterator[None]:
        try:
            yield
        # Under asyncio, httpx lets the errors of an established TLS session through.
        except (httpx.RequestError, SSLError) as error:
            message = f"{self.name}: {str(error) or type(error).__name__}"
            is_temporary = not _is_untrusted(error)
            is_unsent, is_silent = isinstance(error, _NOT_CONNECTED), isinstance(error, httpx.TimeoutException)
            raise Failure(message, "unreachable", is_temporary, is_unsent, is_silent) from error

    def _refusal(self, response: httpx.Response, body: bytes) -> Failure:
        status, pause = response.status_code, response.headers.get("Retry-After", "")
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
