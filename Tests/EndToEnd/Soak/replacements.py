"""Replaces validators and takes away their quorum under load, and checks that no acknowledged receipt goes missing.

`deploy/dev/soak.sh replacements` calls this; docs/spec/development/testing.md lists what it checks.
"""

import argparse
import contextlib
import math
import random
import signal
import sys
import time
from pathlib import Path

from faults import Injector
from harness import Harness
from judges import Verdict
from load import Load
from lookups import Lookups
from network import Failure, Program, say, wait
from promises import Event, timetable
from seats import ChangingCluster
from soak import RECOVERY_LIMIT, compare_validators


class ReplacementSoak:
    """A running soak. Creating one starts the load and the lookups on a cluster that is ready."""

    def __init__(self, options: argparse.Namespace, cluster: ChangingCluster, scratch: Path) -> None:
        self._options, self._cluster = options, cluster
        self._generator = random.Random(f"faults {options.seed}")
        self._injector = Injector(cluster, scratch / "backups", self._check)
        first_key = cluster.validators[0].status()["groupKey"]
        self._replacements: list[float] = []
        self._recoveries: list[float] = []
        self._lookups = Lookups(cluster.chain, first_key, random.Random(f"lookups {options.seed}"))
        for validator in cluster.validators:
            self._lookups.watch(validator)
        self._load = Load(cluster, lambda heard, validator: self._lookups.add(heard.receipt, validator))
        self._newcomer = cluster.start_newcomer()
        self._began = time.monotonic()
        self._load.start(options.rate, random.Random(f"load {options.seed}"))

    def run(self) -> None:
        """An event that is due before the last has ended waits for it. None is left out."""
        seconds = self._options.minutes * 60
        plan = timetable(seconds, self._options.interval)
        for number, (due, event) in enumerate(plan, 1):
            self._sleep_until(self._began + due)
            what = f"event {number}/{len(plan)}, {event.value}"
            try:
                outcome = self._carry_out(event)
            except Failure as failure:
                raise Failure(f"{what}: {failure}") from None
            say(f"{what}: {outcome}; {len(self._lookups.acknowledged):,} receipts so far")
        self._sleep_until(self._began + seconds)

    def finish(self) -> list[Verdict]:
        """Ends the load, has every receipt proven, and compares the validators."""
        say("waiting for the last receipts, then asking for the proof of each")
        self._load.threads.stop()

        def is_all_found() -> bool:
            self._check()
            return self._lookups.pending == 0

        wait("every validator to store every acknowledged block", is_all_found, pause=0.5)
        self._lookups.threads.stop()
        self._lookups.prove_all(self._cluster.validators)
        status = self._cluster.validators[0].status()
        return [
            *compare_validators(self._cluster.validators, self._load, status["groupKey"]),
            Verdict("replacements without one new key", abs(len(self._replacements) - status["groupKeyGeneration"]), 0),
        ]

    def judge_run(self) -> list[Verdict]:
        """What was measured so far, also of a run that broke off."""
        alarms = self._cluster.alarming_log_lines()
        for line in alarms[:10]:
            say(line)
        compact = sum("threads=spread" not in node.log.read_text(errors="replace") for node in self._cluster.nodes)
        return [
            Verdict("nodes that were not in the spread layout", compact, 0),
            Verdict("replacements", len(self._replacements), None),
            Verdict("slowest replacement", max(self._replacements, default=None), RECOVERY_LIMIT, "s"),
            Verdict("losses of quorum", len(self._recoveries), None),
            Verdict("slowest recovery", max(self._recoveries, default=None), RECOVERY_LIMIT, "s"),
            Verdict("errors and accusations in the logs", len(alarms), 0),
            # Orders are rejected after each halt, while prices are stale.
            Verdict("transactions rejected", self._load.rejected, self._load.executed // 20),
            *self._lookups.tally.verdicts(len(self._lookups.acknowledged)),
        ]

    def _check(self) -> None:
        self._cluster.check_running()
        self._load.threads.check()
        self._lookups.threads.check()

    def _sleep_until(self, moment: float) -> None:
        while (left := moment - time.monotonic()) > 0:
            self._check()
            time.sleep(min(left, 0.5))

    def _carry_out(self, event: Event) -> str:
        if event in (Event.PAUSE_TWO, Event.KILL_TWO):
            return self._lose_quorum(is_paused=event is Event.PAUSE_TWO)
        return self._replace(is_dead=event is Event.REPLACE_DEAD)

    def _replace(self, is_dead: bool) -> str:
        cluster, oldest, newcomer = self._cluster, self._cluster.validators[0], self._newcomer
        cluster.wait_until_in_sync(newcomer, self._check)
        if is_dead:
            self._injector.wait_until_safe(oldest)
            oldest.healthy_since = math.inf
            oldest.kill()
        self._lookups.watch(newcomer)
        newcomer.healthy_since = time.monotonic()
        self._replacements.append(cluster.replace_oldest(newcomer))
        self._injector.wait_until_recovered(newcomer, cluster.validators[0].height())
        self._lookups.forget(oldest)
        cluster.retire(oldest)
        self._newcomer = cluster.start_newcomer()
        return f"{newcomer.name} has the seat of {oldest.name} after {self._replacements[-1]:.1f} s"

    def _lose_quorum(self, is_paused: bool) -> str:
        victims = self._generator.sample(self._cluster.validators, 2)
        survivors = [validator for validator in self._cluster.validators if validator not in victims]
        outage = min(20, self._options.interval / 4)
        began = time.monotonic()
        for victim in victims:
            victim.healthy_since = math.inf
            if is_paused:
                victim.send(signal.SIGSTOP)
            else:
                victim.kill()
        # The votes that are under way arrive first.
        self._sleep_until(began + outage / 2)
        for survivor in survivors:
            self._lookups.check_during_halt(survivor)
        self._sleep_until(began + outage)
        height, resumed = max(survivor.height() for survivor in survivors), time.monotonic()
        for victim in victims:
            if is_paused:
                victim.send(signal.SIGCONT)
            else:
                victim.start()
        for victim in victims:
            self._injector.wait_until_recovered(victim, height + 1)
        self._injector.wait_until_safe(survivors[0])
        self._recoveries.append(time.monotonic() - resumed)
        names = " and ".join(victim.name for victim in victims)
        return f"{names} were away for {resumed - began:.0f} s, and back in {self._recoveries[-1]:.1f} s"


def start(cluster: ChangingCluster) -> None:
    """The validators keep their whole history, so that every receipt can be proven at the end."""
    for validator in cluster.validators:
        validator.set_ledger_options({"history": "full"})
        validator.start()
    cluster.wait_until_ready()
    say("all four validators are ready")


def run(options: argparse.Namespace, scratch: Path, verdicts: list[Verdict]) -> None:
    """Adds to `verdicts` what it could measure, even if it then raises."""
    program = Program(options.executable, scratch)
    program.environment["NOVATION_PROCESSORS"] = "8"
    with contextlib.ExitStack() as cleanup:
        cluster = ChangingCluster(program, scratch / "net", options.seed)
        cleanup.callback(cluster.kill)
        start(cluster)
        soak = ReplacementSoak(options, cluster, scratch)
        try:
            soak.run()
            verdicts += soak.finish()
        finally:
            verdicts[:0] = soak.judge_run()


def main() -> int:
    harness = Harness("deploy/dev/soak.sh replacements", __doc__, minutes=60, interval=300)
    harness.add_number("--rate", 40.0, 1, 1000, "transactions a second")
    return harness.conduct(run)


if __name__ == "__main__":
    sys.exit(main())
