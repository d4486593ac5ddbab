#!/usr/bin/env python3
"""Upgrades a network of a release to the new executable and to any newer protocol version, during a market replay.

deploy/dev/test-upgrade.sh builds the executables and calls this; docs/spec/development/testing.md lists what it checks.
"""

import argparse
import json
import os
import re
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

from allowance import ALLOWANCE_VERSION, FullAllowance
from butterfly import SMILE_SHAPES_VERSION, Butterfly
from clients import Clients
from exits import MARKET_STOP_VERSION, WaitingExits
from governance import Quorum
from journal import append_to_lane
from leverage import CLOCK_START, MARGIN_FLOOR_VERSION, LeveragedAccounts
from liquidation import GOVERNANCE_VERSION, OpenLiquidation
from network import Failure, Key, Node, Program, Receipt, digest, free_port, require, say, wait
from tap import Tap

GAP_LIMIT = 2.0
PARAMETER = ("rekeySeconds", 900)
# A validator's action that each protocol version is the first to accept, or None if it has no new action.
FIRST_ACTIONS: dict[int, bytes | None] = {
    # proposeChange, parameter, epochSeconds, its value.
    2: struct.pack("<BBHq", 20, 6, 1, 45),
    # The same for marginNoticeSeconds.
    3: struct.pack("<BBHq", 20, 6, 40, 3600),
    # proposeChange, market, settings, one of them, the first underlying's gap allowance, a number, its value.
    4: struct.pack("<BBBIBBq", 20, 7, 0, 1, 128, 0, 10**14),
    5: None,
    # proposeChange, market, measure, impose, the first underlying, doubtPrice, no raise, an empty reason, one second.
    6: struct.pack("<BBBBBBHII", 20, 7, 8, 0, 0, 3, 0, 0, 1),
    # proposeChange, parameter, instantDepositDollars, its value.
    7: struct.pack("<BBHq", 20, 6, 13, 2_000_000),
}
# Those that the version before can decode, with the code of their refusal. The others are malformed.
EARLY_REFUSALS = {4: "badTerms"}
# Market seconds that the generated tape lasts.
TAPE_SECONDS = 68 * 3600


