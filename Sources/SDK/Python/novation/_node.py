"""HTTP with one node. It follows no redirects, and repeats nothing."""

import ssl
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

import httpx

from ._documents import parse
from ._errors import InvalidInput, ReadError, malformed_as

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


class Node:
    """`address` is a URL, or the path of a Unix socket."""

    def __init__(self, address: str, tls: ssl.SSLContext) -> None:
        self.name: str = address
        self._http: httpx.Client
        if "://" not in address:
            self._http = httpx.Client(base_url="http://localhost", transport=httpx.HTTPTransport(tls, uds=address))
            return
        try:
            url = httpx.URL(address)
        except httpx.InvalidURL:
            url = httpx.URL()
        if url.scheme not in ("http", "https") or not url.host or url.query or (url.port or 0) > 65535:
            raise InvalidInput("a node's URL must have the form https://host[:port][/path], or http://")
        # Neither messages nor the log of httpx may show a proxy's password.
        self.name = str(url.copy_with(userinfo=b""))
        auth = (url.username, url.password) if url.userinfo else None
        is_local = url.host in ("localhost", "127.0.0.1", "::1")
        self._http = httpx.Client(base_url=self.name, auth=auth, verify=tls, trust_env=not is_local)

    def close(self) -> None:
        self._http.close()

    def fetch(self, request: Request, seconds: float) -> bytes:
        with self.open(request, seconds) as response:
            return self._body(response, seconds)

    @contextmanager
    def open(self, request: Request, seconds: float) -> Iterator[httpx.Response]:
        """A reply with status 200, or 422 for a rejection. Raises `Failure`, also after `seconds` of silence."""
        if self._http.is_closed:
            raise Failure("the client is closed", "unreachable", is_temporary=False, is_unsent=True)
        method, headers = "GET", {"Accept-Encoding": "gzip", **request.headers}
        if request.body is not None:
            method, headers["Content-Type"] = "POST", "application/octet-stream"
        try:
            with self._http.stream(
                method,
                request.path,
                params=request.query or None,
                content=request.body,
                headers=headers,
                timeout=seconds,
            ) as response:
                # With other or nested encodings, one chunk could expand without limit.
                if response.headers.get("Content-Encoding", "gzip").lower() not in ("gzip", "identity"):
                    raise Failure(f"{self.name}: the reply's encoding is not gzip", "badResponse", is_temporary=False)
                if response.status_code != 200 and (response.status_code, method) != (422, "POST"):
                    raise self._refusal(response, self._body(response, seconds))
                yield response
        except httpx.RequestError as error:
            message = f"{self.name}: {str(error) or type(error).__name__}"
            is_temporary = "CERTIFICATE_VERIFY_FAILED" not in message
            is_unsent, is_silent = isinstance(error, _NOT_CONNECTED), isinstance(error, httpx.TimeoutException)
            raise Failure(message, "unreachable", is_temporary, is_unsent, is_silent) from error

    def _body(self, response: httpx.Response, seconds: float) -> bytes:
        body, deadline = bytearray(), time.monotonic() + seconds
        for chunk in response.iter_bytes():
            body += chunk
            if len(body) > REPLY_BYTES_MAX or time.monotonic() > deadline:
                raise Failure(f"{self.name}: the reply is too long or too slow", "badResponse", is_temporary=True)
        return bytes(body)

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
        return failure
