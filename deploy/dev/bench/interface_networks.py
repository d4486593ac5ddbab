"""The two networks of interfaces.sh. They differ only in what other accounts have done."""

import asyncio
import contextlib
import json
import re
import shutil
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import house_store
import systems
from house_opening import Opening
from novation import Cancel, Client, Place, Trader
from pacing import wait_for
from population import CLOCK_START, FUTURE, SIDES, Population
from systems import say

OPTION: str = "BTC-22APR26-100000-C"
QUANTITY: str = "0.01"
OWN_TRADES: int = 100
# The command signs by the machine's clock, so a copy cannot start at the time of its stop. Its first options expire
# 23 hours after it was opened.
HOUSE_AGE_SECONDS_MAX: int = 20 * 3600
# A large house needs about a third of this while it only renews its prices.
QUIET_CORES: float = 0.4


@dataclass(frozen=True)
class Network:
    house: Population
    # Of one of the active account's trades.
    transaction: str
    order: int
    # The future's mark, in whole dollars.
    mark: int
    # From the node's start until its history index had caught up.
    ready_seconds: float


@contextlib.contextmanager
def new(executable: Path, parent: Path) -> Iterator[Network]:
    with systems.devnet(executable, parent, "--validators=1", f"--clock-start={CLOCK_START}") as directory:
        yield prepare(Population(executable, directory, 0, has_history=True))


@contextlib.contextmanager
def large(executable: Path, opening: Opening, opener: Path) -> Iterator[Network]:
    """A copy of the house that `opener` has opened, in which each account has made ten trades."""
    place = opening.provide(opener)
    if time.time() - json.loads((place / house_store.RECORD).read_text())["stopped_at"] > HOUSE_AGE_SECONDS_MAX:
        say("    that house is too old")
        shutil.rmtree(place)
        opening.provide(opener)
    with house_store.copy_of(place, executable, opening.parent) as record:
        yield prepare(Population(executable, Path(record.directory), opening.accounts, has_history=True))


def prepare(house: Population) -> Network:
    """Starts the node with the default limits, and gives the active account its trades and the book its quotes."""
    configuration = house.nodes[0].home / "novation.toml"
    configuration.write_text(re.sub(r"(?m)^requests_per_second = .*\n", "", configuration.read_text()))
    began = time.monotonic()
    asyncio.run(start(house))
    ready_seconds = time.monotonic() - began
    with Client(house.nodes[0].socket) as client:
        maker, taker = Trader(client, house.keys["maker1"]), Trader(client, house.keys["alice"])
        maker.submit(Cancel(all=True))
        for name in (OPTION, FUTURE):
            mark = round((client.instrument(name).mark_price or 0) / 5) * 5
            prices = {"buy": mark + 5, "sell": mark - 5}
            maker.submit(Place(name, "buy", 1, prices["sell"]), Place(name, "sell", 1, prices["buy"]))
            # Two of three are purchases, so that a position remains.
            for side in (SIDES[trade % 3 // 2] for trade in range(OWN_TRADES // 2)):
                receipt = taker.submit(Place(name, side, QUANTITY, prices[side], time_in_force="fok"))
    return Network(house, receipt.transaction, receipt.orders[0].id, mark, ready_seconds)


async def start(house: Population) -> None:
    """An index that another executable wrote may need a backfill, of which only the node's processor time tells."""
    node = house.nodes[0]

    async def missing() -> str:
        if (await node.request(f"/v1/accounts/{house.keys['bob'].public}/pnl?timeout=5"))[0] != 200:
            return "the history index is behind"
        used = node.processor_seconds()
        await asyncio.sleep(1)
        return "the node is still busy" if node.processor_seconds() - used > QUIET_CORES else ""

    await house.start(at=time.time())
    await wait_for(missing, house.patience_seconds)
