"""Sends a row of guards.json through each client, in the way that a user of that client would write it."""

import json
import os
import shlex
import subprocess
from abc import ABC, abstractmethod
from typing import Any, ClassVar, NamedTuple

import ccxt  # type: ignore[import-untyped]
import novation as n
from ccxt_support import patiently
from local_network import DELAYS, PATIENCE, execute, shared, until
from novation._actions import Side
from novation.ccxt import Novation
from novation.ccxt._symbols import symbol_of

Fields = dict[str, Any]

# The owners of the sub-account that sends, and of the one that it trades with.
SENDER, OTHER = "maker1", "maker2"


class Verdict(NamedTuple):
    outcome: str
    text: str = ""


class Lacking(Exception):
    """The client has no way to write this action."""


def python_action(fields: Fields, client: n.Client) -> n.Action:
    client_id = int(fields["clientId"]) if "clientId" in fields else None
    match fields["type"]:
        case "place":
            return _python_order(fields)
        case "trigger":
            return _python_trigger(fields)
        case "link":
            triggers = [_python_trigger(each) for each in fields["triggers"]]
            if fields["kind"] == "oneTriggersOther":
                return n.OneTriggersOther(_python_order(fields["order"]), triggers)
            return n.OneCancelsOther(_python_order(fields["order"]) if "order" in fields else triggers[0], triggers[-1])
        case "amend":
            sizes = {key: fields[key] for key in ("price", "quantity", "total", "level") if key in fields}
            return n.Amend(client_id=client_id, **sizes)
        case "quote":
            return n.MassQuote([_python_quote(row) for row in fields["quotes"]])
        case "market":
            contract = client.instrument(fields["instrument"])
            best = contract.best_ask if fields["side"] == "buy" else contract.best_bid
            return n.Place.market(contract, fields["side"], fields["quantity"], best or 0, **_python_flags(fields))
    raise AssertionError(f"give this row a translation for Python: {fields}")


def _python_flags(fields: Fields) -> Fields:
    names = {"reduceOnly": "reduce_only", "postOnly": "post_only", "timeInForce": "time_in_force", "display": "display"}
    flags = {name: fields[key] for key, name in names.items() if key in fields}
    return {**flags, "client_id": int(fields["clientId"])} if "clientId" in fields else flags


def _python_order(fields: Fields) -> n.Place:
    price = fields["price"] if "price" in fields else n.Volatility(fields["volatility"])
    return n.Place(fields["instrument"], fields["side"], fields["quantity"], price, **_python_flags(fields))


def _python_trigger(fields: Fields) -> n.Stop | n.TakeProfit:
    trigger, kind = fields["trigger"], n.Stop if _is_stop(fields) else n.TakeProfit
    source, keeps_trying = trigger.get("source", "mark"), trigger.get("market", False)
    return kind(_python_order(fields), trigger["level"], source=source, keeps_trying=keeps_trying)


def _python_quote(row: Fields) -> n.Quote:
    bid, ask = (
        (row[f"{side}Price"], row[f"{side}Quantity"]) if f"{side}Price" in row else None for side in ("bid", "ask")
    )
    return n.Quote(row["instrument"], bid, ask)


def _is_stop(fields: Fields) -> bool:
    is_inverse = fields["trigger"].get("source") == "index" and fields["instrument"].endswith("-P")
    return bool(((fields["trigger"]["when"] == "atOrBelow") == (fields["side"] == "sell")) != is_inverse)


class Sender(ABC):
    """Each verdict comes from a new connection, which has no memory of the book that the last row left."""

    name: ClassVar[str]
    override: ClassVar[str]

    def __init__(self, account: str, other: n.Trader) -> None:
        self._account: str = account
        self._other: n.Trader = other

    @abstractmethod
    def prepare(self, row: Fields) -> None:
        """Raises `Lacking` if the row does not apply, so that its book need not be built."""

    @abstractmethod
    def send(self, row: Fields) -> Verdict: ...

    def _offer(self, fields: Fields) -> n.FirmQuote:
        """The other account's firm quote that a `takeQuote` trades on."""
        side: Side = "sell" if fields["side"] == "buy" else "buy"
        terms = (side, fields["quantity"], fields["price"])
        return self._other.firm_quote(self._account, fields["instrument"], *terms, lifetime=120, allow_far_price=True)


