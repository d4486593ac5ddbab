"""Sets up a host's vault watcher or payer: its Ethereum key, its settings and its service.

Every step first looks at what the host has, so a second run finishes an interrupted one.
"""

from __future__ import annotations

import json
from pathlib import Path

from .novation_host import SETTINGS, Host
from .novation_settings import RUNTIME, provide_password
from .novation_vault import HEADING, Refusal, Settings, SettingsFile

PROGRAM = Path("/opt/novation-vault/bin/novation-vault")
PACKAGED_UNITS = Path("/usr/lib/systemd/system")
LOCAL_UNITS = Path("/etc/systemd/system")
# The name of each program, and what its key needs.
ROLES = {
    "watch": (
        "watcher",
        "It must be a freezer of the vault, by `deploy --freezer` or `set_freezer`, and hold 1 ether.",
    ),
    "pay": ("payer", "It needs ether for gas."),
}


class VaultService:
    """Collects whether it `has_changed` anything, the `differences` of its file, and `notes` on what is left to do."""

    def __init__(self, host: Host, program: str, settings: Settings, is_dry_run: bool) -> None:
        self.has_changed: bool = False
        self.differences: list[dict[str, str]] = []
        self.notes: list[str] = []
        self._host: Host = host
        self._program: str = program
        self._name: str = ROLES[program][0]
        self._unit: str = f"novation-vault-{program}.service"
        options = f"--node {RUNTIME / 'novation.sock'} {settings.further_options}"
        self._settings: Settings = settings._replace(further_options=options)
        self._is_dry_run: bool = is_dry_run
        self._key_file: Path = SETTINGS / f"vault-{program}.key"
        self._password_file: Path = self._key_file.with_suffix(".password")
        self._file: SettingsFile = SettingsFile(SETTINGS / f"vault-{program}.env", self._settings)

    def set_up(self) -> None:
        if not (PACKAGED_UNITS / self._unit).exists():
            raise Refusal(f"This host's release has no unit for the vault's {self._name}. Run upgrade.yml first.")
        if not (self._key_file.exists() and PROGRAM.exists()):
            self.has_changed = True
            if self._is_dry_run:
                return
            self._make_key()
        if self._settings.vault:
            self._provide_service()
        else:
            self._note_key()

    def end(self) -> None:
        """A program that was set up by hand is left alone. The key stays, because it holds ether."""
        is_own = self._file.present_text.startswith(HEADING)
        if is_own and (self._host.is_active(self._unit) or self._host.is_enabled(self._unit)):
            self.has_changed = True
            if not self._is_dry_run:
                self._host.require("systemctl", "disable", "--now", self._unit)

    def _make_key(self) -> None:
        provide_password(self._password_file)
        self._host.require(str(PROGRAM), "new-key", str(self._key_file), "--password-file", str(self._password_file))

    def _note_key(self) -> None:
        try:
            key = f"has the address 0x{json.loads(self._key_file.read_text())['address']}"
        except (ValueError, LookupError, TypeError):
            key = f"is {self._key_file}"
        self.notes.append(f"The {self._name}'s key {key}. {ROLES[self._program][1]}")

    def _provide_service(self) -> None:
        # A key that the guardian has not named yet is reported by every run, also one that changes nothing.
        self._check()
        # Release 0.6.0 had its operators copy an example there, which would hide the packaged unit and its watchdog.
        copy = LOCAL_UNITS / self._unit
        has_copy = copy.is_file() and not copy.is_symlink() and copy.read_text().startswith("# An example unit")
        is_running = self._host.is_active(self._unit) and self._unit not in self._host.outdated_services()
        if self._file.is_written and is_running and self._host.is_enabled(self._unit) and not has_copy:
            return
        self.has_changed = True
        self.differences += self._file.differences
        if self._is_dry_run:
            return
        self._file.write()
        if has_copy:
            self._host.require("systemctl", "disable", self._unit)
            copy.replace(copy.with_name(copy.name + ".previous"))
            self._host.require("systemctl", "daemon-reload")
        self._host.require("systemctl", "enable", self._unit)
        if failure := self._host.restart(self._unit):
            raise Refusal(failure)

    def _check(self) -> None:
        """Tries the settings before they replace any that work. The service outlasts a problem of its node or key."""
        key = ("--key", str(self._key_file), "--password-file", str(self._password_file))
        command = (str(PROGRAM), self._program, "--check", *key, *self._settings.options)
        is_sound, _, errors = self._host.capture(*command, environment=self._settings.environment)
        problems = [line for line in errors.splitlines() if line.startswith("problem (")]
        if not is_sound and not problems:
            raise Refusal(f"The {self._name} could not work with these settings, so they were not written.\n{errors}")
        for problem in problems:
            self._host.warn(f"The vault's {self._name} cannot work yet: {problem}")
        if problems:
            self._note_key()
