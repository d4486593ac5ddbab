"""Times cancels beside sealed orders and with a distant or slow validator, in alternating rounds on networks that
start once. Prints the samples as JSON. Progress and the tables of docs/benchmarks.md go to standard error."""

import argparse
import asyncio
import contextlib
import json
import os
import subprocess
import sys
import time
from collections import defaultdict
from pathlib import Path
from typing import Any

import page
import systems
import table
from cancel_parts import PARTS, QUANTILES, SLOW, Part, Window, samples_of
from compare import ROOT, provide
from distant_links import DistantLinks, in_leader_order
from envelopes import Envelopes, await_sealing_key
from pacing import SAMPLES_MIN, percentiles
from page_tables import CANCEL_TABLES, TABLES
from population import CLOCK_START, Population
from results_file import describe_machine
from slow_leader import SlowLeader, leader_order, views_passed_over
from systems import BenchError, say
from timed_cancels import RATE, TimedCancels

HEURISTIC: str = "heuristic"
# A validator judges its peers after sixteen echoes, one a second.
WARM_UP_SECONDS: int = 20
WARM_UP_WINDOW_SECONDS: int = 2
# Between placing a window's orders and its first cancel.
SETTLE_SECONDS: float = 0.5


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="cancels.sh", description=__doc__)
    task = parser.add_mutually_exclusive_group(required=True)
    task.add_argument("executable", nargs="?", type=Path, help="the novation to measure")
    task.add_argument(
        "--write-page",
        nargs="+",
        type=Path,
        metavar="JSON",
        help="measure nothing, and write the tables that these results fill; a later file's parts replace the earlier",
    )
    parser.add_argument(
        "--baseline",
        metavar="PATH",
        help=f"an executable, or {HEURISTIC} for the same one with that tuning (default: the latest release)",
    )
    parser.add_argument("--only", default=",".join(PARTS), metavar="PARTS", help="some of %(default)s (default: all)")
    parser.add_argument("--rounds", type=int, default=5, metavar="N", help="of each part (default: 5)")
    parser.add_argument("--seconds", type=int, default=11, metavar="S", help="of a window, 1 to 60 (default: 11)")
    parser.add_argument("--rate", type=float, default=RATE, help=f"cancels a second, 1 to 300 (default: {RATE:g})")
    parser.add_argument("--dir", type=Path, default=Path("/var/tmp"), help="where the data goes (default: /var/tmp)")
    options = parser.parse_args()
    options.only = list(dict.fromkeys(options.only.split(",")))
    if not set(options.only) <= set(PARTS):
        parser.error(f"--only takes some of {', '.join(PARTS)}")
    if options.rounds < 1 or not 1 <= options.seconds <= 60 or not 1 <= options.rate <= 300:
        parser.error("--rounds must be at least 1, --seconds from 1 to 60, and --rate from 1 to 300")
    for given in (options.executable, None if options.baseline == HEURISTIC else options.baseline):
        if given and not (os.path.isfile(given) and os.access(given, os.X_OK)):
            parser.error(f"{given} is not an executable")
    return options


