"""The speed targets, and the arithmetic that holds measurements against them."""

import statistics
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from typing import Literal

from price_age import FRESH_SECONDS

# A figure and the system that it was measured on: "new", "etcd" or one of `RELEASES`.
Key = tuple[str, str]
Samples = Mapping[Key, Sequence[float]]

# "previous" is always the latest release. An improvement stays measured against the release that it improved on.
RELEASES: dict[str, str] = {
    "old": "0.1.0",
    "second": "0.2.0",
    "third": "0.3.0",
    "fourth": "0.4.0",
    "fifth": "0.5.0",
    "previous": "0.6.0",
}
# "limits" are the targets that need no other system.
BASELINE_OF_SYSTEM: dict[str, str] = {**RELEASES, "etcd": "etcd", "new": "limits"}
BASELINES: tuple[str, ...] = tuple(BASELINE_OF_SYSTEM.values())
NOISE: Fraction = Fraction(1, 10)


@dataclass(frozen=True)
class Target:
    """One line of the table. The limit applies to the ratio to the baseline, or without a baseline to the value."""

    row: str
    title: str
    value: Key
    baseline: Key | None
    bound: Literal[">=", "<="]
    limit: Fraction

    @property
    def against(self) -> str:
        """One of `BASELINES`."""
        return BASELINE_OF_SYSTEM["new" if self.baseline is None else self.baseline[1]]


def no_slower(row: str, title: str, figure: str, better: Literal["higher", "lower"] = "lower") -> Target:
    """Within `NOISE` of release 0.4.0."""
    if better == "higher":
        return Target(row, title, (figure, "new"), (figure, "fourth"), ">=", 1 - NOISE)
    return Target(row, title, (figure, "new"), (figure, "fourth"), "<=", 1 + NOISE)


def improved(row: str, title: str, figure: str, limit: str) -> Target:
    """At most this fraction of the figure of release 0.4.0."""
    return Target(row, title, (figure, "new"), (figure, "fourth"), "<=", Fraction(limit))


def with_previous_release(*targets: Target) -> tuple[Target, ...]:
    """Every figure that is compared with 0.4.0 is also compared with the previous release, unless it is already."""

    def against_previous(target: Target) -> Target:
        figure = target.value[0]
        within_noise = 1 - NOISE if target.bound == ">=" else 1 + NOISE
        return replace(target, baseline=(figure, "previous"), limit=within_noise)

    compared = {target.value for target in targets if target.against == RELEASES["previous"]}
    others = (target for target in targets if target.against == RELEASES["fourth"] and target.value not in compared)
    return targets + tuple(map(against_previous, others))


def against_release(row: str, title: str, figure: str, bound: Literal[">=", "<="], limit: Fraction) -> Target:
    return Target(row, title, (figure, "new"), (figure, "old"), bound, limit)


def against_second(row: str, title: str, figure: str, bound: Literal[">=", "<="], limit: Fraction) -> Target:
    return Target(row, title, (figure, "new"), (figure, "second"), bound, limit)


def against_own(row: str, title: str, figure: str, other: str, bound: Literal[">=", "<="], limit: Fraction) -> Target:
    return Target(row, title, (figure, "new"), (other, "new"), bound, limit)


def against_no_fallback(title: str, figure: str, bound: Literal[">=", "<="], limit: Fraction) -> Target:
    return Target("fallback", title, (f"{figure}On", "new"), (f"{figure}NoFallback", "new"), bound, limit)


def against_new_network(title: str, figure: str) -> Target:
    return against_own("interfaces", title, f"{figure}.large", f"{figure}.new", "<=", Fraction(2))


def at_most(row: str, title: str, figure: str, limit: int) -> Target:
    return Target(row, title, (figure, "new"), None, "<=", Fraction(limit))


def fresh_prices(row: str) -> list[Target]:
    return [
        at_most(row, f"{row}: price age in a fall, s", f"{row}.fallPriceAge", FRESH_SECONDS),
        at_most(row, "  in an expiry, s", f"{row}.expiryPriceAge", FRESH_SECONDS),
    ]


