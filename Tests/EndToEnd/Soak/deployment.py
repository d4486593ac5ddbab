"""An anchor with feeders and a private book, its shard, and a linked network, all as children of this process."""

import json
import subprocess
import sys
import urllib.request
from collections.abc import Sequence
from decimal import Decimal
from pathlib import Path
from typing import Any

from child import Child
from cluster import Validator
from network import Program, require, say, wait

PERIODS = ("--segment-period", "10s", "--tick-period", "10s", "--challenge-period", "1m", "--halt-period", "3m")
SHARD = ("--shard", "shard0")
MEMBER, CLIENT, SPONSOR = "maker1", "alice", "maker2"


class Service(Child):
    """`nodes` are those that it is configured with."""

    def __init__(self, home: Path, program: Program, arguments: Sequence[object], nodes: list[Validator]) -> None:
        home.mkdir(exist_ok=True)
        super().__init__(home.name, program, arguments, home / "log")
        self.nodes = nodes
        self.archive = home / "archive"


class Network:
    """Commands go to the first validator, which is never restarted."""

    def __init__(self, name: str, folder: Path, program: Program, *options: object) -> None:
        self.folder, self.program = folder, program
        self.validators = [Validator(home, program, *options) for home in sorted(folder.glob("node?"))]
        for validator in self.validators:
            validator.name = f"{name}/{validator.name}"
        self.first = self.validators[0]

    def ask(self, *arguments: object) -> Any:
        return self.program.ask(*arguments, "--socket", self.first.socket)

    def cash(self, name: str) -> Decimal:
        return Decimal(self.ask("query", "account", name)["balances"]["USD"])

    def identity(self) -> str:
        status = self.first.status()
        return f"{status['chainId']}:{status['groupKey']}"


class Venues:
    """Local servers in place of the exchanges."""

    def __init__(self, folder: Path) -> None:
        script = Path(__file__).parent.parent / "Venues/venues.py"
        self.process = subprocess.Popen([sys.executable, "-B", script, "--dir", folder, "--certificate", "none"])
        wait("the venues", (folder / "venues.json").exists)
        self._places = json.loads((folder / "venues.json").read_text())

    def set_price(self, price: int) -> None:
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        direct.open(self._places["control"], json.dumps({"prices": {"BTC": price}}).encode(), 10).close()

    def configuration(self, socket: Path) -> str:
        urls = "".join(f'{name} = "{url}"\n' for name, url in self._places.items() if name not in ("control", "ca"))
        return f'[node]\nsocket = "{socket}"\n[venues]\n{urls}[metrics]\nlisten = ""\n'


