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

NOVATION: str = os.environ.get("NOVATION_EXECUTABLE", str(Path(__file__).resolve().parents[2] / ".build/bin/novation"))
LAB: str = os.environ.get("NOVATION_LAB", str(Path(NOVATION).resolve().with_name("novation-lab")))
# Only ends a demonstration that hangs: ten times the longest usual wait.
HANG_SECONDS: int = 600


class DemoFailure(Exception):
    """A command failed, or the networks did something else than they should."""


def say(title: str) -> None:
    arrow: str = "\033[1m==>\033[0m" if sys.stdout.isatty() else "==>"
    print(f"\n{arrow} {title}", flush=True)


def check(holds: bool, claim: str) -> None:
    if not holds:
        raise DemoFailure(f"expected: {claim}")
    print(f"checked: {claim}", flush=True)


def execute(arguments: tuple[object, ...], progress: bool, program: str = NOVATION) -> str:
    """Runs a command and returns its output. With `progress`, its standard error goes to the screen.

    A stall of three seconds makes the network refuse whatever needs fresh prices, so such a command is repeated.
    """
    words = [str(argument) for argument in arguments]
    errors = None if progress else subprocess.PIPE
    deadline = time.monotonic() + HANG_SECONDS
    sys.stdout.flush()
    while True:
        done = subprocess.run([program, *words], stdout=subprocess.PIPE, stderr=errors, text=True, check=False)
        if done.returncode == 0:
            return done.stdout
        said = done.stdout + (done.stderr or "")
        if done.returncode != 1 or "stalePrice" not in said or time.monotonic() > deadline:
            raise DemoFailure(f"`{Path(program).name} {' '.join(words)}` failed\n{done.stderr or ''}")
        print("waiting for fresh prices", flush=True)
        time.sleep(2)


def show(*arguments: object, progress: bool = False) -> None:
    """Runs a command and prints its output."""
    print(execute(arguments, progress), end="", flush=True)


def ask(*arguments: object, progress: bool = False, program: str = NOVATION) -> Any:
    """Runs a command and returns its JSON document."""
    return json.loads(execute((*arguments, "--json"), progress, program))


def await_condition(what: str, holds: Callable[[], bool], seconds: int = HANG_SECONDS) -> None:
    deadline: float = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > deadline:
            raise DemoFailure(f"waited {seconds} s for {what}")
        time.sleep(0.5)


@dataclass(frozen=True)
class Network:
    directory: Path

    @property
    def socket(self) -> Path:
        return self.directory / "node0/novation.sock"

    def ask(self, *arguments: object) -> Any:
        return ask(*arguments, "--socket", self.socket)

    def show(self, *arguments: object, progress: bool = False) -> None:
        show(*arguments, "--socket", self.socket, progress=progress)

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
    """Calls `run` with one network for each name, in a temporary directory, and returns the exit code.

    `run` leaves the first network running.
    """
    if not os.access(NOVATION, os.X_OK):
        print(f"novation: no {NOVATION}: run make executable first", file=sys.stderr)
        return 1
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    directory: Path = Path(tempfile.mkdtemp(prefix="novation-demo."))
    networks: list[Network] = [Network(directory / name) for name in names]
    began: float = time.monotonic()
    try:
        run(*networks)
        say(f"all checks passed in {time.monotonic() - began:.0f} s")
        if networks[0].ask("status").get("build") == "quick":
            print("This was a quick build, which is several times slower than that of `make build`.")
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
