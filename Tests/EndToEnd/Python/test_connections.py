"""HTTP with a scripted server, in both kinds of client: framing, reuse, proxies, and what is certainly unsent."""

import asyncio
import gzip
import os
import socket
import ssl
import sys
import tempfile
import threading
import time
import unittest
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from unittest.mock import patch

from local_network import PATIENCE, run
from novation import _endpoint
from novation._async_channel import AsyncChannel
from novation._async_node import AsyncNode
from novation._blocking_node import BlockingNode
from novation._endpoint import Endpoint, Trust
from novation._node import Failure, Node
from novation._request import Request

ORDER = Request("/v1/transactions", body=b"order")
Script = Callable[[socket.socket], object]


def reply(body: bytes, *headers: bytes) -> bytes:
    return b"\r\n".join((b"HTTP/1.1 200 OK", b"Content-Length: %d" % len(body), *headers, b"", body))


class RequestTests(unittest.TestCase):
    def test_a_node_s_cursor_is_not_kept_after_its_request(self) -> None:
        cursor = "1" * (1 << 20)
        references = sys.getrefcount(cursor)
        Request("/v1/stream", {"after": cursor}, headers={"Last-Event-ID": cursor}).encoded("", {})
        self.assertEqual(sys.getrefcount(cursor), references)


