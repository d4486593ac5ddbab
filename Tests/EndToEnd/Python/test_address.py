"""Addresses. The vectors are those of BIP-350, by Pieter Wuille, under the 2-clause BSD licence."""

import unittest

from novation import InvalidInput, address
from novation._address import account_bytes, with_checksum

ID = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798"
ADDRESS = "novation10xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vqsuejfl"


class AddressTests(unittest.TestCase):
    def test_the_published_checksums(self) -> None:
        for text in [
            "a1lqfn3a",
            "an83characterlonghumanreadablepartthatcontainsthetheexcludedcharactersbioandnumber11sg7hg6",
            "abcdef1l7aum6echk45nj3s0wdvt2fg8x9yrzpqzd3ryx",
            "11llllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllludsr8",
            "split1checkupstagehandshakeupstreamerranterredcaperredlc445v",
            "?1v759aa",
        ]:
            prefix, _, data = text.rpartition("1")
            self.assertEqual(with_checksum(prefix, data[:-6]), text)

    def test_both_forms_name_one_account(self) -> None:
        for text in [ID, ID.upper(), ADDRESS, ADDRESS.upper()]:
            self.assertEqual((account_bytes(text, "to").hex(), address(text)), (ID, ADDRESS))

    def test_a_slip_fails_the_checksum(self) -> None:
        slips = {ADDRESS[:index] + typed + ADDRESS[index + 1 :] for index in range(67) for typed in "qpb1Q é"}
        padded = with_checksum("novation", ADDRESS[9:-7] + "p")
        for slip in (slips - {ADDRESS}) | {ADDRESS[:-1], ADDRESS + "q", "novation1", padded}:
            with self.assertRaisesRegex(InvalidInput, "checksum"):
                account_bytes(slip, "to")
