"""The account page in headless Chromium, against what the API's other routes say at the same height.

Set NOVATION_SCREENSHOTS to a folder to keep pictures of the page.
"""

import base64
import json
import os
import re
import shutil
import tempfile
import threading
import time
import unittest
from collections import defaultdict
from decimal import Decimal
from pathlib import Path
from typing import Any

import httpx
from dashboard import STATUS, Browser
from local_network import PATIENCE, Devnet, execute, require_optimised, run, until
from novation import Move, Place, Stop, Trader, Transfer

FUTURE, CALL, PUT = "BTC-22APR26", "BTC-22APR26-100000-C", "BTC-1APR26-95000-P"
LEVELS = {"Initial margin": "initial", "Maintenance margin": "maintenance", "Stop level": "stopLevel"}
WIDTHS = (1280, 390)
READ_PAGE = """(() => {
  const texts = elements => [...elements].map(element => element.textContent);
  const rows = table => [...document.querySelectorAll(table + ' tbody tr')].map(row => texts(row.cells));
  return {
    height: Number(document.getElementById('height')?.textContent), text: document.body?.innerText,
    tiles: Object.fromEntries([...document.querySelectorAll('#tiles > div')].map(tile => texts(tile.children))),
    levels: rows('#levels'), positions: rows('#positions'), orders: rows('#orders'), stops: rows('#stops'),
    limits: rows('.limits'), greeks: rows('.greeks'), chain: rows('.chain'),
    expiry: rows('#expiry'), deltas: rows('#expiry-deltas'), warnings: texts(document.querySelectorAll('#warnings li')),
    lines: document.querySelectorAll('polyline').length,
  }
})()"""


def number(shown: str) -> Decimal:
    return Decimal(shown.replace(",", ""))


