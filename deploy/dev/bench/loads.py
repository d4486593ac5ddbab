"""The loads of `make bench`, the figures in their reports, and what makes a report unusable. measure.py runs them."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import systems
from pacing import SAMPLES_MIN

Report = dict[str, Any]

# Rejections are cheaper than orders, so many of them would flatter a figure. A few are normal: a trade can fill a quote
# before its cancellation arrives.
REJECTED_SHARE_MAX: float = 0.05


def load_faults(load: Report) -> list[str]:
    faults = [f"{load[kind]} requests were {kind}" for kind in ("failed", "unknown", "unsent") if load[kind]]
    # At saturation a refusal only costs throughput. At a held rate it would shed the slowest requests.
    if load["busy"] and load["name"].startswith("held"):
        faults.append(f"{load['busy']} requests were refused as busy")
    size = max(1.0, load["actionsPerSecond"] / max(1.0, load["transactionsPerSecond"]))
    share = (load["rejected"] + load["refusedOrders"] / size) / max(1, load["sent"])
    if share > REJECTED_SHARE_MAX:
        faults.append(f"{share:.0%} of the actions were rejected")
    return faults


def report_faults(report: Report) -> list[str]:
    """Why the figures of a run that ended without an error still cannot be used."""
    faults: list[str] = report["warnings"] + [fault for load in report["loads"] for fault in load_faults(load)]
    if not report["check"].get("rootsEqual"):
        faults.append("the state roots could not be compared")
    return faults


def venue_faults(report: Report) -> list[str]:
    """A system that falls behind the venue's load is slow, which is a result. Wrong events or states are none."""
    wrong = [load["name"] for load in report["loads"] if load.get("streams", {}).get("wrong")]
    faults = [f"{name}: the streams differ from the ledger" for name in wrong]
    return faults if report.get("rootsEqual") else [*faults, "the state roots could not be compared"]


def percentile_faults(report: Report) -> list[str]:
    """For a venue whose p99 has to be more than its slowest cancel."""
    counts = [load["cancel"]["samples"] for load in report["loads"]]
    return venue_faults(report) + [f"{count} cancels are too few for a p99" for count in counts if count < SAMPLES_MIN]


def kill_faults(report: Report) -> list[str]:
    return warnings(report) + ([] if report.get("rootsEqual") else ["the state roots could not be compared"])


def warnings(report: Report) -> list[str]:
    return list(report.get("warnings", []))


@dataclass(frozen=True)
class Phase:
    """One run of `novation bench` or `novation-lab bench`, and the figures in its report."""

    title: str
    arguments: str
    figures: dict[str, Callable[[Report], float]]
    # The command of `novation-lab bench` that takes the arguments; None for `novation bench`.
    lab: str | None = None
    # Only for a phase that measures its own process, and not a network: the arguments of a release's `novation bench`.
    released: str | None = None
    # Why the figures of a report cannot be used, although the command succeeded.
    faults: Callable[[Report], list[str]] = report_faults

    def runner(self, system: str) -> str:
        """The system whose executable runs this phase."""
        return "new" if self.released is None else system


def member(*path: str | int, scale: float = 1) -> Callable[[Report], float]:
    def read(report: Any) -> float:
        for step in path:
            report = report[step]
        return float(report) * scale

    return read


def load(key: str) -> Callable[[Report], float]:
    return lambda report: float(report["loads"][0][key])


def latency(percentile: str) -> Callable[[Report], float]:
    return lambda report: float(report["loads"][0]["latency"][f"{percentile}Milliseconds"])


def processor_microseconds(report: Report) -> float:
    """Of all validators together, for one transaction."""
    return 1e6 * load("allNodeCores")(report) / load("transactionsPerSecond")(report)


def loop_microseconds(report: Report) -> float:
    """The same for the threads that run the replicas."""
    threads: dict[str, float] = report["loads"][0]["threadCores"]
    cores = sum(cores for name, cores in threads.items() if name.startswith(systems.LOOP_THREAD))
    return 1e6 * cores / load("transactionsPerSecond")(report)


def signatures(kind: str) -> Callable[[Report], float]:
    return lambda report: float(report["signatures"][f"{kind}PerSecond"])


def reads_per_core(report: Report) -> float:
    return 1e6 / float(report["reads"]["processorMicroseconds"])


