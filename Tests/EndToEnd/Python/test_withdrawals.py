"""CUSTODY-12: a bank account reaches the chain only encrypted, and only to the proven custodian."""

import asyncio
import json
import unittest
from typing import Any

from faulty_proxy import FaultyProxy
from local_network import PATIENCE, Devnet, execute, shared, until
from novation import AsyncClient, AsyncTrader, Client, InvalidInput, Key, NotSent, Trader, Withdraw

BANK = "DE02 1203 0000 0000 2020 51, Müller"


def decrypt(net: Devnet, number: int, key: str = "custodian") -> str:
    file = net.folder / f"withdrawal-{number}.json"
    file.write_text(net.command("query", "withdrawal", str(number), "--json", "--socket", net.socket))
    return net.command("withdraw", "destination", file, "--key", net.key_file(key)).rstrip("\n")


class WithdrawalTests(unittest.TestCase):
    def test_only_the_custodian_reads_a_destination_and_no_two_look_alike(self) -> None:
        net = shared()
        local = self.enterContext(Client(net.socket, timeout=PATIENCE))
        account = net.new_account("bob", local, 1_000).account
        numbers = []
        for client in (local, net.client()):
            trader = Trader(client, Key.load(net.key_file("bob")), account)
            numbers += execute(trader, Withdraw(20, BANK), Withdraw(20, BANK)).withdrawals
            self.assertNotIn(BANK.encode()[:8], trader.sign(Withdraw(20, BANK)).data)
            self.assertRaisesRegex(InvalidInput, "at most 79 bytes", trader.submit, Withdraw(20, "x" * 80))
        stored = {local.withdrawal(number).destination for number in numbers}
        self.assertEqual([len(bytes.fromhex(destination)) for destination in stored], [128] * 4)
        self.assertEqual([decrypt(net, number) for number in numbers], [BANK] * 4)
        (number,) = execute(trader, Withdraw(20, "REF-7", public=True)).withdrawals
        self.assertEqual(bytes.fromhex(local.withdrawal(number).destination), b"REF-7")

    def test_a_retry_gets_the_first_receipt_also_through_the_command(self) -> None:
        net = shared()
        first = execute(net.trader("bob", net.client()), Withdraw(21, BANK), client_id=112_358)
        request = ("withdraw", "--amount", "21", "--destination", BANK, "--client-id", "112358", "--key", "bob")
        retry = json.loads(net.command(*request, "--socket", net.socket, "--json"))
        self.assertEqual(retry["transaction"], first.transaction)

    def test_an_asynchronous_trader_signs_only_after_it_has_read_the_custodian(self) -> None:
        net = shared()

        async def sign() -> bytes:
            async with AsyncClient(net.socket, timeout=PATIENCE) as client:
                trader = AsyncTrader(client, Key.load(net.key_file("bob")))
                self.assertRaisesRegex(InvalidInput, "read_custodian", trader.sign, Withdraw(20, BANK))
                await trader.read_custodian()
                return trader.sign(Withdraw(20, BANK)).data

        self.assertNotIn(BANK.encode()[:8], asyncio.run(sign()))

    def test_a_node_cannot_name_another_custodian(self) -> None:
        net = shared()
        custodian, other = (Key.load(net.key_file(name)).public for name in ("custodian", "maker2"))

        def replace_custodian(genesis: dict[str, Any]) -> None:
            genesis["custodian"] = other
            if "bytes" in genesis:
                genesis["bytes"] = genesis["bytes"].replace(custodian, other)

        proxy = FaultyProxy(net.socket)
        self.addCleanup(proxy.stop)
        proxy.edits["/v1/genesis"] = replace_custodian
        for key in (net.group_key, None):
            client = self.enterContext(Client(proxy.url, group_key=key, proof=False, timeout=5))
            self.assertRaisesRegex(NotSent, "not proven", net.trader("bob", client).submit, Withdraw(20, BANK))
        self.assertEqual(proxy.transactions, [])

    def test_a_new_custodian_is_proven_behind_other_amendments(self) -> None:
        net = Devnet("--validators", "1", "--protected", "--no-instruments")
        self.addCleanup(net.stop)
        client, successor = net.client(), Key.load(net.key_file("maker2")).public
        vote = ("--key", net.folder / "d/node0/identity.key", "--socket", net.socket, "--wait")
        for change in (("parameter", "fees.takerPpm", "200"), ("underlying", "SOL"), ("custodian", successor)):
            net.command("validator", "propose", *change, *vote)
        net.command("validator", "propose", "parameter", "fees.tiers", "1000000:1:1", *vote[:-1])
        until(lambda: client.get("/v1/genesis")["custodian"] == successor, "the new custodian")
        (number,) = execute(net.trader("bob", client), Withdraw(20, BANK)).withdrawals
        self.assertEqual(decrypt(net, number, "maker2"), BANK)
