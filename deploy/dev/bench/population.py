"""Fills a devnet with accounts of ten positions through its API, and moves their prices."""

import asyncio
import contextlib
import itertools
import json
import math
import os
import random
import struct
import subprocess
import time
from collections.abc import AsyncIterator, Iterator, Sequence
from decimal import Decimal
from pathlib import Path

import systems
from devnet_node import DevnetNode, Listener
from novation import Action, Cancel, Key, Place
from novation._actions import Side, encode_actions
from novation._names import Names
from novation._transaction import Header
from novation._wire import counted, money
from pacing import wait_for
from systems import BenchError, say

CLOCK_START: str = "2026-03-25T09:00:00Z"
INDEX: int = 100_000
FUTURE: str = "BTC-22APR26"
OPTIONS: tuple[str, ...] = tuple(
    f"BTC-{expiry}-{terms}"
    for expiry in ("26MAR26", "1APR26", "22APR26")
    for terms in ("95000-P", "100000-C", "105000-C")
)
HELD: tuple[str, ...] = (FUTURE, *OPTIONS)
LEVERAGED_EVERY: int = 10
LEVERAGED_CONTRACTS: Decimal = Decimal("0.5")
SIDES: tuple[Side, ...] = ("buy", "sell")
BATCH: int = 1000
OPENING_AT_ONCE: int = 128
SUBMIT: str = "/v1/transactions?wait=final&timeout=120"
# The tag of the action `proposeChange`, and the code of the market parameter `liquidation.graceSeconds`.
PROPOSE_CHANGE: int = 20
GRACE_CODE: int = 81
UPGRADE_NOTICE_BLOCKS: int = 20


def key_of(account: int) -> Key:
    return Key(account.to_bytes(32, "little"))


def encode(*actions: Action) -> list[bytes]:
    return encode_actions(actions, Names(["BTC", "ETH"]))


def deposit(key: Key, dollars: int, number: int = 0) -> bytes:
    """The custodian's action. Its reference is the account's ID, changed by the `number` of a further deposit."""
    account = bytes.fromhex(key.public)
    return b"\3" + account + money(dollars, "amount") + bytes([account[0] ^ number]) + account[1:]


