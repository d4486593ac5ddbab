"""Measures how much longer an order takes through a URL when its receipt is verified.

One trader sends one order at a time to a devnet's trading listener, with the command and with the Python package.
Verified and unverified orders alternate. The medians are printed as JSON, in milliseconds.
"""

import argparse
import json
import os
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import systems
from novation import Client, Key, NovationError, Place, Trader
from population import CLOCK_START
from systems import BenchError, say

# It never trades, since nobody else has an order.
INSTRUMENT, QUANTITY, PRICE = "BTC-22APR26", "0.01", "95000"
# Longer than validators go on signing after a request (TSS-13), so that no order profits from the one before.
PAUSE_SECONDS: float = 0.08
WARM_UP_PAIRS: int = 3


def compare(send: Callable[[bool], object], pairs: int) -> dict[str, float]:
    """`send` takes whether to verify."""
    times: dict[bool, list[float]] = {True: [], False: []}
    for pair in range(-WARM_UP_PAIRS, pairs):
        for is_verified in (True, False) if pair % 2 else (False, True):
            time.sleep(PAUSE_SECONDS)
            began = time.perf_counter()
            send(is_verified)
            if pair >= 0:
                times[is_verified].append((time.perf_counter() - began) * 1000)
    verified, unverified = statistics.median(times[True]), statistics.median(times[False])
    return {"verified": round(verified, 2), "unverified": round(unverified, 2), "more": round(verified - unverified, 2)}


def measure(executable: Path, directory: Path, pairs: int) -> dict[str, dict[str, float]]:
    url, key = json.loads((directory / "devnet.json").read_text())["nodes"][0]["url"], directory / "keys/alice.key"
    # What the clients remember goes away with the devnet.
    os.environ["XDG_DATA_HOME"] = str(directory)
    with Client(url) as client:
        trader = Trader(client, Key.load(key))
        order = Place(INSTRUMENT, "buy", QUANTITY, PRICE, time_in_force="ioc")
        say("    Python")
        python = compare(lambda is_verified: trader.submit(order, proof=is_verified), pairs)
    words = f"order place --side buy --instrument {INSTRUMENT} --quantity {QUANTITY} --price {PRICE}".split()
    line: list[str | Path] = [executable, *words, "--time-in-force=ioc", "--key", key, "--node", url]
    say("    the command")
    command = compare(lambda is_verified: systems.run(line if is_verified else [*line, "--no-proven"], 60), pairs)
    return {"command": command, "python": python}


def main() -> None:
    parser = argparse.ArgumentParser(prog="remote-orders.sh", description=__doc__)
    parser.add_argument("executable", type=Path, help="an optimised novation")
    parser.add_argument("--pairs", type=int, default=100, help="orders of each kind (default: %(default)s)")
    parser.add_argument("--validators", type=int, default=4, help="of the devnet (default: %(default)s)")
    parser.add_argument("--dir", type=Path, default=Path(tempfile.gettempdir()), help="where to put the devnet")
    options = parser.parse_args()
    if options.pairs < 1:
        parser.error("--pairs must be at least 1")
    systems.exit_on_stop_signals()
    executable = options.executable.resolve()
    words = (f"--validators={options.validators}", "--trading", f"--clock-start={CLOCK_START}")
    try:
        with systems.devnet(executable, options.dir.resolve(), *words) as directory:
            print(json.dumps(measure(executable, directory, options.pairs)))
    except (BenchError, NovationError, OSError) as error:
        sys.exit(f"bench: {error}")


if __name__ == "__main__":
    main()
