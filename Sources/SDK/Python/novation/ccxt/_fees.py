"""The rates of trading fees, and what a trade would cost (rule 16)."""

from decimal import Decimal
from typing import Any

from .._calls import operation
from ._account_data import AccountData
from ._arguments import one_of, positive
from ._description import CURRENCY
from ._library import Params, Structure, ccxt
from ._parameters import read_params


class TradingFees(AccountData):
    @operation
    async def fetch_trading_fees(self, params: Params = None) -> dict[str, Structure]:
        """The rates of the account's tier, as fractions of the index. They are the same in every market."""
        read_params(params)
        await self._load_markets_once()
        tier = (await self._account()).details.fees
        return {symbol: self._structures.trading_fee(symbol, tier) for symbol in self.markets}

    def fee_to_precision(self, symbol: str, fee: float | Decimal | str | None) -> str | None:
        """ccxt's own method rounds a fee to the market's tick, which turns most fees into 0."""
        if fee is None:
            return None
        rounded: str = self.currency_to_precision(self.market(symbol)["settle"], fee)
        return rounded

    def calculate_fee_with_rate(
        self,
        symbol: str,
        type: str,
        side: str,
        amount: float | Decimal | str,
        price: float | Decimal | str | None,
        takerOrMaker: str = "taker",
        feeRate: float | Decimal | str | None = None,
        params: Params = None,
    ) -> Structure:
        """ccxt's `calculate_fee` ends here. It asks no node, so it counts with the index that was last read.

        The network charges a fraction of the index, and for an option at most a share of the premium. The `rate` of
        the result is the fee as a fraction of the trade's cost, as everywhere in ccxt.
        """
        role = one_of(takerOrMaker, "takerOrMaker", "taker", "maker")
        if type == "market" and role == "maker":
            raise ccxt.ArgumentsRequired("novation a market order is never a maker")
        market = self.market(symbol)
        rate = Decimal(str(market[role] if feeRate is None else feeRate))
        # A sale may be written as a negative amount, and a market order has no price.
        contracts = abs(Decimal(str(amount)))
        known_price = market["info"]["markPrice"] if price is None else price
        premium = Decimal(str(known_price)) if known_price else Decimal(0)
        if market["option"]:
            index = positive(self._indices.get(market["base"]) or market["info"]["index"], "index")
            cap = premium * Decimal(str(market.get("premiumCap", 1)))
            fee = min(abs(rate) * index, cap).copy_sign(rate)
        else:
            fee = rate * premium * _index_per_mark(market["info"])
        return {
            "type": role,
            "currency": CURRENCY,
            "rate": self.parse_number(f"{fee / premium if premium else rate:f}"),
            "cost": self.parse_number(f"{fee * contracts:f}"),
        }


def _index_per_mark(future: dict[str, Any]) -> Decimal:
    """A future moves with its index, so its price tells the index better than an old reading does."""
    index, mark = (Decimal(future[key] or 0) for key in ("index", "markPrice"))
    return index / mark if index and mark else Decimal(1)
