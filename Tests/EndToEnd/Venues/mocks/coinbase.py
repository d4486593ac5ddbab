"""Coinbase Exchange's product ticker."""

from datetime import UTC, datetime

from .world import Query, Reply, View, document


def reply(view: View, path: str, _: Query) -> Reply:
    if view.venue.mode == "limited":
        return document(429, {"message": "Public rate limit exceeded"}, view.venue.retry_after)
    if view.venue.mode == "error":
        return document(500, {"message": "Internal server error"})
    symbol = path.removeprefix("/products/").removesuffix("-USD/ticker")
    if symbol not in view.prices:
        return document(404, {"message": "NotFound"})
    if view.venue.mode == "empty":
        return document(200, dict.fromkeys(("ask", "bid", "volume", "trade_id", "price", "size", "time")))
    price = view.price(symbol)
    return document(
        200,
        {
            "ask": f"{price + 0.01:.2f}",
            "bid": f"{price - 0.01:.2f}",
            "volume": f"{9000 + view.trades / 100:.8f}",
            "trade_id": 800_000_000 + view.trades,
            "price": f"{price + 0.01:.2f}",
            "size": "0.01",
            "time": datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%f000Z"),
        },
    )
