"""Bybit's option tickers. Errors come with status 200, volatilities are fractions, and prices are in USDT."""

from .chain import Calendar, Option, options
from .world import Query, Reply, View, document, milliseconds

CALENDAR = Calendar(days=4, fridays=2, quarters=3)
BOOK = ("bid1Price", "bid1Size", "bid1Iv", "ask1Price", "ask1Size", "ask1Iv", "lastPrice", "predictedDeliveryPrice")
TOTALS = ("highPrice24h", "lowPrice24h", "turnover24h", "volume24h", "change24h", "totalVolume", "totalTurnover")


def envelope(code: int, message: str, result: object, retry_after: int = 0) -> Reply:
    body = {"retCode": code, "retMsg": message, "result": result, "retExtInfo": {}, "time": milliseconds()}
    return document(200, body, retry_after)


def reply(view: View, path: str, query: Query) -> Reply:
    if view.venue.mode == "limited":
        return envelope(10006, "Too many visits!", {}, view.venue.retry_after)
    if view.venue.mode == "error":
        return envelope(10016, "Service is restarting", {})
    if path != "/v5/market/tickers":
        return Reply(404, b"", "text/plain")
    symbol = query.get("baseCoin", [""])[0]
    if query.get("category") != ["option"] or symbol not in view.prices:
        return envelope(10001, "Parameter error", {})
    rows = [ticker(option, symbol, view.index(symbol)) for option in options(view, symbol, CALENDAR)]
    return envelope(0, "SUCCESS", {"category": "option", "list": rows})


def ticker(option: Option, symbol: str, index: float) -> dict[str, str]:
    return {
        "symbol": f"{symbol}-{option.day}-{option.strike}-{option.kind}-USDT",
        "indexPrice": f"{index:.2f}",
        "underlyingPrice": f"{option.forward:.8f}",
        "markPrice": f"{option.value:.8f}" if option.is_marked else "0",
        "markIv": f"{option.volatility:.4f}" if option.is_marked else "0",
        **dict.fromkeys((*BOOK, *TOTALS, "openInterest"), "0"),
        **dict.fromkeys(("delta", "gamma", "vega", "theta"), "0.12345678"),
    }
