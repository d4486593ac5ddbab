"""Gemini's ticker. Its only timestamp ends the period of the volume, and may be minutes old."""

from .world import Query, Reply, View, document, milliseconds


def error(status: int, reason: str, message: str, retry_after: int = 0) -> Reply:
    return document(status, {"result": "error", "reason": reason, "message": message}, retry_after)


def reply(view: View, path: str, _: Query) -> Reply:
    if view.venue.mode == "limited":
        return error(429, "RateLimit", "Requests were made too frequently", view.venue.retry_after)
    if view.venue.mode == "error":
        return error(503, "Maintenance", "The exchange is down for maintenance")
    symbol = path.removeprefix("/v1/pubticker/").removesuffix("usd").upper()
    if symbol not in view.prices:
        return error(400, "InvalidSymbol", "No such symbol")
    price = view.price(symbol)
    volume = {symbol: "700.5", "USD": f"{700.5 * price:.2f}", "timestamp": milliseconds() // 300_000 * 300_000}
    book = {"bid": f"{price - 0.01:.2f}", "ask": f"{price + 0.01:.2f}", "last": f"{price:.2f}"}
    return document(200, {**(dict.fromkeys(book) if view.venue.mode == "empty" else book), "volume": volume})