class PythonSender(Sender):
    name = "python"
    override = "allow_far_price=True"

    def prepare(self, row: Fields) -> None:
        """Python can write everything."""

    def send(self, row: Fields) -> Verdict:
        with n.Client(shared().socket, group_key=shared().group_key, timeout=PATIENCE) as client:
            try:
                self._submit(row, client, n.Trader(client, n.Key.load(shared().key_file(SENDER)), self._account))
            except n.InvalidInput as error:
                return Verdict("refused", str(error))
            except n.Rejected as error:
                return Verdict("rejected", error.code)
        return Verdict("sent")

    def _submit(self, row: Fields, client: n.Client, trader: n.Trader) -> None:
        fields, override = row["action"], row.get("override", False)
        action: n.Action
        if "python" in row:
            action = eval(row["python"], {"n": n, "client": client, "trader": trader})
        elif fields["type"] == "firmQuote":
            terms = (fields[key] for key in ("instrument", "side", "quantity", "price"))
            trader.firm_quote(self._other.account, *terms, allow_far_price=override)
            return
        elif fields["type"] == "takeQuote":
            action = n.Negotiate([self._offer(fields)])
        else:
            action = python_action(fields, client)
        execute(trader, action, sealed=row.get("sealed", False), allow_far_price=override)


class CcxtSender(Sender):
    name = "ccxt"
    override = "allowFarPrice"

    def prepare(self, row: Fields) -> None:
        fields = row["action"]
        if "ccxt" in row:
            return
        is_known = fields["type"] in ("place", "market", "trigger", "amend") or fields.get("kind") == "oneTriggersOther"
        if not is_known or row.get("sealed") or "volatility" in fields or "COMBO" in fields.get("instrument", ""):
            raise Lacking

    def send(self, row: Fields) -> Verdict:
        settings = {"urls": {"api": shared().socket}, "options": {"keyFile": shared().key_file(SENDER)}}
        exchange = Novation({**settings, "walletAddress": self._account, "timeout": PATIENCE * 1000})
        try:
            patiently(self._call, row, exchange)
        except ccxt.ExchangeError as error:
            cause = error.__cause__
            return Verdict("rejected", cause.code) if isinstance(cause, n.Rejected) else Verdict("refused", str(error))
        finally:
            exchange.close()
        return Verdict("sent")

    def _call(self, row: Fields, exchange: Any) -> Any:
        if "ccxt" in row:
            return eval(row["ccxt"], {"exchange": exchange, "symbol_of": symbol_of})
        fields = row["action"].get("order", row["action"])
        params = self._params(fields) | ({"allowFarPrice": True} if row.get("override") else {})
        if fields.get("type") == "amend":
            amount = fields.get("total", fields.get("quantity"))
            params["triggerPrice"] = fields.get("level")
            return exchange.edit_order(None, None, None, None, amount, fields.get("price"), params)
        for each in row["action"].get("triggers", ()):
            limit = {} if each["trigger"].get("market") else {"price": each["price"]}
            params["stopLoss" if _is_stop(each) else "takeProfit"] = {"triggerPrice": each["trigger"]["level"], **limit}
        is_market = fields.get("type") == "market" or fields.get("trigger", {}).get("market")
        kind, price = ("market", None) if is_market else ("limit", fields["price"])
        symbol = symbol_of(fields["instrument"].upper())
        return exchange.create_order(symbol, kind, fields["side"], fields["quantity"], price, params)

    @staticmethod
    def _params(fields: Fields) -> Fields:
        names = {"clientId": "clientOrderId", "reduceOnly": "reduceOnly", "postOnly": "postOnly"}
        params = {name: fields[key] for key, name in names.items() if key in fields}
        if "timeInForce" in fields:
            params["timeInForce"] = fields["timeInForce"].upper()
        if trigger := fields.get("trigger"):
            direction = "descending" if trigger["when"] == "atOrBelow" else "ascending"
            params.update(triggerPrice=trigger["level"], triggerDirection=direction)
            params["triggerPriceType"] = trigger.get("source", "mark")
        return params


