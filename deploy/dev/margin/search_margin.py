#!/usr/bin/env python3
"""Finds the portfolio that loses most for its initial margin in each of many moves, and confirms it on the engine.

It also compares the margins of ordinary portfolios with those of version 5. It exits with 1 if a portfolio loses too
much or ordinary margins have risen too far, and with 2 if it cannot run. Run it with `make search-margin`.
"""

import argparse
import importlib.util
import random
import statistics
import sys
from dataclasses import dataclass
from pathlib import Path

import margin_markets as markets
from margin_markets import Move
from margin_probe import Contract, Portfolio, Probe, ProbeError, Surface, Trial
from margin_program import MarginProgram

PROBE = Path(__file__).resolve().parents[3] / ".build/builds/checked/release/MarginProbe"

# Ordinary margins are compared with those of this version, and may be at most so many times as high.
BASE_VERSION = 5
COMMON_RATIO_MAX = 1.1
BOOK_MEDIAN_MAX = 1.15
# The numbers of trades in the random books, and how many books there are of each size.
BOOK_SIZES = (8, 40, 200)
BOOKS_OF_EACH_SIZE = 50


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


def search(probe: Probe, version: int | None, surface: Surface, moves: list[Move]) -> list[Finding]:
    """Finds the worst portfolio for each move from a surface.

    The search is not told whether the engine counts the smile's knots (MARGIN-8). It solves the program with them and
    without, and the engine says which of the two portfolios is worse.
    """
    contracts = markets.listed_contracts(surface)
    risks = probe.found(version, surface, contracts)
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


def report_common_portfolios(probe: Probe, version: int | None) -> bool:
    """Prints the margins of six common portfolios, and returns whether none has risen too far."""
    named = markets.common_portfolios()
    contracts = list(dict.fromkeys(contract for positions in named.values() for contract in positions))
    portfolios = [{contracts.index(c): held for c, held in positions.items()} for positions in named.values()]
    margins = compare_margins(probe, version, markets.generated_surface(0.5), contracts, portfolios)
    print(f"\n{'Common portfolios':<44}{f'version {BASE_VERSION}':>10}{'margin':>10}{'ratio':>7}")
    for name, (base, margin) in zip(named, margins, strict=True):
        print(f"  {name:<42}{base:>10,.0f}{margin:>10,.0f}{margin / base:>7.2f}{flag(margin / base, COMMON_RATIO_MAX)}")
    return all(margin <= COMMON_RATIO_MAX * base for base, margin in margins)


def report_books(probe: Probe, version: int | None, surface: Surface, seed: int) -> bool:
    """Prints how the margins of random delta-hedged books have risen, and returns whether their median is in bounds."""
    contracts = markets.listed_contracts(surface)
    risks = probe.found(BASE_VERSION, surface, contracts)
    draws = random.Random(seed)
    sizes = [size for size in BOOK_SIZES for _ in range(BOOKS_OF_EACH_SIZE)]
    books = [markets.hedged_book(contracts, risks, size, draws) for size in sizes]
    ratios = [margin / base for base, margin in compare_margins(probe, version, surface, contracts, books)]

    title = f"Hedged {surface.symbol} books, against version {BASE_VERSION}"
    print(f"\n{title:<44}{'median':>10}{'highest':>10}")
    for wanted in BOOK_SIZES:
        some = [ratio for size, ratio in zip(sizes, ratios, strict=True) if size == wanted]
        print(f"  {f'{wanted} trades':<42}{statistics.median(some):>10.2f}{max(some):>10.2f}")
    median = statistics.median(ratios)
    print(f"  {'all':<42}{median:>10.2f}{max(ratios):>10.2f}{flag(median, BOOK_MEDIAN_MAX)}")
    return median <= BOOK_MEDIAN_MAX


def compare_margins(
    probe: Probe, version: int | None, surface: Surface, contracts: list[Contract], portfolios: list[Portfolio]
) -> list[tuple[float, float]]:
    """Each portfolio's initial margin under the base version, and under the given one."""
    probe.found(BASE_VERSION, surface, contracts)
    base = probe.margins(portfolios)
    probe.found(version, surface, contracts)
    return list(zip(base, probe.margins(portfolios), strict=True))


def flag(ratio: float, limit: float) -> str:
    return f"  ABOVE {limit:g}" if ratio > limit else ""


def check_generated(probe: Probe, options: argparse.Namespace) -> bool:
    surface = markets.generated_surface()
    findings = search(probe, options.protocol, surface, markets.generated_moves(surface))
    verdicts = [
        report_losses("Generated moves", findings, options.limit),
        report_common_portfolios(probe, options.protocol),
        report_books(probe, options.protocol, surface, options.seed),
    ]
    return all(verdicts)


def check_recorded(probe: Probe, options: argparse.Namespace, folder: str) -> bool:
    surfaces = probe.read(folder)
    moves = markets.recorded_moves(surfaces)
    if not moves:
        print(f"{folder} has no two snapshots of one underlying", file=sys.stderr)
        sys.exit(2)
    findings = [finding for before, move in moves for finding in search(probe, options.protocol, before, [move])]
    verdicts = [report_losses(f"Recorded moves of {Path(folder).name}", findings, options.limit)]
    last_snapshots = {surface.symbol: surface for surface in surfaces}
    verdicts += [report_books(probe, options.protocol, last, options.seed) for last in last_snapshots.values()]
    return all(verdicts)


def main() -> int:
    parser = argparse.ArgumentParser(prog="search-margin", description=__doc__)
    parser.add_argument(
        "folders", nargs="*", metavar="FOLDER", help="recorded option chains (default: generated moves)"
    )
    parser.add_argument("--protocol", type=int, metavar="N", help="the protocol version (default: the newest)")
    parser.add_argument("--mutant", metavar="NAME", help="switch on a deliberate bug")
    parser.add_argument("--limit", type=float, default=1, help="the loss allowed for a dollar of margin (default: 1)")
    parser.add_argument("--seed", type=int, default=1, help="chooses the random books (default: 1)")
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
