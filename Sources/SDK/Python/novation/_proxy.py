"""The proxy that the environment names for a node. httpx fails on common values, even those of unused variables."""

import os
import re
from contextlib import suppress
from importlib.util import find_spec
from ipaddress import ip_address, ip_network
from urllib.request import getproxies

import httpx

from ._errors import InvalidInput

# An entry of NO_PROXY. Only brackets set an IPv6 address apart from a port.
_ENTRY: re.Pattern[str] = re.compile(
    r"(?:(?P<scheme>\w+)://)?(?P<host>\[.*\](?:/\d+)?|[^:]+?|[^\[]*:.*:.*)(?::(?P<port>\d{1,5}))?/?"
)


def proxy_for(node: httpx.URL) -> str | None:
    """Raises `InvalidInput` if the node needs a proxy that cannot be used."""
    if node.host in ("localhost", "127.0.0.1", "::1"):
        return None
    settings = getproxies()
    kind = node.scheme if settings.get(node.scheme, "").strip() else "all"
    value = settings.get(kind, "").strip()
    if not value or any(_exempts(entry, node) for entry in settings.get("no", "").lower().replace(",", " ").split()):
        return None
    proxy = value if "://" in value else f"http://{value}"
    if fault := _fault(proxy):
        variable = f"{kind}_proxy" if f"{kind}_proxy" in os.environ else f"{kind.upper()}_PROXY"
        # The value may hold a password.
        raise InvalidInput(f"{variable} {fault}; to connect directly, add {node.host} to NO_PROXY")
    return proxy


def server_url(text: str) -> httpx.URL | None:
    """None unless the text has a host and a port that a socket accepts."""
    with suppress(httpx.InvalidURL, ValueError):
        url = httpx.URL(text)
        if url.host and url.raw_host.decode().encode("idna") and 0 <= (url.port or 0) <= 65535:
            return url
    return None


def _fault(proxy: str) -> str | None:
    url = server_url(proxy)
    if url is None or "%" in url.host or url.scheme not in ("http", "https", "socks5", "socks5h"):
        return "must have the form http://host[:port], or https://, socks5:// or socks5h://"
    if url.scheme.startswith("socks") and find_spec("socksio") is None:
        return "names a SOCKS proxy, which needs `pip install 'httpx[socks]'`"
    return None


def _exempts(text: str, node: httpx.URL) -> bool:
    entry = _ENTRY.fullmatch(text)
    if entry is None or entry["scheme"] not in (None, "all", node.scheme):
        return False
    if entry["port"] and int(entry["port"]) != (node.port or (443 if node.scheme == "https" else 80)):
        return False
    pattern = re.sub(r"[\[\]]", "", entry["host"])
    with suppress(ValueError):
        return ip_address(node.host) in ip_network(pattern, strict=False)
    domain, host = pattern.removeprefix("*").removesuffix("."), node.host.removesuffix(".")
    return pattern == "*" or host == domain or host.endswith("." + domain.removeprefix("."))
