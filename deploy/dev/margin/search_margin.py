#!/usr/bin/env python3
"""Finds the portfolio that loses most for its initial margin in each of many moves, and confirms it on the engine.

It exits with 1 if a portfolio loses too much, and with 2 if it cannot run. Run it with `make search-margin`.
"""

import argparse
import importlib.util
import sys
from dataclasses import dataclass
from pathlib import Path

import margin_markets as markets
from margin_markets import Move
from margin_probe import Contract, Probe, ProbeError, Surface, Trial
from margin_program import MarginProgram

PROBE = Path(__file__).resolve().parents[3] / ".build/builds/checked/release/MarginProbe"


@dataclass(frozen=True)
class Finding:
    """The worst portfolio that was found for one move."""

    move: str
    positions: dict[Contract, float]
    trial: Trial
    # No portfolio loses more than this for each dollar of margin, according to the linear program.
    bound: float

    @property
    def highest(self) -> float:
        """What must be within the limit. The bound counts too, because a worse portfolio may have been missed."""
        return max(self.trial.ratio, self.bound)


def search(probe: Probe, surface: Surface, moves: list[Move]) -> list[Finding]:
    """Finds the worst portfolio for each move from a surface.

    The search is not told whether the engine counts the smile's knots (MARGIN-8). It solves the program with them and
    without, and the engine says which of the two portfolios is worse.
    """
    contracts = markets.listed_contracts(surface)
    risks = probe.found(surface, contracts)
    # A margin of one coin is large against a lot, and small against the concentration slope.
    strict = MarginProgram(risks, surface.index, with_smiles=True)
    loose = MarginProgram(risks, surface.index, with_smiles=False)
    findings = []
    for move in moves:
        gains = probe.gains(move.after)
        with_smiles, without_smiles = strict.worst_portfolio(gains), loose.worst_portfolio(gains)
        strict_trial = probe.trial(with_smiles.portfolio, move.after)
        loose_trial = probe.trial(without_smiles.portfolio, move.after)
        trials = [(strict_trial, with_smiles.portfolio), (loose_trial, without_smiles.portfolio)]
        trial, portfolio = max(trials, key=lambda tried: tried[0].ratio)
        # The strict program bounds nothing if the engine asks for less than it does. Rounding to lots explains 1 %.
        counts_knots = loose_trial.margin >= 0.99 * strict.margin_of(without_smiles.portfolio)
        bound = with_smiles.ratio if counts_knots else without_smiles.ratio
        findings.append(Finding(move.name, {contracts[i]: held for i, held in portfolio.items()}, trial, bound))
    return findings


def report_losses(title: str, findings: list[Finding], limit: float) -> bool:
    """Prints each move's figures and the worst portfolio, and returns whether all losses are within the limit."""
    print(f"\n{title:<44}{'margin':>10}{'loss':>10}{'debt':>10}{'ratio':>7}{'bound':>7}")
    for finding in findings:
        trial = finding.trial
        amounts = f"{trial.margin:>10,.0f}{trial.loss:>10,.0f}{trial.debt:>10,.0f}"
        print(f"  {finding.move:<42}{amounts}{trial.ratio:>7.2f}{finding.bound:>7.2f}{flag(finding.highest, limit)}")
    worst = max(findings, key=lambda finding: finding.trial.ratio)
    print(f"The worst portfolio, for {worst.move}:")
    for contract, quantity in worst.positions.items():
        print(f"  {quantity:>+12,.3f}  {contract}")
    return all(finding.highest <= limit for finding in findings)


def flag(ratio: float, limit: float) -> str:
    return f"  ABOVE {limit:g}" if ratio > limit else ""


def check_generated(probe: Probe, options: argparse.Namespace) -> bool:
    surface = markets.generated_surface()
    findings = search(probe, surface, markets.generated_moves(surface))
    return report_losses("Generated moves", findings, options.limit)


def check_recorded(probe: Probe, options: argparse.Namespace, folder: str) -> bool:
    surfaces = probe.read(folder)
    moves = markets.recorded_moves(surfaces)
    if not moves:
        print(f"{folder} has no two snapshots of one underlying", file=sys.stderr)
        sys.exit(2)
    findings = [finding for before, move in moves for finding in search(probe, before, [move])]
    return report_losses(f"Recorded moves of {Path(folder).name}", findings, options.limit)


def main() -> int:
    parser = argparse.ArgumentParser(prog="search-margin", description=__doc__)
    parser.add_argument(
        "folders", nargs="*", metavar="FOLDER", help="recorded option chains (default: generated moves)"
    )
    parser.add_argument("--mutant", metavar="NAME", help="switch on a deliberate bug")
    parser.add_argument("--limit", type=float, default=1, help="the loss allowed for a dollar of margin (default: 1)")
    parser.add_argument("--probe", default=str(PROBE), help="the program MarginProbe (default: the checked build's)")
    options = parser.parse_args()
    if importlib.util.find_spec("scipy") is None:
        parser.error("SciPy is missing: run deploy/dev/test-tools.sh")
    try:
        with Probe(options.probe, options.mutant) as probe:
            verdicts = [check_recorded(probe, options, folder) for folder in options.folders]
            return 0 if all(verdicts or [check_generated(probe, options)]) else 1
    except ProbeError:
        return 2


if __name__ == "__main__":
    sys.exit(main())
