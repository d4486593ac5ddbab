"""What the demonstrations share: running commands, checking their results, and stopping what they started."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path
from typing import Any

NOVATION: str = os.environ.get("NOVATION_EXECUTABLE", str(Path(__file__).resolve().parents[2] / ".build/novation"))


class DemoFailure(Exception):
    """A command failed, or the networks did something else than they should."""


def say(title: str) -> None:
    arrow: str = "\033[1m==>\033[0m" if sys.stdout.isatty() else "==>"
    print(f"\n{arrow} {title}", flush=True)


def check(holds: bool, claim: str) -> None:
    if not holds:
        raise DemoFailure(f"expected: {claim}")
    print(f"checked: {claim}", flush=True)


def show(*arguments: object) -> None:
    """Runs a command with its output and progress on the screen."""
    words: list[str] = [str(argument) for argument in arguments]
    sys.stdout.flush()
    if subprocess.run([NOVATION, *words], check=False).returncode != 0:
        raise DemoFailure(f"`novation {' '.join(words)}` failed")


def ask(*arguments: object, progress: bool = False) -> Any:
    """Runs a command and returns its JSON document."""
    words: list[str] = [str(argument) for argument in arguments]
    sys.stdout.flush()
    errors: int | None = None if progress else subprocess.PIPE
    done = subprocess.run([NOVATION, *words, "--json"], stdout=subprocess.PIPE, stderr=errors, text=True, check=False)
    if done.returncode != 0:
        raise DemoFailure(f"`novation {' '.join(words)}` failed\n{done.stderr or ''}")
    return json.loads(done.stdout)


def await_condition(what: str, holds: Callable[[], bool], seconds: int = 60) -> None:
    deadline: float = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > deadline:
            raise DemoFailure(f"waited {seconds} s for {what}")
        time.sleep(0.2)


@dataclass(frozen=True)
class Network:
    directory: Path

    @property
    def socket(self) -> Path:
        return self.directory / "node0/novation.sock"

    def ask(self, *arguments: object) -> Any:
        return ask(*arguments, "--socket", self.socket)

    def show(self, *arguments: object) -> None:
        show(*arguments, "--socket", self.socket)

    def account(self, name: str) -> Any:
        return self.ask("query", "account", name)

    def cash(self, name: str) -> Decimal:
        return Decimal(self.account(name)["balances"]["USD"])

    def positions(self, name: str) -> dict[str, Decimal]:
        return {held["instrument"]: Decimal(held["quantity"]) for held in self.account(name)["positions"]}

    def trade(self, buyer: str, seller: str, quantity: str, instrument: str, price: str) -> None:
        order: tuple[str, ...] = ("--instrument", instrument, "--quantity", quantity, "--price", price)
        self.ask("order", "place", "--side", "sell", *order, "--key", seller)
        if not self.ask("order", "place", "--side", "buy", *order, "--key", buyer)["fills"]:
            raise DemoFailure(f"{buyer}'s order for {instrument} did not trade")
        print(f"{buyer} buys {quantity} {instrument} from {seller} at {price}")


def stop(network: Network) -> None:
    if (network.directory / "devnet.json").exists():
        command: list[str] = [NOVATION, "devnet", "down", "--dir", str(network.directory)]
        subprocess.run(command, stderr=subprocess.DEVNULL, start_new_session=True, check=False)


def demonstrate(run: Callable[..., None], *names: str) -> int:
    """Calls `run` with one network for each name, in a temporary directory, and returns the exit code."""
    if not os.access(NOVATION, os.X_OK):
        print(f"novation: no {NOVATION}: run make build first", file=sys.stderr)
        return 1
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    directory: Path = Path(tempfile.mkdtemp(prefix="novation-demo."))
    networks: list[Network] = [Network(directory / name) for name in names]
    began: float = time.monotonic()
    try:
        run(*networks)
        say(f"all checks passed in {time.monotonic() - began:.0f} s")
        return 0
    except DemoFailure as failure:
        print(f"novation: {failure}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    finally:
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_IGN)
        for network in networks:
            stop(network)
        if os.environ.get("KEEP"):
            print(f"kept: {directory}")
        else:
            shutil.rmtree(directory)