class Population:
    """Every run has the same accounts, cash and positions."""

    def __init__(self, executable: Path, directory: Path, accounts: int, has_history: bool) -> None:
        document = json.loads((directory / "devnet.json").read_text())
        validators = [node for node in document["nodes"] if not node["name"].startswith("observer")]
        self.nodes: list[DevnetNode] = [DevnetNode(Path(node["home"])) for node in validators]
        self.observer_urls: list[str] = [node["url"] for node in document["nodes"] if node not in validators]
        self.keys: dict[str, Key] = {key["name"]: Key.load(key["path"]) for key in document["keys"]}
        self.accounts: int = accounts
        self.index: int = INDEX
        # For any one step, on a slow machine.
        self.patience_seconds: float = 120 + accounts / 100
        self._has_history: bool = has_history
        self.executable: Path = executable
        self.directory: Path = directory
        self._chain: bytes = bytes.fromhex(document["chainId"])
        self._nonces: Iterator[int] = itertools.count()
        self._ahead_seconds: int = 0
        self._is_running: bool = True
        # Keeps prices from being sent to a node while it stops or starts.
        self._starting_or_stopping: asyncio.Lock = asyncio.Lock()
        self._feeds: list[tuple[str, str]] = []
        self._quotes: dict[tuple[str, Side], int] = {}

    async def devnet(self, *arguments: str) -> None:
        await self._command("devnet", *arguments, "--dir", self.directory)

    def now(self) -> float:
        """The nodes' clock, in seconds since 1970."""
        return time.time() + self._ahead_seconds

    async def start(self, at: float) -> None:
        """Starts the only node, with its clock set to this time or less than a second later."""
        async with self._starting_or_stopping:
            self._ahead_seconds = math.ceil(at - time.time())
            await self.devnet("restart", "--node=0", f"--clock-ahead={self._ahead_seconds}")
            self._is_running = True

    async def stop(self) -> None:
        """Does nothing if the devnet is stopped."""
        async with self._starting_or_stopping:
            self._is_running = False
            await self.devnet("down")

    def report(self, cut_off: str) -> float:
        """Writes the first node's daily report, and gives its peak resident memory in megabytes."""
        options = [f"--config={self.nodes[0].home}/novation.toml", f"--into={self.directory}", f"--cut-off={cut_off}"]
        with subprocess.Popen([self.executable, "report", "daily", "--json", *options], stdout=subprocess.PIPE) as run:
            _, status, usage = os.wait4(run.pid, 0)
            output = run.communicate()[0]
        if status != 0 or json.loads(output)["summary"]["accountCount"] < self.accounts:
            raise BenchError(f"the report failed or lacks accounts: {output.decode()}")
        return usage.ru_maxrss * 1024 / 1e6

    async def decide(self, parameter: str, value: int) -> None:
        """Has a quorum approve a market parameter."""
        first = self.nodes[0]
        signers = [(f"--key={node.home}/identity.key", f"--socket={first.socket}") for node in self.nodes]
        await self._command("validator", "propose", "parameter", parameter, str(value), *signers[0])
        for signer in signers[1 : (await first.read("/v1/status"))["quorum"]]:
            change = max(change["id"] for change in (await first.read("/v1/validators"))["changes"])
            await self._command("validator", "approve", str(change), *signer)

    async def set_grace(self, seconds: int) -> None:
        """Sets the grace after a price outage (LIQ-2) on a devnet of one validator, and waits until that applies."""

        async def missing() -> str:
            found = (await self.nodes[0].read("/v1/genesis"))["liquidation"]["graceSeconds"]
            return "" if found == seconds else f"the grace is still {found} s"

        # A change of the market (7) that lists settings (0), of which the only one is a number (0).
        await self._propose(bytes([7, 0]) + counted([struct.pack("<BBq", GRACE_CODE, 0, seconds)]))
        await wait_for(missing, self.patience_seconds)

    async def upgrade(self) -> None:
        """Takes a devnet of one validator to the newest protocol version that its executable has."""

        async def missing() -> str:
            # An idle chain would make only one block a second.
            await self.withdraw_quotes()
            version = (await self.nodes[0].read("/v1/status"))["protocolVersion"]
            return "" if version == wanted else f"version {wanted} is not active yet"

        while (status := await self.nodes[0].read("/v1/status"))["protocolVersion"] < status["newestProtocolVersion"]:
            wanted = status["protocolVersion"] + 1
            # An upgrade (5), with its version and its first block.
            await self._propose(struct.pack("<BIQ", 5, wanted, status["height"] + UPGRADE_NOTICE_BLOCKS))
            await wait_for(missing, self.patience_seconds)

    async def list_options(self, names: Sequence[str]) -> None:
        signer = f"--key={self.directory}/keys/authority.key", f"--socket={self.nodes[0].socket}"
        await self._command("instrument", "add", *names, "--tick=5", "--lot=0.01", *signer)

    def header(self, key: Key) -> Header:
        """Of a new transaction, which expires in two minutes."""
        now = time.time_ns() + self._ahead_seconds * 10**9
        nonce = now // 10**6 << 20 | next(self._nonces) % 2**20
        return Header(self._chain, key, bytes.fromhex(key.public), nonce, now + 120 * 10**9, None, False)

    async def send(self, key: Key, actions: Sequence[bytes], node: int = 0) -> bytes:
        return await self.send_through(self.nodes[node], key, actions)

    async def send_through(self, listener: Listener, key: Key, actions: Sequence[bytes]) -> bytes:
        """The receipt of a transaction that has to execute. A stall makes prices stale, so that is tried again."""
        deadline = time.monotonic() + 60
        while True:
            status, receipt = await listener.request(SUBMIT, self.header(key).sign(actions).data)
            if status == 200:
                return receipt
            if b'"stalePrice"' not in receipt or time.monotonic() > deadline:
                raise BenchError(f"a transaction got status {status}: {receipt[:400].decode()}")
            await asyncio.sleep(0.25)

    @contextlib.asynccontextmanager
    async def priced(self) -> AsyncIterator[None]:
        """Meanwhile the prices move twice a second, within 0.05 % of `index`."""
        listed = (await self.nodes[0].read("/v1/instruments"))["instruments"]
        dated = [instrument for instrument in listed if not instrument["name"].endswith("-PERP")]
        self._feeds = sorted({(instrument["underlying"], instrument["expiry"]) for instrument in dated})
        async with asyncio.TaskGroup() as tasks:
            prices = tasks.create_task(self._move_prices())
            yield
            prices.cancel()

    async def move_index(self, index: int) -> None:
        """Returns just before the price round that will have this index, so that a clock can start there."""
        await asyncio.sleep((0.9 - time.time()) % 1)
        self.index = index
        await self._publish(factor=1)

    def take(self, name: str, side: Side, contracts: Decimal | str) -> bytes:
        """An order that trades with the maker's quote."""
        price = self._quotes[name, "sell" if side == "buy" else "buy"]
        return encode(Place(name, side, contracts, price, time_in_force="ioc"))[0]

    async def withdraw_quotes(self) -> None:
        await self.send(self.keys["maker1"], encode(Cancel(all=True)))

    async def build(self) -> None:
        await self._allow_gaps()
        await self._quote()
        await self._open_accounts()
        trades = (await self.nodes[0].read("/v1/status"))["totals"]["trades"]
        if trades != len(HELD) * self.accounts or any(held != set(HELD) for held in await self.sample_holdings()):
            raise BenchError(f"{trades:,} trades did not give {self.accounts:,} accounts {len(HELD)} positions each")
        await self.await_history()

    async def sample_holdings(self) -> list[set[str]]:
        """The instruments of 200 random accounts."""
        keys = map(key_of, random.Random(1).sample(range(self.accounts), 200))
        accounts = [await self.nodes[0].read(f"/v1/accounts/{key.public}") for key in keys]
        return [{position["instrument"] for position in account["positions"]} for account in accounts]

    async def await_history(self) -> None:
        """Starts the history index if it is wanted, and waits, so that no phase pays for the one before it."""

        async def missing() -> str:
            path = f"/v1/accounts/{key_of(0).public}/pnl?timeout=5"
            statuses = {(await node.request(path))[0] for node in self.nodes}
            return "" if statuses == {200} else "the history index is behind"

        if self._has_history:
            await wait_for(missing, self.patience_seconds)

    async def _command(self, *arguments: str | Path) -> None:
        await asyncio.to_thread(systems.run, [self.executable, *arguments], self.patience_seconds)

    async def _propose(self, change: bytes) -> None:
        """`validator propose` would sign by the machine's clock, from which the node's may be hours away."""
        await self.send(Key.load(self.nodes[0].home / "identity.key"), [bytes([PROPOSE_CHANGE]) + change])

    async def _move_prices(self) -> None:
        generator = random.Random(1)
        while True:
            await self._publish(generator.uniform(0.9995, 1.0005))
            await asyncio.sleep(0.5)

    async def _publish(self, factor: float) -> None:
        async with self._starting_or_stopping:
            prices = {"BTC": f"{self.index * factor:.2f}", "ETH": f"{3500 * factor:.2f}"}
            observation = {
                "prices": [{"underlying": name, "price": price} for name, price in prices.items()],
                "surfaces": [
                    {"underlying": name, "expiry": expiry, "forward": prices[name], "volatilities": ["0.6"] * 9}
                    for name, expiry in self._feeds
                ],
            }
            for node in self.nodes if self._is_running else []:
                await node.fetch("/v1/test/observations", json.dumps(observation).encode(), "json")

    async def _allow_gaps(self) -> None:
        """GAP-2: the leveraged accounts would exceed a devnet's allowance. Their notional bounds their gap debt."""
        if (await self.nodes[0].read("/v1/status"))["protocolVersion"] >= 4:
            notional = self.accounts // LEVERAGED_EVERY * int(LEVERAGED_CONTRACTS * INDEX)
            await self.decide("risk.gapAllowance.BTC", notional)

    async def _quote(self) -> None:
        maker = self.keys["maker1"]
        await self.send(self.keys["custodian"], [deposit(maker, self.accounts * INDEX)])
        # The marks follow the prices after a round, and a fitted surface after another.
        await asyncio.sleep(3)
        for name in HELD:
            mark = float((await self.nodes[0].read(f"/v1/instruments/{name}"))["instrument"]["markPrice"])
            contracts = self.accounts // (10 if name == FUTURE else 100)
            for side, spread in zip(SIDES, (-5, 5), strict=True):
                self._quotes[name, side] = round(mark / 5) * 5 + spread
                await self.send(maker, encode(Place(name, side, contracts, self._quotes[name, side])))

    def _portfolios(self) -> Iterator[tuple[Key, int, list[bytes]]]:
        """Each account's key, cash and orders."""
        generator = random.Random(1)
        choices = [[self.take(name, side, "0.05" if name == FUTURE else "0.01") for side in SIDES] for name in HELD]
        leveraged = [self.take(FUTURE, "buy", LEVERAGED_CONTRACTS), *(buy for buy, _ in choices[1:])]
        for account in range(self.accounts):
            if account % LEVERAGED_EVERY == 0:
                yield key_of(account), generator.randrange(12_000, 12_500), leveraged
            else:
                yield key_of(account), generator.randrange(10_000, 50_000), list(map(generator.choice, choices))

    async def _open_accounts(self) -> None:
        """One transaction funds a whole batch of accounts, but each must sign its own trades."""
        funded: asyncio.Queue[tuple[Key, list[bytes]] | None] = asyncio.Queue(BATCH)

        async def trade() -> None:
            while account := await funded.get():
                await self.send(*account)

        portfolios, opened, began = self._portfolios(), 0, time.monotonic()
        shown = began
        async with asyncio.TaskGroup() as traders:
            for _ in range(OPENING_AT_ONCE):
                traders.create_task(trade())
            while batch := list(itertools.islice(portfolios, BATCH)):
                await self.send(self.keys["custodian"], [deposit(key, cash) for key, cash, _ in batch])
                for key, _, orders in batch:
                    await funded.put((key, orders))
                opened += len(batch)
                if (now := time.monotonic()) - shown > 10:
                    left = (now - began) * (self.accounts - opened) / opened
                    say(f"    {opened:,} of {self.accounts:,} accounts are open, and the rest take about {left:.0f} s")
                    shown = now
            for _ in range(OPENING_AT_ONCE):
                await funded.put(None)