def largest_megabytes(report: Report) -> float:
    return max(float(node["anonymousBytes"]) for node in report["memory"]) / 1e6


def under(readers: str, read: Callable[[Report], float]) -> Callable[[Report], float]:
    """A figure of the venue's load with these readers."""
    return lambda report: float(read({load["name"]: load for load in report["loads"]}[readers]))


def cancel(percentile: str, readers: str) -> Callable[[Report], float]:
    return under(readers, lambda load: load["cancel"][f"{percentile}Milliseconds"])


def complete_streams(load: Report) -> float:
    return float(load["streams"]["subscribers"] - load["streams"]["behind"] - load["streams"]["wrong"])


@dataclass(frozen=True)
class Network:
    """Phases that share one devnet."""

    title: str
    options: str
    phases: tuple[Phase, ...]
    # Of the nodes' environment.
    variables: dict[str, str] = field(default_factory=dict)


FOUR: Network = Network(
    "4 validators",
    "",
    (
        Phase(
            "signatures",
            "",
            {
                "libsodium": signatures("libsodium"),
                "known": signatures("knownKeys"),
                "unknown": signatures("unknownKeys"),
            },
            lab="signatures",
            released="--only signatures",
            faults=warnings,
        ),
        Phase("local reads", "--only reads", {"reads": reads_per_core}),
        Phase(
            "single actions",
            "--only single",
            {"single": load("transactionsPerSecond"), "processorSaturated": processor_microseconds},
        ),
        Phase("1,000 tx/s", "--only held --rate 1000", {"p50At1000": latency("p50"), "p99At1000": latency("p99")}),
        Phase(
            "100 tx/s",
            "--only held --rate 100",
            {"p50At100": latency("p50"), "coresAt100": load("allNodeCores"), "processorAt100": processor_microseconds},
        ),
        Phase("batches", "--only batch", {"batch": load("actionsPerSecond")}),
    ),
)
# The nodes arrange their threads as on a machine with many cores. Release 0.4.0 has only one arrangement.
SPREAD: Network = Network(
    "threads as for eight cores",
    "",
    (Phase("single actions", "--only single", {"loopSaturated": loop_microseconds}),),
    {"NOVATION_PROCESSORS": "8"},
)
# Three of five transactions bring a new key, so it takes 17,000 transactions until all have signed.
SIGNERS: Network = Network(
    "10,000 signers",
    "",
    (
        Phase(
            "single actions",
            "--only single --signers 10000 --seconds=10",
            {"signersSingle": load("transactionsPerSecond"), "signersProcessor": processor_microseconds},
        ),
    ),
)
CROWDED: Network = Network(
    "200,000 accounts",
    "--accounts 200000",
    (Phase("single actions", "--only single", {"crowded": load("transactionsPerSecond")}),),
)
THIRTEEN: Network = Network(
    "13 validators", "--validators 13", (Phase("100 tx/s", "--only held --rate 100", {"p50Of13": latency("p50")}),)
)
KILLED: Network = Network(
    "a validator is killed",
    "",
    (
        Phase(
            "100 tx/s",
            "--rate 100",
            {"killStall": member("kill", "stallMilliseconds")},
            lab="kill",
            faults=kill_faults,
        ),
    ),
)
BESIEGED: Network = Network(
    "denial of service",
    "",
    (
        Phase(
            "200 tx/s",
            "",
            {
                f"{name}{percentile.upper()}": member("phases", place, "load", "latency", f"{percentile}Milliseconds")
                for name, place in (("unattacked", 0), ("attacked", 2))
                for percentile in ("p50", "p99")
            },
            lab="siege",
            faults=warnings,
        ),
    ),
)
SEALED: Network = Network(
    "sealed orders",
    "",
    (
        Phase("idle", "--sealed --only idle", {"sealedIdle": latency("p50")}),
        Phase("single actions", "--sealed --only single", {"sealedSingle": load("transactionsPerSecond")}),
        Phase("batches", "--sealed --only batch", {"sealedBatch": load("actionsPerSecond")}),
    ),
)


def plain_orders(title: str, suffix: str, options: str, *percentiles: str) -> Network:
    """Plain orders on a fresh devnet, to compare with another one that has a feature switched off."""
    return Network(
        f"plain orders, {title}",
        options,
        (
            Phase("single actions", "--only single", {f"single{suffix}": load("transactionsPerSecond")}),
            Phase("1,000 tx/s", "--only held --rate 1000", {f"{name}{suffix}": latency(name) for name in percentiles}),
        ),
    )


