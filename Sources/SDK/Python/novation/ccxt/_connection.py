"""The client and the key that an exchange's settings name."""

import os
import re
from collections.abc import Callable
from typing import Any

from .._address import account_bytes
from .._calls import finished
from .._client import AsyncClient, Client
from .._key import Key
from .._trader import Trading
from .._wire import duration
from ._errors import as_ccxt_errors
from ._library import ccxt

AnyClient = Client | AsyncClient

# ccxt's ways to name a proxy. They configure its own HTTP library, which carries none of our requests.
_PROXY_SETTING: re.Pattern[str] = re.compile(r"(aiohttp_|https?_?|socks_?|wss?_?|ws_?socks_?)?prox(y|ies)", re.I)


class Connection:
    """Reads the settings when they are first needed, because ccxt programs may assign them after construction."""

    def __init__(
        self, exchange: Any, make_client: Callable[..., AnyClient], make_trader: Callable[..., Trading]
    ) -> None:
        self._exchange: Any = exchange
        self._make_client: Callable[..., AnyClient] = make_client
        self._make_trader: Callable[..., Trading] = make_trader
        self._client: AnyClient | None = None
        # With the settings that it came from. Decrypting a key file is too slow to repeat.
        self._key: tuple[tuple[Any, ...], Key] | None = None

    @property
    def client(self) -> AnyClient:
        # Only ccxt's class for asyncio stays closed.
        if getattr(self._exchange, "closed_by_user", False):
            raise ccxt.ExchangeClosedByUser("novation the exchange was closed")
        if self._client is None:
            self._client = self._new_client()
        return self._client

    @property
    def account(self) -> str:
        """That of `walletAddress`, which is enough for reading, or else the key's own."""
        if not self._exchange.walletAddress:
            return self._signing_key().public
        with as_ccxt_errors(invalid=ccxt.AuthenticationError):
            return account_bytes(self._exchange.walletAddress, "walletAddress").hex()

    @property
    def trader(self) -> Trading:
        key = self._signing_key()
        trader = self._make_trader(self.client, key, self.account)
        trader.strict = True
        return trader

    @property
    def has_key(self) -> bool:
        return bool(self._exchange.privateKey or self._exchange.options.get("keyFile"))

    async def close(self) -> None:
        client, self._client = self._client, None
        if client is not None:
            await finished(client.close())

    def _new_client(self) -> AnyClient:
        exchange = self._exchange
        nodes = exchange.urls.get("api")
        if not nodes:
            raise ccxt.ArgumentsRequired("novation needs urls.api: a node's URL or socket, or a list of them")
        for name, value in vars(exchange).items():
            if value and _PROXY_SETTING.match(name):
                raise ccxt.InvalidProxySettings(f"novation does not use {name}: set the variable https_proxy instead")
        return self._make_client(
            *(nodes if isinstance(nodes, list | tuple) else [nodes]),
            chain_id=exchange.options.get("chainId"),
            group_key=exchange.options.get("groupKey"),
            ca_file=exchange.options.get("caFile"),
            timeout=max(1, duration(exchange.timeout, "timeout") / 1000),
        )

    def _signing_key(self) -> Key:
        settings = (self._exchange.privateKey, self._exchange.options.get("keyFile"), self._exchange.password)
        if self._key is None or self._key[0] != settings:
            with as_ccxt_errors(invalid=ccxt.AuthenticationError):
                self._key = settings, _read_key(*settings)
        return self._key[1]


def _read_key(private_key: object, file: str | os.PathLike[str] | None, password: str | None) -> Key:
    """No message repeats a setting that could be a secret."""
    if bool(private_key) == bool(file):
        raise ccxt.AuthenticationError("novation needs exactly one of privateKey and options.keyFile")
    if file:
        return Key.load(file, password=password or None)
    if isinstance(private_key, Key):
        return private_key
    if not isinstance(private_key, str) or not re.fullmatch("(0x)?[0-9a-fA-F]{64}", private_key):
        raise ccxt.AuthenticationError("novation privateKey must be a Key, or its secret as 64 hexadecimal digits")
    return Key(bytes.fromhex(private_key.removeprefix("0x")))
