"""The requests, the arithmetic and the guards of etcd's load. Nothing here starts etcd or h2load."""

import sys
import unittest
from collections.abc import Sequence
from contextlib import nullcontext
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "deploy/dev/bench"))

import etcd_puts  # noqa: E402
from systems import BenchError  # noqa: E402


def summary(succeeded: int, failed: int = 0) -> str:
    done = succeeded + failed
    return (
        f"requests: {done} total, {done + 43} started, {done} done, "
        f"{succeeded} succeeded, {failed} failed, 0 errored, 0 timeout\n"
    )


class RequestTests(unittest.TestCase):
    def test_a_request_is_one_grpc_frame_with_a_key_and_a_value(self) -> None:
        expected = bytes.fromhex("00 00000086 0a 01 6b 12 8001") + bytes(128)
        self.assertEqual(etcd_puts.put_request(b"k", bytes(128)), expected)

    def test_both_forms_have_128_writes_in_flight(self) -> None:
        self.assertEqual(etcd_puts.clients_of_members(3), [43, 43, 42])
        self.assertEqual(
            {form.figure: form.options(43) for form in etcd_puts.FORMS},
            {
                "separatePuts": ["--clients=43", "--max-concurrent-streams=1"],
                "sharedPuts": ["--clients=1", "--max-concurrent-streams=43"],
            },
        )


class LoadTests(unittest.TestCase):
    def measure(self, output: str, last_revision: int = 3001, exit_code: int | None = None) -> dict[str, float]:
        """Each of three generators prints `output`. The revision grows by 1,800 between readings 3 s apart."""

        def process(_: Sequence[str | Path], log: Path) -> nullcontext[mock.Mock]:
            log.write_text(output)
            return nullcontext(mock.Mock(poll=lambda: exit_code))

        with (
            TemporaryDirectory() as folder,
            mock.patch("os.sync"),
            mock.patch("systems.process", process),
            mock.patch("etcd_puts.revision", side_effect=[1, 500, 2300, last_revision]),
            mock.patch("etcd_puts.time", monotonic=mock.Mock(side_effect=[10, 13])),
        ):
            return etcd_puts.PutLoad(Path("h2load"), [1, 2, 3], etcd_puts.FORMS[0], 2).measure(Path(folder))

    def test_the_rate_is_the_growth_of_the_revision_after_the_warm_up(self) -> None:
        self.assertEqual(self.measure(summary(990)), {"writesPerSecond": 600, "writes": 3000, "replies": 2970})

    def test_a_reply_without_a_write_spoils_the_run(self) -> None:
        with self.assertRaisesRegex(BenchError, "answered 3,000 writes, but made only 2,999"):
            self.measure(summary(1000), last_revision=3000)

    def test_so_does_a_generator_that_fails_or_gets_no_reply(self) -> None:
        for output in (summary(990, failed=1), summary(0), "unrecognized option"):
            with self.assertRaises(BenchError):
                self.measure(output)

    def test_so_does_a_generator_that_ends_early(self) -> None:
        with self.assertRaisesRegex(BenchError, "ended before"):
            self.measure(summary(990), exit_code=0)
