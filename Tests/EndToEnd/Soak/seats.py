"""A network whose validators are replaced one after another, as docs/validator-changes.md describes."""

import math
import shutil
import time
from collections.abc import Callable
from pathlib import Path

from cluster import Cluster, Validator
from network import Program, free_port, require, wait


class ChangingCluster(Cluster):
    """Four validators, oldest first, and one new node that follows the chain until it takes the oldest one's seat."""

    # Seconds for a new node to replay the whole chain.
    REPLAY_PATIENCE = 600

    def __init__(self, program: Program, folder: Path, seed: int, *options: object) -> None:
        super().__init__(program, folder, seed, *options)
        self._program, self._seed = program, seed
        self._founders = set(self.validators)
        self._lines: dict[Validator, str] = {}
        for validator in self.validators:
            validator.keeps_alive = True

    def start_newcomer(self) -> Validator:
        home = self.folder / f"node{len(self.nodes)}"
        options = ["--genesis", self.folder / "genesis.json", "--listen", f"127.0.0.1:{free_port()}", "--unencrypted"]
        line = self._program.run("init", "--home", home, *options).strip()
        newcomer = Validator(home, self._program, "--synthetic-seed", self._seed)
        newcomer.keeps_alive = True
        self._lines[newcomer] = line
        if self._founders.isdisjoint(self.validators):
            # A joining line is NAME:KEY@HOST:PORT/CHECKSUM, and a peer is its middle part.
            newcomer.configure(peers=[self._lines[self.validators[-1]].partition(":")[2].partition("/")[0]])
        self.nodes.append(newcomer)
        newcomer.start()
        return newcomer

    def wait_until_in_sync(self, newcomer: Validator, check: Callable[[], None]) -> None:
        def is_in_sync() -> bool:
            check()
            return newcomer.has_stored(self.validators[-1].height() - 20)

        wait(f"{newcomer.name} to catch up", is_in_sync, self.REPLAY_PATIENCE, 0.5)

    def replace_oldest(self, newcomer: Validator) -> float:
        """The three others vote. Returns the seconds from the last approval until the change is in force."""
        oldest, proposer, second, last = self.validators
        self.vote(proposer, "propose", "replace", oldest.name, self._lines[newcomer])
        changes = proposer.get("/v1/validators").get("changes")
        require(changes, f"{proposer.name} does not list the change that it proposed")
        number = max(change["id"] for change in changes)
        self.vote(second, "approve", number)
        began = time.monotonic()
        self.vote(last, "approve", number, "--wait")
        self.validators = [proposer, second, last, newcomer]
        return time.monotonic() - began

    def retire(self, former: Validator) -> None:
        """Stops a node that has lost its seat, and deletes its ledger. Its log stays."""
        former.healthy_since = math.inf
        former.terminate()
        shutil.rmtree(former.home / "ledger")

    def identity_key(self, validator: Validator) -> Path:
        return validator.home / ("identity.key" if validator in self._founders else "keys/identity.key")

    def vote(self, validator: Validator, *words: object) -> None:
        self._program.run("validator", *words, "--key", self.identity_key(validator), "--socket", validator.socket)
