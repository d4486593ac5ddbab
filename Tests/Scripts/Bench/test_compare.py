"""The arithmetic and the guards of `make bench`. Nothing here starts a node."""

import asyncio
import itertools
import json
import subprocess
import sys
import tempfile
import time
import unittest
from collections import defaultdict
from pathlib import Path
from unittest import mock

FOLDER: Path = Path(__file__).resolve().parents[3] / "deploy/dev/bench"
sys.path.insert(0, str(FOLDER))

import cancel_parts  # noqa: E402
import distant_links  # noqa: E402
import etcd_puts  # noqa: E402
import house_store  # noqa: E402
import idle_growth  # noqa: E402
import interface_timings  # noqa: E402
import loads  # noqa: E402
import measure  # noqa: E402
import pacing  # noqa: E402
import page  # noqa: E402
import page_tables  # noqa: E402
import predictions  # noqa: E402
import price_age  # noqa: E402
import replacement  # noqa: E402
import scrub  # noqa: E402
import stored_traffic  # noqa: E402
import systems  # noqa: E402
import table  # noqa: E402
import vault_costs  # noqa: E402


def target(figure: str) -> table.Target:
    return next(target for target in table.TARGETS if target.value[0] == figure)


def judge(figure: str, new: list[float], old: list[float]) -> table.Result:
    return table.judge(target(figure), {(figure, "new"): new, (figure, "old"): old})


def load(**changes: float | str) -> loads.Report:
    counts = {"busy": 0, "failed": 0, "unknown": 0, "unsent": 0, "rejected": 0, "refusedOrders": 0}
    return {
        "name": "saturated",
        "transactionsPerSecond": 100,
        "actionsPerSecond": 6400,
        "sent": 400,
        **counts,
        **changes,
    }


