"""The gas of the vault's steps, and what an attester costs. The vault's tests have the local Ethereum for both."""

import json
from pathlib import Path
from typing import Any

import systems

ROOT: Path = Path(__file__).resolve().parents[3]
# The steps of test_contract_gas.py that make up each figure.
GAS_STEPS: dict[str, tuple[str, ...]] = {
    "vault.deployment": ("deployment",),
    "vault.firstDeposit": ("first deposit",),
    "vault.deposit": ("later deposit",),
    "vault.firstPayout": ("first request", "first pay"),
    "vault.payout": ("later request", "later pay"),
}
FIGURES: tuple[str, ...] = (*GAS_STEPS, "vault.attesterPercent", "vault.attesterMegabytes")


def measure(executable: Path) -> dict[str, list[float]]:
    def documents(file: str) -> list[Any]:
        variables = {"NOVATION_EXECUTABLE": str(executable), "NOVATION_MEASURE": "1"}
        output = systems.run([ROOT / "Tests/EndToEnd/Vault/run.sh", file], 900, variables)
        return [json.loads(line) for line in output.splitlines() if line.startswith("{")]

    systems.run([ROOT / "deploy/dev/vault-tools.sh"], 900)
    (gas,) = [found["gas"] for found in documents("test_contract_gas.py") if found["rules"] == "Osaka"]
    (attester,) = documents("measure_attester.py")
    return {figure: [sum(gas[step] for step in steps)] for figure, steps in GAS_STEPS.items()} | {
        "vault.attesterPercent": attester["percentsOfCore"],
        "vault.attesterMegabytes": attester["megabytes"],
    }
