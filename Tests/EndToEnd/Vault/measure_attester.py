"""Measures what one attester costs beside its validator, and prints it. It asserts nothing, and is no part of a tier.

    NOVATION_EXECUTABLE=.build/novation Tests/EndToEnd/Vault/run.sh measure_attester.py

The attester has its default settings. The figures of five spells of half a minute are printed as JSON, which
`make bench-page` reads.
"""

import json
import os
import sys
import time
import unittest
from pathlib import Path

from vault_ethereum import new_wallet
from vault_network import VaultNetwork

SPELLS: int = 5
SPELL_SECONDS: int = 30
# An owner can have no more.
WITHDRAWALS_OF_OWNER: int = 16


def processor_seconds(process: int) -> float:
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def resident_megabytes(process: int) -> float:
    return int(Path(f"/proc/{process}/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE") / 10**6


class AttesterMeasurement(unittest.TestCase):
    def test_with_open_withdrawals_and_a_deposit_in_each_spell(self) -> None:
        net = self.enterContext(VaultNetwork(1))
        member = net.house.node
        for name in ("alice", "bob", "carol", "whale"):
            net.fund(name, 1_000)
            for _ in range(WITHDRAWALS_OF_OWNER):
                net.house.withdraw(name, 10, new_wallet())
        net.attesters[member].terminate()
        own = ("--key", member.attestation_key, "--socket", member.socket)
        attester = net.novation.spawn(net.folder / "measured.log", "vault", "attest", *net.options(), *own)
        self.addCleanup(attester.wait)
        self.addCleanup(attester.kill)
        net.fund("alice", 10)

        shares, sizes = [], []
        for _ in range(SPELLS):
            began, used = time.monotonic(), processor_seconds(attester.pid)
            net.fund("alice", 10)
            time.sleep(max(0, began + SPELL_SECONDS - time.monotonic()))
            shares.append(100 * (processor_seconds(attester.pid) - used) / (time.monotonic() - began))
            sizes.append(resident_megabytes(attester.pid))
            print(f"{shares[-1]:.2f} % of a core, {sizes[-1]:.1f} MB", file=sys.stderr)
        print(json.dumps({"percentsOfCore": shares, "megabytes": sizes}))
