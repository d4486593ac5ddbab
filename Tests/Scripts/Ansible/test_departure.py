"""How the role reads a node's verdict on a stop. The container tests ask real nodes; these give it rarer answers."""

import importlib
import sys
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

ROLE: Path = Path(__file__).resolve().parents[3] / "deploy/ansible/roles/novation"
with mock.patch.object(sys, "path", [str(ROLE), *sys.path]):
    TURN: Any = importlib.import_module("module_utils.novation_turn")


class Host:
    """A running validator."""

    def __init__(self, verdict: dict[str, Any] | None, validators: int = 4) -> None:
        status = {"role": "validator", "validators": validators}
        self.warnings: list[str] = []
        self._status: dict[str, Any] = {**status, "safeToStop": verdict} if verdict else {}

    def is_active(self, unit: str) -> bool:
        return True

    def warn(self, text: str) -> None:
        self.warnings.append(text)

    def ask(self, *arguments: str) -> dict[str, Any]:
        return self._status


def verdict(*kinds: str) -> dict[str, Any]:
    return {"safe": not kinds, "obstacles": [{"kind": kind, "reason": f"too few {kind}"} for kind in kinds]}


def refusals(host: Host, allow_stall: bool = False) -> tuple[str, str]:
    """Those of the node and of its feeder."""
    return TURN.Departure(host).refusal_of_node(0, allow_stall), TURN.Departure(host).refusal_of_feeder(0)


class DepartureTests(unittest.TestCase):
    def test_the_nodes_word_is_final(self) -> None:
        self.assertEqual(refusals(Host(verdict())), ("", ""))

    def test_every_obstacle_keeps_the_node_and_only_prices_keep_the_feeder(self) -> None:
        node, feeder = refusals(Host(verdict("blocks", "prices", "novelties")))
        self.assertIn("too few blocks\ntoo few prices\ntoo few novelties", node)
        self.assertIn("needs it:\ntoo few prices\nRemove", feeder)
        self.assertEqual(refusals(Host(verdict("blocks")))[1], "")

    def test_a_warning_is_passed_on(self) -> None:
        host = Host({**verdict(), "warnings": [{"kind": "gateways", "reason": "nobody serves the gateway"}]})
        self.assertEqual(refusals(host), ("", ""))
        self.assertEqual(host.warnings, ["While this node is down, nobody serves the gateway"])

    def test_a_node_that_does_not_answer_keeps_running(self) -> None:
        self.assertIn("does not answer", refusals(Host(None))[0])

    def test_a_small_network_needs_permission_for_its_nodes_alone(self) -> None:
        host = Host(verdict("blocks", "prices"), validators=3)
        self.assertIn("novation_allow_stall", refusals(host)[0])
        self.assertEqual(refusals(host, allow_stall=True), ("", ""))
