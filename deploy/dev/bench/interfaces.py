"""Times each feature through each interface that has it, on a new network and on a large one, which run side by side.
Prints the timings as JSON. Progress and the table, slowest first, go to standard error."""

import argparse
import json
import os
import re
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import interface_networks
import novation
import systems
from house_opening import Opening
from house_store import HouseStore
from interface_callers import INTERFACES, KEY_NAMES, Caller
from interface_features import CASES
from interface_networks import Network
from interface_timings import Pair, render, slowest_first
from systems import BenchError, say


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="interfaces.sh", description=__doc__)
    parser.add_argument("executable", type=Path, help="an optimised novation")
    parser.add_argument("--lab", type=Path, help="the novation-lab that calls the Swift library (default: beside it)")
    systems.add_accounts_option(parser)
    systems.add_houses_option(parser)
    parser.add_argument("--opened-by", type=Path, metavar="EXECUTABLE", help="use a copy of this one's large house")
    parser.add_argument("--only", default="", metavar="PATTERN", help="the features whose titles match (default: all)")
    parser.add_argument("--through", default=",".join(INTERFACES), metavar="NAMES", help="some of %(default)s")
    parser.add_argument("--rounds", type=int, default=5, metavar="N", help="calls after the first (default: 5)")
    parser.add_argument("--timeout", type=float, default=60, metavar="S", help="for one call (default: 60)")
    parser.add_argument("--dir", type=Path, default=Path("/var/tmp"), help="where the data goes (default: /var/tmp)")
    options = parser.parse_args()
    options.through = options.through.split(",")
    if not set(options.through) <= set(INTERFACES):
        parser.error(f"--through takes some of {', '.join(INTERFACES)}")
    if options.rounds < 1 or not 1 <= options.timeout <= 3600:
        parser.error("--rounds must be at least 1, and --timeout from 1 to 3600")
    try:
        options.cases = [case for case in CASES if re.search(options.only, case[0])]
    except re.error as error:
        parser.error(f"--only is no regular expression: {error}")
    if not options.cases:
        parser.error(f"no feature matches; the features are: {'; '.join(title for title, _, _ in CASES)}")
    options.executable = options.executable.resolve()
    options.opened_by = (options.opened_by or options.executable).resolve()
    options.lab = (options.lab or options.executable.with_name("novation-lab")).resolve()
    for given in (options.executable, options.opened_by, *([options.lab] if "swift" in options.through else [])):
        if not (given.is_file() and os.access(given, os.X_OK)):
            parser.error(f"{given} is not an executable")
    options.dir = options.dir.resolve()
    return options


def time_pairs(options: argparse.Namespace, *networks: Network) -> Iterator[Pair]:
    callers = {who: [Caller(network, who, options.lab) for network in networks] for who in KEY_NAMES}
    shown = time.monotonic()
    for title, feature, who in options.cases:
        for interface in options.through:
            on_new, on_large = (caller.call(feature, interface) for caller in callers[who])
            if on_new and on_large:
                pair = Pair(title, interface)
                pair.measure(on_new, on_large, options.rounds, options.timeout)
                yield pair
        if time.monotonic() - shown > 10:
            say(f"    timed up to: {title}")
            shown = time.monotonic()


def measure(options: argparse.Namespace) -> dict[str, object]:
    with systems.house_directory(options.houses, options.dir) as houses:
        opening = Opening(HouseStore(houses), options.dir, options.accounts, is_protected=False, has_history=True)
        with (
            interface_networks.large(options.executable, opening, options.opened_by) as large,
            interface_networks.new(options.executable, options.dir) as new,
        ):
            pairs = slowest_first(time_pairs(options, new, large))
    failures = [pair.failure for pair in pairs if pair.failure]
    say("\n".join([render(pairs), *failures]))
    return {
        "accounts": options.accounts,
        "package": str(Path(novation.__file__).parent),
        "largeReadySeconds": large.ready_seconds,
        "failures": failures,
        "pairs": [pair.document() for pair in pairs],
    }


def main() -> None:
    options = parse_options()
    systems.exit_on_stop_signals()
    try:
        systems.require_disk(options.dir)
        print(json.dumps(measure(options)))
    except* (BenchError, novation.NovationError, OSError, EOFError) as errors:
        sys.exit(f"bench: {systems.first_cause(errors)}")


if __name__ == "__main__":
    main()
