"""The package with the lowest version of each dependency that it declares. Other tests have newer ones."""

import re
import sys
import tempfile
import tomllib
import unittest
from importlib.metadata import version
from pathlib import Path

from local_network import PATIENCE, ROOT, run, shared
from test_examples import ENVIRONMENT, PACKAGE, pip

PROJECT = tomllib.loads((ROOT / PACKAGE / "pyproject.toml").read_text())["project"]
# It signs, reads and streams over TCP with both clients. A sealed order uses the most of PyNaCl.
PROGRAM = f"""
import asyncio, sys
from novation import *

url, chain_id, group_key, key_file = sys.argv[1:]
options, key = dict(chain_id=chain_id, group_key=group_key, timeout={PATIENCE}), Key.load(key_file)
with Client(url, **options) as client, client.stream("blocks") as blocks:
    receipt = Trader(client, key).submit(Cancel(label=9876), sealed=True, proof=True, lifetime=120)
    print(receipt.envelope, next(blocks).name)

async def main():
    async with AsyncClient(url, **options) as client, client.stream("blocks") as blocks:
        receipt = await AsyncTrader(client, key).submit(Cancel(label=9876), lifetime=120)
        print(receipt.rejection, (await anext(blocks)).name)

asyncio.run(main())
"""


def lowest(requirements: list[str]) -> dict[str, str]:
    found = dict(re.findall(r"^([\w-]+)>=([\d.]+)", "\n".join(requirements), re.MULTILINE))
    assert len(found) == len(requirements), f"each of {requirements} needs a lowest version"
    return found


class LowestVersionTests(unittest.TestCase):
    def test_both_clients_work_with_the_lowest_dependencies(self) -> None:
        folder, net = Path(self.enterContext(tempfile.TemporaryDirectory())), shared()
        run(sys.executable, "-m", "venv", "--without-pip", folder)
        pins = [f"{name}=={number}" for name, number in lowest(PROJECT["dependencies"]).items()]
        wheels = f"--find-links={ROOT}/.build/python/wheels/lowest"
        pip("--python", folder / "bin/python", "install", "--no-compile", wheels, ROOT / PACKAGE, *pins)
        arguments = (net.urls[0], net.chain, net.group_key, net.key_file("bob"))
        output = run(folder / "bin/python", "-c", PROGRAM, *arguments, env=ENVIRONMENT, cwd=folder)
        self.assertEqual(output, "opened block\nNone block\n")

    def test_the_extra_s_own_tests_run_on_its_lowest_dependencies(self) -> None:
        for name, number in lowest(PROJECT["optional-dependencies"]["ccxt"]).items():
            self.assertRegex(version(name), rf"^{re.escape(number)}(\.0)*$")
