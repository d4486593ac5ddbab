"""An HTTP request to a node, and its bytes."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from urllib.parse import quote, urlencode

_GET_HEADERS: dict[str, str] = {"Accept": "*/*", "Accept-Encoding": "gzip", "User-Agent": "novation-python"}
_POST_HEADERS: dict[str, str] = {**_GET_HEADERS, "Content-Type": "application/octet-stream"}

_Pairs = tuple[tuple[str, str], ...]


@dataclass(frozen=True)
class Request:
    """A GET, or a POST of `body`."""

    path: str
    query: Mapping[str, str] = field(default_factory=dict)
    body: bytes | None = None
    headers: Mapping[str, str] = field(default_factory=dict)

    def encoded(self, prefix: str, more_headers: Mapping[str, str]) -> bytes:
        """`prefix` comes before the path. Raises `ConnectionError` for a header that cannot be sent."""
        headers = (*more_headers.items(), *self.headers.items())
        query = tuple(self.query.items())
        if self.body is None:
            return _head("GET", prefix, self.path, query, headers) + b"\r\n"
        head = _remembered_head("POST", prefix, self.path, query, headers)
        return b"%bContent-Length: %d\r\n\r\n%b" % (head, len(self.body), self.body)


def header_lines(headers: Mapping[str, str]) -> str:
    """A value can be a node's word, such as a cursor, so it must not be able to begin another line."""
    for name, value in headers.items():
        if not (value.isascii() and value.isprintable()):
            raise ConnectionError(f"the header {name} has a character that cannot be sent")
    return "".join(f"{name}: {value}\r\n" for name, value in headers.items())


def _head(method: str, prefix: str, path: str, query: _Pairs, headers: _Pairs) -> bytes:
    target = prefix + quote(path, safe="/%:@!$&'()*+,;=")
    if query:
        # By default a space would be written as +, which a node reads as a space only in a time.
        target += "?" + urlencode(query, quote_via=quote)
    defaults = _POST_HEADERS if method == "POST" else _GET_HEADERS
    return f"{method} {target} HTTP/1.1\r\n{header_lines({**defaults, **dict(headers)})}".encode()


# All transactions have the same few heads. A GET's is not kept, because it may hold a node's cursor of any length.
_remembered_head: Callable[[str, str, str, _Pairs, _Pairs], bytes] = lru_cache(maxsize=64)(_head)
