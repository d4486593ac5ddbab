"""A refusal says what to do, and a receipt warns of stops that outlast a position: in the package and the command."""

import json
import os
import pickle
import subprocess
import unittest
import warnings
from decimal import Decimal
from typing import Any

from local_network import execute, shared
from novation import (
    Action,
    Amend,
    Cancel,
    Delegate,
    Key,
    NotSent,
    OneTriggersOther,
    Place,
    ReadError,
    Receipt,
    Rejected,
    Revoke,
    Stop,
    Trader,
    Transfer,
    Withdraw,
    address,
)

FAR_HEIGHT = 10**9


class RefusalCase(unittest.TestCase):
    def setUp(self) -> None:
        self.net = shared()
        self.client = self.net.client(self.net.socket)
        self.owner = self.net.new_account("bob", self.client, 30_000)
        self.future = self.client.instruments(underlying="ETH", kind="future")[-1]
        assert self.future.mark_price is not None
        self.mark = int(self.future.mark_price)
        self.addCleanup(execute, self.owner, Cancel(all=True))

    def rejection(self, trader: Trader, *actions: Action, **options: Any) -> Rejected:
        with self.assertRaises(Rejected) as caught:
            execute(trader, *actions, **options)
        return caught.exception

    def command(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        words = [os.environ["NOVATION_EXECUTABLE"], *arguments, "--socket", self.net.socket]
        return subprocess.run(words, capture_output=True, text=True, timeout=180, env={"HOME": str(self.net.folder)})


class FigureTests(RefusalCase):
    def test_a_price_off_the_tick_names_the_tick_also_in_an_amendment_and_beside_a_proof(self) -> None:
        resting = execute(self.owner, Place(self.future.name, "buy", 1, self.mark - 50)).orders[0].id
        price = self.mark - 50 + self.future.tick / 10
        for action in (Place(self.future.name, "buy", 1, price), Amend(order=resting, price=price)):
            for proof in (False, True):
                error = self.rejection(self.owner, action, proof=proof)
                self.assertEqual((error.code, error.tick, error.lot), ("badPrice", self.future.tick, self.future.lot))
                self.assertIsNotNone(error.mark_price)
                for part in ("badPrice", error.message, f"tick size of {self.future.tick.normalize():f},", error.hint):
                    self.assertTrue(part and part in str(error), (part, str(error)))
        self.assertEqual(pickle.loads(pickle.dumps(error)).figures, error.figures)

    def test_an_order_without_margin_names_the_shortfall(self) -> None:
        error = self.rejection(self.owner, Place(self.future.name, "buy", 500, self.mark - 50))
        assert error.required_margin is not None and error.equity is not None
        self.assertEqual(error.shortfall, error.required_margin - error.equity)
        self.assertIn(f"is {(error.required_margin - error.equity).normalize():f} short", str(error))

    def test_a_payment_names_the_balance_or_the_missing_recipient(self) -> None:
        error = self.rejection(self.owner, Withdraw(40_000, "bank"))
        assert error.figures is not None
        self.assertEqual((error.figures.balance, error.figures.withdrawable), (30_000, 30_000))
        stranger = Key(os.urandom(32)).public
        error = self.rejection(self.owner, Transfer(stranger, 1))
        self.assertIn(address(stranger), error.message)
        self.assertNotIn("deposit", str(error).lower())

    def test_a_best_effort_transaction_explains_its_refused_actions(self) -> None:
        receipt = execute(self.owner, Cancel(all=True), Cancel(order=FAR_HEIGHT), best_effort=True)
        self.assertIn("novation order show", receipt.reasons[1])

    def test_the_stored_proof_of_a_refusal_verifies(self) -> None:
        rejected = self.rejection(self.owner, Cancel(order=FAR_HEIGHT)).receipt
        partly = execute(self.owner, Cancel(all=True), Cancel(order=FAR_HEIGHT), best_effort=True)
        for receipt in (rejected, partly):
            stored = self.net.folder / "stored-receipt.json"
            query = ("query", "transaction", receipt.transaction, "--proof", "--json")
            stored.write_text(self.command(*query).stdout)
            self.assertIn("unknownOrder", stored.read_text())
            self.net.command("verify", stored, "--chain", self.net.chain, "--group-key", self.net.group_key)


class WrongKeyTests(RefusalCase):
    def delegate(self, **terms: Any) -> Key:
        key = Key(os.urandom(32))
        execute(self.owner, Delegate(key.public, until=FAR_HEIGHT, **{"order_notional": "unlimited", **terms}))
        return key

    def assert_names_owner(self, text: object) -> None:
        self.assertIn(address(self.owner.account), str(text))
        self.assertNotIn("deposit", str(text).lower())

    def test_a_delegated_key_that_signs_for_itself_is_told_its_owner(self) -> None:
        key = self.delegate()
        for proof in (False, True):
            error = self.rejection(Trader(self.client, key), Cancel(all=True), proof=proof)
            self.assertEqual(error.code, "unknownAccount")
            self.assert_names_owner(error)
        with self.assertRaises(NotSent) as remote:
            Trader(self.net.client(), key).submit(Cancel(all=True))
        self.assert_names_owner(remote.exception)
        for path in ("", "/greeks", "/orders"):
            with self.assertRaises(ReadError) as read:
                self.client.get(f"/v1/accounts/{key.public}{path}")
            self.assert_names_owner(read.exception)
        execute(self.owner, Revoke(key.public))
        self.assertNotIn(address(self.owner.account), str(self.rejection(Trader(self.client, key), Cancel(all=True))))

    def test_a_delegation_from_a_stranger_does_not_mislead_a_new_trader(self) -> None:
        hint = self.rejection(Trader(self.client, self.delegate()), Cancel(all=True)).hint
        for part in ("If you set it up", "send it no money", "fund its own address"):
            self.assertIn(part, hint)

    def test_a_bond_needs_money_in_the_account_of_the_key_itself(self) -> None:
        keys = self.net.folder / "bond-keys"
        self.net.command("key", "new", "node", "--unencrypted", "--keystore", keys)
        result = self.command("validator", "bond", "post", "10", "--key", str(keys / "node.key"), "--json")
        own = address(Key.load(keys / "node.key").public)
        self.assertIn(f"transfer the amount to {own}", json.loads(result.stdout)["error"]["hint"])

    def test_only_the_stream_of_a_missing_account_warns(self) -> None:
        key = self.delegate()
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always", UserWarning)
            for account in (self.owner.account, key.public):
                with self.client.stream("account", account=account):
                    pass
        [warning] = [entry.message for entry in caught if entry.category is UserWarning]
        self.assert_names_owner(warning)

    def test_the_command_names_the_owner(self) -> None:
        keys = self.net.folder / "refusal-keys"
        self.net.command("key", "new", "bot", "--unencrypted", "--keystore", keys)
        key = Key.load(keys / "bot.key")
        execute(self.owner, Delegate(key.public, until=FAR_HEIGHT, order_notional="unlimited"))
        cancel = ("cancel", "--all", "--key", str(keys / "bot.key"))
        for arguments in (cancel, (*cancel, "--proven"), ("query", "account", key.public)):
            result = self.command(*arguments)
            self.assertEqual(result.returncode, 1, result)
            self.assert_names_owner(result.stdout + result.stderr)
        self.assertEqual(self.command(*cancel, "--on-behalf-of", address(self.owner.account)).returncode, 0)
        watch = [os.environ["NOVATION_EXECUTABLE"], "order", "watch", key.public, "--socket", self.net.socket]
        with subprocess.Popen(watch, stderr=subprocess.PIPE, text=True) as process:
            assert process.stderr is not None
            first_line = process.stderr.readline()
            process.kill()
        self.assert_names_owner(first_line)

    def test_a_key_beyond_its_delegation_is_told_the_terms(self) -> None:
        bot = Trader(self.client, self.delegate(underlyings=["ETH"], order_notional=100), self.owner.account)
        self.assertIn("(trade; only ETH)", self.rejection(bot, Withdraw(1, "bank")).message)
        self.assertIn("100 USD", self.rejection(bot, Place(self.future.name, "buy", 1, self.mark - 50)).message)

    def test_a_key_without_a_delegation_is_told_so(self) -> None:
        error = self.rejection(Trader(self.client, Key(os.urandom(32)), self.owner.account), Cancel(all=True))
        self.assertIn(f"{address(self.owner.account)} has not delegated", error.message)

    def test_a_sub_account_that_is_not_open_is_named(self) -> None:
        key = Key.load(self.net.key_file("bob"))
        error = self.rejection(Trader(self.client, key, key.sub_account(32)), Cancel(all=True))
        self.assertIn("novation account sub open 32", error.hint)

    def test_the_key_of_another_role_is_told_who_must_sign(self) -> None:
        keys = self.net.folder / "role-keys"
        self.net.command("key", "new", "stranger", "--unencrypted", "--keystore", keys)
        custodian = address(Key.load(self.net.key_file("custodian")).public)
        deposit = ("attest", "deposit", "--number", "987654", "--account", self.owner.account, "--amount", "1")
        for key in (keys / "stranger.key", self.net.key_file("bob")):
            error = json.loads(self.command(*deposit, "--key", str(key), "--json").stdout)["error"]
            self.assertIn(custodian, error["hint"])


class StopWarningTests(RefusalCase):
    def setUp(self) -> None:
        super().setUp()
        self.maker = self.net.new_account("maker2", self.client, 30_000)
        self.addCleanup(execute, self.maker, Cancel(all=True))

    def take(self, side: Any, quantity: int, trader: Trader | None = None) -> Receipt:
        execute(self.maker, Place(self.future.name, "sell" if side == "buy" else "buy", quantity, self.mark))
        receipt = execute(trader or self.owner, Place(self.future.name, side, quantity, self.mark))
        self.assertEqual(sum(fill.quantity for fill in receipt.fills), Decimal(quantity))
        return receipt

    def stop(self, *, reduce_only: bool = False) -> Stop:
        return Stop(Place(self.future.name, "sell", 2, self.mark - 410, reduce_only=reduce_only), self.mark - 400)

    def found(self, receipt: Receipt) -> list[tuple[str, bool, list[int]]]:
        return [(warning.kind, warning.once_filled, warning.orders) for warning in receipt.stop_warnings]

    def test_closing_reopening_and_reversing_name_the_stop_until_it_is_cancelled(self) -> None:
        self.assertEqual(self.found(self.take("buy", 2)), [])
        stop = execute(self.owner, self.stop()).orders[0].id
        self.assertEqual(self.found(self.take("sell", 1)), [])
        with self.assertLogs("novation", "WARNING") as log:
            self.assertEqual(self.found(self.take("sell", 1)), [("remains", False, [stop])])
            # The trading listener takes another path through the node than the socket.
            remote = Trader(self.net.client(), Key.load(self.net.key_file("bob")), self.owner.account)
            self.assertEqual(self.found(self.take("buy", 1, remote)), [("applies", False, [stop])])
            self.assertEqual(self.found(self.take("sell", 2)), [("remains", False, [stop])])
        self.assertIn(f"novation order cancel {stop}", log.output[0])
        execute(self.owner, Cancel(order=stop))
        self.assertEqual(self.found(self.take("buy", 2)), [])

    def test_a_resting_order_that_would_close_the_position_warns_in_the_command(self) -> None:
        self.take("buy", 1)
        stop = execute(self.owner, self.stop()).orders[0].id
        number = self.client.get(f"/v1/accounts/{self.owner.account}")["subAccount"]
        signer = ("--key", str(self.net.key_file("bob")), "--subaccount", str(number))
        order = f"order place --side sell --quantity 1 --price {self.mark + 50} --instrument {self.future.name}"
        self.assertRegex(self.command(*order.split(), *signer).stdout, f"Once this order fills.*order cancel {stop}")
        self.assertEqual(self.command("order", "cancel", str(stop), *signer).returncode, 0)

    def test_a_reduce_only_stop_is_not_named_because_it_ends_with_its_position(self) -> None:
        self.take("buy", 1)
        execute(self.owner, self.stop(reduce_only=True))
        self.assertEqual(self.found(execute(self.owner, Place(self.future.name, "sell", 1, self.mark + 50))), [])
        execute(self.owner, Cancel(side="sell"))
        self.assertEqual([self.found(self.take(side, 1)) for side in ("sell", "buy")], [[], []])

    def test_a_stop_in_another_instrument_is_not_named(self) -> None:
        execute(self.owner, Stop(Place("ETH-24JUN26-3850-C", "sell", 1, 90, reduce_only=True), 100))
        self.assertEqual([self.found(self.take(side, 1)) for side in ("buy", "sell")], [[], []])

    def test_the_stop_of_a_bracket_is_not_an_older_one(self) -> None:
        execute(self.maker, Place(self.future.name, "sell", 2, self.mark))
        receipt = execute(self.owner, OneTriggersOther(Place(self.future.name, "buy", 2, self.mark), [self.stop()]))
        self.assertEqual((len(receipt.fills), self.found(receipt)), (1, []))
