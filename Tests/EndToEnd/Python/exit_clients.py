"""Places exits, leases and amendments through each client, in the way that a user of that client would write them."""

import json
from abc import ABC, abstractmethod
from pathlib import Path
from typing import Any

import novation as n
from ccxt_support import patiently
from local_network import DELAYS, PATIENCE, Devnet, execute, until
from novation.ccxt import Novation
from novation.ccxt._symbols import symbol_of
from novation.models import AccountDetails


class Seat(ABC):
    """One key that trades for one account. All its exits sell. `trader` is for what a test only prepares."""

    def __init__(self, net: Devnet, client: n.Client, key: Path, account: str) -> None:
        self._net: Devnet = net
        self._client: n.Client = client
        self._key: Path = key
        self.trader: n.Trader = n.Trader(client, n.Key.load(key), account)

    @property
    def details(self) -> AccountDetails:
        return self._client.account(self.trader.account).details

    @abstractmethod
    def bid(self, name: str, price: int) -> None: ...

    @abstractmethod
    def buy_with_exits(self, name: str, price: int, stop: int, take_profit: int, limit: int | None = None) -> None:
        """Buys one contract. `limit` is the one price that the client's manual gives for such a pair."""

    @abstractmethod
    def bracket(self, name: str, price: int, stop: int) -> None: ...

    @abstractmethod
    def market_stop(self, name: str, level: int, *, reduce_only: bool | None = None) -> None: ...

    @abstractmethod
    def lease(self, seconds: int) -> None: ...

    @abstractmethod
    def amend(self, order: int, **terms: int | str) -> None:
        """`terms` are any of `total`, `price` and `level`."""

    @abstractmethod
    def cancel_in(self, name: str) -> None: ...

    def close(self) -> None:
        execute(self.trader, n.Cancel(all=True))


class CommandSeat(Seat):
    def bid(self, name: str, price: int) -> None:
        self._run(f"order place --side buy --instrument {name} --quantity 1 --price {price}")

    def buy_with_exits(self, name: str, price: int, stop: int, take_profit: int, limit: int | None = None) -> None:
        self.bid(name, price)
        terms = f"{'--market' if limit is None else f'--price {limit}'} --stop {stop} --take-profit {take_profit}"
        self._run(f"order place --side sell --instrument {name} --quantity 1 {terms}")

    def bracket(self, name: str, price: int, stop: int) -> None:
        self._run(f"order place --side buy --instrument {name} --quantity 1 --price {price} --oto --stop {stop}")

    def market_stop(self, name: str, level: int, *, reduce_only: bool | None = None) -> None:
        flag = {None: "", True: "--reduce-only", False: "--no-reduce-only"}[reduce_only]
        self._run(f"order place --side sell --instrument {name} --quantity 1 --market --stop {level} {flag}")

    def lease(self, seconds: int) -> None:
        self._run(f"lease --span {seconds}s")

    def amend(self, order: int, **terms: int | str) -> None:
        self._run(f"order amend {order} " + " ".join(f"--{name} {value}" for name, value in terms.items()))

    def cancel_in(self, name: str) -> None:
        self._run(f"cancel --instrument {name}")

    def _run(self, line: str) -> None:
        """Runs it again if only a delay had it rejected."""
        signer = ("--key", str(self._key), "--on-behalf-of", self.trader.account, "--socket", self._net.socket)

        def attempt() -> Any:
            try:
                return json.loads(self._net.command(*line.split(), *signer, "--json"))
            except AssertionError as error:
                if any(f'"{code}"' in str(error) for code in DELAYS):
                    return None
                raise

        until(attempt, "fresh prices")


class PythonSeat(Seat):
    def bid(self, name: str, price: int) -> None:
        execute(self.trader, n.Place(name, "buy", 1, price))

    def buy_with_exits(self, name: str, price: int, stop: int, take_profit: int, limit: int | None = None) -> None:
        self.bid(name, price)
        contract = self._client.instrument(name)
        pair = n.Stop.market(contract, "sell", 1, stop), n.TakeProfit.market(contract, "sell", 1, take_profit)
        if limit is not None:
            shared = n.Place(name, "sell", 1, limit)
            pair = n.Stop(shared, stop), n.TakeProfit(shared, take_profit)
        execute(self.trader, n.OneCancelsOther(*pair))

    def bracket(self, name: str, price: int, stop: int) -> None:
        guard = n.Stop.market(self._client.instrument(name), "sell", 1, stop)
        execute(self.trader, n.OneTriggersOther(n.Place(name, "buy", 1, price), [guard]))

    def market_stop(self, name: str, level: int, *, reduce_only: bool | None = None) -> None:
        execute(self.trader, n.Stop.market(self._client.instrument(name), "sell", 1, level, reduce_only=reduce_only))

    def lease(self, seconds: int) -> None:
        execute(self.trader, n.Lease(seconds))

    def amend(self, order: int, **terms: int | str) -> None:
        total, price, level = map(terms.get, ("total", "price", "level"))
        execute(self.trader, n.Amend(order=order, total=total, price=price, level=level))

    def cancel_in(self, name: str) -> None:
        execute(self.trader, n.Cancel(instrument=name))


class CcxtSeat(Seat):
    """ccxt links a stop and a take-profit only as the exits of an entry."""

    def __init__(self, net: Devnet, client: n.Client, key: Path, account: str) -> None:
        super().__init__(net, client, key, account)
        settings = {"urls": {"api": net.socket}, "options": {"keyFile": key}, "walletAddress": account}
        self._exchange: Any = Novation({**settings, "timeout": PATIENCE * 1000})

    def bid(self, name: str, price: int) -> None:
        self._buy(name, price, {})

    def buy_with_exits(self, name: str, price: int, stop: int, take_profit: int, limit: int | None = None) -> None:
        self._buy(name, price, {"stopLoss": {"triggerPrice": stop, "price": limit}, "takeProfit": take_profit})

    def bracket(self, name: str, price: int, stop: int) -> None:
        self._buy(name, price, {"stopLoss": stop})

    def market_stop(self, name: str, level: int, *, reduce_only: bool | None = None) -> None:
        params = {"triggerPrice": level, "reduceOnly": reduce_only}
        patiently(self._exchange.create_order, symbol_of(name), "market", "sell", 1, None, params)

    def lease(self, seconds: int) -> None:
        patiently(self._exchange.cancel_all_orders_after, seconds * 1000)

    def amend(self, order: int, **terms: int | str) -> None:
        changes = terms.get("total"), terms.get("price"), {"triggerPrice": terms.get("level")}
        patiently(self._exchange.edit_order, str(order), None, None, None, *changes)

    def cancel_in(self, name: str) -> None:
        patiently(self._exchange.cancel_all_orders, symbol_of(name))

    def close(self) -> None:
        super().close()
        self._exchange.close()

    def _buy(self, name: str, price: int, params: dict[str, Any]) -> None:
        patiently(self._exchange.create_order, symbol_of(name), "limit", "buy", 1, price, params)


SEATS: tuple[type[Seat], ...] = (CommandSeat, PythonSeat, CcxtSeat)
