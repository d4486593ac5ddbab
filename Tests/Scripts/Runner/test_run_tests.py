"""The test runner, on the built tests: it must not report success for what failed, skipped or never ran."""

import os
import subprocess
import tempfile
import unittest

QUICK = "^(WireTests|sh |false|sleep )"
SKIPPING = "^LedgerTests.LedgerMeasurements/"


def run(*options: str, expected: str = "") -> subprocess.CompletedProcess[str]:
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(expected)
        file.flush()
        tests = os.environ["NOVATION_TEST_PROGRAM"]
        command = ["env", "-u", "NOVATION_MEASURE", "deploy/dev/run-tests.py", tests, "--expected-skips", file.name]
        return subprocess.run([*command, *options], capture_output=True, text=True, timeout=600)


class RunnerTests(unittest.TestCase):
    def test_an_unexpected_skip_fails_only_a_strict_run(self) -> None:
        strict = run("--filter", SKIPPING, "--strict", expected="# a comment\n\n^Other\n")
        self.assertEqual(strict.returncode, 1)
        self.assertIn("LedgerMeasurements/treeUpdates()", strict.stdout)
        self.assertEqual(run("--filter", SKIPPING).returncode, 0)
        self.assertEqual(run("--filter", SKIPPING, "--strict", expected="Measurements/\n").returncode, 0)

    def test_a_script_can_fail_or_skip(self) -> None:
        failing = run("--filter", QUICK, "--script", "sh -c 'echo broken$((1 + 1)); exit 3'")
        self.assertEqual(failing.returncode, 1)
        self.assertIn("broken2", failing.stdout)
        self.assertEqual(run("--filter", QUICK, "--script", "sh -c 'exit 77'", "--strict").returncode, 1)
        self.assertEqual(run("--filter", QUICK, "--network-script", "false").returncode, 1)

    def test_times_are_written_for_jobs_and_tests(self) -> None:
        with tempfile.NamedTemporaryFile("r") as file:
            self.assertEqual(run("--filter", QUICK, "--script", "sleep 1", "--times", file.name).returncode, 0)
            rows = [line.split("\t") for line in file.read().splitlines()]
        jobs = {name: (float(wall), float(processor)) for kind, wall, processor, name in rows if kind == "job"}
        self.assertEqual(set(jobs), {"WireTests", "sleep 1"})
        self.assertGreaterEqual(jobs["sleep 1"][0], 1)
        self.assertLess(jobs["sleep 1"][1], 0.5)
        self.assertTrue(any(kind == "test" and name.startswith("WireTests.") for kind, _, _, name in rows))

    def test_a_job_yields_only_to_suites_with_nodes(self) -> None:
        probe = ("--filter", "^(sh |sleep )", "--script", "sh -c 'echo niceness $(nice).; exit 1'")
        self.assertIn(f"niceness {os.nice(0)}.", run(*probe).stdout)
        self.assertIn("niceness 19.", run(*probe, "--network-script", "sleep 0").stdout)

    def test_a_filter_that_selects_nothing_is_an_error(self) -> None:
        self.assertEqual(run("--filter", "NoSuchTest").returncode, 2)
        self.assertEqual(run("--filter", "(").returncode, 2)
