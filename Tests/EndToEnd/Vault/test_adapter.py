"""The local Ethereum answers as real nodes do, so that a program which passes here has met their replies.

Each class names where its facts come from: the RPC specification (ethereum/execution-apis) or the source of geth 1.17.
They were read there, and these tests do not run geth.
"""

import re
from typing import Any

from adapter_case import AdapterCase
from artifacts import compiled
from eth_abi.abi import encode
from eth_utils.crypto import keccak
from local_chain import ETHER, GWEI
from web3 import HTTPProvider, Web3
from web3.exceptions import ContractLogicError

QUANTITY: str = "^0x(0|[1-9a-f][0-9a-f]*)$"
UNKNOWN_HASH: str = "0x" + "12" * 32


def word(value: int | str) -> str:
    """A number or an address, as the 32 bytes of a topic or a result."""
    return f"0x{int(value, 16) if isinstance(value, str) else value:064x}"


class EnvelopeTests(AdapterCase):
    """geth: rpc/http.go, rpc/json.go, rpc/handler.go and rpc/errors.go."""

    def post(self, document: object) -> object:
        return self.client.post(self.chain.url, json=document).json()

    def test_a_reply_repeats_the_id_whatever_its_type(self) -> None:
        for identifier in (0, 2**70, "seven", None):
            reply = self.post({"jsonrpc": "2.0", "id": identifier, "method": "eth_chainId"})
            self.assertEqual(reply, {"jsonrpc": "2.0", "id": identifier, "result": "0x539"})

    def test_a_batch_gets_a_reply_or_an_error_for_each_call_and_none_for_a_notification(self) -> None:
        replies = self.post(
            [
                {"jsonrpc": "2.0", "id": 5, "method": "net_version"},
                {"jsonrpc": "2.0", "method": "net_version"},
                {"jsonrpc": "2.0", "id": 4, "method": "eth_guess"},
            ]
        )
        unknown = {"code": -32601, "message": "the method eth_guess does not exist/is not available"}
        expected = [{"jsonrpc": "2.0", "id": 5, "result": "1337"}, {"jsonrpc": "2.0", "id": 4, "error": unknown}]
        self.assertEqual(replies, expected)

    def test_what_is_no_call_gets_an_error_with_status_200(self) -> None:
        cases = [
            (b'{"jsonrpc":', None, -32700),
            (b"[]", None, -32600),
            (b"7", None, -32600),
            (b'{"id":3,"method":"eth_chainId"}', 3, -32600),
            (b'{"jsonrpc":"2.0","id":[3],"method":"eth_chainId"}', None, -32600),
            (b'{"jsonrpc":"2.0","id":3,"method":"eth_chainId","params":{}}', 3, -32602),
        ]
        for body, identifier, code in cases:
            with self.subTest(body):
                response = self.client.post(self.chain.url, content=body, headers={"Content-Type": "application/json"})
                self.assertEqual((response.status_code, response.headers["Content-Type"]), (200, "application/json"))
                self.assertEqual((response.json()["id"], response.json()["error"]["code"]), (identifier, code))

    def test_a_request_must_say_that_it_is_json(self) -> None:
        body = b'{"jsonrpc":"2.0","id":1,"method":"eth_chainId"}'
        for content_type, status in (("application/json; charset=utf-8", 200), ("text/plain", 415), (None, 415)):
            headers = {"Content-Type": content_type} if content_type else {}
            self.assertEqual(self.client.post(self.chain.url, content=body, headers=headers).status_code, status)


