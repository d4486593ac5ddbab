"""A filter that completes the feeder's settings with the venues that the inventory does not name."""

from collections.abc import Mapping, Sequence
from typing import Any

VENUES = {
    "coinbase": "https://api.exchange.coinbase.com",
    "kraken": "https://api.kraken.com",
    "bitstamp": "https://www.bitstamp.net",
    "gemini": "https://api.gemini.com",
    "deribit": "https://www.deribit.com",
    "okx": "https://www.okx.com",
    "bybit": "https://api.bybit.com",
}


def with_venues(settings: Mapping[str, Any], present_keys: Sequence[str] | None) -> dict[str, Any]:
    """A new configuration names every venue. `present_keys` are those of [venues] in a host's existing one.

    That one gains no venue by itself, because each venue must first agree to the use of its data.
    """
    venues = {name: url for name, url in VENUES.items() if present_keys is None or name in present_keys}
    return {**settings, "venues": {**venues, **settings.get("venues", {})}} if venues else dict(settings)


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"novation_with_venues": with_venues}
