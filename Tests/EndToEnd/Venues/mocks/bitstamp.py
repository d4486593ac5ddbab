"""Bitstamp's market ticker. Every value is a string, and maintenance is announced by a web page."""

import time

from .world import Query, Reply, View, document


def reply(view: View, path: str, _: Query) -> Reply:
    if view.venue.mode == "limited":
        refusal = {"status": "error", "reason": "Rate limit exceeded", "response_code": "400.002"}
        return document(400, refusal, view.venue.retry_after)
    if view.venue.mode == "error":
        return Reply(503, b"<html><h1>Scheduled maintenance</h1></html>", "text/html")
    symbol = path.removeprefix("/api/v2/ticker/").removesuffix("usd/").upper()
    if symbol not in view.prices:
        return Reply(404, b"<html><h1>Not found</h1></html>", "text/html")
    price = 0.01 if view.venue.mode == "empty" else view.price(symbol)
    return document(
        200,
        {
            "timestamp": str(int(time.time())),
            **dict.fromkeys(("open", "open_24", "high", "low", "last", "vwap"), f"{price:.2f}"),
            "volume": f"{1500 + view.trades / 100:.8f}",
            "bid": f"{price - 0.01:.2f}",
            "ask": f"{price + 0.01:.2f}",
            "side": "0",
            "percent_change_24": "0.00",
        },
    )
