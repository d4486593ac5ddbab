"""The processes of a vault's test network: validators, and the services beside them."""

import os
import shlex
import sys
import urllib.request
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TypeVar

sys.path.append(str(Path(__file__).resolve().parents[1] / "Soak"))

from artifacts import ROOT
from child import Child
from cluster import Validator
from network import Program, free_port, wait

Value = TypeVar("Value")

EXECUTABLE: Path = Path(os.environ.get("NOVATION_EXECUTABLE", ROOT / ".build/bin/novation"))
# Only ends a test that hangs. The longest usual wait is a payment period of one minute.
PATIENCE_SECONDS: int = 240


def eventually(what: str, probe: Callable[[], Value | None], pause: float = 0.25) -> Value:
    """The first true value of `probe`. The pause is long, because a probe takes processor time from what it awaits."""
    return wait(what, probe, PATIENCE_SECONDS, pause)


def install_vault_program(home: Path) -> Program:
    """Makes `novation-vault` in `home`, as pip would, but from this checkout's sources."""
    path = home / "novation-vault"
    python, sources = shlex.quote(sys.executable), shlex.quote(str(ROOT / "Sources/SDK/Python"))
    path.write_text(f'#!/bin/sh\nPYTHONPATH={sources} exec {python} -B -m novation.vault "$@"\n')
    path.chmod(0o755)
    return Program(path, home)


class Service(Child):
    """An attester, a payer or a watcher, with a listener for its metrics."""

    def __init__(self, name: str, program: Program, arguments: Sequence[object], folder: Path) -> None:
        self._address: str = f"127.0.0.1:{free_port()}"
        super().__init__(name, program, [*arguments, "--metrics-listen", self._address], folder / f"{name}.log")

    def metrics(self) -> dict[str, float]:
        """By name with labels. Empty while the service does not listen."""
        self.check_running()
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with opener.open(f"http://{self._address}/metrics", timeout=30) as response:
                lines = response.read().decode().splitlines()
        except OSError:
            return {}
        samples = (line.rpartition(" ") for line in lines if line and not line.startswith("#"))
        return {name: float(value) for name, _, value in samples}

    def problems(self) -> set[str] | None:
        """The kinds of its present problems. None while the service does not listen."""
        prefix = 'novation_service_problems{kind="'
        counts = {name: count for name, count in self.metrics().items() if name.startswith(prefix)}
        return {name[len(prefix) : -2] for name, count in counts.items() if count} if counts else None

    def wait_for_problem(self, kind: str) -> None:
        eventually(f"a problem of kind {kind} at {self.name}", lambda: kind in (self.problems() or ()))

    def wait_until_untroubled(self) -> None:
        eventually(f"{self.name} to have no problem", lambda: self.problems() == set())

    def wait_for_metric(self, name: str, value: float) -> None:
        eventually(f"{name} to be {value:g} at {self.name}", lambda: self.metrics().get(name) == value)


class Member(Validator):
    """A validator with a new home and an attestation key. With `genesis`, it joins a running network."""

    def __init__(self, home: Path, program: Program, genesis: Path | None = None) -> None:
        super().__init__(home, program)
        self.address: str = f"127.0.0.1:{free_port()}"
        joining = ["--genesis", genesis] if genesis else []
        made = program.ask("init", "--home", home, "--listen", self.address, "--unencrypted", *joining)
        self.public_key: str = made["publicKey"]
        self.joining_line: str = made["joiningLine"]
        self.identity_key: Path = Path(made["identity"])
        attestation = program.ask("key", "new", f"{home.name}-attestation", "--unencrypted")
        self.attestation_key: Path = Path(attestation["path"])
        self.attestation_public_key: str = attestation["publicKey"]

    def vote(self, *words: object) -> dict[str, object]:
        """Runs a command with the validator's voting key, and returns the receipt."""
        return dict(self.program.ask(*words, "--key", self.identity_key, "--socket", self.socket, "--timeout", "4m"))
