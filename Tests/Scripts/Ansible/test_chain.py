"""What the playbook says when an inventory and its chain differ. This needs only the role's filter, not Ansible."""

import base64
import json
import runpy
import tempfile
import unittest
from pathlib import Path
from typing import Any

ROLE: Path = Path(__file__).resolve().parents[3] / "deploy/ansible/roles/novation"
FILTER: dict[str, Any] = runpy.run_path(str(ROLE / "filter_plugins/novation_chain.py"))
NAMES: list[str] = ["alpha", "beta", "gamma", "delta", "spare", "gateway"]
KEYS: dict[str, str] = {name: str(number) * 64 for number, name in enumerate(NAMES)}
NEW_KEY: str = "f" * 64


def address(name: str) -> str:
    return f"192.0.2.1{NAMES.index(name)}:7470"


def member(name: str, state: str = "active") -> dict[str, str]:
    return {"name": name, "publicKey": KEYS[name], "address": address(name), "state": state}


class ChainTests(unittest.TestCase):
    """Each test begins with the example's network, as it is after its founding."""

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.view: dict[str, Any] = {
            "height": 100,
            "validators": [member(name) for name in NAMES[:4]],
            "standbys": [member("spare", "ready")],
        }
        self.hosts: dict[str, dict[str, Any]] = {}
        for name in NAMES:
            (self.folder / name).write_text(f"{name}={KEYS[name]}@{address(name)}\n")
            self.hosts[name] = {
                "name": name,
                "role": {"spare": "standby", "gateway": "observer"}.get(name, "validator"),
                "address": address(name),
                "listen": "0.0.0.0:7470",
                "allows_new_key": False,
                "key": KEYS[name],
                "chain": "c" * 64,
                "has_genesis": True,
                "present_listen": "0.0.0.0:7470",
                "view": self.view,
                "knows_invitations": True,
            }
        founders = [{"name": name, "key": KEYS[name], "address": address(name)} for name in NAMES[:4]]
        self.founds = True
        self.roles_without_keys: list[str] = []
        self.is_test = False
        self.genesis = base64.b64encode(json.dumps({"validators": founders}).encode()).decode()

    def reinstall(self, *names: str) -> None:
        for name in names:
            self.hosts[name].update(key="", chain="", has_genesis=False, present_listen="", view={}, is_empty=True)

    def make_key(self, name: str) -> None:
        self.hosts[name]["key"] = NEW_KEY
        (self.folder / name).write_text(f"{name}={NEW_KEY}@{self.hosts[name]['address']}\n")

    def expect(self, refusal: str = "", note: str = "", limit: list[str] | None = None) -> None:
        """An empty text means that there must be nothing of that kind."""
        network = {
            "hosts": list(self.hosts),
            "founds": self.founds,
            "roles_without_keys": self.roles_without_keys,
            "is_test": self.is_test,
            "genesis": self.genesis,
            "genesis_file": "genesis.json",
            "invitation_file": "invitation",
            "keys_folder": str(self.folder),
        }
        found = FILTER["differences"]([self.hosts[name] for name in limit or self.hosts], network)
        for kind, text in (("refusals", refusal), ("notes", note)):
            if text:
                self.assertIn(text, "\n".join(found[kind]))
            else:
                self.assertEqual(found[kind], [])

    def inviter(self) -> str:
        return str(FILTER["inviter"](list(self.hosts.values())))

    def heal(self, state: str) -> None:
        self.view["validators"][3] = member("spare")
        self.view["standbys"] = [member("delta", state)]

    def test_a_network_that_agrees_has_no_differences(self) -> None:
        self.expect()

    def test_self_healing_needs_no_change_of_the_inventory(self) -> None:
        self.heal("ready")
        self.expect()

    def test_a_reinstalled_validator_is_offered_the_restore_and_the_replacement(self) -> None:
        self.reinstall("delta")
        self.expect(refusal="of the validator delta. To restore it, copy your backup")
        self.expect(refusal="To replace it, run the playbook with -e novation_allow_new_key=true")

    def test_it_is_recognised_by_its_saved_key_its_address_or_its_name_alone(self) -> None:
        self.reinstall("delta")
        listed = self.view["validators"][3]
        listed.update(name="other", address="192.0.2.99:7470")
        self.expect(refusal=KEYS["delta"])
        (self.folder / "delta").unlink()
        self.expect()
        for field, value in (("name", "delta"), ("address", address("delta"))):
            self.view["validators"][3] = {**listed, field: value}
            self.expect(refusal=KEYS["delta"])

    def test_it_is_refused_even_if_no_node_can_be_asked(self) -> None:
        self.reinstall("delta")
        self.expect(refusal="no node of this run can tell", limit=["delta"])
        (self.folder / "delta").unlink()
        self.expect(refusal=KEYS["delta"], limit=["delta"])
        self.hosts["delta"]["allows_new_key"] = True
        self.expect(limit=["delta"])

    def test_a_restored_key_passes_before_novation_is_installed(self) -> None:
        self.hosts["delta"].update(chain="", view={})
        self.expect()

    def test_a_new_key_is_refused_until_it_has_the_seat(self) -> None:
        self.make_key("delta")
        vote = f"`novation validator propose replace delta delta {NEW_KEY} {address('delta')}`"
        self.expect(refusal=vote)
        self.hosts["delta"]["allows_new_key"] = True
        self.expect(note=vote)
        self.hosts["delta"]["allows_new_key"] = False
        self.view["validators"][3]["publicKey"] = NEW_KEY
        self.expect()

    def test_the_lost_key_of_a_standby_must_be_dismissed(self) -> None:
        self.heal("resting")
        self.reinstall("delta")
        self.expect(refusal=f"`novation validator dismiss {KEYS['delta']}`", note="No standby is ready")
        self.view["standbys"] = []
        self.expect(note="No standby is ready")

    def test_an_observer_may_get_a_new_key(self) -> None:
        self.reinstall("gateway")
        self.expect()
        self.expect(limit=["gateway"])

    def test_the_old_host_of_a_rotated_key_may_stay(self) -> None:
        self.view["validators"][3].update(publicKey=KEYS["gateway"], address=address("gateway"))
        self.hosts["gateway"]["role"] = "validator"
        self.expect(note="delta has no seat")
        self.expect(note="delta has no seat", limit=["delta"])

    def test_a_key_that_was_rotated_in_place_is_not_lost(self) -> None:
        self.hosts["delta"].update(key=NEW_KEY, retired_keys=[KEYS["delta"]])
        self.view["validators"][3]["publicKey"] = NEW_KEY
        self.expect()
        self.hosts["delta"]["view"] = {}
        self.expect(limit=["delta"])
        self.hosts["delta"]["retired_keys"] = []
        self.expect(refusal="no longer has the identity key", limit=["delta"])

    def test_the_newest_host_that_can_invite_does_so_when_another_needs_it(self) -> None:
        self.hosts["gamma"]["view"] = {**self.view, "height": 102}
        self.hosts["beta"]["view"] = {**self.view, "height": 101}
        self.assertEqual(self.inviter(), "")
        self.reinstall("gateway")
        self.assertEqual(self.inviter(), "gamma")
        self.hosts["gamma"]["knows_invitations"] = False
        self.assertEqual(self.inviter(), "beta")

    def test_nobody_invites_while_the_hosts_have_two_chains(self) -> None:
        self.reinstall("gateway")
        self.hosts["spare"]["chain"] = "d" * 64
        self.assertEqual(self.inviter(), "")

    def test_a_node_that_asks_for_an_invitation_is_told_where_to_get_one(self) -> None:
        self.hosts["gateway"].update(view={}, asks_for_invitation=True)
        self.expect(note="Run the playbook again, which fetches one")
        self.expect(note="save the output of `novation invite`", limit=["gateway"])

    def test_a_key_on_two_hosts_is_refused(self) -> None:
        self.hosts["gateway"].update(key=KEYS["delta"], role="validator")
        self.expect(refusal="delta and gateway have the same identity key", note="Peers dial gateway")

    def test_a_key_without_a_seat_on_two_hosts_is_only_noted(self) -> None:
        self.hosts["clone"] = {**self.hosts["gateway"], "name": "clone", "address": "192.0.2.99:7470"}
        self.expect(note="gateway and clone have the same identity key")

    def test_a_validator_cannot_become_an_observer(self) -> None:
        self.hosts["delta"]["role"] = "observer"
        self.expect(refusal="`novation validator propose remove delta`")

    def test_a_new_port_needs_a_vote_first(self) -> None:
        self.hosts["beta"].update(address="192.0.2.11:7471", listen="0.0.0.0:7471")
        self.expect(refusal="`novation validator propose address beta 192.0.2.11:7471`")
        self.view["validators"][1]["address"] = "192.0.2.11:7471"
        self.expect()

    def test_a_new_port_is_refused_even_if_no_node_can_be_asked(self) -> None:
        self.hosts["beta"].update(view={}, listen="0.0.0.0:7471")
        self.expect(refusal="`novation validator propose address`", limit=["beta"])
        self.hosts["beta"].update(present_listen="0.0.0.0:7471", listen="0.0.0.0:7470")
        self.expect(limit=["beta"])

    def test_a_host_that_waits_for_its_genesis_may_change_its_port(self) -> None:
        self.founds, self.genesis = False, ""
        self.hosts["beta"].update(chain="", has_genesis=False, view={}, listen="0.0.0.0:7471")
        self.expect(limit=["beta"])

    def test_the_newest_view_counts(self) -> None:
        self.hosts["alpha"]["view"] = {"height": 5, "validators": [member("beta")], "standbys": []}
        self.expect()

    def test_a_standby_keeps_its_port_too_but_an_observer_need_not(self) -> None:
        self.hosts["gateway"]["listen"] = "0.0.0.0:7471"
        self.expect()
        self.hosts["spare"]["listen"] = "0.0.0.0:7471"
        self.expect(refusal=f"dismiss {KEYS['spare']}")

    def test_a_listener_must_stay_in_the_published_family(self) -> None:
        self.view["validators"][1]["address"] = "[2001:db8::11]:7470"
        self.hosts["beta"]["present_listen"] = "[::]:7470"
        self.expect(refusal="its peers dial [2001:db8::11]:7470")

    def test_a_forwarded_port_or_another_address_is_only_noted(self) -> None:
        for published in ("192.0.2.11:17470", "198.51.100.11:7470"):
            self.view["validators"][1]["address"] = published
            self.expect(note=f"Peers dial beta at {published}")
        self.view["validators"][1]["address"] = "beta.example:7470"
        self.expect()

    def test_a_standby_without_a_quorum_is_told_the_vote(self) -> None:
        for standbys in ([], [member("spare", "nominated")]):
            self.view["standbys"] = standbys
            self.expect(note=f"`novation validator nominate spare {KEYS['spare']} {address('spare')}`")

    def test_empty_hosts_found_a_network_only_without_the_earlier_genesis(self) -> None:
        self.reinstall(*NAMES)
        self.expect(refusal="move it away to found a new one")
        self.genesis = ""
        self.expect()
        self.expect(refusal="this run lacks spare, gateway", limit=NAMES[:4])

    def test_only_a_test_network_gets_its_role_keys_made_on_a_host(self) -> None:
        self.roles_without_keys, self.genesis = ["custodian"], ""
        # The hosts of a founded network have its genesis, even if the controller has lost it.
        self.expect()
        self.reinstall(*NAMES)
        self.expect(refusal="needs the public key of custodian")
        self.is_test = True
        self.expect()

    def test_hosts_of_two_chains_are_refused_only_if_the_inventory_founds_one(self) -> None:
        self.genesis = ""
        other = {"height": 500, "validators": [{**member("alpha"), "publicKey": NEW_KEY}], "standbys": []}
        self.hosts["gateway"].update(chain="d" * 64, view=other)
        self.expect(refusal="different chains")
        self.founds = False
        self.expect(note="different chains")
