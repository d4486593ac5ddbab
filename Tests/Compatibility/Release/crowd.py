"""What happens on the network `crowded`: more accounts than one block can settle or review."""

import struct
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime

from laggard import PROPOSALS
from nacl.signing import SigningKey
from network import Key, require, say, wait
from recording import Recording
from relay import kind_of
from scenarios import FUTURE, listing

REVIEW_BACKLOG = 119
# A block needs the votes of both, so the relay between them can stop the chain at any block.
VALIDATORS = ["node0", "node1"]
# A block reviews at most 576 accounts (WATCH-3), and books at most 4,096 positions of an expiry (SETTLE-2).
ACCOUNTS = 600
CONCURRENT_TRADERS = 12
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
    """The traders leave no pause, so the network is busy and signs only some blocks (TSS-11)."""
    say(f"{ACCOUNTS} accounts")
    traders = [GeneratedKey() for _ in range(ACCOUNTS)]
    for name in VALIDATORS:
        net.add_node(name)
    net.prices, net.expiries = {"BTC": 100_000}, [NEAR_EXPIRY, LATER_EXPIRY]
    funds = {net.account(name): 9_000_000 for name in ["alice", "maker", "node0"]}
    funds |= {trader.public.hex(): CASH for trader in traders}
    net.create(VALIDATORS, funds, "2026-03-27T07:35:00Z", 30, instruments=listing(FUTURE, *CALLS))
    net.start(*VALIDATORS)
    net.move(BTC=100_000)
    node = net.nodes["node0"]
    wait("a certificate", lambda: node.get("/v1/certificates/latest"))

    def send(key: Key, actions: list[bytes]) -> None:
        status, receipt = node.submit(key.transaction(net.chain, *actions))
        require(status == 200, f"the orders were refused: {receipt}")

    send(net.keys["maker"], portfolio(SELL, ACCOUNTS))
    with ThreadPoolExecutor(CONCURRENT_TRADERS) as pool:
        list(pool.map(lambda trader: send(trader, portfolio(BUY, 1)), traders))


def settle(net: Recording) -> None:
    say("an expiry over several blocks")
    path = f"/v1/instruments/{CALLS[0]}?consistency=local"
    wait("the settlement", lambda: net.nodes["node0"].get(path)["instrument"]["state"] == "settled", 120)
    net.nodes["node0"].height_above(net.nodes["node0"].height() + 5)


def end_with_a_backlog(net: Recording) -> None:
    """The reviews of a first fall are completed. In a second one, the relay lets no block follow a backlog."""
    say("margin calls over several blocks")
    node = net.nodes["node0"]
    for price in [FALLEN_PRICE, 100_000]:
        net.move(BTC=price)
        node.height_above(node.height() + 5)
    halted = threading.Event()

    def halt_at_a_backlog(_: str, __: str, message: bytes) -> list[bytes]:
        if kind_of(message) not in PROPOSALS:
            return [message]
        (height,) = struct.unpack_from("<16xQ", message, 2)
        wait("the proposal's parent", lambda: node.height() >= height - 1, pause=0.002)
        if net.has_record(REVIEW_BACKLOG, b"\0"):
            halted.set()
        return [] if halted.is_set() else [message]

    net.relays.filter = halt_at_a_backlog
    net.prices["BTC"] = FALLEN_PRICE
    wait("a backlog of reviews", halted.is_set)
    node.root(node.height())
    net.stop(*VALIDATORS)
