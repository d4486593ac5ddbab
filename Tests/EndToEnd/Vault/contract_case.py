"""What the tests of the vault's rules share: a fresh vault with funds on revm, and the people around it."""

import contextlib
import dataclasses
import unittest
from collections.abc import Iterator
from typing import Any

import artifacts
from fast_evm import Deployed, Evm, Reverted
from signed_proofs import SECOND, Network, Proof, Withdrawal

USD: int = 10**6
HOUR: int = 3600
DAY: int = 24 * HOUR
START: int = 1_800_000_000

SOURCE: int = 2
DISPUTE_PERIOD: int = 600
NOTICE_PERIOD: int = 7 * DAY
DAILY_LIMIT: int = 86_400 * USD
FUNDS: int = 10_000_000 * USD
AMOUNT_MAX: int = 10**18
# What `report` says of a withdrawal that has been paid.
PAID: int = 2**256 - 1

NOBODY: str = "0x" + "00" * 20
GUARDIAN: str = "0x" + "a1" * 20
FREEZER: str = "0x" + "a2" * 20
DEPOSITOR: str = "0x" + "a3" * 20
PAYEE: str = "0x0123456789abcdef0123456789abcdef01234567"
ACCOUNT: bytes = bytes(range(1, 33))
OVERFLOW_ACCOUNT: bytes = bytes(range(101, 133))
NETWORK: Network = Network.named("first")


def creation_arguments(token_address: str, /, **changes: Any) -> list[Any]:
    arguments = {
        "token": token_address,
        "source": SOURCE,
        "network": NETWORK.identity,
        "overflow_account": OVERFLOW_ACCOUNT,
        "guardian": GUARDIAN,
        "freezers": [FREEZER],
        "daily_limit": DAILY_LIMIT,
        "dispute_period": DISPUTE_PERIOD,
        "notice_period": NOTICE_PERIOD,
    }
    return list((arguments | changes).values())


def withdrawal_at(now: int, number: int, **changes: Any) -> Withdrawal:
    """300 USD to PAYEE. It was not delayed, and can be paid for 30 days from the second `now`."""
    withdrawal = Withdrawal(
        number=number,
        account=ACCOUNT,
        amount=300 * USD,
        destination=PAYEE.encode(),
        height=1000 + number % 1000,
        source=SOURCE,
        requested_at=now * SECOND,
        payable_from=now * SECOND,
        payable_until=(now + 30 * DAY) * SECOND,
    )
    return dataclasses.replace(withdrawal, **changes)


class VaultCase(unittest.TestCase):
    def setUp(self) -> None:
        self.evm: Evm = Evm(START)
        self._withdrawal_count: int = 0
        self.open_vault(self.evm.deploy(artifacts.compiled("Token")))
        self.token("approve", self.vault.address, 2**256 - 1, sender=DEPOSITOR)

    def open_vault(self, token: Deployed, **changes: Any) -> None:
        self.token: Deployed = token
        self.vault: Deployed = self.deploy(**changes)
        self.vault("thaw", sender=GUARDIAN)
        token("mint", self.vault.address, FUNDS)
        token("mint", DEPOSITOR, 3 * AMOUNT_MAX)

    def use_odd_token(self) -> None:
        self.open_vault(self.evm.deploy(artifacts.compiled("OddToken"), 6))

    def deploy(self, **changes: Any) -> Deployed:
        return self.evm.deploy(artifacts.released_vault(), *creation_arguments(self.token.address, **changes))

    @contextlib.contextmanager
    def refused(self, reason: str) -> Iterator[None]:
        with self.assertRaises(Reverted) as caught:
            yield
        self.assertEqual(caught.exception.reason, reason)

    def deposit(self, amount: int, account: bytes = ACCOUNT, network: Network = NETWORK) -> int:
        return int(self.vault("deposit", network.chain_id, account, amount, sender=DEPOSITOR))

    def withdrawal(self, **changes: Any) -> Withdrawal:
        self._withdrawal_count += 1
        return withdrawal_at(self.evm.now, **({"number": self._withdrawal_count} | changes))

    def request(self, proof: Proof) -> bytes:
        return bytes(self.vault("request", proof))

    def requested(self, **changes: Any) -> bytes:
        """Requests a new withdrawal, and returns its ID."""
        return self.request(NETWORK.prove(self.withdrawal(**changes)))

    def pay_out(self, proof: Proof) -> None:
        identifier = self.request(proof)
        self.evm.now += DISPUTE_PERIOD
        self.vault("pay", identifier)

    def freeze_and_thaw(self) -> None:
        self.vault("freeze", sender=FREEZER)
        self.vault("thaw", sender=GUARDIAN)

    def announce(self, network: Network = NETWORK, daily_limit: int = DAILY_LIMIT, successor: str = NOBODY) -> None:
        self.vault("announce", (network.identity, daily_limit, successor), sender=GUARDIAN)

    def change(self, network: Network = NETWORK, daily_limit: int = DAILY_LIMIT, successor: str = NOBODY) -> None:
        self.announce(network, daily_limit, successor)
        self.evm.now += NOTICE_PERIOD
        self.vault("enact", sender=GUARDIAN)

    def summary(self) -> dict[str, Any]:
        return dict(self.vault("report", 1, [])[0])

    def progress(self, identifier: bytes) -> int:
        return int(self.vault("report", 1, [identifier])[2][0])

    def balance(self, address: str) -> int:
        return int(self.token("balanceOf", address))
