"""Exits, leases and amendments while the price moves. Each test plays the command, Python and ccxt side by side."""

import json
import os
import time
import unittest
from collections.abc import Callable
from decimal import Decimal
from typing import ClassVar

import ccxt  # type: ignore[import-untyped]
import novation as n
from exit_clients import SEATS, Seat
from local_network import Devnet, execute, require_optimised, run, until
from novation._actions import Side

FUTURE, CALL = "ETH-22APR26", "ETH-22APR26-3500-C"
START = 3500
# The command's refusal fails `run`.
REFUSALS = (AssertionError, n.InvalidInput, ccxt.InvalidOrder)


class MovingMarket(unittest.TestCase):
    """Each test starts at the same price, and each seat has a new account."""

    options: ClassVar[tuple[str, ...]] = ()
    net: ClassVar[Devnet]
    client: ClassVar[n.Client]
    maker: ClassVar[n.Trader]

    @classmethod
    def setUpClass(cls) -> None:
        require_optimised()
        cls.net = Devnet("--validators", "1", *cls.options)
        cls.addClassCleanup(cls.net.stop)
        cls.client = cls.net.client(cls.net.socket)
        cls.maker = cls.net.trader("maker1", cls.client)
        cls.maker.strict = False

    def setUp(self) -> None:
        self.addCleanup(execute, self.maker, n.Cancel(all=True))
        self.move(START)
        self.seats = [self.seat(kind, self.net.new_account("maker2", self.client, 10_000).account) for kind in SEATS]

    def seat(self, kind: type[Seat], account: str, key: str = "maker2") -> Seat:
        seat = kind(self.net, self.client, self.net.key_file(key), account)
        self.addCleanup(seat.close)
        return seat

    def move(self, price: int, done: Callable[[], object] = lambda: True) -> None:
        """Publishes the price until it is the mark and `done` holds. It is the index and the forward."""
        expiry = self.client.instrument(FUTURE).document["expiry"]
        rows = ({"price": str(price)}, {"expiry": expiry, "forward": str(price), "volatilities": ["0.6"] * 9})

        def has_arrived() -> object:
            lines = "\n".join(json.dumps({"underlying": "ETH", "time": time.time_ns() // 10**6, **row}) for row in rows)
            run(os.environ["NOVATION_EXECUTABLE"], "oracle", "publish", "--socket", self.net.socket, input=lines)
            return self.mark(FUTURE) == price and done()

        until(has_arrived, f"the market at {price}")

    def hold(self, price: int) -> None:
        """Keeps the price for some rounds, in which a wrong exit would trade."""
        self.move(price)
        end = time.monotonic() + 2.5
        self.move(price, lambda: time.monotonic() > end)

    def mark(self, name: str) -> int:
        return round(self.client.instrument(name).mark_price or 0)

    def make(self, name: str, side: Side, price: int) -> None:
        """The maker's order for one contract of each seat."""
        execute(self.maker, n.Place(name, side, len(self.seats), price))

    def buy(self, name: str = FUTURE) -> None:
        self.make(name, "sell", START)
        for seat in self.seats:
            seat.bid(name, START)

    def assert_each(self, find: Callable[[Seat], object], expected: object) -> None:
        found = {type(seat).__name__: find(seat) for seat in self.seats}
        self.assertEqual(found, dict.fromkeys(found, expected))

    def each(self, holds: Callable[[Seat], object]) -> Callable[[], bool]:
        return lambda: all(map(holds, self.seats))


def held(seat: Seat) -> Decimal:
    return sum((position.quantity for position in seat.details.positions), Decimal(0))


def fired(seat: Seat) -> list[bool]:
    """For each of its triggers, whether that is a stop which is still trying."""
    return [trigger.fired_at is not None for trigger in seat.details.triggers]


class GuardedPositionTests(MovingMarket):
    def test_reduce_4_a_take_profit_does_not_sell_at_the_limit_of_its_stop(self) -> None:
        self.make(FUTURE, "sell", START)
        for seat in self.seats:
            seat.buy_with_exits(FUTURE, START, stop=3150, take_profit=3600, limit=3080)
        self.assert_each(lambda seat: seat.details.triggers[0].price, 3080)
        self.hold(3605)
        self.make(FUTURE, "buy", 3450)
        self.hold(3605)
        self.assert_each(lambda seat: (held(seat), seat.details.orders, fired(seat)), (1, [], [False, False]))
        self.make(FUTURE, "buy", 3590)
        self.move(3605, self.each(lambda seat: not held(seat)))
        self.assert_each(lambda seat: seat.details.triggers, [])

    def test_reduce_4_a_market_take_profit_waits_again_and_leaves_the_stop(self) -> None:
        premium = self.mark(CALL)
        self.make(CALL, "sell", premium)
        for seat in self.seats:
            seat.buy_with_exits(CALL, premium, stop=premium // 2, take_profit=premium * 11 // 10)
        self.hold(3600)
        self.assertGreater(self.mark(CALL), premium * 11 // 10)
        self.move(3430)
        self.make(CALL, "buy", self.mark(CALL))
        self.hold(3430)
        self.assert_each(lambda seat: (held(seat), fired(seat)), (1, [False, False]))

    def test_reduce_6_a_bracket_s_stop_ends_with_its_position_and_spares_the_next(self) -> None:
        self.make(FUTURE, "sell", START)
        for seat in self.seats:
            seat.bracket(FUTURE, START, stop=3430)
        self.assert_each(fired, [False])
        self.make(FUTURE, "buy", START)
        for seat in self.seats:
            self.assertEqual(execute(seat.trader, n.Place(FUTURE, "sell", 1, START)).stop_warnings, [])
        self.assert_each(fired, [])
        self.buy()
        self.make(FUTURE, "buy", 3400)
        self.hold(3400)
        self.assert_each(held, 1)

    def test_q3_a_hedger_neither_renews_a_dead_quoter_s_lease_nor_loses_its_orders_to_it(self) -> None:
        self.net.command("key", "new", "quoter", "--unencrypted", "--keystore", self.net.key_file("quoter").parent)
        key = n.Key.load(self.net.key_file("quoter")).public
        for hedger in self.seats:
            execute(hedger.trader, n.Delegate(key, until=10**9, order_notional="unlimited"))
            quoter = self.seat(type(hedger), hedger.trader.account, "quoter")
            hedger.bid(FUTURE, 3000)
            quoter.bid(FUTURE, 3490)
            quoter.lease(3600)
            self.assertEqual([lease.key for lease in hedger.details.leases or ()], [key])
            screen = self.net.command("query", "account", hedger.trader.account, "--socket", self.net.socket)
            self.assertRegex(screen, rf"dead man's switch\s+1h, until [^,]*,\s+for\s+key\s+{key}")
            quoter.lease(2)

        def has_lost_quote(hedger: Seat) -> bool:
            hedger.cancel_in(CALL)
            return len(hedger.details.orders) < 2

        until(lambda: all([has_lost_quote(hedger) for hedger in self.seats]), "the leases to run out")
        self.assert_each(lambda seat: [order.price for order in seat.details.orders], [3000])

    def test_q3_a_stop_outlasts_its_owner_s_lease_and_closes_the_position(self) -> None:
        self.buy()
        for seat in self.seats:
            seat.market_stop(FUTURE, 3430, reduce_only=False)
            seat.bid(FUTURE, 3000)
            seat.lease(1)
        until(self.each(lambda seat: not seat.details.orders), "the leases to run out")
        self.assert_each(lambda seat: [stop.reduce_only for stop in seat.details.triggers], [True])
        self.make(FUTURE, "buy", 3400)
        self.move(3400, self.each(lambda seat: not held(seat)))

    def test_amend_2_a_resized_volatility_order_goes_on_following_the_mark(self) -> None:
        for seat in self.seats:
            order = execute(seat.trader, n.Place(CALL, "buy", 2, n.Volatility("0.5"))).orders[0].id
            seat.amend(order, total=1)
            seat.amend(order, total=3)
        before = self.seats[0].details.orders[0].price
        self.move(3400, self.each(lambda seat: seat.details.orders[0].price < before - 20))
        self.assert_each(lambda seat: [(row.remaining, row.volatility) for row in seat.details.orders], [(3, 0.5)])

    def test_amend_2_a_waiting_stop_changes_only_in_what_is_named(self) -> None:
        self.buy()
        for seat in self.seats:
            seat.market_stop(FUTURE, 3000)
        steps: list[tuple[dict[str, int | str], tuple[object, ...]]] = [
            ({"level": 3400}, (1, 3400, True)),
            ({"total": "0.5"}, (0.5, 3400, True)),
            ({"price": 3350}, (0.5, 3400, False)),
            ({"level": 3430}, (0.5, 3430, False)),
        ]
        for terms, expected in steps:
            for seat in self.seats:
                seat.amend(seat.details.triggers[0].id, **terms)
                (stop,) = seat.details.triggers
                self.assertEqual((stop.quantity, stop.level, bool(stop.market)), expected, (seat, terms))
        self.assert_each(lambda seat: seat.details.triggers[0].price, 3350)
        self.make(FUTURE, "buy", 3420)
        self.move(3420, self.each(lambda seat: held(seat) == 0.5))

    def test_a_cancel_in_an_instrument_leaves_its_stop(self) -> None:
        self.buy()
        for seat in self.seats:
            seat.market_stop(FUTURE, 3000)
            seat.bid(FUTURE, 3100)
            seat.cancel_in(FUTURE)
        self.assert_each(lambda seat: (seat.details.orders, fired(seat)), ([], [False]))


class Version6Tests(MovingMarket):
    options = ("--protocol-version", "6")

    def test_a_size_can_be_amended_and_an_instrument_cancelled_but_a_stop_s_amendment_is_refused(self) -> None:
        self.buy()
        for seat in self.seats:
            seat.market_stop(FUTURE, 3000)
            seat.bid(FUTURE, 3100)
            seat.amend(seat.details.orders[0].id, total="0.5")
            self.assertEqual([(row.price, row.remaining) for row in seat.details.orders], [(3100, 0.5)])
            with self.assertRaisesRegex(REFUSALS, "cancel it, and place another"):
                seat.amend(seat.details.triggers[0].id, level=3100)
            seat.cancel_in(FUTURE)
        self.assert_each(lambda seat: seat.details.orders, [])
        # Python sends the network's own selector, which takes the stop too.
        self.assertEqual([fired(seat) for seat in self.seats], [[False], [], [False]])

    def test_the_command_s_take_profit_has_a_limit_of_its_own(self) -> None:
        self.make(FUTURE, "sell", START)
        self.seats[0].buy_with_exits(FUTURE, START, stop=3150, take_profit=3600, limit=3080)
        found = [(row.price, row.market) for row in self.seats[0].details.triggers]
        self.assertEqual(found, [(3080, None), (3564, True)])