class ArgumentTests(AdapterCase):
    """geth: common/hexutil and rpc/types.go. Its messages are longer, so only the code and the position are pinned."""

    def assert_invalid(self, position: int, method: str, *parameters: object) -> None:
        error = self.error(method, *parameters)
        self.assertEqual(error["code"], -32602, parameters)
        self.assertRegex(error["message"], f"^invalid argument {position}: ")

    def test_a_quantity_has_its_prefix_and_no_leading_zero(self) -> None:
        for number in ("0x01", "0x00", "0x", "1", 1, "0xg", "0x1 ", "0x1_0", "-0x1", "Finalized"):
            self.assert_invalid(0, "eth_getBlockByNumber", number, False)
        self.assertEqual([self.block(number)["number"] for number in ("0x0", "0X1")], ["0x0", "0x1"])

    def test_data_has_whole_bytes_and_an_address_has_twenty(self) -> None:
        address = self.chain.token.address
        for call in ({"to": address, "input": "0x123"}, {"to": address, "data": "1234"}, {"to": address[:-2]}):
            self.assert_invalid(0, "eth_call", call, "latest")

    def test_a_block_is_named_by_either_its_hash_or_its_number(self) -> None:
        for block in ({}, {"blockHash": UNKNOWN_HASH, "blockNumber": "0x1"}, {"blockHash": "0x12"}):
            self.assert_invalid(1, "eth_call", self.token_call("totalSupply"), block)

    def test_arguments_are_counted(self) -> None:
        missing = {"code": -32602, "message": "missing value for required argument 1"}
        self.assertEqual(self.error("eth_getBlockByNumber", "latest"), missing)
        self.assertEqual(self.error("eth_chainId", 1)["message"], "too many arguments, want at most 0")


class BlockTests(AdapterCase):
    """The specification: tests/eth_getBlockByNumber and tests/eth_getBlockByHash. geth: eth/api_backend.go."""

    def test_a_block_has_the_fields_of_prague(self) -> None:
        quantities = "baseFeePerGas blobGasUsed difficulty excessBlobGas gasLimit gasUsed number size timestamp"
        hashes = "hash mixHash parentBeaconBlockRoot parentHash receiptsRoot requestsHash sha3Uncles stateRoot"
        sizes = dict.fromkeys([*hashes.split(), "transactionsRoot", "withdrawalsRoot"], 32)
        sizes |= {"extraData": 0, "logsBloom": 256, "miner": 20, "nonce": 8}
        block = self.block("latest")
        self.assertEqual(set(block), {*quantities.split(), *sizes, "transactions", "uncles", "withdrawals"})
        for name in quantities.split():
            self.assertRegex(block[name], QUANTITY, name)
        for name, size in sizes.items():
            self.assertRegex(block[name], f"^0x[0-9a-f]{{{2 * size}}}$", name)
        self.assertEqual(block["parentHash"], self.block("earliest")["hash"])

    def test_the_second_argument_chooses_between_hashes_and_whole_transactions(self) -> None:
        block = self.block("latest")
        whole = self.result("eth_getBlockByHash", block["hash"], True)["transactions"]
        self.assertEqual(whole, [self.result("eth_getTransactionByHash", *block["transactions"])])

    def test_an_unknown_block_is_null_and_no_error(self) -> None:
        self.assertIsNone(self.block("0x3e8"))
        self.assertIsNone(self.result("eth_getBlockByHash", UNKNOWN_HASH, False))

    def test_before_the_first_final_block_its_tags_are_errors(self) -> None:
        # The specification asks for the code -39001 here (src/schemas/block.yaml), but geth gives its general one.
        for tag in ("finalized", "safe"):
            expected = {"code": -32000, "message": f"{tag} block not found"}
            self.assertEqual(self.error("eth_getBlockByNumber", tag, False), expected)
            self.assertEqual(self.error("eth_call", self.token_call("totalSupply"), tag), expected)