def crash_and_restart(row: str, crash_limit: str, restart_limit: str) -> list[Target]:
    """Spreading a crash over more blocks shortens every wait, so its whole length and work are held too."""
    return [
        improved(row, f"{row}: fall, cancel p99, ms", f"{row}.fallP99", crash_limit),
        no_slower(row, "  liquidating a tenth, s", f"{row}.fallSeconds"),
        no_slower(row, "  its processor time, s", f"{row}.fallProcessorSeconds"),
        improved(row, "  restart, s", f"{row}.restartSeconds", restart_limit),
        no_slower(row, "  memory, MB", f"{row}.steadyMegabytes"),
        no_slower(row, "  steady cancel p99, ms", f"{row}.steadyP99"),
    ]


def large_house(row: str, crash_limit: str, restart_limit: str) -> list[Target]:
    """Cancels against those of a small house with steady prices, and costs against releases 0.3.0 and 0.4.0."""
    cancels = (
        (f"{row}: cancel p99, large/small", "steady", 3),
        ("  during an expiry", "expiry", 10),
        ("  during a fall of 16 %", "fall", 20),
    )
    costs = (
        (f"{row}: liquidating a tenth, s", f"{row}.fallSeconds"),
        ("  memory, MB", f"{row}.steadyMegabytes"),
        ("  restart, s", f"{row}.restartSeconds"),
    )
    return [
        *(
            against_own(row, title, f"{row}.{phase}P99", f"{row}Small.steadyP99", "<=", Fraction(limit))
            for title, phase, limit in cancels
        ),
        *(Target(row, title, (figure, "new"), (figure, "third"), "<=", Fraction(1)) for title, figure in costs),
        *fresh_prices(row),
        *crash_and_restart(row, crash_limit, restart_limit),
        no_slower(row, "  cancel p99 in an expiry, ms", f"{row}.expiryP99"),
    ]


