"""Invitations: how a running host makes one, and how a host that joins or has lost its disk takes it."""

from __future__ import annotations

import json
import re
import tempfile
from typing import Any

from .novation_host import EXECUTABLE, NODE, Host
from .novation_turn import UNCONFIRMED, wait

# Earlier releases neither make nor take invitations, and join with the genesis alone.
FIRST_RELEASE = (0, 7)
# The warning of an unconfirmed node names this command if waiting cannot help.
COMMAND = "novation invite"
# A node can invite only while it is in sync, which it may briefly not be.
INVITE_SECONDS = 15


class Refusal(Exception):
    """Novation's own words."""


def knows_invitations(release: str) -> bool:
    return tuple(map(int, re.findall(r"\d+", release)[:2])) >= FIRST_RELEASE


def asks_for_invitation(status: dict[str, Any]) -> bool:
    """False for a node that is still on its way to its invitation's block, which a new one would only restart."""
    return any(text.startswith(UNCONFIRMED) and COMMAND in text for text in status.get("warnings", []))


def invite(host: Host) -> str:
    """The text of a new invitation from this host's node."""
    answer = ""

    def failure() -> str:
        nonlocal answer
        is_done, answer = host.run(EXECUTABLE, "invite", "--json")
        return "" if is_done else answer or "The command failed without a message."

    if reason := wait(failure, INVITE_SECONDS):
        raise Refusal(reason)
    return str(json.loads(answer)["invitation"])


def join(host: Host, invitation: bytes, chain: str) -> dict[str, Any]:
    """Installs the invitation, and its genesis if the host has none. Returns the report of `novation init`.

    A node reads its invitation only when it starts. An unconfirmed one does not vote, so it can restart at any time.
    """
    with tempfile.NamedTemporaryFile(suffix="-invitation") as file:
        file.write(invitation)
        file.flush()
        options = ["--chain", chain] if chain else []
        is_done, answer = host.run(EXECUTABLE, "init", "--service", "--join", file.name, *options, "--json")
        if not is_done:
            raise Refusal(answer.replace(file.name, "the invitation"))
    if asks_for_invitation(host.ask("status")) and (failure := host.restart(NODE)):
        raise Refusal(failure)
    return dict(json.loads(answer))


def settings_of(seat: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """What an invitation says about a seat, by the sections and keys of novation.toml."""
    return {
        "network": {
            "gateways": seat["gateways"],
            "gateway_transactions_per_second": seat["gatewayTransactionsPerSecond"],
        },
        "consensus": {"minimum_block_interval": seat["minimumBlockInterval"]},
    }
