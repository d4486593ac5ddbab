"""The cookies of one node. A node sets none, but a load balancer may keep a client with one node by them."""

import httpx


class Cookies:
    """They cost nothing until one is set."""

    def __init__(self, url: httpx.URL) -> None:
        self._base: str = str(url).rstrip("/")
        self._jar: httpx.Cookies | None = None

    def store(self, path: str, values: list[bytes]) -> None:
        """Takes the values of Set-Cookie in a reply for `path`."""
        if self._jar is None:
            self._jar = httpx.Cookies()
        headers = [(b"Set-Cookie", value) for value in values if value.isascii()]
        self._jar.extract_cookies(httpx.Response(200, headers=headers, request=self._request(path)))

    def added_to(self, headers: dict[str, str], path: str) -> dict[str, str]:
        if self._jar is None:
            return headers
        self._jar.set_cookie_header(request := self._request(path))
        return {**headers, "Cookie": request.headers["Cookie"]} if "Cookie" in request.headers else headers

    def _request(self, path: str) -> httpx.Request:
        return httpx.Request("GET", self._base + path)
