"""Turns the bytes of a connection into HTTP replies. httptools does the parsing, and nothing here waits."""

import httptools

# Of a head, and of the framing and trailers between two parts of a body. httptools itself has no limit.
_OVERHEAD_BYTES_MAX: int = 100 << 10


class ReplyParser:
    """Holds the reply to the latest request. A reply that is malformed or cut short raises `ConnectionError`."""

    def __init__(self) -> None:
        self._parser: httptools.HttpResponseParser = httptools.HttpResponseParser(self)
        self.expect_reply()

    def expect_reply(self) -> None:
        # 0 until the head is whole.
        self.status: int = 0
        # By name in lower case. The values of a repeated header are joined with commas.
        self.headers: dict[bytes, bytes] = {}
        self.is_complete: bool = False
        # Whether the reply is complete, and its connection can take another request.
        self.allows_reuse: bool = False
        self._body: list[bytes] = []
        self._overhead_bytes: int = 0

    def feed(self, data: bytes) -> None:
        """Empty `data` is the end of the connection."""
        if not data:
            return self._end()
        self._overhead_bytes += len(data)
        try:
            self._parser.feed_data(data)
        except (httptools.HttpParserError, httptools.HttpParserUpgrade) as error:
            if not self.is_complete:
                raise ConnectionError(f"the reply is not valid HTTP: {error}") from None
            self.allows_reuse = False
        if self._overhead_bytes > _OVERHEAD_BYTES_MAX:
            raise ConnectionError("the reply's headers are too long")

    def take_body(self) -> bytes:
        """What has arrived since the last call."""
        body = b"".join(self._body)
        self._body.clear()
        return body

    def _end(self) -> None:
        if not self.status:
            raise ConnectionError("the server closed the connection without a reply")
        if b"content-length" in self.headers or b"transfer-encoding" in self.headers:
            raise ConnectionError("the server closed the connection in the middle of its reply")
        self.is_complete = True

    # httptools calls the remaining methods.

    def on_message_begin(self) -> None:
        if self.is_complete:
            # This stops the parser, so that a surplus reply is never taken for that of the next request.
            raise ConnectionError("a reply without a request")

    def on_header(self, name: bytes, value: bytes) -> None:
        # What comes after the head is a trailer.
        if self.status:
            return
        name, value = name.lower(), value.strip()
        self.headers[name] = self.headers[name] + b", " + value if name in self.headers else value

    def on_headers_complete(self) -> None:
        # An interim reply, such as `100 Continue`, comes before the real one.
        if (status := self._parser.get_status_code()) < 200:
            self.expect_reply()
        else:
            self.status, self._overhead_bytes = status, 0

    def on_body(self, body: bytes) -> None:
        if not self.status:
            # Nobody would take it, so it could grow without limit.
            raise ConnectionError("an interim reply with a body")
        self._body.append(body)
        self._overhead_bytes = 0

    def on_message_complete(self) -> None:
        if self.status:
            self.is_complete, self.allows_reuse = True, self._parser.should_keep_alive()
