"""Replaces validators, and so the group key, beside a link, a shard, a vault and a pinned client that nobody tends.

`deploy/dev/soak.sh successions` calls this; docs/spec/development/testing.md lists what it checks.
"""

import argparse
import contextlib
import json
import math
import os
import sys
import time
from pathlib import Path
from typing import Any

from background import Background
from child import Child
from deployment import SHARD, Network
from harness import Harness
from judges import Verdict
from local_chain import LocalChain
from lookups import ManualVerifier
from network import Failure, Program, Receipt, say, wait
from novation import Verifier
from promises import proof_fault
from succession_site import Site
from traffic import PATIENCE, Sender, differences

CLIENT = "alice"


class ShardUser:
    """Deposits on the shard and sends the cash home again, where the shard's watcher claims it."""

    KEY, AMOUNT = "shard-user", 10

    def __init__(self, site: Site) -> None:
        self._anchor, self._shard = site.anchor, site.shard
        self._key = site.new_user(self.KEY)
        self._opening = self._anchor.cash(self.KEY)
        self._received = 0

    def step(self) -> float:
        self._anchor.ask("shard", "deposit", *SHARD, "--amount", self.AMOUNT, "--key", self._key, *PATIENCE)
        self._received += self.AMOUNT

        def has_arrived() -> bool:
            return float(self._shard.ask("shard", "status")["home"]["received"]) == self._received

        wait("a deposit to reach the shard", has_arrived, 90, 1)
        self._shard.ask("shard", "withdraw", "--amount", self.AMOUNT, "--key", self._key, *PATIENCE)
        return 10

    def finish(self) -> list[Verdict]:
        wait("the shard's cash to come home", lambda: self._anchor.cash(self.KEY) == self._opening, 300, 3)
        return [Verdict("shard: round trips", self._received // self.AMOUNT, None)]


class SuccessionSoak:
    """A running soak. Creating one starts the users on a site that is ready."""

    def __init__(self, options: argparse.Namespace, site: Site, scratch: Path) -> None:
        self._options, self._site = options, site
        self._first_key = site.observer.status()["groupKey"]
        self._bonds = site.anchor.ask("shard", "status", *SHARD)["bonds"]
        self._replacements: list[Verdict] = []
        site.new_user("returner")
        site.peer.ask(
            "attest", "deposit", "--number", 1, "--account", "returner", "--amount", 10_000, "--key", "custodian"
        )
        self._senders = [
            Sender(site.anchor, site.peer, site.link),
            Sender(site.peer, site.anchor, site.link, "returner"),
        ]
        self._shard_user = ShardUser(site)
        self._receipts = scratch / "receipts.jsonl"
        self.client = self._start_client(scratch / "client")
        self._threads = Background()
        for step in (*(sender.step for sender in self._senders), self._shard_user.step, site.vault.step):
            self._threads.repeat(step)

    def _start_client(self, home: Path) -> Child:
        """With a home of its own, so that it learns no succession from the commands of the other users."""
        home.mkdir()
        python = Program(Path(sys.executable), home)
        # Resolving the link would leave the virtual environment.
        python.path = Path(sys.executable)
        python.environment["PYTHONPATH"] = str(Path(__file__).resolve().parents[3] / "Sources/SDK/Python")
        site, script = self._site, Path(__file__).with_name("pinned_client.py")
        pin = (site.observer.socket, site.cluster.chain.hex(), self._first_key)
        key = site.cluster.key(CLIENT).path
        client = Child("the pinned client", python, ["-B", script, *pin, key, self._receipts], home / "log")
        client.start()
        return client

    def _check(self) -> None:
        self._site.check_running()
        self.client.check_running()
        self._threads.check()

    def _sleep_until(self, moment: float) -> None:
        while (left := moment - time.monotonic()) > 0:
            self._check()
            time.sleep(min(left, 0.5))

    def run(self) -> None:
        """Every second validator is dead when it is replaced. In between, the peer or the shard votes for a new key."""
        site, interval, seconds = self._site, self._options.interval, self._options.minutes * 60
        began, count = time.monotonic(), math.floor(seconds / interval)
        for number in range(count):
            what = f"replacement {number + 1}/{count}"
            try:
                self._replace(what, due=began + (number + 0.5) * interval, is_dead=number % 2 == 1)
                if number % 2:
                    self._renew_key(site.shard, site.shard_validator.identity_key)
                else:
                    self._renew_key(site.peer, site.peer.first.home / "identity.key")
            except Failure as failure:
                raise Failure(f"{what}: {failure}") from None
        self._sleep_until(began + seconds)

    def _replace(self, what: str, due: float, is_dead: bool) -> None:
        site, cluster = self._site, self._site.cluster
        oldest, newcomer = cluster.validators[0], cluster.start_newcomer()
        self._sleep_until(due)
        cluster.wait_until_in_sync(newcomer, self._check)
        if is_dead:
            site.dismiss_attesters(oldest)
            oldest.kill()
        seconds = cluster.replace_oldest(newcomer)
        name = f"{what}, of a {'dead' if is_dead else 'running'} validator"
        self._replacements.append(Verdict(name, seconds, self._options.limit, "s"))
        wait(f"{newcomer.name} to be ready", newcomer.is_ready, pause=0.5)
        site.enlist(newcomer)
        if not is_dead:
            site.dismiss_attesters(oldest)
        cluster.retire(oldest)
        say(f"{name}: {newcomer.name} has the seat of {oldest.name} after {seconds:.1f} s")

    @staticmethod
    def _renew_key(network: Network, key: Path) -> None:
        node, former = network.first, network.identity()
        network.ask("validator", "propose", "group-key", "--key", key)
        wait(f"{node.name} to have a new key", lambda: network.identity() != former, pause=0.5)

    def _orders(self) -> list[dict[str, Any]]:
        lines = self._receipts.read_text().splitlines() if self._receipts.exists() else []
        return [json.loads(line) for line in lines]

    def judge_run(self) -> list[Verdict]:
        """What was measured so far, also of a run that broke off."""
        orders, alarms = self._orders(), self._site.cluster.alarming_log_lines()
        for line in alarms[:10]:
            say(line)
        verdicts = [*self._replacements, Verdict("client: orders", len(orders), None)]
        for kind in ("plain", "sealed", "proven"):
            longest = max((order["seconds"] for order in orders if order["kind"] == kind), default=None)
            verdicts.append(Verdict(f"client: longest wait of a {kind} order", longest, self._options.limit, "s"))
        return [*verdicts, Verdict("errors and accusations in the nodes' logs", len(alarms), 0)]

    def finish(self) -> list[Verdict]:
        say("waiting for the users' last transfers")
        self._threads.stop()
        self.client.terminate()
        site, status = self._site, self._site.observer.status()
        verdicts = [*self._shard_user.finish(), *site.vault.finish(status["groupKey"])]
        shard = site.anchor.ask("shard", "status", *SHARD)
        unreplaced = abs(len(self._replacements) - status["groupKeyGeneration"])
        return [
            Verdict("replacements without one new key", unreplaced, 0),
            *verdicts,
            Verdict("shard: closed", differences("the shard", "open", shard["shard"]["state"]), 0),
            Verdict("shard: bonds changed", differences("bonds", self._bonds, shard["bonds"]), 0),
            Verdict("link: packets", sum(sender.packets for sender in self._senders), None),
            Verdict("link: packets that failed", sum(sender.failures for sender in self._senders), 0),
            Verdict("link: balances that differ", sum(sender.finish() for sender in self._senders), 0),
            *self._prove_receipts(status["groupKey"]),
        ]

    def _prove_receipts(self, present_key: str) -> list[Verdict]:
        """The library and the manual's example both start from the key of the first minute."""
        chain, observer = self._site.cluster.chain, self._site.observer
        library, example = Verifier(chain.hex(), self._first_key), ManualVerifier(chain, self._first_key)

        def verify(document: dict[str, Any]) -> None:
            example(document)
            library.receipt(document, document["transaction"])

        receipts, unproven, said = [Receipt.of(order) for order in self._orders()], 0, 0.0
        for number, receipt in enumerate(receipts):
            if time.monotonic() - said > 10:
                said = time.monotonic()
                say(f"asked for {number:,} of {len(receipts):,} proofs")
            answer = observer.request(f"/v1/transactions/{receipt.transaction}?proof=true&consistency=local")
            if fault := proof_fault(receipt, *answer, verify):
                unproven += 1
                say(f"the observer answers with {fault} for {receipt}")
        reached = differences("the verifiers' keys", [present_key] * 2, [library.group_key, example.key.hex()])
        return [Verdict("receipts not proven", unproven, 0), Verdict("verifiers on another key", reached, 0)]


def run(options: argparse.Namespace, scratch: Path, verdicts: list[Verdict]) -> None:
    """Adds to `verdicts` what it could measure, even if it then raises."""
    # The library remembers successions under this folder.
    os.environ["XDG_DATA_HOME"] = str(scratch / "verifier")
    with contextlib.ExitStack() as cleanup:
        site = Site(Program(options.executable, scratch), scratch, options.seed)
        ethereum = cleanup.enter_context(LocalChain())
        cleanup.callback(site.kill)
        site.start(ethereum)
        soak = SuccessionSoak(options, site, scratch)
        cleanup.callback(soak.client.kill)
        try:
            soak.run()
            verdicts += soak.finish()
        finally:
            verdicts[:0] = soak.judge_run()


def main() -> int:
    harness = Harness("deploy/dev/soak.sh successions", __doc__, minutes=60, interval=300)
    harness.add_number("--limit", 10.0, 1, 600, "seconds that a replacement or an order may take")
    return harness.conduct(run)


if __name__ == "__main__":
    sys.exit(main())
