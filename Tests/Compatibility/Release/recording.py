"""A test network that is being recorded: its files, processes and prices."""

import contextlib
import json
import re
import shutil
import signal
import struct
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from network import Key, Node, Program, free_port, require, sized, wait
from relay import Filter, Relays

PROTOCOL_VERSION = 6
# The commit of the release, which has its Python package.
RELEASE_COMMIT = "4c54f02d"
TRADERS = ["alice", "bob", "carol", "dave", "erin", "frank", "maker", "custodian", "authority"]


class Recording:
    """Every configuration names its files relative to itself, so the folder can be unpacked anywhere."""

    def __init__(self, executable: Path, folder: Path, like: "Recording | None" = None) -> None:
        """With `like`, the traders have the keys that they have on that network."""
        folder.mkdir()
        self.folder = folder
        self.program = Program(executable, folder)
        self.relays = Relays()
        self.nodes: dict[str, Node] = {}
        self.keys: dict[str, Key] = {}
        self.addresses: dict[str, str] = {}
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.prices: dict[str, int] = {}
        # Of validators that disagree with `prices`.
        self.outliers: dict[str, dict[str, int]] = {}
        self.expiries: list[str] = []
        # Of every surface, at the moment when it is reported.
        self.volatility: Callable[[], float] = lambda: 0.6
        self.chain = b""
        self.began = 0
        self.clock = (0.0, 1)
        self.over = threading.Event()
        self.facts: dict[str, object] = {}
        if like:
            shutil.copytree(like.folder / "keys", folder / "keys")
        for name in TRADERS:
            if not like:
                self.program.run("key", "new", name, "--unencrypted", "--keystore", folder / "keys")
            self.keys[name] = Key(folder / "keys" / f"{name}.key")

    def __enter__(self) -> "Recording":
        return self

    def __exit__(self, *_: object) -> None:
        self.over.set()
        self.stop(*self.processes)

    def account(self, name: str) -> str:
        return self.keys[name].public.hex()

    def add_node(self, name: str, role: str = "validator") -> None:
        node, port = Node(self.folder / name), free_port()
        self.program.run("init", "--home", node.home, "--role", role, "--listen", f"127.0.0.1:{port}", "--unencrypted")
        node.configure(home=".", genesis="../genesis.json", key="keys/identity.key", socket="novation.sock")
        self.nodes[name], self.keys[name] = node, Key(node.home / "keys" / "identity.key")
        self.addresses[name] = f"127.0.0.1:{self.relays.add(name, self.keys[name], port)}"

    def create(self, validators: list[str], funds: dict[str, int], start: str, rate: int, **terms: object) -> None:
        """Writes the genesis. `funds` is by account, `start` the market time."""
        self.began = int(time.time())
        self.clock = (datetime.fromisoformat(start).timestamp(), rate)
        genesis = {
            "name": self.folder.name,
            "network": "test",
            "protocolVersion": PROTOCOL_VERSION,
            "time": datetime.fromtimestamp(self.began, UTC).strftime("%Y-%m-%dT%H:%M:%SZ"),
            "clockStart": start,
            "clockRate": rate,
            "underlyings": ["BTC", "ETH"],
            "validators": [{"name": n, "key": self.account(n), "address": self.addresses[n]} for n in validators],
            "custodian": self.account("custodian"),
            "listingAuthority": self.account("authority"),
            "accounts": [{"account": account, "amount": str(amount)} for account, amount in funds.items()],
            "instruments": [],
            "keys": {"epochBlocks": 64},
        } | terms
        (self.folder / "genesis.json").write_text(json.dumps(genesis, indent=2) + "\n")
        self.adopt_genesis()
        threading.Thread(target=self.feed, daemon=True).start()

    def adopt_genesis(self, *validators: str) -> None:
        """Adds validators to the genesis in the folder, and takes its chain id."""
        genesis = self.folder / "genesis.json"
        for name in validators:
            entry = ["--validator", name, "--key", self.account(name), "--address", self.addresses[name]]
            self.program.run("genesis", "add", genesis, *entry)
        self.chain = self.relays.chain = bytes.fromhex(self.program.run("genesis", "check", genesis))

    def start(self, *names: str) -> None:
        for name in names:
            self.processes[name] = self.program.start(self.nodes[name].home)
        for name in names:
            wait(f"{name} to answer", self.nodes[name].status)

    def serve(self, name: str, *arguments: object) -> None:
        """Starts a process that is not a node. It has a folder of that name."""
        (self.folder / name).mkdir(exist_ok=True)
        self.processes[name] = self.program.spawn(self.folder / name / "log", *arguments)

    def stop(self, *names: str, by: signal.Signals = signal.SIGTERM) -> None:
        for name in names:
            self.processes[name].send_signal(by)
        for name in names:
            self.processes.pop(name).wait(30)

    def market_time(self) -> str:
        seconds = self.clock[0] + (time.time() - self.began) * self.clock[1]
        return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")

    def feed(self) -> None:
        """Gives every running validator `prices`, as index and as the forward of each expiry."""
        while not self.over.wait(0.3):
            for name in self.processes.keys() & self.nodes.keys() if self.prices else []:
                observation = self.observation(self.prices | self.outliers.get(name, {}))
                self.nodes[name].request("/v1/test/observations", json.dumps(observation).encode())

    def observation(self, prices: dict[str, int]) -> dict[str, object]:
        smile = [f"{self.volatility():.4f}"] * 9
        return {
            "prices": [{"underlying": name, "price": str(price)} for name, price in prices.items()],
            "surfaces": [
                {"underlying": name, "expiry": expiry, "forward": str(price), "volatilities": smile}
                for name, price in prices.items()
                for expiry in self.expiries
                if expiry > self.market_time()
            ],
        }

    def move(self, **prices: int) -> None:
        """Changes prices and waits until they are in force."""
        self.prices |= prices

        def in_force() -> bool:
            oracle = json.dumps(self.nodes["node0"].get("/v1/oracle?consistency=local"))
            return all(re.search(rf'"{price}\.0+"', oracle) for price in prices.values())

        wait(f"the prices {prices}", in_force)

    def command(self, signer: str, *arguments: object, text: str = "", node: str = "node0") -> Any:
        """The receipt of a command that has to be accepted. It tries again while the prices are old."""
        signing = ["--key", self.keys[signer].path, "--socket", self.nodes[node].socket]

        def attempt() -> subprocess.CompletedProcess[str] | None:
            done = self.program.attempt(*arguments, *signing, "--json", text=text)
            return None if done.returncode and re.search("stalePrice|noMark", done.stdout) else done

        done = wait(f"fresh prices for {arguments} {text}", attempt, 120, 0.5)
        require(done.returncode == 0, f"{signer} was refused {arguments} {text}:\n{done.stdout}{done.stderr}")
        return json.loads(done.stdout)

    def ask(self, *arguments: object) -> Any:
        """The document of a command that needs no key."""
        return self.program.ask(*arguments, "--socket", self.nodes["node0"].socket)

    def has_record(self, table: int, key: bytes) -> bool:
        request = struct.pack("<IB", 1, table) + sized(key)
        status, body = self.nodes["node0"].request("/v1/records?consistency=local", request, "application/octet-stream")
        # Height, time, state root and a count come first.
        return status == 200 and body[52] == 1

    def save(self, name: str, document: object) -> Path:
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(json.dumps(document, indent=1, sort_keys=True) + "\n")
        return path

    def trust(self) -> list[str]:
        """The options of `novation verify` for this network."""
        return ["--chain", self.chain.hex(), "--group-key", self.nodes["node0"].status()["groupKey"]]

    def save_proofs(self, queries: dict[str, list[object]]) -> None:
        for name, query in queries.items():
            self.program.run("verify", self.save(f"proofs/{name}.json", self.ask(*query)), *self.trust())

    def act(self, signer: str, *actions: dict[str, object], node: str = "node0") -> Any:
        return self.command(signer, "submit", "-", text=json.dumps({"actions": actions}), node=node)

    def trade(self, buyer: str, seller: str, instrument: str, quantity: str, price: int) -> Any:
        self.act(seller, order("sell", instrument, quantity, price))
        return self.act(buyer, order("buy", instrument, quantity, price))

    def hurry(self) -> None:
        """Makes a block."""
        self.nodes["node0"].submit(self.keys["maker"].transfer(self.chain, self.keys["alice"]))

    def hurry_until(self, what: str, holds: Callable[[], object], pause: float = 0.05) -> None:
        def after_a_block() -> object:
            self.hurry()
            return holds()

        wait(what, after_a_block, 240, pause)

    def provoke(self, *kinds: tuple[int, ...]) -> None:
        self.hurry_until(f"messages of the kinds {kinds}", lambda: all(self.relays.samples[k] for k in kinds), 0.2)

    @contextlib.contextmanager
    def filtered(self, change: Filter) -> Iterator[None]:
        self.relays.filter = change
        yield
        self.relays.filter = None


def order(side: str, instrument: str, quantity: str, price: int | None, **more: object) -> dict[str, object]:
    priced = {} if price is None else {"price": str(price)}
    return {"type": "place", "side": side, "instrument": instrument, "quantity": quantity} | priced | more
