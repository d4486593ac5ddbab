"""The validators of a soak, run as children of this process."""

import json
import re
import signal
import subprocess
import time
from collections.abc import Mapping
from pathlib import Path

from network import Failure, Key, Node, Program, require


class Validator(Node):
    def __init__(self, home: Path, program: Program, market_seed: int) -> None:
        super().__init__(home)
        self.program = program
        self.log = home / "log"
        self.process: subprocess.Popen[bytes] | None = None
        # When it last recovered from a fault, in monotonic seconds; infinite during a fault.
        self.healthy_since = float("inf")
        self._market_seed = market_seed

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

    def start(self) -> None:
        """Call this on the main thread: the kernel kills the node when the calling thread ends, however it ends."""
        node = [self.program.path, "start", "--config", self.config, "--synthetic-seed", self._market_seed]
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *map(str, node)],
                env=self.program.environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def send(self, number: signal.Signals) -> None:
        if self.process is not None:
            self.process.send_signal(number)

    def kill(self) -> None:
        self.send(signal.SIGKILL)
        if self.process is not None:
            self.process.wait()
        self.process = None

    def terminate(self) -> None:
        """Stops it as a service manager does, and expects a clean exit."""
        if self.process is None:
            return
        self.process.terminate()
        try:
            code = self.process.wait(30)
        except subprocess.TimeoutExpired:
            raise Failure(f"{self.name} still runs 30 s after SIGTERM") from None
        self.process = None
        require(code == 0, f"{self.name} exited with {code} after SIGTERM")

    def check_running(self) -> None:
        if self.process is not None and (code := self.process.poll()) is not None:
            last = self.log.read_text(errors="replace").splitlines()[-5:]
            raise Failure("\n".join([f"{self.name} exited by itself with {code}:", *last]))

    def has_stored(self, height: int) -> bool:
        return bool(self.status().get("storedHeight", -1) >= height)

    def is_ready(self) -> bool:
        """In sync, and holding its share of the group key."""
        return self.request("/readyz", seconds=5)[0] == 200


class Cluster:
    """A new devnet of four validators, not yet running."""

    def __init__(self, program: Program, folder: Path, seed: int) -> None:
        self.folder = folder
        try:
            self.chain = bytes.fromhex(
                program.ask("devnet", "up", "--dir", folder, "--detach", "--seed", seed)["chainId"]
            )
        finally:
            program.attempt("devnet", "down", "--dir", folder)
        self.validators = [Validator(folder / f"node{number}", program, seed) for number in range(4)]
        # Never restarted, so that a leak has the whole run to show.
        self.survivor = self.validators[0]

    def key(self, name: str) -> Key:
        return Key(self.folder / "keys" / f"{name}.key")

    def check_running(self) -> None:
        for validator in self.validators:
            validator.check_running()

    def kill(self) -> None:
        for validator in self.validators:
            validator.kill()

    def alarming_log_lines(self) -> list[str]:
        """Errors, and accusations of a peer: no validator here is dishonest."""
        pattern = re.compile(r"\S+ (error|critical) |.*peer violated the protocol")
        return [
            f"{validator.name}: {line}"
            for validator in self.validators
            for line in validator.log.read_text(errors="replace").splitlines()
            if pattern.match(line)
        ]
