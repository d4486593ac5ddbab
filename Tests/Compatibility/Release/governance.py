"""A quorum changes the market of an upgraded network under load, and the released client keeps trading."""

import json
import threading
import time
from collections.abc import Callable
from datetime import datetime
from decimal import Decimal
from typing import Any

from leverage import EXPIRIES, LeveragedAccounts
from network import Program, say, wait

NOTICE_SECONDS = 20
FUTURE, NEW_FUTURE = "BTC-24APR26", "SOL-24APR26"
Check = Callable[[object, str], None]


class Quorum:
    """Decides with the new executable. `accounts` feeds the prices, and trades with the released one."""

    def __init__(self, program: Program, accounts: LeveragedAccounts, check: Check) -> None:
        self.program, self.accounts, self.check, self.node = program, accounts, check, accounts.node
        self.events: list[tuple[str, Any]] = []
        stream = self.node.events("topics=governance,margin,liquidations", seconds=600)
        threading.Thread(target=self.listen, args=(stream,), daemon=True).start()

    def listen(self, stream: Any) -> None:
        for event in stream:
            self.events.append(event)

    def signed(self, number: int, *arguments: object) -> list[object]:
        node = self.accounts.validators[number]
        return ["validator", *arguments, "--key", node.home / "identity.key", "--socket", node.socket]

    def decide(self, *change: object) -> Any:
        """Gives the first event of the change."""
        self.program.run(*self.signed(0, "propose", *change))
        number = max(entry["id"] for entry in self.node.get("/v1/validators")["changes"])
        for validator in (1, 2):
            self.program.run(*self.signed(validator, "approve", number))
        event = wait(f"an event of change {number}", lambda: next(iter(self.of(number)), None))
        say(f"{event['summary']}: {event['state']}")
        return event

    def of(self, number: int) -> list[Any]:
        return [data for name, data in self.events if name == "marketChange" and data["id"] == number]

    def send(self, signer: str, *arguments: object) -> Any:
        return self.program.ask(*arguments, "--key", self.accounts.keys / f"{signer}.key", "--socket", self.node.socket)

    def trade(self, instrument: str, contracts: float) -> Any:
        """Bob buys at the mark, with the released client. Gives his receipt."""
        self.accounts.send("maker2", *self.accounts.order(instrument, -contracts, slip=0))
        signing = ["--key", self.accounts.keys / "bob.key", "--socket", self.node.socket]
        return self.accounts.client.ask(*self.accounts.order(instrument, contracts, slip=0), "--proven", *signing)

    def change_parameters(self) -> None:
        self.decide("parameter", "governance.noticeSeconds", NOTICE_SECONDS)
        bands = self.decide("parameter", "trading.limitOfMarkPpm", "5%", "trading.bandOfMarkPpm", "2%")
        fee = self.decide("parameter", "fees.takerPpm", 500)
        raised = ("parameter", "risk.priceRangePpm", "30%")
        impact = self.program.ask(*self.signed(0, "propose", *raised, "--dry-run"))["change"]["impact"]
        doomed = {
            one["account"] for one in impact["accounts"] if Decimal(one["equity"]) < Decimal(one["newMaintenance"])
        }
        margin = self.decide(*raised)
        self.check(
            {one["state"] for one in (bands, fee, margin)} == {"announced"}, "bands, fee and margin are announced"
        )
        end = datetime.fromisoformat(margin["from"]).timestamp()
        shown = self.node.status().get("notices", [])
        self.check(
            margin["id"] in [one["id"] for one in shown],
            f"status shows the notice, which ends in {end - time.time():.0f} s",
        )
        applied = wait("the end of the notice", lambda: self.of(margin["id"])[1:], 2 * NOTICE_SECONDS)[0]
        self.check(
            datetime.fromisoformat(applied["from"]).timestamp() >= end, "the margin applies at the announced time"
        )

        def hurt(kind: str) -> list[Any]:
            return [data for name, data in self.events if name == kind]

        wait("a liquidation", lambda: hurt("liquidation"))
        first = min(data["height"] for data in hurt("marginCall") + hurt("liquidation"))
        self.check(first >= applied["height"], f"nobody is called or liquidated before block {applied['height']}")
        called = {data["account"] for data in hurt("marginCall")}
        self.check(doomed and called == doomed, f"the dry run named the {len(called)} accounts that are called")
        for number in self.accounts.numbers:
            self.accounts.send("alice", "transfer", "--to", f"alice/{number}", "--amount", 150_000)
        far = ["order", "place", "--instrument", FUTURE, "--side", "buy", "--quantity", "0.001", "--price", 110_000]
        self.check("outsideBand" in self.accounts.attempt("bob", *far), "a bid 10 % above the mark is refused")
        paid = Decimal(self.trade(FUTURE, 1)["fills"][0]["fee"])
        self.check(paid == 50, f"the released client trades a future, and pays {paid} USD")

    def add_underlying(self) -> None:
        self.decide("underlying", "SOL")
        self.accounts.prices["SOL"] = "200"
        listing = {"type": "list", "instruments": [{"instrument": NEW_FUTURE, "tick": "1", "lot": "1"}]}
        self.accounts.send("authority", "submit", "-", text=json.dumps({"actions": [listing]}))
        wait("its prices", lambda: EXPIRIES[1] in json.dumps(self.accounts.query("oracle")["underlyings"][-1:]))
        receipt = self.trade(NEW_FUTURE, 5)
        self.check(receipt["fills"][0]["instrument"] == NEW_FUTURE, f"the released client trades {NEW_FUTURE}")
        status = self.node.status()
        pins = ["--chain", status["chainId"], "--group-key", status["groupKey"]]
        verified = self.accounts.client.attempt("verify", "-", *pins, text=json.dumps(receipt))
        self.check(verified.returncode == 0, f"and verifies that receipt {verified.stderr}".strip())

    def replace_custodian(self) -> None:
        key = self.program.ask("key", "new", "vault", "--unencrypted", "--keystore", self.accounts.keys)["publicKey"]
        self.decide("custodian", key)
        deposit = ["attest", "deposit", "--number", 1, "--account", "bob", "--amount", 500]
        outcomes = [self.accounts.attempt(signer, *deposit) for signer in ("custodian", "vault")]
        self.check(
            "notAuthorized" in outcomes[0] and outcomes[1] == "accepted", "only the new custodian books a deposit"
        )

    def use_treasury(self) -> None:
        def funds() -> dict[str, Any]:
            return dict(self.node.get("/v1/liquidations")["funds"])

        before = Decimal(funds()["insurance"])
        self.send("bob", "fund", "insurance", "--amount", 5_000, "--gift")
        self.check(Decimal(funds()["insurance"]) >= before + 5_000, "anybody pays into the insurance fund")
        payment = ("payment", "--amount", 100, "--to", "vault")
        # A short future on little more than its initial margin leaves a loss that the default fund has to cover.
        self.accounts.send("maker1", "account", "sub", "open", 9)
        self.accounts.send("maker1", "transfer", "--to", "maker1/9", "--amount", 200_000)
        self.accounts.send("maker1", *self.accounts.order(FUTURE, -6, slip=0), "--subaccount", 9)
        self.accounts.send("maker2", *self.accounts.order(FUTURE, 6, slip=0))
        self.trade(FUTURE, 25)
        wait("a requirement for the default fund", lambda: Decimal(funds()["required"]) > 0)
        refused = self.program.attempt(*self.signed(0, "propose", *payment))
        self.check("Cover 2" in refused.stderr, f"no fees are paid out yet: {refused.stderr.strip()}")
        self.send("maker2", "fund", "contribute", "--amount", int(Decimal(funds()["required"])) + 1_000)
        self.decide(*payment)
        cash = Decimal(self.accounts.query("account", "vault")["balances"]["USD"])
        self.check(cash == 100, f"with Cover 2 funded, {cash} USD of fees are paid out")

    def govern(self) -> None:
        started = [node.home.joinpath("pid").read_text() for node in self.accounts.validators]
        self.change_parameters()
        self.add_underlying()
        self.replace_custodian()
        self.use_treasury()
        running = [node.home.joinpath("pid").read_text() for node in self.accounts.validators]
        self.check(running == started, "no validator was restarted for any of it")