class CallTests(AdapterCase):
    """The specification: tests/eth_call and tests/eth_estimateGas. geth: internal/ethapi and eth/api_backend.go."""

    def test_a_call_reads_the_block_that_it_names(self) -> None:
        self.chain.mint(self.alice.address, 5)
        self.chain.finalize()
        block = self.block("latest")
        self.chain.mint(self.alice.address, 2)
        by_hash = [block["hash"], {"blockHash": block["hash"]}, {"blockHash": block["hash"], "requireCanonical": True}]
        for name in ("finalized", block["number"], {"blockNumber": block["number"]}, *by_hash):
            self.assertEqual(self.supply(name), 5, name)
        self.assertEqual(self.supply("latest"), 7)
        self.assertEqual(self.result("eth_call", self.token_call("totalSupply")), word(7))

    def test_a_call_has_the_time_of_its_block(self) -> None:
        block = self.block("latest")
        self.chain.warp(500)
        # Without `to`, the input runs as code. This is TIMESTAMP, stored at 0, and then a RETURN of 32 bytes.
        self.assertEqual(
            self.result("eth_call", {"input": "0x425f5260205ff3"}, block["hash"]), word(block["timestamp"])
        )

    def test_data_is_another_name_for_input_and_input_wins(self) -> None:
        decimals, supply = self.token_call("decimals")["input"], self.token_call("totalSupply")["input"]
        for fields in ({"data": decimals}, {"input": decimals}, {"input": decimals, "data": supply}):
            self.assertEqual(self.result("eth_call", {"to": self.chain.token.address} | fields, "latest"), word(6))

    def test_a_call_changes_nothing(self) -> None:
        self.assertEqual(self.result("eth_call", self.token_call("mint", self.alice.address, 5), "latest"), "0x")
        self.chain.mine()
        self.assertEqual(self.supply(), 0)

    def test_a_call_to_an_address_without_code_succeeds_with_no_bytes(self) -> None:
        call = self.token_call("totalSupply")
        self.assertEqual(self.result("eth_call", call | {"to": self.bob.address}, "latest"), "0x")
        # So does a call at a block from before the contract was deployed.
        self.assertEqual(self.result("eth_call", call, "0x0"), "0x")
        self.assertEqual(self.result("eth_getCode", self.chain.token.address, "0x0"), "0x")

    def test_a_revert_has_the_code_3_and_its_bytes_as_data(self) -> None:
        reason = "token: balance too low"
        data = "0x" + (keccak(b"Error(string)")[:4] + encode(["string"], [reason])).hex()
        for method in ("eth_call", "eth_estimateGas"):
            error = self.error(method, self.token_call("transfer", self.bob.address, 1))
            self.assertEqual(error, {"code": 3, "message": f"execution reverted: {reason}", "data": data})
            error = self.error(method, {"to": self.chain.token.address, "input": "0x12345678"})
            self.assertEqual(error, {"code": 3, "message": "execution reverted", "data": "0x"})

    def test_running_out_of_gas_is_no_revert(self) -> None:
        call = self.token_call("mint", self.alice.address, 5) | {"gas": hex(25_000)}
        self.assertEqual(self.error("eth_call", call), {"code": -32000, "message": "out of gas"})

    def test_a_call_at_an_unknown_block_is_an_error(self) -> None:
        call = self.token_call("totalSupply")
        for block, message in (({"blockHash": UNKNOWN_HASH}, "header for hash not found"), ("0x9", "header not found")):
            self.assertEqual(self.error("eth_call", call, block), {"code": -32000, "message": message})

    def test_a_replaced_block_still_answers_by_its_hash_unless_it_must_be_canonical(self) -> None:
        self.chain.mint(self.alice.address, 5)
        replaced = {"blockHash": self.block("latest")["hash"]}
        self.chain.reorganise(1)
        self.assertEqual((self.supply(replaced), self.supply()), (5, 0))
        error = self.error("eth_call", self.token_call("totalSupply"), replaced | {"requireCanonical": True})
        self.assertEqual(error, {"code": -32000, "message": "hash is not currently canonical"})

    def test_a_pruned_block_has_a_header_but_no_state(self) -> None:
        # The message is that of triedb/pathdb/reader.go.
        self.chain.finalize()
        self.chain.node.kept_states = 2
        self.chain.mine()
        self.assertEqual(self.supply("finalized"), 0)
        self.chain.mine()
        block = self.block("finalized")
        error = self.error("eth_call", self.token_call("totalSupply"), {"blockHash": block["hash"]})
        message = f"historical state {block['stateRoot'][2:]} is not available"
        self.assertEqual(error, {"code": -32000, "message": message})

    def test_a_call_that_names_a_price_must_be_able_to_pay_it(self) -> None:
        call = self.token_call("mint", self.alice.address, 5)
        self.assertIn("less than block base fee", self.error("eth_call", call | {"maxFeePerGas": "0x1"})["message"])
        error = self.error("eth_estimateGas", call | {"from": "0x" + "ee" * 20, "maxFeePerGas": hex(GWEI)})
        self.assertEqual(error, {"code": -32000, "message": "gas required exceeds allowance (0)"})

    def test_an_estimate_suffices_and_is_close(self) -> None:
        self.assertEqual(self.result("eth_estimateGas", {"to": self.bob.address}), "0x5208")
        call = self.token_call("mint", self.alice.address, 5)
        estimate = int(self.result("eth_estimateGas", call), 16)
        transaction_hash = self.send(to=call["to"], data=call["input"], value=0, gas=estimate)
        self.chain.mine()
        receipt = self.receipt(transaction_hash)
        self.assertEqual(receipt["status"], "0x1")
        self.assertLess(estimate, 1.1 * int(receipt["gasUsed"], 16))


