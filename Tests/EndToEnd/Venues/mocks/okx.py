"""OKX's option summary. Every value is a string, volatilities are fractions, and there are no marks and no index."""

from .chain import Calendar, Option, options
from .world import Query, Reply, View, document, milliseconds

CALENDAR = Calendar(days=2, fridays=5, quarters=2)
GREEKS = ("delta", "deltaBS", "gamma", "gammaBS", "theta", "thetaBS", "vega", "vegaBS", "lever")


def error(status: int, code: str, message: str, retry_after: int = 0) -> Reply:
    return document(status, {"code": code, "msg": message, "data": []}, retry_after)


def reply(view: View, path: str, query: Query) -> Reply:
    if view.venue.mode == "limited":
        return error(429, "50011", "Too Many Requests", view.venue.retry_after)
    if view.venue.mode == "error":
        return error(503, "50001", "Service temporarily unavailable")
    if path != "/api/v5/public/opt-summary":
        return error(404, "404", "Not Found")
    family = query.get("instFamily", [""])[0]
    symbol = family.removesuffix("_UM").removesuffix("-USD")
    if symbol not in view.prices:
        return error(400, "51000", "Parameter instFamily error")
    rows = [summary(option, family) for option in options(view, symbol, CALENDAR)]
    return document(200, {"code": "0", "msg": "", "data": rows})


def summary(option: Option, family: str) -> dict[str, str]:
    return {
        "instType": "OPTION",
        "instId": f"{family}-{option.expiry:%y%m%d}-{option.strike}-{option.kind}",
        "uly": family.removesuffix("_UM"),
        "fwdPx": f"{option.forward:.10f}",
        "markVol": f"{option.volatility:.10f}" if option.is_marked else "",
        "ts": str(milliseconds()),
        "realVol": "",
        **dict.fromkeys(("askVol", "bidVol", "volLv"), "0"),
        **dict.fromkeys(GREEKS, "0.1234567890123456"),
    }