class Prices:
    """Holds BTC's index and all its forwards at one price, which a test can move."""

    def __init__(self, net: Devnet) -> None:
        self.price = 100_000
        self._net, self._client, self._is_over = net, net.client(net.socket), threading.Event()
        self._thread = threading.Thread(target=self._publish)
        self._thread.start()

    def move_to(self, price: int) -> None:
        self.price = price
        until(lambda: self._client.instrument(FUTURE).mark_price == price, "the new price")

    def stop(self) -> None:
        self._is_over.set()
        self._thread.join()

    def _publish(self) -> None:
        expiries = {row.document["expiry"] for row in self._client.instruments(underlying="BTC", kind="option")}
        while not self._is_over.wait(0.3):
            forward: dict[str, object] = {"forward": str(self.price), "volatilities": ["0.6"] * 9}
            rows: list[dict[str, object]] = [
                {"price": str(self.price)},
                *({"expiry": at, **forward} for at in expiries),
            ]
            lines = (json.dumps({"underlying": "BTC", "time": time.time_ns() // 10**6, **row}) for row in rows)
            command = (os.environ["NOVATION_EXECUTABLE"], "oracle", "publish", "--socket", self._net.socket)
            run(*command, input="\n".join(lines))


@unittest.skipUnless(shutil.which("chromium"), "chromium is not installed")
class AccountPageTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = Devnet("--validators", "1")
        self.addCleanup(self.net.stop)
        self.client = self.net.client(self.net.socket)
        self.maker = self.net.trader("maker1", self.client)
        self.url = self.net.urls[0]

    def open(self, path: str) -> None:
        profile = self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))
        self.browser = Browser(profile, self.url + path)
        self.addCleanup(self.browser.close)
        self.browser.expect("a live page", f"{STATUS} == 'live'")

    def hold_prices(self) -> Prices:
        prices = Prices(self.net)
        self.addCleanup(prices.stop)
        prices.move_to(100_000)
        return prices

    def trade(self, trader: Trader, contracts: dict[str, Decimal]) -> None:
        """With the maker, near the marks. A negative amount is a sale."""
        marks = {row.name: row.mark_price or Decimal(0) for row in self.client.instruments(underlying="BTC")}
        for party, sign in ((self.maker, -1), (trader, 1)):
            orders = [
                Place(name, "buy" if amount * sign > 0 else "sell", abs(amount), max(5, round(marks[name] / 5) * 5))
                for name, amount in contracts.items()
            ]
            execute(party, *orders)

    def look(self, name: str) -> None:
        """Nothing may be cut off or need sideways scrolling, at a desktop's width or at a phone's."""
        for width in WIDTHS:
            metrics = {"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": False}
            self.browser.call("Emulation.setDeviceMetricsOverride", **metrics)
            self.browser.expect(f"a window of {width} px", f"innerWidth == {width}")
            boxes = "[document.documentElement, ...document.querySelectorAll('.scroll, #tiles > div')]"
            wide = self.browser.evaluate(f"{boxes}.filter(box => box.scrollWidth > box.clientWidth + 1).length")
            if folder := os.environ.get("NOVATION_SCREENSHOTS"):
                whole = {"x": 0, "y": 0, "width": width, "scale": 1}
                whole["height"] = self.browser.evaluate("document.documentElement.scrollHeight")
                picture = self.browser.call("Page.captureScreenshot", captureBeyondViewport=True, clip=whole)
                (Path(folder) / f"{name}-{width}.png").write_bytes(base64.b64decode(picture["data"]))
            self.assertEqual(wide, 0, f"{name} at {width} px")

    def page_and_api(self, account: str) -> tuple[Any, dict[str, Any]]:
        """The page with a current outlook, and the API's documents of the height that it shows."""
        path = f"/v1/accounts/{account}"
        paths = {"account": path, "pnl": f"{path}/pnl", "greeks": f"{path}/greeks"}
        seen: dict[int, dict[str, Any]] = defaultdict(dict)

        def find() -> tuple[Any, dict[str, Any]] | None:
            for name, path in paths.items():
                document = self.client.get(path, consistency="local")
                seen[document["height"]][name] = document
            page = self.browser.evaluate(READ_PAGE)
            is_waiting = re.search("before the last change|is computing|history is off or behind", page["text"])
            return (page, seen[page["height"]]) if len(seen[page["height"]]) == len(paths) and not is_waiting else None

        return until(find, "the page and the API at one height")

    def assert_rounded(self, shown: str, exact: str | Decimal) -> None:
        """The page may round, and do nothing else."""
        exponent = int(number(shown).as_tuple().exponent)
        self.assertLessEqual(abs(number(shown) - Decimal(exact)), Decimal("0.5001").scaleb(exponent), (shown, exact))

    def assert_shows_the_api(self, account: str) -> Any:
        page, api = self.page_and_api(account)
        margin, totals = api["account"]["margin"], api["pnl"]["totals"]
        tiles = {"Equity": margin["equity"], "Withdrawable": margin["withdrawable"], "Net P&L": totals["net"]}
        for name, exact in (
            tiles | {"Unrealised P&L": totals["unrealised"], "Realised P&L": totals["realised"]}
        ).items():
            self.assert_rounded(page["tiles"][name], exact)
        self.assertEqual([row[0] for row in page["levels"]], list(LEVELS))
        for name, amount, buffer, _ in page["levels"]:
            self.assert_rounded(amount, margin[LEVELS[name]])
            self.assert_rounded(buffer, Decimal(margin["equity"]) - Decimal(margin[LEVELS[name]]))

        sensitivities = ("delta", "gamma", "vegaPerPoint", "thetaPerDay")
        held = (page["positions"], api["account"]["positions"], api["pnl"]["positions"], api["greeks"]["positions"])
        for row, position, profit, greeks in zip(*held, strict=True):
            self.assertEqual(row[0], position["instrument"])
            figures = [position["quantity"], position["averagePrice"], position["markPrice"], profit["unrealised"]]
            figures += [Decimal(greeks[name]) * Decimal(position["quantity"]) for name in sensitivities]
            for shown, exact in zip(row[1:], figures, strict=True):
                self.assert_rounded(shown, exact)
        for row, total in zip(page["greeks"], api["greeks"]["totals"], strict=True):
            for shown, name in zip(row, sensitivities, strict=True):
                self.assert_rounded(shown, total[name])

        for row, order in zip(page["orders"], api["account"]["orders"], strict=True):
            self.assertEqual([row[0], row[1], row[4]], [order["instrument"], order["side"], order["id"]])
            self.assertEqual([number(row[2]), number(row[3])], [Decimal(order["remaining"]), Decimal(order["price"])])
        for row, stop in zip(page["stops"], api["account"]["triggers"], strict=True):
            self.assertEqual([row[0], number(row[4].split()[-1])], [stop["instrument"], Decimal(stop["level"])])
        return page

    def assert_limits_hold(self, page: Any, account: str, index: int) -> None:
        """What-if queries find the account above each level just before the price that is named, and then below."""
        for name, *moves in page["limits"]:
            for shown in set(moves) - {"never", "below now"}:
                change = number(shown.split()[0]) / index - 1
                self.assert_rounded(shown.split()[1].strip("(%)"), change * 100)
                for factor, is_above in ((Decimal("0.97"), True), (Decimal("1.03"), False)):
                    after = self.client.what_if(account, moves=[Move("BTC", spot=round(change * factor, 6))]).after
                    self.assertEqual(after.equity >= Decimal(after.document[LEVELS[name]]), is_above, (name, shown))

    def test_it_follows_trades_and_prices(self) -> None:
        prices = self.hold_prices()
        trader = self.net.new_account("alice", self.client, 60_000)
        self.open("/")
        self.browser.evaluate(f"document.forms[0].address.value = ' {trader.account} '; document.forms[0].submit()")
        self.browser.expect("the account", f"{STATUS} == 'live' && !!document.getElementById('tiles')")
        page = self.assert_shows_the_api(trader.account)
        self.assertEqual((page["tiles"]["Equity"], page["positions"], page["lines"]), ("60,000.00", [], 0))
        self.look("empty")

        self.browser.evaluate("var sameLoad = true")
        self.trade(trader, {FUTURE: Decimal(2), CALL: Decimal(-3), PUT: Decimal("-1.5")})
        self.trade(trader, {FUTURE: Decimal("-0.5")})
        execute(trader, Place(FUTURE, "buy", "0.1", 91_000), Stop(Place(FUTURE, "sell", 1, 70_000), 75_000))
        page = self.assert_shows_the_api(trader.account)
        self.assertEqual([len(page[part]) for part in ("positions", "orders", "stops", "limits")], [3, 1, 1, 3])
        self.assertEqual(page["lines"], 2)
        self.assertNotIn("never", [cell for row in page["limits"] for cell in row])
        self.assertIn("sets the margin: BTC falls by 66% and volatility rises, of which 21% counts.", page["text"])
        self.assert_limits_hold(page, trader.account, 100_000)

        prices.move_to(97_000)
        page = self.assert_shows_the_api(trader.account)
        self.assertIn("BTC at 97,000.00", page["text"])
        self.assert_limits_hold(page, trader.account, 97_000)
        self.look("positions")
        self.assertTrue(self.browser.evaluate("sameLoad"))

        # A bid in another expiry's chain appears after a click on that expiry.
        execute(self.maker, Place(CALL, "buy", 1, 4_000))
        self.browser.evaluate(f"[...document.links].find(link => link.textContent == '{FUTURE}').click()")
        is_bid = "row.cells[0].textContent == '4,000.00' && row.cells[4].textContent == '100,000'"
        self.browser.expect("the bid", f"[...document.querySelectorAll('.chain tr')].some(row => {is_bid})")
        self.browser.expect("a live page", f"{STATUS} == 'live' && !!document.getElementById('tiles')")
        self.browser.expect("a refresh", "performance.getEntriesByType('resource').length > 0")
        requests = self.browser.evaluate("performance.getEntriesByType('resource').map(entry => entry.name)")
        self.assertEqual({request.partition("?")[0] for request in requests}, {self.url + "/account"})

    def test_the_document_the_screen_and_the_page_warn_of_an_expiring_hedge(self) -> None:
        self.hold_prices()
        trader = self.net.new_account("alice", self.client, 50_000)
        self.assertIsNone(self.client.account_risk(trader.account).next_expiry)
        self.trade(trader, {"BTC-1APR26-95000-C": Decimal(5), FUTURE: Decimal(-5)})

        def current_figures() -> Any:
            risk = self.client.account_risk(trader.account)
            after = risk.next_expiry.after if risk.next_expiry else None
            return (risk, risk.next_expiry, after) if after and not after.is_outdated else None

        risk, expiry, after = until(current_figures, "the figures after the expiry")
        self.assertTrue(all(level.buffer > 0 for level in risk.levels))
        self.assertEqual((expiry.expiry, expiry.document["fadesAt"]), ("1APR26", "2026-04-01T07:30:00Z"))
        self.assertEqual(expiry.seconds_to_expiry - expiry.seconds_to_fade, 1800)
        # Each call pays 5,000, and the futures were sold at their mark.
        self.assertEqual(after.equity, risk.cash + 25_000)
        self.assertEqual([level.amount for level in after.levels[:2]], [96_250, 75_125])
        self.assertEqual([(row.underlying, row.delta) for row in after.deltas], [("BTC", -5)])
        self.assertEqual((after.breach.level, after.breach.buffer), ("maintenance", after.equity - 75_125))

        watch = ("query", "account", trader.account, "--watch", "--count", "1", "--socket", self.net.socket)
        screen = " ".join(self.net.command(*watch).split())
        self.assertIn("below the maintenance margin: expiring hedges fade from 2026-04-01T07:30:00Z, in 6 d", screen)
        self.assertIn("after 1APR26 96,250.00 75,125.00", screen)
        self.assertIn(f"equity {after.equity:,.2f} BTC delta -5 ", screen)

        self.open(f"/account?address={trader.account}")
        page = self.assert_shows_the_api(trader.account)
        for (_, amount, buffer), level in zip(page["expiry"], after.levels, strict=True):
            self.assert_rounded(amount, level.amount)
            self.assert_rounded(buffer, level.buffer)
        self.assertEqual([(row[0], row[2]) for row in page["deltas"]], [("BTC", "-5.000")])
        (warning,) = (text for text in page["warnings"] if "expiry of 1APR26" in text)
        self.assertRegex(warning, "below the maintenance margin.* from 2026-04-01T07:30:00Z")
        self.look("expiry")

        # Without the futures, nothing is left to warn of.
        self.trade(trader, {FUTURE: Decimal(5)})
        _, _, after = until(current_figures, "the new figures")
        self.assertEqual((after.breach, after.levels[0].amount), (None, 0))

    def test_a_small_move_of_one_coin_renews_the_limits_of_another(self) -> None:
        prices = self.hold_prices()
        trader = self.net.new_account("alice", self.client, 100_000)
        self.trade(trader, {FUTURE: Decimal(4)})
        ether = round(self.client.instrument("ETH-22APR26").mark_price or 0)
        execute(self.maker, Place("ETH-22APR26", "sell", 1, ether))
        execute(trader, Place("ETH-22APR26", "buy", 1, ether))
        execute(trader, Transfer(self.maker.account, self.client.account(trader.account).details.margin.excess - 1_000))

        def fall_of_ether() -> Decimal | None:
            outlook = self.client.account_risk(trader.account).underlyings[1].outlook
            return (
                outlook.limits[0].fall.change
                if outlook and outlook.limits[0].fall and not outlook.is_outdated
                else None
            )

        before = until(fall_of_ether, "an outlook")
        # The 0.15 % take about half of what is left above the initial margin.
        prices.move_to(99_850)
        self.assertAlmostEqual(until(fall_of_ether, "an outlook") / before, Decimal("0.5"), delta=Decimal("0.15"))

    def test_it_shows_500_positions(self) -> None:
        require_optimised()
        strikes = range(70_000, 133_000, 500)
        names = [
            f"BTC-{expiry}-{strike}-{kind}" for expiry in ("1APR26", "22APR26") for strike in strikes for kind in "CP"
        ]
        listed = {row.name for row in self.client.instruments()}
        signer = ("--key", self.net.key_file("authority"), "--socket", self.net.socket)
        self.net.command("instrument", "add", *sorted(set(names) - listed), "--tick=5", "--lot=0.01", *signer)
        self.hold_prices()
        until(lambda: all(row.mark_price is not None for row in self.client.instruments(underlying="BTC")), "marks")
        trader = self.net.new_account("alice", self.client, 300_000)
        for first in range(0, 500, 50):
            some = enumerate(names[first : first + 50])
            self.trade(trader, {name: Decimal("-0.05" if place % 3 else "0.04") for place, name in some})
        self.open(f"/account?address={trader.account}")
        page = self.assert_shows_the_api(trader.account)
        self.assertEqual(len(page["positions"]), 500)
        self.assert_limits_hold(page, trader.account, 100_000)

        # The reader's place in the list outlasts the updates.
        self.browser.evaluate("document.querySelector('#positions .scroll').scrollTop = 3000")
        later = self.browser.evaluate(READ_PAGE)["height"] + 3
        self.browser.expect("an update", f"Number(document.getElementById('height').textContent) > {later}")
        self.assertEqual(self.browser.evaluate("document.querySelector('#positions .scroll').scrollTop"), 3000)
        self.look("large")

    def test_text_stays_text_and_a_restart_is_survived(self) -> None:
        markup = '"><img src=x id=planted><script>window.planted=1</script>'
        self.open("/account?" + str(httpx.QueryParams(address=markup, chain=markup)))
        self.assertIsNone(self.browser.evaluate("window.planted ? 1 : undefined"))
        self.assertEqual(self.browser.evaluate("document.forms[0].address.value"), markup.replace(" ", ""))
        self.assertIn("<imgsrc=x", self.browser.evaluate("document.getElementById('warnings').innerText"))
        self.look("mistyped")

        self.net.command("devnet", "down", "--dir", self.net.folder / "d")
        self.browser.expect("the outage", f"{STATUS}.startsWith('connection lost')")
        self.net.command("devnet", "restart", "--dir", self.net.folder / "d", "--node", "0")
        self.browser.expect("the page to recover", f"{STATUS} == 'live'")

    def test_it_is_off_unless_the_operator_turns_it_on_and_counts_against_the_limits(self) -> None:
        account = self.maker.account
        configuration = Path(self.net.nodes[0]["home"]) / "novation.toml"

        def restart(old: str, new: str) -> None:
            text, count = re.subn(old, new, configuration.read_text(), flags=re.MULTILINE)
            self.assertEqual(count, 1)
            configuration.write_text(text)
            self.net.command("devnet", "restart", "--dir", self.net.folder / "d", "--node", "0")

        def get(path: str) -> httpx.Response:
            return httpx.get(self.url + path, timeout=PATIENCE, trust_env=False)

        restart(r"^#? ?client_requests_per_second = .*", "client_requests_per_second = 1")
        refusal = until(lambda: (reply := get(f"/account?address={account}")).status_code == 429 and reply.text, "429")
        self.assertIn("(requests)", str(refusal))

        restart(r"^client_requests_per_second = .*", "")
        paths = ("/", "/account", f"/v1/accounts/{account}/risk")
        self.assertEqual([get(path).status_code for path in paths], [302, 200, 200])
        restart(r"^account_page = .*", "")
        self.assertEqual([get(path).status_code for path in paths], [404, 404, 403])

        # Without a history index, the socket still has all figures but the realised P&L.
        restart(r"^#? ?account_history = .*", 'account_history = "off"')
        risk = self.client.account_risk(account)
        self.assertEqual((risk.profit, risk.levels[0].buffer), (None, risk.cash))
