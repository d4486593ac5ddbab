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
    """A running validator that adds one price to the chain between any two looks."""

    def __init__(self, verdict: dict[str, Any] | None, validators: int = 4, fed: int = 4) -> None:
        market = {"name": "BTC", "condition": "open", "fedValidators": fed}
        status = {"role": "validator", "index": 0, "validators": validators, "quorum": 3, "underlyings": [market]}
        self.warnings: list[str] = []
        self._status: dict[str, Any] = {**status, "safeToStop": verdict} if verdict else {}
        self._rounds: int = 0

    def is_active(self, unit: str) -> bool:
        return True

    def warn(self, text: str) -> None:
        self.warnings.append(text)

    def ask(self, *arguments: str) -> dict[str, Any]:
        self._rounds += 1
        record = {"led": 0, "missed": 0, "rounds": self._rounds, "absent": 0}
        return (
            self._status if arguments == ("status",) else {"validators": [{"index": 0, "votes": 0, "record": record}]}
        )


def verdict(*kinds: str) -> dict[str, Any]:
    return {"safe": not kinds, "obstacles": [{"kind": kind, "reason": f"too few {kind}"} for kind in kinds]}


def refusals(host: Host, allow_stall: bool = False) -> tuple[str, str]:
    """Those of the node and of its feeder."""
    with mock.patch.object(TURN, "PRICE_SECONDS", 0):
        return TURN.Departure(host).refusal_of_node(0, allow_stall), TURN.Departure(host).refusal_of_feeder(0)


class DepartureTests(unittest.TestCase):
    def test_the_nodes_word_is_final(self) -> None:
        self.assertEqual(refusals(Host(verdict(), fed=3)), ("", ""))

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

    def test_the_role_guards_prices_for_a_node_of_0_5_0(self) -> None:
        safe = {"safe": True, "reason": "the others have a quorum"}
        self.assertEqual(refusals(Host(safe)), ("", ""))
        for refusal in refusals(Host(safe, fed=3)):
            self.assertIn("too few publish prices for BTC", refusal)
        self.assertIn("beta is down", refusals(Host({"safe": False, "reason": "beta is down"}))[0])

    def test_a_small_network_needs_permission_for_its_nodes_alone(self) -> None:
        host = Host(verdict("blocks", "prices"), validators=3)
        self.assertIn("novation_allow_stall", refusals(host)[0])
        self.assertEqual(refusals(host, allow_stall=True), ("", ""))
