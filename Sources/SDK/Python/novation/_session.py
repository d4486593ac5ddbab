"""What both clients do with a network, apart from the typed reads."""

import json
import os
import re
import time
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import TypeVar

from ._calls import operation
from ._documents import Document, Receipt, parse
from ._endpoint import Endpoint, Trust
from ._errors import InvalidInput, ProofError, ReadError, UnknownUnderlying
from ._failover import Attempts, Pool
from ._key import FilePath
from ._known_nodes import KnownNodes
from ._marks import MarketMemory
from ._names import Names
from ._node import Failure, Node
from ._parameters import Parameter, query_of
from ._pin import PROOF_OVERRIDE, Pin
from ._request import Request
from ._sending import Sender
from ._signed_ids import SignedClientIDs
from ._transaction import Transaction
from ._trees import require
from ._verifier import UNDERLYINGS_REQUEST, Verifier, combo_request
from ._wire import duration, hex32

T = TypeVar("T")

# What a pruned node does not find here, another node may have.
_PRUNABLE: re.Pattern[str] = re.compile(r"/v1/((blocks|certificates|transactions)/|orders/\w+/history)")
_GLANCE_SECONDS: int = 2


class Session:
    def __init__(
        self,
        make_node: Callable[[Endpoint], Node],
        nodes: Sequence[FilePath],
        chain_id: str | None,
        group_key: str | None,
        ca_file: FilePath | None,
        timeout: float,
        proof: bool | None,
    ) -> None:
        if not nodes or not all(isinstance(node, str | os.PathLike) for node in nodes):
            raise InvalidInput("give each node as an argument: a URL or the path of a Unix socket")
        timeout = duration(timeout, "timeout")
        if not 1 <= timeout <= 86_400:
            raise InvalidInput("timeout must be from 1 to 86,400 seconds")
        pinned_chain = None if chain_id is None else hex32(chain_id, "chain_id").hex()
        addresses = [os.fspath(node) for node in nodes]
        trust = Trust(any(address.lower().startswith("https:") for address in addresses), ca_file)
        connections = [make_node(Endpoint(address, trust)) for address in addresses]
        known = KnownNodes()
        self._pool: Pool = Pool(connections, pinned_chain, None if chain_id or group_key else known, timeout)
        self._pin: Pin = Pin(self._pool, known, group_key, proof)
        self._sender: Sender = Sender(self._pool, self._pin)
        self._is_connected: bool = False
        self._market: MarketMemory = MarketMemory()
        self._signed_ids: SignedClientIDs = SignedClientIDs()

    @property
    def _protocol_version(self) -> int:
        return self._pool.protocol_version

    @property
    def _verifier(self) -> Verifier | None:
        return self._pin.verifier

    @operation
    async def get(self, path: str, /, **parameters: Parameter) -> Document:
        """Any JSON route of docs/openapi.yaml, such as `/v1/status`. Write the parameter `from` as `from_`."""
        if not re.fullmatch(r"(/[\w.:-]+)+", path):
            raise InvalidInput(f"{path!r} is not a path such as /v1/status; give parameters as keyword arguments")
        return await self._read(path, parameters, lambda document: document)

    @operation
    async def send(self, transaction: Transaction, *, proof: bool | None = None) -> Receipt:
        """Sends a transaction that was signed earlier, as `Trader.submit` does.

        It may have been sent before, so `NotSent` comes only when a node knows that it never executes.
        """
        if not isinstance(transaction, Transaction):
            raise InvalidInput("send takes a Transaction: that of Trader.sign, or Transaction(data) for stored bytes")
        return await self._sender.send(transaction, proof=proof, is_new=False)

    @operation
    async def _sealing_key(self, used: Sequence[bytes], deadline: float) -> bytes | None:
        """SEAL-2: the proven key. Waits while there is none but the `used` ones, and gives None at the deadline."""
        verifier = self._verifier
        if verifier is None or not self._pin.is_given:
            raise InvalidInput("sealing needs the client's group_key: without it, a node could read the orders")

        def read(reply: bytes) -> bytes | None:
            document = parse(reply)
            return verifier.sealing_key(document) if document["key"] else None

        # An election can outlast a linearizable read, and the proof limits the key's age without one.
        local: dict[str, Parameter] = {"consistency": "local"}
        while True:
            # A proof needs a certificate, which a network without sealing may never make.
            reason = await self._read("/v1/sealing", local, lambda document: document["reason"])
            if reason not in (None, "generating"):
                raise ReadError(f"the network does not take sealed orders: {reason}", "sealingUnavailable")
            proof = self._pin.shortened(Request("/v1/sealing", query_of({**local, "proof": True})))
            key = None if reason else await self._fetch(proof, read)
            if key and key not in used:
                return key
            if time.monotonic() >= deadline:
                return None
            await self._pool.sleep(0.1)

    async def _open(self) -> None:
        try:
            await self._connect()
        except BaseException:
            for node in self._pool.nodes:
                await node.disconnect()
            raise

    async def _connect(self) -> None:
        """Learns the chain and its underlyings. Tasks that race here learn the same."""
        if self._is_connected:
            return
        await Attempts(self._pool, waits_for_nodes=False).read(self._pool.check_chain)
        self.chain_id: str = self._pool.chain_id or ""
        await self._pin.connect()
        self.underlyings: list[str] = await self._read_underlyings()
        self._names: Names = Names(self.underlyings)
        self._is_connected = True

    async def _perform(self, call: Callable[[], Awaitable[T]]) -> T:
        """Connects if necessary, and starts again if the call names an underlying that the network has added since."""
        await self._connect()
        known = len(self.underlyings)
        try:
            return await call()
        except UnknownUnderlying:
            with suppress(ReadError, ProofError):
                symbols = await self._read_underlyings()
                if symbols[: len(self.underlyings)] == self.underlyings:
                    self.underlyings, self._names = symbols, Names(symbols)
            if len(self.underlyings) == known:
                raise
        return await call()

    async def _close(self) -> None:
        for node in self._pool.nodes:
            await node.close()

    async def _check_combo(self, name: str, legs: Mapping[int, int]) -> None:
        """With the name of another combo, a node could have an order signed for other legs."""
        if verifier := self._verifier:
            combo = self._names.id(name)
            request = Request("/v1/records", {"proof": "true"}, combo_request(combo))
            proven = await self._fetch(request, lambda reply: verifier.combo_legs(reply, combo))
            require(proven == legs, f"the node named the combo {name}, which has other legs")

    async def _read(
        self,
        path: str,
        parameters: Mapping[str, Parameter],
        read: Callable[[Document], T],
        body: bytes | Document | None = None,
    ) -> T:
        """A GET, or a POST of `body`. If `read` finds an answer malformed or unproven, another node is asked."""
        headers: dict[str, str] = {}
        if isinstance(body, dict):
            body, headers["Content-Type"] = json.dumps(body).encode(), "application/json"
        return await self._fetch(Request(path, query_of(parameters), body, headers), lambda reply: read(parse(reply)))

    async def _glance(self, path: str, query: dict[str, str]) -> Document | None:
        """A local read for a guard, which an order is waiting for. It gives None rather than try again."""
        request = Request(path, {**query, "consistency": "local"})
        deadline = time.monotonic() + _GLANCE_SECONDS
        for node in self._pool.nodes:
            if (seconds := deadline - time.monotonic()) <= 0:
                break
            try:
                await self._pool.check_chain(node, seconds)
                return parse(await node.fetch(request, seconds))
            except Failure as failure:
                if failure.code == "notFound":
                    break
                if failure.code == "unreachable":
                    self._pool.demote(node)
            except (ValueError, ArithmeticError, RecursionError):
                continue
        return None

    async def _fetch(self, request: Request, read: Callable[[bytes], T]) -> T:
        async def ask(node: Node, seconds: float) -> T:
            return await self._pin.checked(await node.fetch(request, seconds), read, node, request, seconds)

        await self._pin.watch()
        return await Attempts(self._pool).read(ask, is_prunable=bool(_PRUNABLE.match(request.path)))

    async def _read_sources(self) -> None:
        await Attempts(self._pool).read(partial(self._pool.check_chain, again=True))

    async def _read_underlyings(self) -> list[str]:
        """With the list in another order, a node could have an order signed for another underlying."""
        verifier = self._verifier
        if verifier is None:
            return await self._read("/v1/genesis", {}, lambda genesis: list(map(str, genesis["underlyings"])))
        request = Request("/v1/records", {"proof": "true", "consistency": "local"}, UNDERLYINGS_REQUEST)
        try:
            return await self._fetch(request, verifier.underlyings)
        except ReadError as error:
            if error.code != "notCertified" or self._pin.is_given:
                raise
            raise ReadError(f"{error} The client's {PROOF_OVERRIDE}.", error.code) from None
