"""What the role's modules know about the host that they run on: its files, its services and its node's answers.

The modules run on the host's own Python, which may be as old as 3.9.
"""

from __future__ import annotations

import json
import os
import tempfile
from datetime import datetime
from pathlib import Path
from typing import Any

EXECUTABLE = "/usr/bin/novation"
SETTINGS = Path("/etc/novation")
NODE = "novation.service"
FEEDER = "novation-oracle.service"
ATTESTER = "novation-vault-attest.service"
FILE_OF_UNIT = {NODE: "novation.toml", FEEDER: "oracle.toml"}
# A service reads these only at its start, so it is outdated once one of them is newer.
READ_AT_START = {unit: [name] for unit, name in FILE_OF_UNIT.items()}
READ_AT_START[ATTESTER] = ["vault-attest.env", "attestation.key"]
READ_AT_START.update(
    {f"novation-{name}.service": [f"{name}.env", f"{name}.key"] for name in ("vault-watch", "vault-pay")}
)
# The role does not set these up, but they run the same executable, so an upgrade restarts them.
OTHER_SERVICES = [f"novation-{name}@*.service" for name in ("prove", "relay", "shard-sign", "shard-attest", "watch")]


class Host:
    def __init__(self, module: Any) -> None:
        self._module: Any = module

    def capture(self, *command: str, environment: dict[str, str] | None = None) -> tuple[bool, str, str]:
        """Whether the command succeeded, with its standard output and its standard error."""
        code, output, errors = self._module.run_command(
            list(command), environ_update=environment, expand_user_and_vars=False
        )
        return code == 0, output.strip(), errors.strip()

    def run(self, *command: str, environment: dict[str, str] | None = None) -> tuple[bool, str]:
        """Whether the command succeeded, with its output if it did, and with its complaint if it did not."""
        is_done, output, errors = self.capture(*command, environment=environment)
        return is_done, output if is_done else errors or output

    def require(self, *command: str) -> str:
        """The output of a command. Its failure ends the module."""
        is_done, text = self.run(*command)
        if not is_done:
            self._module.fail_json(msg=text)
        return text

    def warn(self, text: str) -> None:
        self._module.warn(text)

    def ask(self, *arguments: str) -> dict[str, Any]:
        """The answer of a `novation` command to the local node. It is empty if the node gives none."""
        is_done, text = self.run(EXECUTABLE, *arguments, "--timeout", "5s", "--json")
        return dict(json.loads(text)) if is_done else {}

    def version(self) -> str:
        """The installed release, which a running node need not have yet. It is empty if there is none."""
        is_done, text = self.run(EXECUTABLE, "--version") if os.path.exists(EXECUTABLE) else (False, "")
        return text if is_done else ""

    def chain_of(self, genesis: bytes) -> str:
        """The chain ID of the genesis with this content."""
        with tempfile.NamedTemporaryFile(suffix="-genesis.json") as file:
            file.write(genesis)
            file.flush()
            return str(json.loads(self.require(EXECUTABLE, "genesis", "check", file.name, "--json"))["chainId"])

    def is_active(self, unit: str) -> bool:
        return self.run("systemctl", "is-active", unit)[0]

    def is_enabled(self, unit: str) -> bool:
        return self.run("systemctl", "is-enabled", unit)[0]

    def restart(self, unit: str) -> str:
        """Starts or restarts a unit. Returns why that failed, or an empty string."""
        if self.run("systemctl", "restart", unit)[0]:
            return ""
        return f"{unit} does not start. Its log ends with:\n{self.log(unit)}"

    def log(self, unit: str) -> str:
        return self.run("journalctl", "--unit", unit, "--lines", "12", "--output", "cat", "--no-pager")[1]

    def outdated_services(self) -> list[str]:
        """The running services whose executable or configuration has been replaced since they started, the node first.

        The host itself tells this, so a run that was interrupted before a restart leaves nothing to remember.
        """
        listing = self.require(
            "systemctl", "list-units", "--plain", "--no-legend", "--state=active", *READ_AT_START, *OTHER_SERVICES
        )
        units = [line.split()[0] for line in listing.splitlines()]
        return sorted(filter(self._is_outdated, units), key=lambda unit: unit != NODE)

    def _is_outdated(self, unit: str) -> bool:
        process = self.require("systemctl", "show", "--value", "--property=MainPID", unit)
        try:
            if os.readlink(f"/proc/{process}/exe").endswith(" (deleted)"):
                return True
            changed_at = max((SETTINGS / name).stat().st_mtime for name in READ_AT_START[unit])
        except (FileNotFoundError, KeyError):
            return False
        start = self.require(
            "systemctl", "show", "--value", "--property=ExecMainStartTimestamp", "--timestamp=us+utc", unit
        )
        _, day, time, _ = start.split()
        return changed_at > datetime.fromisoformat(f"{day}T{time}+00:00").timestamp()