class TableTests(unittest.TestCase):
    def test_the_ratio_is_of_medians_and_ignores_an_outlier(self) -> None:
        result = judge("single", [6000, 90000, 5000], [2500, 1500, 10, 9000])
        self.assertEqual((result.value, result.baseline, result.ratio), (6000, 2000, 3))

    def test_a_limit_is_inclusive_and_exact(self) -> None:
        self.assertTrue(judge("single", [6000], [2000]).is_met)
        self.assertFalse(judge("single", [5999], [2000]).is_met)
        self.assertTrue(judge("p50At100", [7], [21]).is_met)
        self.assertFalse(judge("p50At100", [7.001], [21]).is_met)

    def test_memory_has_an_absolute_limit(self) -> None:
        self.assertTrue(judge("memory", [200], []).is_met)
        self.assertFalse(judge("memory", [200.1], [1000]).is_met)

    def test_sealing_may_cost_plain_orders_five_percent(self) -> None:
        for figure, within, beyond in (("single", 950, 949), ("p50", 1050, 1051)):
            for value, is_met in ((within, True), (beyond, False)):
                samples = {(f"{figure}On", "new"): [value], (f"{figure}Off", "new"): [1000]}
                self.assertEqual(table.judge(target(f"{figure}On"), samples).is_met, is_met)

    def test_the_fallback_may_cost_a_calm_network_five_percent(self) -> None:
        targets = table.select(["fallback"], ["limits"])
        for values, is_met in (((950, 1050, 1050), True), ((949, 1051, 1051), False)):
            samples: dict[table.Key, list[int]] = {}
            for figure, value in zip(("single", "p50", "p99"), values, strict=True):
                samples |= {(f"{figure}On", "new"): [value], (f"{figure}NoFallback", "new"): [1000]}
            self.assertEqual([table.judge(target, samples).is_met for target in targets], [is_met] * 3)

    def test_the_clients_have_limits_that_need_no_other_system(self) -> None:
        targets = table.select(["asyncio", "export", "backup", "interfaces"], ["limits"])
        self.assertEqual(
            [(target.value[0], target.baseline, target.bound, float(target.limit)) for target in targets],
            [
                ("asyncioOrders", ("single", "new"), ">=", 0.3),
                ("exportedRows", ("storedSingle", "new"), ">=", 8),
                ("backedUpOrders", ("storedSingle", "new"), ">=", 8),
                *((f"{name}.large", (f"{name}.new", "new"), "<=", 2) for name in ("statement", "ownTrades", "ledger")),
            ],
        )

    def test_a_missing_or_zero_sample_is_an_error(self) -> None:
        for new in ([], [3, 0, 3], [float("nan")]):
            with self.assertRaises(ValueError):
                judge("p50At100", list(new), [21])

    def test_a_row_needs_only_its_own_figures(self) -> None:
        self.assertEqual(table.needed([target("crowded")]), {("crowded", "new"), ("single", "new")})

    def test_single_orders_must_beat_the_previous_release_and_other_figures_may_be_a_tenth_worse(self) -> None:
        for row, within, beyond in (("single", 1400, 1399), ("batch", 900, 899), ("validators13", 1100, 1101)):
            (check,) = table.select([row], ["0.6.0"])
            for value, is_met in ((within, True), (beyond, False)):
                samples = {check.value: [value], (check.value[0], "previous"): [1000]}
                self.assertEqual(table.judge(check, samples).is_met, is_met)

    def test_the_fourth_and_the_previous_release_have_every_row_and_need_no_other_system(self) -> None:
        rows = set(table.ROWS) - {"etcd", "interval", "pages", "python", "relayer", "scrub"}
        rows -= {"asyncio", "backup", "export", "interfaces"}
        for release, name in (("0.4.0", "fourth"), ("0.6.0", "previous")):
            targets = table.select(table.ROWS, [release])
            self.assertEqual({target.row for target in targets}, rows)
            self.assertEqual({system for _, system in table.needed(targets)}, {"new", name})

    def test_only_cancels_in_a_crash_have_to_improve_on_the_fifth_release(self) -> None:
        targets = table.select(table.ROWS, ["0.5.0"])
        self.assertEqual([(target.value[0], float(target.limit)) for target in targets], [("house.fallP99", 0.7)])

    def test_an_improvement_stays_measured_against_the_release_that_it_improved_on(self) -> None:
        limits = {target.value[0]: str(target.limit) for target in table.select(table.ROWS, ["0.2.0"])}
        self.assertEqual(
            limits,
            {"cancelP50": "1/10", "cancelP99": "1/5", "instruments": "30", "quotes": "2", "busy.stored": "1/3"},
        )

    def test_a_large_house_may_cost_no_more_than_in_the_third_release(self) -> None:
        limits = {target.value[0]: target.limit for target in table.select(table.ROWS, ["0.3.0"])}
        costs = ("fallSeconds", "steadyMegabytes", "restartSeconds")
        self.assertEqual(limits, {f"{row}.{cost}": 1 for row in ("house", "protected") for cost in costs})

    def test_these_figures_must_improve_on_the_fourth_release(self) -> None:
        targets = table.select(table.ROWS, ["0.4.0"])
        self.assertEqual(
            {target.value[0]: float(target.limit) for target in targets if target.bound == "<=" and target.limit < 1},
            {
                "house.fallP99": 0.35,
                "million.fallP99": 0.1,
                "outage.outageP99": 0.2,
                "observerP50": 0.8,
                "house.restartSeconds": 0.4,
                "million.restartSeconds": 0.4,
                "light.stored": 0.6,
                "idleGrowth": 0.8,
                "processorAt100": 0.85,
                "processorSaturated": 0.9,
                "loopSaturated": 0.55,
            },
        )

    def test_the_previous_release_is_the_latest(self) -> None:
        self.assertRegex((FOLDER.parent / "common.sh").read_text(), rf"\nreleases=\(.*{table.RELEASES['previous']}\)")

    def test_every_wanted_figure_is_measured_and_by_the_right_executable(self) -> None:
        wanted = table.needed(table.TARGETS) | page.needed(page_tables.TABLES)
        executables = {system: Path(system) for _, system in wanted} | {"h2load": Path("h2load")}
        session = measure.Session(executables, Path(), 1, wanted, Path())
        mocked = ("devnet", "etcd", "script_figures", "ledger_bytes")
        with (
            mock.patch("measure.say"),
            mock.patch.multiple("systems", **dict.fromkeys(mocked, mock.DEFAULT)),
            mock.patch("etcd_puts.PutLoad"),
            mock.patch("scrub.switched"),
            mock.patch.object(session, "bench") as bench,
            mock.patch("time.sleep"),
            mock.patch("idle_growth.measure", return_value=[1.0, 1.0, 1.0]),
            mock.patch("measure.number", str),
            mock.patch("loads.max", create=True, return_value=1.0),
            mock.patch("relaying.linked"),
            mock.patch.multiple("stored_traffic", backup_seconds=mock.DEFAULT, exported_rows_per_second=mock.DEFAULT),
            mock.patch("interface_timings.samples_of", return_value=dict.fromkeys(interface_timings.FIGURES, [1.0])),
            mock.patch("cancel_parts.samples_of", return_value=defaultdict(lambda: [1.0])),
            mock.patch("replacement.measure", lambda _, __, case: dict.fromkeys(case.figures, 1.0)),
            mock.patch("predictions.measure", return_value=dict.fromkeys(predictions.FIGURES, [1.0])),
            mock.patch("vault_costs.measure", return_value=dict.fromkeys(vault_costs.FIGURES, [1.0])),
        ):
            names = [f"{count} of one expiry" for count in (50, 500)]
            names += ["none", "50 subscribers", "4 pollers", "4 pollers without pause"]
            report: loads.Report = defaultdict(mock.MagicMock)
            report["loads"] = [defaultdict(mock.MagicMock, name=name) for name in names]
            bench.return_value = report
            # The second time finds nothing left to do.
            for _ in range(2):
                session.measure_round(0)
                session.measure_long_round(0)
                session.measure_once()
        self.assertLessEqual(wanted, set(session.samples))
        self.assertCountEqual(
            [call.args[0] for call in bench.call_args_list if call.args[1] != "new"],
            [
                f"{system}, {run}"
                for run in ("4 validators, signatures", "no network, private books, proofs")
                for system in ("fourth", "previous")
            ],
        )

    def test_some_phase_measures_every_figure(self) -> None:
        networks = [value for value in vars(loads).values() if isinstance(value, loads.Network)]
        phases = [loads.PROOFS, loads.STRESS, loads.LINK, *(phase for network in networks for phase in network.phases)]
        measured = {figure for phase in phases for figure in phase.figures}
        measured |= {f"{house.name}.{figure}" for house in loads.HOUSES for figure in house.figures}
        measured |= {figure for run in (*loads.GROWTHS, *loads.RELAYED_GROWTHS) for figure in run.figures}
        measured |= {form.figure for form in etcd_puts.FORMS}
        measured |= {figure for case in replacement.CASES for figure in case.figures}
        measured |= {"requoteCores", "requotes", "idleGrowth", *predictions.FIGURES, *vault_costs.FIGURES}
        measured |= {"asyncioOrders", *stored_traffic.FIGURES, *interface_timings.FIGURES}
        measured |= {figure for part in cancel_parts.PARTS.values() for figure, _ in part.keys}
        # These come with a run that other figures need.
        unused = {"busy.processor", "busy.p50", "light.p50", "relayed.p50", "unrelayed.p50", "unattackedP99"}
        unused.add("cancels.distant.passedOver")
        used = table.needed(table.TARGETS) | page.needed(page_tables.TABLES)
        self.assertEqual(measured - unused, {figure for figure, _ in used})

    def test_a_cost_is_that_of_all_nodes_for_one_transaction(self) -> None:
        threads = {systems.LOOP_THREAD + "#1": 0.5, "NIO-ELT-12-#0": 0.25, "novation": 0.75}
        report = {"loads": [{"transactionsPerSecond": 2000, "allNodeCores": 1.5, "threadCores": threads}]}
        self.assertEqual((loads.processor_microseconds(report), loads.loop_microseconds(report)), (750, 250))

    def test_the_table_fits_80_columns(self) -> None:
        samples = {key: [1_234_567.0] for key in table.needed(table.TARGETS)}
        lines = table.render([table.judge(target, samples) for target in table.TARGETS]).splitlines()
        self.assertLessEqual(max(map(len, lines)), 80)
        self.assertEqual(lines[1].split()[-6:], ["1,234,567", "1,234,567", "1.000", ">=", "3", "MISSED"])


