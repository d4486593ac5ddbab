#!/usr/bin/env python3
"""Measures this checkout, the releases and etcd in turns, and holds the medians against the speed targets
(docs/spec/development/benchmarks.md). With --page it measures the figures of docs/benchmarks.md, and writes its tables.
Fails if a run fails or the checkout lets prices go stale, but not because a target is missed."""

import argparse
import os
import subprocess
import sys
import textwrap
import time
from pathlib import Path

import cancel_parts
import page
import page_tables
import results_file
import systems
import table
from measure import SCRUB_PAIRS, Session
from systems import BenchError, say

ROOT: Path = Path(__file__).resolve().parents[3]


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5, metavar="N", help="runs of each system (default: 5)")
    parser.add_argument("--seconds", type=float, default=3, metavar="S", help="measured length of a load (default: 3)")
    parser.add_argument(
        "--rows", help=f"some of {', '.join(table.ROWS)}, separated by commas (default: all but million)"
    )
    parser.add_argument(
        "--baselines",
        default=",".join(table.BASELINES),
        metavar="NAMES",
        help="what to compare with; limits are the targets that need no other system (default: %(default)s)",
    )
    systems.add_accounts_option(parser)
    systems.add_houses_option(parser)
    parser.add_argument(
        "--long-rounds",
        "--house-rounds",
        type=int,
        metavar="N",
        help="runs of each house and other long measurement (default: 1, or 3 with --page)",
    )
    parser.add_argument(
        "--page",
        nargs="?",
        const=",".join(page_tables.TABLES),
        metavar="TABLES",
        help="measure the benchmark page's figures, or only those of these tables, and no row unless --rows names it; "
        "the page is written once the results have all its figures",
    )
    parser.add_argument(
        "--write-lines",
        action="store_true",
        help="rewrite only those lines of the benchmark page and the README whose figures these rows measure",
    )
    parser.add_argument(
        "--resume", action="store_true", help="keep the samples in the --json file, and measure only what it lacks"
    )
    parser.add_argument(
        "--upgrade-houses",
        action="store_true",
        help="give the checkout the previous release's large houses, upgraded to its newest protocol version",
    )
    parser.add_argument(
        "--disk-seconds",
        type=int,
        metavar="S",
        help="length of the loads that fill a ledger, for a rough figure (default: 20 to 60)",
    )
    parser.add_argument(
        "--new",
        type=Path,
        metavar="PATH",
        help="use this executable, and the novation-lab beside it, instead of building the checkout",
    )
    for system, release in table.RELEASES.items():
        meaning = f"use this executable instead of building {release}"
        parser.add_argument(f"--{system}", type=Path, metavar="PATH", help=meaning)
    parser.add_argument("--dir", type=Path, default=Path("/var/tmp"), help="where the data goes (default: /var/tmp)")
    parser.add_argument(
        "--json",
        type=Path,
        default=ROOT / ".build/bench.json",
        metavar="PATH",
        help="where the table, its samples and all reports go (default: .build/bench.json)",
    )
    options = parser.parse_args()
    options.page = options.page.split(",") if options.page is not None else []
    for name in options.page:
        if name not in page_tables.TABLES:
            parser.error(f"unknown table {name!r}; the tables are {', '.join(page_tables.TABLES)}")
    if options.long_rounds is None:
        options.long_rounds = 3 if options.page else 1
    usual_rows = () if options.page else table.DEFAULT_ROWS
    options.rows = usual_rows if options.rows is None else options.rows.split(",")
    for row in options.rows:
        if row not in table.ROWS:
            parser.error(f"unknown row {row!r}; the rows are {', '.join(table.ROWS)}")
    options.baselines = options.baselines.split(",")
    for name in options.baselines:
        if name not in table.BASELINES:
            parser.error(f"unknown baseline {name!r}; the baselines are {', '.join(table.BASELINES)}")
    if options.rows and not table.select(options.rows, options.baselines):
        parser.error("none of these rows has one of these baselines")
    if options.rounds < 1 or options.long_rounds < 1:
        parser.error("--rounds and --long-rounds must be at least 1")
    if (options.page or options.write_lines) and options.accounts != systems.HOUSE_ACCOUNTS:
        parser.error(f"the page's large house has {systems.HOUSE_ACCOUNTS:,} accounts, so it takes no --accounts")
    if options.disk_seconds is not None and not 1 <= options.disk_seconds <= 120:
        parser.error("--disk-seconds must be from 1 to 120")
    if not 1 <= options.seconds <= 120:
        parser.error("--seconds must be from 1 to 120")
    for given in (getattr(options, system) for system in ("new", *table.RELEASES)):
        if given and not (given.is_file() and os.access(given, os.X_OK)):
            parser.error(f"{given} is not an executable")
    return options


