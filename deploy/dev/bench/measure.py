"""Turns runs of `novation bench` and house.sh into samples. The checkout generates the loads of every system."""

import contextlib
import json
import time
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

import idle_growth
import price_age
import scrub
import systems
from systems import BenchError, say
from table import Key, number

Report = dict[str, Any]

# Rejections are cheaper than orders, so many of them would flatter a figure. A few are normal: a trade can fill a quote
# before its cancellation arrives.
REJECTED_SHARE_MAX: float = 0.05
SCRUB_PAIRS: int = 10
# Within which a node has committed what is final.
COMMIT_SECONDS: float = 2
# The systems that have every feature.
CURRENT: tuple[str, ...] = ("new", "previous", "fourth")


@dataclass(frozen=True)
class Phase:
    """One run of `novation bench`, and the figures in its report."""

    title: str
    arguments: str
    figures: dict[str, Callable[[Report], float]]
    # Whether it measures the process of `novation bench` itself, and not a network.
    is_in_process: bool = False

    def faults(self, report: Report) -> list[str]:
        return venue_faults(report) if "--venue" in self.arguments else report_faults(report)

    def runner(self, system: str) -> str:
        """The system whose executable runs this phase."""
        return system if self.is_in_process else "new"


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
            "--only signatures",
            {
                "libsodium": signatures("libsodium"),
                "known": signatures("knownKeys"),
                "unknown": signatures("unknownKeys"),
            },
            is_in_process=True,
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


