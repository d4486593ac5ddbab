"""The local Ethereum's clock, and the faults that tests can give it."""

import time

import httpx
from adapter_case import AdapterCase
from local_chain import LocalChain
from web3.exceptions import ContractLogicError


class ClockTests(AdapterCase):
    def test_many_blocks_in_a_second_do_not_run_ahead_of_the_clock(self) -> None:
        before = int(time.time())
        for _ in range(50):
            self.chain.mine()
        times = [block.timestamp for block in self.chain.node.canonical[2:]]
        self.assertEqual([before, *times, int(time.time())], sorted([before, *times, int(time.time())]))

    def test_timed_blocks_include_what_was_sent_and_make_it_final(self) -> None:
        with LocalChain(block_seconds=0.05, finality_seconds=0) as chain:
            transaction_hash = self.result("eth_sendRawTransaction", self.signed(), url=chain.url)
            receipt = chain.web3.eth.wait_for_transaction_receipt(transaction_hash, timeout=120)
            self.assertGreaterEqual(chain.web3.eth.get_block("finalized")["number"], receipt["blockNumber"])
        with self.assertRaises(httpx.ConnectError):
            self.reply("eth_chainId", url=chain.url)


class FinalityTests(AdapterCase):
    def numbers(self) -> list[int]:
        return [int(self.block(tag)["number"], 16) for tag in ("finalized", "safe", "latest")]

    def test_finality_lags_by_its_seconds_and_catches_up_after_a_stall(self) -> None:
        for _ in range(4):
            self.chain.warp(600)
        self.assertEqual(self.numbers(), [3, 4, 5])
        self.chain.stall_finality()
        for _ in range(4):
            self.chain.warp(600)
        self.assertEqual(self.numbers(), [3, 6, 9])
        self.chain.resume_finality()
        self.chain.mine()
        self.assertEqual(self.numbers(), [7, 8, 10])

    def test_a_reorganisation_drops_what_is_not_final(self) -> None:
        self.chain.mint(self.alice.address, 5)
        self.chain.finalize()
        self.chain.mint(self.alice.address, 2)
        minted = self.block("latest")
        self.chain.mine()
        empty = self.block("latest")
        with self.assertRaisesRegex(ValueError, "cannot replace 3 blocks"):
            self.chain.reorganise(3)

        self.assertEqual(["0x" + dropped.hex() for dropped in self.chain.reorganise()], minted["transactions"])
        self.assertEqual(self.numbers(), [2, 3, 4])
        self.assertNotEqual(self.block("latest")["hash"], empty["hash"])
        self.chain.mine()
        self.assertEqual(self.supply(), 5)
        self.assertIsNone(self.receipt(minted["transactions"][0]))
        self.assertEqual(self.result("eth_getLogs", {"fromBlock": "0x3"}), [])
        self.chain.mint(self.alice.address, 30)
        self.assertEqual(self.supply(), 35)

    def test_a_reorganisation_can_return_transactions_to_the_pool(self) -> None:
        transaction_hash = self.send()
        self.chain.mine()
        self.chain.reorganise(1, keep_transactions=True)
        self.assertIsNone(self.receipt(transaction_hash))
        self.chain.mine()
        self.assertEqual(self.receipt(transaction_hash)["blockNumber"], "0x3")

    def test_held_transactions_stay_in_the_pool(self) -> None:
        self.chain.node.holds_transactions = True
        transaction_hash = self.send()
        self.chain.mine()
        self.assertIsNone(self.receipt(transaction_hash))
        self.chain.node.holds_transactions = False
        self.chain.mine()
        self.assertEqual(self.receipt(transaction_hash)["status"], "0x1")


class EndpointTests(AdapterCase):
    def test_a_stopped_endpoint_refuses_connections_and_returns_at_the_same_url(self) -> None:
        other = self.chain.add_endpoint()
        self.assertEqual(self.supply(), 0)
        self.chain.endpoint.stop()
        # The first attempt may still use the connection that was cut.
        with self.assertRaises(httpx.TransportError):
            self.supply()
        with self.assertRaises(httpx.ConnectError):
            self.supply()
        self.chain.mint(self.alice.address, 5)
        self.assertEqual(self.supply(url=other.url), 5)
        self.chain.endpoint.start()
        self.assertEqual(self.supply(), 5)

    def test_a_failing_endpoint_takes_no_transaction(self) -> None:
        self.chain.endpoint.http_status = 503
        request = {"jsonrpc": "2.0", "id": 1, "method": "eth_sendRawTransaction", "params": [self.signed()]}
        self.assertEqual(self.client.post(self.chain.url, json=request).status_code, 503)
        self.chain.endpoint.http_status = None
        self.assertEqual(self.result("eth_getTransactionCount", self.alice.address, "pending"), "0x0")

    def test_replies_can_be_altered_or_replaced_by_any_bytes(self) -> None:
        self.chain.endpoint.alter = lambda request, reply: reply | {"result": request["method"] + reply["result"]}
        self.assertEqual(self.result("eth_chainId"), "eth_chainId0x539")
        self.chain.endpoint.alter = lambda request, reply: b"[1]"
        self.assertEqual(self.reply("eth_chainId"), [1])
        self.assertEqual(self.chain.endpoint.counts, {"eth_chainId": 2})

    def test_replies_can_come_in_chunks_and_at_any_path(self) -> None:
        whole = self.block("latest")
        self.chain.endpoint.is_chunked = True
        request = {"jsonrpc": "2.0", "id": 1, "method": "eth_getBlockByNumber", "params": ["latest", False]}
        response = self.client.post(f"{self.chain.url}/v3/key", json=request)
        self.assertEqual((response.headers["Transfer-Encoding"], response.json()["result"]), ("chunked", whole))

    def test_an_endpoint_can_lie_with_a_fork_or_fall_behind(self) -> None:
        self.chain.mint(self.alice.address, 5)
        lying, behind = self.chain.add_endpoint(), self.chain.add_endpoint()
        fork = self.chain.fork()
        lying.node = fork.node
        behind.node = self.chain.node.fork()
        fork.mint(self.alice.address, 1000)
        fork.finalize()
        self.chain.mint(self.alice.address, 2)
        self.assertEqual([self.supply(url=url) for url in (self.chain.url, lying.url, behind.url)], [7, 1005, 5])
        self.assertEqual(self.supply("finalized", fork.url), 1005)
        self.assertIsNone(self.chain.node.finalized)


class IssuerTests(AdapterCase):
    def test_the_issuers_powers(self) -> None:
        chain = self.chain
        transfer = chain.token.functions.transfer(self.bob.address, 10)
        chain.mint(self.alice.address, 100)
        chain.set_blacklisted(self.bob.address)
        with self.assertRaisesRegex(ContractLogicError, "blacklisted"):
            chain.transact(self.alice, transfer)
        chain.set_blacklisted(self.bob.address, False)
        chain.set_paused()
        with self.assertRaisesRegex(ContractLogicError, "paused"):
            chain.transact(self.alice, transfer)
        chain.set_paused(False)
        chain.set_fee(3)
        chain.transact(self.alice, transfer)
        self.assertEqual([chain.token_balance(account.address) for account in (self.alice, self.bob)], [90, 7])

    def test_a_new_key_can_be_given_ether(self) -> None:
        address = "0x" + "ee" * 20
        self.chain.fund(address, 12)
        self.assertEqual(self.result("eth_getBalance", address), "0xc")
