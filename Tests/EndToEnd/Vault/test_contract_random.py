"""Seeded calls by everybody, judged only by what the vault accepts and by "What must always hold" of its README."""

import contextlib
import random
from fractions import Fraction

from contract_case import DAY, DISPUTE_PERIOD, FREEZER, FUNDS, GUARDIAN, HOUR, NETWORK, NOTICE_PERIOD, USD, VaultCase
from fast_evm import ANYBODY, Reverted
from signed_proofs import Network

LIMIT: int = 1_000 * USD
STEPS: int = 400


class RandomTests(VaultCase):
    def test_no_order_of_calls_breaks_an_invariant(self) -> None:
        seen: set[str] = set()
        for seed in range(5):
            with self.subTest(seed=seed):
                self.begin(seed)
                steps = [self.ask] * 6 + [self.pay] * 6 + [self.wait] * 4 + [self.follow] * 3 + [self.thaw] * 3
                steps += [self.freeze, self.name_a_key, self.enact]
                for _ in range(STEPS):
                    step = self.generator.choice(steps)
                    with contextlib.suppress(Reverted):
                        step()
                        seen.add(step.__name__)
                    self.check()
                self.assertGreater(self.paid, 2 * LIMIT)
        self.assertEqual(seen, {step.__name__ for step in steps})

    def begin(self, seed: int) -> None:
        self.open_vault(self.token, daily_limit=LIMIT)
        self.generator: random.Random = random.Random(seed)
        self.keys: list[Network] = [NETWORK]
        self.key: Network = NETWORK
        self.retired: set[bytes] = set()
        # The time and the old key of each succession that stands.
        self.successions: list[tuple[int, Network]] = []
        # The amount and the turn of each request that may be paid, in their order, and of each that was.
        self.waiting: dict[bytes, tuple[int, int]] = {}
        self.turns: list[tuple[int, int]] = []
        self.identifiers: list[bytes] = [bytes(32)]
        self.paid: int = 0
        self.named: Network = NETWORK

    def any_key(self) -> Network:
        return self.key if self.generator.random() < 0.7 else self.generator.choice(self.keys)

    def wait(self) -> None:
        self.evm.now += self.generator.choice((1, DISPUTE_PERIOD // 2, DISPUTE_PERIOD, 5 * HOUR, DAY))

    def ask(self) -> None:
        signer = self.any_key()
        amount = self.generator.randint(1, LIMIT // self.generator.choice((1, 1, 20)))
        identifier = self.request(signer.prove(self.withdrawal(amount=amount)))
        self.assertEqual(signer.group_key, self.key.group_key)
        self.assertNotIn(signer.group_key, self.retired)
        ready_at = self.progress(identifier)
        self.assertGreaterEqual(ready_at, max([self.evm.now + DISPUTE_PERIOD, *(t for _, t in self.waiting.values())]))
        self.waiting[identifier] = amount, ready_at
        self.identifiers.append(identifier)

    def pay(self) -> None:
        identifier = self.generator.choice([*list(self.waiting)[:2], self.generator.choice(self.identifiers)])
        self.vault("pay", identifier)
        amount, ready_at = self.waiting.pop(identifier)
        self.assertGreaterEqual(self.evm.now, ready_at)
        self.paid += amount
        self.turns = sorted([*self.turns, (ready_at, amount)])
        for first, (began, _) in enumerate(self.turns):
            total = 0
            for ended, part in self.turns[first:]:
                total += part
                # A turn is rounded up to a whole second.
                self.assertLessEqual(total, LIMIT + Fraction(LIMIT * (ended - began + 1), DAY))

    def follow(self) -> None:
        old, sender = self.any_key(), self.generator.choice((ANYBODY, GUARDIAN))
        self.keys.append(NETWORK.with_key(str(len(self.keys))))
        new = self.keys[-1] if self.generator.random() < 0.8 else self.generator.choice(self.keys)
        self.vault("follow", old.succession(new.group_key), sender=sender)
        self.assertEqual(old.group_key, self.key.group_key)
        self.assertTrue(sender == GUARDIAN or old.group_key not in self.retired)
        self.successions.append((self.evm.now, old))
        self.retired.add(old.group_key)
        self.key = new

    def freeze(self) -> None:
        self.vault("freeze", sender=FREEZER)
        self.waiting.clear()
        while self.successions and self.evm.now < self.successions[-1][0] + DISPUTE_PERIOD:
            self.key = self.successions.pop()[1]

    def thaw(self) -> None:
        self.vault("thaw", sender=GUARDIAN)

    def name_a_key(self) -> None:
        self.named = self.any_key()
        self.announce(self.named, LIMIT)
        self.evm.now += self.generator.choice((0, NOTICE_PERIOD))

    def enact(self) -> None:
        self.vault("enact", sender=GUARDIAN)
        if self.named.group_key not in {*self.retired, self.key.group_key}:
            self.key, self.successions, self.waiting = self.named, [], {}

    def check(self) -> None:
        self.assertEqual(self.vault("network")["group_key"], self.key.group_key)
        self.assertTrue(self.vault("frozen") or self.key.group_key not in self.retired)
        self.assertEqual(self.vault("succession_count"), len(self.successions))
        self.assertEqual([request["id"] for request in self.vault("unpaid_requests", 0)[0]], list(self.waiting))
        self.assertEqual(self.balance(self.vault.address), FUNDS - self.paid)
