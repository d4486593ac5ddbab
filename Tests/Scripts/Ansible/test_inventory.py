"""Mistakes that the playbooks find without a host. This calls the role's filter, and does not need Ansible."""

import runpy
import tempfile
import unittest
from pathlib import Path
from typing import Any

ROLE: Path = Path(__file__).resolve().parents[3] / "deploy/ansible/roles/novation"
FILTER: dict[str, Any] = runpy.run_path(str(ROLE / "filter_plugins/novation_inventory.py"))
DEFAULTS: dict[str, Any] = {
    "novation_format": "auto",
    "novation_found": {},
    "novation_genesis": "genesis.json",
    "novation_chain": "",
    "novation_port": 7470,
    "novation_gateways": [],
    "novation_settings": {},
    "novation_host_settings": {},
    "novation_feeder_settings": {},
}


class InventoryTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.source = self.folder / "inventory.yml"
        self.source.touch()
        self.groups = {"novation_validators": ["alpha", "spare"], "novation_standbys": ["spare"]}
        self.found: dict[str, Any] = {"name": "example", "key_host": "alpha"}

    def hostvars(self, variables: dict[str, Any]) -> dict[str, Any]:
        values = {"inventory_dir": str(self.folder), "novation_found": self.found, **variables}
        return {host: values for hosts in self.groups.values() for host in hosts}

    def mistakes(self, **variables: Any) -> str:
        sources = [str(self.source), "alpha,"]
        return "\n".join(FILTER["mistakes"](self.groups, self.hostvars(variables), DEFAULTS, sources))

    def doubts(self, **variables: Any) -> str:
        """Also requires that the inventory is accepted."""
        self.assertEqual(self.mistakes(**variables), "")
        return "\n".join(FILTER["doubts"](self.groups, self.hostvars(variables), [str(self.source)]))

    def test_the_founding_terms_bind_only_until_there_is_a_genesis(self) -> None:
        self.assertEqual(self.mistakes(), "")
        self.found = {"key_host": "retired"}
        self.assertIn("key_host is retired, which is no validator or observer", self.mistakes())
        (self.folder / "genesis.json").touch()
        self.assertEqual(self.mistakes(), "")

    def test_standbys_must_have_the_validators_settings(self) -> None:
        self.groups["novation_validators"] = ["alpha"]
        self.assertIn("spare does not become a standby", self.doubts())

    def test_a_mistyped_group_of_standbys_gets_a_warning(self) -> None:
        self.groups["novation_standby"] = self.groups.pop("novation_standbys")
        self.assertIn("Did you mean novation_standbys?", self.doubts())

    def test_standbys_alone_found_nothing(self) -> None:
        self.groups["novation_standbys"] = ["alpha", "spare"]
        self.assertIn("that are no standbys", self.mistakes())

    def test_a_leading_zero_is_refused_in_the_terms_of_a_new_network(self) -> None:
        self.source.write_text("novation_found: {name: example, insurance: 0100000, key_host: alpha}\n")
        self.found["insurance"] = 0o100000
        self.assertIn("novation_found.insurance is 0100000, which YAML reads as 32768", self.mistakes())
        (self.folder / "genesis.json").touch()
        self.assertIn("novation_found.insurance is 0100000", self.doubts())

    def test_a_leading_zero_gets_a_warning_in_any_other_variable_and_file(self) -> None:
        file = self.folder / "host_vars/alpha/own.yml"
        file.parent.mkdir(parents=True)
        file.write_text("novation_port: 07470\nnovation_settings:\n  ledger:\n    keep_blocks: 01_000\n")
        found = self.doubts(novation_port=0o7470, novation_settings={"ledger": {"keep_blocks": 0o1000}})
        self.assertIn("novation_port is 07470", found)
        self.assertIn("novation_settings.ledger.keep_blocks is 01_000", found)

    def test_a_number_that_means_what_it_says_passes(self) -> None:
        self.source.write_text("# insurance: 0100000\ninsurance: 100000\nhouse_capital: 00\n")
        self.found.update(insurance=100000, house_capital=0)
        self.assertEqual(self.doubts(), "")
