"""REKEY-6 without a node: how a `Verifier` follows successions, and what it shares with this user's other programs."""

import itertools
import os
import pickle
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest.mock import patch

from novation import LinkSend, ProofError, Verifier
from novation._actions import encode_actions
from past_validators import Signer
from test_encoding import NAMES

CHAIN = "c4" * 32


class TrustedKeyTests(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(patch.dict(os.environ, XDG_DATA_HOME=str(self.home)))
        self.signers = [Signer(CHAIN) for _ in range(40)]
        self.successions = [old.succession(new) for old, new in itertools.pairwise(self.signers)]
        self.newest = self.signers[-1].public.hex()

    def verifier(self, generation: int = 0) -> Verifier:
        return Verifier(CHAIN, self.signers[generation].public.hex())

    def test_any_key_of_the_chain_leads_to_the_newest(self) -> None:
        for generation in (39, 20, 0):
            verifier = self.verifier(generation)
            verifier.follow(self.successions)
            self.assertEqual(verifier.group_key, self.newest)

    def test_a_transfer_over_a_link_names_no_key_that_is_known_to_be_retired(self) -> None:
        first = self.signers[0].public
        send = LinkSend("1" * 64, "2" * 64, 250, peer_chain=CHAIN, peer_key=first.hex(), max_fee=1)
        self.assertIn(first, encode_actions([send], NAMES)[0])
        self.verifier().follow(self.successions)
        self.assertIn(bytes.fromhex(CHAIN + self.newest), encode_actions([send], NAMES)[0])

    def test_other_verifiers_take_the_step_even_while_they_run(self) -> None:
        running = self.verifier()
        self.verifier().follow(self.successions)
        for verifier in (running, self.verifier(7), pickle.loads(pickle.dumps(running))):
            self.assertEqual(verifier.group_key, self.newest)

    def test_a_retired_key_certifies_nothing_at_any_height(self) -> None:
        verifier = self.verifier()
        verifier.follow(self.successions[:2])
        certificate = {"header": "7f" * 209, "stateRoot": "00" * 32}
        self.signers[1].certify(certificate, self.successions[:1])
        with self.assertRaisesRegex(ProofError, "fetch the proof again"):
            verifier.receipt({"proof": certificate}, "00" * 32)

    def test_a_second_successor_is_a_forgery_and_the_first_stays(self) -> None:
        verifier = self.verifier()
        verifier.follow(self.successions)
        self.assertRaisesRegex(ProofError, "FORGERY", verifier.follow, [self.signers[3].succession(Signer(CHAIN))])
        self.assertEqual(verifier.group_key, self.newest)

    def test_deleting_the_named_link_undoes_a_false_succession(self) -> None:
        self.verifier().follow([self.signers[0].succession(Signer(CHAIN))])
        link = self.home / "novation/known/successors" / self.signers[0].public.hex()
        self.assertRaisesRegex(ProofError, f"delete {link}", self.verifier().follow, self.successions)
        link.unlink()
        verifier = self.verifier()
        verifier.follow(self.successions)
        self.assertEqual(verifier.group_key, self.newest)

    def test_a_stranger_s_successions_mislead_nobody_else(self) -> None:
        stranger, first = Signer(CHAIN), self.signers[0].public.hex()
        unsigned = first + stranger.succession(Signer(CHAIN))[64:]
        Verifier(CHAIN, stranger.public.hex()).follow([unsigned, stranger.succession(Signer(CHAIN))])
        self.assertRaisesRegex(ProofError, "not signed", self.verifier().follow, [unsigned])
        self.assertEqual(self.verifier().group_key, first)

    def test_malformed_and_circular_successions_are_refused(self) -> None:
        verifier = self.verifier()
        verifier.follow(self.successions[:1])
        for text in ("", "zz", self.successions[1][:-2], self.signers[1].succession(self.signers[0])):
            self.assertRaises(ProofError, verifier.follow, [text])
        self.assertEqual(verifier.group_key, self.signers[1].public.hex())

    def test_a_damaged_link_is_no_fresh_start(self) -> None:
        self.verifier().follow(self.successions[:1])
        (link,) = (self.home / "novation/known/successors").iterdir()
        link.unlink()
        link.write_text("")
        self.assertRaisesRegex(ProofError, "is damaged", self.verifier().follow, self.successions)

    def test_a_home_that_cannot_be_written_remembers_until_the_process_exits(self) -> None:
        (self.home / "novation").write_text("not a directory")
        with patch.dict("novation._key_memory._unwritten", clear=True):
            with self.assertWarnsRegex(UserWarning, "cannot be remembered"):
                self.verifier().follow(self.successions)
            self.assertEqual(self.verifier().group_key, self.newest)

    def test_threads_that_follow_together_agree(self) -> None:
        verifiers = [self.verifier()] * 4 + [self.verifier() for _ in range(4)]
        with ThreadPoolExecutor(len(verifiers)) as threads:
            list(threads.map(lambda verifier: verifier.follow(self.successions), verifiers))
        self.assertEqual({verifier.group_key for verifier in verifiers}, {self.newest})