class BlockingTests(unittest.IsolatedAsyncioTestCase):
    node_type: Callable[[Endpoint], Node] = BlockingNode

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.listener.settimeout(PATIENCE)
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.requests: list[bytes] = []
        self.has_closed = threading.Semaphore(0)

    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)

    def node(self, address: str | None = None, ca_file: Path | None = None, **variables: str) -> Node:
        with patch.dict(os.environ, variables, clear=True):
            node = self.node_type(Endpoint(address or f"http://{self.address}", Trust(bool(ca_file), ca_file)))
        self.addAsyncCleanup(node.close)
        return node

    def serve(self, *scripts: Script) -> None:
        """Runs each script on a connection of its own, one after another, and then closes that."""

        def accept() -> None:
            for script in scripts:
                with suppress(OSError), self.listener.accept()[0] as connection:
                    script(connection)
                self.has_closed.release()

        threading.Thread(target=accept, daemon=True).start()

    def answering(self, *replies: bytes) -> Script:
        def script(connection: socket.socket) -> None:
            for data in replies:
                self.requests.append(connection.recv(1 << 16))
                connection.sendall(data)

        return script

    def certified(self, script: Script) -> tuple[Script, Path]:
        """The script behind TLS, and the certificate to trust."""
        key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem"
        subject = "-subj /CN=node.test -addext subjectAltName=IP:127.0.0.1,DNS:node.test"
        if not (self.folder / "key.pem").exists():
            run(*f"openssl req -x509 {key} {subject} -days 2 -out certificate.pem".split(), cwd=self.folder)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / "certificate.pem", self.folder / "key.pem")

        def secured(connection: socket.socket) -> None:
            with context.wrap_socket(connection, server_side=True) as session:
                script(session)

        return secured, self.folder / "certificate.pem"

    async def failure(self, node: Node, request: Request = ORDER, seconds: float = PATIENCE) -> Failure:
        with self.assertRaises(Failure) as caught:
            await node.fetch(request, seconds)
        return caught.exception

    async def test_every_kind_of_framing_gives_its_body_on_one_connection(self) -> None:
        long = os.urandom(3 << 20)
        bodies = {
            reply(b"sized"): b"sized",
            b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n1\r\nb\r\n0\r\nLate: 1\r\n\r\n": b"ab",
            b"HTTP/1.1 100 Continue\r\nContent-Encoding: br\r\n\r\n" + reply(b"final"): b"final",
            reply(gzip.compress(b"packed"), b"Content-Encoding: gzip"): b"packed",
            reply(long): long,
            b"HTTP/1.0 200 OK\r\n\r\nto the end": b"to the end",
        }
        self.serve(self.answering(*bodies))
        node = self.node()
        for body in bodies.values():
            self.assertEqual(await node.fetch(ORDER, PATIENCE), body)

    async def test_after_a_broken_reply_the_request_may_have_arrived(self) -> None:
        broken = (
            b"",
            b"no HTTP\r\n\r\n",
            reply(b"cut short")[:-1],
            b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n",
            b"HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: h2c\r\n\r\n",
            reply(b"no gzip", b"Content-Encoding: gzip"),
            reply(b"", b"Long: " + b"a" * (1 << 20)),
        )
        self.serve(*map(self.answering, broken))
        node = self.node()
        for data in broken:
            failure = await self.failure(node)
            self.assertEqual((failure.code, failure.is_unsent), ("unreachable", False), data[:80])
        self.assertEqual(len(self.requests), len(broken))

    async def test_after_silence_the_request_may_have_arrived(self) -> None:
        self.serve(self.answering(reply(b"first"), b"", b""))
        node = self.node()
        await node.fetch(ORDER, PATIENCE)
        failure = await self.failure(node, seconds=0.05)
        self.assertEqual((failure.is_silent, failure.is_unsent), (True, False))

    async def test_an_idle_connection_that_the_server_has_closed_gets_no_request(self) -> None:
        may_close = threading.Event()

        def script(connection: socket.socket) -> None:
            self.answering(reply(b"first"))(connection)
            may_close.wait(PATIENCE)

        self.serve(script)
        node = self.node()
        await node.fetch(ORDER, PATIENCE)
        may_close.set()
        # This blocks the event loop, which therefore has not seen the end of the connection.
        self.has_closed.acquire(timeout=PATIENCE)
        self.listener.shutdown(socket.SHUT_RDWR)
        self.assertTrue((await self.failure(node)).is_unsent)

    async def test_an_interim_reply_cannot_fill_the_memory_with_a_body(self) -> None:
        # The server keeps the connection open, so only the client can end the request.
        self.serve(self.answering(b"HTTP/1.1 199 X\r\nContent-Length: 99999999999\r\n\r\nendless", b""))
        failure = await self.failure(self.node())
        self.assertIn("not valid HTTP", failure.message)
        self.assertFalse(failure.is_unsent)

    async def test_a_late_reply_is_not_taken_for_the_next(self) -> None:
        # The first connection answers as soon as anything follows its second request, be it only the end.
        self.serve(self.answering(reply(b"first"), b"", reply(b"late")), self.answering(reply(b"second")))
        node = self.node()
        await node.fetch(ORDER, PATIENCE)
        await self.failure(node, seconds=0.05)
        self.assertEqual(await node.fetch(ORDER, PATIENCE), b"second")

    async def test_a_surplus_reply_is_not_taken_for_the_next(self) -> None:
        self.serve(self.answering(reply(b"first") + reply(b"surplus"), b""), self.answering(reply(b"second")))
        node = self.node()
        self.assertEqual([await node.fetch(ORDER, PATIENCE) for _ in range(2)], [b"first", b"second"])

    async def test_a_path_or_a_header_cannot_begin_another_line(self) -> None:
        self.serve(self.answering(reply(b"")))
        node = self.node(f"http://{self.address}/below/")
        self.assertTrue((await self.failure(node, Request("/", headers={"Last-Event-ID": "1\r\nA: b"}))).is_unsent)
        await node.fetch(Request("/a b\r\n", {"since": "10:00 +01"}), PATIENCE)
        self.assertTrue(self.requests[0].startswith(b"GET /below/a%20b%0D%0A?since=10%3A00%20%2B01 HTTP/1.1\r\n"))

    async def test_a_stream_that_is_read_late_loses_nothing(self) -> None:
        long = os.urandom(4 << 20)
        script, certificate = self.certified(self.answering(reply(long), b""))
        self.serve(script)
        node, body = self.node(f"https://{self.address}", certificate), b""
        stream = await node.open(Request("/v1/stream"), PATIENCE)
        await asyncio.sleep(0.2)
        while part := await node.read(stream, time.monotonic() + PATIENCE):
            body += part
        self.assertEqual(body, long)

    async def test_an_untrusted_server_gets_no_request_and_no_second_try(self) -> None:
        self.serve(self.certified(self.answering(reply(b"")))[0])
        failure = await self.failure(self.node(f"https://{self.address}"))
        self.assertEqual((failure.is_unsent, failure.is_temporary, self.requests), (True, False, []))

    async def test_a_proxy_s_tunnel_carries_tls_and_only_the_proxy_gets_its_password(self) -> None:
        secured, certificate = self.certified(self.answering(reply(b"through")))
        opening, refusing = (self.answering(b"HTTP/1.1 %d X\r\n\r\n" % status) for status in (200, 502))
        self.serve(refusing, lambda connection: [script(connection) for script in (opening, secured)])
        node = self.node("https://node.test", certificate, https_proxy=f"http://a:b@{self.address}")
        self.assertTrue((await self.failure(node)).is_unsent)
        self.assertEqual(await node.fetch(ORDER, PATIENCE), b"through")
        self.assertRegex(self.requests[1], rb"(?s)^CONNECT node.test:443 .*Proxy-Authorization: Basic YTpi\r\n")
        self.assertNotIn(b"YTpi", self.requests[2])

    async def test_the_node_s_tls_runs_inside_that_of_a_proxy(self) -> None:
        secured, certificate = self.certified(self.answering(reply(b"through"), b""))

        def relay(client: socket.socket) -> None:
            self.answering(b"HTTP/1.1 200 OK\r\n\r\n")(client)
            near, far = socket.socketpair()
            threading.Thread(target=secured, args=(far,), daemon=True).start()
            with near:
                # One thread serves both directions, because a TLS session cannot be shared.
                while True:
                    for source, target in ((client, near), (near, client)):
                        source.settimeout(0.01)
                        with suppress(TimeoutError):
                            if not (data := source.recv(1 << 16)):
                                return
                            target.settimeout(PATIENCE)
                            target.sendall(data)

        self.serve(self.certified(relay)[0])
        self.enterContext(patch.object(_endpoint, "_proxy_context", lambda: Trust(True, certificate).context))
        node = self.node("https://node.test", certificate, https_proxy=f"https://{self.address}")
        self.assertEqual(await node.fetch(ORDER, PATIENCE), b"through")

    async def test_a_socks_proxy_gets_the_password_and_the_node_s_name(self) -> None:
        connected = b"\5\0\0\1" + bytes(6)
        self.serve(self.answering(b"\5\2", b"\1\1"), self.answering(b"\5\2", b"\1\0", connected, reply(b"through")))
        node = self.node("http://node.test", all_proxy=f"socks5h://a:b@{self.address}")
        self.assertTrue((await self.failure(node)).is_unsent)
        self.assertEqual(await node.fetch(ORDER, PATIENCE), b"through")
        self.assertEqual(self.requests[3:5], [b"\1\1a\1b", b"\5\1\0\3\x09node.test\0\x50"])


