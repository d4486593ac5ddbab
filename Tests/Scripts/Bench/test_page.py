"""How `make bench-page` turns samples into tables, and continues a run. Nothing here starts a node."""

import shutil
import sys
import tempfile
import unittest
from pathlib import Path

ROOT: Path = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "deploy/dev/bench"))

import measure  # noqa: E402
import page  # noqa: E402
import page_cells  # noqa: E402
import page_tables  # noqa: E402
import results_file  # noqa: E402
from page_cells import Figure, Ratio  # noqa: E402
from systems import BenchError  # noqa: E402

SETTING: dict[str, object] = {"release": "9.9.9", "cores": 2, "gibibytes": 8, "processor": "P", "hasIFMA": False}


class CellTests(unittest.TestCase):
    def test_a_figure_is_the_median_with_its_range(self) -> None:
        samples = {("single", "new"): [3941.0, 12_345.0, 99.7]}
        self.assertEqual(Figure("single").text(samples), "3,940 (100 to 12,300)")

    def test_small_figures_keep_two_digits(self) -> None:
        values = (0.0512, 0.996, 4.04, 9.96, 16.4)
        self.assertEqual([page_cells.rounded(value) for value in values], ["0.051", "1.0", "4.0", "10", "16"])

    def test_runs_that_look_alike_have_no_range(self) -> None:
        self.assertEqual(Figure("age").text({("age", "new"): [1.19, 1.21]}), "1.2")

    def test_a_ratio_is_of_medians_and_its_range_of_rounds(self) -> None:
        samples = {("single", "new"): [90.0, 120.0, 100.0], ("puts", "etcd"): [100.0, 80.0, 50.0]}
        self.assertEqual(Ratio("single", "puts", "etcd").text(samples), "1.25 (0.90 to 2.00)")

    def test_an_error_has_its_sign(self) -> None:
        cell = Figure("predicted", show=page_cells.percent_off)
        self.assertEqual(cell.text({("predicted", "new"): [0.8, 1.001, 1.05]}), "0 % (-20 % to +5 %)")

    def test_a_row_says_how_many_runs_each_cell_has(self) -> None:
        table = page_tables.columns(("House", "Small", "Large"), {"Memory": ("small", "large")})
        text = page.render(table, {("small", "new"): [1, 2, 3], ("large", "new"): [40]})
        self.assertEqual(text.splitlines()[2], "| Memory | 2.0 (1.0 to 3.0) | 40 | 3, 1 |")


class PageTests(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "docs").mkdir()
        for file in page.FILES:
            shutil.copy(ROOT / file, self.root / file)
        self.samples = {key: [7.0] for key in page.needed(page_tables.TABLES)}

    def texts(self) -> list[str]:
        return [(self.root / file).read_text() for file in page.FILES]

    def test_only_the_tables_change_and_a_headline_equals_its_source(self) -> None:
        before = self.texts()
        page.write(self.root, self.samples | {("single", "new"): [777_000.0]}, SETTING)
        for old, new in zip(before, self.texts(), strict=True):
            self.assertIn("| Single orders a second, from 128 keys | 777,000 | 1 |", new)
            self.assertEqual(page.BLOCK.sub("", old), page.BLOCK.sub("", new))
        self.assertIn("release 9.9.9 on 2 cores", self.texts()[0])

    def test_a_failed_measurement_or_a_lost_place_changes_no_file(self) -> None:
        before = self.texts()
        with self.assertRaises(ValueError):
            page.write(self.root, self.samples | {("killStall", "new"): [0.0]}, SETTING)
        self.assertEqual(self.texts(), before)
        (self.root / "README.md").write_text("No table.")
        with self.assertRaises(BenchError):
            page.write(self.root, self.samples, SETTING)
        self.assertEqual(self.texts()[0], before[0])

    def test_one_table_can_be_written_alone_and_names_its_baseline(self) -> None:
        before = self.texts()
        samples = self.samples | {("cancels.site.passedOver", "new"): [0.0]}
        text = page.render(page_tables.TABLES["even-leaders"], samples, "the heuristic")
        self.assertIn("| Its p99, against the heuristic | 1.00 | 1.00 | 1 |", text)
        self.assertIn("| Views passed over, in all runs | 7 | 0 | 1 |", text)
        page.write_some(self.root, {"even-leaders": text})
        blocks = zip(page.BLOCK.finditer("".join(before)), page.BLOCK.finditer("".join(self.texts())), strict=True)
        self.assertEqual([new[2] for old, new in blocks if old[0] != new[0]], ["even-leaders"])

    def test_the_comparison_with_etcd_rewrites_its_own_lines_and_no_others(self) -> None:
        before = "".join(self.texts()).splitlines()
        samples = {("single", "new"): [600.0], ("separatePuts", "etcd"): [800.0], ("sharedPuts", "etcd"): [1200.0]}
        self.assertEqual(page.write_lines(self.root, samples), 8)
        lines = zip(before, "".join(self.texts()).splitlines(), strict=True)
        self.assertEqual(
            [new.split(" | ")[1] for old, new in lines if old != new],
            ["600", "800", "1,200", "0.75", "0.50", "600", "0.75", "0.50"],
        )

    def test_no_line_is_written_if_one_has_lost_its_title(self) -> None:
        readme = self.root / "README.md"
        readme.write_text(readme.read_text().replace("from 128 keys", "from some keys"))
        before = self.texts()
        with self.assertRaisesRegex(BenchError, "headlines has no line"):
            page.write_lines(self.root, {("single", "new"): [600.0]})
        self.assertEqual(self.texts(), before)

    def test_it_names_the_tables_that_lack_a_figure(self) -> None:
        del self.samples["sharedPuts", "etcd"]
        self.assertEqual(page.lacking(self.samples), ["headlines", "throughput"])

    def test_the_checkout_has_figures_in_every_place(self) -> None:
        blocks = [found[0] for text in self.texts() for found in page.BLOCK.finditer(text)]
        self.assertEqual(len(blocks), len(page_tables.TABLES) + 1)
        for block in blocks:
            self.assertRegex(block, r"-->\n\n(?s:.*)\d")


class ResumptionTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.executable = self.folder / "novation"
        self.executable.write_text("#!/bin/sh\necho 9.9.9\n")
        self.executable.chmod(0o755)
        first, file = self.begin()
        first.samples["single", "new"] = [1.0, 2.0]
        first.failures.append("prices went stale")
        file.save([])

    def begin(self, seconds: float = 3) -> tuple[measure.Session, results_file.ResultsFile]:
        session = measure.Session({"new": self.executable}, self.folder, seconds, {("single", "new")}, self.folder)
        return session, results_file.ResultsFile(self.folder / "bench.json", session, rounds=2)

    def test_a_run_goes_on_with_the_round_that_is_missing_and_forgets_no_failure(self) -> None:
        session, file = self.begin()
        file.load()
        for index, due in ((1, []), (2, ["single"])):
            session.take_turns(index, [])
            self.assertEqual(session.due(["single"]), due)
        self.assertEqual(session.failures, ["prices went stale"])

    def test_samples_of_other_loads_or_another_build_are_not_mixed(self) -> None:
        with self.assertRaisesRegex(BenchError, "differ: seconds$"):
            self.begin(seconds=5)[1].load()
        self.executable.write_text("#!/bin/sh\n\necho 9.9.9\n")
        with self.assertRaisesRegex(BenchError, "differ: the executable new$"):
            self.begin()[1].load()