class TransactionTests(AdapterCase):
    """The specification: tests/eth_getTransactionReceipt and tests/eth_feeHistory. geth: core/txpool."""

    def nonces(self) -> list[str]:
        return [self.result("eth_getTransactionCount", self.alice.address, tag) for tag in ("latest", "pending")]

    def assert_refused(self, beginning: str, **changes: object) -> None:
        error = self.error("eth_sendRawTransaction", self.signed(**changes))
        self.assertEqual(error["code"], -32000)
        self.assertRegex(error["message"], f"^{re.escape(beginning)}")

    def test_a_transaction_has_no_block_and_no_receipt_until_it_is_mined(self) -> None:
        transaction_hash = self.send()
        self.assertEqual(transaction_hash, "0x" + keccak(hexstr=self.signed()).hex())
        self.assertIsNone(self.receipt(transaction_hash))
        self.assertIsNone(self.result("eth_getTransactionByHash", transaction_hash)["blockNumber"])
        self.assertIsNone(self.result("eth_getTransactionByHash", UNKNOWN_HASH))
        self.chain.mine()
        expected: dict[str, object] = {
            "blockHash": self.block("latest")["hash"],
            "blockNumber": "0x2",
            "contractAddress": None,
            "cumulativeGasUsed": "0x5208",
            "effectiveGasPrice": hex(2 * GWEI),
            "from": self.alice.address.lower(),
            "gasUsed": "0x5208",
            "logs": [],
            "logsBloom": "0x" + "00" * 256,
            "status": "0x1",
            "to": self.bob.address.lower(),
            "transactionHash": transaction_hash,
            "transactionIndex": "0x0",
            "type": "0x2",
        }
        self.assertEqual(self.receipt(transaction_hash), expected)
        balance = self.result("eth_getBalance", self.alice.address, "latest")
        self.assertEqual(balance, hex(1000 * ETHER - 21_000 * 2 * GWEI - 1))

    def test_a_transaction_that_reverts_is_mined_and_uses_up_its_nonce(self) -> None:
        transaction_hash = self.send(to=self.chain.token.address, gas=50_000)
        self.chain.mine()
        self.assertEqual((self.receipt(transaction_hash)["status"], self.nonces()), ("0x0", ["0x1", "0x1"]))

    def test_transactions_run_in_the_order_of_their_nonces_and_wait_behind_a_gap(self) -> None:
        hashes = {nonce: self.send(nonce=nonce) for nonce in (1, 3, 0)}
        self.assertEqual(self.nonces(), ["0x0", "0x2"])
        self.chain.mine()
        self.assertEqual(self.block("latest")["transactions"], [hashes[0], hashes[1]])
        self.assertEqual(
            [self.receipt(hashes[1])[name] for name in ("gasUsed", "cumulativeGasUsed")], ["0x5208", "0xa410"]
        )
        self.send(nonce=2)
        self.assertEqual(self.nonces(), ["0x2", "0x4"])

    def test_a_replacement_must_raise_both_fees_by_a_tenth(self) -> None:
        first = self.send()
        self.assert_refused("already known")
        for cap, tip in ((11 * GWEI - 1, 2 * GWEI), (20 * GWEI, 11 * GWEI // 10 - 1)):
            self.assert_refused("replacement transaction underpriced", maxFeePerGas=cap, maxPriorityFeePerGas=tip)
        second = self.send(maxFeePerGas=11 * GWEI, maxPriorityFeePerGas=11 * GWEI // 10)
        self.chain.mine()
        self.assertEqual(self.block("latest")["transactions"], [second])
        self.assertIsNone(self.result("eth_getTransactionByHash", first))
        self.assert_refused("nonce too low: next nonce 1, tx nonce 0")

    def test_a_transaction_that_could_never_run_is_refused(self) -> None:
        self.assert_refused("insufficient funds for gas * price + value", value=1000 * ETHER)
        self.assert_refused("intrinsic gas too low", gas=20_999)
        self.assert_refused("insufficient gas for floor data gas cost", data=b"\x01" * 100, gas=23_000)
        self.assert_refused("transaction gas limit too high", gas=2**24 + 1)
        self.assert_refused("max priority fee per gas higher than max fee per gas", maxPriorityFeePerGas=11 * GWEI)
        self.assert_refused("invalid sender", chainId=1338)
        for encoded in ("0x", "0x02", "0x02c0", "0x7fc0", "0xc0", self.signed()[:-2], self.signed()[:-64] + "ff" * 32):
            self.assertEqual(self.error("eth_sendRawTransaction", encoded)["code"], -32000)
        self.assertEqual(self.nonces(), ["0x0", "0x0"])

    def test_a_legacy_transaction_must_name_its_chain(self) -> None:
        legacy = {"maxFeePerGas": None, "maxPriorityFeePerGas": None, "gasPrice": 3 * GWEI}
        self.assert_refused("only replay-protected", chainId=None, **legacy)
        transaction_hash = self.send(**legacy)
        self.chain.mine()
        transaction = self.result("eth_getTransactionByHash", transaction_hash)
        self.assertEqual((transaction["type"], transaction["gasPrice"]), ("0x0", hex(3 * GWEI)))

    def test_a_transaction_waits_while_the_base_fee_is_above_its_cap(self) -> None:
        self.chain.node.base_fee = 10 * GWEI + 1
        transaction_hash = self.send()
        self.chain.mine()
        self.assertIsNone(self.receipt(transaction_hash))
        self.chain.node.base_fee = 10 * GWEI
        self.chain.mine()
        self.assertEqual(self.receipt(transaction_hash)["effectiveGasPrice"], hex(10 * GWEI))

    def test_the_fee_history_also_has_the_next_blocks_base_fee(self) -> None:
        self.chain.mine()
        self.chain.node.base_fee = 2 * GWEI
        self.send()
        self.chain.mine()
        history = self.result("eth_feeHistory", "0x2", "latest", [50])
        self.assertEqual(history["oldestBlock"], "0x2")
        self.assertEqual(history["baseFeePerGas"], [hex(GWEI), hex(2 * GWEI), hex(2 * GWEI)])
        self.assertEqual((history["reward"], len(history["gasUsedRatio"])), ([["0x0"], [hex(GWEI)]], 2))
        tip = int(self.result("eth_maxPriorityFeePerGas"), 16)
        self.assertEqual(self.result("eth_gasPrice"), hex(2 * GWEI + tip))


class LogTests(AdapterCase):
    """The specification: tests/eth_getLogs."""

    def setUp(self) -> None:
        super().setUp()
        for receiver, amount in ((self.alice, 1), (self.bob, 2), (self.alice, 3)):
            self.chain.send(self.chain.issuer, self.chain.token.functions.mint(receiver.address, amount))
        self.chain.mine()
        self.chain.mint(self.bob.address, 4)

    def amounts(self, **wanted: object) -> list[int]:
        return [int(log["data"], 16) for log in self.result("eth_getLogs", wanted)]

    def test_a_log_is_numbered_within_its_block_and_is_in_its_receipt(self) -> None:
        block = self.block("0x2")
        expected = {
            "address": self.chain.token.address.lower(),
            "topics": ["0x" + keccak(b"Transfer(address,address,uint256)").hex(), word(0), word(self.bob.address)],
            "data": word(2),
            "blockNumber": "0x2",
            "transactionHash": block["transactions"][1],
            "transactionIndex": "0x1",
            "blockHash": block["hash"],
            "blockTimestamp": block["timestamp"],
            "logIndex": "0x1",
            "removed": False,
        }
        self.assertEqual(self.result("eth_getLogs", {"blockHash": block["hash"]})[1], expected)
        self.assertEqual(self.receipt(block["transactions"][1])["logs"], [expected])

    def test_logs_are_chosen_by_blocks_addresses_and_topics(self) -> None:
        alice, bob = word(self.alice.address), word(self.bob.address)
        self.assertEqual(self.amounts(), [4])
        self.assertEqual(self.amounts(fromBlock="0x0", toBlock="0x2", address=self.chain.token.address), [1, 2, 3])
        self.assertEqual(self.amounts(fromBlock="earliest", address=[self.bob.address]), [])
        self.assertEqual(self.amounts(fromBlock="0x0", topics=[None, [], bob]), [2, 4])
        self.assertEqual(self.amounts(fromBlock="0x0", topics=[None, None, [alice, bob]]), [1, 2, 3, 4])
        self.assertEqual(self.amounts(fromBlock="0x0", topics=[None] * 4), [])

    def test_an_impossible_range_is_an_error(self) -> None:
        for wanted in (
            {"fromBlock": "0x3", "toBlock": "0x2"},
            {"fromBlock": "0x2", "toBlock": "0x4"},
            {"fromBlock": "0x2", "blockHash": self.block("0x2")["hash"]},
        ):
            self.assertEqual(self.error("eth_getLogs", wanted)["code"], -32602)


class Web3Tests(AdapterCase):
    def test_web3_with_its_own_defaults_deploys_sends_and_reads(self) -> None:
        web3 = Web3(HTTPProvider(self.chain.url, request_kwargs={"proxies": {"http": ""}}))
        self.assertTrue(web3.is_connected())
        artifact = compiled("Token")
        factory = web3.eth.contract(abi=artifact.abi, bytecode=artifact.bytecode)
        creation = factory.constructor().build_transaction({"from": self.alice.address})
        transaction_hash = self.chain.send(self.alice, creation)
        self.chain.mine()
        address = web3.eth.wait_for_transaction_receipt(Web3.to_hex(transaction_hash))["contractAddress"]
        assert address is not None

        token = web3.eth.contract(address, abi=artifact.abi)
        minting: Any = token.functions.mint(self.bob.address, 9).build_transaction({"from": self.alice.address})
        web3.eth.send_raw_transaction(self.alice.sign_transaction({**minting, "nonce": 1}).raw_transaction)
        self.chain.mine()
        self.assertEqual(token.functions.balanceOf(self.bob.address).call(), 9)
        self.assertEqual([log["args"]["amount"] for log in token.events.Transfer.get_logs(from_block=0)], [9])
        with self.assertRaisesRegex(ContractLogicError, "token: balance too low"):
            token.functions.transfer(self.alice.address, 10).estimate_gas({"from": self.bob.address})
