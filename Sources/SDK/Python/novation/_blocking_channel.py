"""A `Channel` whose coroutines block, and never suspend."""

import ssl
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import httpcore

from ._channel import READ_BYTES_MAX, Address, seconds_until


class BlockingChannel:
    """It uses the sockets of httpcore, which can run a node's TLS session inside that of a proxy."""

    def __init__(self) -> None:
        self._stream: httpcore.NetworkStream | None = None

    async def connect(self, address: Address, deadline: float) -> None:
        backend, seconds = httpcore.SyncBackend(), seconds_until(deadline)
        with _as_os_error():
            if isinstance(address, str):
                self._stream = backend.connect_unix_socket(address, seconds)
            else:
                self._stream = backend.connect_tcp(*address, seconds)

    async def start_tls(self, context: ssl.SSLContext, host: str, deadline: float) -> None:
        with _as_os_error():
            self._stream = self._open_stream().start_tls(context, host, seconds_until(deadline))

    async def write(self, data: bytes, deadline: float) -> None:
        with _as_os_error(), suppress(httpcore.WriteError):
            self._open_stream().write(data, seconds_until(deadline))

    async def read(self, deadline: float) -> bytes:
        with _as_os_error():
            return self._open_stream().read(READ_BYTES_MAX, seconds_until(deadline))

    def is_quiet(self) -> bool:
        stream = self._stream
        return stream is not None and not stream.get_extra_info("is_readable")

    def close(self) -> None:
        stream, self._stream = self._stream, None
        if stream:
            stream.close()

    def _open_stream(self) -> httpcore.NetworkStream:
        if (stream := self._stream) is None:
            raise ConnectionError("the connection is closed")
        return stream


@contextmanager
def _as_os_error() -> Iterator[None]:
    try:
        yield
    except httpcore.TimeoutException as error:
        raise TimeoutError from error
    except httpcore.NetworkError as error:
        raise ConnectionError(str(error)) from error
