"""Opens a large house on a new devnet of one executable, and measures it once (docs/benchmarks.md). Prints the figures
as JSON, with latencies in milliseconds. Progress goes to standard error, with the pid to profile in each phase."""

import argparse
import asyncio
import contextlib
import json
import resource
import signal
import sys
import time
from pathlib import Path

import systems
import table
from chain_greeks import ChainGreeks
from continents import Continents
from house_phases import Figures, HousePhases
from population import CLOCK_START, Population
from systems import BenchError, say

PHASES: tuple[str, ...] = ("steady", "report", "ranking", "fall", "restart", "expiry")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="house.sh", description=__doc__)
    parser.add_argument("executable", type=Path, help="release 0.3.0 or later")
    systems.add_accounts_option(parser)
    parser.add_argument(
        "--phases",
        default=",".join(phase for phase in PHASES if phase not in ("report", "ranking")),
        help=f"some of {','.join(PHASES)}, in this order (default: all but report and ranking); "
        "or continents, on four validators; or greeks, with subscribers to an option chain",
    )
    parser.add_argument("--protected", action="store_true", help="start the devnet with --protected")
    parser.add_argument("--scrape", action="store_true", help="read /metrics, and so Cover 2, while cancels are timed")
    parser.add_argument("--history", action="store_true", help="start the index of order history and P&L")
    parser.add_argument("--dir", type=Path, default=Path("/var/tmp"), help="where the data goes (default: /var/tmp)")
    options = parser.parse_args()
    options.is_distant = options.phases == "continents"
    options.phases = options.phases.split(",")
    if options.phases not in (["continents"], ["greeks"]) and not set(options.phases) <= set(PHASES):
        parser.error(f"--phases takes some of {', '.join(PHASES)}, or continents or greeks alone")
    options.executable = options.executable.resolve()
    return options


async def build(house: Population) -> Figures:
    node, began = house.nodes[0], time.monotonic()
    say(f"    opening {house.accounts:,} accounts: pid {node.pid}")
    await house.build()
    return {"buildSeconds": time.monotonic() - began, "diskMegabytes": node.disk_megabytes()}


def shown(figures: Figures) -> Figures:
    say("    " + ", ".join(f"{name} {table.number(value)}" for name, value in figures.items()))
    return figures


async def measure(options: argparse.Namespace, directory: Path) -> Figures:
    house = Population(options.executable, directory, options.accounts, options.history)
    continents, phases = Continents(house), HousePhases(house, options.scrape)
    steps = [getattr(phases, name) for name in PHASES if name in options.phases] or [continents.measure]
    if options.phases == ["greeks"]:
        chain = ChainGreeks(house)
        await chain.list_options()
        steps = [chain.measure]
    async with continents.linked() if options.is_distant else contextlib.nullcontext(), asyncio.TaskGroup() as tasks:
        prices = tasks.create_task(house.move_prices())
        figures = {} if options.phases == ["greeks"] else {"accounts": house.accounts, **shown(await build(house))}
        for step in steps:
            figures |= shown(await step())
        prices.cancel()
    return figures


def main() -> None:
    options = parse_options()
    for number in systems.STOP_SIGNALS:
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
    words = [f"--validators={4 if options.is_distant else 1}", f"--clock-start={CLOCK_START}"]
    if options.protected:
        words.append("--protected")
    try:
        systems.require_disk(options.dir)
        with systems.devnet(options.executable, options.dir.resolve(), *words) as directory:
            print(json.dumps(asyncio.run(measure(options, directory))))
    except* (BenchError, OSError, EOFError) as errors:
        sys.exit(f"bench: {systems.first_cause(errors)}")


if __name__ == "__main__":
    main()
