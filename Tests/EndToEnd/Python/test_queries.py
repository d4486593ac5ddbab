"""Typed actions, queries and events on a real node. Each test has sub-accounts and instruments of its own."""

import itertools
import json
import unittest
from datetime import UTC, datetime, timedelta
from decimal import Decimal

import novation as n
from local_network import execute, shared, until
from novation import models
from test_coverage import AN_EVENT_OF_EACH_TOPIC


class QueryTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = shared()
        self.client = self.net.client()
        self.maker, self.taker = (self.net.new_account(name, self.client, 500_000) for name in ("maker1", "maker2"))

    def test_protection_pulls_quotes_and_history_has_the_fill(self) -> None:
        name, client, account = "ETH-24JUN26-3000-C", self.client, self.maker.account
        protect = n.Protect("ETH", window=3600, quantity=1)
        quoted = execute(self.maker, protect, n.Lease(3600), n.MassQuote([n.Quote(name, ask=(800, 5))]))
        order = quoted.orders[0].id
        self.assertEqual((client.open_order(order).remaining, client.book_orders(name).asks[0].order), (5, order))
        traded = execute(self.taker, n.Place.market(client.instrument(name), "buy", 3, 800))
        details = client.account(account, at_least=traded.height).details
        self.assertEqual((details.orders, details.protections[0].is_frozen, bool(details.lease)), ([], True, True))
        self.assertEqual(client.orders(account, min_strike=3000).orders, [client.order(order)])
        self.assertEqual(client.orders(account, min_strike=3001).orders, [])
        self.assertEqual(client.account(account, proof=True, underlying="BTC").holdings.positions, {})
        self.assertEqual(client.pnl(account).positions[0].quantity, -1)
        self.assertEqual((client.trades(name).trades[0].price, client.ticker(name).last), (800, 800))
        self.assertEqual(client.candles(name, "1h", since=datetime(2020, 1, 1, tzinfo=UTC)).candles[0].volume, 1)
        events = until(lambda: client.events(from_=quoted.height, account=account, types=["trade"]).events, "the fill")
        self.assertEqual([(event.order, event.quantity) for event in events], [(order, -1)])
        (joined,) = client.events(from_=quoted.height, trades_of=account).events
        self.assertEqual((joined.role, joined.counterparty, joined.maker_order), ("taker", account, order))
        self.assertIn(joined, client.events(from_=quoted.height, trades_of="all").events)
        self.assertTrue(client.account_greeks(account).totals[0].delta < 0 < client.greeks(name).delta)
        self.assertGreater(until(lambda: client.survival(account, reaction=10).hedge, "prices").buffer, 400_000)
        execute(self.maker, n.Unprotect("ETH"), n.Lease(None))
        details = client.account(account).details
        self.assertEqual((details.protections, details.lease), ([], None))

    def test_stops_wait_on_the_side_that_loses(self) -> None:
        future, put = self.client.instrument("ETH-22APR26"), "ETH-24JUN26-3000-P"
        stop = n.Stop.market(future, "sell", 1, 1000)
        bracket = n.OneCancelsOther(n.Place(future.name, "sell", 1, 9000), stop)
        execute(self.maker, bracket, n.Stop(n.Place(put, "sell", 1, 100), 9000, source="index"))
        triggers = self.client.account(self.maker.account).details.triggers
        self.assertEqual([(row.when, row.price) for row in triggers], [("atOrBelow", 990), ("atOrAbove", 100)])
        execute(self.maker, n.Cancel(all=True))

    def test_an_amendment_keeps_the_quantity_and_the_total_fill(self) -> None:
        name = "ETH-24JUN26-3000-P"
        order = execute(self.maker, n.Place(name, "sell", 5, 260)).orders[0].id
        execute(self.taker, n.Place(name, "buy", 3, 260))
        execute(self.maker, n.Amend(order=order, price=270))
        self.assertEqual(self.client.open_order(order).remaining, 2)
        self.assertEqual(until(lambda: self.client.open_order(order).total_filled, "the history"), 3)
        self.assertEqual(execute(self.maker, n.Amend(order=order, total=4)).orders[0].remaining, 1)

    def test_what_if_gives_the_margin_of_trades_orders_and_moves(self) -> None:
        name, account = "BTC-24JUN26", self.taker.account
        answer = self.client.what_if(account, positions={name: (20, 100_000)}, moves=[n.Move("BTC", spot="-0.5")])
        self.assertEqual((answer.before.equity, answer.covered, answer.positions[0].quantity), (500_000, False, 20))
        answer = self.client.what_if(account, orders=[n.Place(name, "buy", 1, 90_000)], cash=Decimal("-1e3"))
        self.assertEqual((answer.after.equity, answer.after.initial > 0), (499_000, True))

    def test_an_account_a_what_if_and_a_rejection_name_what_binds(self) -> None:
        account = self.client.account(self.taker.account)
        self.assertEqual((account.withdrawable, account.withdrawable_limited_by), (500_000, "cash"))
        gap = account.details.margin.gaps[0]
        self.assertEqual((gap.underlying, gap.fall_debt, gap.fall_room > 0), ("BTC", 0, True))
        self.assertIs(self.client.what_if(self.taker.account, cash=-500_000).accepted, True)

        order = n.Place("BTC-24JUN26", "buy", 100, 90_000)

        def refusal() -> models.WhatIfRefusal | None:
            found = self.client.what_if(self.taker.account, orders=[order]).refusal
            return found if found and found.error.code != "stalePrice" else None

        predicted = until(refusal, "fresh prices")
        self.assertEqual((predicted.part, predicted.index, predicted.error.rule), ("orders", 0, "initialMargin"))
        with self.assertRaises(n.Rejected) as caught:
            execute(self.taker, order)
        rejected = caught.exception
        self.assertEqual((rejected.code, rejected.rule), (predicted.error.code, "initialMargin"))
        self.assertEqual(rejected.receipt.orders[0].rule, "initialMargin")

    def test_firm_quotes_pass_between_the_package_and_the_command(self) -> None:
        name, file, node = "BTC-24JUN26-110000-P", self.net.folder / "quote.json", ("--socket", self.net.socket)
        own = self.maker.firm_quote(self.taker.account, name, "sell", 2, 17_000, lifetime=180)
        file.write_text(own.text)
        self.assertEqual(
            json.loads(self.net.command("rfq", "show", file, "--json", *node))["quotes"], [json.loads(own.text)]
        )
        terms = f"--taker {self.taker.account} --leg {name} --side sell --quantity 1 --price 17100 --valid 3m".split()
        other = self.taker.read_quote(self.net.command("rfq", "quote", *terms, "--key", "maker1", *node))
        fills = execute(self.taker, n.Negotiate([(own, "0.5"), (other, 1)]), proof=True).fills
        self.assertEqual([(fill.quantity, fill.price) for fill in fills], [(Decimal("0.5"), 17_000), (1, 17_100)])

    def test_an_account_shows_its_keys_acceptances_and_withdrawals(self) -> None:
        key, end = n.Key(bytes([7]) * 32).public, datetime.now(UTC) + timedelta(hours=1)
        accept = n.AcceptPositions(self.taker.account, {"BTC-24JUN26": -1}, until=end)
        delegate = n.Delegate(key, until=end, order_notional="unlimited")
        (number,) = execute(self.maker, delegate, accept, n.Withdraw(100, "iban")).withdrawals
        details = self.client.account(self.maker.account).details
        self.assertEqual((details.delegations[0].expires_at, details.acceptances[0].positions[0].quantity), (end, -1))
        self.assertIn(self.client.withdrawal(number), self.client.withdrawals(from_=number))
        waiting = self.client.waiting_deposits(self.maker.account, limit=1)
        self.assertEqual((waiting.deposits, waiting.next), ([], None))
        self.assertGreater(waiting.allowance_left or 0, 10**11)

    def test_the_network_s_state_is_typed(self) -> None:
        client = self.client
        self.assertEqual(
            (client.genesis().chain_id, client.group_keys().group_key), (self.net.chain, self.net.group_key)
        )
        self.assertEqual(client.status().protocol_version, client.parameters().protocol_version)
        self.assertEqual([row.name for row in client.oracle().underlyings], client.underlyings)
        self.assertEqual([rule.underlying for rule in client.listing_rules()], client.underlyings)
        self.assertEqual((client.liquidations().liquidations, client.settlements("BTC").settlements), ([], []))
        self.assertEqual(
            (len(client.validators()), client.sealing().enabled, client.outages("BTC").add_on_ppm), (1, True, 0)
        )
        self.assertIn(123, [row.milliseconds for row in until(lambda: client.reliability(target=123).probes, "probes")])
        self.assertEqual(client.height_at(client.block(2).timestamp).found, 2)
        self.assertGreater(client.certificate().height, 0)
        combo = self.maker.combo({"ETH-22APR26": 1, "ETH-24JUN26": -1})
        self.assertEqual([leg.ratio for row in client.combos() if row.name == combo for leg in row.legs], [1, -1])
        self.assertRaises(n.InvalidInput, client.ticker, "")

    def test_each_event_of_a_stream_is_typed(self) -> None:
        name = "BTC-24JUN26-90000-P"
        wanted = {models.InstrumentSnapshot, models.ExpiryGreeks, models.AccountFill, models.Trade, models.Certificate}
        with self.client.stream(*AN_EVENT_OF_EACH_TOPIC, account=self.maker.account, expiry="24JUN26") as events:
            execute(self.maker, n.Place(name, "sell", 1, 6000))
            execute(self.taker, n.Place(name, "buy", 1, 6000), sealed=True, proof=True)
            for event in itertools.takewhile(lambda _: wanted, itertools.islice(events, 5000)):
                self.assertIsNotNone(event.value, event.name)
                wanted.difference_update({type(event.value)})
        self.assertEqual(wanted, set())
