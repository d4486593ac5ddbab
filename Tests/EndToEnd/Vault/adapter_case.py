"""What the tests of the local Ethereum share: a chain without timed blocks, and plain HTTP to reach it."""

import unittest
from typing import Any

import httpx
from eth_account.signers.local import LocalAccount
from local_chain import GWEI, LocalChain


class AdapterCase(unittest.TestCase):
    def setUp(self) -> None:
        self.chain: LocalChain = self.enterContext(LocalChain(block_seconds=None, finality_seconds=1000))
        # Loading the system's certificates would take longer than a test, and nothing here uses TLS.
        self.client: httpx.Client = self.enterContext(httpx.Client(trust_env=False, timeout=120, verify=False))
        self.alice: LocalAccount = self.chain.accounts[0]
        self.bob: LocalAccount = self.chain.accounts[1]

    def reply(self, method: str, *parameters: object, url: str | None = None) -> Any:
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
        response = self.client.post(url or self.chain.url, json=request)
        self.assertEqual(response.status_code, 200)
        return response.json()

    def result(self, method: str, *parameters: object, url: str | None = None) -> Any:
        reply = self.reply(method, *parameters, url=url)
        self.assertEqual(set(reply), {"jsonrpc", "id", "result"}, reply)
        return reply["result"]

    def error(self, method: str, *parameters: object) -> Any:
        reply = self.reply(method, *parameters)
        self.assertEqual(set(reply), {"jsonrpc", "id", "error"}, reply)
        return reply["error"]

    def block(self, name: str) -> Any:
        return self.result("eth_getBlockByNumber", name, False)

    def token_call(self, name: str, *arguments: object) -> dict[str, str]:
        return {"to": self.chain.token.address, "input": self.chain.token.encode_abi(name, arguments)}

    def supply(self, block: object = "latest", url: str | None = None) -> int:
        return int(self.result("eth_call", self.token_call("totalSupply"), block, url=url), 16)

    def signed(self, **changes: Any) -> str:
        """By default, Alice's first transaction, which gives Bob one wei."""
        fields: dict[str, Any] = {
            "chainId": self.chain.chain_id,
            "nonce": 0,
            "to": self.bob.address,
            "value": 1,
            "gas": 21_000,
            "maxFeePerGas": 10 * GWEI,
            "maxPriorityFeePerGas": GWEI,
        }
        present = {name: value for name, value in (fields | changes).items() if value is not None}
        return self.alice.sign_transaction(present).raw_transaction.to_0x_hex()

    def send(self, **changes: Any) -> str:
        return str(self.result("eth_sendRawTransaction", self.signed(**changes)))

    def receipt(self, transaction_hash: str) -> Any:
        return self.result("eth_getTransactionReceipt", transaction_hash)
