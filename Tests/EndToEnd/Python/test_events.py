"""Events of streams as typed values. This starts no node."""

import unittest

from novation import Event
from novation.models import ValidatorChangeEvent

IN_FORCE = {
    "id": 3,
    "kind": "remove",
    "summary": "remove validator 1a2b3c4d",
    "cause": "proposal",
    "wasApproved": True,
    "state": "inForce",
    "absent": [],
    "height": 412,
}


class EventTests(unittest.TestCase):
    def test_a_validator_change_has_a_reason_only_if_it_failed(self) -> None:
        failed = {**IN_FORCE, "state": "dropped", "reason": "absent", "explanation": "Start it.", "absent": ["spare"]}
        for document, reason, absent in ((IN_FORCE, None, []), (failed, "absent", ["spare"])):
            value = Event("validatorChange", document, "412.9").value
            assert isinstance(value, ValidatorChangeEvent)
            self.assertEqual((value.id, value.was_approved, value.reason, value.absent), (3, True, reason, absent))

    def test_an_event_that_is_newer_than_the_package_has_no_value(self) -> None:
        self.assertIsNone(Event("somethingNew", IN_FORCE, "412.9").value)