class Rounds:
    """The networks of a part run side by side, and only one of them has a load at any time."""

    def __init__(self, options: argparse.Namespace) -> None:
        self._options: argparse.Namespace = options
        # Each system's executable, and its options of `devnet up`.
        self._systems: dict[str, tuple[Path, list[str]]] = {"new": (options.executable.resolve(), [])}
        self.baseline: str | None = None
        self.samples: dict[table.Key, list[float]] = defaultdict(list)

    def find_baseline(self) -> None:
        given: str | None = self._options.baseline
        if given == HEURISTIC:
            self._systems["previous"] = self._systems["new"][0], ["--tuning=heuristic"]
            self.baseline = "the heuristic"
        else:
            executable = Path(given).resolve() if given else provide("deploy/dev/release.sh")
            self._systems["previous"] = executable, []
            self.baseline = systems.run([executable, "--version"], 30).strip()

    def measure(self, part: Part) -> None:
        with contextlib.ExitStack() as devnets:
            houses: dict[str, Population] = {}
            for system in part.systems:
                executable, words = self._systems[system]
                devnet = systems.devnet(executable, self._options.dir.resolve(), f"--clock-start={CLOCK_START}", *words)
                houses[system] = Population(executable, devnets.enter_context(devnet), 0, has_history=False)
            asyncio.run(self._time_changes(houses["new"]) if part is SLOW else self._time_windows(part, houses))

    async def _time_changes(self, house: Population) -> None:
        assert SLOW.delays
        links = DistantLinks(house.executable, house.directory, SLOW.delays)
        leader = SlowLeader(house, links)
        async with links.linked(), leader.loaded():
            say(f"  warming up for {WARM_UP_SECONDS} s")
            await asyncio.sleep(WARM_UP_SECONDS)
            for index in range(self._options.rounds):
                self._record(SLOW, index, "new", await leader.measure())

    async def _time_windows(self, part: Part, houses: dict[str, Population]) -> None:
        async with contextlib.AsyncExitStack() as proxies:
            for house in houses.values():
                # A restart would interrupt the generation of the keys.
                await await_sealing_key(house)
                if part.delays:
                    delays = in_leader_order(part.delays, await leader_order(house))
                    links = DistantLinks(house.executable, house.directory, delays)
                    links.delay()
                    await proxies.enter_async_context(links.linked())
            say(f"  warming up for {WARM_UP_SECONDS} s")
            warm_at = time.monotonic() + WARM_UP_SECONDS
            for window in part.windows:
                await self._time_window(houses[window.system], window, WARM_UP_WINDOW_SECONDS, seed=0)
            await asyncio.sleep(warm_at - time.monotonic())

            counted = 0.0
            for index in range(self._options.rounds):
                # Every other round is reversed, so that drift favours no window.
                for window in reversed(part.windows) if index % 2 else part.windows:
                    latencies = await self._time_window(houses[window.system], window, self._options.seconds, index + 1)
                    found = percentiles(window.name, latencies, samples_min=1)
                    names = (window.name + quantile for quantile in QUANTILES)
                    self._record(part, index, window.system, {name: found[name] for name in names})
                before, counted = counted, await views_passed_over(houses["new"])
                self._record(part, index, "new", {"passedOver": counted - before})

    async def _time_window(self, house: Population, window: Window, seconds: int, seed: int) -> list[float]:
        cancels = await TimedCancels.prepare(house, seconds, self._options.rate)
        envelopes = await Envelopes.prepare(house, seconds, seed) if window.has_envelopes else None
        await asyncio.sleep(SETTLE_SECONDS)
        async with asyncio.TaskGroup() as background:
            if envelopes:
                background.create_task(envelopes.send())
            return await cancels.send(*(house.nodes[node] for node in window.validators))

    def _record(self, part: Part, index: int, system: str, figures: dict[str, float]) -> None:
        for figure, value in figures.items():
            self.samples[part.key(figure, system)].append(value)
        shown = ", ".join(f"{figure} {value:,.1f}" for figure, value in figures.items())
        say(f"  round {index + 1} of {self._options.rounds}, {'new' if system == 'new' else self.baseline}: {shown}")


def measure(options: argparse.Namespace) -> None:
    """A part that fails costs no other part's samples."""
    systems.require_disk(options.dir)
    parts, rounds, began = [PARTS[name] for name in options.only], Rounds(options), time.monotonic()
    if any("previous" in part.systems for part in parts):
        rounds.find_baseline()
    failures: list[str] = []
    try:
        for part in parts:
            say(f"{part.name}, after {time.monotonic() - began:.0f} s")
            try:
                rounds.measure(part)
            except* (BenchError, OSError, EOFError) as errors:
                failures.append(f"{part.name}: {systems.first_cause(errors)}")
                say(f"  {failures[-1]}")
    finally:
        report = describe_machine() | {
            "baseline": rounds.baseline,
            "seconds": options.seconds,
            "rate": options.rate,
            "failures": failures,
            "samples": {f"{figure}/{system}": values for (figure, system), values in rounds.samples.items()},
        }
        print(json.dumps(report), flush=True)
    for name in CANCEL_TABLES:
        say(f"\n{page.aligned(TABLES[name], rounds.samples, rounds.baseline or 'the baseline')}")
    say(f"\nmeasured in {time.monotonic() - began:.0f} s")
    if failures:
        raise BenchError("; ".join(failures))


def write_page(files: list[Path]) -> None:
    reports: list[dict[str, Any]] = [json.loads(file.read_text()) for file in files]
    if any(report["seconds"] * report["rate"] < SAMPLES_MIN for report in reports):
        raise BenchError(f"the page needs windows of {SAMPLES_MIN:,} cancels")
    baselines = {report["baseline"] for report in reports} - {None}
    if len(baselines) > 1:
        raise BenchError(f"the results have different baselines: {', '.join(sorted(baselines))}")
    samples = {key: values for report in reports for key, values in samples_of(report).items()}
    names = [name for name in CANCEL_TABLES if name not in page.lacking(samples)]
    if not names:
        raise BenchError("the results fill no table")
    page.write_some(ROOT, {name: page.render(TABLES[name], samples, *baselines) for name in names})
    say(f"Wrote the tables {', '.join(names)}")


def main() -> None:
    options = parse_options()
    systems.exit_on_stop_signals()
    try:
        if options.write_page:
            write_page(options.write_page)
        else:
            measure(options)
    except (BenchError, OSError, ValueError, subprocess.CalledProcessError) as error:
        sys.exit(f"bench: {error}")


if __name__ == "__main__":
    main()