ALL_ON: Network = plain_orders("sealing and fallback on", "On", "", "p50", "p99")
SEALING_OFF: Network = plain_orders("sealing off", "Off", "--no-sealing", "p50")
FALLBACK_OFF: Network = plain_orders("fallback off", "NoFallback", "--no-fallback", "p50", "p99")

SCRUB: Network = Network(
    "scrub",
    "",
    tuple(
        Phase(title, "--only held --rate 1000", {name + suffix: latency(name) for name in ("p50", "p99")})
        for title, suffix in (("on", "Scrub"), ("off", "NoScrub"))
    ),
)


def venue(
    title: str,
    phases: str,
    figures: dict[str, Callable[[Report], float]],
    faults: Callable[[Report], list[str]] = venue_faults,
) -> Network:
    phase = Phase(phases, f"--only {phases}", figures, lab="venue", faults=faults)
    return Network(title, "--observers 1 --trading", (phase,))


VENUE: Network = venue(
    "venue",
    "unread,subscribers,pollers,instruments,quotes",
    {
        "cancelP50": cancel("p50", "50 subscribers"),
        "cancelP99": cancel("p99", "50 subscribers"),
        "cancelP99Unread": cancel("p99", "none"),
        "cancelP99Polled": cancel("p99", "4 pollers"),
        # Of all the observer's processor time, its execution of blocks included.
        "instruments": under("4 pollers without pause", lambda load: load["repliesPerSecond"] / load["observerCores"]),
        "quotes": lambda report: float(report["quoteUpdatesPerProcessorSecond"]),
    },
)
# A client cancels 25 ms after its last receipt, so this gives a thousand samples while cancels take up to 35 ms.
OBSERVER: Network = venue(
    "cancels through an observer",
    "subscribers --seconds=60",
    {"observerP50": cancel("p50", "50 subscribers"), "observerP99": cancel("p99", "50 subscribers")},
    percentile_faults,
)
EXPIRIES: Network = venue(
    "subscribers of one expiry",
    "expiries",
    {
        "complete500": under("500 of one expiry", complete_streams),
        "cores50": under("50 of one expiry", lambda load: load["observerCores"]),
        "cores500": under("500 of one expiry", lambda load: load["observerCores"]),
        "memory50": under("50 of one expiry", lambda load: load["observerBytes"] / 1e6),
        "memory500": under("500 of one expiry", lambda load: load["observerBytes"] / 1e6),
    },
)
GATEWAY: Network = venue(
    "gateway",
    "gateway",
    {
        "direct": lambda report: float(report["directPerSecond"]),
        "gateway": lambda report: float(report["gatewayPerSecond"]),
    },
)
# The load after which release 0.1.0 had 258 MB.
FILLED: Network = Network(
    "memory",
    "",
    (Phase("1.2 M actions", "--only memory --actions 1200000 --connections 384", {"memory": largest_megabytes}),),
)
BATCHES: Network = Network(
    "orders beside a private book",
    "",
    (
        Phase(
            "finality",
            "--batches 8",
            {
                f"{percentile}{name}": member("finality", windows, f"{percentile}Milliseconds")
                for name, windows in (("Books", "withBatches"), ("Quiet", "withoutBatches"))
                for percentile in ("p50", "p99")
            },
            lab="private",
            faults=warnings,
        ),
    ),
)
ANCHOR: Network = Network(
    "the anchor of a shard",
    "",
    (
        Phase(
            "following",
            "--only follow",
            {
                f"shard.{name}{figure.capitalize()}": member("following", place, key)
                for name, place in (("single", 0), ("batch", 1))
                for figure, key in (("span", "seconds"), ("execute", "executeSeconds"), ("follow", "followSeconds"))
            },
            lab="shard",
            faults=warnings,
        ),
        Phase(
            "the largest replay",
            "--only replay",
            {
                "shard.replaySeconds": member("replay", "seconds"),
                "shard.replayGap": member("replay", "anchorLongestGapMilliseconds"),
            },
            lab="shard",
            faults=warnings,
        ),
    ),
)
# It needs a second devnet. The command fails unless every packet arrives exactly once.
LINK: Phase = Phase(
    "link",
    "--rate 500",
    {
        "link.aloneP50": member("transfer", "p50Milliseconds"),
        "link.settled": member("load", "settledPerSecond"),
        "link.loadedP50": member("load", "latency", "p50Milliseconds"),
        "link.loadedP99": member("load", "latency", "p99Milliseconds"),
    },
    lab="link",
    faults=warnings,
)
# These two need no devnet, and run while there is none.
PROOFS: Phase = Phase(
    "private books, proofs",
    "--clients 32",
    {
        "verifyUnits": member("rangeProof", "verifyUnits"),
        "proveUnits": member("rangeProof", "proveUnits"),
        "bookVerify": member("books", 0, "verifySeconds"),
        "bookProve": member("books", 0, "proveSeconds"),
        "bookMemory": member("books", 0, "peakBytes", scale=1e-6),
    },
    lab="private",
    released="--private --clients 32",
    faults=warnings,
)
STRESS: Phase = Phase(
    "stress test",
    "--accounts 100000",
    {
        "stressSeconds": member("totalNanoseconds", scale=1e-9),
        "stressLoopSeconds": member("snapshotNanoseconds", scale=1e-9),
    },
    lab="stress",
    faults=warnings,
)


