"""Mistakes that the playbooks find without a host. This calls the role's filter, and does not need Ansible."""

import json
import runpy
import tempfile
import unittest
from pathlib import Path
from typing import Any

ROLE: Path = Path(__file__).resolve().parents[3] / "deploy/ansible/roles/novation"
FILTER: dict[str, Any] = runpy.run_path(str(ROLE / "filter_plugins/novation_inventory.py"))
DEFAULTS: dict[str, Any] = {
    "novation_format": "auto",
    "novation_found": {},
    "novation_genesis": "genesis.json",
    "novation_chain": "",
    "novation_invitation": "invitation",
    "novation_port": 7470,
    "novation_gateways": [],
    "novation_settings": {},
    "novation_host_settings": {},
    "novation_feeder_settings": {},
    "novation_vault": "",
    "novation_ethereum": "",
    "novation_ethereum_chain": 1,
    "novation_vault_options": "",
    "novation_vault_watcher": True,
    "novation_vault_watch_options": "",
    "novation_vault_payer": "auto",
    "novation_vault_pay_options": "",
}
VAULT: dict[str, Any] = {"novation_vault": "0x" + "12" * 20, "novation_ethereum": "http://127.0.0.1:8545"}


class InventoryTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.source = self.folder / "inventory.yml"
        self.source.touch()
        self.groups = {"novation_validators": ["alpha", "spare"], "novation_standbys": ["spare"]}
        self.found: dict[str, Any] = {"name": "example", "key_host": "alpha", "vault": False}
        self.own: dict[str, dict[str, Any]] = {}

    def hostvars(self, variables: dict[str, Any]) -> dict[str, Any]:
        values = {"inventory_dir": str(self.folder), "novation_found": self.found, **variables}
        return {host: values | self.own.get(host, {}) for hosts in self.groups.values() for host in hosts}

    def mistakes(self, **variables: Any) -> str:
        sources = [str(self.source), "alpha,"]
        return "\n".join(FILTER["mistakes"](self.groups, self.hostvars(variables), DEFAULTS, sources))

    def doubts(self, **variables: Any) -> str:
        """Also requires that the inventory is accepted."""
        self.assertEqual(self.mistakes(**variables), "")
        return "\n".join(FILTER["doubts"](self.groups, self.hostvars(variables), [str(self.source)]))

    def save_genesis(self, *sources: str) -> None:
        (self.folder / "genesis.json").write_text(json.dumps({"custody": {"sources": sources}}))

    def test_the_founding_terms_bind_only_until_there_is_a_genesis(self) -> None:
        self.assertEqual(self.mistakes(), "")
        self.found = {"key_host": "retired"}
        self.assertIn("key_host is retired, which is no validator or observer", self.mistakes())
        (self.folder / "genesis.json").touch()
        self.assertEqual(self.mistakes(), "")

    def test_an_invitation_stands_in_for_the_genesis_but_founds_nothing(self) -> None:
        share = {"novation_found": {}, "novation_chain": "c" * 64}
        self.assertIn("and no invitation at", self.mistakes(**share))
        (self.folder / "invitation").touch()
        self.assertEqual(self.mistakes(**share), "")
        self.assertEqual(self.mistakes(novation_found={}), "")
        self.assertIn("is for a running one", self.mistakes())

    def test_standbys_must_have_the_validators_settings(self) -> None:
        self.groups["novation_validators"] = ["alpha"]
        self.assertIn("spare does not become a standby", self.doubts())

    def test_a_mistyped_group_of_standbys_gets_a_warning(self) -> None:
        self.groups["novation_standby"] = self.groups.pop("novation_standbys")
        self.assertIn("Did you mean novation_standbys?", self.doubts())

    def test_standbys_alone_found_nothing(self) -> None:
        self.groups["novation_standbys"] = ["alpha", "spare"]
        self.assertIn("that are no standbys", self.mistakes())

    def test_a_leading_zero_is_refused_in_the_terms_of_a_new_network(self) -> None:
        self.source.write_text("novation_found: {name: example, insurance: 0100000, key_host: alpha}\n")
        self.found["insurance"] = 0o100000
        self.assertIn("novation_found.insurance is 0100000, which YAML reads as 32768", self.mistakes())
        (self.folder / "genesis.json").touch()
        self.assertIn("novation_found.insurance is 0100000", self.doubts())

    def test_a_leading_zero_gets_a_warning_in_any_other_variable_and_file(self) -> None:
        file = self.folder / "host_vars/alpha/own.yml"
        file.parent.mkdir(parents=True)
        file.write_text("novation_port: 07470\nnovation_settings:\n  ledger:\n    keep_blocks: 01_000\n")
        found = self.doubts(novation_port=0o7470, novation_settings={"ledger": {"keep_blocks": 0o1000}})
        self.assertIn("novation_port is 07470", found)
        self.assertIn("novation_settings.ledger.keep_blocks is 01_000", found)

    def test_a_number_that_means_what_it_says_passes(self) -> None:
        self.source.write_text("# insurance: 0100000\ninsurance: 100000\nhouse_capital: 00\n")
        self.found.update(insurance=100000, house_capital=0)
        self.assertEqual(self.doubts(), "")

    def test_a_founder_gives_the_public_key_of_each_role_that_the_network_has(self) -> None:
        self.found = {"name": "example"}
        self.assertIn("the public key of custodian and of listing_authority", self.mistakes())
        self.found["listing_authority"] = "ab" * 32
        self.assertIn("the public key of custodian,", self.mistakes())
        self.found["vault"] = True
        self.assertEqual(self.doubts(), "")
        self.found.update(vault=False, custodian="CUSTODIAN_PUBLIC_KEY")
        self.assertIn("custodian must be a public key", self.mistakes())

    def test_a_vault_must_be_among_the_founding_terms(self) -> None:
        self.assertIn("novation_found lacks `vault: true`", self.mistakes(**VAULT))
        self.found["vault"] = True
        self.assertEqual(self.doubts(**VAULT), "")
        self.save_genesis()
        self.assertIn("novation_found.vault comes too late", self.doubts())
        self.assertIn("this network can never have a vault", self.mistakes(**VAULT))
        self.save_genesis("usdc-vault")
        self.assertEqual(self.doubts(**VAULT), "")

    def test_a_bad_address_of_the_vault_is_refused(self) -> None:
        self.save_genesis("usdc-vault")
        for address in ("12" * 20, "0x" + "12" * 19, "0x" + "00" * 20, "0x" + "1g" * 20, "0x" + "12" * 20 + "\n"):
            self.assertIn("0x and 40 hexadecimal digits", self.mistakes(**VAULT | {"novation_vault": address}))
        self.assertIn("in quotes", self.mistakes(novation_vault=0x1212121212121212121212121212121212121212))
        self.assertIn("put `vault: true` into novation_found", self.mistakes(novation_vault=True))

    def test_a_bad_url_is_refused_and_not_repeated(self) -> None:
        self.save_genesis("usdc-vault")
        starts = ("node:8545/", "ws://node/", "http:///", "http://node:port/", "http://node:0/", "http://[::1/")
        ends = ("a b", "a'b", 'a"b', "a\\b", "a\nOPTIONS=b", "é")
        for url in (*(f"{start}secret" for start in starts), *(f"https://node/secret{end}" for end in ends)):
            found = self.mistakes(**VAULT | {"novation_ethereum": url})
            self.assertIn("novation_ethereum must be an http or https URL", found, url)
            self.assertNotIn("secret", found)
        for url in ("https://user:a%24$@node.invalid/v3/key?a=b&c", "http://[::1]:8545", "https://node\n"):
            self.assertEqual(self.mistakes(**VAULT | {"novation_ethereum": url}), "", url)

    def test_plain_http_is_refused_beyond_the_operator_s_own_network(self) -> None:
        self.save_genesis("usdc-vault")
        for server in ("provider.invalid", "192.0.2.30:8545", "[2001:db8::1]", "localhost.invalid", "10.0.0.1.invalid"):
            found = self.mistakes(**VAULT | {"novation_ethereum": f"http://{server}/secret"})
            self.assertIn("novation_ethereum must use https", found, server)
            self.assertNotIn("secret", found)
        for server in ("localhost:8545", "127.0.0.2", "10.0.0.30:8545", "[fd00::1]"):
            self.assertEqual(self.mistakes(**VAULT | {"novation_ethereum": f"http://{server}"}), "", server)

    def test_validators_must_not_share_an_ethereum_node(self) -> None:
        self.save_genesis("usdc-vault")
        self.groups["novation_validators"] += ["beta"]
        self.assertEqual(self.mistakes(**VAULT), "")
        shared = VAULT | {"novation_ethereum": "https://provider.invalid/secret-1"}
        self.own["beta"] = {"novation_ethereum": "https://Provider.invalid.:8443/secret-2"}
        self.assertRegex(self.mistakes(**shared), "^alpha and beta have the same server[^\n]*$")
        self.assertNotIn("secret", self.mistakes(**shared))
        self.own["beta"] = {"novation_ethereum": "https://another.invalid"}
        self.assertEqual(self.mistakes(**shared), "")

    def test_a_vault_needs_a_watcher(self) -> None:
        self.save_genesis("usdc-vault")
        for off in (False, "no"):
            self.assertIn("no validator or standby runs a watcher", self.mistakes(**VAULT, novation_vault_watcher=off))
        self.own["alpha"] = {"novation_vault_watcher": True}
        self.assertEqual(self.mistakes(**VAULT, novation_vault_watcher=False), "")
        self.groups = {"novation_observers": ["gateway"]}
        self.assertIn("no validator or standby runs a watcher", self.mistakes(**VAULT))

    def test_one_validator_runs_the_payer(self) -> None:
        self.groups["novation_validators"].reverse()
        self.assertEqual([FILTER["payer"](self.groups, choice) for choice in ("auto", "spare")], ["alpha", "spare"])
        self.assertEqual(self.mistakes(novation_vault_payer="none"), "")
        self.assertIn("novation_vault_payer must be", self.mistakes(novation_vault_payer="gateway"))

    def test_validators_and_standbys_need_a_url_and_observers_none(self) -> None:
        self.save_genesis("usdc-vault")
        self.groups["novation_observers"] = ["gateway"]
        found = self.mistakes(novation_vault=VAULT["novation_vault"])
        self.assertTrue(found.startswith("alpha, spare: novation_ethereum is missing."), found)

    def test_the_attesters_options_leave_the_roles_own_alone(self) -> None:
        self.save_genesis("usdc-vault")
        self.assertEqual(self.mistakes(**VAULT, novation_vault_options="--metrics-listen [::1]:7487"), "")
        for options in ("--ethereum http://node/secret", "--every 2s --ethereum=http://node/secret"):
            found = self.mistakes(**VAULT, novation_vault_options=options)
            self.assertIn("must not hold --ethereum,", found)
            self.assertNotIn("secret", found)
        self.assertIn("without quotation marks", self.mistakes(**VAULT, novation_vault_options="--every '2s'"))
        self.assertIn("must not hold --node", self.mistakes(**VAULT, novation_vault_watch_options="--node elsewhere"))