class AsyncTests(BlockingTests):
    node_type = AsyncNode

    async def test_a_host_s_next_address_is_tried_while_one_hangs(self) -> None:
        # With a full backlog, a TCP listener drops further attempts without an answer.
        hanging = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=0))
        self.enterContext(socket.create_connection(hanging.getsockname()))
        refusing = self.enterContext(socket.socket())
        refusing.bind(("127.0.0.1", 0))
        kind = (socket.AF_INET, socket.SOCK_STREAM, socket.IPPROTO_TCP, "")
        found = [(*kind, each.getsockname()) for each in (refusing, hanging, self.listener)]
        self.enterContext(patch.object(socket, "getaddrinfo", return_value=found))
        self.serve(self.answering(reply(b"third")))
        self.assertEqual(await self.node().fetch(ORDER, PATIENCE), b"third")

    async def test_what_came_before_the_handshake_is_not_the_node_s_reply(self) -> None:
        secured, certificate = self.certified(self.answering(reply(b"true")))
        forging = self.answering(reply(b"forged"))
        self.serve(lambda connection: [script(connection) for script in (forging, secured)])
        channel, deadline = AsyncChannel(), time.monotonic() + PATIENCE
        await channel.connect(self.listener.getsockname(), deadline)
        await channel.write(b"hello", deadline)
        while not channel._unread:
            await asyncio.sleep(0.01)
        with self.assertRaisesRegex(ConnectionError, "before the TLS handshake"):
            await channel.start_tls(Trust(True, certificate).context, "node.test", deadline)
        channel.close()

    async def test_a_request_that_finds_the_backlog_full_is_unsent(self) -> None:
        path = str(self.folder / "busy.sock")
        listener, first = (self.enterContext(socket.socket(socket.AF_UNIX)) for _ in range(2))
        listener.bind(path)
        listener.listen(0)
        first.connect(path)
        self.assertTrue((await self.failure(self.node(path), seconds=0.05)).is_unsent)

    async def test_closing_ends_a_request_whose_outcome_is_then_unknown(self) -> None:
        self.serve(self.answering(b"", b""))
        node = self.node()
        waiting = asyncio.create_task(self.failure(node))
        while not self.requests:
            await asyncio.sleep(0.01)
        await node.close()
        self.assertFalse((await waiting).is_unsent)