@dataclass(frozen=True)
class Growth:
    """One long load at a fixed rate. The table calls its figures NAME.stored, NAME.processor and NAME.p50."""

    name: str
    options: str
    rate: int
    # Long enough for the transaction index to reach the disk.
    seconds: int
    # Whether a second network runs beside it, with an open link between the two.
    is_linked: bool = False
    # Whether a relayer serves that link, and a client asks for two proofs a second.
    is_relayed: bool = False

    @property
    def figures(self) -> tuple[str, ...]:
        return tuple(f"{self.name}.{figure}" for figure in ("stored", "processor", "p50"))


GROWTHS: tuple[Growth, ...] = (
    Growth("busy", "", 1000, 60),
    Growth("light", "", 100, 45),
    Growth("interval", "--minimum-block-interval=25ms", 100, 45),
)
# Only the ratio of these two is used, so they may end before the index has reached the disk.
RELAYED_GROWTHS: tuple[Growth, ...] = (
    Growth("unrelayed", "", 100, 12, is_linked=True),
    Growth("relayed", "", 100, 12, is_linked=True, is_relayed=True),
)


@dataclass(frozen=True)
class House:
    """One run of house.sh. The table calls its figures NAME.FIGURE."""

    name: str
    phases: str
    figures: tuple[str, ...]
    options: str = ""
    # None for `scale` times as many as --accounts says.
    accounts: int | None = None
    scale: int = 1


LARGE_PHASES: str = "steady,fall,restart,expiry"
# Only the benchmark page has these.
SHOWN_FIGURES: tuple[str, ...] = (
    "steadyP50",
    "steadyCores",
    "expiryP50",
    "expirySeconds",
    "fallP50",
    "fallMegabytes",
    "diskMegabytes",
)
LARGE_FIGURES: tuple[str, ...] = (
    "steadyP99",
    "expiryP99",
    "fallP99",
    "fallSeconds",
    "fallProcessorSeconds",
    "fallPriceAge",
    "expiryPriceAge",
    "steadyMegabytes",
    "restartSeconds",
)
HOUSES: tuple[House, ...] = (
    House("houseSmall", "steady", ("steadyP99",), accounts=2000),
    House("house", LARGE_PHASES, LARGE_FIGURES + SHOWN_FIGURES),
    House("outage", "outage", ("outageP99", "outagePriceAge")),
    House("protectedSmall", "steady", ("steadyP99",), "--protected --scrape", accounts=2000),
    House("protected", LARGE_PHASES, LARGE_FIGURES, "--protected --scrape"),
    House("greeks", "greeks", ("readP50", "unreadP50"), accounts=1000),
    House("pages", "pages", ("watchedP99", "unwatchedP99", "updateSeconds"), accounts=1000),
    House(
        "distant",
        "continents",
        ("roundTripsP50", "roundTripsP99", "finalityP50", "finalityP99", "readP50", "readP99"),
        accounts=20_000,
    ),
    House("million", LARGE_PHASES, LARGE_FIGURES + SHOWN_FIGURES, scale=10),
)