class Deployment:
    """Creating one makes the networks, and leaves them stopped."""

    def __init__(self, program: Program, scratch: Path, venues: Venues) -> None:
        self.program, self.wallets = program, scratch / "wallets"
        anchor, peer = scratch / "anchor", scratch / "peer"
        try:
            say("creating the networks")
            up = ("devnet", "up", "--detach", "--dir")
            self.archive = program.ask(*up, anchor, "--shards", 1, *PERIODS)["shards"][0]["archive"]
            program.ask(*up, peer, "--like", anchor, "--validators", 1)
            # The shard's services keep the arguments that the devnet gave them.
            commands = {file.parent: arguments_of(file) for file in sorted(anchor.glob("shard0/[!n]*/pid"))}
        finally:
            for folder in (anchor, peer):
                program.attempt("devnet", "down", "--dir", folder)
        self.anchor = Network("anchor", anchor, program)
        self.shard = Network("shard", anchor / "shard0", program)
        self.peer = Network("peer", peer, program, "--synthetic-seed", 1)
        self.validators = self.anchor.validators + self.shard.validators + self.peer.validators
        self.services = [self._service(home, self._rewired(home.name, words)) for home, words in commands.items()]
        for number, validator in enumerate(self.anchor.validators):
            path = scratch / f"feeder{number}.toml"
            path.write_text(venues.configuration(validator.socket))
            self.services.append(
                Service(path.with_suffix(""), program, ["oracle", "feed", "--config", path], [validator])
            )
        self.instruments: dict[str, str] = {}
        self.link = ""

    @property
    def children(self) -> list[Child]:
        return [*self.validators, *self.services]

    def _service(self, home: Path, arguments: Sequence[object]) -> Service:
        nodes = [node for node in self.validators if str(node.socket) in map(str, arguments)]
        return Service(home, self.program, arguments, nodes)

    def _rewired(self, name: str, arguments: list[str]) -> list[str]:
        """Moves the watcher and the relayer to nodes that get every kind of fault."""
        if name not in ("watcher", "relayer"):
            return arguments
        moved = [word.replace("/node0/", "/node1/") for word in arguments]
        return moved + (["--fallback", str(self.anchor.validators[2].socket)] if name == "watcher" else [])

    def start(self, keep_seconds: int) -> None:
        for validator in self.validators:
            text = validator.config.read_text()
            validator.config.write_text(text.replace("\n[api]\n", '\n[api]\naccount_history = "always"\n'))
            validator.set_ledger_options({"history": "pruned", "keep_age": f"{keep_seconds}s"})
        # The services come first, and must wait for their nodes.
        for child in reversed(self.children):
            child.start()
        wait("the validators to be ready", lambda: all(node.is_ready() for node in self.validators), 120, 0.5)
        listed = [
            entry for entry in self.anchor.first.get("/v1/instruments")["instruments"] if entry["underlying"] == "BTC"
        ]
        last = max(entry["expiry"] for entry in listed if entry["kind"] == "call")
        self.instruments = {entry["kind"]: entry["name"] for entry in listed if entry["expiry"] == last}
        self._open_link()
        self._open_book()

    def _add(self, name: str, key: str, *arguments: object) -> None:
        folder = self.anchor.folder
        self.services.append(self._service(folder / name, [*arguments, "--key", folder / f"keys/{key}.key"]))
        self.services[-1].start()

    def _open_link(self) -> None:
        self.link = open_link(self.anchor, self.peer)
        ends = ("--from", self.anchor.validators[3].socket, "--to", self.peer.first.socket)
        self.program.run("link", "relay", *ends, "--once", "--key", self.anchor.folder / f"keys/{SPONSOR}.key")
        self._add("link-relayer", SPONSOR, "link", "relay", *ends)

    def _open_book(self) -> None:
        ask = self.anchor.ask
        series = ("--series", self.instruments["future"], "--series", self.instruments["call"])
        wait("prices", lambda: ask("query", "instrument", series[3])["instrument"]["markPrice"], pause=1)
        ask(
            "private",
            "create",
            0,
            "--member",
            MEMBER,
            *series,
            "--spacing",
            "1s",
            "--silence",
            "3m",
            "--key",
            "authority",
        )
        ask("private", "fund", 0, "--amount", 2_000_000, "--key", MEMBER)
        ask("private", "admit", 0, "--client", CLIENT, "--key", MEMBER)
        ask("private", "deposit", 0, "--amount", 500_000, "--key", CLIENT)
        node = ("--socket", self.anchor.validators[2].socket)
        self._add("prover", MEMBER, "private", "prove", 0, "--every", "30s", "--wallet", self.wallets / MEMBER, *node)

    def shard_status(self) -> Any:
        return self.anchor.ask("shard", "status", *SHARD)

    def check_running(self) -> None:
        for child in self.children:
            child.check_running()

    def kill(self) -> None:
        for child in self.children:
            child.kill()


def open_link(first: Network, second: Network) -> str:
    for here, there in ((first, second), (second, first)):
        here.ask("account", "sub", "open", 1, "--key", SPONSOR)
        here.ask("transfer", "--to", f"{SPONSOR}/1", "--amount", 1_000_000, "--key", SPONSOR)
        terms = ("--peer", there.identity(), "--allowance", 1_000_000, "--subaccount", 1)
        link = here.ask("link", "open", *terms, "--key", SPONSOR)["link"]
    return str(link)


def arguments_of(pid_file: Path) -> list[str]:
    words = Path(f"/proc/{int(pid_file.read_text())}/cmdline").read_text().split("\0")[1:-1]
    require(words, f"{pid_file.parent.name} has ended")
    return words
