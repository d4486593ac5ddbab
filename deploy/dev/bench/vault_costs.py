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
    "vault.succession": ("later succession",),
    "vault.freeze": ("freeze",),
}
# What a figure's name ends with under each of that test's rules.
GAS_SUFFIXES: dict[str, str] = {"Osaka": "", "scheduled": "Scheduled"}
FIGURES: tuple[str, ...] = (
    *(figure + suffix for figure in GAS_STEPS for suffix in GAS_SUFFIXES.values()),
    "vault.attesterPercent",
    "vault.attesterMegabytes",
)


def measure(executable: Path) -> dict[str, list[float]]:
    def documents(file: str) -> list[Any]:
        variables = {"NOVATION_EXECUTABLE": str(executable), "NOVATION_MEASURE": "1"}
        output = systems.run([ROOT / "Tests/EndToEnd/Vault/run.sh", file], 900, variables)
        return [json.loads(line) for line in output.splitlines() if line.startswith("{")]

    systems.run([ROOT / "deploy/dev/vault-tools.sh"], 900)
    gas = {found["rules"]: found["gas"] for found in documents("test_contract_gas.py")}
    (attester,) = documents("measure_attester.py")
    return {
        figure + suffix: [sum(gas[rules][step] for step in steps)]
        for figure, steps in GAS_STEPS.items()
        for rules, suffix in GAS_SUFFIXES.items()
    } | {
        "vault.attesterPercent": attester["percentsOfCore"],
        "vault.attesterMegabytes": attester["megabytes"],
    }
