"""No reply can hang or end the vault's programs, and a duty that hangs all the same is noticed."""

import asyncio
import contextlib
import io
import json
import os
import random
import signal
import socket
import sys
import tempfile
import threading
import unittest
from unittest.mock import patch

from hostile_server import ENDLESS, OVERSIZED, hostile_server
from novation import AsyncClient, ReadError
from novation._nesting import DEPTH_MAX, require_shallow
from novation.vault import _ledger, _passes, _service, _transport
from novation.vault._ethereum import Ethereum
from novation.vault._health import Health
from novation.vault._service import Duty, serve
from package_support import PATIENCE, without_resource_warnings


class ReplyTests(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(without_resource_warnings())
        self.enterContext(patch.object(_ledger, "_SERVICE_TIMEOUT_SECONDS", 1))

    @staticmethod
    def ask_node(url: str) -> None:
        with _ledger.ledger_of(url, "ab" * 32):
            raise AssertionError("the reply was accepted")

    def test_an_ethereum_node_s_reply_that_never_ends_is_cut_off(self) -> None:
        self.enterContext(patch.object(_transport, "REQUEST_SECONDS", 0.3))
        for name, script in ENDLESS.items():
            with self.subTest(name), hostile_server(script) as url, self.assertRaisesRegex(ReadError, "within 0.3 s"):
                Ethereum(url, 1).check_chain()

    def test_a_novation_node_s_reply_that_never_ends_is_cut_off_in_both_clients(self) -> None:
        async def connect(url: str) -> None:
            await AsyncClient(url, chain_id="ab" * 32, timeout=1, proof=False)

        async def ask_all(urls: list[str]) -> list[object]:
            calls = [call for url in urls for call in (connect(url), asyncio.to_thread(self.ask_node, url))]
            return list(await asyncio.gather(*calls, return_exceptions=True))

        urls = [self.enterContext(hostile_server(script)) for script in ENDLESS.values()]
        for outcome in asyncio.run(ask_all(urls)):
            self.assertIsInstance(outcome, ReadError)
            self.assertRegex(str(outcome), "timed out|too slow")

    def test_a_reply_that_is_too_long_or_too_deep_is_an_error(self) -> None:
        # With this limit, which web3 sets, the JSON decoder would overflow the stack.
        self.assertGreaterEqual(sys.getrecursionlimit(), 100_000)
        for name, script in OVERSIZED.items():
            with self.subTest(name), hostile_server(script) as url:
                with self.assertRaisesRegex(ReadError, "exceeds 4 MiB|not answer in JSON"):
                    Ethereum(url, 1).check_chain()
                with self.assertRaisesRegex(ReadError, "too long|nest too deeply"):
                    self.ask_node(url)

    def test_only_the_brackets_outside_strings_count_as_nesting(self) -> None:
        generator = random.Random(1)
        for _ in range(300):
            depth = generator.randrange(DEPTH_MAX - 3, DEPTH_MAX + 4)
            value: object = "".join(generator.choices('[]{}"\\a', k=100))
            for _ in range(depth):
                text = "".join(generator.choices('[]{}"\\a', k=generator.randrange(5)))
                value = generator.choice(([text, value], {text: value}))
            with contextlib.nullcontext() if depth <= DEPTH_MAX else self.assertRaises(ValueError):
                require_shallow(json.dumps(value).encode())


class WatchdogTests(unittest.TestCase):
    def test_an_overdue_pass_is_a_problem_and_a_stuck_one_silences_the_watchdog(self) -> None:
        path = self.enterContext(tempfile.TemporaryDirectory()) + "/notify"
        systemd = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        systemd.bind(path)
        systemd.settimeout(PATIENCE)
        self.enterContext(patch.dict(os.environ, NOTIFY_SOCKET=path))
        self.enterContext(patch.object(_service, "_REVIEW_SECONDS", 0.02))
        self.enterContext(patch.multiple(_passes, OVERDUE_SECONDS=0.2, STUCK_SECONDS=PATIENCE))
        log = self.enterContext(contextlib.redirect_stderr(io.StringIO()))
        may_end = threading.Event()
        may_end.set()

        def perform() -> None:
            may_end.wait()

        def hear(status: str, has_watchdog: bool) -> None:
            for _ in range(50 * PATIENCE):
                message = systemd.recv(4096).decode()
                if f"READY=1\nSTATUS={status}" in message and message.endswith("WATCHDOG=1") == has_watchdog:
                    return
            self.fail(f"systemd has not heard {status}")

        arguments = ("vault-watch", [Duty("requests", perform, 0.01)], Health(), None)
        service = threading.Thread(target=serve, args=arguments, daemon=True)
        service.start()
        hear("ready", True)
        may_end.clear()
        hear("the pass over requests: it has not ended", True)
        with patch.object(_passes, "STUCK_SECONDS", 0.3):
            hear("the pass over requests", False)
        may_end.set()
        hear("ready", True)
        signal.pthread_kill(service.ident or 0, signal.SIGTERM)
        service.join(PATIENCE)
        self.assertRegex(log.getvalue(), r"(?s)problem \(duty\): the pass over requests.*resolved.*vault-watch stopped")
