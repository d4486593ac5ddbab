"""The actions beyond plain orders against the Swift encoder's vectors, and values that would mean something else."""

import json
import unittest
from dataclasses import replace
from datetime import UTC, datetime
from decimal import Decimal
from hashlib import sha256

import novation as n
from novation._actions import encode_actions
from novation._rfq import _decode, read_quote
from novation._triggers import with_fixed_limits
from test_encoding import ACTIONS, CALL, FILE, FUTURE, NAMES, PUT, VECTORS, header

OTHER = VECTORS["revoke"]["actions"][0]["key"]
TIME = datetime(2026, 3, 25, 10, tzinfo=UTC)
FIRM = _decode(bytes.fromhex(VECTORS["negotiate"]["actions"][0]["quotes"][0]["bytes"]), NAMES)
STOP = n.Stop(n.Place(FUTURE, "sell", 4, 90_000, reduce_only=False), 95_000, source="index")
PROTECT = n.Protect("BTC", window=5, quantity=10, delta=4, vega=500, trades=20, freeze=30)
DELEGATE = n.Delegate(
    OTHER, until=100_000, scope=["transfer", "trade"], underlyings=["ETH", "BTC"], order_notional=200_000
)
BY_VECTOR: dict[str, n.Action] = {
    "bid": n.LiquidationBid(OTHER, "0.25", 10),
    "backstop": n.Backstop(50_000),
    "fund": n.Fund(-1000),
    "protect": PROTECT,
    "negotiate": n.Negotiate([(FIRM, "0.3")]),
    "delegate": DELEGATE,
    "delegateUntilTime": replace(DELEGATE, until=datetime(2026, 4, 24, 9, tzinfo=UTC)),
    "revoke": n.Revoke(OTHER, cancel_orders=False),
    "revokeAndCancel": n.Revoke(OTHER),
    "trigger": STOP,
    "linked one-cancels-other": n.OneCancelsOther(STOP, n.TakeProfit(n.Place(FUTURE, "sell", 4, 104_000), 105_000)),
    "linked one-triggers-other": n.OneTriggersOther(n.Place(FUTURE, "buy", 4, 100_000), [STOP]),
    "openSubAccount": n.OpenSubAccount(1),
    "transferPositions": n.TransferPositions(OTHER, {CALL: "-0.5"}, 200),
    "acceptPositions": n.AcceptPositions(OTHER, {CALL: "-0.5"}, 200, until=TIME),
    "setMarginMode": n.SetMarginMode("fullyCollateralised"),
    "placeInVolatility": n.Place(CALL, "buy", 1, n.Volatility("0.65")),
    "cancelWithdrawal": n.CancelWithdrawal(3),
    "swap": n.SwapLock(OTHER, sha256(bytes(range(32))).hexdigest(), 500, 172_800),
    "link": n.LinkSend("1" * 64, OTHER, 250, peer_chain="2" * 64, peer_key="3" * 64, max_fee=1),
    "shard": n.ShardDeposit("4" * 64, 1000),
    "book": n.SeatDeposit(3, 7, 50_000),
}
# One of each action. Those without a vector go to real nodes in test_interchain.py.
SAMPLES: list[n.Action] = [
    *(actions[0] for actions in ACTIONS.values() if not isinstance(actions[0], n.RawAction)),
    *BY_VECTOR.values(),
    n.SwapClaim(OTHER, OTHER, OTHER, revealed=True),
    n.SwapRefund(OTHER, OTHER),
    n.LinkOpen(OTHER, peer_chain=OTHER, peer_key=OTHER, peer_account=OTHER, outbound=1, inbound=1),
    n.LinkOpen(OTHER, peer_chain=OTHER, peer_key=OTHER, peer_account=OTHER, outbound=1, inbound=1, own_key=OTHER),
    n.LinkLimit(OTHER, peer_key=OTHER, outbound=1, inbound=1, fee_ppm=0),
    n.LinkAccept(OTHER, OTHER, None, least_cash=0, until=TIME),
    n.LinkConcede(OTHER, 1),
    n.LinkCollect(OTHER),
    n.ShardWithdraw(1),
    n.ShardClaim(bytes([7])),
    n.ShardClaim(bytes([14])),
    n.ShardForceCancel(OTHER),
    n.ShardForceReduce(OTHER, CALL, 1, 1),
    n.ShardForceWithdraw(OTHER, 1),
    n.SeatNotice(0, 0),
]


