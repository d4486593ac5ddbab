"""Devnets for the tests, and waiting that tolerates a busy machine."""

import atexit
import functools
import json
import os
import shutil
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

from novation import Action, Client, Key, NotSent, OpenSubAccount, Receipt, Rejected, Trader, Transfer

T = TypeVar("T")

# Tests/Compatibility/Manual names a mirror of the checkout, which has the previous release's manual.
ROOT = Path(os.environ.get("NOVATION_MANUAL", Path(__file__).resolve().parents[3]))
PATIENCE = 180
# What an order meets when the nodes get no processor time for a few seconds.
DELAYS = ("stalePrice", "noMark", "expired")
# For the nodes' environment, so that one host can test either layout of their threads.
LAYOUT = {name: value for name, value in os.environ.items() if name == "NOVATION_PROCESSORS"}
# What the clients remember of remote nodes stays out of the real home.
DATA_HOME = Path(tempfile.mkdtemp(prefix="novation-data-"))
os.environ["XDG_DATA_HOME"] = str(DATA_HOME)
atexit.register(shutil.rmtree, DATA_HOME, ignore_errors=True)


def forget_node(url: str) -> None:
    """For a new server, since another network may have had its port."""
    (DATA_HOME / "novation/known/nodes" / url.partition("//")[2]).unlink(missing_ok=True)


def until(find: Callable[[], T | None], what: str) -> T:
    deadline = time.monotonic() + PATIENCE
    while not (found := find()):
        if time.monotonic() > deadline:
            raise AssertionError(f"gave up waiting for {what}")
        time.sleep(0.05)
    return found


def execute(trader: Trader, *actions: Action, **options: Any) -> Receipt:
    """Submits again after a rejection that is only due to a delay."""

    def attempt() -> Receipt | None:
        try:
            receipt = trader.submit(*actions, **{"lifetime": 120, **options})
        except (Rejected, NotSent) as error:
            if error.code in DELAYS:
                return None
            raise
        return None if any(order.error in DELAYS for order in receipt.orders) else receipt

    return until(attempt, "fresh prices")


def run(*command: str | Path, **options: Any) -> str:
    result = subprocess.run(command, capture_output=True, text=True, timeout=2 * PATIENCE, **options)
    if result.returncode != 0:
        raise AssertionError(f"{command} ended with {result.returncode}:\n{result.stdout}\n{result.stderr}")
    return str(result.stdout)


class Devnet:
    def __init__(self, *options: str) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="novation-python-"))
        atexit.register(self.stop)
        where = ("--dir", self.folder / "d", "--detach", "--json", "--trading")
        clock = () if "--clock-start" in options else ("--clock-start", "2026-03-25T09:00:00Z")
        document = json.loads(self.command("devnet", "up", *where, *clock, *options))
        self.chain: str = document["chainId"]
        self.nodes: list[dict[str, Any]] = document["nodes"]
        self.urls: list[str] = [node["url"] for node in self.nodes]
        for url in self.urls:
            forget_node(url)
        self.socket: str = self.nodes[0]["socket"]
        self._clients: list[Client] = []
        with Client(self.socket, timeout=PATIENCE) as client:
            self.group_key: str = until(lambda: client.get("/v1/status")["groupKey"], "the group key")
            if "--no-instruments" not in options:
                until(lambda: any(row.mark_price for row in client.instruments(expiry="22APR26", kind="call")), "marks")

    def stop(self) -> None:
        if self.folder.exists():
            for client in getattr(self, "_clients", []):
                client.close()
            self.command("devnet", "down", "--dir", self.folder / "d")
            shutil.rmtree(self.folder)

    def command(self, *arguments: str | Path) -> str:
        environment = {"HOME": str(self.folder), "NOVATION_ASSERTIONS": "1", **LAYOUT}
        return run(os.environ["NOVATION_EXECUTABLE"], *arguments, env=environment)

    def key_file(self, name: str) -> Path:
        return self.folder / f"d/keys/{name}.key"

    def client(self, *nodes: str) -> Client:
        client = Client(*nodes or self.urls, chain_id=self.chain, group_key=self.group_key, timeout=PATIENCE)
        self._clients.append(client)
        return client

    def trader(self, name: str, client: Client) -> Trader:
        return Trader(client, Key.load(self.key_file(name)))

    def new_account(self, owner: str, client: Client, cash: int) -> Trader:
        """A funded sub-account that nothing else uses."""
        key = Key.load(self.key_file(owner))
        number = len(client.account(key.public).details.sub_accounts) + 1
        execute(Trader(client, key), OpenSubAccount(number), Transfer(key.sub_account(number), cash))
        return Trader(client, key, key.sub_account(number))


def is_optimised() -> bool:
    return Path(os.environ["NOVATION_EXECUTABLE"]).resolve().parent.name != "quick"


def has_optimised_cores() -> bool:
    """True for a release, and for the executable of the checked build."""
    return is_optimised() or Path(os.environ["NOVATION_EXECUTABLE"]).resolve().parents[1].name == "checked"


def require_optimised() -> None:
    if not is_optimised():
        raise unittest.SkipTest("it belongs to make test-release")


@functools.cache
def shared() -> Devnet:
    """One validator, for the tests that stop no node. Each of them trades instruments of its own."""
    return Devnet("--validators", "1")
