"""Quotes contracts around their marks, and prints each fill once. Give it an account of its own."""

import argparse
import signal
import sys
from contextlib import suppress
from decimal import Decimal
from fnmatch import fnmatchcase

from novation import Cancel, Client, Key, Lease, MassQuote, NovationError, Protect, Quote, Trader
from novation.models import AccountFill, ExpiryGreeks, Mark

SPREAD, SIZE, POSITION_LIMIT = Decimal("0.02"), Decimal(1), Decimal(5)


def quote(row: Mark, position: Decimal) -> Quote:
    if row.state != "open" or row.mark_price is None:
        return Quote(row.instrument)
    bid = row.mark_price * (1 - SPREAD) // row.tick * row.tick
    ask = (row.mark_price * (1 + SPREAD) // row.tick + 1) * row.tick
    buy, sell = min(SIZE, POSITION_LIMIT - position), min(SIZE, POSITION_LIMIT + position)
    return Quote(row.instrument, (bid, buy) if bid > 0 and buy > 0 else None, (ask, sell) if sell > 0 else None)


def requote(trader: Trader, quotes: list[Quote]) -> int:
    """Returns the height at which the quotes stand."""
    for batch in (quotes[start : start + 500] for start in range(0, len(quotes), 500)):
        cancels = [Cancel(instrument=new.instrument) for new in batch]
        receipt = trader.submit(*cancels, Lease(15), MassQuote(batch), best_effort=True, lifetime=5)
        if errors := {*receipt.refused.values(), *(order.error for order in receipt.orders if order.error)}:
            print("rejected:", *errors, file=sys.stderr)
    return receipt.height


def run(client: Client, trader: Trader, patterns: list[str]) -> None:
    symbols = list({pattern.split("-")[0] for pattern in patterns})
    trader.submit(*(Protect(symbol, window=5, quantity=20, delta=10, freeze=5) for symbol in symbols))
    account = client.account(trader.account)
    positions = {name: held.quantity for name, held in account.holdings.positions.items()}
    quoted_at: dict[str, int] = {}
    for event in client.stream("account", "greeks", account=trader.account, underlying=symbols, after=account.height):
        if isinstance(fill := event.value, AccountFill):
            positions[fill.instrument] = fill.position
            change = fill.quantity if fill.side == "buy" else -fill.quantity
            print(event.cursor, fill.instrument, change, fill.price, fill.position, flush=True)
        elif isinstance(chain := event.value, ExpiryGreeks):
            rows = [row for row in chain.instruments if any(fnmatchcase(row.instrument, p) for p in patterns)]
            quotes = [quote(row, positions.get(row.instrument, Decimal(0))) for row in rows]
            # Skipping marks from before the last quotes keeps a slow link from building a backlog.
            if rows and chain.height >= quoted_at.get(rows[0].instrument, 0):
                try:
                    quoted_at[rows[0].instrument] = requote(trader, quotes)
                except NovationError as error:  # Whatever became of these quotes, newer marks replace them.
                    print(error, file=sys.stderr)
                    quoted_at = dict.fromkeys(quoted_at, client.status().height)


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("instruments", nargs="+", help="names, or patterns such as 'BTC-*' and 'ETH-27MAR26-*-C'")
parser.add_argument("--node", action="append", required=True, help="URL or socket; repeat it for failover")
parser.add_argument("--key", required=True, help="key file")
for flag in ("--chain", "--group-key", "--password-file", "--account"):
    parser.add_argument(flag)
options = parser.parse_args()
# `kill` and a service manager stop it as ^C does.
signal.signal(signal.SIGTERM, signal.default_int_handler)
try:
    with Client(*options.node, chain_id=options.chain, group_key=options.group_key, timeout=600) as client:
        trader = Trader(client, Key.load(options.key, password_file=options.password_file), options.account)
        patterns = [name if "*" in name else client.instrument(name).name for name in options.instruments]
        with suppress(KeyboardInterrupt):
            run(client, trader, patterns)
        trader.submit(Cancel(quotes=True))
except NovationError as error:
    sys.exit(f"quoter: {error}")
