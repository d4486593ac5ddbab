"""One module for each venue. Its `reply` answers a request in the venue's documented format."""

from collections.abc import Callable

from . import bitstamp, bybit, coinbase, deribit, gemini, kraken, okx
from .world import Query, Reply, View

APIS: dict[str, Callable[[View, str, Query], Reply]] = {
    "coinbase": coinbase.reply,
    "kraken": kraken.reply,
    "bitstamp": bitstamp.reply,
    "gemini": gemini.reply,
    "deribit": deribit.reply,
    "okx": okx.reply,
    "bybit": bybit.reply,
}
