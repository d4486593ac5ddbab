"""Asks the real engine, through the program MarginProbe. Its file Messages.swift describes each request and field."""

import json
import subprocess
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from types import TracebackType
from typing import Any, Self

# The quantity of each contract that is held, by its index in the list with which the house was founded.
Portfolio = dict[int, float]


@dataclass(frozen=True)
class Slice:
    expiry: int
    forward: float
    volatilities: list[float]
    strikes: list[float]


@dataclass(frozen=True)
class Surface:
    symbol: str
    time: int
    index: float
    slices: list[Slice]


@dataclass(frozen=True)
class Contract:
    kind: str
    expiry: int
    strike: float = 0

    def __str__(self) -> str:
        day = f"{datetime.fromtimestamp(self.expiry, UTC):%Y-%m-%d}"
        return f"{day} {self.kind} {self.strike:,.0f}" if self.strike else f"{day} {self.kind}"


@dataclass(frozen=True)
class ContractRisk:
    expiry: int
    scenarios: list[float]
    forward: list[float]
    smile: list[float]
    long_charge: float
    short_charge: float
    delta_charge: float


@dataclass(frozen=True)
class Trial:
    margin: float
    loss: float
    debt: float

    @property
    def ratio(self) -> float:
        """The loss for each dollar of initial margin."""
        return self.loss / self.margin if self.margin > 0 else 0


class ProbeError(Exception):
    """The probe has ended. It has said why on the standard error stream."""


class Probe:
    """A running MarginProbe. Questions are about the house that was founded last."""

    def __init__(self, program: str, mutant: str | None = None) -> None:
        command = [program, mutant] if mutant else [program]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._process.communicate()

    def read(self, folder: str) -> list[Surface]:
        return [
            Surface(found["symbol"], found["time"], found["index"], [Slice(**part) for part in found["slices"]])
            for found in self._ask("read", folder=folder)
        ]

    def found(self, surface: Surface, contracts: list[Contract]) -> list[ContractRisk]:
        listed = [asdict(contract) for contract in contracts]
        answers = self._ask("found", surface=asdict(surface), contracts=listed)
        fields = ("scenarios", "forward", "smile", "longCharge", "shortCharge", "deltaCharge")
        return [
            ContractRisk(contract.expiry, *(answer[field] for field in fields))
            for contract, answer in zip(contracts, answers, strict=True)
        ]

    def gains(self, surface: Surface) -> list[float]:
        return list(self._ask("gains", surface=asdict(surface)))

    def trial(self, portfolio: Portfolio, surface: Surface) -> Trial:
        return Trial(**self._ask("trial", portfolio=_legs(portfolio), surface=asdict(surface)))

    def _ask(self, request: str, **fields: object) -> Any:
        assert self._process.stdin and self._process.stdout
        try:
            print(json.dumps({request: fields}), file=self._process.stdin, flush=True)
        except BrokenPipeError:
            raise ProbeError from None
        answer = self._process.stdout.readline()
        if not answer:
            raise ProbeError
        return json.loads(answer)


def _legs(portfolio: Portfolio) -> list[dict[str, float]]:
    return [{"contract": contract, "quantity": quantity} for contract, quantity in portfolio.items()]