class HouseTests(unittest.TestCase):
    def measure_million(self, fall_price_age: float) -> tuple[measure.Session, list[tuple[str, ...]]]:
        """The session, and the options of each run of house.sh: first the previous release's."""
        wanted = table.needed(table.select(["million"], ["0.6.0", "limits"]))
        executables = {"new": Path("new"), "previous": Path("previous")}
        session = measure.Session(executables, Path(), 1, wanted, Path("kept"), upgrades_houses=True)
        report = dict.fromkeys(loads.LARGE_FIGURES, 1.0) | {"fallPriceAge": fall_price_age}
        with mock.patch("measure.say"), mock.patch("systems.script_figures", return_value=report) as script:
            session.measure_long_round(0)
        return session, sorted((call.args[3:] for call in script.call_args_list), key=len)

    def test_only_the_checkout_goes_through_the_largest_expiry_and_upgrades_its_house(self) -> None:
        size, store = "--accounts=1000000", "--houses=kept"
        self.assertEqual(
            self.measure_million(fall_price_age=1)[1],
            [
                (size, "--phases=steady,fall,restart", store),
                (size, "--phases=steady,fall,restart,expiry", store, "--opened-by=previous"),
            ],
        )

    def test_a_stale_price_is_a_failure_of_the_checkout_alone_and_spoils_no_figure(self) -> None:
        self.assertEqual(self.measure_million(fall_price_age=3)[0].failures, [])
        session, _ = self.measure_million(fall_price_age=3.1)
        self.assertEqual(session.failures, ["million: prices went stale in the phase fall: one was 3.1 s old"])
        self.assertLessEqual(session.wanted, set(session.samples))

    def test_a_stall_ages_the_price_although_no_read_shows_it_old(self) -> None:
        age = price_age.PriceAge()
        age.see(priced_at=100, now=100.25)
        self.assertEqual(age.oldest_seconds, 0.25)
        age.see(priced_at=105, now=105.5)
        age.see(priced_at=106, now=106.25)
        self.assertEqual(age.oldest_seconds, 5.5)

    def test_a_house_is_stored_for_one_executable_size_and_variant(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            store, executable = house_store.HouseStore(Path(folder)), Path(folder, "novation")
            executable.write_text("first build")
            first = store.place([executable], 1000, "plain")
            self.assertEqual(store.place([executable], 1000, "plain"), first)
            others = {
                store.place([executable], 2000, "plain"),
                store.place([executable], 1000, "protected"),
                store.place([Path(__file__), executable], 1000, "plain"),
            }
            executable.write_text("second build")
            self.assertEqual(len({first, *others, store.place([executable], 1000, "plain")}), 5)

    def test_a_copy_of_a_house_names_its_own_files_and_leaves_the_stored_one_alone(self) -> None:
        with tempfile.TemporaryDirectory() as folder, mock.patch("os.sync"):
            opened, place = Path(folder, "opened"), Path(folder, "stored")
            (opened / "node0").mkdir(parents=True)
            (opened / "devnet.json").write_text(json.dumps({"directory": str(opened)}))
            configuration = f'home = "{opened}/node0"\nlisten = "127.0.0.1:1"\n'
            (opened / "node0/novation.toml").write_text(configuration)
            house_store.HouseStore(Path(folder)).keep(house_store.Record(str(opened), 7, {"buildSeconds": 2}), place)
            with house_store.copy_of(place, Path("/bin/true"), Path(folder)) as record:
                copy = Path(record.directory)
                self.assertEqual((record.stopped_at, record.figures), (7, {"buildSeconds": 2}))
                self.assertEqual(json.loads((copy / "devnet.json").read_text()), {"directory": str(copy)})
                expected = rf'^home = "{copy}/node0"\nlisten = "127.0.0.1:\d{{4,5}}"\n$'
                self.assertRegex((copy / "node0/novation.toml").read_text(), expected)
            self.assertFalse(copy.exists())
            self.assertEqual((place / "node0/novation.toml").read_text(), configuration)


class IdleGrowthTests(unittest.TestCase):
    def test_the_rate_does_not_depend_on_where_in_a_run_of_blocks_the_readings_begin(self) -> None:
        for first in (1, 30, 63):
            # Each block leaves 5,000 bytes for good, and 3,000 more until it enters a run.
            readings = [
                idle_growth.Reading(height, height, 5000 * height + 3000 * (height % 64))
                for height in range(first, first + 265)
            ]
            self.assertAlmostEqual(idle_growth.megabytes_a_day(readings), 432)


class LinkTests(unittest.TestCase):
    def test_one_validator_is_apart_in_both_directions(self) -> None:
        self.assertEqual(distant_links.one_apart(5, 73), ((0, 5, 5, 73), (5, 0, 5, 73), (5, 5, 0, 73), (73, 73, 73, 0)))

    def test_successive_leaders_are_equally_far_apart_in_any_order(self) -> None:
        for leaders in map(list, itertools.permutations(range(4))):
            delays = distant_links.in_leader_order(distant_links.DELAYS_MS, leaders)
            ring = [leaders[(leaders.index(3) + turn) % 4] for turn in range(5)]
            self.assertEqual([delays[node][peer] for node, peer in itertools.pairwise(ring)], [80, 45, 75, 35])

    def test_bytes_stay_in_order_when_a_link_recovers(self) -> None:
        async def carry() -> list[bytes]:
            links, reader, writer = distant_links.DistantLinks(Path(), Path()), asyncio.StreamReader(), mock.Mock()
            carrying = asyncio.create_task(links._carry(reader, writer, 25))
            for change, data in ((links.delay, b"slow"), (links.recover, b"fast")):
                change()
                reader.feed_data(data)
                await asyncio.sleep(0.001)
            await asyncio.sleep(0.05)
            reader.feed_eof()
            await carrying
            return [call.args[0] for call in writer.write.call_args_list]

        self.assertEqual(asyncio.run(carry()), [b"slow", b"fast"])


class PacingTests(unittest.TestCase):
    def test_a_stall_counts_for_every_request_that_fell_due_in_it(self) -> None:
        async def request(number: int) -> None:
            if number == 0:
                time.sleep(0.1)

        latencies = asyncio.run(pacing.paced(1000, request, lambda number: number < 50))
        self.assertEqual(len(latencies), 50)
        self.assertGreater(min(latencies), 50)

    def test_a_p99_needs_a_thousand_samples(self) -> None:
        figures = pacing.percentiles("read", range(1000, 0, -1))
        self.assertEqual(figures, {"readP50": 500, "readP99": 990, "readMax": 1000, "readSamples": 1000})
        with self.assertRaises(systems.BenchError):
            pacing.percentiles("read", range(999))


class GuardTests(unittest.TestCase):
    def test_a_load_with_unanswered_or_many_rejected_requests_is_unusable(self) -> None:
        self.assertEqual(loads.load_faults(load(rejected=10, refusedOrders=64)), [])
        self.assertEqual(loads.load_faults(load(unknown=1)), ["1 requests were unknown"])
        self.assertEqual(loads.load_faults(load(refusedOrders=6400)), ["25% of the actions were rejected"])

    def test_a_held_rate_may_not_shed_load(self) -> None:
        self.assertEqual(loads.load_faults(load(busy=3)), [])
        self.assertEqual(loads.load_faults(load(busy=3, name="held at 100 tx/s")), ["3 requests were refused as busy"])

    def test_a_warning_or_an_unknown_state_root_makes_a_report_unusable(self) -> None:
        report: loads.Report = {"warnings": [], "loads": [load()], "check": {"rootsEqual": True}}
        self.assertEqual(loads.report_faults(report), [])
        self.assertEqual(loads.report_faults(report | {"warnings": ["ran out"]}), ["ran out"])
        self.assertEqual(len(loads.report_faults(report | {"check": {}})), 1)

    def test_the_scrub_must_read_throughout_its_phase_and_in_no_other(self) -> None:
        idle, early, late = (scrub.Progress(entries, passes=0) for entries in (0, 10, 20))
        self.assertIsNone(scrub.fault(early, late, is_on=True))
        self.assertIsNone(scrub.fault(idle, idle, is_on=False))
        self.assertIsNotNone(scrub.fault(early, early, is_on=True))
        self.assertIsNotNone(scrub.fault(early, scrub.Progress(20, passes=1), is_on=True))
        self.assertIsNotNone(scrub.fault(idle, early, is_on=False))

    def test_a_venue_may_be_slow_but_not_wrong(self) -> None:
        streams = {"subscribers": 50, "behind": 20, "wrong": 0}
        report: loads.Report = {"loads": [{"name": "none"}, {"name": "50", "streams": streams}], "rootsEqual": True}
        self.assertEqual(loads.venue_faults(report), [])
        streams["wrong"] = 1
        self.assertEqual(loads.venue_faults(report), ["50: the streams differ from the ledger"])
        self.assertEqual(loads.complete_streams(report["loads"][1]), 29)

    def test_a_directory_in_memory_and_an_unknown_row_or_baseline_are_refused(self) -> None:
        for option, code, text in (
            ("--dir=/dev/shm", 1, "is on tmpfs"),
            ("--rows=single,x", 2, "unknown row 'x'"),
            ("--baselines=0.9.0", 2, "unknown baseline '0.9.0'"),
            ("--accounts=999", 2, "must be from 1000"),
            ("--house-rounds=0", 2, "must be at least 1"),
            ("--disk-seconds=121", 2, "must be from 1 to 120"),
            ("--baselines=etcd", 2, "none of these rows"),
            ("--page=venue,x", 2, "unknown table 'x'"),
        ):
            command = [sys.executable, "-B", str(FOLDER / "compare.py"), "--new=/bin/false", "--rows=memory", option]
            result = subprocess.run(command, capture_output=True, text=True, timeout=60)
            self.assertEqual(result.returncode, code, result.stderr)
            self.assertIn(text, result.stderr)
