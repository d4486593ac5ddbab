"""Runs an anchor, a shard, a link, a private book and feeders, with one fault after another and a final forgery.

`deploy/dev/soak.sh services` builds and calls this; docs/spec/development/testing.md lists what it checks.
"""

import argparse
import contextlib
import math
import random
import sys
import time
from decimal import Decimal
from pathlib import Path

from background import Background
from child import Child
from cluster import Validator
from deployment import SHARD, Deployment, Venues
from disturbances import Disturber, is_survivor, schedule
from flatness import judge_process_memory
from growth import PLAIN_SERVICE, QUIET_NODE, SHARD_SERVICE, MemoryHistory, Profile
from harness import Harness
from judges import Point, Verdict
from monitors import anonymous_bytes
from network import Failure, Program, say, wait
from traffic import BookClient, Sender, anchor_traders, differences, shard_traders

LOG_DELAY_LIMIT = 10.0
KEEP_SECONDS = 180


def profile_of(child: Child) -> Profile:
    if isinstance(child, Validator):
        return QUIET_NODE
    return SHARD_SERVICE if child.name.startswith(("signer", "attester", "watcher")) else PLAIN_SERVICE


class ServiceSoak:
    """A running soak. Creating one starts the traffic."""

    def __init__(self, options: argparse.Namespace, deployment: Deployment, venues: Venues, scratch: Path) -> None:
        self._options, self._deployment, self._venues = options, deployment, venues
        self._generator = random.Random(options.seed)
        self._on_anchor, self._on_shard = anchor_traders(deployment), shard_traders(deployment)
        self._sender = Sender(deployment.anchor, deployment.peer, deployment.link)
        self._client = BookClient(deployment, random.Random(options.seed))
        self._bonds = deployment.shard_status()["bonds"]
        self._disturber = Disturber(deployment, scratch / "backups", self._check)
        self._memory: dict[Child, MemoryHistory] = {child: MemoryHistory() for child in deployment.children}
        self._faults = 0
        self._began = time.monotonic()
        self._threads = Background()
        for step in (self._on_anchor.step, self._on_shard.step, self._sender.step, self._client.step, self._sample):
            self._threads.repeat(step)

    def _check(self) -> None:
        self._deployment.check_running()
        self._threads.check()

    def _elapsed(self) -> float:
        return time.monotonic() - self._began

    def _sample(self) -> float:
        for child in self._deployment.children:
            if (process := child.process) is not None:
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    self._memory[child].add(process.pid, Point(self._elapsed(), anonymous_bytes(process.pid) / 2**20))
        return 5

    def _sleep_until(self, seconds: float) -> None:
        while self._elapsed() < seconds:
            self._check()
            time.sleep(0.5)

    def run(self) -> None:
        interval, seconds = self._options.interval, self._options.minutes * 60
        count = math.floor(seconds / interval)
        for number, fault in zip(range(count), schedule(self._deployment, self._generator, interval), strict=False):
            self._sleep_until((number + 0.25) * interval)
            self._venues.set_price(self._generator.randint(99_800, 100_200))
            what = f"fault {number + 1}/{count}: {fault.victim.name} {fault.kind.value}"
            try:
                self._disturber.inject(fault)
            except Failure as failure:
                raise Failure(f"{what}: {failure}") from None
            self._faults += 1
            say(f"{what}; checkpoint {self._deployment.shard_status()['shard']['signed']} is signed")
        self._sleep_until(seconds)

    def judge_run(self) -> list[Verdict]:
        """What was measured so far, also of a run that broke off."""
        delays = [math.inf if line.delay is None else line.delay for line in self._disturber.lines]
        verdicts = [
            Verdict("faults", self._faults, None),
            Verdict("log lines that they called for", len(delays), None),
            Verdict("slowest of those", max(delays, default=0), LOG_DELAY_LIMIT, "s"),
        ]
        for child, memory in self._memory.items():
            verdicts += judge_process_memory(child.name, memory, profile_of(child), is_survivor(child), self._elapsed())
        return verdicts

    def judge_users(self) -> list[Verdict]:
        say("comparing the users' books with the networks")
        self._threads.stop()
        deployment = self._deployment
        counts = {
            "sealed trades on the anchor": self._on_anchor.trades,
            "trades on the shard": self._on_shard.trades,
            "packets": self._sender.packets,
            "private trades": self._client.trades,
        }
        wrong = sum(user.finish() for user in (self._on_anchor, self._on_shard, self._sender, self._client))
        shard, book = deployment.shard_status(), deployment.anchor.ask("private", "status", 0)["privateBook"]
        unpruned = [node for node in deployment.validators if node.get("/v1/blocks/2?consistency=local")]
        return [
            *(Verdict(name, count, None) for name, count in counts.items()),
            Verdict(
                "of those, kinds with fewer than one a minute",
                sum(c < self._options.minutes for c in counts.values()),
                0,
            ),
            Verdict("balances or P&L that differ", wrong, 0),
            Verdict("validators that never pruned", len(unpruned), 0 if self._elapsed() > 2 * KEEP_SECONDS else None),
            Verdict(
                "validators that lost their seat",
                sum(n.status()["role"] != "validator" for n in deployment.validators),
                0,
            ),
            Verdict("bonds changed", differences("bonds", self._bonds, shard["bonds"]), 0),
            Verdict(
                "shard or book closed", differences("states", ["open"] * 2, [shard["shard"]["state"], book["state"]]), 0
            ),
        ]

    def judge_forgery(self) -> list[Verdict]:
        say("the shard's committee forges a checkpoint")
        deployment, keys = self._deployment, (self._on_shard.taker, self._on_shard.maker)
        anchor = deployment.anchor
        due = [anchor.cash(key) + deployment.shard.cash(key) for key in keys]
        reward = anchor.cash("watcher") + sum(Decimal(bond["amount"]) for bond in self._bonds) / Decimal(10)
        signed = deployment.shard_status()["shard"]["signed"]
        wait("the last trades' checkpoint", lambda: deployment.shard_status()["shard"]["signed"] > signed + 1, pause=1)
        for service in deployment.services:
            if service.name.startswith("signer"):
                service.terminate()
        forgery = deployment.program.lab.ask(
            "devnet", "forge", "--dir", anchor.folder, "--to", keys[0], "--amount", 10**6
        )
        wait("the payouts", lambda: deployment.shard_status()["shard"]["state"] == "finished", 300, 2)
        for key in keys:
            anchor.ask("shard", "exit", *SHARD, "--from", deployment.archive, "--key", key)
        shard = deployment.shard_status()["shard"]
        verdict = differences("the verdict", ("invalid", forgery["lastValid"]), (shard["closure"], shard["accepted"]))
        paid = differences("the payouts", [*due, reward], [anchor.cash(key) for key in (*keys, "watcher")])
        return [Verdict("forgery not reverted", verdict, 0), Verdict("payouts or reward that differ", paid, 0)]


def run(options: argparse.Namespace, scratch: Path, verdicts: list[Verdict]) -> None:
    with contextlib.ExitStack() as cleanup:
        venues = Venues(scratch / "venues")
        cleanup.callback(venues.process.kill)
        deployment = Deployment(Program(options.executable, scratch), scratch, venues)
        cleanup.callback(deployment.kill)
        deployment.start(KEEP_SECONDS)
        soak = ServiceSoak(options, deployment, venues, scratch)
        say(f"{len(deployment.children)} processes are running")
        try:
            soak.run()
        finally:
            verdicts += soak.judge_run()
        verdicts += soak.judge_users()
        verdicts += soak.judge_forgery()


if __name__ == "__main__":
    sys.exit(Harness("deploy/dev/soak.sh services", __doc__).conduct(run))