THIRD: Fraction = Fraction(1, 3)
SIX_FIFTHS: Fraction = Fraction(6, 5)
TARGETS: tuple[Target, ...] = with_previous_release(
    against_release("single", "single-action transactions/s", "single", ">=", Fraction(3)),
    Target("etcd", "  against etcd, 128 connections", ("single", "new"), ("separatePuts", "etcd"), ">=", Fraction(1)),
    Target("etcd", "  against etcd, 3 shared ones", ("single", "new"), ("sharedPuts", "etcd"), ">=", Fraction(1)),
    Target("single", "single-action transactions/s", ("single", "new"), ("single", "previous"), ">=", Fraction(7, 5)),
    against_release("batch", "actions/s, 64 a transaction", "batch", ">=", Fraction(3)),
    against_release("held1000", "p50 at 1,000 tx/s, ms", "p50At1000", "<=", THIRD),
    against_release("held1000", "p99 at 1,000 tx/s, ms", "p99At1000", "<=", THIRD),
    against_release("held100", "p50 at 100 tx/s, ms", "p50At100", "<=", THIRD),
    against_release("held100", "cores used at 100 tx/s", "coresAt100", "<=", Fraction(1, 2)),
    against_release("validators13", "13 validators, p50 at 100 tx/s, ms", "p50Of13", "<=", THIRD),
    Target("signatures", "signatures/s against libsodium", ("known", "new"), ("libsodium", "new"), ">=", Fraction(4)),
    Target("signatures", "  with keys never seen before", ("unknown", "new"), ("libsodium", "new"), ">=", Fraction(4)),
    against_release("reads", "local reads/s a core", "reads", ">=", Fraction(2)),
    Target("memory", "memory after 1.2 M actions, MB", ("memory", "new"), None, "<=", Fraction(200)),
    Target(
        "accounts", "tx/s, 200,000 accounts against few", ("crowded", "new"), ("single", "new"), ">=", Fraction(85, 100)
    ),
    Target("sealed", "single-order envelopes/s", ("sealedSingle", "new"), None, ">=", Fraction(400)),
    Target("sealed", "sealed actions/s, 64 an envelope", ("sealedBatch", "new"), None, ">=", Fraction(8000)),
    Target("sealed", "p50 of an idle sealed order, ms", ("sealedIdle", "new"), None, "<=", Fraction(30)),
    Target(
        "sealing",
        "plain tx/s, sealing on against off",
        ("singleOn", "new"),
        ("singleOff", "new"),
        ">=",
        Fraction(95, 100),
    ),
    Target("sealing", "  p50 at 1,000 tx/s, ms", ("p50On", "new"), ("p50Off", "new"), "<=", Fraction(105, 100)),
    against_no_fallback("tx/s, fallback on against off", "single", ">=", Fraction(95, 100)),
    against_no_fallback("  p50 at 1,000 tx/s, ms", "p50", "<=", Fraction(105, 100)),
    against_no_fallback("  p99 at 1,000 tx/s, ms", "p99", "<=", Fraction(105, 100)),
    against_own("scrub", "p99 with the scrub or none, ms", "p99Scrub", "p99NoScrub", "<=", Fraction(105, 100)),
    against_own("scrub", "  p50, ms", "p50Scrub", "p50NoScrub", "<=", Fraction(105, 100)),
    at_most("proofs", "verify 64 bits, in signatures", "verifyUnits", 25),
    at_most("proofs", "prove 64 bits, in signatures", "proveUnits", 500),
    at_most("proofs", "verify a book of 32 clients, s", "bookVerify", 1),
    at_most("proofs", "prove a book of 32 clients, s", "bookProve", 40),
    at_most("proofs", "  peak memory, MB", "bookMemory", 500),
    Target(
        "books", "p99 with batches against none, ms", ("p99Books", "new"), ("p99Quiet", "new"), "<=", Fraction(6, 5)
    ),
    against_own("venue", "cancel p99, subscribers or none", "cancelP99", "cancelP99Unread", "<=", Fraction(2)),
    against_own("venue", "  four pollers or none", "cancelP99Polled", "cancelP99Unread", "<=", Fraction(2)),
    Target("expiries", "complete streams of 500", ("complete500", "new"), None, ">=", Fraction(500)),
    against_own("expiries", "  observer's cores against 50", "cores500", "cores50", "<=", Fraction(10)),
    against_own("expiries", "  observer's MB against 50", "memory500", "memory50", "<=", Fraction(10)),
    against_own("greeks", "cancel p50, Greeks read or not", "greeks.readP50", "greeks.unreadP50", "<=", Fraction(5, 4)),
    against_own(
        "pages", "cancel p99, 100 pages or none", "pages.watchedP99", "pages.unwatchedP99", "<=", Fraction(6, 5)
    ),
    against_own("gateway", "tx/s, gateway against direct", "gateway", "direct", ">=", Fraction(7, 10)),
    Target("python", "Python: cores for 1,450 requotes/s", ("requoteCores", "new"), None, "<=", Fraction(1, 2)),
    Target("python", "  options requoted/s", ("requotes", "new"), None, ">=", Fraction(1450)),
    against_own("asyncio", "asyncio orders/s against the node", "asyncioOrders", "single", ">=", Fraction(3, 10)),
    against_own("export", "exported trades/s against orders/s", "exportedRows", "storedSingle", ">=", Fraction(8)),
    against_own("backup", "orders/s backed up against traded", "backedUpOrders", "storedSingle", ">=", Fraction(8)),
    against_new_network("idle statement, large/new, ms", "statement"),
    against_new_network("  own trades, ms", "ownTrades"),
    against_new_network("  ledger, ms", "ledger"),
    against_second("venue", "cancel p50, 50 subscribers, ms", "cancelP50", "<=", Fraction(1, 10)),
    against_second("venue", "cancel p99, 50 subscribers, ms", "cancelP99", "<=", Fraction(1, 5)),
    against_second("venue", "instrument lists/processor-second", "instruments", ">=", Fraction(30)),
    against_second("venue", "quote updates/processor-second", "quotes", ">=", Fraction(2)),
    against_second("disk", "stored bytes/order at 1,000 tx/s", "busy.stored", "<=", THIRD),
    against_own("interval", "25 ms interval or none: bytes", "interval.stored", "light.stored", "<=", Fraction(1)),
    against_own("interval", "  processor us/transaction", "interval.processor", "light.processor", "<=", Fraction(1)),
    # An order waits for at most one interval, and its block must be final before the next one ends.
    at_most("interval", "  p50 with the interval, ms", "interval.p50", 50),
    improved("processor", "processor us/tx at 100 tx/s", "processorAt100", "0.85"),
    improved("processor", "  saturated", "processorSaturated", "0.9"),
    improved("loop", "  the event loop's own, saturated", "loopSaturated", "0.55"),
    improved("observer", "cancel p50 through an observer, ms", "observerP50", "0.8"),
    improved("observer", "  p99, ms", "observerP99", "1"),
    against_own("relayer", "relayer and proofs or none: bytes", "relayed.stored", "unrelayed.stored", "<=", SIX_FIFTHS),
    against_own("relayer", "  processor us/transaction", "relayed.processor", "unrelayed.processor", "<=", SIX_FIFTHS),
    improved("light", "stored bytes/order at 100 tx/s", "light.stored", "0.6"),
    improved("idle", "idle growth, MB/day", "idleGrowth", "0.8"),
    no_slower("signers", "tx/s of 10,000 signers", "signersSingle", "higher"),
    no_slower("signers", "  processor us/transaction", "signersProcessor"),
    no_slower("single", "single-action transactions/s", "single", "higher"),
    no_slower("batch", "actions/s, 64 a transaction", "batch", "higher"),
    no_slower("held1000", "p50 at 1,000 tx/s, ms", "p50At1000"),
    no_slower("held1000", "p99 at 1,000 tx/s, ms", "p99At1000"),
    no_slower("held100", "p50 at 100 tx/s, ms", "p50At100"),
    no_slower("held100", "cores used at 100 tx/s", "coresAt100"),
    no_slower("validators13", "13 validators, p50 at 100 tx/s, ms", "p50Of13"),
    no_slower("signatures", "signatures/s", "known", "higher"),
    no_slower("signatures", "  with keys never seen before", "unknown", "higher"),
    Target("reads", "local reads/s a core", ("reads", "new"), ("reads", "fourth"), ">=", Fraction(1)),
    no_slower("memory", "memory after 1.2 M actions, MB", "memory"),
    no_slower("accounts", "tx/s with 200,000 accounts", "crowded", "higher"),
    no_slower("sealed", "single-order envelopes/s", "sealedSingle", "higher"),
    no_slower("sealed", "sealed actions/s, 64 an envelope", "sealedBatch", "higher"),
    no_slower("sealed", "p50 of an idle sealed order, ms", "sealedIdle"),
    no_slower("sealing", "tx/s with sealing off", "singleOff", "higher"),
    no_slower("sealing", "  p50 at 1,000 tx/s, ms", "p50Off"),
    no_slower("fallback", "tx/s with the fallback off", "singleNoFallback", "higher"),
    no_slower("fallback", "  p50 at 1,000 tx/s, ms", "p50NoFallback"),
    no_slower("fallback", "  p99 at 1,000 tx/s, ms", "p99NoFallback"),
    no_slower("proofs", "verify 64 bits, in signatures", "verifyUnits"),
    no_slower("proofs", "prove 64 bits, in signatures", "proveUnits"),
    no_slower("proofs", "verify a book of 32 clients, s", "bookVerify"),
    no_slower("proofs", "prove a book of 32 clients, s", "bookProve"),
    no_slower("proofs", "  peak memory, MB", "bookMemory"),
    no_slower("books", "p99 with private batches, ms", "p99Books"),
    no_slower("venue", "cancel p50, 50 subscribers, ms", "cancelP50"),
    no_slower("venue", "cancel p99, 50 subscribers, ms", "cancelP99"),
    no_slower("venue", "instrument lists/processor-second", "instruments", "higher"),
    no_slower("venue", "quote updates/processor-second", "quotes", "higher"),
    no_slower("expiries", "observer's cores, 500 subscribers", "cores500"),
    no_slower("expiries", "  its memory, MB", "memory500"),
    no_slower("greeks", "cancel p50 with Greeks read, ms", "greeks.readP50"),
    no_slower("gateway", "tx/s through a gateway", "gateway", "higher"),
    no_slower("disk", "stored bytes/order at 1,000 tx/s", "busy.stored"),
    *large_house("house", crash_limit="0.35", restart_limit="0.4"),
    Target(
        "house",
        "house: fall, cancel p99, ms",
        ("house.fallP99", "new"),
        ("house.fallP99", "fifth"),
        "<=",
        Fraction(7, 10),
    ),
    improved("outage", "outage: cancel p99 in expiry, ms", "outage.outageP99", "0.2"),
    at_most("outage", "outage: oldest price in expiry, s", "outage.outagePriceAge", FRESH_SECONDS),
    *large_house("protected", crash_limit="1.1", restart_limit="1.1"),
    *fresh_prices("million"),
    *crash_and_restart("million", crash_limit="0.1", restart_limit="0.4"),
    Target(
        "continents", "continents: p99 in round trips", ("distant.roundTripsP99", "new"), None, "<=", Fraction(5, 2)
    ),
    # The shortest link's delay: a read that waited for another validator could take longer.
    at_most("continents", "  local read p99, ms", "distant.readP99", 35),
    no_slower("continents", "continents: finality p99, ms", "distant.finalityP99"),
    no_slower("continents", "  local read p99, ms", "distant.readP99"),
)
ROWS: tuple[str, ...] = tuple(dict.fromkeys(target.row for target in TARGETS))
# The largest house takes longer than all other rows together.
DEFAULT_ROWS: tuple[str, ...] = tuple(row for row in ROWS if row != "million")


