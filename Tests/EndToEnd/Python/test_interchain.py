"""Swaps, links, shards and private books on real nodes."""

import json
import unittest
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from typing import ClassVar

import httpx
import novation as n
from local_network import PATIENCE, Devnet, execute, require_optimised, shared, until
from novation.models import InterchainEvent

CALL = "BTC-22APR26-100000-C"


class InterchainTests(unittest.TestCase):
    net: ClassVar[Devnet]

    @classmethod
    def setUpClass(cls) -> None:
        require_optimised()
        cls.net = Devnet("--validators", "1", "--shards", "1", "--challenge-period", "2s")
        cls.addClassCleanup(cls.net.stop)

    def setUp(self) -> None:
        self.client = self.net.client()
        self.alice, self.bob = (self.net.trader(name, self.client) for name in ("alice", "bob"))

    def rejection(self, action: n.Action) -> str:
        with self.assertRaises(n.Rejected) as caught:
            execute(self.alice, action)
        return caught.exception.code

    def assert_paid(self, receipt: n.Receipt, kind: str, amount: int, account: str) -> None:
        self.assertEqual([(row.kind, row.amount, row.account) for row in receipt.payments], [(kind, amount, account)])

    def test_a_swap_is_locked_and_claimed(self) -> None:
        secret, payer = bytes(range(32)), self.alice.account
        lock = sha256(secret).hexdigest()
        with self.assertRaisesRegex(n.InvalidInput, "a lock of 48 seconds"):
            self.alice.submit(n.SwapLock(self.bob.account, lock, 500, 48))
        locked = execute(self.alice, n.SwapLock(self.bob.account, lock, 500, 86_400))
        (found,) = self.client.swaps(payer)
        self.assertEqual((found.hash, found.recipient, found.amount), (lock, self.bob.account, 500))
        self.assertEqual(self.rejection(n.SwapRefund(payer, lock)), "tooEarly")
        execute(self.bob, n.SwapClaim(payer, lock, secret.hex(), revealed=True))
        self.assertEqual(self.client.swaps(payer), [])
        with self.client.stream("interchain", after=locked.height) as events:
            claim = next(event.value for event in events if event.name == "swapClaimed")
        self.assertEqual(isinstance(claim, InterchainEvent) and claim.detail, secret.hex())

    def test_positions_cross_a_link(self) -> None:
        near, far = self.net, shared()
        remote = far.client()
        sponsors = {
            near: near.new_account("maker1", self.client, 500_000),
            far: far.new_account("maker1", remote, 500_000),
        }
        for net, peer in ((near, far), (far, near)):
            opening = n.LinkOpen(
                sponsors[net].account,
                peer_chain=peer.chain,
                peer_key=peer.group_key,
                peer_account=sponsors[peer].account,
                outbound=200_000,
                inbound=200_000,
            )
            opened = execute(net.trader("maker1", net.client()), opening)
            self.assertEqual([row.kind for row in opened.payments], ["linkFee"])
        relayer = near.key_file("maker2")
        deposit = ("--account", n.address(n.Key.load(relayer).public), "--amount", "100", "--key", "custodian")
        far.command("attest", "deposit", "--number", "1", *deposit, "--socket", far.socket)
        relay = ("link", "relay", "--from", near.socket, "--to", far.socket, "--key", str(relayer), "--once")
        near.command(*relay)
        link, recipient = self.client.links()[0].id, far.new_account("maker2", remote, 100)
        execute(self.bob, n.Place(CALL, "sell", 1, 6000))
        execute(self.alice, n.Place(CALL, "buy", 1, 6000))
        end = datetime.now(UTC) + timedelta(hours=1)
        execute(recipient, n.LinkAccept(link, self.alice.account, {CALL: 1}, least_cash=9000, until=end))
        sent = execute(
            self.alice,
            n.LinkSend(
                link,
                recipient.account,
                9000,
                peer_chain=far.chain,
                peer_key=far.group_key,
                max_fee=5,
                positions={CALL: 1},
            ),
        )
        self.assert_paid(sent, "linkTransfer", 9000, self.alice.account)
        (packet,) = self.client.link(link, account=self.alice.account).packets
        self.assertEqual(self.rejection(n.LinkCollect(packet.parcel or "")), "tooEarly")
        execute(self.alice, n.LinkConcede(link, packet.number))
        self.assertTrue(self.client.link(link).packets[0].conceded)
        near.command(*relay)
        self.assertEqual(remote.account(recipient.account).holdings.positions[CALL].quantity, 1)
        limit = n.LinkLimit(link, peer_key=far.group_key, outbound=1000, inbound=2000, fee_ppm=0)
        execute(near.trader("maker1", self.client), limit)
        terms = self.client.link(link).link
        self.assertEqual((terms.outbound.per_day, terms.inbound.per_day), (1000, 2000))

    def test_cash_goes_to_a_shard_and_is_forced_home(self) -> None:
        (entry,) = json.loads((self.net.folder / "d/devnet.json").read_text())["shards"]
        shard, owner = self.client.shards().shards[0].id, self.alice.account
        inside = self.enterContext(n.Client(entry["socket"], timeout=PATIENCE))
        alice, bob = (self.net.trader(name, inside) for name in ("alice", "bob"))
        for trader in (self.alice, self.bob):
            self.assert_paid(execute(trader, n.ShardDeposit(shard, 50_000)), "shardDeposit", 50_000, trader.account)
        until(lambda: (home := inside.shards().home) and home.received == 100_000, "the deposits")
        execute(bob, n.Place(CALL, "sell", 1, 6300), n.Place(CALL, "buy", 1, 6200))
        execute(alice, n.Place(CALL, "buy", 1, 6300), n.Place(CALL, "buy", 1, 5))
        self.assert_paid(execute(alice, n.ShardWithdraw(1000)), "shardWithdrawal", 1000, owner)
        for action in (
            n.ShardForceCancel(shard),
            n.ShardForceReduce(shard, CALL, -1, 6200),
            n.ShardForceWithdraw(shard, 2000),
        ):
            execute(self.alice, action)
        until(lambda: (home := inside.shards(owner=owner).home) and home.owner_sent_home == 3000, "the withdrawal")
        holdings = inside.account(owner).holdings
        self.assertEqual((holdings.orders, holdings.positions), ({}, {}))
        self.net.command("shard", "wait", "--shard", shard, "--until", "accepted", "--socket", self.net.socket)
        url = f"{entry['archive']}/v1/claims/{owner}"
        proof = until(
            lambda: (
                answer.content if (answer := httpx.get(url, trust_env=False, timeout=PATIENCE)).is_success else None
            ),
            "the claim",
        )
        try:
            execute(self.alice, n.ShardClaim(proof))
        except n.Rejected as rejection:
            self.assertEqual(rejection.code, "nothingToClaim", "only the watcher may have been first")
        self.assertEqual(self.client.shard("shard0", owner=owner).paid, 3000)

    def test_a_client_funds_its_seat_and_gives_notice(self) -> None:
        for step in (
            f"create 0 --member bob --series {CALL} --key authority",
            "fund 0 --amount 200000 --key bob",
            "admit 0 --client alice --key bob",
        ):
            self.net.command("private", *step.split(), "--socket", self.net.socket)
        number = self.client.private_book(0).seats[0].number
        self.assert_paid(execute(self.alice, n.SeatDeposit(0, number, 5000)), "seatDeposit", 5000, self.alice.account)
        # The member asks for a sheet.
        execute(self.bob, n.RawAction(bytes([219, 6, 0, 0, 0, 5, 0, 0, 0, 0, 0])))
        execute(self.alice, n.SeatNotice(0, number))
        self.assertEqual((self.client.sheet(0).deposits, self.client.seat(0, number).notice_given), ([5000], True))
        self.assertEqual([book.member for book in self.client.private_books()], [self.bob.account])
