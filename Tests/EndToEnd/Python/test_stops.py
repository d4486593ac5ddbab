"""Stop-market orders that fire. The price falls, so they have a network of their own."""

import json
import os
import time
import unittest

from local_network import DELAYS, Devnet, execute, require_optimised, run, until
from novation import Client, Place, Stop
from novation.models import WaitingTrigger

NAMES = ("BTC-1APR26", "BTC-22APR26")


def stops_at(price: int, net: Devnet, client: Client, account: str) -> list[WaitingTrigger]:
    """Publishes the price as the index and as both forwards, and reads the account's triggers."""
    forward: dict[str, object] = {"forward": str(price), "volatilities": ["0.6"] * 9}
    prices: list[dict[str, object]] = [
        {"price": str(price)},
        *({"expiry": client.instrument(name).document["expiry"], **forward} for name in NAMES),
    ]
    lines = (json.dumps({"underlying": "BTC", "time": time.time_ns() // 10**6, **row}) for row in prices)
    run(os.environ["NOVATION_EXECUTABLE"], "oracle", "publish", "--socket", net.socket, input="\n".join(lines))
    return client.account(account).details.triggers


def place(net: Devnet, name: str, options: str) -> None:
    """Alice's order for one contract, by the command. It is sent again if only a delay had it rejected."""

    def attempt() -> str | None:
        words = f"order place --instrument {name} --quantity 1 {options} --key alice --json"
        try:
            return net.command(*words.split(), "--socket", net.socket)
        except AssertionError as error:
            if any(code in str(error) for code in DELAYS):
                return None
            raise

    until(attempt, "fresh prices")


class StopTests(unittest.TestCase):
    def test_a_stop_of_the_package_and_of_the_command_sells_only_within_its_slippage(self) -> None:
        require_optimised()
        net = Devnet("--validators", "1")
        self.addCleanup(net.stop)
        client = net.client(net.socket)
        alice, maker = net.trader("alice", client), net.trader("maker1", client)
        # The limit is 1 % below the level.
        execute(maker, *(Place(name, "buy", 1, price) for name in NAMES for price in (97_500, 97_020, "97019.5")))
        execute(alice, Stop.market(client.instrument(NAMES[0]), "sell", 3, level=98_000))
        stop = f"order place --market --stop 98000 --side sell --quantity 3 --instrument {NAMES[1]} --key alice"
        net.command(*stop.split(), "--socket", net.socket)
        self.assertEqual(len(client.account(alice.account).details.triggers), 2)
        until(lambda: not stops_at(97_800, net, client, alice.account), "the stops to fire")
        holdings = client.account(alice.account).holdings
        sold = {name: (held.quantity, held.average_price) for name, held in holdings.positions.items()}
        self.assertEqual((sold, holdings.orders), (dict.fromkeys(NAMES, (-2, 97_260)), {}))

    def test_a_market_stop_keeps_trying_after_a_gap_and_takes_the_place_of_an_offer(self) -> None:
        require_optimised()
        net = Devnet("--validators", "1")
        self.addCleanup(net.stop)
        client = net.client(net.socket)
        alice, maker = net.trader("alice", client), net.trader("maker1", client)
        execute(maker, *(Place(name, "sell", 1, 100_000) for name in NAMES))
        execute(alice, *(Place(name, "buy", 1, 100_000) for name in NAMES))
        execute(alice, *(Place(name, "sell", 1, 104_000) for name in NAMES))
        execute(alice, Stop.market(client.instrument(NAMES[0]), "sell", 1, level=98_000, reduce_only=True))
        stop = f"order place --market --stop 98000 --side sell --quantity 1 --instrument {NAMES[1]} --reduce-only"
        net.command(*stop.split(), "--key", "alice", "--socket", net.socket)

        def fired_stops() -> list[bool]:
            return [row.fired_at is not None for row in stops_at(97_000, net, client, alice.account)]

        until(lambda: fired_stops() == [True, True], "the stops to fire into an empty book")
        execute(maker, *(Place(name, "buy", 1, 96_900) for name in NAMES))
        until(lambda: not fired_stops(), "the stops to sell")
        holdings = client.account(alice.account).holdings
        self.assertEqual((holdings.positions, holdings.orders), ({}, {}))

    def test_the_command_closes_beside_an_offer_and_its_bracket_outlasts_a_gap(self) -> None:
        require_optimised()
        net = Devnet("--validators", "1")
        self.addCleanup(net.stop)
        client, (bracketed, closed) = net.client(net.socket), NAMES
        alice, maker = net.trader("alice", client), net.trader("maker1", client)
        execute(maker, *(Place(name, "sell", 1, 100_000) for name in NAMES))
        place(net, bracketed, "--side buy --price 100000 --oto --stop 98000 --take-profit 110000")
        place(net, closed, "--side buy --price 100000")
        execute(alice, *(Place(name, "sell", 1, 104_000) for name in NAMES))
        execute(maker, Place(closed, "buy", 1, 100_000))
        place(net, closed, "--side sell --market --reduce-only")
        holdings = client.account(alice.account).holdings
        self.assertEqual((list(holdings.positions), len(holdings.orders)), ([bracketed], 1))

        until(lambda: any(row.fired_at for row in stops_at(97_000, net, client, alice.account)), "the stop to fire")
        self.assertRegex(net.command("order", "list", "alice", "--socket", net.socket), r"trying.*market")
        execute(maker, Place(bracketed, "buy", 1, 96_900))
        until(lambda: not stops_at(97_000, net, client, alice.account), "the stop to sell")
        holdings = client.account(alice.account).holdings
        self.assertEqual((holdings.positions, holdings.orders), ({}, {}))

    def test_under_version_5_a_stop_without_a_limit_gets_the_fixed_one(self) -> None:
        require_optimised()
        net = Devnet("--validators", "1", "--protocol-version", "5")
        self.addCleanup(net.stop)
        client = net.client(net.socket)
        alice = net.trader("alice", client)
        execute(alice, Stop.market(client.instrument(NAMES[0]), "sell", 1, level=98_000))
        place(net, NAMES[0], "--side sell --market --stop 98000")
        place(net, NAMES[0], "--side sell --price 104000 --oco --stop 98000")
        stops = client.account(alice.account).details.triggers
        self.assertEqual([(row.market, row.price) for row in stops], [(None, 97_020)] * 3)