class FileSender(Sender):
    """`novation submit` with a file of actions."""

    name = "file"
    override = "--allow-far-price"

    def prepare(self, row: Fields) -> None:
        if row["action"]["type"] in ("market", "firmQuote", "takeQuote"):
            raise Lacking

    def send(self, row: Fields) -> Verdict:
        net = shared()
        number = next(
            each for each in range(1, 33) if n.Key.load(net.key_file(SENDER)).sub_account(each) == self._account
        )
        options = [f"--key={net.key_file(SENDER)}", f"--subaccount={number}", f"--socket={net.socket}", "--json"]
        options += ["--sealed", "--seal-expiry=2m"] if row.get("sealed") else []
        options += [self.override] if row.get("override") else []
        return until(lambda: self._run([*self._words(row), *options, f"--timeout={PATIENCE}"]), "fresh prices")

    def _words(self, row: Fields) -> list[str]:
        return ["submit", self._file(json.dumps({"actions": [row["action"]]}))]

    @staticmethod
    def _file(text: str) -> str:
        path = shared().folder / "guard.json"
        path.write_text(text)
        return str(path)

    @staticmethod
    def _run(words: list[str]) -> Verdict | None:
        """None after a rejection that is only due to a busy machine."""
        command, environment = [os.environ["NOVATION_EXECUTABLE"], *words], {"HOME": str(shared().folder)}
        result = subprocess.run(command, capture_output=True, text=True, timeout=2 * PATIENCE, env=environment)
        receipt = json.loads(result.stdout or "{}")
        if result.returncode == 0 or receipt.get("status") == "final":
            return None if any(order.get("error") in DELAYS for order in receipt.get("orders", ())) else Verdict("sent")
        if receipt.get("height") is None:
            # An option that does not exist is a fault of the row.
            assert "Unknown option" not in result.stderr + result.stdout, result
            return Verdict("refused", result.stderr + result.stdout)
        return None if receipt["error"]["code"] in DELAYS else Verdict("rejected", receipt["error"]["code"])


class CommandSender(FileSender):
    """The command that has options for the action."""

    name = "command"
    _OPTIONS: ClassVar[dict[str, str]] = {
        "clientId": "client-id",
        "timeInForce": "time-in-force",
        "display": "iceberg",
        **{key: key for key in ("instrument", "side", "quantity", "total", "price", "level", "volatility")},
    }

    def prepare(self, row: Fields) -> None:
        if "command" not in row and row["action"]["type"] in ("quote", "link"):
            raise Lacking

    def _words(self, row: Fields) -> list[str]:
        if "command" in row:
            return shlex.split(row["command"])
        fields = row["action"]
        options = {name: f"--{name}={fields[key]}" for key, name in self._OPTIONS.items() if key in fields}
        flags = [
            flag for key, flag in (("reduceOnly", "--reduce-only"), ("postOnly", "--post-only")) if fields.get(key)
        ]
        match fields["type"]:
            case "place":
                return ["order", "place", *options.values(), *flags]
            case "market":
                return ["order", "place", "--market", *options.values(), *flags]
            case "trigger":
                trigger = fields["trigger"]
                if trigger.get("market"):
                    options.update({"price": "--market", "time-in-force": "--time-in-force=gtc"})
                level = f"--{'stop' if _is_stop(fields) else 'take-profit'}={trigger['level']}"
                return [
                    "order",
                    "place",
                    level,
                    f"--trigger={trigger.get('source', 'mark')}",
                    *options.values(),
                    *flags,
                ]
            case "amend":
                return ["order", "amend", *options.values()]
            case "firmQuote":
                options["instrument"] = f"--leg={fields['instrument']}"
                return ["rfq", "quote", f"--taker={self._other.account}", *options.values()]
            case "takeQuote":
                return ["rfq", "take", self._file(self._offer(fields).text)]
        raise AssertionError(f"give this row a translation for the command: {fields}")
