"""Runs four validators with retention under load, with one fault after another, and judges the run.

deploy/dev/soak.sh builds the executable and calls this; docs/spec/development/testing.md lists what it checks.
"""

import argparse
import contextlib
import math
import random
import sys
import time
from pathlib import Path

from audit import Audit
from cluster import Cluster, Validator
from faults import Fault, Injector, schedule
from flatness import judge_flatness
from harness import Harness
from judges import Point, Verdict
from load import Load
from monitors import CertificateWatch, UsageSampler
from network import Failure, Program, say, wait

CERTIFICATE_PAUSE_LIMIT = 5.0
# CKPT-3 allows 40 s of executing blocks and 20 s to agree on a state; a share repair follows.
RECOVERY_LIMIT = 90.0


class Soak:
    """A running soak. Creating one starts the load and the monitors on a cluster that is ready."""

    def __init__(self, options: argparse.Namespace, cluster: Cluster, scratch: Path) -> None:
        self.options, self.cluster = options, cluster
        self.seconds: float = options.minutes * 60
        self.injector = Injector(cluster, scratch / "backups", self.check)
        self.group_key = cluster.survivor.status()["groupKey"]
        self.recoveries: list[float] = []
        self.audit = Audit(cluster.validators)
        self.load = Load(cluster, lambda acknowledgement, _: self.audit.add(acknowledgement))
        self.certificates = CertificateWatch(cluster.validators)
        self.began = time.monotonic()
        self.sampler = UsageSampler(cluster.validators, self.began, scratch / "usage.csv")
        self.load.start(options.rate, random.Random(f"load {options.seed}"))

    def check(self) -> None:
        self.cluster.check_running()
        for part in (self.load, self.audit, self.certificates, self.sampler):
            part.threads.check()

    def elapsed(self) -> float:
        return time.monotonic() - self.began

    def sleep_until(self, seconds: float) -> None:
        while (left := seconds - self.elapsed()) > 0:
            self.check()
            time.sleep(min(left, 0.5))

    def run(self) -> None:
        """One fault in each interval. One that is due before the last has ended waits for it."""
        interval = self.options.interval
        for validator in self.cluster.validators:
            self.injector.back_up(validator)
        faults = schedule(self.cluster, random.Random(f"faults {self.options.seed}"), interval)
        count = math.floor(self.seconds / interval)
        for number in range(count):
            self.sleep_until((number + 0.25) * interval)
            if self.elapsed() >= self.seconds:
                break
            self.inject(next(faults), f"{number + 1}/{count}")
        self.sleep_until(self.seconds)

    def inject(self, fault: Fault, label: str) -> None:
        began = time.monotonic()
        what = f"fault {label}: {fault.victim.name} {fault.kind.value} ({fault.outage:.0f} s)"
        try:
            self.recoveries.append(self.injector.inject(fault))
        except Failure as failure:
            raise Failure(f"{what}: {failure}") from None
        pause = self.certificates.longest_pause(since=began)
        used = self.sampler.usage[self.cluster.survivor.name]
        memory = used.memory.samples[-1].value
        say(
            f"{what}; back in {self.recoveries[-1]:.1f} s, certificate pause {pause:.1f} s, "
            f"height {self.certificates.height}; {self.cluster.survivor.name} has {memory:.1f} MiB, "
            f"{used.descriptors[-1].value:.0f} descriptors, {used.disk[-1].value:.0f} MiB on disk"
        )

    def judge_run(self) -> list[Verdict]:
        """What was measured so far, also of a run that broke off."""
        seconds = self.elapsed()
        pause = self.certificates.longest_pause(since=self.began)
        heights = [Point(at - self.began, height) for at, height in self.certificates.arrivals]
        alarms = self.cluster.alarming_log_lines()
        for line in alarms[:10]:
            say(line)
        return [
            Verdict("faults", len(self.recoveries), None),
            Verdict("slowest recovery", max(self.recoveries, default=None), RECOVERY_LIMIT, "s"),
            Verdict("longest pause of certificates", pause, CERTIFICATE_PAUSE_LIMIT, "s"),
            Verdict("errors and accusations in the logs", len(alarms), 0),
            *judge_flatness(
                self.sampler.usage, heights, self.cluster.survivor.name, seconds, self.options.keep_seconds
            ),
        ]

    def judge_end_state(self) -> list[Verdict]:
        """Ends the load, and compares every validator with the clients' books and with the others."""
        say("waiting for the last receipts, then comparing the validators")
        load, audit, validators = self.load, self.audit, self.cluster.validators
        load.threads.stop()

        def is_audited() -> bool:
            self.check()
            return audit.pending == 0

        wait("every validator to store every acknowledged block", is_audited, pause=0.5)
        # A state sync restarts a node within its process.
        has_survived = self.cluster.survivor.status()["uptimeSeconds"] >= self.seconds
        return [
            Verdict("transactions executed", load.executed, None),
            Verdict("trades", self.cluster.survivor.status()["totals"]["trades"], None),
            # Orders are rejected while prices are stale. Many rejections would mean that the load tested little.
            Verdict("transactions rejected", load.rejected, load.executed // 20),
            Verdict("slowest receipt, with retries", load.slowest, None, "s"),
            Verdict("receipts confirmed, on all validators together", sum(audit.confirmed.values()), None),
            Verdict("receipts skipped by a state sync", sum(audit.skipped.values()), None),
            Verdict("receipts lost or changed", len(audit.lost), 0),
            *compare_validators(validators, load, self.group_key),
            Verdict(f"restarts of {self.cluster.survivor.name}", int(not has_survived), 0),
        ]


def compare_validators(validators: list[Validator], load: Load, group_key: str) -> list[Verdict]:
    """Compares each with the books of a load that has ended, and with the others."""
    books = {validator.name: load.read_books(validator) for validator in validators}
    wrong = {name: found for name, found in books.items() if found != load.expected}
    if wrong:
        say(f"the clients expect {load.expected}, but found {wrong}")
    height = max(validator.height() for validator in validators)
    roots = {validator.root(height) for validator in validators}
    statuses = [validator.status() for validator in validators]
    return [
        Verdict("validators whose balances or positions do not add up", len(wrong), 0),
        Verdict(f"diverging state roots at height {height}", len(roots) - 1, 0),
        Verdict("validators with another group key", sum(s["groupKey"] != group_key for s in statuses), 0),
        Verdict("validators that lost their seat", sum(s["role"] != "validator" for s in statuses), 0),
    ]


def retention(options: argparse.Namespace, is_by_size: bool) -> dict[str, object]:
    """The size is a little less than the age needs, so that validators differ in which blocks they still have."""
    if options.keep_blocks:
        return {"keep_blocks": options.keep_blocks}
    if is_by_size:
        return {"keep_size": f"{max(32, round(options.rate * options.keep_seconds / 200))}MiB"}
    return {"keep_age": f"{options.keep_seconds}s"}


def start(cluster: Cluster, options: argparse.Namespace) -> None:
    for validator in cluster.validators:
        limit = retention(options, is_by_size=validator is cluster.validators[-1])
        validator.set_ledger_options({"history": "pruned", **limit})
        validator.start()
        say(f"started {validator.name} with {', '.join(f'{name} = {value}' for name, value in limit.items())}")
    cluster.wait_until_ready()
    say(f"all are ready; {cluster.survivor.name} is never restarted")


def run(options: argparse.Namespace, scratch: Path, verdicts: list[Verdict]) -> None:
    """Adds to `verdicts` what it could measure, even if it then raises."""
    with contextlib.ExitStack() as cleanup:
        cluster = Cluster(Program(options.executable, scratch), scratch / "net", options.seed)
        cleanup.callback(cluster.kill)
        start(cluster, options)
        soak = Soak(options, cluster, scratch)
        try:
            soak.run()
        finally:
            verdicts += soak.judge_run()
        verdicts += soak.judge_end_state()


def main() -> int:
    harness = Harness("deploy/dev/soak.sh", __doc__)
    harness.add_number("--rate", 40.0, 1, 1000, "transactions a second")
    harness.add_number("--keep-seconds", 300, 60, 86_400, "the validators' ledger.keep_age")
    harness.parser.add_argument(
        "--keep-blocks", type=int, help="retain this many blocks instead; they should cover --keep-seconds"
    )
    return harness.conduct(run)


if __name__ == "__main__":
    sys.exit(main())