def provide(script: str, *arguments: str) -> Path:
    """Runs a script that fetches or builds an executable and prints its path."""
    command = [str(ROOT / script), *arguments]
    return ROOT / subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def find_executables(options: argparse.Namespace, used: set[str]) -> dict[str, Path]:
    executables: dict[str, Path] = {}
    if "etcd" in used:
        executables["etcd"] = provide("deploy/dev/etcd.sh")
        executables["h2load"] = provide("deploy/dev/h2load.sh")
    for system, release in table.RELEASES.items():
        if system in used:
            given = getattr(options, system)
            executables[system] = given.resolve() if given else provide("deploy/dev/release.sh", release)
    if not options.new:
        subprocess.run([ROOT / "deploy/build.sh", "release", "--lab"], stdout=sys.stderr, check=True)
    executables["new"] = options.new.resolve() if options.new else ROOT / ".build/novation"
    return executables


def measure(options: argparse.Namespace, wanted: set[table.Key]) -> tuple[Session, results_file.ResultsFile]:
    used = {system for _, system in wanted} | ({"previous"} if options.upgrade_houses else set())
    # A part of cancels.sh runs all its windows, whichever of them are wanted.
    used |= {system for part in cancel_parts.PARTS.values() if wanted & set(part.keys) for system in part.systems}
    executables = find_executables(options, used)
    with systems.house_directory(options.houses, options.dir.resolve()) as houses:
        session = Session(
            executables,
            options.dir.resolve(),
            options.seconds,
            wanted,
            houses,
            accounts=options.accounts,
            upgrades_houses=options.upgrade_houses,
            disk_seconds=options.disk_seconds,
        )
        file = results_file.ResultsFile(options.json, session, options.rounds)
        if options.resume:
            file.load()
        began = time.monotonic()
        try:
            for index in range(options.rounds):
                say(f"round {index + 1} of {options.rounds}, after {time.monotonic() - began:.0f} s")
                session.measure_round(index)
            for index in range(options.long_rounds):
                say(f"long round {index + 1} of {options.long_rounds}, after {time.monotonic() - began:.0f} s")
                session.measure_long_round(index)
            session.measure_once(options.rounds)
        finally:
            # A late failure must not cost the samples of a long run.
            file.save([])
    say(f"measured in {time.monotonic() - began:.0f} s")
    return session, file


def show(options: argparse.Namespace, results: list[table.Result]) -> None:
    cores = len(os.sched_getaffinity(0))
    summary = (
        f"{sum(result.is_met for result in results)} of {len(results)} targets met. "
        f"Medians of {options.rounds} x {options.seconds:g} s on {cores} cores; memory, disk, batches of private books "
        f"and houses are from {options.long_rounds}, and the scrub from {SCRUB_PAIRS} pairs. "
        f"A large house has {options.accounts:,} accounts, and that of the row million "
        f"{min(10 * options.accounts, systems.HOUSE_ACCOUNTS_MAX):,}. "
        "The baseline is release 0.1.0 unless the row or column names another."
    )
    print(f"\n{table.render(results)}\n\n{textwrap.fill(summary, 80)}")


def compare(options: argparse.Namespace) -> None:
    systems.require_disk(options.dir)
    options.json.parent.mkdir(parents=True, exist_ok=True)
    if options.json.is_dir() or not os.access(options.json.parent, os.W_OK):
        raise BenchError(f"cannot write {options.json}; choose another file with --json")
    targets = table.select(options.rows, options.baselines)
    session, file = measure(options, table.needed(targets) | page.needed(options.page))

    if results := [table.judge(target, session.samples) for target in targets]:
        show(options, results)
        file.save(results)
    print(f"Samples and reports: {options.json}")
    if session.failures:
        raise BenchError("; ".join(session.failures))
    if options.write_lines:
        count = page.write_lines(ROOT, {key: session.samples[key] for key in table.needed(targets)})
        print(f"Wrote {count} lines of {' and '.join(page.FILES)}")
    if not options.page:
        return
    if lacking := page.lacking(session.samples):
        print(f"The page is not written yet. Continue with --resume --page {','.join(lacking)}")
    else:
        page.write(ROOT, session.samples, file.setting)
        print(f"Wrote the tables of {' and '.join(page.FILES)}")


def main() -> int:
    options = parse_options()
    systems.exit_on_stop_signals()
    try:
        compare(options)
    except (BenchError, OSError, ValueError, subprocess.CalledProcessError) as error:
        say(f"bench: {error}")
        return 1
    except KeyError as error:
        say(f"bench: a report lacks the figure {error}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