def venue(title: str, phases: str, figures: dict[str, Callable[[Report], float]]) -> Network:
    return Network(title, "--observers 1 --trading", (Phase(phases, f"--venue --only {phases}", figures),))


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
OBSERVER: Network = venue(
    "cancels through an observer", "subscribers", {"observerP50": cancel("p50", "50 subscribers")}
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
# Needs no devnet, and runs while there is none.
PROOFS: Phase = Phase(
    "proofs",
    "--private --clients 32",
    {
        "verifyUnits": lambda report: float(report["rangeProof"]["verifyUnits"]),
        "proveUnits": lambda report: float(report["rangeProof"]["proveUnits"]),
        "bookVerify": lambda report: float(report["books"][0]["verifySeconds"]),
        "bookProve": lambda report: float(report["books"][0]["proveSeconds"]),
        "bookMemory": lambda report: float(report["books"][0]["peakBytes"]) / 1e6,
    },
    is_in_process=True,
)
BATCHES: Phase = Phase(
    "finality",
    "--private --batches 32",
    {
        "p99Books": lambda report: float(report["finality"]["withBatches"]["p99Milliseconds"]),
        "p99Quiet": lambda report: float(report["finality"]["withoutBatches"]["p99Milliseconds"]),
    },
)


@dataclass(frozen=True)
class Growth:
    """One long load at a fixed rate. The table calls its figures NAME.stored, NAME.processor and NAME.p50."""

    name: str
    options: str
    rate: int
    # Long enough for the transaction index to reach the disk.
    seconds: int

    @property
    def figures(self) -> tuple[str, ...]:
        return tuple(f"{self.name}.{figure}" for figure in ("stored", "processor", "p50"))


GROWTHS: tuple[Growth, ...] = (
    Growth("busy", "", 1000, 60),
    Growth("light", "", 100, 45),
    Growth("interval", "--minimum-block-interval=25ms", 100, 45),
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
    House("house", LARGE_PHASES, LARGE_FIGURES),
    House("outage", "outage", ("outageP99", "outagePriceAge")),
    House("protectedSmall", "steady", ("steadyP99",), "--protected --scrape", accounts=2000),
    House("protected", LARGE_PHASES, LARGE_FIGURES, "--protected --scrape"),
    House("greeks", "greeks", ("readP50", "unreadP50"), accounts=1000),
    House("pages", "pages", ("watchedP99", "unwatchedP99"), accounts=1000),
    House("distant", "continents", ("roundTripsP99", "finalityP99", "readP99"), accounts=20_000),
    House("million", LARGE_PHASES, LARGE_FIGURES, scale=10),
)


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


@dataclass
class Session:
    """Measures the wanted figures, and keeps their samples and the reports behind them."""

    executables: dict[str, Path]
    directory: Path
    seconds: float
    wanted: set[Key]
    # Where opened houses are stored.
    houses: Path
    accounts: int = systems.HOUSE_ACCOUNTS
    house_rounds: int = 1
    # Whether the checkout takes over the previous release's houses, instead of opening its own.
    upgrades_houses: bool = False
    # In place of the usual lengths of the loads that measure a ledger's growth.
    disk_seconds: int | None = None
    # What the checkout did wrong without spoiling a figure. It fails the command once the table is printed.
    failures: list[str] = field(default_factory=list)
    samples: dict[Key, list[float]] = field(default_factory=lambda: defaultdict(list))
    reports: list[Report] = field(default_factory=list)

    def measure_round(self, index: int) -> None:
        """Systems that are compared run close together. Every other round is reversed, so that drift favours none."""

        def on(network: Network, *names: str) -> list[Callable[[], None]]:
            return [partial(self.measure_network, network, system) for system in names]

        steps: list[Callable[[], None]] = [
            *on(FOUR, "old", *CURRENT),
            self.measure_etcd,
            *on(SPREAD, *CURRENT),
            *on(SIGNERS, *CURRENT),
            *on(CROWDED, *CURRENT),
            *on(THIRTEEN, "old", *CURRENT),
            *on(SEALED, *CURRENT),
            *on(FALLBACK_OFF, "fourth", "previous", "new"),
            *on(ALL_ON, "new"),
            *on(SEALING_OFF, *CURRENT),
            *on(VENUE, "second", *CURRENT),
            *on(OBSERVER, *CURRENT),
            *on(EXPIRIES, *CURRENT),
            *on(GATEWAY, *CURRENT),
        ]
        for step in reversed(steps) if index % 2 else steps:
            step()

    def measure_once(self) -> None:
        """The figures that are not repeated in each round."""
        self.measure_scrub()
        self.measure_requotes()
        for growth in GROWTHS:
            for system in ("second", *CURRENT):
                self.measure_growth(growth, system)
        self.measure_idle_growth()
        for system in CURRENT:
            self.measure_network(FILLED, system)
            self.measure_private_books(system)
        for house in HOUSES:
            for index in range(self.house_rounds):
                for system in ("third", *CURRENT)[:: -1 if index % 2 else 1]:
                    self.measure_house(house, system)

    def measure_house(self, house: House, system: str) -> None:
        figures = [figure for figure in house.figures if (f"{house.name}.{figure}", system) in self.wanted]
        if not figures:
            return
        phases = house.phases
        # It costs another start, and as the last phase it has no effect on the others.
        if not any(figure.startswith("expiry") for figure in figures):
            phases = phases.removesuffix(",expiry")
        accounts = house.accounts or min(house.scale * self.accounts, systems.HOUSE_ACCOUNTS_MAX)
        words = [f"--accounts={accounts}", f"--phases={phases}", *house.options.split(), f"--houses={self.houses}"]
        if system == "new" and self.upgrades_houses and house.accounts is None:
            words.append(f"--opened-by={self.executables['previous']}")
        name = f"{system}, house.sh {' '.join(words)}"
        say(f"  {name}")
        report = systems.script_figures("house.sh", self.executables[system], self.directory, *words)
        self.reports.append({"run": name, "report": report})
        for figure in figures:
            self.samples[f"{house.name}.{figure}", system].append(report[figure])
        if system == "new":
            self.failures += [f"{house.name}: {sentence}" for sentence in price_age.stale_phases(report)]

    def measure_requotes(self) -> None:
        if ("requoteCores", "new") not in self.wanted:
            return
        say("  new, requote.sh")
        report = systems.script_figures("requote.sh", self.executables["new"], self.directory)
        self.reports.append({"run": "new, requote.sh", "report": report})
        self.record("Python", "new", {"requoteCores": report["cores"], "requotes": report["optionsPerSecond"]})

    def measure_network(self, network: Network, system: str) -> None:
        phases = [phase for phase in network.phases if any((name, system) in self.wanted for name in phase.figures)]
        if not phases:
            return
        say(f"  {system}, {network.title}")
        executable, options = self.executables[system], network.options.split()
        with systems.devnet(executable, self.directory, *options, variables=network.variables) as directory:
            for phase in phases:
                self.measure_phase(phase, network, system, directory)

    def measure_phase(self, phase: Phase, network: Network, system: str, directory: Path) -> None:
        name = f"{system}, {network.title}, {phase.title}"
        words = ["--dir", str(directory), *phase.arguments.split()]
        report = self.bench(name, phase.runner(system), phase.faults, *words)
        self.record(phase.title, system, {figure: read(report) for figure, read in phase.figures.items()})

    def measure_scrub(self) -> None:
        """Both on one ledger, in an order that cancels its growth and the machine's drift."""
        if ("p99Scrub", "new") not in self.wanted:
            return
        say("  new, scrub")
        on, off = SCRUB.phases
        with systems.devnet(self.executables["new"], self.directory) as directory:
            # Enough for a pass to outlast a phase.
            words = ["--dir", str(directory), "--only=single", f"--seconds={min(120, 5 * (self.seconds + 1))}"]
            self.bench("new, scrub, filling the ledger", "new", lambda _: [], *words)
            for phase in (on, off, off, on) * (SCRUB_PAIRS // 2):
                with scrub.switched(self.executables["new"], directory, is_on=phase is on):
                    self.measure_phase(phase, SCRUB, "new", directory)

    def measure_etcd(self) -> None:
        if ("puts", "etcd") not in self.wanted:
            return
        say("  etcd, 3 members")
        with systems.etcd(self.executables["etcd"], self.directory) as ports:
            report = self.bench("etcd", "new", load_faults, *(f"--etcd={port}" for port in ports))
        self.record("puts", "etcd", {"puts": report["transactionsPerSecond"]})

    def measure_growth(self, growth: Growth, system: str) -> None:
        """The growth of a ledger's live pages for each order, and the cost and latency of the same orders."""
        if not any((figure, system) in self.wanted for figure in growth.figures):
            return
        name, executable = f"{system}, stored bytes, {growth.name}", self.executables[system]
        say(f"  {name}")
        with systems.devnet(executable, self.directory, *growth.options.split()) as directory:
            before = systems.ledger_bytes(executable, directory)
            words = ["--only=held", f"--rate={growth.rate}", f"--seconds={self.disk_seconds or growth.seconds}"]
            report = self.bench(name, "new", lambda report: report["warnings"], "--dir", str(directory), *words)
            time.sleep(COMMIT_SECONDS)
            grown = systems.ledger_bytes(executable, directory) - before
        values = (grown / report["actions"], processor_microseconds(report), latency("p50")(report))
        self.record(f"{growth.rate:,} tx/s", system, dict(zip(growth.figures, values, strict=True)))

    def measure_idle_growth(self) -> None:
        """The devnets run side by side, which shortens the wait and gives all the same machine."""
        names = [system for system in CURRENT if ("idleGrowth", system) in self.wanted]
        if not names:
            return
        say(f"  {' and '.join(names)}, idle networks")
        with contextlib.ExitStack() as devnets:
            started = [devnets.enter_context(systems.devnet(self.executables[name], self.directory)) for name in names]
            rates = idle_growth.measure(started)
        for system, rate in zip(names, rates, strict=True):
            self.record(f"{system}, MB a day", system, {"idleGrowth": rate})

    def measure_private_books(self, system: str) -> None:
        """Once, since both phases repeat their measurements themselves."""
        if any((name, system) in self.wanted for name in PROOFS.figures):
            say(f"  {system}, private books without a network")
            self.measure_private(PROOFS, system)
        if any((name, system) in self.wanted for name in BATCHES.figures):
            say(f"  {system}, orders beside a private book")
            with systems.devnet(self.executables[system], self.directory) as directory:
                self.measure_private(BATCHES, system, "--dir", str(directory))

    def measure_private(self, phase: Phase, system: str, *arguments: str) -> None:
        name, words = f"{system}, private books, {phase.title}", [*arguments, *phase.arguments.split()]
        report = self.bench(name, phase.runner(system), lambda report: report.get("warnings", []), *words)
        self.record(phase.title, system, {figure: read(report) for figure, read in phase.figures.items()})

    def bench(self, name: str, runner: str, faults: Callable[[Report], list[str]], *arguments: str) -> Report:
        length = [] if any(word.startswith("--seconds") for word in arguments) else [f"--seconds={self.seconds}"]
        command = [str(self.executables[runner]), "bench", "--json", *length, *arguments]
        report: Report = json.loads(systems.run(command, 900))
        self.reports.append({"run": name, "report": report})
        if elections := report.get("fallback", {}).get("elections"):
            say(f"    the validators held {elections} elections")
        if found := faults(report):
            raise BenchError(f"{name}: " + "; ".join(found))
        return report

    def record(self, title: str, system: str, values: dict[str, float]) -> None:
        for figure, value in values.items():
            self.samples[figure, system].append(value)
        shown = (f"{figure} {number(value)}" if len(values) > 1 else number(value) for figure, value in values.items())
        say(f"    {title}: {', '.join(shown)}")
