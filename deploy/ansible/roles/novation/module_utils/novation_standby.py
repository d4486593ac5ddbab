"""The two steps that make a host a standby: the validators' nominations, and its own declaration that it is ready."""

from __future__ import annotations

from typing import Any

from .novation_host import NODE, Host
from .novation_invitation import asks_for_invitation
from .novation_settings import sign
from .novation_turn import UNCONFIRMED, wait


def may_nominate(roster: dict[str, Any], own_key: str, host_keys: list[str]) -> bool:
    """Whether this host is one of a quorum that the playbook can vote for. An operator key is not on the host.

    With fewer, the first nomination would fix the candidate's details, such as its operator, before the other operators
    have agreed on them.
    """
    seated = [row["publicKey"] for row in roster.get("validators", []) if not row.get("operatorKey")]
    voters = [key for key in seated if key in host_keys]
    return own_key in voters and len(voters) >= roster["quorum"]


def needs_nomination(roster: dict[str, Any], name: str, key: str, address: str) -> bool:
    """False also while another key has the candidate's name or address, which the chain would refuse."""
    rivals = [
        row
        for row in roster["validators"] + roster["standbys"]
        if row["publicKey"] == key or row["name"] == name or row["address"] == address
    ]
    return all(row["publicKey"] == key and row["state"] == "nominated" for row in rivals)


def nominate(host: Host, own_key: str, host_keys: list[str], candidates: list[str], is_dry_run: bool) -> bool:
    """Nominates the candidates, given as NAME=KEY@HOST:PORT, that are no standbys yet. Returns whether it voted."""
    roster = host.ask("validator", "list")
    if not may_nominate(roster, own_key, host_keys):
        return False
    has_voted = False
    for line in candidates:
        name, _, rest = line.rpartition("=")
        key, _, address = rest.partition("@")
        if not needs_nomination(roster, name, key, address):
            continue
        failure = "" if is_dry_run else sign(host, "validator", "nominate", name, key, address)
        has_voted |= not failure
        # The validators vote at the same time, so the chain refuses those that come after the quorum.
        if failure and needs_nomination(host.ask("validator", "list") or roster, name, key, address):
            host.warn(f"A nomination of {name} failed: {failure}")
    return has_voted


def awaits_declaration(host: Host, key: str, seconds: int) -> bool:
    """Whether the chain lists this host as a new standby that is not ready.

    A node that this run has started cannot tell before it has caught up, so that is waited for. One without peers is
    not, because its network may not have been started yet, unless an invitation shows that it has.
    """

    def lag() -> str:
        status = host.ask("status")
        if not status:
            # A node restarts itself once it has confirmed its invitation.
            return "The node does not answer." if host.is_active(NODE) else ""
        is_invited = any(text.startswith(UNCONFIRMED) for text in status["warnings"]) and not asks_for_invitation(
            status
        )
        is_fetching = status["syncing"] and (status["peers"] > 0 or is_invited)
        return f"The node is still catching up, at height {status['height']}." if is_fetching else ""

    if found := wait(lag, seconds):
        host.warn(f"{found} If it is a new standby, a later run declares it ready.")
        return False
    return any(
        row["publicKey"] == key and row["state"] == "standby" and not row["removals"] and not row["failures"]
        for row in host.ask("validator", "list").get("standbys", [])
    )


def declare_ready(host: Host, key: str, seconds: int) -> str:
    """Signs the declaration once the safety check lacks nothing else. Returns why that failed, or an empty string."""

    def obstacle() -> str:
        status = host.ask("status")
        if not status or status["syncing"]:
            return "The node is not in sync."
        # A node of a network that cannot heal has no such check.
        own = [row for row in status.get("healing", {}).get("standbys", []) if row["publicKey"] == key]
        return "\n".join(found["reason"] for row in own for found in row["obstacles"] if found["kind"] != "standing")

    return wait(obstacle, seconds) or sign(host, "validator", "rejoin")
