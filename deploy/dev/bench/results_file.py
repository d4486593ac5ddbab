"""The JSON file of a run: what was measured on what, every sample, and the reports behind them."""

import hashlib
import json
import os
import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import systems
from measure import Session
from systems import BenchError
from table import Result


def digest(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def describe_machine() -> dict[str, Any]:
    processors = Path("/proc/cpuinfo").read_text()
    model = re.search(r"(?m)^model name\s*: (.+)", processors)
    return {
        "processor": model[1] if model else os.uname().machine,
        "hasIFMA": "avx512ifma" in processors,
        "cores": len(os.sched_getaffinity(0)),
        "gibibytes": round(os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGESIZE") / 2**30),
    }


class ResultsFile:
    def __init__(self, path: Path, session: Session, rounds: int) -> None:
        self._path: Path = path
        self._session: Session = session
        self._rounds: int = rounds
        self._digests: dict[str, str] = {system: digest(file) for system, file in session.executables.items()}
        # Samples may be mixed only if all of this is equal, and each system has the same executable.
        self.setting: dict[str, Any] = describe_machine() | {
            "release": systems.run([session.executables["new"], "--version"], 30).strip(),
            "seconds": session.seconds,
            "diskSeconds": session.disk_seconds,
            "accounts": session.accounts,
            "upgradesHouses": session.upgrades_houses,
        }

    def load(self) -> None:
        """Gives the session what an earlier run has measured. Without a file there is nothing to give."""
        if not self._path.exists():
            return
        earlier = json.loads(self._path.read_text())
        digests: dict[str, str] = earlier.get("digests", {})
        changed = [name for name, value in self.setting.items() if earlier.get(name) != value]
        changed += [
            f"the executable {name}" for name, value in self._digests.items() if digests.get(name, value) != value
        ]
        if changed:
            raise BenchError(f"cannot resume {self._path}, because these differ: {', '.join(changed)}")
        self._digests |= digests
        for name, values in earlier["samples"].items():
            figure, _, system = name.partition("/")
            self._session.samples[figure, system] = values
        self._session.reports = earlier["runs"]
        self._session.failures = earlier["failures"]

    def save(self, results: Sequence[Result]) -> None:
        session = self._session
        document = {
            **self.setting,
            "rounds": self._rounds,
            "executables": {system: str(path) for system, path in session.executables.items()},
            "digests": self._digests,
            "failures": session.failures,
            "table": [result.document() for result in results],
            "samples": {f"{figure}/{system}": values for (figure, system), values in session.samples.items()},
            "runs": session.reports,
        }
        self._path.write_text(json.dumps(document, indent=2) + "\n")
