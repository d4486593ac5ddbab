"""The validators of a soak, run as children of this process."""

import json
import re
import time
from collections.abc import Mapping
from pathlib import Path

from child import Child
from network import Key, Node, Program, wait


class Validator(Node, Child):
    def __init__(self, home: Path, program: Program, *options: object) -> None:
        Node.__init__(self, home)
        Child.__init__(self, home.name, program, ["start", "--config", self.config, *options], home / "log")
        # When it last recovered from a fault, in monotonic seconds; infinite during a fault.
        self.healthy_since = float("inf")

    @property
    def is_healthy(self) -> bool:
        return self.healthy_since <= time.monotonic()

    def set_ledger_options(self, options: Mapping[str, object]) -> None:
        """Sets keys of the [ledger] section, whether or not the file has them."""
        text = self.config.read_text()
        for name, value in options.items():
            text = re.sub(rf"^{name} = .*\n", "", text, flags=re.MULTILINE)
            text = text.replace("\n[ledger]\n", f"\n[ledger]\n{name} = {json.dumps(value)}\n")
        self.config.write_text(text)
        self.program.run("start", "--config", self.config, "--check")

    def has_stored(self, height: int) -> bool:
        return bool(self.status().get("storedHeight", -1) >= height)

    def is_ready(self) -> bool:
        """In sync, and holding its share of the group key."""
        return self.request("/readyz", seconds=5)[0] == 200


class Cluster:
    """A new devnet of four validators, not yet running. `options` go to `devnet up`."""

    def __init__(self, program: Program, folder: Path, seed: int, *options: object) -> None:
        self.folder = folder
        try:
            self.chain = bytes.fromhex(
                program.ask("devnet", "up", "--dir", folder, "--detach", "--seed", seed, *options)["chainId"]
            )
        finally:
            program.attempt("devnet", "down", "--dir", folder)
        self.validators = [
            Validator(folder / f"node{number}", program, "--synthetic-seed", seed) for number in range(4)
        ]
        # Never restarted, so that a leak has the whole run to show.
        self.survivor = self.validators[0]
        # Every node that has run, with or without a seat.
        self.nodes = list(self.validators)

    def key(self, name: str) -> Key:
        return Key(self.folder / "keys" / f"{name}.key")

    def wait_until_ready(self) -> None:
        def is_ready() -> bool:
            self.check_running()
            has_prices = self.survivor.get("/v1/instruments").get("instruments", [{}])[-1].get("markPrice")
            return bool(has_prices) and all(validator.is_ready() for validator in self.validators)

        wait("the validators to be ready", is_ready, pause=0.5)
        for validator in self.validators:
            validator.healthy_since = time.monotonic()

    def check_running(self) -> None:
        for node in self.nodes:
            node.check_running()

    def kill(self) -> None:
        for node in self.nodes:
            node.kill()

    def alarming_log_lines(self) -> list[str]:
        """Errors, and accusations of a peer: no validator here is dishonest."""
        pattern = re.compile(r"\S+ (error|critical) |.*peer violated the protocol")
        return [
            f"{node.name}: {line}"
            for node in self.nodes
            for line in node.log.read_text(errors="replace").splitlines()
            if pattern.match(line)
        ]
