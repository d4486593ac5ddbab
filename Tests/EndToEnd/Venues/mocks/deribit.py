"""Deribit's index and book summaries, in JSON-RPC envelopes. Volatilities are in percent."""

import time

from .chain import Calendar, Option, options
from .world import Query, Reply, View, document, milliseconds

CALENDAR = Calendar(days=3, fridays=3, quarters=3)


def reply(view: View, path: str, query: Query) -> Reply:
    def envelope(status: int, member: str, value: object, retry_after: int = 0) -> Reply:
        now = time.time_ns() // 1000
        times = {"usIn": now - 120, "usOut": now, "usDiff": 120}
        body = {"jsonrpc": "2.0", member: value, **times, "testnet": view.venue.mode == "testnet"}
        return document(status, body, retry_after)

    if view.venue.mode == "limited":
        return envelope(429, "error", {"code": 10028, "message": "too_many_requests"}, view.venue.retry_after)
    if view.venue.mode == "error":
        return envelope(503, "error", {"code": 11051, "message": "system_maintenance"})
    method = path.removeprefix("/api/v2/public/")
    if method == "get_index_price":
        symbol = query.get("index_name", [""])[0].removesuffix("_usd").removesuffix("_usdc").upper()
    elif method == "get_book_summary_by_currency":
        symbol = {"BTC": "BTC", "ETH": "ETH", "USDC": "SOL"}.get(query.get("currency", [""])[0], "")
    else:
        return envelope(400, "error", {"code": -32601, "message": "Method not found"})
    if symbol not in view.prices:
        return envelope(400, "error", {"code": -32602, "message": "Invalid params"})
    index = view.index(symbol)
    if method == "get_index_price":
        shown = None if view.venue.mode == "empty" else index
        return envelope(200, "result", {"estimated_delivery_price": shown, "index_price": shown})
    return envelope(200, "result", [summary(option, symbol, index) for option in options(view, symbol, CALENDAR)])


def summary(option: Option, symbol: str, index: float) -> dict[str, object]:
    # Such options settle in USDC, and are marked in it. The others are marked in the coin.
    is_linear = symbol == "SOL"
    name = f"{symbol}_USDC-{option.day}" if is_linear else f"{symbol}-{option.day}"
    return {
        "instrument_name": f"{name}-{option.strike}-{option.kind}",
        "base_currency": symbol,
        "quote_currency": symbol,
        "creation_timestamp": milliseconds(),
        "underlying_index": f"SYN.{name}",
        "underlying_price": round(option.forward, 2),
        "estimated_delivery_price": index,
        "interest_rate": 0.0,
        "mark_price": round(option.value / (1 if is_linear else option.forward), 8) if option.is_marked else None,
        "mark_iv": round(100 * option.volatility, 2) if option.is_marked else None,
        "open_interest": 0.0,
        "volume": 0.0,
        **dict.fromkeys(("bid_price", "ask_price", "mid_price", "last", "high", "low")),
    }
