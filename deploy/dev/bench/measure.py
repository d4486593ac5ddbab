"""Turns runs of the benchmarks and of the scripts into samples. The checkout generates the loads of every release."""

import contextlib
import json
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

import cancel_parts
import etcd_puts
import idle_growth
import interface_timings
import loads
import predictions
import price_age
import relaying
import replacement
import scrub
import stored_traffic
import systems
import vault_costs
from loads import Growth, House, Network, Phase, Report
from systems import BenchError, say
from table import Key, number

Step = Callable[[], None]

SCRUB_PAIRS: int = 10
# Within which a node has committed what is final.
COMMIT_SECONDS: float = 2
# The systems that have every feature.
CURRENT: tuple[str, ...] = ("new", "previous", "fourth")
# The commands of `novation-lab bench` that take --seconds.
TIMED: tuple[str, ...] = ("link", "siege", "venue")


@dataclass
class Session:
    """Measures the wanted figures, and keeps their samples and the reports behind them.

    A round measures only the figures that have no sample for it yet, so a session can continue an earlier one.
    """

    executables: dict[str, Path]
    directory: Path
    seconds: float
    wanted: set[Key]
    # Where opened houses are stored.
    houses: Path
    accounts: int = systems.HOUSE_ACCOUNTS
    # Whether the checkout takes over the previous release's houses, instead of opening its own.
    upgrades_houses: bool = False
    # In place of the usual lengths of the loads that fill a ledger.
    disk_seconds: int | None = None
    # What the checkout did wrong without spoiling a figure. It fails the command once the table is printed.
    failures: list[str] = field(default_factory=list)
    samples: dict[Key, list[float]] = field(default_factory=lambda: defaultdict(list))
    reports: list[Report] = field(default_factory=list)
    # Counted from 0, for short and long measurements alike.
    round: int = 0

    def measure_round(self, index: int) -> None:
        """The measurements that take under a minute. Systems that are compared run close together."""
        on = self.steps_on
        self.take_turns(
            index,
            [
                *on(loads.FOUR, "old", "fourth", "previous", "new"),
                *(partial(self.measure_etcd, form) for form in etcd_puts.FORMS),
                self.measure_asyncio,
                self.measure_stored_traffic,
                *on(loads.SPREAD, *CURRENT),
                *on(loads.SIGNERS, *CURRENT),
                *on(loads.CROWDED, *CURRENT),
                *on(loads.THIRTEEN, "old", *CURRENT),
                *on(loads.KILLED, "new"),
                *on(loads.BESIEGED, "new"),
                *on(loads.SEALED, *CURRENT),
                *on(loads.FALLBACK_OFF, "fourth", "previous", "new"),
                *on(loads.ALL_ON, "new"),
                *on(loads.SEALING_OFF, *CURRENT),
                *on(loads.VENUE, "second", *CURRENT),
                *on(loads.OBSERVER, "previous", "new", "fourth"),
                *on(loads.EXPIRIES, *CURRENT),
                *on(loads.GATEWAY, *CURRENT),
                *(partial(self.measure_growth, growth, "new") for growth in loads.RELAYED_GROWTHS),
                self.measure_link,
                *(partial(self.measure_replacement, case) for case in replacement.CASES),
                *(partial(self.measure_alone, loads.PROOFS, system) for system in CURRENT),
                partial(self.measure_alone, loads.STRESS, "new"),
            ],
        )

    def measure_long_round(self, index: int) -> None:
        """The measurements that take minutes."""
        self.take_turns(
            index,
            [
                self.measure_requotes,
                *(
                    partial(self.measure_growth, growth, system)
                    for growth in loads.GROWTHS
                    for system in ("second", *CURRENT)
                ),
                self.measure_idle_growth,
                *self.steps_on(loads.FILLED, *CURRENT),
                *self.steps_on(loads.BATCHES, *CURRENT),
                *self.steps_on(loads.ANCHOR, "new"),
                *(
                    partial(self.measure_house, house, system)
                    for house in loads.HOUSES
                    for system in ("third", "fifth", *CURRENT)
                ),
            ],
        )

    def measure_once(self, rounds: int = 5) -> None:
        """The measurements that give several samples in one run."""
        cancels = [partial(self.measure_cancels, part, rounds) for part in cancel_parts.PARTS.values()]
        interfaces = partial(self.measure_interfaces, rounds)
        self.take_turns(0, [self.measure_scrub, self.measure_predictions, self.measure_vault, interfaces, *cancels])

    def take_turns(self, index: int, steps: list[Step]) -> None:
        """Every other round is reversed, so that drift favours no system."""
        self.round = index
        for step in reversed(steps) if index % 2 else steps:
            step()

    def steps_on(self, network: Network, *names: str) -> list[Step]:
        return [partial(self.measure_network, network, system) for system in names]

    def due(self, figures: Iterable[str], system: str = "new") -> list[str]:
        """Those of the figures that this round has to measure."""
        return [figure for figure in figures if (figure, system) in self.wanted and self.lacks(figure, system)]

    def lacks(self, figure: str, system: str) -> bool:
        return len(self.samples.get((figure, system), ())) <= self.round

    def measure_house(self, house: House, system: str) -> None:
        figures = self.due((f"{house.name}.{figure}" for figure in house.figures), system)
        if not figures:
            return
        phases = house.phases
        # It costs another start, and as the last phase it has no effect on the others.
        if not any(".expiry" in figure for figure in figures):
            phases = phases.removesuffix(",expiry")
        accounts = house.accounts or min(house.scale * self.accounts, systems.HOUSE_ACCOUNTS_MAX)
        words = [f"--accounts={accounts}", f"--phases={phases}", *house.options.split(), f"--houses={self.houses}"]
        if system == "new" and self.upgrades_houses and house.accounts is None:
            words.append(f"--opened-by={self.executables['previous']}")
        report = self.script("house.sh", *words, system=system)
        # The run has further figures, which another row or the page may want later.
        found = [figure for figure in house.figures if figure in report or f"{house.name}.{figure}" in figures]
        self.record(house.name, system, {f"{house.name}.{figure}": report[figure] for figure in found})
        if system == "new":
            self.failures += [f"{house.name}: {sentence}" for sentence in price_age.stale_phases(report)]

    def measure_requotes(self) -> None:
        if not self.due(["requoteCores"]):
            return
        report = self.script("requote.sh")
        self.record("Python", "new", {"requoteCores": report["cores"], "requotes": report["optionsPerSecond"]})

    def measure_asyncio(self) -> None:
        if self.due(["asyncioOrders"]):
            self.record("Python", "new", {"asyncioOrders": self.script("python-orders.sh")["ordersPerSecond"]})

    def measure_stored_traffic(self) -> None:
        """A backup after saturated single orders, and then an export after further trades in batches."""
        if not self.due(stored_traffic.FIGURES):
            return
        name, executable = "new, a backup and an export", self.executables["new"]
        say(f"  {name}")
        with self.devnet() as directory:
            load = partial(self.bench, name, "new", loads.report_faults, f"--dir={directory}")
            report = load("--only=single", f"--seconds={self.disk_seconds or stored_traffic.SINGLE_SECONDS}")
            time.sleep(COMMIT_SECONDS)
            backed_up = report["actions"] / stored_traffic.backup_seconds(executable, directory)
            load("--only=batch")
            time.sleep(COMMIT_SECONDS)
            exported = stored_traffic.exported_rows_per_second(executable, directory)
        values = (loads.load("transactionsPerSecond")(report), backed_up, exported)
        self.record("a second", "new", dict(zip(stored_traffic.FIGURES, values, strict=True)))

    def measure_interfaces(self, rounds: int) -> None:
        if self.due(interface_timings.FIGURES):
            words = [f"--rounds={rounds}", f"--accounts={self.accounts}", f"--houses={self.houses}"]
            report = self.script("interfaces.sh", *words)
            self.failures += report["failures"]
            self.record_all(interface_timings.samples_of(report))

    def measure_network(self, network: Network, system: str) -> None:
        phases = [phase for phase in network.phases if self.due(phase.figures, system)]
        if not phases:
            return
        say(f"  {system}, {network.title}")
        executable, options = self.executables[system], network.options.split()
        with systems.devnet(executable, self.directory, *options, variables=network.variables) as directory:
            for phase in phases:
                self.record(phase.title, system, self.run_phase(phase, network.title, system, f"--dir={directory}"))

    def measure_alone(self, phase: Phase, system: str) -> None:
        if self.due(phase.figures, system):
            say(f"  {system}, without a network")
            self.record(phase.title, system, self.run_phase(phase, "no network", system))

    def measure_link(self) -> None:
        if not self.due(loads.LINK.figures):
            return
        say("  new, two linked networks")
        with self.devnet() as source, self.devnet() as target:
            figures = self.run_phase(loads.LINK, "two networks", "new", f"--dir={source}", f"--peer={target}")
        self.record(loads.LINK.title, "new", figures)

    def measure_replacement(self, case: replacement.Case) -> None:
        if not self.due(case.figures):
            return
        say(f"  new, replacing a validator that is {case.name}")
        with self.devnet() as directory:
            self.record("replacement", "new", replacement.measure(self.executables["new"], directory, case))

    def measure_scrub(self) -> None:
        """Both on one ledger, in an order that cancels its growth and the machine's drift."""
        if not self.due(["p99Scrub"]):
            return
        say("  new, scrub")
        on, off = loads.SCRUB.phases
        found: dict[str, list[float]] = defaultdict(list)
        with self.devnet() as directory:
            # Enough for a pass to outlast a phase.
            words = ["--dir", str(directory), "--only=single", f"--seconds={min(120, 5 * (self.seconds + 1))}"]
            self.bench("new, scrub, filling the ledger", "new", lambda _: [], *words)
            for phase in (on, off, off, on) * (SCRUB_PAIRS // 2):
                with scrub.switched(self.executables["new"], directory, is_on=phase is on):
                    for figure, value in self.run_phase(phase, "scrub", "new", f"--dir={directory}").items():
                        found[figure].append(value)
                        say(f"    {figure} {number(value)}")
        self.record_all(found)

    def measure_predictions(self) -> None:
        if self.due(predictions.FIGURES):
            say("  new, predictions of latency")
            with self.devnet() as near, self.devnet() as distant:
                self.record_all(predictions.measure(self.executables["new"], near, distant))

    def measure_cancels(self, part: cancel_parts.Part, rounds: int) -> None:
        if not any(self.due([figure], system) for figure, system in part.keys):
            return
        words = [f"--only={part.name}", f"--rounds={rounds}"]
        if "previous" in self.executables:
            words.append(f"--baseline={self.executables['previous']}")
        samples = cancel_parts.samples_of(self.script("cancels.sh", *words))
        self.samples.update({key: samples[key] for key in part.keys})

    def measure_vault(self) -> None:
        if self.due(vault_costs.FIGURES):
            say("  new, the vault")
            self.record_all(vault_costs.measure(self.executables["new"]))

    def measure_etcd(self, form: etcd_puts.Form) -> None:
        if not self.due([form.figure], "etcd"):
            return
        name = f"etcd, 3 members, {form.title}"
        say(f"  {name}")
        with systems.etcd(self.executables["etcd"], self.directory) as ports:
            report = etcd_puts.PutLoad(self.executables["h2load"], ports, form, self.seconds).measure(self.directory)
        self.reports.append({"run": name, "report": report})
        self.record("puts", "etcd", {form.figure: report["writesPerSecond"]})

    def measure_growth(self, growth: Growth, system: str) -> None:
        """The growth of a ledger's live pages for each order, and the cost and latency of the same orders."""
        if not self.due(growth.figures, system):
            return
        name, executable = f"{system}, stored bytes, {growth.name}", self.executables[system]
        say(f"  {name}")
        with contextlib.ExitStack() as running:
            directory = running.enter_context(systems.devnet(executable, self.directory, *growth.options.split()))
            if growth.is_linked:
                running.enter_context(relaying.linked(executable, directory, self.directory, growth.is_relayed))
            before = systems.ledger_bytes(executable, directory)
            words = ["--only=held", f"--rate={growth.rate}", f"--seconds={self.disk_seconds or growth.seconds}"]
            report = self.bench(name, "new", loads.warnings, "--dir", str(directory), *words)
            time.sleep(COMMIT_SECONDS)
            grown = systems.ledger_bytes(executable, directory) - before
        values = (grown / report["actions"], loads.processor_microseconds(report), loads.latency("p50")(report))
        self.record(f"{growth.rate:,} tx/s", system, dict(zip(growth.figures, values, strict=True)))

    def measure_idle_growth(self) -> None:
        """The devnets run side by side, which shortens the wait and gives all the same machine."""
        names = [system for system in CURRENT if self.due(["idleGrowth"], system)]
        if not names:
            return
        say(f"  {' and '.join(names)}, idle networks")
        with contextlib.ExitStack() as devnets:
            started = [devnets.enter_context(systems.devnet(self.executables[name], self.directory)) for name in names]
            rates = idle_growth.measure(started)
        for system, rate in zip(names, rates, strict=True):
            self.record(f"{system}, MB a day", system, {"idleGrowth": rate})

    def devnet(self) -> contextlib.AbstractContextManager[Path]:
        """Four validators of the checkout."""
        return systems.devnet(self.executables["new"], self.directory)

    def script(self, script: str, *words: str, system: str = "new") -> Report:
        name = " ".join([f"{system}, {script}", *words])
        say(f"  {name}")
        report = systems.script_figures(script, self.executables[system], self.directory, *words)
        self.reports.append({"run": name, "report": report})
        return report

    def run_phase(self, phase: Phase, where: str, system: str, *arguments: str) -> dict[str, float]:
        name, runner = f"{system}, {where}, {phase.title}", phase.runner(system)
        if phase.released is None:
            report = self.bench(name, runner, phase.faults, *arguments, *phase.arguments.split(), lab=phase.lab)
        elif runner == "new":
            report = self.bench(name, runner, phase.faults, *phase.arguments.split(), lab=phase.lab)
        else:
            report = self.bench(name, runner, phase.faults, *arguments, *phase.released.split())
        return {figure: read(report) for figure, read in phase.figures.items()}

    def bench(
        self, name: str, runner: str, faults: Callable[[Report], list[str]], *arguments: str, lab: str | None = None
    ) -> Report:
        """Runs `novation bench`, or the command `lab` of `novation-lab bench`."""
        words = ["--json", *arguments]
        if lab in (None, *TIMED) and not any(word.startswith("--seconds") for word in arguments):
            words.append(f"--seconds={self.seconds}")
        executable = self.executables[runner]
        if lab is None:
            output = systems.run([executable, "bench", *words], 900)
        else:
            output = systems.run_lab(executable, ["bench", lab, *words], 900)
        report: Report = json.loads(output)
        self.reports.append({"run": name, "report": report})
        if elections := report.get("fallback", {}).get("elections"):
            say(f"    the validators held {elections} elections")
        if found := faults(report):
            raise BenchError(f"{name}: " + "; ".join(found))
        return report

    def record(self, title: str, system: str, values: Mapping[str, float]) -> None:
        for figure, value in values.items():
            if self.lacks(figure, system):
                self.samples[figure, system].append(value)
        shown = (f"{figure} {number(value)}" if len(values) > 1 else number(value) for figure, value in values.items())
        say(f"    {title}: {', '.join(shown)}")

    def record_all(self, samples: Mapping[str, list[float]]) -> None:
        for figure, values in samples.items():
            self.samples[figure, "new"] = values
