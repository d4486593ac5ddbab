"""The compiled vault that the release ships."""

import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from artifacts import ROOT, VAULT_JSON, VAULT_SOURCES, released_vault
from contract_case import creation_arguments
from local_chain import LocalChain

# EIP-170 and EIP-3860.
CODE_BYTES_MAX: int = 24_576
CREATION_BYTES_MAX: int = 49_152


class RebuildTests(unittest.TestCase):
    def test_the_sources_give_the_same_file_in_another_folder(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            script = Path(folder, "deploy/dev/contract.py")
            script.parent.mkdir(parents=True)
            shutil.copy(ROOT / "deploy/dev/contract.py", script)
            shutil.copytree(VAULT_SOURCES, folder / VAULT_SOURCES.relative_to(ROOT))
            subprocess.run([sys.executable, script, "--out", "rebuilt.json"], cwd=folder, check=True, timeout=600)
            rebuilt = Path(folder, "rebuilt.json").read_bytes()
        self.assertTrue(rebuilt == VAULT_JSON.read_bytes(), "Vault.json is out of date: run make contract")


class DeployedCodeTests(unittest.TestCase):
    def setUp(self) -> None:
        chain = self.enterContext(LocalChain(block_seconds=None))
        most_freezers = [chain.issuer.address] * 64
        arguments = creation_arguments(chain.token.address, guardian=chain.issuer.address, freezers=most_freezers)
        vault = chain.deploy(chain.issuer, released_vault(), *arguments)
        self.creation: bytes = chain.node.head.included[0].transaction.data
        self.code: bytes = bytes(chain.web3.eth.get_code(vault.address))

    def test_a_vault_has_the_runtime_code_and_then_its_six_immutables(self) -> None:
        runtime = bytes.fromhex(json.loads(VAULT_JSON.read_text())["runtimeBytecode"][2:])
        self.assertEqual(self.code[: -6 * 32], runtime)

    def test_it_is_small_enough_for_ethereum(self) -> None:
        self.assertLessEqual(len(self.code), CODE_BYTES_MAX)
        self.assertLessEqual(len(self.creation), CREATION_BYTES_MAX)
