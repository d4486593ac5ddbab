"""Measures a large house of one executable once (docs/spec/development/benchmarks.md). Prints the figures as JSON,
with latencies in milliseconds. Progress goes to standard error, with the pid to profile in each phase."""

import argparse
import asyncio
import json
import resource
import sys
from pathlib import Path

import house_store
import price_age
import systems
import table
from chain_greeks import ChainGreeks
from continents import Continents
from distant_links import DistantLinks
from house_opening import Opening
from house_phases import Figures, HousePhases
from open_pages import OpenPages
from population import CLOCK_START, Population
from systems import BenchError, say

PHASES: tuple[str, ...] = ("steady", "report", "ranking", "fall", "restart", "expiry")
# Each of these needs a house to itself.
LONE_PHASES: tuple[str, ...] = ("outage", "continents", "greeks", "pages")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="house.sh", description=__doc__)
    parser.add_argument("executable", type=Path, help="release 0.3.0 or later")
    systems.add_accounts_option(parser)
    parser.add_argument(
        "--phases",
        default=",".join(phase for phase in PHASES if phase not in ("report", "ranking")),
        help=f"some of {','.join(PHASES)}, in this order (default: all but report and ranking); "
        "or outage, an expiry soon after a restart, with margin calls open; "
        "or continents, on four validators; or greeks, with subscribers to an option chain; "
        "or pages, with open account pages on an observer",
    )
    parser.add_argument("--protected", action="store_true", help="start the devnet with --protected")
    parser.add_argument("--scrape", action="store_true", help="read /metrics, and so Cover 2, while cancels are timed")
    parser.add_argument("--history", action="store_true", help="start the index of order history and P&L")
    systems.add_houses_option(parser)
    parser.add_argument(
        "--opened-by",
        type=Path,
        metavar="EXECUTABLE",
        help="upgrade the house of this earlier release to the newest protocol version, instead of opening one",
    )
    parser.add_argument("--dir", type=Path, default=Path("/var/tmp"), help="where the data goes (default: /var/tmp)")
    options = parser.parse_args()
    options.phases = options.phases.split(",")
    is_lone = len(options.phases) == 1 and options.phases[0] in LONE_PHASES
    if not is_lone and not set(options.phases) <= set(PHASES):
        parser.error(f"--phases takes some of {', '.join(PHASES)}, or one of {', '.join(LONE_PHASES)} alone")
    options.executable = options.executable.resolve()
    options.opened_by = options.opened_by and options.opened_by.resolve()
    options.dir = options.dir.resolve()
    return options


def shown(figures: Figures) -> Figures:
    say("    " + ", ".join(f"{name} {table.number(value)}" for name, value in figures.items()))
    for sentence in price_age.stale_phases(figures):
        say(f"    {sentence}")
    return figures


async def measure_copy(options: argparse.Namespace, record: house_store.Record) -> Figures:
    house = Population(options.executable, Path(record.directory), options.accounts, options.history)
    phases = HousePhases(house, options.scrape)
    figures = shown({"accounts": house.accounts, **record.figures})
    figures |= shown(await phases.start(record.stopped_at))
    async with house.priced():
        for name in (*PHASES, "outage"):
            if name in options.phases:
                figures |= shown(await getattr(phases, name)())
    return figures


def measure_stored(options: argparse.Namespace) -> Figures:
    with systems.house_directory(options.houses, options.dir) as directory:
        store = house_store.HouseStore(directory)
        opening = Opening(store, options.dir, options.accounts, options.protected, options.history)
        place = opening.provide(options.executable, options.opened_by)
        with house_store.copy_of(place, options.executable, options.dir) as record:
            return asyncio.run(measure_copy(options, record))


async def measure_continents(house: Population) -> Figures:
    links = DistantLinks(house.executable, house.directory)
    async with links.linked(), house.priced():
        say(f"    opening {house.accounts:,} accounts")
        await house.build()
        return {"accounts": house.accounts, **shown(await Continents(house, links).measure())}


async def measure_greeks(house: Population) -> Figures:
    chain = ChainGreeks(house)
    await chain.list_options()
    async with house.priced():
        return shown(await chain.measure())


async def measure_pages(house: Population) -> Figures:
    await ChainGreeks(house).list_options()
    async with house.priced():
        say(f"    opening {house.accounts:,} accounts")
        await house.build()
        return shown(await OpenPages(house).measure())


def measure(options: argparse.Namespace) -> Figures:
    if options.phases == ["continents"]:
        validators, phase = 4, measure_continents
    elif options.phases == ["greeks"]:
        validators, phase = 1, measure_greeks
    elif options.phases == ["pages"]:
        validators, phase = 1, measure_pages
    else:
        return measure_stored(options)
    words = [f"--validators={validators}", f"--clock-start={CLOCK_START}"]
    if options.phases == ["pages"]:
        words += ["--observers=1", "--trading"]
    if options.protected:
        words.append("--protected")
    with systems.devnet(options.executable, options.dir, *words) as directory:
        return asyncio.run(phase(Population(options.executable, directory, options.accounts, options.history)))


def main() -> None:
    options = parse_options()
    systems.exit_on_stop_signals()
    descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
    try:
        systems.require_disk(options.dir)
        print(json.dumps(measure(options)))
    except* (BenchError, OSError, EOFError) as errors:
        sys.exit(f"bench: {systems.first_cause(errors)}")


if __name__ == "__main__":
    main()
