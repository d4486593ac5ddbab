"""The client and the key that an exchange's settings name."""

import os
import re
from collections.abc import Callable, Hashable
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
    """Reads the settings whenever they are needed, because ccxt programs may assign them at any time."""

    def __init__(
        self, exchange: Any, make_client: Callable[..., AnyClient], make_trader: Callable[..., Trading]
    ) -> None:
        self._exchange: Any = exchange
        self._make_client: Callable[..., AnyClient] = make_client
        self._make_trader: Callable[..., Trading] = make_trader
        # By `network`. A client stays open when the settings change, because a call may still be using it.
        self._clients: dict[tuple[object, ...], AnyClient] = {}
        # With the settings that it came from. Decrypting a key file is too slow to repeat.
        self._key: tuple[tuple[Any, ...], Key] | None = None

    @property
    def network(self) -> tuple[object, ...]:
        """The settings that say where requests go."""
        return (self._nodes, *map(self._exchange.options.get, ("chainId", "groupKey", "caFile", "proof")))

    @property
    def client(self) -> AnyClient:
        # Only ccxt's class for asyncio stays closed.
        if getattr(self._exchange, "closed_by_user", False):
            raise ccxt.ExchangeClosedByUser("novation the exchange was closed")
        network = self.network
        if not all(isinstance(setting, Hashable) for setting in (*self._nodes, *network[1:])):
            raise ccxt.BadRequest("novation urls.api must be a node's URL or socket, or a list of them")
        client = self._clients.get(network) or self._clients.setdefault(network, self._new_client())
        client._pool.timeout = self._timeout
        return client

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

    def require(self, network: tuple[object, ...]) -> None:
        """What a call has read from one network, such as an order's ID or a price, must not trade on another."""
        if network != self.network:
            raise ccxt.OperationRejected("novation the nodes were changed during this call, so nothing was sent")

    async def close(self) -> None:
        clients, self._clients = self._clients, {}
        for client in clients.values():
            await finished(client.close())

    @property
    def _nodes(self) -> tuple[object, ...]:
        nodes = self._exchange.urls.get("api") or ()
        return tuple(nodes) if isinstance(nodes, list | tuple) else (nodes,)

    @property
    def _timeout(self) -> float:
        """In seconds."""
        return max(1, duration(self._exchange.timeout, "timeout") / 1000)

    def _new_client(self) -> AnyClient:
        exchange = self._exchange
        if not self._nodes:
            raise ccxt.ArgumentsRequired("novation needs urls.api: a node's URL or socket, or a list of them")
        for name, value in vars(exchange).items():
            if value and _PROXY_SETTING.match(name):
                raise ccxt.InvalidProxySettings(f"novation does not use {name}: set the variable https_proxy instead")
        return self._make_client(
            *self._nodes,
            chain_id=exchange.options.get("chainId"),
            group_key=exchange.options.get("groupKey"),
            ca_file=exchange.options.get("caFile"),
            timeout=self._timeout,
            proof=exchange.options.get("proof"),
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
