"""How the role sets up a vault's attester. test-vault.sh does that on real hosts; these tests meet the rarer cases."""

import importlib
import json
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

ROLE: Path = Path(__file__).resolve().parents[3] / "deploy/ansible/roles/novation"
with mock.patch.object(sys, "path", [str(ROLE), *sys.path]):
    VAULT: Any = importlib.import_module("module_utils.novation_vault")
    KEYS: Any = importlib.import_module("module_utils.novation_settings")

ADDRESS: str = "0x" + "12" * 20
SECRET: str = "an-api-key"
URL: str = f"https://ethereum.invalid/v3/{SECRET}"


class Host:
    """A validator's host with a node in sync. Its key files hold only the public key, and its `commands` are noted."""

    def __init__(self, folder: Path) -> None:
        self.commands: list[tuple[str, ...]] = []
        self.warnings: list[str] = []
        self.own: dict[str, Any] = {"publicKey": "identity", "state": "active"}
        self.roster: dict[str, Any] = {"validators": [self.own], "standbys": []}
        self.sources: str = "usdc-vault"
        self.problems: list[str] = []
        self.usage_error: str = ""
        self.checked: dict[str, str] = {}
        self.starts: int = 0
        self.is_outdated: bool = False
        self._folder: Path = folder
        self._key_count: int = 0

    def warn(self, text: str) -> None:
        self.warnings.append(text)

    def ask(self, *arguments: str) -> dict[str, Any]:
        answers: dict[tuple[str, ...], dict[str, Any]] = {
            ("status",): {"syncing": False, "peers": 3},
            ("query", "parameters"): {"market": {"parameters": [{"name": "custody.sources", "value": self.sources}]}},
            ("validator", "list"): self.roster,
        }
        return answers[arguments]

    def require(self, *command: str) -> str:
        self.commands.append(command)
        if command[1:3] == ("key", "new"):
            self._key_count += 1
            (self._folder / f"{command[3]}.key").write_text(f"key-{self._key_count}")
        return json.dumps({"publicKey": Path(command[3]).read_text()}) if command[1:3] == ("key", "show") else ""

    def run(self, *command: str, environment: dict[str, str]) -> tuple[bool, str]:
        self.commands.append(command)
        assert command[1:4] == ("validator", "attestation-key", "set")
        self.own["attestationKey"] = command[4]
        return True, ""

    def capture(self, *command: str, environment: dict[str, str]) -> tuple[bool, str, str]:
        self.commands.append(command)
        self.checked = environment
        if self.usage_error:
            return False, "", self.usage_error
        problems = [{"kind": kind, "reason": f"bad {kind}", "detail": ""} for kind in self.problems]
        checks = [{"subject": "vault", "problem": problem} for problem in [None, *problems]]
        return not problems, json.dumps({"checks": checks}), ""

    def is_active(self, unit: str) -> bool:
        return unit == VAULT.NODE or self.starts > 0

    def is_enabled(self, unit: str) -> bool:
        return ("systemctl", "enable", unit) in self.commands

    def outdated_services(self) -> list[str]:
        return [VAULT.ATTESTER] if self.is_outdated else []

    def restart(self, unit: str) -> str:
        self.starts += 1
        self.is_outdated = False
        return ""


class AttesterTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder: Path = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file: Path = self.folder / "vault-attest.env"
        self.host: Host = Host(self.folder)
        self.enterContext(mock.patch.object(VAULT, "SETTINGS", self.folder))
        self.enterContext(mock.patch.multiple(KEYS, SETTINGS=self.folder, RUNTIME=self.folder / "run"))

    def play(self, url: str = URL, is_dry_run: bool = False) -> Any:
        settings = VAULT.Settings(ADDRESS, url, 1, "--every  2s")
        attester = VAULT.Attester(self.host, "identity", settings, is_dry_run)
        attester.set_up(0)
        return attester

    def test_a_first_run_starts_the_attester_and_a_second_changes_nothing(self) -> None:
        self.assertTrue(self.play().has_changed)
        self.assertEqual(self.host.own["attestationKey"], "key-1")
        self.assertEqual(
            self.file.read_text().splitlines()[1:],
            [f"NOVATION_VAULT='{ADDRESS}'", f"NOVATION_ETHEREUM='{URL}'", "OPTIONS='--ethereum-chain 1 --every 2s'"],
        )
        second = self.play()
        self.assertEqual((second.has_changed, second.notes, self.host.starts), (False, [], 1))

    def test_the_url_is_in_no_command_or_diff_and_only_root_reads_the_secrets(self) -> None:
        differences = self.play().differences + self.play(url=f"{URL}-2").differences
        self.assertEqual(self.host.checked["NOVATION_ETHEREUM"], f"{URL}-2")
        self.assertIn(ADDRESS, str(differences))
        self.assertNotIn(SECRET, str([differences, self.host.commands]))
        self.file.chmod(0o644)
        self.assertTrue(self.play(url=f"{URL}-2").has_changed)
        for path in (self.file, self.folder / "attestation.password"):
            self.assertEqual(path.stat().st_mode & 0o777, 0o600)

    def test_a_dry_run_changes_nothing(self) -> None:
        self.assertTrue(self.play(is_dry_run=True).has_changed)
        self.assertEqual(list(self.folder.iterdir()), [])
        (self.folder / "attestation.key").write_text("key-0")
        self.assertTrue(self.play(is_dry_run=True).has_changed)
        self.assertNotIn("attestationKey", self.host.own)
        self.play()
        self.assertTrue(self.play(url="http://127.0.0.1:1", is_dry_run=True).has_changed)
        self.assertIn(URL, self.file.read_text())
        self.assertEqual(self.host.starts, 1)

    def test_settings_that_fail_their_check_replace_none_that_work(self) -> None:
        self.play()
        self.host.problems = ["external", "duty"]
        with self.assertRaisesRegex(VAULT.Refusal, "vault: bad duty"):
            self.play(url="http://127.0.0.1:1")
        self.host.usage_error = "the address's checksum is wrong"
        with self.assertRaisesRegex(VAULT.Refusal, "checksum is wrong"):
            self.play(url="http://127.0.0.1:1")
        self.assertIn(URL, self.file.read_text())
        self.assertEqual(self.host.starts, 1)

    def test_a_frozen_vault_or_a_shortfall_gets_only_a_warning(self) -> None:
        self.host.problems = ["external", "funds"]
        self.play()
        self.assertEqual((self.host.starts, len(self.host.warnings)), (1, 2))

    def test_a_run_that_ended_before_the_restart_is_finished(self) -> None:
        self.play()
        self.host.is_outdated = True
        self.assertTrue(self.play().has_changed)
        self.assertEqual(self.host.starts, 2)

    def test_an_operator_key_must_name_the_attestation_key(self) -> None:
        self.host.own["operatorKey"] = "elsewhere"
        self.assertIn("novation validator attestation-key set key-1", self.play().notes[0])
        self.assertFalse(self.play().has_changed)
        self.assertEqual(self.host.starts, 0)
        self.host.own["attestationKey"] = "key-1"
        self.assertEqual((self.play().notes, self.host.starts), ([], 1))

    def test_another_attestation_key_is_not_replaced(self) -> None:
        self.host.own["attestationKey"] = "of-the-bank"
        self.assertIn("another attestation key, of-the-bank", self.play().notes[0])
        self.assertEqual((self.host.own["attestationKey"], self.host.starts), ("of-the-bank", 0))

    def test_a_revoked_key_is_not_named_again_but_a_new_one_is(self) -> None:
        self.play()
        del self.host.own["attestationKey"]
        self.assertIn("If it may have been stolen", self.play().notes[0])
        self.assertNotIn("attestationKey", self.host.own)
        (self.folder / "attestation.key").unlink()
        self.play()
        self.assertEqual(self.host.own["attestationKey"], "key-2")

    def test_a_standby_gets_an_attester_once_it_is_enlisted(self) -> None:
        self.host.roster = {"validators": [], "standbys": [self.host.own]}
        self.host.own["state"] = "nominated"
        self.assertIn("Only a validator or standby", self.play().notes[0])
        self.assertEqual(list(self.folder.iterdir()), [])
        self.host.own["state"] = "ready"
        self.assertEqual((self.play().notes, self.host.starts), ([], 1))

    def test_a_node_without_a_quorum_is_left_for_a_later_run(self) -> None:
        self.host.roster = {}
        self.assertIn("A later run", self.play().notes[0])
        self.assertEqual(self.host.commands, [])

    def test_the_network_needs_the_source_of_a_vault(self) -> None:
        for sources in ("none", "bank", "usdc-vaults"):
            self.host.sources = sources
            with self.assertRaisesRegex(VAULT.Refusal, "no custody source usdc-vault"):
                self.play()
        self.assertEqual(self.host.commands, [])
        self.host.sources = "bank,usdc-vault-2"
        self.assertTrue(self.play().has_changed)
