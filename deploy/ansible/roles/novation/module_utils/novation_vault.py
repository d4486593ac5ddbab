"""Sets up a host's vault attester: its key, that key's entry on the chain, its settings and its service.

Every step first looks at what the host and the chain have, so a second run finishes an interrupted one.
"""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any, NamedTuple

from .novation_host import ATTESTER, EXECUTABLE, NODE, SETTINGS, Host
from .novation_settings import key_credentials, provide_password, sign
from .novation_turn import wait

SOURCE = "usdc-vault"
URL_VARIABLE = "NOVATION_ETHEREUM"
HEADING = "# Ansible writes this file from its inventory, and replaces any change that is made here.\n"
# The kinds of problem that an attester works in spite of. A frozen vault must not keep an operator from changing a URL.
TOLERATED_PROBLEMS = ("funds", "external", "fallback", "clock")


class Refusal(Exception):
    """A service cannot be set up as the inventory says. The text gives the reason and the remedy."""


class Settings(NamedTuple):
    """What the inventory says. Its check has made sure that no value holds a quotation mark or a line break."""

    vault: str
    # It may hold an API key, so it goes into no command line, message or diff.
    url: str
    ethereum_chain: int
    further_options: str

    @property
    def options(self) -> list[str]:
        return ["--ethereum-chain", str(self.ethereum_chain), *self.further_options.split()]

    @property
    def environment(self) -> dict[str, str]:
        return {"NOVATION_VAULT": self.vault, URL_VARIABLE: self.url}

    @property
    def text(self) -> str:
        """The unit's environment file."""
        variables = {**self.environment, "OPTIONS": " ".join(self.options)}
        return HEADING + "".join(f"{name}='{value}'\n" for name, value in variables.items())


def without_url(text: str) -> str:
    """An environment file as a diff may show it."""
    return "".join(line for line in text.splitlines(keepends=True) if URL_VARIABLE not in line)


class SettingsFile:
    """A unit's environment file, as it is and as the inventory wants it."""

    def __init__(self, path: Path, settings: Settings) -> None:
        self._path: Path = path
        self._text: str = settings.text

    @property
    def present_text(self) -> str:
        return self._path.read_text(errors="replace") if self._path.exists() else ""

    @property
    def is_written(self) -> bool:
        return self.present_text == self._text and self._path.stat().st_mode & 0o077 == 0

    @property
    def differences(self) -> list[dict[str, str]]:
        """In the form of Ansible's `diff`."""
        if self.present_text == self._text:
            return []
        headers = {"before_header": str(self._path), "after_header": str(self._path)}
        return [{**headers, "before": without_url(self.present_text), "after": without_url(self._text)}]

    def write(self) -> None:
        """Only root can read the file, because systemd reads it for the service."""
        if self.is_written:
            return
        draft = self._path.with_name(self._path.name + ".new")
        draft.unlink(missing_ok=True)
        with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
            file.write(self._text)
            file.flush()
            os.fsync(file)
        draft.replace(self._path)


