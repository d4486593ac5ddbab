"""How a request reaches a node: its filters, and the environment's proxies."""

import os
import sys
import unittest
from typing import Any
from unittest.mock import patch

import httpx
from faulty_proxy import FaultyProxy, Handler
from local_network import PATIENCE, shared
from novation import AsyncClient, Client, InvalidInput, ReadError
from novation._proxy import proxy_for


class FilterTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = shared()
        self.client = self.net.client()

    def proxy(self) -> FaultyProxy:
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        return proxy

    def test_an_unknown_filter_is_named(self) -> None:
        self.assertRaisesRegex(InvalidInput, '"underlyng"', self.client.instruments, underlyng="ETH")
        self.assertRaisesRegex(InvalidInput, '"minStrke"', self.client.get, "/v1/instruments", min_strke=1)
        self.assertRaisesRegex(InvalidInput, '"instrumnts"', self.client.stream, "trades", instrumnts="BTC-22APR26")

    def test_python_s_spelling_selects_the_same(self) -> None:
        found = self.client.instruments(min_strike=110_000)
        self.assertEqual(min(row.strike or 0 for row in found), 110_000)
        self.assertEqual([row.name for row in found], [row.name for row in self.client.instruments(minStrike=110_000)])
        self.assertRaisesRegex(InvalidInput, "two spellings", self.client.instruments, min_strike=1, minStrike=2)

    def test_a_parameter_without_effect_is_refused(self) -> None:
        self.assertRaisesRegex(InvalidInput, '"depth"', self.client.instruments, underlying="ETH", depth=1)
        self.assertRaisesRegex(InvalidInput, '"underlying"', self.client.stream, "blocks", underlying="BTC")
        self.assertRaisesRegex(InvalidInput, "give None", self.client.instruments, underlying="")

    def test_a_node_may_be_one_release_older_and_no_more(self) -> None:
        major, minor, _ = map(int, self.client.status().version.split("."))
        proxy = self.proxy()
        proxy.edits["/v1/status"] = lambda status: status.update(version=f"{major}.{minor - 1}.0")
        Client(proxy.url, timeout=PATIENCE).close()
        proxy.edits["/v1/status"] = lambda status: status.update(version=f"{major}.{minor - 2}.9")
        with self.assertRaisesRegex(ReadError, f"runs release {major}.{minor - 2}.9") as caught:
            Client(proxy.url, timeout=PATIENCE)
        self.assertEqual(caught.exception.code, "oldNode")
        with Client(proxy.url, self.net.socket, timeout=PATIENCE) as client:
            self.assertEqual(client.chain_id, self.net.chain)

    def test_a_space_and_a_plus_stay_apart(self) -> None:
        for since in ("2036-03-25 09:00", "2036-03-25 10:00+01:00"):
            self.assertEqual(self.client.get("/v1/trades/BTC-22APR26", since=since)["trades"], [])

    def test_an_underlying_that_was_added_since_connecting_is_found(self) -> None:
        proxy = self.proxy()
        proxy.edits["/v1/genesis"] = lambda genesis: genesis.update(underlyings=["BTC"])
        with Client(proxy.url, timeout=PATIENCE, proof=False) as client:
            self.assertRaisesRegex(InvalidInput, "not an underlying", client.instrument, "ETH-22APR26")
            proxy.edits.clear()
            self.assertEqual(client.instrument("ETH-22APR26").underlying, client.underlyings[1])

    def test_listings_and_a_chain_s_greeks_resume_after_a_break(self) -> None:
        proxy, name = self.proxy(), "ETH-1APR26-3456-C"
        proxy.stream_bytes = 20_000
        filters: dict[str, Any] = {"underlying": "ETH", "expiry": "1APR26"}
        terms = ("--key", self.net.key_file("authority"), "--socket", self.net.socket, "--timeout", "3m")
        with self.net.client(proxy.url).stream("instruments", "greeks", **filters) as events:
            self.net.command("instrument", "add", name, "--tick", "1", "--lot", "1", *terms)
            self.net.command("instrument", "halt", name, *terms)
            states, snapshots = [], 0
            for event in events:
                snapshots += event.name == "instrumentSnapshot"
                if event.name == "instrument" and event.document["instrument"] == name:
                    states.append(event.document["state"])
                if event.name == "expiryGreeks" and "halted" in states and proxy.streams > 1:
                    break
        self.assertEqual((states[0], len(set(states)), snapshots), ("listed", len(states), 1))
        self.assertIn(name, [row["instrument"] for row in event.document["instruments"]])


class ForwardHandler(Handler):
    """A forward proxy is asked for a whole URL."""

    def do_GET(self) -> None:
        self.path = httpx.URL(self.path).raw_path.decode()
        super().do_GET()


class ProxyTests(unittest.TestCase):
    def chosen(self, node: str, **variables: str) -> str | None:
        with patch.dict(os.environ, variables, clear=True):
            return proxy_for(httpx.URL(node))

    def test_no_proxy_takes_names_addresses_networks_and_ports(self) -> None:
        cases = {
            "https://a.b.test": (
                "* B.test .b.test *.b.test a.b.test:443 https://a.b.test",
                "est b.test:80 http://b.test",
            ),
            "http://192.0.2.7:81": ("192.0.2.7 192.0.2.0/24 192.0.2.7:81", "192.0.2.70 192.0.2.8/29 ::/0"),
            "http://[2001:db8::1]": ("2001:db8::1 [2001:db8::1] [2001:db8::1]:80 2001:db8::/32", "[2001:db8::1]:81"),
        }
        for node, (exempting, others) in cases.items():
            for entry in [*exempting.split(), *others.split(), "[", ".", "a:b", "<local>"]:
                with self.subTest(entry):
                    proxy = self.chosen(node, ALL_PROXY="p.test:1", NO_PROXY=f"localhost,[::1], ::1/128,,{entry}")
                    self.assertEqual(proxy, None if entry in exempting.split() else "http://p.test:1")

    def test_an_unusable_proxy_is_named_only_if_it_is_needed(self) -> None:
        values = ["socks://u:secret@p.test", "http://u:secret@p.test:x", "http://", "p.test:99999", "p..test", "[::1"]
        # Without its package, a SOCKS proxy cannot be used either.
        self.enterContext(patch.dict(sys.modules, socksio=None))
        for value in [*values, "socks5://p.test:1080"]:
            for variable in ("ALL_PROXY", "https_proxy"):
                with self.subTest(value), patch.dict(os.environ, {variable: value}, clear=True):
                    with self.assertRaisesRegex(InvalidInput, f"^{variable} ") as caught:
                        AsyncClient("https://node.test")
                    self.assertNotIn("secret", str(caught.exception))
            self.assertIsNone(self.chosen("https://node.test", ALL_PROXY=value, NO_PROXY="node.test"))
            self.assertIsNone(self.chosen("https://node.test", HTTP_PROXY=value))
            self.assertIsNone(self.chosen("http://localhost", ALL_PROXY=value))

    def test_a_node_is_reached_through_its_proxy_whatever_the_other_variables_are(self) -> None:
        proxy = FaultyProxy(shared().socket)
        self.addCleanup(proxy.stop)
        proxy.RequestHandlerClass = ForwardHandler
        variables = {"HTTP_PROXY": proxy.url, "ALL_PROXY": "socks://p.test", "NO_PROXY": "localhost,[::1],::1/128"}
        with patch.dict(os.environ, variables, clear=True), Client("http://node.test", timeout=PATIENCE) as client:
            self.assertEqual(client.chain_id, shared().chain)
