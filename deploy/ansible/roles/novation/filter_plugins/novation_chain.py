"""Filters that compare an inventory with its chain, say what to do about each difference, and choose who invites.

The chain knows a validator or standby by its key and address, and only a vote changes them. A run that gave such a
host another key or port would seem to succeed, and leave the network one validator short. So that is refused.

The groups say only what a host begins as. Self-healing swaps validators and standbys, and needs no change here.
"""

from __future__ import annotations

import base64
import ipaddress
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

# A smaller network replaces nobody.
VALIDATORS_THAT_HEAL = 4
RESTORE = "copy your backup of /etc/novation to the host, and run the playbook again"
ALLOW = "-e novation_allow_new_key=true"


class Member(NamedTuple):
    """A validator or standby, as the chain lists it."""

    name: str
    key: str
    address: str
    # "seated", or a standby's state: nominated, standby, resting or ready.
    state: str

    @property
    def is_seated(self) -> bool:
        return self.state == "seated"

    def __str__(self) -> str:
        return f"the {'validator' if self.is_seated else 'standby'} {self.name}"


class Node(NamedTuple):
    """A host of this run. The inventory gives the first five fields, and `novation_facts` the others."""

    name: str
    # validator, standby or observer
    role: str
    address: str
    listen: str
    allows_new_key: bool
    key: str = ""
    # The keys that it had before its rotations.
    retired_keys: Sequence[str] = ()
    chain: str = ""
    has_genesis: bool = False
    present_listen: str = ""
    # What its node knows of the chain. It is empty unless the node runs and is in sync.
    view: Mapping[str, Any] = {}
    # Whether it has yet to get a ledger.
    is_empty: bool = False
    # Whether its node runs a release that has invitations.
    knows_invitations: bool = False
    asks_for_invitation: bool = False

    @property
    def words(self) -> str:
        """How the commands of every release name a newcomer."""
        return f"{self.name} {self.key} {self.address}"

    @property
    def moves_listener(self) -> bool:
        """Whether this run would change the port or the address family of a node that has joined its chain."""
        before, after = ((port(text), text.startswith("[")) for text in (self.present_listen, self.listen))
        return self.has_genesis and self.present_listen != "" and before != after


def port(address: str) -> str:
    return address.rpartition(":")[2]


