"""The soak with replacements must keep its timetable, and fail a node that loses, changes or cannot prove a receipt."""

import json
import sys
import unittest
from collections import Counter
from typing import Any

from promises import Event, Occasion, Planned, Tally, lookup_fault, proof_fault, timetable

PROMISED = ("ab", "final", 7, "cd")


def answer(**changes: object) -> bytes:
    return json.dumps({"transaction": "ab", "status": "final", "height": 7, "stateRoot": "cd", **changes}).encode()


def verify(document: Any) -> None:
    if document["proof"] != "sound":
        sys.exit("refused: signature")


class TimetableTests(unittest.TestCase):
    def test_an_hour_has_a_replacement_every_five_minutes_and_a_halt_every_ten(self) -> None:
        plan = timetable(3600, 300)
        halts = [seconds for seconds, event in plan if event in (Event.PAUSE_TWO, Event.KILL_TWO)]
        self.assertEqual(halts, list(range(300, 3600, 600)))
        self.assertEqual([seconds for seconds, _ in plan if seconds not in halts], list(range(150, 3600, 300)))
        self.assertEqual([Counter(event for _, event in plan)[event] for event in Event], [6, 6, 3, 3])
        self.assertEqual(plan, sorted(plan, key=lambda planned: planned.seconds))

    def test_the_shortest_run_has_one_of_each(self) -> None:
        self.assertEqual(timetable(60, 60), [Planned(30, Event.REPLACE_RUNNING), Planned(60, Event.PAUSE_TWO)])


class AnswerTests(unittest.TestCase):
    def test_the_same_receipt_passes(self) -> None:
        self.assertIsNone(lookup_fault(PROMISED, 200, answer(fills=[])))
        self.assertIsNone(proof_fault(PROMISED, 200, answer(proof="sound"), verify))

    def test_a_missing_receipt_fails(self) -> None:
        self.assertEqual(lookup_fault(PROMISED, 404, b"{}"), "status 404")
        self.assertEqual(proof_fault(PROMISED, 404, b"{}", verify), "status 404")

    def test_any_other_receipt_fails_even_with_a_proof(self) -> None:
        for name, value in [("transaction", "ac"), ("status", "rejected"), ("height", 8), ("stateRoot", None)]:
            body = answer(proof="sound", **{name: value})
            self.assertIn("another receipt", lookup_fault(PROMISED, 200, body) or "")
            self.assertIn("another receipt", proof_fault(PROMISED, 200, body, verify) or "")

    def test_a_missing_or_false_proof_fails(self) -> None:
        self.assertEqual(proof_fault(PROMISED, 200, answer(), verify), "no proof")
        self.assertEqual(proof_fault(PROMISED, 200, answer(proof=None), verify), "no proof")
        self.assertIn("refused: signature", proof_fault(PROMISED, 200, answer(proof="forged"), verify) or "")


class TallyTests(unittest.TestCase):
    def kept(self, occasions: list[Occasion]) -> Tally:
        tally = Tally()
        for occasion in occasions:
            tally.note(occasion, is_kept=True)
        return tally

    def failed(self, tally: Tally, acknowledged: int = 1) -> list[str]:
        """Each row of failures stands below that of its occasion."""
        rows = tally.verdicts(acknowledged)
        return [rows[number - 1].name for number, row in enumerate(rows) if not row.passed]

    def test_kept_promises_pass(self) -> None:
        self.assertEqual(self.failed(self.kept(list(Occasion))), [])

    def test_one_broken_promise_fails(self) -> None:
        for occasion in Occasion:
            tally = self.kept(list(Occasion))
            tally.note(occasion, is_kept=False)
            self.assertEqual(self.failed(tally), [occasion.value])

    def test_a_check_that_never_ran_fails(self) -> None:
        for occasion in Occasion:
            tally = self.kept([other for other in Occasion if other is not occasion])
            self.assertEqual(self.failed(tally), [occasion.value])

    def test_a_transaction_that_nobody_proved_fails(self) -> None:
        self.assertEqual(self.failed(self.kept(list(Occasion)), acknowledged=2), [Occasion.PROVEN.value])

    def test_only_one_lookup_in_ten_thousand_may_be_put_off(self) -> None:
        tally = self.kept(list(Occasion) * 2_000)
        tally.note_repetition()
        self.assertTrue(tally.verdicts(1)[-1].passed)
        tally.note_repetition()
        self.assertFalse(tally.verdicts(1)[-1].passed)
