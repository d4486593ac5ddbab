"""HTTP with one Ethereum node, bounded in time and size. It follows no redirects, and repeats nothing.

It uses no `httpx.Client`, which would log the URL with its API key.
"""

from base64 import b64encode

import httpx

from .._endpoint import Trust
from .._process import ProcessLocal
from .._proxy import proxy_for
from ._deadline import transport, within
from ._errors import EthereumError

# For a whole request, from connecting until the reply's last byte.
REQUEST_SECONDS: float = 10
REPLY_BYTES_MAX: int = 4 << 20


class Transport:
    """Threads can share it. `name` stands for the node in messages."""

    def __init__(self, url: httpx.URL, name: str) -> None:
        self._pools: ProcessLocal[httpx.HTTPTransport] = ProcessLocal()
        self._url: httpx.URL = url.copy_with(userinfo=b"")
        self._name: str = name
        self._proxy: str | None = proxy_for(url)
        # A compressed reply could expand a thousandfold.
        self._headers: dict[str, str] = {"Content-Type": "application/json", "Accept-Encoding": "identity"}
        # Some providers turn away a request that does not name its program.
        self._headers["User-Agent"] = "novation-vault"
        if url.userinfo:
            self._headers["Authorization"] = "Basic " + b64encode(f"{url.username}:{url.password}".encode()).decode()

    def __del__(self) -> None:
        if pool := self._pools.pop():
            pool.close()

    def post(self, body: bytes) -> bytes:
        """Raises `EthereumError`, which neither quotes the URL nor has a cause that could."""
        try:
            with within(REQUEST_SECONDS):
                return self._exchange(body)
        except httpx.TimeoutException:
            reason = f"within {REQUEST_SECONDS:g} s"
        except (httpx.TransportError, OSError) as error:
            reason = f"({type(error).__name__})"
        # Raised outside the handler, it does not keep the original as its context.
        raise EthereumError(f"{self._name} does not answer {reason}", "unreachable")

    def _exchange(self, body: bytes) -> bytes:
        request = httpx.Request("POST", self._url, headers=self._headers, content=body)
        response = self._pools.get_or_make(self._make_pool).handle_request(request)
        try:
            if (status := response.status_code) != 200:
                raise EthereumError(f"{self._name} answered with status {status}", f"http{status}")
            reply = bytearray()
            for chunk in response.iter_raw():
                reply += chunk
                if len(reply) > REPLY_BYTES_MAX:
                    raise EthereumError(f"the answer of {self._name} exceeds {REPLY_BYTES_MAX >> 20} MiB", "tooLong")
            return bytes(reply)
        finally:
            response.close()

    def _make_pool(self) -> httpx.HTTPTransport:
        return transport(verify=Trust(self._url.scheme == "https", None).context, proxy=self._proxy)