class Upgrade:
    """The network, and the steps of its upgrade."""

    def __init__(self, options: argparse.Namespace, scratch: Path) -> None:
        self.options, self.scratch, self.folder = options, scratch, scratch / "net"
        self.old, self.new = Program(options.old, scratch), Program(options.new, scratch)
        self.validators = [Node(self.folder / f"node{number}") for number in range(4)]
        self.nodes = [*self.validators, Node(self.folder / "observer0")]
        self.running = dict.fromkeys(self.nodes, self.old)
        self.children: list[subprocess.Popen[bytes]] = []
        self.taps: list[Tap] = []
        self.chain, self.group_key = b"", ""
        # The protocol version that the release starts a network with, and the newest one of the new executable.
        self.released = self.newest = 0
        self.failures: list[str] = []

    def check(self, holds: object, text: str) -> None:
        """A result of the test. Unlike a failed step, a failed check lets the test go on."""
        say(f"{'ok    ' if holds else 'FAILED'} {text}")
        if not holds:
            self.failures.append(text)

    def key(self, name: str) -> Key:
        return Key(self.folder / "keys" / f"{name}.key")

    def as_validator(self, number: int) -> list[object]:
        node = self.validators[number]
        return ["--key", node.home / "identity.key", "--socket", node.socket]

    # The network and its load

    def found(self, *shape: object) -> Any:
        say(f"starting four validators and an observer of {self.old.path}")
        devnet = self.old.ask("devnet", "up", "--dir", self.folder, "--detach", "--observers", 1, *shape)
        self.chain, self.group_key = bytes.fromhex(devnet["chainId"]), self.nodes[0].status()["groupKey"]
        self.released = self.nodes[0].status()["protocolVersion"]
        return devnet

    def start_clients(self) -> Clients:
        # An account without positions may pay whatever the age of the prices.
        return Clients(self.nodes, self.chain, Key(self.validators[2].home / "identity.key"), self.key("maker1"))

    def start(self) -> subprocess.Popen[bytes]:
        """Starts the released network, and the released executable's replay on it."""
        data, seconds = self.options.data, self.options.seconds
        source = [data, "--duration", seconds] if data.is_dir() else ["--tape", 1]
        tapped = self.scratch / "tapped"
        replay = ["replay", *source, "--dir", tapped]
        advice = self.old.attempt(*replay).stderr
        clock = re.search(r"--clock-start (\S+) --clock-rate (\d+)", advice)
        if clock is None:
            raise Failure(f"the replay does not name the clock that it needs: {advice}")
        rate = clock[2] if data.is_dir() else max(600, TAPE_SECONDS // seconds)
        devnet = self.found("--clock-start", clock[1], "--clock-rate", rate)
        # The replay finds the nodes' sockets in this document.
        tapped.mkdir()
        for node, entry in zip(self.nodes, devnet["nodes"], strict=True):
            entry["socket"] = str(tapped / node.name)
            self.taps.append(Tap(tapped / node.name, node))
        (tapped / "devnet.json").write_text(json.dumps(devnet))
        say(f"replaying {data if data.is_dir() else 'the generated tape'} for about {seconds} s")
        self.children.append(self.old.spawn(self.scratch / "replay.log", *replay, "--json"))
        wait("the replay's first trades", lambda: self.nodes[0].status()["totals"]["trades"], 60 + seconds)
        return self.children[0]

    def stop(self) -> None:
        for child in self.children:
            child.kill()
            child.wait()
        self.old.attempt("devnet", "down", "--dir", self.folder)

    # Replacing nodes

    def wait_until_safe(self, node: Node) -> None:
        """Asks the node's own executable where that can tell; otherwise every share must be held and certifying."""
        program = self.running[node]
        if "safe-to-stop" in program.run("validator", "--help"):
            command = ["validator", "safe-to-stop", "--socket", node.socket]
            wait(f"{node.name} to be safe to stop", lambda: program.attempt(*command).returncode == 0, 120, 0.3)
            return
        height = max(other.height() for other in self.nodes)

        def healthy() -> bool:
            listed = node.get("/v1/validators?consistency=local").get("validators", [{}])
            certified = all(other.status().get("certifiedHeight", 0) > height for other in self.nodes)
            return certified and all(validator.get("share") for validator in listed)

        wait("all nodes to be in sync and all validators to hold a share", healthy, 120, 0.3)

    def signal(self, node: Node, number: signal.Signals) -> None:
        pid = int((node.home / "pid").read_text())
        os.kill(pid, number)

        def ended() -> bool:
            try:
                return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] == "Z"
            except OSError:
                return True

        wait(f"{node.name} to end", ended, 30, 0.01)

    def restart(self, node: Node, program: Program) -> None:
        program.run("devnet", "restart", "--dir", self.folder, "--node", node.name)
        self.running[node] = program
        process = Path("/proc", (node.home / "pid").read_text().strip(), "exe")
        require(process.samefile(program.path), f"{node.name} does not run {program.path}")
        self.newest = node.status()["newestProtocolVersion"]

    def replace(self, node: Node, program: Program, smuggled: bytes | None = None) -> None:
        self.wait_until_safe(node)
        say(f"replacing {node.name} by {program.path} at height {node.height()}")
        self.signal(node, signal.SIGTERM)
        if smuggled is not None:
            owner, lane = Key(node.home / "identity.key"), self.validators.index(node)
            append_to_lane(node.home / "ledger" / "journal", self.chain, owner, lane, smuggled)
        self.restart(node, program)

    def install_intermediate_releases(self) -> None:
        for path in self.options.through:
            for node in self.nodes:
                self.replace(node, Program(path, self.scratch))

    def replace_all(self) -> None:
        self.install_intermediate_releases()
        former = self.nodes[0].status()["newestProtocolVersion"]
        self.replace(self.validators[0], self.new)
        versions = f"versions {former} and {self.newest}"
        require(self.newest - former in (0, 1), f"nodes of the protocol {versions} cannot form a network")
        require(self.newest in FIRST_ACTIONS, f"add protocol version {self.newest} to FIRST_ACTIONS in {__file__}")
        if self.newest > former and FIRST_ACTIONS[self.newest]:
            self.replace_with_early_action(self.validators[1], self.newest)
        else:
            self.replace(self.validators[1], self.new)
        for node in self.nodes[2:]:
            self.replace(node, self.new)
        if self.newest == self.released:
            self.roll_back(self.validators[0])

    def roll_back(self, node: Node) -> None:
        """Without a new protocol version, the release has to go on with whatever the new executable has stored."""
        for program in (self.old, self.new):
            self.replace(node, program)
            height = node.height_above(self.nodes[-1].height())
            roots = {one.root(height) for one in self.nodes}
            self.check(len(roots) == 1, f"{node.name} runs {program.path} again, and agrees on block {height}")

    def first_action(self, node: Node, version: int) -> bytes:
        action = FIRST_ACTIONS[version]
        if action is None:
            raise Failure(f"protocol version {version} has no new action")
        return Key(node.home / "identity.key").transaction(self.chain, action)

    def replace_with_early_action(self, replaced: Node, version: int) -> None:
        """An action of the next version is offered to both kinds of node, and gets into a block."""
        early = self.first_action(replaced, version)
        self.replace(replaced, self.new, smuggled=early)
        code = EARLY_REFUSALS.get(version, "malformed") if version == self.released + 1 else "malformed"
        for number, kind in [(0, "a new"), (3, "a released")]:
            status, answer = self.validators[number].submit(self.first_action(self.validators[number], version))
            reason = answer.get("error", {}).get("message", "")
            if code == "malformed":
                refused = status in (400, 409) and (number != 0 or f"version {self.released}" in reason)
            else:
                refused = answer.get("error", {}).get("code") == code
            self.check(refused, f"{kind} node refuses the early action: {reason}")
        path = f"/v1/transactions/{digest(early).hex()}"

        def receipt(node: Node) -> Any:
            return wait(f"the early action's receipt on {node.name}", lambda: node.get(path))

        outcomes = {(r["height"], r["status"], (r["error"] or {}).get("code")) for r in map(receipt, self.nodes)}
        height = min(outcomes)[0]
        roots = {node.root(height) for node in self.nodes}
        self.check(
            outcomes == {(height, "rejected", code)} and len(roots) == 1,
            f"in block {height} two new and three released nodes treat the early action alike: {outcomes}",
        )

    # Activation

    def approve_newest(self, program: Program) -> None:
        change = max(change["id"] for change in self.nodes[0].get("/v1/validators")["changes"])
        for number in [1, 2]:
            program.run("validator", "approve", change, *self.as_validator(number))

    def activate(self, version: int) -> int:
        """Schedules the version, and kills a validator as soon as it has executed the migrating block."""
        victim, first, observer = self.validators[3], self.nodes[0], self.nodes[4]
        self.wait_until_safe(victim)
        before = first.height()
        time.sleep(1)
        activation = first.height() + max(200, 15 * (first.height() - before))
        blocks = victim.events("topics=blocks&consistency=speculative", seconds=30)
        self.new.run("validator", "propose", "upgrade", version, "--from", activation, *self.as_validator(0))
        self.approve_newest(self.new)
        require(first.status()["upgrade"], f"the upgrade from block {activation} was not approved in time")
        say(f"version {version} is scheduled from block {activation}")
        reached = next((event["height"] for _, event in blocks if event["height"] >= activation), None)
        self.signal(victim, signal.SIGKILL)
        require(reached == activation, f"{victim.name} did not report block {activation}")
        killed = time.monotonic()
        wait("a later block on the observer", lambda: observer.height() > activation, 30, 0.02)
        took = time.monotonic() - killed
        self.check(took <= GAP_LIMIT, f"without it, the observer has a block of the new committee after {took:.2f} s")
        snapshot = self.scratch / f"killed-{version}"
        stored = self.new.ask("snapshot", "--config", victim.config, "--to", snapshot)["height"]
        say(f"killed {victim.name} when it had executed block {activation}; its ledger ends at block {stored}")
        self.restart(victim, self.new)
        wait("the version on every node", lambda: all(n.status().get("protocolVersion") == version for n in self.nodes))
        if FIRST_ACTIONS.get(version):
            # These proposals stay undecided, and a validator may have only four such (V4).
            proposer = self.validators[version % 3]
            accepted = first.submit(self.first_action(proposer, version))[0] == 200
            self.check(accepted, f"the first action of version {version} is now valid")
        return activation

    def change_parameter(self) -> None:
        """The released client lists the open change, and approves it."""
        first = self.nodes[0]
        self.new.run("validator", "propose", "parameter", *PARAMETER, *self.as_validator(0))
        listed = self.old.ask("validator", "list", "--socket", first.socket)
        shown = self.old.run("validator", "status", "--socket", first.socket)
        self.old.run("validator", "list", "--socket", first.socket)
        self.old.run("status", "--socket", first.socket)
        self.check(
            len(listed["validators"]) == 4 and PARAMETER[0] in shown,
            "the released client runs validator list, validator status and status with a parameter change open",
        )
        self.approve_newest(self.old)

        def changed() -> bool:
            listed = self.new.ask("query", "parameters", "--socket", first.socket)["parameters"]
            return PARAMETER in [(entry["name"], int(entry["value"])) for entry in listed]

        self.check(wait("the new value", changed), "the parameter change succeeds")

    # The released client

    def use_released_client(self, heights: dict[str, int]) -> None:
        node, alice = self.nodes[0], self.key("alice").public.hex()
        receipt, future = self.trade()
        self.check(receipt["fills"], f"the released client trades {future} in block {receipt['height']}")
        signing = ["--key", self.key("alice").path, "--socket", node.socket]
        self.old.run("transfer", "--to", self.key("bob").public.hex(), "--amount", 1, "--proven", *signing)
        withdrawal = self.old.ask("withdraw", "--amount", 10, "--destination", "a test", *signing)["withdrawals"][0]
        for query in [["position", alice], ["oracle"], ["liquidations"]]:
            self.old.run("query", *query, "--socket", node.socket)
        for view in ["book", "trades"]:
            self.old.run(view, future, "--socket", node.socket)
        proofs = {
            "an account": ["account", alice, "--proof"],
            "a receipt": ["transaction", receipt["transaction"], "--proof"],
            "a certificate": ["certificate", "latest"],
            **{name: ["block", height, "--proof"] for name, height in heights.items()},
            "a block of the new executable": ["block", receipt["height"], "--proof"],
            "an instrument": ["instrument", future, "--proof"],
            "a withdrawal": ["withdrawal", withdrawal, "--proof"],
        }
        for name, query in proofs.items():
            proof = self.old.run("query", *query, "--socket", node.socket, "--json")
            own = self.old.attempt(
                "verify", "-", "--chain", self.chain.hex(), "--group-key", self.group_key, text=proof
            )
            command = [sys.executable, self.options.verifier, self.chain.hex(), self.group_key]
            other = subprocess.run(command, input=proof, capture_output=True, text=True, check=False)
            self.check(
                own.returncode == 0 and other.returncode == 0,
                f"the released executable and verify.py verify {name} {own.stderr}{other.stderr}".strip(),
            )

    def trade(self) -> tuple[Any, str]:
        """A trade at the mark of the last future. The replay's prices may be old for a moment, so it tries again."""
        node = self.nodes[0]

        def attempt() -> tuple[Any, str] | None:
            listed = self.old.ask("query", "instrument", "--socket", node.socket)["instruments"]
            futures = [one for one in listed if one["kind"] == "future" and one["state"] == "open" and one["markPrice"]]
            if not futures:
                return None
            future = max(futures, key=lambda one: (one["expiry"], one["name"]))
            mark = float(future["markPrice"])
            # A bid that stayed in the book would take the next attempt's offer.
            for name, side, price, life in [
                ("maker1", "sell", mark * 1.001, "gtc"),
                ("alice", "buy", mark * 1.01, "ioc"),
            ]:
                order = ["--side", side, "--instrument", future["name"], "--quantity", "0.1", "--price", int(price)]
                order += ["--time-in-force", life]
                signing = ["--key", self.key(name).path, "--socket", node.socket]
                done = self.old.attempt("order", "place", *order, *signing, "--proven", "--json")
            receipt = json.loads(done.stdout) if done.returncode == 0 else {}
            return (receipt, future["name"]) if receipt.get("fills") and receipt["proof"]["receipt"] else None

        return wait("a trade of the released client", attempt, 30, 0.5)

    # Results

    def check_replay(self, replay: subprocess.Popen[bytes]) -> list[Receipt]:
        """Waits for the replay's end; gives the receipts that it got."""
        while replay.poll() is None:
            say(f"the replay goes on at height {self.nodes[0].height()}")
            deadline = time.monotonic() + 15
            while replay.poll() is None and time.monotonic() < deadline:
                time.sleep(0.2)
        output = (self.scratch / "replay.log").read_text()
        require(replay.returncode == 0, f"the replay ended with {replay.returncode}:\n{output[-2000:]}")
        report = json.JSONDecoder().raw_decode(output, output.index("{"))[0]
        for warning in report["warnings"]:
            if "too late to be compared" not in warning:
                say(f"the replay warns: {warning}")
        receipts = [receipt for tap in self.taps for receipt in tap.receipts]
        self.check(
            report["unknown"] == 0 and len(set(receipts)) == report["transactions"],
            f"the replay sent {report['transactions']} transactions, made {report['trades']} trades, saw "
            f"{len(report['settlements'])} expiries settle, and got {len(set(receipts))} receipts",
        )
        return receipts

    def start_fresh_node(self) -> Node:
        fresh = Node(self.scratch / "fresh")
        listen = f"127.0.0.1:{free_port()}"
        self.new.run("init", "--home", fresh.home, "--role", "observer", "--listen", listen, "--unencrypted")
        shutil.copy(self.folder / "genesis.json", fresh.home)
        self.children.append(self.new.start(fresh.home))
        return fresh

    def check_chain(self, clients: Clients, replayed: list[Receipt]) -> None:
        height = max(node.height() for node in self.nodes)
        roots = {node.root(height) for node in self.nodes}
        self.check(len(roots) == 1, f"all five nodes have the state root {' '.join(roots)} at height {height}")
        gap, since = clients.longest_gap()
        self.check(gap <= GAP_LIMIT, f"the longest gap in finality is {gap:.2f} s (limit 2 s), after block {since}")
        slowest = clients.slowest()
        say(f"the slowest transfer took {slowest.heard - slowest.sent:.2f} s, in block {slowest.receipt.height}")
        keys = {node.status()["groupKey"] for node in self.nodes}
        wait(
            "new certificates",
            lambda: all(node.get("/v1/certificates/latest")["height"] > height for node in self.nodes),
        )
        self.check(keys == {self.group_key}, f"the group key is still {self.group_key}, and certifies new blocks")
        say("a fresh node replays the chain from genesis")
        fresh = self.start_fresh_node()
        seen = 0
        while seen < height:
            time.sleep(3)
            seen = fresh.height_above(seen)
            say(f"it is at height {min(height, seen)} of {height}")
        same = {fresh.root(height)} == roots and fresh.get("/v1/blocks/1?consistency=local")
        self.check(same, f"a fresh node replays from genesis to the same root at height {height}")
        self.check(not clients.refused, f"{len(clients.refused)} transfers were refused {''.join(clients.refused[:1])}")
        receipts = replayed + [one.receipt for one in clients.acknowledged]
        for node in [*self.nodes, fresh]:
            lost = [one for one in receipts if node.receipt(one.transaction) != one]
            first = f", such as {lost[0]}" if lost else ""
            self.check(
                not lost, f"{node.name} has lost {len(lost)} of {len(receipts)} acknowledged transactions{first}"
            )

    def run_replay(self) -> None:
        replay = self.start()
        clients = self.start_clients()
        try:
            heights = {"a block of the release": self.nodes[0].height()}
            self.replace_all()
            for version in range(self.released + 1, self.newest + 1):
                activation = self.activate(version)
                heights[f"the block before version {version}"] = activation - 1
                heights[f"the activation block of version {version}"] = activation
            self.check(replay.poll() is None, f"all nodes are new and at version {self.newest} during the replay")
            self.change_parameter()
            self.use_released_client(heights)
            replayed = self.check_replay(replay)
        finally:
            clients.stop()
        self.check_chain(clients, replayed)

    def found_with_own_prices(self) -> LeveragedAccounts:
        self.found("--no-instruments", "--clock-rate", 1, "--clock-start", CLOCK_START)
        return LeveragedAccounts(self.old, self.validators, self.folder / "keys")

    def install_and_activate(self) -> None:
        self.install_intermediate_releases()
        for node in self.nodes:
            self.replace(node, self.new)
        for version in range(self.released + 1, self.newest + 1):
            self.activate(version)

    def run_exits(self) -> None:
        """A network of its own, because it moves the price on which the leveraged accounts stand."""
        accounts = self.found_with_own_prices()
        exits = WaitingExits(accounts, self.check)
        clients = self.start_clients()
        try:
            if self.released < MARKET_STOP_VERSION:
                say(f"protocol version {self.released} has no market stops, so this network is left out")
                return
            exits.place()
            self.install_and_activate()
            exits.check_kept()
            exits.close_by_hand()
            exits.let_lease_run_out()
            exits.rise()
            exits.fall()
        finally:
            exits.stop_renewing()
            clients.stop()
            accounts.stop()
        self.check_chain(clients, [])

    def run_leveraged(self) -> None:
        """A network of its own, because the replay's prices liquidate accounts under any rules."""
        accounts = self.found_with_own_prices()
        clients = self.start_clients()
        try:
            accounts.open()
            butterfly = Butterfly(accounts, self.check) if self.released < SMILE_SHAPES_VERSION else None
            if butterfly:
                butterfly.open()
            liquidation = OpenLiquidation(accounts, self.check) if self.released >= GOVERNANCE_VERSION else None
            if liquidation:
                liquidation.begin()
            allowance = FullAllowance(accounts, self.check) if self.released >= ALLOWANCE_VERSION else None
            if allowance:
                allowance.fill()
            self.install_and_activate()
            accounts.check_kept(self.check, earlier_calls=1 if liquidation else 0)
            if allowance:
                allowance.check_full("after the upgrade")
            if butterfly:
                butterfly.check_notice()
            if liquidation:
                liquidation.finish()
            if allowance:
                allowance.widen()
            if self.released < MARGIN_FLOOR_VERSION:
                accounts.check_notice(self.check)
            Quorum(self.new, accounts, self.check).govern()
        finally:
            clients.stop()
            accounts.stop()
        self.check_chain(clients, [])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--old", type=Path, required=True, help="the released executable")
    parser.add_argument("--through", type=Path, action="append", default=[], help="a release to install on the way")
    parser.add_argument("--new", type=Path, required=True, help="the executable to upgrade to")
    parser.add_argument("--verifier", type=Path, required=True, help="the release's docs/examples/verify.py")
    parser.add_argument("--data", type=Path, required=True, help="option chains; the generated tape if it is absent")
    parser.add_argument("--seconds", type=int, default=120, help="length of the replay (default: 120)")
    runs = {"exits": Upgrade.run_exits, "leveraged": Upgrade.run_leveraged, "replay": Upgrade.run_replay}
    parser.add_argument("--only", choices=runs, help="upgrade only this one of the test's networks")
    options = parser.parse_args()
    if not 60 <= options.seconds <= 400:
        parser.error(f"--seconds is {options.seconds}, but must be from 60 to 400")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    failed = []
    for run in [runs[options.only]] if options.only else runs.values():
        scratch = Path(tempfile.mkdtemp(prefix="nvu-"))
        upgrade = Upgrade(options, scratch)
        try:
            run(upgrade)
        except Failure as failure:
            upgrade.check(False, str(failure))
        finally:
            upgrade.stop()
        if upgrade.failures:
            failed.append(f"An upgrade failed {len(upgrade.failures)} checks. Its nodes and logs are in {scratch}.")
        else:
            shutil.rmtree(scratch)
    if failed:
        sys.exit("\n".join(failed))
    say("the upgrade passed")


if __name__ == "__main__":
    main()
