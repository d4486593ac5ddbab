"""How to reach a node. This holds no connection, so it can pass to another process."""

import os
import ssl
from typing import Any

from ._errors import InvalidInput
from ._key import FilePath
from ._proxy import proxy_for, server_url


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
        self.name: str = address
        self.client_options: dict[str, Any] = {"base_url": "http://localhost", "trust_env": False}
        self._route: dict[str, str | None] = {"uds": address}
        self._trust: Trust = trust
        if "://" not in address:
            return
        url = server_url(address)
        if url is None or url.scheme not in ("http", "https") or url.query:
            raise InvalidInput("a node's URL must have the form https://host[:port][/path], or http://")
        # Neither messages nor the log of httpx may show a proxy's password.
        self.name = str(url.copy_with(userinfo=b""))
        self.client_options.update(base_url=self.name, auth=(url.username, url.password) if url.userinfo else None)
        self._route = {"proxy": proxy_for(url)}

    @property
    def is_socket(self) -> bool:
        return "uds" in self._route

    @property
    def transport_options(self) -> dict[str, Any]:
        return {"verify": self._trust.context, **self._route}
