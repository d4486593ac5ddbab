"""Stop-market orders that fire. The price falls, so they have a network of their own."""

import json
import os
import time
import unittest

from local_network import Devnet, execute, require_optimised, run, until
from novation import Place, Stop


class StopTests(unittest.TestCase):
    def test_a_stop_of_the_package_and_of_the_command_sells_only_within_its_slippage(self) -> None:
        require_optimised()
        net = Devnet("--validators", "1")
        self.addCleanup(net.stop)
        client, names = net.client(net.socket), ("BTC-1APR26", "BTC-22APR26")
        alice, maker = net.trader("alice", client), net.trader("maker1", client)
        # The limit is 1 % below the level.
        execute(maker, *(Place(name, "buy", 1, price) for name in names for price in (97_500, 97_020, "97019.5")))
        execute(alice, Stop.market(client.instrument(names[0]), "sell", 3, level=98_000))
        stop = f"order place --market --stop 98000 --side sell --quantity 3 --instrument {names[1]} --key alice"
        net.command(*stop.split(), "--socket", net.socket)
        self.assertEqual(len(client.account(alice.account).details.triggers), 2)
        forward: dict[str, object] = {"forward": "97800", "volatilities": ["0.6"] * 9}
        prices: list[dict[str, object]] = [
            {"price": "97800"},
            *({"expiry": client.instrument(name).expiry.isoformat(), **forward} for name in names),
        ]

        def fall() -> bool:
            lines = (json.dumps({"underlying": "BTC", "time": time.time_ns() // 10**6, **row}) for row in prices)
            run(os.environ["NOVATION_EXECUTABLE"], "oracle", "publish", "--socket", net.socket, input="\n".join(lines))
            return not client.account(alice.account).details.triggers

        until(fall, "the stops to fire")
        holdings = client.account(alice.account).holdings
        sold = {name: (held.quantity, held.average_price) for name, held in holdings.positions.items()}
        self.assertEqual((sold, holdings.orders), (dict.fromkeys(names, (-2, 97_260)), {}))

    def test_a_market_stop_keeps_trying_after_a_gap_and_takes_the_place_of_an_offer(self) -> None:
        require_optimised()
        net = Devnet("--validators", "1")
        self.addCleanup(net.stop)
        client, names = net.client(net.socket), ("BTC-1APR26", "BTC-22APR26")
        alice, maker = net.trader("alice", client), net.trader("maker1", client)
        execute(maker, *(Place(name, "sell", 1, 100_000) for name in names))
        execute(alice, *(Place(name, "buy", 1, 100_000) for name in names))
        execute(alice, *(Place(name, "sell", 1, 104_000) for name in names))
        execute(alice, Stop.market(client.instrument(names[0]), "sell", 1, level=98_000, reduce_only=True))
        stop = f"order place --market --stop 98000 --side sell --quantity 1 --instrument {names[1]} --reduce-only"
        net.command(*stop.split(), "--key", "alice", "--socket", net.socket)
        forward: dict[str, object] = {"forward": "97000", "volatilities": ["0.6"] * 9}
        prices: list[dict[str, object]] = [
            {"price": "97000"},
            *({"expiry": client.instrument(name).expiry.isoformat(), **forward} for name in names),
        ]

        def fired_stops() -> list[bool]:
            lines = (json.dumps({"underlying": "BTC", "time": time.time_ns() // 10**6, **row}) for row in prices)
            run(os.environ["NOVATION_EXECUTABLE"], "oracle", "publish", "--socket", net.socket, input="\n".join(lines))
            return [row.fired_at is not None for row in client.account(alice.account).details.triggers]

        until(lambda: fired_stops() == [True, True], "the stops to fire into an empty book")
        execute(maker, *(Place(name, "buy", 1, 96_900) for name in names))
        until(lambda: not fired_stops(), "the stops to sell")
        holdings = client.account(alice.account).holdings
        self.assertEqual((holdings.positions, holdings.orders), ({}, {}))