@dataclass(frozen=True)
class Result:
    target: Target
    value: float
    baseline: float | None

    @property
    def ratio(self) -> float | None:
        return None if self.baseline is None else self.value / self.baseline

    @property
    def is_met(self) -> bool:
        measured = Fraction(self.value) / Fraction(1 if self.baseline is None else self.baseline)
        return measured >= self.target.limit if self.target.bound == ">=" else measured <= self.target.limit

    def document(self) -> dict[str, object]:
        return {
            "row": self.target.row,
            "title": self.target.title.strip(),
            "against": self.target.against,
            "value": self.value,
            "baseline": self.baseline,
            "ratio": self.ratio,
            "bound": self.target.bound,
            "limit": float(self.target.limit),
            "isMet": self.is_met,
        }


def select(rows: Collection[str], baselines: Collection[str]) -> list[Target]:
    return [target for target in TARGETS if target.row in rows and target.against in baselines]


def needed(targets: Iterable[Target]) -> set[Key]:
    """What has to be measured for these targets."""
    return {key for target in targets for key in (target.value, target.baseline) if key is not None}


def median(samples: Samples, key: Key) -> float:
    """Raises ValueError rather than let a failed run pass as a figure."""
    values = samples.get(key, ())
    if not values or not all(value > 0 for value in values):
        raise ValueError(f"{key[0]} of {key[1]} was not measured: {list(values)}")
    return statistics.median(values)


def judge(target: Target, samples: Samples) -> Result:
    baseline = None if target.baseline is None else median(samples, target.baseline)
    return Result(target, median(samples, target.value), baseline)


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.2f}"


def render(results: Sequence[Result]) -> str:
    """The comparison with each release after the first is a table of its own."""
    parts: dict[str, list[Result]] = {heading: [] for heading in ["baseline", *list(RELEASES.values())[1:]]}
    for result in results:
        parts.get(result.target.against, parts["baseline"]).append(result)
    return "\n\n".join(render_part(part, heading) for heading, part in parts.items() if part)


def render_part(results: Iterable[Result], baseline: str) -> str:
    lines = [("figure", "new", baseline, "ratio", "target", "")]
    for result in results:
        target = result.target
        limit = str(target.limit) if target.limit.denominator <= 3 else f"{float(target.limit):g}"
        lines.append(
            (
                target.title,
                number(result.value),
                "" if result.baseline is None else number(result.baseline),
                "" if result.ratio is None else f"{result.ratio:.3f}",
                f"{target.bound} {limit}",
                "met" if result.is_met else "MISSED",
            )
        )
    return "\n".join("{:<34} {:>9} {:>9} {:>7}  {:<8} {}".format(*line).rstrip() for line in lines)
