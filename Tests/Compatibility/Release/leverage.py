"""Accounts at the margin limit of a release, which an upgrade must not liquidate."""

import json
import threading
from collections.abc import Callable, Mapping
from decimal import Decimal
from pathlib import Path
from typing import Any

from network import Node, Program, require, say, wait

# The protocol version whose activation begins a margin notice (MARGIN-5).
MARGIN_FLOOR_VERSION = 3
# The market clock runs in real time, and starts two hours before the first expiry.
CLOCK_START = "2026-03-27T06:00:00Z"
EXPIRIES = ["2026-03-27T08:00:00Z", "2026-04-24T08:00:00Z", "2026-12-25T08:00:00Z"]
# The volatility of each expiry, at every strike.
VOLATILITIES = dict(zip(EXPIRIES, ["0.4", "0.4", "0.7"], strict=True))
FUTURE = "BTC-27MAR26"
# Contracts by sub-account of Alice. The first two have their largest loss between two scenarios.
PORTFOLIOS = {
    1: {"BTC-27MAR26-97750-P": 40, FUTURE: 10},
    2: {"BTC-27MAR26-102000-C": 1, "BTC-27MAR26-102000-P": 1},
    3: {"BTC-24APR26": 10},
    4: {"BTC-24APR26-100000-C": -5, "BTC-24APR26-100000-P": -5},
}


class LeveragedAccounts:
    """Feeds constant prices, so that only the rules can change a margin, and trades with the released client."""

    def __init__(self, client: Program, validators: list[Node], keys: Path) -> None:
        self.client, self.validators, self.keys, self.node = client, validators, keys, validators[0]
        self.numbers = list(PORTFOLIOS)
        self.prices = {"BTC": "100000", "ETH": "3500"}
        self.over = threading.Event()
        self.feeder = threading.Thread(target=self.feed, daemon=True)
        self.feeder.start()

    def stop(self) -> None:
        self.over.set()
        self.feeder.join()

    def feed(self) -> None:
        while not self.over.wait(0.2):
            prices = dict(self.prices)
            observation = {
                "prices": [{"underlying": name, "price": price} for name, price in prices.items()],
                "surfaces": [
                    {"underlying": name, "forward": price, "volatilities": [VOLATILITIES[expiry]] * 9, "expiry": expiry}
                    for name, price in prices.items()
                    for expiry in (EXPIRIES if name == "BTC" else EXPIRIES[1:2])
                ],
            }
            for node in self.validators:
                node.request("/v1/test/observations", json.dumps(observation).encode(), seconds=1)

    def query(self, *arguments: object) -> Any:
        return self.client.ask("query", *arguments, "--socket", self.node.socket)

    def attempt(self, signer: str, *arguments: object, text: str = "") -> str:
        """Gives "accepted", or the output of the refusal. It tries again while the prices are old."""
        signing = ["--key", self.keys / f"{signer}.key", "--socket", self.node.socket, "--json"]

        def outcome() -> str | None:
            done = self.client.attempt(*arguments, *signing, text=text)
            if "stalePrice" in done.stdout:
                return None
            return "accepted" if done.returncode == 0 else done.stdout + done.stderr

        return wait("fresh prices", outcome, 30, 0.5)

    def send(self, signer: str, *arguments: object, text: str = "") -> None:
        outcome = self.attempt(signer, *arguments, text=text)
        require(outcome == "accepted", f"{signer} was refused {arguments}: {outcome}")

    def order(self, instrument: str, contracts: float, slip: int = 5) -> list[object]:
        """The command for a limit order near the mark."""
        path = f"/v1/instruments/{instrument}"
        mark = wait(f"a mark of {instrument}", lambda: self.node.get(path).get("instrument", {}).get("markPrice"))
        terms = ["--side", "buy" if contracts > 0 else "sell", "--quantity", abs(contracts)]
        price = max(1, round(float(mark)) + (slip if contracts > 0 else -slip))
        return ["order", "place", "--instrument", instrument, *terms, "--price", price]

    def open_market(self, instruments: list[str]) -> None:
        listings = [{"instrument": name, "tick": "1", "lot": "0.001"} for name in instruments]
        wait("the constant index", lambda: '"100000.000000"' in json.dumps(self.query("oracle")), 30, 0.5)
        self.send("authority", "submit", "-", text=json.dumps({"actions": [{"type": "list", "instruments": listings}]}))

    def wait_for_rounds(self, count: int) -> None:
        def price_round() -> int:
            return max(int(entry["round"]) for entry in self.query("oracle")["underlyings"])

        first = price_round()
        wait(f"{count} more rounds of prices", lambda: price_round() >= first + count, 60, 1)

    def open(self) -> None:
        self.open_market([name for held in PORTFOLIOS.values() for name in held])
        for number, held in PORTFOLIOS.items():
            self.build(number, held)
        self.send("alice", *self.withdrawal())

    def build(self, number: int, held: Mapping[str, float]) -> None:
        """Builds a portfolio, and takes out all but 25 USD of what the rules allow."""
        self.send("alice", "account", "sub", "open", number)
        self.send("alice", "transfer", "--to", f"alice/{number}", "--amount", 400_000)
        for instrument, contracts in held.items():
            self.send("alice", *self.order(instrument, contracts), "--subaccount", number)
            self.send("maker1", *self.order(instrument, -contracts))
        account = self.query("account", f"alice/{number}")
        spare = min(Decimal(account["margin"]["excess"]), Decimal(account["balances"]["USD"])) - 25
        self.send("alice", "transfer", "--to", "alice", "--amount", spare, "--subaccount", number)
        margin = self.query("account", f"alice/{number}")["margin"]
        say(f"alice/{number} holds {held} on {margin['equity']} USD")

    def withdrawal(self) -> list[object]:
        return ["withdraw", "--amount", 1, "--destination", "a test", "--subaccount", 1]

    def check_kept(self, check: Callable[[object, str], None], earlier_calls: int) -> None:
        """Call it after the upgrade. It first waits for more rounds than a liquidation needs to begin."""
        say("waiting for ten rounds of prices after the upgrade")
        self.wait_for_rounds(10)
        calls = self.node.status()["totals"]["marginCalls"] - earlier_calls
        check(calls == 0, f"there were {calls} new margin calls")
        for number, held in PORTFOLIOS.items():
            account = self.query("account", f"alice/{number}")
            kept = {position["instrument"]: float(position["quantity"]) for position in account["positions"]}
            check(kept == held and account["margin"]["mode"] == "standard", f"alice/{number} is not liquidated")

    def check_notice(self, check: Callable[[object, str], None]) -> None:
        """For accounts that were opened before `MARGIN_FLOOR_VERSION`."""
        end = self.node.status().get("marginNoticeEnd")
        check(end, f"the margin notice ends at {end}")
        margin = self.query("margin", "alice/1")["before"]
        equity, announced = Decimal(margin["equity"]), Decimal(margin.get("announcedMaintenance", 0))
        check(announced > 100 * equity > 0, f"alice/1 has {equity} USD, and is told that it will need {announced}")
        # Both would fit into the excess that it had under the old rules.
        purchase = [*self.order(FUTURE, 0.001), "--subaccount", 1]
        for what, command in [("add risk", purchase), ("withdraw", self.withdrawal())]:
            outcome = self.attempt("alice", *command)
            check("insufficient" in outcome, f"alice/1 cannot {what}: {outcome.splitlines()[-1]}")
