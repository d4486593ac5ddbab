"""Flips one bit in each of many copies of a network, and checks what follows (docs/spec/development/testing.md)."""

import argparse
import collections
import os
import random
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import damage_nodes
import damage_services
from damage_places import KINDS, Kind
from damage_site import Site
from harness import Harness
from judges import Verdict
from network import Failure, require, say

REPAIRED, NAMED, UNUSED, FAILED = "repaired", "named", "unused", "FAILED"


def kind_of(place: int) -> Kind:
    return KINDS[place % len(KINDS)]


class Campaign:
    def __init__(self, options: argparse.Namespace, scratch: Path) -> None:
        self._options, self._scratch = options, scratch
        self._fixtures: Path = (options.fixtures or scratch / "fixtures").resolve()

    def _fixture(self, is_of_node: bool) -> Path:
        return self._fixtures / ("nodes" if is_of_node else "services")

    def build(self, is_of_node: bool) -> None:
        folder = self._fixture(is_of_node)
        if not (folder / "expected.json").exists():
            require(not folder.exists(), f"{folder} is not a finished fixture; remove it")
            say(f"creating {folder}")
            (damage_nodes if is_of_node else damage_services).build(self._options.executable, folder)

    def try_place(self, place: int) -> str:
        options, kind, folder = self._options, kind_of(place), self._scratch / str(place)
        generator, began = random.Random(f"{options.seed}/{place}"), time.monotonic()
        shutil.copytree(self._fixture(kind.is_of_node), folder, ignore=shutil.ignore_patterns("*.sock"))
        with Site(options.executable, folder) as site:
            trial: damage_nodes.NodeTrial | damage_services.ServiceTrial
            if kind.is_of_node:
                trial = damage_nodes.NodeTrial(site, kind, place, generator)
            else:
                trial = damage_services.ServiceTrial(site, kind, generator)
            damage, sources = trial.damage, trial.witness.sources
            try:
                is_repaired = trial.run()
                require(is_repaired or sources or damage.is_unused, "the damage remains, and no message names the file")
                outcome = UNUSED if damage.is_unused and not sources else REPAIRED if is_repaired else NAMED
                detail = f" ({', '.join(sources)})" if sources else ""
            # Whatever goes wrong at one place must not hide the results of the others.
            except Exception as error:
                again = f"--executable {options.executable} --fixtures {self._fixtures} --seed {options.seed}"
                outcome, detail = FAILED, f"\n  {error if isinstance(error, Failure) else repr(error)}"[:1500]
                detail += f"\n  alone: deploy/dev/soak.sh damage {again} --first {place} --places 1"
        where = f"{damage.file.relative_to(folder)}, byte {damage.offset}, bit {damage.bit}{trial.circumstances}"
        say(f"{place}, {kind.name}, {where}, {time.monotonic() - began:.0f} s: {outcome}{detail}")
        if outcome != FAILED and not options.keep_files:
            shutil.rmtree(folder)
        return outcome


def run(options: argparse.Namespace, scratch: Path, verdicts: list[Verdict]) -> None:
    campaign, places = Campaign(options, scratch), range(options.first, options.first + options.places)
    for is_of_node in {kind_of(place).is_of_node for place in places}:
        campaign.build(is_of_node)
    before = sum(os.times()[:4])
    with ThreadPoolExecutor(options.jobs) as pool:
        counts = collections.Counter(pool.map(campaign.try_place, places))
    verdicts += [
        Verdict("places repaired", counts[REPAIRED], None),
        Verdict("places left to the operator, with the file's name", counts[NAMED], None),
        Verdict("places in unused bytes", counts[UNUSED], None),
        Verdict("places that failed", counts[FAILED], 0),
        Verdict("processor time for a place", (sum(os.times()[:4]) - before) / len(places), None, "s"),
    ]


def main() -> int:
    harness = Harness("deploy/dev/soak.sh damage", __doc__, is_timed=False)
    harness.add_number("--places", 200, 1, 10**6, f"how many; any {len(KINDS)} in a row cover every kind of file")
    harness.add_number("--first", 0, 0, 10**9, "number of the first place")
    harness.add_number("--jobs", 5, 1, 64, "places at once")
    harness.parser.add_argument("--fixtures", type=Path, help="folder in which to keep or find the undamaged networks")
    return harness.conduct(run)


if __name__ == "__main__":
    sys.exit(main())
