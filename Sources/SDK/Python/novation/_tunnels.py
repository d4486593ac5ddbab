"""Asks a proxy to connect a channel to a node. A refusal raises `ConnectionError`."""

from base64 import b64encode
from importlib import import_module
from typing import Any

import httpx

from ._channel import Channel
from ._reply_parser import ReplyParser
from ._request import header_lines


def credentials(header: str, url: httpx.URL) -> dict[str, str]:
    """The header with the URL's user and password, if it has them."""
    return {header: "Basic " + b64encode(f"{url.username}:{url.password}".encode()).decode()} if url.userinfo else {}


async def open_http_tunnel(channel: Channel, proxy: httpx.URL, host: str, port: int, deadline: float) -> None:
    target = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
    headers = header_lines({"Host": target, **credentials("Proxy-Authorization", proxy)})
    await channel.write(f"CONNECT {target} HTTP/1.1\r\n{headers}\r\n".encode(), deadline)
    reply = ReplyParser()
    while not reply.status:
        reply.feed(await channel.read(deadline))
    if reply.status >= 300:
        raise ConnectionError(f"the proxy answered with status {reply.status}")


async def open_socks_tunnel(channel: Channel, proxy: httpx.URL, host: str, port: int, deadline: float) -> None:
    # Only those who use such a proxy install this package.
    socks = import_module("socksio")
    connection = socks.SOCKS5Connection()

    async def ask(request: object) -> Any:
        connection.send(request)
        await channel.write(connection.data_to_send(), deadline)
        try:
            return connection.receive_data(await channel.read(deadline))
        except (socks.ProtocolError, ValueError) as error:
            raise ConnectionError(f"the proxy does not answer in SOCKS 5: {error}") from None

    methods = socks.SOCKS5AuthMethod
    method = methods.USERNAME_PASSWORD if proxy.userinfo else methods.NO_AUTH_REQUIRED
    if (await ask(socks.SOCKS5AuthMethodsRequest([method]))).method != method:
        raise ConnectionError("the proxy asks for another kind of authentication")
    if proxy.userinfo:
        login = socks.SOCKS5UsernamePasswordRequest(proxy.username.encode(), proxy.password.encode())
        if not (await ask(login)).success:
            raise ConnectionError("the proxy refused the user or the password")
    reply = await ask(socks.SOCKS5CommandRequest.from_address(socks.SOCKS5Command.CONNECT, (host, port)))
    if reply.reply_code != socks.SOCKS5ReplyCode.SUCCEEDED:
        raise ConnectionError(f"the proxy could not connect: {reply.reply_code.name}")
