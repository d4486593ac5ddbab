"""How to reach a node. This holds no connection, so it can pass to another process."""

import os
import ssl
from functools import cache

import httpcore
import httpx

from ._channel import Channel
from ._errors import InvalidInput
from ._key import FilePath
from ._proxy import proxy_for, server_url
from ._tunnels import credentials, open_http_tunnel, open_socks_tunnel

_DEFAULT_PORTS: dict[str, int] = {"http": 80, "https": 443, "socks5": 1080, "socks5h": 1080}


class Trust:
    """The authorities that may certify a node: those in `ca_file`, or the system's."""

    def __init__(self, is_needed: bool, ca_file: FilePath | None) -> None:
        path = os.path.abspath(ca_file) if ca_file else None
        self._arguments: tuple[bool, str | None] = is_needed, path
        try:
            # Loading the system's certificates is slow.
            self.context: ssl.SSLContext = (
                ssl.create_default_context(cafile=path) if is_needed else ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            )
        except OSError as error:
            raise InvalidInput(f"cannot load certificates from {ca_file}: {error.strerror}") from None

    def __reduce__(self) -> tuple[object, ...]:
        return Trust, self._arguments


class Endpoint:
    """`address` is a URL, or the path of a Unix socket."""

    def __init__(self, address: str, trust: Trust) -> None:
        self.is_socket: bool = "://" not in address
        url = httpx.URL("http://localhost") if self.is_socket else server_url(address)
        if url is None or url.scheme not in ("http", "https") or url.query:
            raise InvalidInput("a node's URL must have the form https://host[:port][/path], or http://")
        # No message may show a password.
        self._url: httpx.URL = url.copy_with(userinfo=b"")
        self.name: str = address if self.is_socket else str(self._url)
        # What comes before the path of each request, and the headers that each has.
        self.prefix: str = url.raw_path.decode().rstrip("/?")
        self.headers: dict[str, str] = {"Host": url.netloc.decode(), **credentials("Authorization", url)}
        self._trust: Trust = trust
        self._proxy: httpx.URL | None = httpx.URL(proxy) if (proxy := proxy_for(url)) else None
        if self._proxy and url.scheme == "http" and not self._proxy.scheme.startswith("socks"):
            # Without TLS there is no tunnel: the proxy reads each request, which therefore names the whole URL.
            self.prefix = f"http://{url.netloc.decode()}{self.prefix}"
            self.headers.update(credentials("Proxy-Authorization", self._proxy))

    async def connect(self, channel: Channel, deadline: float) -> None:
        """Makes a new channel ready for requests. The node gets no byte of one, whatever happens here."""
        if self.is_socket:
            return await channel.connect(self.name, deadline)
        proxy, (host, port) = self._proxy, _host_and_port(self._url)
        await channel.connect(_host_and_port(proxy or self._url), deadline)
        if proxy and proxy.scheme == "https":
            await channel.start_tls(_proxy_context(), proxy.raw_host.decode(), deadline)
        if proxy and proxy.scheme.startswith("socks"):
            await open_socks_tunnel(channel, proxy, host, port, deadline)
        elif proxy and self._url.scheme == "https":
            await open_http_tunnel(channel, proxy, host, port, deadline)
        if self._url.scheme == "https":
            await channel.start_tls(self._trust.context, host, deadline)


def _host_and_port(url: httpx.URL) -> tuple[str, int]:
    return url.raw_host.decode(), _DEFAULT_PORTS[url.scheme] if url.port is None else url.port


@cache
def _proxy_context() -> ssl.SSLContext:
    """`ca_file` is for nodes, so a proxy is certified by the usual authorities."""
    return httpcore.default_ssl_context()
