"""Makes a feature's call through each interface, for one account of one network. All use the node's socket."""

import contextlib
import http.client
import json
import os
import shutil
import socket
import subprocess
import time
from collections.abc import Callable
from datetime import datetime
from functools import partial
from pathlib import Path

from interface_features import Feature, Write, bid
from interface_networks import Network
from interface_timings import Call
from novation import Cancel, Client, Trader
from novation.ccxt import Novation
from population import CLOCK_START, SUBMIT, encode
from systems import BenchError

INTERFACES: tuple[str, ...] = ("command", "http", "swift", "python", "ccxt")
KEY_NAMES: dict[str, str] = {"idle": "bob", "active": "alice", "signer": "maker2"}


def milliseconds_of(work: Callable[[], object]) -> float:
    began = time.perf_counter()
    work()
    return 1000 * (time.perf_counter() - began)


class SocketConnection(http.client.HTTPConnection):
    def __init__(self, path: Path) -> None:
        super().__init__("node")
        self._path: Path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.connect(str(self._path))

    def exchange(self, path: str, body: bytes | None, kind: str) -> None:
        """Reads the whole reply, but of a stream only the head."""
        try:
            self.request("POST" if body else "GET", path, body, {"Content-Type": f"application/{kind}"} if body else {})
            reply = self.getresponse()
            if reply.status != 200:
                raise BenchError(f"status {reply.status}: {reply.read(400).decode()}")
            if reply.headers.get_content_type() == "text/event-stream":
                reply.close()
                self.close()
            else:
                reply.read()
        except BaseException:
            self.close()
            raise


class Caller:
    """Its connections stay open, as those of a program do. Each command is a new process."""

    def __init__(self, network: Network, who: str, lab: Path) -> None:
        house, node = network.house, network.house.nodes[0]
        key_file = house.directory / f"keys/{KEY_NAMES[who]}.key"
        self._key = house.keys[KEY_NAMES[who]]
        self._lab: Path = lab
        self._socket: Path = node.socket
        self._connection: SocketConnection = SocketConnection(node.socket)
        self.network: Network = network
        self.account: str = self._key.public
        self.client: Client = Client(node.socket)
        self.trader: Trader = Trader(self.client, self._key)
        keys, proof = self.client.group_keys(), house.directory / f"{who}-proof.json"
        proof.write_text(json.dumps(self.client.get(f"/v1/accounts/{self.account}", proof="true")))
        self.pinned_trader: Trader = Trader(Client(node.socket, group_key=keys.group_key), self._key)
        self.exchange: Novation = Novation({"urls": {"api": str(node.socket)}, "options": {"keyFile": str(key_file)}})
        self.exchange.load_markets()
        # Prices at which nothing trades, and which no guard takes for a typing error.
        self.lower: int = network.mark * 96 // 100
        self.low: int = network.mark * 97 // 100
        self.high: int = network.mark * 103 // 100
        self.higher: int = network.mark * 106 // 100
        self.names: dict[str, str] = {
            "account": self.account,
            "key": str(key_file),
            "payee": house.keys["backstop"].public,
            "transaction": network.transaction,
            "order": str(network.order),
            "proof": str(proof),
            "chain": keys.chain_id,
            "groupKey": keys.group_key or "",
            "config": str(node.home / "novation.toml"),
            "output": str(house.directory / "output"),
            "actions": str(house.directory / "actions.json"),
            **{name: str(getattr(self, name)) for name in ("lower", "low", "high", "higher")},
        }

    def call(self, feature: Feature, interface: str) -> Call | None:
        """None if the interface lacks the feature."""
        is_submitted = feature.writes is not None and interface in ("http", "swift", "python")
        if getattr(feature, interface) is None and not is_submitted:
            return None
        return partial(self._time, feature, interface)

    def _time(self, feature: Feature, interface: str, is_first: bool) -> float:
        writes: list[Write] = []
        if feature.writes:
            self.names["resting"] = str(self.trader.submit(Cancel(all=True), bid(self.low)[0]).orders[-1].id)
            writes = feature.writes(self)
        if interface == "swift":
            return self._time_swift(feature.swift or "submit", writes, is_first)
        if interface == "command":
            return self._time_command(feature.command or "", writes)
        if interface == "http":
            return self._time_request(feature.http or "", writes)
        function = feature.ccxt if interface == "ccxt" else feature.python
        actions = [action for action, _ in writes]
        return milliseconds_of(partial(function, self) if function else partial(self.trader.submit, *actions))

    def _words(self, text: str) -> list[str]:
        return [word.format_map(self.names) for word in text.split()]

    def _time_command(self, text: str, writes: list[Write]) -> float:
        Path(self.names["actions"]).write_text(json.dumps({"actions": [members for _, members in writes]}))
        # A backup that timed out has left its partial copy.
        for output in (self.names["output"], self.names["output"] + ".partial"):
            with contextlib.suppress(FileNotFoundError):
                shutil.rmtree(output)
        return milliseconds_of(
            partial(self._run, [self.network.house.executable, *self._words(text)], subprocess.DEVNULL)
        )

    def _time_request(self, text: str, writes: list[Write]) -> float:
        """A transaction is signed before the clock starts."""
        if writes:
            signed = self.network.house.header(self._key).sign(encode(*(action for action, _ in writes)))
            return milliseconds_of(partial(self._connection.exchange, SUBMIT, signed.data, "octet-stream"))
        path, *body = self._words(text)
        return milliseconds_of(
            partial(self._connection.exchange, f"/v1/{path}", "".join(body).encode() or None, "json")
        )

    def _time_swift(self, text: str, writes: list[Write], is_first: bool) -> float:
        """Each sample is from a new process. Unless it is to be cold, the same read or a further bid comes first."""
        words = [*self._words(text), f"--socket={self._socket}", f"--key={self.names['key']}", "--json"]
        words += [f"--since={datetime.fromisoformat(CLOCK_START).timestamp()}"]
        words += [f"--action={json.dumps(members)}" for _, members in writes]
        words.append("--calls=1" if is_first or writes else "--calls=2")
        if writes and not is_first:
            words.append(f"--prepare={json.dumps(bid(self.low)[1])}")
        output = self._run([self._lab, "bench", "library", *words], subprocess.PIPE)
        return float(json.loads(output)["milliseconds"][-1])

    def _run(self, command: list[str | Path], output: int) -> str:
        environment = os.environ | {"NOVATION_SOCKET": str(self._socket)}
        environment.pop("NOVATION_NODE", None)
        result = subprocess.run(command, stdout=output, stderr=subprocess.PIPE, text=True, env=environment)
        if result.returncode != 0:
            raise BenchError(f"exit code {result.returncode}: {' '.join(result.stderr.split())[:300]}")
        return result.stdout
