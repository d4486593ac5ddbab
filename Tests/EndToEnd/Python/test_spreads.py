"""What is signed is what was entered: spreads through this package. SpreadTests.swift has the other clients."""

import os
import random
import unittest
from collections import Counter
from decimal import Decimal
from typing import Literal, NamedTuple

import novation as n
from local_network import Devnet, execute, until
from novation._names import Names
from novation._payoff import PayoffRange

# In the network's order.
CONTRACTS = [
    *("ETH-22APR26", "ETH-24JUN26", "ETH-22APR26-3500-C", "ETH-24JUN26-3500-C", "ETH-24JUN26-3850-C"),
    *("ETH-22APR26-3500-P", "ETH-24JUN26-3150-P", "ETH-24JUN26-3500-P"),
]
PUT_SPREAD = {"BTC-24JUN26-100000-P": 1, "BTC-24JUN26-90000-P": -1}
SEED = int(os.environ.get("NOVATION_SEED", "1"))


class Entry(NamedTuple):
    """A spread as Alice says it."""

    legs: dict[str, int]
    side: Literal["buy", "sell"]
    quantity: Decimal
    price: int


class SpreadTests(unittest.TestCase):
    client: n.Client
    alice: n.Trader
    bob: n.Trader
    maker: n.Trader

    @classmethod
    def setUpClass(cls) -> None:
        net = Devnet("--validators", "1")
        cls.addClassCleanup(net.stop)
        cls.client = net.client()
        cls.alice, cls.bob, cls.maker = (net.trader(name, cls.client) for name in ("alice", "bob", "maker1"))

    def mark(self, legs: dict[str, int]) -> int:
        return round(sum(ratio * self.mark_of(name) for name, ratio in legs.items()))

    def mark_of(self, name: str) -> Decimal:
        return until(lambda: self.client.instrument(name).mark_price, "a mark")

    def positions(self) -> dict[str, Decimal]:
        held = self.client.account(self.alice.account).holdings.positions
        return {name: held[name].quantity if name in held else Decimal(0) for name in CONTRACTS}

    def entry(self, chance: random.Random, factor: int, *, is_invalid: bool) -> Entry:
        """Legs in the network's form, then multiplied and shuffled. No factor gives that form from 2 to 11."""
        names = sorted(chance.sample(CONTRACTS, chance.randint(2, 4)), key=CONTRACTS.index)
        others = [chance.choice([-11, 11] if is_invalid else [-2, -1, -1, 1, 2]) for _ in names[1:]]
        listed = dict(zip(names, [2 if is_invalid else 1, *others], strict=True))
        legs = {name: listed[name] * factor for name in chance.sample(names, len(names))}
        side: Literal["buy", "sell"] = "buy" if chance.random() < 0.5 else "sell"
        return Entry(legs, side, Decimal(chance.randint(1, 5)) / 10, self.mark(listed) * factor)

    def trade(self, entry: Entry, route: str) -> n.Receipt:
        """Alice enters the spread, and Bob takes the other side."""
        if route == "firm quote":
            quote = self.alice.firm_quote(self.bob.account, *entry, lifetime=180)
            return execute(self.bob, n.Negotiate([self.bob.read_quote(quote.text)]))
        if route == "order":
            execute(self.alice, n.Place.spread(*entry))
        else:
            execute(self.alice, n.Place(self.alice.combo(entry.legs), entry.side, entry.quantity, entry.price))
        return execute(self.bob, n.Place.spread(*entry._replace(side="sell" if entry.side == "buy" else "buy")))

    def test_the_position_is_the_one_that_was_entered_or_the_request_is_refused(self) -> None:
        chance, factors, routes = random.Random(SEED), [-1, 1, -2, 3, -1, 1, -1], ["order", "name", "firm quote"]
        accepted: Counter[tuple[str, bool]] = Counter()
        for route in routes:
            for number, factor in enumerate(factors):
                is_invalid = number == len(factors) - 1
                entry = self.entry(chance, factor, is_invalid=is_invalid)
                with self.subTest(seed=SEED, route=route, entry=entry):
                    expected = self.positions()
                    if is_invalid or (route == "name" and factor != 1):
                        self.assertRaises(n.InvalidInput, self.trade, entry, route)
                    else:
                        fills = self.trade(entry, route).fills
                        bought = entry.quantity if entry.side == "buy" else -entry.quantity
                        paid = sum(fill.price * fill.quantity * (1 if fill.side == "sell" else -1) for fill in fills)
                        self.assertEqual(paid, bought * entry.price)
                        for name, ratio in entry.legs.items():
                            expected[name] += bought * ratio
                        accepted[route, factor < 0] += 1
                    self.assertEqual(self.positions(), expected)
        self.assertGreater(accepted.total() * 2, len(routes) * len(factors))
        self.assertTrue(accepted["order", True] and accepted["firm quote", True])

    def test_an_option_and_its_hedge_trade_as_one_block(self) -> None:
        legs, before = {"ETH-24JUN26-3500-C": 10, "ETH-24JUN26": -3}, self.positions()
        self.trade(Entry(legs, "buy", Decimal("0.1"), self.mark(legs)), "firm quote")
        self.assertEqual({name: (self.positions()[name] - before[name]) * 10 for name in legs}, legs)

    def test_a_quote_that_its_taker_could_not_trade_is_not_signed(self) -> None:
        terms = {"taker": self.bob.account, "legs": "ETH-24JUN26", "side": "buy", "quantity": 1, "price": 3500}
        changes: list[tuple[dict[str, object], str]] = [
            ({"taker": self.maker.account}, "maker's own account"),
            ({"price": "3500.0001"}, "multiple of 0.001"),
            ({"quantity": 100_001}, "at most 100,000 contracts"),
            ({"legs": "ETH-24JUN26-3500-C", "quantity": "0.001"}, "not a multiple of its lot"),
            ({"legs": "ETH-23JUN26"}, "ETH-23JUN26 is not listed"),
        ]
        for change, says in changes:
            with self.subTest(says):
                self.assertRaisesRegex(
                    n.InvalidInput, says, self.maker.firm_quote, **terms | change, allow_far_price=True
                )

    def test_what_cannot_be_turned_is_refused(self) -> None:
        order = n.Place.spread(PUT_SPREAD, "buy", 1, 3000)
        doubled = {name: 2 * ratio for name, ratio in PUT_SPREAD.items()}
        combos = len(self.client.combos())
        for call, says in [
            (lambda: self.maker.combo(PUT_SPREAD), "would sell what you entered; Place.spread"),
            (lambda: self.maker.submit(n.CreateCombo(PUT_SPREAD)), "would sell what you entered"),
            (lambda: self.maker.submit(n.Place.spread(doubled, "buy", 1, "6000.001")), "cannot be divided by 2"),
            (lambda: self.maker.submit(n.Place.spread(PUT_SPREAD, "buy", 1, 3000, slide=True)), "slide"),
            (lambda: self.maker.submit(order, sealed=True), "sell 1.000 of trader.combo"),
            (lambda: self.maker.submit(n.Stop(order, 2000)), "only as an action of its own"),
            (lambda: self.maker.sign(order), "only as an action of its own"),
            (lambda: self.maker.firm_quote(self.bob.account, {"ETH-24JUN26": -1}, "buy", 1, 3500), "above zero"),
        ]:
            self.assertRaisesRegex(n.InvalidInput, says, call)
        self.assertEqual(len(self.client.combos()), combos)

    def test_an_amendment_in_the_entered_terms_is_refused(self) -> None:
        legs = {"BTC-24JUN26-100000-C": 2, "BTC-22APR26-100000-C": -2}
        price = self.mark(legs) // 20 * 20
        self.addCleanup(execute, self.maker, n.Cancel(all=True))
        execute(self.maker, n.Place.spread(legs, "buy", 1, price, client_id=7))
        for mistaken in (price, price // 2, -price):
            with self.assertRaisesRegex(n.InvalidInput, "reverse or multiply"):
                self.maker.submit(n.Amend(client_id=7, price=mistaken))
        execute(self.maker, n.Amend(client_id=7, price=-price // 2 - 100))

    def test_an_impossible_price_is_refused_for_maker_and_taker(self) -> None:
        terms = (self.bob.account, PUT_SPREAD, "sell", 1, -10)
        self.assertRaisesRegex(n.InvalidInput, "from -10000 to 0", self.maker.firm_quote, *terms)
        quote = self.maker.firm_quote(self.bob.account, PUT_SPREAD, "sell", 1, 10_100)
        self.assertRaisesRegex(n.InvalidInput, "from -10000 to 0", self.bob.submit, n.Negotiate([quote]))

    def test_several_quotes_need_a_quantity_and_the_best_is_used_first(self) -> None:
        future = "BTC-24JUN26"
        mark = self.mark({future: 1})
        dear = self.maker.firm_quote(self.bob.account, future, "sell", "0.2", mark + 20, lifetime=180)
        cheap = self.maker.firm_quote(self.bob.account, future, "sell", "0.2", mark + 10, lifetime=180)
        bid = self.maker.firm_quote(self.bob.account, future, "buy", "0.2", mark, lifetime=180)
        for action, says in [
            (n.Negotiate([dear, cheap]), "2 quotes need a quantity"),
            (n.Negotiate([(dear, "0.1"), cheap]), "2 quotes need a quantity"),
            (n.Negotiate([dear, bid], "0.3"), "same legs and side"),
            (n.Negotiate([dear, cheap], "0.5"), "exceeds the total quoted by 0.100"),
        ]:
            self.assertRaisesRegex(n.InvalidInput, says, self.bob.submit, action)
        fills = execute(self.bob, n.Negotiate([dear, cheap], "0.3")).fills
        self.assertEqual(
            [(fill.quantity, fill.price) for fill in fills], [(Decimal("0.2"), mark + 10), (Decimal("0.1"), mark + 20)]
        )


class PayoffRangeTests(unittest.TestCase):
    def test_the_ranges_of_the_usual_strategies(self) -> None:
        names = Names(["BTC"])
        for legs, text in [
            ({"-90-C": 1, "-100-C": -1}, "from 0 to 10"),
            ({"-90-P": 1, "-100-P": -1}, "from -10 to 0"),
            ({"-90-C": 1, "-100-C": -2, "-110-C": 1}, "from 0 to 10"),
            ({"-90-C": 1, "-100-C": -2}, "at most 10"),
            ({"-100-C": 1, "-100-P": 1}, "at least 0"),
            ({"": 1, "-100-C": -1, "-100-P": 1}, "exactly 100"),
            ({"-100-C": 1, "T09-100-C": -1}, "any amount"),
        ]:
            ratios = {names.id("BTC-24JUN26" + name): ratio for name, ratio in legs.items()}
            self.assertEqual(str(PayoffRange.of_legs(ratios)), text, legs)