class Attester:
    """Collects whether it `has_changed` anything, the `differences` of its file, and `notes` on what is left to do."""

    def __init__(self, host: Host, identity_key: str, settings: Settings, is_dry_run: bool) -> None:
        self.has_changed: bool = False
        self.differences: list[dict[str, str]] = []
        self.notes: list[str] = []
        self._host: Host = host
        self._identity_key: str = identity_key
        self._settings: Settings = settings
        self._is_dry_run: bool = is_dry_run
        self._key_file: Path = SETTINGS / "attestation.key"
        self._settings_file: Path = SETTINGS / "vault-attest.env"

    def set_up(self, seconds: int) -> None:
        """Waits at most `seconds` for a node that is catching up."""
        member = self._own_entry(seconds)
        if member is None:
            return
        is_key_new = not self._key_file.exists()
        if is_key_new:
            self.has_changed = True
            if self._is_dry_run:
                return
            self._make_key()
        key = json.loads(self._host.require(EXECUTABLE, "key", "show", str(self._key_file), "--json"))["publicKey"]
        if member.get("attestationKey") == key or self._name_key(key, member, is_key_new):
            self._provide_service()

    # The chain.

    def _own_entry(self, seconds: int) -> dict[str, Any] | None:
        """This host's row among the validators and standbys. Without one, a note says why."""

        def lag() -> str:
            # A node without peers is not waited for, because its network may not have been started yet.
            status = self._host.ask("status")
            return "catching up" if status and status["syncing"] and status["peers"] > 0 else ""

        is_in_sync = self._host.is_active(NODE) and not wait(lag, seconds)
        parameters = self._host.ask("query", "parameters") if is_in_sync else {}
        roster = self._host.ask("validator", "list") if parameters else {}
        if not roster:
            self.notes.append("The attester was not set up, because the node is not in sync. A later run does that.")
            return None
        self._require_vault_source(parameters)
        members = roster["validators"] + [row for row in roster["standbys"] if row["state"] != "nominated"]
        own = next((row for row in members if row["publicKey"] == self._identity_key), None)
        if own is None:
            self.notes.append("Only a validator or standby has an attester. Run the playbook again once this is one.")
        return own

    def _require_vault_source(self, parameters: dict[str, Any]) -> None:
        values = {row["name"]: row["value"] for row in parameters["market"]["parameters"]}
        sources = values.get("custody.sources", "").split(",")
        if not any(name == SOURCE or name.startswith(f"{SOURCE}-") for name in sources):
            raise Refusal(f"This network has no custody source {SOURCE}, so it has no vault. Leave novation_vault out.")

    # The key.

    def _make_key(self) -> None:
        password = self._key_file.with_suffix(".password")
        provide_password(password)
        store = ("--keystore", str(SETTINGS), "--password-file", str(password))
        self._host.require(EXECUTABLE, "key", "new", self._key_file.stem, *store)

    def _name_key(self, key: str, member: dict[str, Any], is_key_new: bool) -> bool:
        """Names the key on the chain, unless that is for the operator to do. Returns whether the chain has it now."""
        if reason := self._reason_not_to_name(member, is_key_new):
            command = f"novation validator attestation-key set {key}"
            self.notes.append(
                f"{reason} To let this host attest, sign `{command}` with the voting key, and run the playbook again."
            )
            return False
        self.has_changed = True
        if self._is_dry_run:
            return False
        if failure := sign(self._host, "validator", "attestation-key", "set", key):
            raise Refusal(f"The attestation key was not named on the chain.\n{failure}")
        return True

    def _reason_not_to_name(self, member: dict[str, Any], is_key_new: bool) -> str:
        if other := member.get("attestationKey"):
            return f"The validator has another attestation key, {other}, which another program may be using."
        # The settings are written only once the chain has the key. So this key was revoked, or it ended with a voting
        # key, and a stolen one must not come back by a routine run.
        if self._settings_file.exists() and not is_key_new:
            return (
                "The chain no longer has this host's attestation key. "
                f"If it may have been stolen, delete {self._key_file}, and the next run makes a new one."
            )
        if member.get("operatorKey"):
            return "The validator votes with an operator key, which is not on the host."
        return ""

    # The service.

    def _provide_service(self) -> None:
        file = SettingsFile(self._settings_file, self._settings)
        is_running = self._host.is_active(ATTESTER) and ATTESTER not in self._host.outdated_services()
        if file.is_written and is_running and self._host.is_enabled(ATTESTER):
            return
        self._check()
        self.has_changed = True
        self.differences += file.differences
        if self._is_dry_run:
            return
        file.write()
        self._host.require("systemctl", "enable", ATTESTER)
        if failure := self._host.restart(ATTESTER):
            raise Refusal(failure)

    def _check(self) -> None:
        """Tries the settings before they replace any that work."""
        command = (EXECUTABLE, "vault", "attest", "--check", "--json", *self._settings.options)
        key = ("--key", "credential:key", "--password-file", "credential:password")
        with key_credentials(self._host, self._key_file.stem) as credentials:
            _, output, errors = self._host.capture(
                *command, *key, environment={**credentials, **self._settings.environment}
            )
        try:
            findings = [row for row in json.loads(output)["checks"] if row["problem"]]
        except (ValueError, LookupError):
            raise Refusal(f"The attester's settings were refused, and were not written.\n{errors or output}") from None
        obstacles = []
        for finding in findings:
            problem = finding["problem"]
            line = f"{finding['subject']}: {problem['reason']}"
            line += f" ({problem['detail']})" if problem["detail"] else ""
            if problem["kind"] in TOLERATED_PROBLEMS:
                self._host.warn(f"The attester's check found a problem. {line}")
            else:
                obstacles.append(line)
        if obstacles:
            advice = (
                "Check novation_vault, novation_ethereum and novation_ethereum_chain. "
                "A new vault can be read only once Ethereum has finalized it, after about fifteen minutes."
            )
            heading = "The attester could not work with these settings, so they were not written."
            raise Refusal("\n".join([heading, *obstacles, advice]))
