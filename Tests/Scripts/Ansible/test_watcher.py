"""How the role sets up a vault's watcher and payer. test-vault.sh does that on a real host."""

import importlib
import json
import re
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

ROOT: Path = Path(__file__).resolve().parents[3]
ROLE: Path = ROOT / "deploy/ansible/roles/novation"
with mock.patch.object(sys, "path", [str(ROLE), *sys.path]):
    WATCHER: Any = importlib.import_module("module_utils.novation_watcher")

ADDRESS: str = "0x" + "12" * 20
SECRET: str = "an-api-key"
URL: str = f"https://ethereum.invalid/v3/{SECRET}"
UNIT: str = "novation-vault-watch.service"


class Host:
    """Its key files hold only an address, and its `commands` are noted."""

    def __init__(self) -> None:
        self.commands: list[tuple[str, ...]] = []
        self.warnings: list[str] = []
        self.complaint: str = ""
        self.starts: int = 0
        self._is_on: bool = False

    def warn(self, text: str) -> None:
        self.warnings.append(text)

    def require(self, *command: str) -> str:
        self.commands.append(command)
        if command[1] == "new-key":
            Path(command[2]).write_text(json.dumps({"address": "aB" * 20}))
        if command[1] in ("enable", "disable"):
            self._is_on = command[1] == "enable"
        return ""

    def capture(self, *command: str, environment: dict[str, str]) -> tuple[bool, str, str]:
        self.commands.append(command)
        return not self.complaint, "", self.complaint

    def is_active(self, unit: str) -> bool:
        return self._is_on

    is_enabled = is_active

    def outdated_services(self) -> list[str]:
        return []

    def restart(self, unit: str) -> str:
        self.starts += 1
        return ""


class WatcherTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder: Path = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.local: Path = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file: Path = self.folder / "vault-watch.env"
        self.host: Host = Host()
        places: dict[str, Any] = {
            "SETTINGS": self.folder,
            "PACKAGED_UNITS": ROOT / "systemd",
            "LOCAL_UNITS": self.local,
        }
        self.enterContext(mock.patch.multiple(WATCHER, PROGRAM=Path(sys.executable), **places))

    def service(self, vault: str = ADDRESS, url: str = URL, is_dry_run: bool = False) -> Any:
        return WATCHER.VaultService(self.host, "watch", WATCHER.Settings(vault, url, 1, "--every 2"), is_dry_run)

    def play(self, **changes: Any) -> Any:
        service = self.service(**changes)
        service.set_up()
        return service

    def test_before_the_deployment_it_only_makes_the_key_and_names_its_address(self) -> None:
        for has_changed in (True, False):
            service = self.play(vault="")
            self.assertEqual((service.has_changed, self.host.starts), (has_changed, 0))
            self.assertIn("0x" + "aB" * 20, service.notes[0])

    def test_a_first_run_starts_it_with_private_settings_and_a_second_changes_nothing(self) -> None:
        first, second = self.play(), self.play()
        self.assertEqual((first.has_changed, second.has_changed, second.notes, self.host.starts), (True, False, [], 1))
        self.assertIn(
            "OPTIONS='--ethereum-chain 1 --node /run/novation/novation.sock --every 2'", self.file.read_text()
        )
        self.assertNotIn(SECRET, str([first.differences, self.host.commands]))
        for path in (self.file, self.folder / "vault-watch.password"):
            self.assertEqual(path.stat().st_mode & 0o777, 0o600)

    def test_a_dry_run_changes_nothing(self) -> None:
        self.assertTrue(self.play(is_dry_run=True).has_changed)
        self.assertEqual(list(self.folder.iterdir()), [])
        self.play()
        self.assertTrue(self.play(url="http://127.0.0.1:1", is_dry_run=True).has_changed)
        self.assertEqual((URL in self.file.read_text(), self.host.starts), (True, 1))

    def test_settings_that_fail_their_check_replace_none_that_work(self) -> None:
        self.play()
        self.host.complaint = "error: the Ethereum node http://127.0.0.1:1 does not answer"
        with self.assertRaisesRegex(WATCHER.Refusal, "does not answer"):
            self.play(url="http://127.0.0.1:1")
        self.assertEqual((URL in self.file.read_text(), self.host.starts), (True, 1))

    def test_a_key_that_cannot_freeze_is_reported_by_every_run(self) -> None:
        self.host.complaint = "problem (duty): key: the vault's freeze is refused: not a freezer\nerror: ..."
        for runs in (1, 2):
            self.assertIn("set_freezer", self.play().notes[0])
            self.assertEqual((len(self.host.warnings), self.host.starts), (runs, 1))

    def test_the_copied_example_of_0_6_0_gives_way_to_the_packaged_unit(self) -> None:
        self.play()
        (self.local / UNIT).write_text("# An example unit for the vault's watcher\n")
        self.assertTrue(self.play().has_changed)
        self.assertEqual(([path.name for path in self.local.iterdir()], self.host.starts), ([f"{UNIT}.previous"], 2))

    def test_a_release_without_the_unit_is_refused(self) -> None:
        with (
            mock.patch.object(WATCHER, "PACKAGED_UNITS", self.local),
            self.assertRaisesRegex(WATCHER.Refusal, "upgrade"),
        ):
            self.play()

    def test_it_ends_only_a_service_that_it_has_set_up(self) -> None:
        self.play()
        own = self.file.read_text()
        for text, is_active in (("NOVATION_VAULT=\n", True), (own, False)):
            self.file.write_text(text)
            self.service().end()
            self.assertEqual(self.host.is_active(UNIT), is_active)

    def test_hosts_install_the_versions_that_are_tested(self) -> None:
        pin = re.compile(r"[\w.-]+==[\w.]+")
        tested = set(pin.findall((ROOT / "deploy/dev/vault-tools.sh").read_text().lower()))
        installed = set(pin.findall((ROLE / "files/vault-constraints.txt").read_text().lower()))
        self.assertEqual(installed - tested, set())
        self.assertIn("web3", {name.partition("==")[0] for name in installed})
