"""A host's turn in a rolling restart: when its node may stop, and when it counts as back."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from .novation_host import FEEDER, NODE, Host

POLL_SECONDS = 0.5
# A feeder that has stopped counts for up to six seconds more, because its node still publishes its last line.
LAPSE_SECONDS = 7
# A smaller network needs every validator for each block.
VALIDATORS_WITH_A_SPARE = 4
# A node runs on without a listener whose port is taken, and has a warning that begins like this.
UNBOUND_LISTENER = "a listener is waiting for its address"
# So does the warning of a node that has not reached the block of an invitation, or has none.
UNCONFIRMED = "unconfirmed"


def wait(obstacle: Callable[[], str], seconds: int) -> str:
    """Polls until there is no obstacle. Returns the last one if time runs out, and else an empty string."""
    deadline = time.monotonic() + seconds
    while (found := obstacle()) and time.monotonic() < deadline:
        time.sleep(POLL_SECONDS)
    return found


def open_markets(status: dict[str, Any]) -> list[dict[str, Any]]:
    """The underlyings that trade on the validators' own prices."""
    return [row for row in status.get("underlyings", []) if row["condition"] == "open" and row["fedValidators"]]


class Contribution:
    """Whether the chain has shown this validator's votes and prices since the first look at it."""

    def __init__(self, host: Host, index: int) -> None:
        self.has_voted: bool = False
        self.has_priced: bool = False
        self._host: Host = host
        self._index: int = index
        self._previous: tuple[int, int, int] | None = None

    def look(self) -> None:
        rows = self._host.ask("validator", "status").get("validators", [])
        own = next((row for row in rows if row["index"] == self._index), None)
        if not own or not own["record"]:
            return
        record = own["record"]
        # Certificates hold only the fastest votes, so a distant validator shows by the blocks that it leads.
        votes, led, priced = own["votes"], record["led"] - record["missed"], record["rounds"] - record["absent"]
        if self._previous:
            votes_before, led_before, priced_before = self._previous
            self.has_voted |= votes > votes_before or led > led_before
            self.has_priced |= priced > priced_before
        self._previous = (votes, led, priced)


class Departure:
    """Asks the node whether the network can do without it, or without its feeder."""

    def __init__(self, host: Host) -> None:
        self._host: Host = host
        self._warnings: list[str] = []

    def refusal_of_node(self, seconds: int, allow_stall: bool) -> str:
        """Waits until the node may stop. Returns why it may not, with the remedy, or an empty string."""
        if not self._host.is_active(NODE):
            return ""
        if self._is_indispensable():
            if allow_stall:
                return ""
            return (
                "A network of fewer than four validators stalls while one restarts, so it is never safe to stop. "
                "To accept the pause, add -e novation_allow_stall=true."
            )
        return self._refusal("node", NODE, seconds)

    def refusal_of_feeder(self, seconds: int) -> str:
        """The same for the feeder alone. A network that needs every validator has no better moment to wait for."""
        return "" if self._is_indispensable() else self._refusal("feeder", FEEDER, seconds)

    def _is_indispensable(self) -> bool:
        status = self._host.ask("status")
        return status.get("role") == "validator" and status["validators"] < VALIDATORS_WITH_A_SPARE

    def _refusal(self, noun: str, unit: str, seconds: int) -> str:
        def reasons() -> str:
            return "\n".join(
                found["reason"] for found in self._obstacles() if unit == NODE or found["kind"] == "prices"
            )

        if obstacle := wait(reasons, seconds):
            return (
                f"The {noun} was left running, because the network needs it:\n{obstacle}\n"
                "Remove that cause, and run the playbook again; --limit lets you begin with another host. "
                f"If this {noun} is the faulty one, stop it with `systemctl stop {unit}` first."
            )
        for warning in self._warnings if unit == NODE else []:
            self._host.warn(f"While this node is down, {warning}")
        return ""

    def _obstacles(self) -> list[dict[str, str]]:
        """The verdict that `novation validator safe-to-stop` prints."""
        status = self._host.ask("status")
        verdict = status.get("safeToStop")
        if not verdict:
            return [{"kind": "blocks", "reason": "the node does not answer whether it is safe to stop"}]
        if "obstacles" not in verdict:
            return [{"kind": "blocks", "reason": "the node is more than one release older; install each one in turn"}]
        self._warnings = [found["reason"] for found in verdict.get("warnings", [])]
        return list(verdict["obstacles"])


class Return:
    """Decides whether a node is back. Create it before the restart, when it notes whether the markets have prices."""

    def __init__(self, host: Host, needs_prices: bool) -> None:
        self._host: Host = host
        self._version: str = host.version()
        self._has_feeder: bool = host.is_enabled(FEEDER) or host.is_active(FEEDER)
        # While no market has prices, the chain cannot show that one feeder works.
        self._needs_prices: bool = needs_prices or bool(open_markets(host.ask("status")))
        self._first_height: int | None = None
        self._contribution: Contribution | None = None

    def obstacle(self) -> str:
        """What is still missing, or an empty string."""
        status = self._host.ask("status")
        if not status:
            return f"The node does not answer. Its log ends with:\n{self._host.log(NODE)}"
        if status["version"] != self._version:
            return f"The node runs release {status['version']}, and not the installed {self._version}."
        for warning in status["warnings"]:
            if warning.startswith((UNBOUND_LISTENER, UNCONFIRMED)):
                return str(warning)
        if status["syncing"]:
            self._first_height = self._contribution = None
            return f"The node is still catching up, at height {status['height']}."
        if self._first_height is None:
            self._first_height = status["height"]
        if self._has_feeder and not self._host.is_active(FEEDER):
            return f"The feeder does not run. Its log ends with:\n{self._host.log(FEEDER)}"
        if status["height"] == self._first_height:
            return f"The node sees no new blocks. It has {status['peers']} peers."
        return self._obstacle_as_validator(status) if status["role"] == "validator" else ""

    def _obstacle_as_validator(self, status: dict[str, Any]) -> str:
        self._contribution = self._contribution or Contribution(self._host, status["index"])
        self._contribution.look()
        if not self._contribution.has_voted:
            return "The validator follows the chain, but does not vote."
        if status["shares"]["own"] == "missing":
            return "The validator has no share of the group key."
        if self._has_feeder and (self._needs_prices or open_markets(status)) and not self._contribution.has_priced:
            return f"The chain has no prices from this validator. Its feeder's log ends with:\n{self._host.log(FEEDER)}"
        return ""
