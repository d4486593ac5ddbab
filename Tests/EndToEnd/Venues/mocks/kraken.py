"""Kraken's ticker. Errors come with status 200, results have the pairs' older names, and nothing has a timestamp."""

from .world import Query, Reply, View, document

PAIRS = {"XBTUSD": ("BTC", "XXBTZUSD"), "ETHUSD": ("ETH", "XETHZUSD"), "SOLUSD": ("SOL", "SOLUSD")}


def reply(view: View, path: str, query: Query) -> Reply:
    if view.venue.mode == "limited":
        return document(200, {"error": ["EGeneral:Too many requests"]}, view.venue.retry_after)
    if view.venue.mode == "error":
        return document(200, {"error": ["EService:Unavailable"]})
    if path != "/0/public/Ticker":
        return document(404, {"error": ["EGeneral:Unknown method"]})
    result = {}
    for pair in query.get("pair", [",".join(PAIRS)])[0].split(","):
        if pair not in PAIRS:
            return document(200, {"error": ["EQuery:Unknown asset pair"]})
        symbol, key = PAIRS[pair]
        price = view.price(symbol)
        text = f"{price:.5f}"
        result[key] = {
            "a": [f"{price + 0.05:.5f}", "1", "1.000"],
            "b": [f"{price - 0.05:.5f}", "2", "2.000"],
            "c": [text, "0.01000000"],
            "v": [f"{view.trades / 100:.8f}", f"{2000 + view.trades / 100:.8f}"],
            "p": [text, text],
            "t": [view.trades, 50_000 + view.trades],
            "l": [text, text],
            "h": [text, text],
            "o": text,
        }
    return document(200, {"error": [], "result": {} if view.venue.mode == "empty" else result})
