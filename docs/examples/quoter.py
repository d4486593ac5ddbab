"""Quotes contracts around their marks, and prints each fill once. Give it an account of its own."""

import argparse
import sys
import time
from contextlib import suppress
from decimal import Decimal

from novation import Cancel, Client, Instrument, Key, Lease, MassQuote, NovationError, Quote, Trader

SPREAD = Decimal("0.02")
SIZE = Decimal(1)
POSITION_LIMIT = Decimal(5)


def quote(contract: Instrument, position: Decimal) -> Quote:
    if contract.state != "open" or contract.mark_price is None:
        return Quote(contract.name)
    bid = contract.mark_price * (1 - SPREAD) // contract.tick * contract.tick
    ask = (contract.mark_price * (1 + SPREAD) // contract.tick + 1) * contract.tick
    buy, sell = min(SIZE, POSITION_LIMIT - position), min(SIZE, POSITION_LIMIT + position)
    return Quote(contract.name, (bid, buy) if bid > 0 and buy > 0 else None, (ask, sell) if sell > 0 else None)


def run(client: Client, trader: Trader, names: list[str]) -> None:
    account = client.account(trader.account)
    positions = {name: held.quantity for name, held in account.holdings.positions.items()}
    due = 0.0
    with client.stream("account", "marks", account=trader.account, after=account.height) as events:
        for event in events:
            if fill := event.fill:
                change = fill.quantity if fill.side == "buy" else -fill.quantity
                positions[fill.instrument] = positions.get(fill.instrument, Decimal(0)) + change
                print(event.cursor, fill.instrument, change, fill.price, positions[fill.instrument], flush=True)
            elif event.name == "price" and time.monotonic() >= due:
                try:
                    quotes = [quote(client.instrument(name), positions.get(name, Decimal(0))) for name in names]
                    # In best-effort mode the old quotes go even if the new ones are rejected.
                    actions = Cancel(quotes=True), Lease(15), MassQuote(quotes)
                    receipt = trader.submit(*actions, best_effort=True, lifetime=5)
                    if errors := {*receipt.refused.values(), *(order.error for order in receipt.orders if order.error)}:
                        print("rejected:", *errors, file=sys.stderr)
                except NovationError as error:
                    # Whatever became of these quotes, the next ones replace them.
                    print(error, file=sys.stderr)
                due = time.monotonic() + 0.5


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("instruments", nargs="+")
    parser.add_argument("--node", action="append", required=True, help="URL or socket; repeat it for failover")
    parser.add_argument("--chain", help="chain ID")
    parser.add_argument("--group-key")
    parser.add_argument("--key", required=True, help="key file")
    parser.add_argument("--password-file")
    parser.add_argument("--account", help="account that delegated to the key")
    options = parser.parse_args()
    with Client(*options.node, chain_id=options.chain, group_key=options.group_key) as client:
        trader = Trader(client, Key.load(options.key, password_file=options.password_file), options.account)
        names = [client.instrument(name).name for name in options.instruments]
        with suppress(KeyboardInterrupt):
            run(client, trader, names)
        trader.submit(Cancel(quotes=True))


if __name__ == "__main__":
    try:
        main()
    except NovationError as error:
        sys.exit(f"quoter: {error}")
