"""The options with which the playbook founds a network. This needs only the role's module, not Ansible."""

import runpy
import sys
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

ROLE: Path = Path(__file__).resolve().parents[3] / "deploy/ansible/roles/novation"
IMPORTS: list[str] = [f"ansible.module_utils.{name}" for name in ("basic", "novation_host", "novation_settings")]


def options(**terms: Any) -> list[str]:
    with mock.patch.dict(sys.modules, dict.fromkeys(IMPORTS, mock.Mock())):
        module = runpy.run_path(str(ROLE / "library/novation_genesis.py"))
    return list(module["options_of"](None, {"custodian": "a", "listing_authority": "b", **terms}, []))


class GenesisTests(unittest.TestCase):
    def test_a_network_has_sealing_unless_its_inventory_declines(self) -> None:
        for terms, expected in (
            ({}, "--sealing"),
            ({"sealing": True}, "--sealing"),
            ({"sealing": False}, "--no-sealing"),
        ):
            self.assertEqual([option for option in options(**terms) if "sealing" in option], [expected])