def numeric_host(address: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        return ipaddress.ip_address(address.rpartition(":")[0].strip("[]"))
    except ValueError:
        return None


def answers_at(listen: str, published: str) -> bool:
    """Whether peers that dial the published address can reach this listener without a forwarded port."""
    is_other_family = published.startswith("[") and isinstance(numeric_host(listen), ipaddress.IPv4Address)
    return port(listen) == port(published) and not is_other_family


def members_of(view: Mapping[str, Any]) -> list[Member]:
    seated = [Member(row["name"], row["publicKey"], row["address"], "seated") for row in view["validators"]]
    return seated + [Member(row["name"], row["publicKey"], row["address"], row["state"]) for row in view["standbys"]]


def founders_of(genesis: str) -> list[Member]:
    """The validators of a genesis in base64. The hosts judge whether the file is valid."""
    try:
        rows = json.loads(base64.b64decode(genesis))["validators"]
        return [Member(row["name"], row["key"].lower(), row["address"], "seated") for row in rows]
    except (ValueError, LookupError, TypeError, AttributeError):
        return []


def saved_keys(folder: str, names: Sequence[str]) -> dict[str, str]:
    """The keys that earlier runs have saved for these hosts."""
    texts = {name: Path(folder, name).read_text() for name in names if Path(folder, name).exists()}
    return {name: found[1] for name, text in texts.items() if (found := re.search("=([0-9a-f]{64})@", text))}


def choose_inviter(nodes: Sequence[Node]) -> str:
    """The host with the newest view among those that can invite. It is empty if there is none, or no need for one."""
    is_needed = any(node.asks_for_invitation or node.is_empty for node in nodes)
    is_one_chain = len({node.chain for node in nodes if node.chain}) == 1
    able = [node for node in nodes if node.view and node.knows_invitations]
    return max(able, key=lambda node: node.view["height"]).name if able and is_needed and is_one_chain else ""


class Comparison:
    """Collects `refusals`, which end a run, and `notes`, which say what is left to do after it."""

    def __init__(self, nodes: Sequence[Node], network: Mapping[str, Any]) -> None:
        self.refusals: list[str] = []
        self.notes: list[str] = []
        self._nodes: Sequence[Node] = nodes
        self._network: Mapping[str, Any] = network
        self._saved: dict[str, str] = saved_keys(network["keys_folder"], network["hosts"])
        self._founders: list[Member] = founders_of(network["genesis"])
        self._is_mixed: bool = len({node.chain for node in nodes if node.chain}) > 1
        views = [node.view for node in nodes if node.view and not self._is_mixed]
        # None if no node of this run can tell.
        self._members: list[Member] | None = members_of(max(views, key=lambda view: view["height"])) if views else None

    def run(self) -> None:
        self._compare_chains()
        self._compare_keys()
        is_founding = self._network["founds"] and not any(node.has_genesis for node in self._nodes)
        if is_founding and not self._network["genesis"]:
            self.refusals += [*self._absent_founders(), *self._role_keys_on_a_host()]
            return
        if is_founding and (found := list(self._earlier_network())):
            # Every host would also be told that it has lost its key.
            self.refusals += found
            return
        for node in self._nodes:
            self._compare(node)
        self.notes += [*self._lack_of_invitation(), *self._lack_of_standby()]

    # The network as a whole.

    def _compare_chains(self) -> None:
        """Where the controller has a genesis, `novation_facts` has already refused the hosts of other chains."""
        if not self._is_mixed:
            return
        holders = ", ".join(f"{node.name} has {node.chain}" for node in self._nodes if node.chain)
        text = f"The hosts have the geneses of different chains: {holders}. Give each chain an inventory of its own."
        (self.refusals if self._network["founds"] else self.notes).append(text)

    def _compare_keys(self) -> None:
        """A run starts every node, so it must not find a key that may have a seat on two hosts."""
        for key in dict.fromkeys(node.key for node in self._nodes if node.key):
            holders = [node for node in self._nodes if node.key == key]
            if len(holders) == 1:
                continue
            text = f"{' and '.join(node.name for node in holders)} have the same identity key"
            may_be_listed = self._members is None or any(member.key == key for member in self._members)
            if may_be_listed and any(node.role != "observer" for node in holders):
                self.refusals.append(
                    f"{text}, and a key that runs twice can be slashed. "
                    "Stop the node on all but one of these hosts, and take those out of the inventory."
                )
            else:
                self.notes.append(f"{text}, so their peers cannot tell them apart.")

    def _absent_hosts(self) -> list[str]:
        return [name for name in self._network["hosts"] if all(node.name != name for node in self._nodes)]

    def _absent_founders(self) -> Iterator[str]:
        if absent := self._absent_hosts():
            yield f"Founding a network needs every host of the inventory, and this run lacks {', '.join(absent)}."

    def _role_keys_on_a_host(self) -> Iterator[str]:
        """Only the hosts can tell that the network is new. The inventory of a founded one may keep its `key_host`."""
        if self._network["roles_without_keys"] and not self._network["is_test"]:
            yield (
                f"novation_found needs the public key of {' and of '.join(self._network['roles_without_keys'])}. "
                "A key_host would keep each key beside its password, so it serves only with `network: test`. "
                "Make the keys on a machine of their own, with `novation key new custodian listing`."
            )

    def _earlier_network(self) -> Iterator[str]:
        keys = {node.key for node in self._nodes}
        if self._absent_hosts() or any(node.allows_new_key for node in self._nodes):
            return
        if self._founders and not any(founder.key in keys for founder in self._founders):
            yield (
                f"{self._network['genesis_file']} names none of the hosts' keys, and none of the hosts has it. "
                "If it is left from an earlier network, move it away to found a new one. "
                "To join its network, replace novation_found with novation_chain."
            )

    def _lack_of_invitation(self) -> Iterator[str]:
        names = ", ".join(node.name for node in self._nodes if node.asks_for_invitation)
        if names and choose_inviter(self._nodes):
            yield f"{names} cannot go on without a new invitation. Run the playbook again, which fetches one."
        elif names:
            yield (
                f"{names} cannot go on without a new invitation, and no host of this run can make one. "
                "Include a host that is in sync on release 0.7.0 or later, or save the output of `novation invite` "
                f"from a node that you trust as {self._network['invitation_file']}. Then run the playbook again."
            )

    def _lack_of_standby(self) -> Iterator[str]:
        states = [member.state for member in self._members or []]
        if states.count("seated") >= VALIDATORS_THAT_HEAL and "ready" not in states:
            advice = "" if "resting" in states else " Hosts in the group novation_standbys become standbys."
            yield f"No standby is ready, so a validator that fails keeps its seat until you replace it.{advice}"

    # One host.

    def _compare(self, node: Node) -> None:
        if self._members is None:
            self._compare_without_chain(node)
            return
        own = next((member for member in self._members if member.key == node.key), None)
        former = self._former_self(node, self._members, is_listed=own is not None)
        if former:
            self._report_lost_key(node, former)
        elif own:
            self._compare_role(node, own)
            self._compare_address(node, own)
        elif node.key and node.role == "validator":
            self.notes.append(
                f"{node.name} has no seat, and only follows the chain. "
                f"To give it one, a validator runs `novation validator propose add {node.words}`."
            )
        elif node.key and node.role == "standby":
            self._note_nomination(node)

    def _compare_without_chain(self, node: Node) -> None:
        """A key may have lost its seat since it was saved, but only the operator can know that now."""
        if node.role == "observer":
            return
        founder = None if node.key else self._former_self(node, self._founders, is_listed=False)
        lost = self._saved.get(node.name, founder.key if founder else node.key)
        if lost not in (node.key, *node.retired_keys) and not node.allows_new_key:
            self.refusals.append(
                f"{node.name} no longer has the identity key {lost}, and no node of this run can tell whether "
                f"that key has a seat. To restore it, {RESTORE}. To go on with a new key, add {ALLOW}."
            )
        is_as_founded = any(one.key == node.key and answers_at(node.listen, one.address) for one in self._founders)
        if node.moves_listener and not is_as_founded:
            self.refusals.append(
                f"{node.name} would listen on {node.listen} instead of {node.present_listen}, and no node of this run "
                "can tell where its peers dial it. Start its node, or include a host whose node is in sync. "
                "A validator can move only after `novation validator propose address`."
            )

    def _former_self(self, node: Node, members: Sequence[Member], is_listed: bool) -> Member | None:
        """The member that this host was, if no host of the inventory has that member's key any more."""
        held = {other.key for other in self._nodes} | {self._saved.get(name) for name in self._absent_hosts()}
        orphans = [member for member in members if member.key not in held]
        matches = [member for member in orphans if member.key == self._saved.get(node.name)]
        if not is_listed:
            matches += [member for member in orphans if member.address == node.address]
        if not is_listed and node.role != "observer":
            matches += [member for member in orphans if member.name == node.name]
        return matches[0] if matches else None

    def _report_lost_key(self, node: Node, former: Member) -> None:
        if not former.is_seated:
            vote = f"a quorum of validators runs `novation validator dismiss {former.key}`"
            instead = f"{vote}, and you run the playbook again with this host in the group novation_standbys"
        elif node.key:
            vote = f"`novation validator propose replace {former.name} {node.words}`"
            instead = f"a validator runs {vote}, and a quorum approves"
        else:
            instead = f"run the playbook with {ALLOW}, which makes a key and prints the vote that moves the seat"
        text = (
            f"{node.name} does not have the identity key {former.key} of {former}. "
            f"To restore it, {RESTORE}. To replace it, {instead}."
        )
        # A name alone may be a coincidence, or the seat may have moved to a host outside this inventory.
        is_certain = not node.key or former.key == self._saved.get(node.name) or former.address == node.address
        if node.allows_new_key or not is_certain:
            self.notes.append(text)
        else:
            self.refusals.append(text + (f" Until then, the playbook needs {ALLOW}." if node.key else ""))

    def _compare_role(self, node: Node, own: Member) -> None:
        if node.role == "observer" and own.is_seated:
            self.refusals.append(
                f"{node.name} is in the group novation_observers, but has the key of {own}. Move it back to "
                f"novation_validators, or first free its seat with `novation validator propose remove {own.name}`."
            )
        elif node.role == "observer":
            self.notes.append(
                f"{node.name} is an observer, which cannot take a seat, but the chain lists it as {own}. "
                f"To end that, a quorum of validators runs `novation validator dismiss {own.key}`."
            )
        elif own.state == "nominated":
            self._note_nomination(node)
        elif own.state == "standby":
            self.notes.append(f"{node.name} is a standby, but not ready. See `novation status` there.")

    def _note_nomination(self, node: Node) -> None:
        self.notes.append(
            f"{node.name} is no standby yet. A quorum of validators must run `novation validator nominate "
            f"{node.words}` with the same options. Then run the playbook again, which declares it ready."
        )

    def _compare_address(self, node: Node, own: Member) -> None:
        hosts = {numeric_host(node.address), numeric_host(own.address)}
        is_reached = answers_at(node.listen, own.address)
        # A name may stand for any address, and the controller need not resolve it as the peers do.
        if is_reached and (None in hosts or len(hosts) == 1):
            return
        target = f"{node.address.rpartition(':')[0]}:{port(node.listen)}"
        if own.is_seated:
            vote = f"a validator runs `novation validator propose address {own.name} {target}`, and a quorum approves"
        else:
            vote = f"a quorum runs `novation validator dismiss {own.key}`, so that it can be nominated again"
        # A port that differs already may be forwarded, so only a change of the listener is refused.
        if not is_reached and node.moves_listener:
            self.refusals.append(
                f"{node.name} would listen on {node.listen}, but its peers dial {own.address}. To move it, {vote}. "
                f"Then run the playbook with --limit {node.name}, before you move the next host."
            )
        else:
            self.notes.append(
                f"Peers dial {node.name} at {own.address}, but the inventory has {target}. "
                f"Unless that is forwarded, {vote}."
            )


def differences(hosts: Sequence[Mapping[str, Any]], network: Mapping[str, Any]) -> dict[str, list[str]]:
    """Each of `hosts` has the fields of a `Node`. tasks/compare.yml shows the keys of `network`."""
    comparison = Comparison([Node(**host) for host in hosts], network)
    comparison.run()
    return {"refusals": comparison.refusals, "notes": comparison.notes}


def inviter(hosts: Sequence[Mapping[str, Any]]) -> str:
    return choose_inviter([Node(**host) for host in hosts])


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"novation_differences": differences, "novation_inviter": inviter}
