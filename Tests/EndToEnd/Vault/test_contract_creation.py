"""What a vault is created with, and what it refuses to be created with (VAULT-1)."""

import artifacts
from contract_case import (
    AMOUNT_MAX,
    DAILY_LIMIT,
    DAY,
    DEPOSITOR,
    DISPUTE_PERIOD,
    FREEZER,
    GUARDIAN,
    NETWORK,
    NOBODY,
    NOTICE_PERIOD,
    OVERFLOW_ACCOUNT,
    PAYEE,
    SOURCE,
    USD,
    VaultCase,
)
from eth_utils.crypto import keccak
from fast_evm import ANYBODY

# As `vyper -f layout` gives them.
REQUESTS_SLOT: int = 18
REQUEST_OF_SLOT: int = 19


class CreationTests(VaultCase):
    def test_a_new_vault_shows_its_terms_and_has_done_nothing(self) -> None:
        expected = {
            "TOKEN": self.token.address,
            "SOURCE": SOURCE,
            "GUARDIAN": GUARDIAN,
            "OVERFLOW_ACCOUNT": OVERFLOW_ACCOUNT,
            "DISPUTE_PERIOD": DISPUTE_PERIOD,
            "NOTICE_PERIOD": NOTICE_PERIOD,
            "network": {"chain_id": NETWORK.chain_id, "group_key": NETWORK.identity[1]},
            "daily_limit": DAILY_LIMIT,
            "frozen": True,
            "successor": NOBODY,
            "announced_for": 0,
            "deposit_count": 0,
            "request_count": 0,
            "voided_count": 0,
            "paid_total": 0,
        }
        vault = self.deploy()
        self.assertEqual({name: vault(name) for name in expected}, expected)

    def test_a_request_that_the_deployer_planted_where_no_watcher_looks_is_not_paid(self) -> None:
        def slot(table: int, key: int) -> int:
            return int.from_bytes(keccak(table.to_bytes(32) + key.to_bytes(32)))

        def plant(identifier: int, index: int) -> None:
            self.evm.store(self.vault.address, slot(REQUEST_OF_SLOT, identifier), index)

        def plant_request(identifier: int, index: int) -> None:
            plant(identifier, index)
            for offset, word in enumerate((identifier, int(PAYEE, 16), USD << 128 | 2**63)):
                self.evm.store(self.vault.address, slot(REQUESTS_SLOT, index) + offset, word)

        for _ in range(2):
            self.requested()
        self.evm.now += DISPUTE_PERIOD
        plant_request(7, 2**200)
        plant(8, 1)
        for identifier in (7, 8):
            with self.refused("not requested"):
                self.vault("pay", identifier.to_bytes(32))

        # One that watchers do see is paid, which shows that these are the right slots.
        plant_request(9, 2)
        self.vault("pay", (9).to_bytes(32))
        self.assertEqual(self.balance(PAYEE), USD)

    def test_each_of_64_freezers_is_stored_and_logged(self) -> None:
        freezers = [f"0x{number:040x}" for number in range(1000, 1065)]
        vault = self.deploy(freezers=freezers[:64])
        self.assertEqual(vault.events(), [("FreezerSet", {"freezer": f, "may_freeze": True}) for f in freezers[:64]])
        self.assertEqual([vault("freezers", freezer) for freezer in freezers], [True] * 64 + [False])
        with self.refused(""):
            self.deploy(freezers=freezers)

    def test_whoever_deploys_it_has_no_power(self) -> None:
        with self.refused("not a freezer"):
            self.vault("freeze", sender=ANYBODY)
        with self.refused("not the guardian"):
            self.vault("set_freezer", FREEZER, False, sender=ANYBODY)

    def test_the_token_is_a_contract_with_six_decimals(self) -> None:
        for decimals in (0, 5, 7, 18):
            token = self.evm.deploy(artifacts.compiled("OddToken"), decimals)
            with self.subTest(decimals=decimals), self.refused("bad token"):
                self.deploy(token=token.address)
        with self.refused(""):
            self.deploy(token=DEPOSITOR)

    def test_values_just_outside_their_range_are_refused(self) -> None:
        chain_id, group_key = NETWORK.identity
        cases = [
            ("source", 16, "bad source"),
            ("overflow_account", bytes(32), "reserved account"),
            ("overflow_account", bytes(24) + b"\xff" * 8, "reserved account"),
            ("guardian", NOBODY, "bad guardian"),
            ("dispute_period", 0, "bad period"),
            ("dispute_period", DAY + 1, "bad period"),
            ("notice_period", 0, "bad period"),
            ("notice_period", 90 * DAY + 1, "bad period"),
            ("daily_limit", AMOUNT_MAX + 1, "bad limit"),
            ("network", (bytes(32), group_key), "bad chain ID"),
            # A point of order 4, the neutral point, and bytes that are no point.
            ("network", (chain_id, bytes(32)), "bad group key"),
            ("network", (chain_id, b"\x01" + bytes(31)), "bad group key"),
            ("network", (chain_id, b"\x02" + bytes(31)), "bad group key"),
        ]
        for name, value, reason in cases:
            with self.subTest(name=name, value=value), self.refused(reason):
                self.deploy(**{name: value})

    def test_values_at_the_ends_of_their_range_are_accepted(self) -> None:
        cases = {
            "source": (0, 15),
            "overflow_account": (bytes(23) + b"\x01" + bytes(8),),
            "dispute_period": (1, DAY),
            "notice_period": (1, 90 * DAY),
            "daily_limit": (0, AMOUNT_MAX),
        }
        for name, values in cases.items():
            for value in values:
                with self.subTest(name=name, value=value):
                    self.assertEqual(self.deploy(**{name: value})("report", 1, [])[0][name], value)

    def test_it_takes_no_ether_and_no_unknown_call(self) -> None:
        deposit = self.vault.interface.calldata("deposit", NETWORK.chain_id, OVERFLOW_ACCOUNT, 10 * USD)
        for calldata, value in ((b"", 1), (deposit, 1), (b"", 0), (b"\x12\x34\x56\x78", 0), (deposit[:-1], 0)):
            with self.subTest(calldata=calldata.hex(), value=value), self.refused(""):
                self.evm.call(DEPOSITOR, self.vault.address, calldata, value)