class ActionTests(unittest.TestCase):
    def test_each_action_gives_the_bytes_of_its_vector(self) -> None:
        for name, action in BY_VECTOR.items():
            with self.subTest(name):
                signed = header(VECTORS[name]).sign(encode_actions([action], NAMES))
                self.assertEqual(signed.data.hex(), VECTORS[name]["bytes"])

    def test_zero_and_empty_never_stand_for_something_else(self) -> None:
        cases: list[tuple[n.Action, str]] = [
            (n.Amend(order=1, price=90_100, quantity=0), "None keeps it"),
            (n.Amend(order=1, price=90_100, quantity="0.000"), "None keeps it"),
            (n.Place(CALL, "buy", 1, 5, display=0), "display"),
            (n.Place(CALL, "buy", 1, 5, label=0), "label"),
            (n.Place(CALL, "buy", 1, n.Volatility(0)), "volatility"),
            (n.Cancel(label=0), "label"),
            (replace(PROTECT, quantity=0), "quantity.*present limit"),
            (replace(PROTECT, delta=0), "delta.*present limit"),
            (replace(PROTECT, vega=0), "vega.*present limit"),
            (replace(PROTECT, trades=0), "trades.*present limit"),
            (replace(PROTECT, freeze=0), "present freeze"),
            (n.Protect("BTC", window=5), "Unprotect"),
            (n.Lease(0), "None turns the switch off"),
            (replace(DELEGATE, underlyings=[]), "None allows all"),
            (replace(DELEGATE, underlyings=""), "None allows all"),
            (replace(DELEGATE, order_notional=0), "must be positive"),
            (replace(DELEGATE, order_notional=None), "needs a limit"),
            (replace(DELEGATE, scope=["withdraw"], underlyings=None), "order_notional limits only orders"),
            (replace(DELEGATE, scope=["withdraw"], order_notional=None), "underlyings limits only orders"),
            (n.SwapClaim(OTHER, OTHER, OTHER), "revealed=True"),
            (replace(DELEGATE, scope=[]), "scope"),
            (n.Backstop(0), "None resigns"),
            (n.Negotiate([(FIRM, 0)]), "quantity"),
            (n.LinkAccept(OTHER, OTHER, {}, least_cash=0, until=TIME), "None withdraws"),
        ]
        for action, message in cases:
            with self.subTest(action), self.assertRaisesRegex(n.InvalidInput, message):
                encode_actions([action], NAMES)

    def test_a_stop_market_order_has_a_limit_within_its_slippage(self) -> None:
        terms = {"name": FUTURE, "underlying": "BTC", "kind": "future", "expiry": str(TIME), "state": "open"}
        future = n.Instrument.read({**terms, "tick": "5", "lot": "1", "markPrice": "100200", "index": "100000"})
        for stop, limit in (
            (n.Stop.market(future, "sell", 1, 90_002), 89_100),
            (n.Stop.market(future, "buy", 1, 110_002, slippage=0), 110_005),
            (n.Stop.market(future, "sell", 1, 89_800, source="index"), 89_100),
            (n.Stop.market(future, "sell", 1, Decimal(2)), 5),
        ):
            self.assertEqual((stop.order.price, stop.order.time_in_force), (limit, "ioc"))
        with self.assertRaisesRegex(n.InvalidInput, "fraction"):
            n.Stop.market(future, "sell", 1, 90_000, slippage=1)
        with self.assertRaisesRegex(n.InvalidInput, "only for a future"):
            n.Stop.market(replace(future, name=PUT, kind="put"), "sell", 1, 3000, source="index")

    def test_a_stop_without_a_limit_is_a_market_stop_where_the_network_has_those(self) -> None:
        terms = {"name": FUTURE, "underlying": "BTC", "kind": "future", "expiry": str(TIME), "state": "open"}
        future = n.Instrument.read({**terms, "tick": "5", "lot": "1", "markPrice": "100200", "index": "100000"})
        market = n.Stop.market(future, "sell", 1, 90_000)
        limited = n.Stop.market(future, "sell", 1, 90_000, slippage="0.01")
        pairs = zip(*encode_actions([market, limited], NAMES), strict=True)
        self.assertEqual([pair for pair in pairs if pair[0] != pair[1]], [(2, 0)])
        entry = n.Place(FUTURE, "buy", 1, 100_000)
        for action, earlier in (
            (market, limited),
            (n.OneCancelsOther(entry, market), n.OneCancelsOther(entry, limited)),
            (n.OneTriggersOther(entry, [market]), n.OneTriggersOther(entry, [limited])),
        ):
            self.assertEqual(with_fixed_limits(action), earlier)

    def test_bytes_from_others_are_checked_before_they_are_signed(self) -> None:
        self.assertEqual(read_quote(FIRM.text, FILE["chainId"], NAMES), FIRM)
        document = json.loads(FIRM.text)
        for change, message in (
            ({"price": "1"}, "differs"),
            ({"bytes": document["bytes"][:-2] + "00"}, "invalid signature"),
            ({"bytes": document["bytes"] + "00"}, "after the signature"),
            ({"bytes": "00" + document["bytes"][2:]}, "another network"),
        ):
            with self.subTest(message), self.assertRaisesRegex(n.InvalidInput, message):
                read_quote(json.dumps(document | change), FILE["chainId"], NAMES)
        with self.assertRaisesRegex(n.InvalidInput, "archive's claim"):
            encode_actions([n.ShardClaim(encode_actions([BY_VECTOR["shard"]], NAMES)[0][5:])], NAMES)
