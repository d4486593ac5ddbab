"""Which venues the playbook gives a feeder. This calls the role's filter, and does not need Ansible."""

import runpy
import tomllib
import unittest
from pathlib import Path
from typing import Any

DEPLOY: Path = Path(__file__).resolve().parents[3] / "deploy"
FILTER: dict[str, Any] = runpy.run_path(str(DEPLOY / "ansible/roles/novation/filter_plugins/novation_feeder.py"))
SAMPLE: dict[str, str] = tomllib.loads((DEPLOY / "examples/oracle.toml").read_text())["venues"]


class FeederTests(unittest.TestCase):
    def test_a_new_host_gets_the_seven_venues_of_the_sample_and_keeps_them(self) -> None:
        self.assertEqual(len(SAMPLE), 7)
        for present_keys in (None, list(SAMPLE)):
            self.assertEqual(FILTER["with_venues"]({}, present_keys), {"venues": SAMPLE})

    def test_the_inventory_can_leave_a_venue_out(self) -> None:
        found = FILTER["with_venues"]({"venues": {"okx": ""}, "log": {"level": "debug"}}, None)
        self.assertEqual(found, {"venues": SAMPLE | {"okx": ""}, "log": {"level": "debug"}})

    def test_a_file_that_a_released_playbook_wrote_stays_as_it_is(self) -> None:
        self.assertEqual(FILTER["with_venues"]({}, []), {})
        settings = {"venues": {"okx": "https://okx.invalid", "ca_file": "a.pem"}}
        self.assertEqual(FILTER["with_venues"](settings, ["ca_file", "okx"]), settings)
