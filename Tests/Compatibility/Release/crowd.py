"""What happens on the network `crowded`: more accounts than one block can settle or review."""

import struct
from datetime import datetime

from nacl.signing import SigningKey
from network import Key, require, say, wait
from recording import Recording
from scenarios import FUTURE, listing

REVIEW_BACKLOG = 119
# A block reviews at most 576 accounts (WATCH-3), and books at most 4,096 positions of an expiry (SETTLE-2).
ACCOUNTS = 600
STRIKES = range(99_000, 106_000, 1_000)
NEAR_EXPIRY, LATER_EXPIRY = "2026-03-27T08:00:00Z", "2026-06-26T08:00:00Z"
CALLS = [f"BTC-27MAR26-{strike}-C" for strike in STRIKES]
# Each account has little more than the initial margin of its future. This price leaves it below its maintenance margin,
# and above its stop level.
CASH, FALLEN_PRICE = 2_200, 90_000
BUY, SELL = 0, 1


class GeneratedKey(Key):
    """A key that has no file."""

    def __init__(self) -> None:
        self.secret = SigningKey.generate()
        self.public = bytes(self.secret.verify_key)


def place(side: int, expiry: str, strike: int, thousandths: int, price: int) -> bytes:
    """An order for a BTC call, or with a strike of 0 for the future (docs/spec/market/transactions.md)."""
    hours = int(datetime.fromisoformat(expiry).timestamp()) // 3_600
    kind = 1 if strike else 0
    instrument = kind << 54 | hours << 32 | strike * 1_000
    return struct.pack("<BQBqqBBB?", 0, instrument, side, thousandths, price * 10**6, 0, 0, 0, False)


def portfolio(side: int, count: int) -> list[bytes]:
    """The orders for `count` times a tenth of the future and one lot of each call."""
    calls = [place(side, NEAR_EXPIRY, strike, 10 * count, 100) for strike in STRIKES]
    return [place(side, LATER_EXPIRY, 0, 100 * count, 100_000), *calls]


def open_accounts(net: Recording) -> None:
    """One transaction follows another at once, so the network is busy and signs only some blocks (TSS-11)."""
    say(f"{ACCOUNTS} accounts")
    traders = [GeneratedKey() for _ in range(ACCOUNTS)]
    net.add_node("node0")
    net.prices, net.expiries = {"BTC": 100_000}, [NEAR_EXPIRY, LATER_EXPIRY]
    funds = {net.account(name): 9_000_000 for name in ["alice", "maker", "node0"]}
    funds |= {trader.public.hex(): CASH for trader in traders}
    net.create(["node0"], funds, "2026-03-27T07:25:00Z", 30, instruments=listing(FUTURE, *CALLS))
    net.start("node0")
    net.move(BTC=100_000)
    node = net.nodes["node0"]
    wait("a certificate", lambda: node.get("/v1/certificates/latest"))
    orders = [(net.keys["maker"], portfolio(SELL, ACCOUNTS)), *((trader, portfolio(BUY, 1)) for trader in traders)]
    for key, actions in orders:
        status, receipt = node.submit(key.transaction(net.chain, *actions))
        require(status == 200, f"the orders were refused: {receipt}")


def settle(net: Recording) -> None:
    say("an expiry over several blocks")
    path = f"/v1/instruments/{CALLS[0]}?consistency=local"
    wait("the settlement", lambda: net.nodes["node0"].get(path)["instrument"]["state"] == "settled", 120)
    net.nodes["node0"].height_above(net.nodes["node0"].height() + 5)


def end_with_a_backlog(net: Recording) -> None:
    """The reviews of a first fall are completed. The node stops in the 100 ms before those of a second one go on."""
    say("margin calls over several blocks")
    node = net.nodes["node0"]
    for price in [FALLEN_PRICE, 100_000]:
        net.move(BTC=price)
        node.height_above(node.height() + 5)
    net.prices["BTC"] = FALLEN_PRICE
    wait("a backlog of reviews", lambda: net.has_record(REVIEW_BACKLOG, b"\0"), pause=0.002)
    net.stop("node0")
