"""When the role nominates a standby and declares it ready. test-lost-disk.sh does both on real nodes."""

import importlib
import sys
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

ROLE: Path = Path(__file__).resolve().parents[3] / "deploy/ansible/roles/novation"
with mock.patch.object(sys, "path", [str(ROLE), *sys.path]):
    STANDBY: Any = importlib.import_module("module_utils.novation_standby")

VALIDATORS: list[str] = ["alpha", "beta", "gamma", "delta"]
NOMINATION: tuple[str, ...] = ("validator", "nominate", "spare", "spare-key", "spare:7470")
IN_SYNC: dict[str, Any] = {"syncing": False, "peers": 4, "height": 100, "warnings": []}
BEHIND: dict[str, Any] = {"syncing": True, "peers": 4, "height": 7, "warnings": []}


def row(name: str, state: str, **more: Any) -> dict[str, Any]:
    found = {"name": name, "publicKey": f"{name}-key", "address": f"{name}:7470", "state": state}
    return {**found, "removals": 0, "failures": 0, **more}


def judged(*kinds: str) -> dict[str, Any]:
    """The status of the standby's node, whose safety check finds obstacles of these kinds."""
    obstacles = [{"kind": kind, "reason": f"it lacks {kind}"} for kind in kinds]
    return {**IN_SYNC, "healing": {"standbys": [{"publicKey": "spare-key", "obstacles": obstacles}]}}


class Host:
    """A node that gives its `statuses` in turn and repeats the last. It lists no validators while it is behind."""

    def __init__(self) -> None:
        self.statuses: list[dict[str, Any]] = [IN_SYNC]
        self.roster: dict[str, Any] = {
            "quorum": 3,
            "validators": [row(name, "active") for name in VALIDATORS],
            "standbys": [],
        }
        self.warnings: list[str] = []

    def warn(self, text: str) -> None:
        self.warnings.append(text)

    def is_active(self, unit: str) -> bool:
        return True

    def ask(self, *arguments: str) -> dict[str, Any]:
        if arguments == ("status",):
            return self.statuses.pop(0) if len(self.statuses) > 1 else self.statuses[0]
        return {} if self.statuses[0]["syncing"] else self.roster


class StandbyTests(unittest.TestCase):
    def setUp(self) -> None:
        self.host = Host()
        self.sign = self.enterContext(mock.patch.object(STANDBY, "sign", return_value=""))
        self.enterContext(mock.patch("time.sleep"))

    def nominate(self, hosts: list[str] = VALIDATORS, is_dry_run: bool = False) -> bool:
        keys = [f"{name}-key" for name in [*hosts, "spare"]]
        return bool(STANDBY.nominate(self.host, "alpha-key", keys, ["spare=spare-key@spare:7470"], is_dry_run))

    def test_a_quorum_of_hosts_nominates(self) -> None:
        self.assertTrue(self.nominate(VALIDATORS[:3]))
        self.sign.assert_called_once_with(self.host, *NOMINATION)

    def test_fewer_hosts_leave_the_vote_to_the_operators(self) -> None:
        self.assertFalse(self.nominate(VALIDATORS[:2]))
        self.host.roster["validators"][2]["operatorKey"] = "elsewhere"
        self.assertFalse(self.nominate(VALIDATORS[:3]))
        self.sign.assert_not_called()

    def test_a_dry_run_signs_nothing(self) -> None:
        self.assertTrue(self.nominate(is_dry_run=True))
        self.sign.assert_not_called()

    def test_only_an_open_nomination_is_joined(self) -> None:
        for listed in (row("spare", "ready"), row("spare", "resting"), row("spare", "nominated", publicKey="lost")):
            self.host.roster["standbys"] = [listed]
            self.assertFalse(self.nominate(), listed)
        self.host.roster["standbys"] = [row("spare", "nominated")]
        self.assertTrue(self.nominate())

    def test_a_refused_vote_gets_a_warning_unless_the_quorum_came_first(self) -> None:
        def overtaken(*arguments: Any) -> str:
            self.host.roster["standbys"] = [row("spare", "standby")]
            return "standbyDecided"

        self.sign.side_effect = ["wrong password"]
        self.assertFalse(self.nominate())
        self.sign.side_effect = overtaken
        self.assertFalse(self.nominate())
        self.assertEqual(self.host.warnings, ["A nomination of spare failed: wrong password"])

    def test_a_standby_that_has_just_started_is_waited_for(self) -> None:
        self.host.roster["standbys"] = [row("spare", "standby")]
        self.host.statuses = [BEHIND, BEHIND, IN_SYNC]
        self.assertTrue(STANDBY.awaits_declaration(self.host, "spare-key", 60))

    def test_an_invited_standby_is_waited_for_through_its_restart(self) -> None:
        self.host.roster["standbys"] = [row("spare", "standby")]
        self.host.statuses = [{**BEHIND, "peers": 0, "warnings": ["unconfirmed: it fetches block 90"]}, {}, IN_SYNC]
        self.assertTrue(STANDBY.awaits_declaration(self.host, "spare-key", 60))

    def test_a_long_chain_gets_a_warning_and_a_network_that_has_not_started_none(self) -> None:
        self.host.statuses = [{**BEHIND, "peers": 0}]
        self.assertFalse(STANDBY.awaits_declaration(self.host, "spare-key", 0))
        self.assertEqual(self.host.warnings, [])
        self.host.statuses = [BEHIND]
        self.assertFalse(STANDBY.awaits_declaration(self.host, "spare-key", 0))
        self.assertIn("a later run declares it ready", self.host.warnings[0])

    def test_a_standby_with_a_history_is_left_alone(self) -> None:
        for listed in (row("spare", "ready"), row("spare", "standby", removals=1), row("spare", "standby", failures=3)):
            self.host.roster["standbys"] = [listed]
            self.assertFalse(STANDBY.awaits_declaration(self.host, "spare-key", 0), listed)

    def test_the_declaration_waits_for_the_nodes_check(self) -> None:
        self.host.statuses = [judged("standing", "prices")]
        self.assertEqual(STANDBY.declare_ready(self.host, "spare-key", 0), "it lacks prices")
        self.sign.assert_not_called()
        self.host.statuses.append(judged("standing"))
        self.assertEqual(STANDBY.declare_ready(self.host, "spare-key", 60), "")
        self.sign.assert_called_once_with(self.host, "validator", "rejoin")

    def test_a_node_of_0_5_0_needs_only_to_be_in_sync(self) -> None:
        self.assertEqual(STANDBY.declare_ready(self.host, "spare-key", 0), "")
        self.sign.assert_called_once_with(self.host, "validator", "rejoin")
