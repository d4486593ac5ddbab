"""What the package does about a vault without web3. The tests of the extra itself are in Tests/EndToEnd/Vault."""

import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path
from typing import Any

from faulty_proxy import FaultyProxy
from local_network import PATIENCE, ROOT, shared
from novation import Client, InvalidInput, Withdraw
from test_examples import PACKAGE, pip

ADDRESS = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"


class VaultPackageTests(unittest.TestCase):
    def test_the_base_package_works_without_web3_and_the_extra_says_what_is_missing(self) -> None:
        start = "import sys; sys.modules['web3'] = None; import novation; print('imported'); "
        for program in ("import novation.vault", "from novation._vault_script import main; sys.exit(main())"):
            result = subprocess.run([sys.executable, "-B", "-c", start + program], capture_output=True, text=True)
            self.assertEqual((result.returncode, result.stdout), (1, "imported\n"))
            self.assertIn("install the package with its extra, [vault]", result.stderr)
        self.assertNotIn("Traceback", result.stderr)

    def test_the_wheel_has_the_contract_and_the_command(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        pip("wheel", "--no-deps", "--wheel-dir", folder, ROOT / PACKAGE)
        with zipfile.ZipFile(next(folder.glob("novation-*.whl"))) as wheel:
            contract = "novation/vault/Vault.json"
            self.assertEqual(wheel.read(contract), (ROOT / PACKAGE / contract).read_bytes())
            (scripts,) = (name for name in wheel.namelist() if name.endswith("entry_points.txt"))
            self.assertRegex(wheel.read(scripts).decode(), "novation-vault ?= ?novation._vault_script:main")


class DestinationTests(unittest.TestCase):
    def test_a_strict_trader_leaves_a_vault_to_the_extra_and_a_successor_ends_the_default_source(self) -> None:
        net, sources = shared(), ["usdc-vault"]
        proxy = FaultyProxy(net.socket)
        self.addCleanup(proxy.stop)
        proxy.edits["/v1/genesis"] = lambda genesis: genesis.update(custody={"sources": sources})
        trader = net.trader("bob", self.enterContext(Client(proxy.url, timeout=PATIENCE)))
        for call in (trader.sign, trader.submit):
            with self.assertRaisesRegex(InvalidInput, "use withdraw of novation.vault.Vault"):
                call(Withdraw(10, ADDRESS))
        trader.strict = False
        self.assertIn(ADDRESS.encode(), trader.sign(Withdraw(10, ADDRESS)).data)
        sources.append("usdc-vault-2")
        with self.assertRaisesRegex(InvalidInput, "give source: 0 for usdc-vault, 1 for usdc-vault-2"):
            trader.submit(Withdraw(10, ADDRESS))

    def test_a_withdrawal_from_a_vault_is_signed_only_for_a_sound_address(self) -> None:
        net, sources = shared(), ["usdc-vault", "usdc-vaults"]

        def name_sources(genesis: dict[str, Any]) -> None:
            genesis["custody"] = {"sources": sources}

        proxy = FaultyProxy(net.socket)
        self.addCleanup(proxy.stop)
        proxy.edits["/v1/genesis"] = name_sources
        trader = net.trader("bob", self.enterContext(Client(proxy.url, timeout=PATIENCE)))
        trader.strict = False
        for action in (Withdraw(10, ADDRESS, 0), Withdraw(10, "reference", source=1, public=True)):
            self.assertIn(action.destination.encode(), trader.sign(action).data)
        with self.assertRaisesRegex(InvalidInput, "give source: 0 for usdc-vault, 1 for usdc-vaults"):
            trader.sign(Withdraw(10, ADDRESS))
        for destination in ("iban", ADDRESS.lower(), ADDRESS.replace("aA", "Aa"), ADDRESS[:-1], "0x" + "0" * 40):
            for call in (trader.sign, trader.submit):
                with self.assertRaisesRegex(InvalidInput, "the destination of a withdrawal from usdc-vault "):
                    call(Withdraw(10, destination, 0))

        # A network can add a source while a client is connected.
        for call in (trader.sign, trader.submit):
            sources.append(f"usdc-vault-{len(sources)}")
            with self.assertRaisesRegex(InvalidInput, sources[-1]):
                call(Withdraw(10, "iban", source=len(sources) - 1))
        self.assertEqual(proxy.transactions, [])
