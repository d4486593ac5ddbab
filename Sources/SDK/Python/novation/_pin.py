"""The group key that a client trusts, how it keeps up with the network, and which receipts need a proof under it."""

import time
from collections.abc import Callable
from dataclasses import replace
from typing import TypeVar

from ._documents import parse
from ._errors import ProofError, ReadError, advise, malformed_as
from ._failover import Attempts, Pool
from ._known_nodes import KnownNodes
from ._node import Failure, Node
from ._request import Request
from ._trusted_key import OtherKey, RetiredKey
from ._verifier import Verifier
from ._wire import hex32

T = TypeVar("T")

PROOF_OVERRIDE: str = "proof=False takes the node's word"

_LOCAL: dict[str, str] = {"consistency": "local"}
# Above every generation, so that `/v1/keys` lists no succession.
_LAST_GENERATION: int = 2**32 - 1
# Between the requests for a proof that has come under a retired key. An honest node gives one while it lags, and so
# does a reply that was under way during the hand-over.
_REFETCH_PAUSES_SECONDS: tuple[float, ...] = (0.1, 0.2, 0.4, 0.8, 1.6)
_WATCH_INTERVAL_SECONDS: int = 30
_WATCH_PATIENCE_SECONDS: int = 1


class Pin:
    """Trust starts at the given key, or else at the first that a remote node of this chain has shown to this user."""

    def __init__(self, pool: Pool, known: KnownNodes, given_key: str | None, proof: bool | None) -> None:
        self._pool: Pool = pool
        self._known: KnownNodes = known
        self._is_remote: bool = any(node.is_remote for node in pool.nodes)
        self._proves_by_default: bool = self._is_remote if proof is None else proof
        self._given_key: str | None = given_key
        self._watches: int = 0
        self._watched_at: float = time.monotonic()
        # A remembered key cannot expose a node that has lied from the start.
        self.is_given: bool = given_key is not None
        self.verifier: Verifier | None = None

    @property
    def group_key(self) -> str | None:
        """The newest known key."""
        return self.verifier.group_key if self.verifier else self._given_key

    def knows(self, group_key: str) -> bool:
        """Whether it is the newest known key, or one that has been retired since the start."""
        return self.verifier is not None and self.verifier._key.knows(hex32(group_key, "the group key"))

    async def connect(self) -> None:
        """Once the pool knows its chain."""
        if self._given_key is not None:
            self.verifier = Verifier(self._pool.chain_id or "", self._given_key)
        elif self._is_remote and self._proves_by_default:
            self.verifier = await Attempts(self._pool).read(self._remembered_verifier)

    async def needs_proof(self, proof: bool | None) -> bool:
        """What a call's `proof` means. Raises `ReadError` if it needs one that no key could verify."""
        is_needed = self._proves_by_default if proof is None else proof
        if is_needed:
            await self.required_verifier()
        return is_needed

    async def required_verifier(self) -> Verifier | None:
        """None only for local nodes without a given key. Raises `ReadError` if a remote node shows no key."""
        if self._is_remote and self.verifier is None:
            self.verifier = await Attempts(self._pool).read(self._remembered_verifier)
            if self.verifier is None:
                reason = "the node shows no group key, so its receipts cannot be verified"
                raise ReadError(f"{reason}: a new network has one within seconds; {PROOF_OVERRIDE}", "unproven")
        return self.verifier

    def shortened(self, request: Request) -> Request:
        """The request for a proof without the successions that this client has followed."""
        if self.verifier is None:
            return request
        return replace(request, headers={**request.headers, "Known-Group-Key": self.verifier.group_key})

    async def checked(self, reply: bytes, read: Callable[[bytes], T], node: Node, again: Request, seconds: float) -> T:
        """What `read` makes of a reply. If a hand-over has overtaken its proof, `again` is asked in its place."""
        pauses = list(_REFETCH_PAUSES_SECONDS)
        while True:
            before = self.group_key
            try:
                return await self._read_following(reply, read, node, seconds)
            except RetiredKey:
                if not pauses:
                    raise
                await self._pool.sleep(pauses.pop(0))
            except ProofError:
                # One reply holds a limited number of successions.
                if self.group_key == before:
                    raise
                await self._learn(node, "latest", _LOCAL, seconds)
            reply = await node.fetch(again, seconds)

    async def watch(self) -> None:
        """Twice a minute, asks the next node for successions. So a client that verifies nothing learns of them too."""
        if self.verifier is None or time.monotonic() < self._watched_at + _WATCH_INTERVAL_SECONDS:
            return
        self._watched_at, self._watches = time.monotonic(), self._watches + 1
        nodes = self._pool.nodes
        try:
            await self._learn(nodes[self._watches % len(nodes)], "latest", _LOCAL, _WATCH_PATIENCE_SECONDS)
        except ProofError as error:
            advise(str(error))
        except (Failure, ReadError):
            return

    async def _read_following(self, reply: bytes, read: Callable[[bytes], T], node: Node, seconds: float) -> T:
        try:
            return read(reply)
        except OtherKey as error:
            # Binary records name no key and bring no successions, but the same certificate as a document does.
            try:
                query = {"consistency": "causal", "atLeast": str(error.height)}
                signer = await self._learn(node, str(error.height), query, seconds)
            except (Failure, ReadError):
                raise error from None
            if signer != self.group_key and self.knows(signer):
                raise RetiredKey(f"{error}: its key has been replaced, so use an up-to-date node") from None
        return read(reply)

    async def _learn(self, node: Node, height: str, query: dict[str, str], seconds: float) -> str:
        """Follows the successions that come with one of the node's certificates, and returns that certificate's key."""
        while True:
            before = self.group_key
            reply = await node.fetch(self.shortened(Request(f"/v1/certificates/{height}", query)), seconds)
            with malformed_as(ReadError, f"{node.name}: the certificate"):
                certificate = parse(reply)
                signer = hex32(certificate["groupKey"], "groupKey").hex()
                if self.verifier and certificate["chainId"] == self._pool.chain_id:
                    self.verifier.follow(certificate.get("successions") or [])
            if self.group_key in (before, signer):
                return signer

    async def _remembered_verifier(self, node: Node, seconds: float) -> Verifier | None:
        """Raises `ReadError` unless the node's key follows from the remembered one. It may be a retired one."""
        chain_id = self._pool.chain_id or ""
        keys = parse(await node.fetch(Request("/v1/keys", {**_LOCAL, "after": str(_LAST_GENERATION)}), seconds))
        offered = None if keys["groupKey"] is None else hex32(keys["groupKey"], "groupKey")
        first = self._known.group_key(chain_id, offered.hex() if offered else None)
        if first is None:
            return None
        verifier = Verifier(chain_id, first)
        if offered and not verifier._key.knows(offered):
            keys = parse(await node.fetch(Request("/v1/keys", {**_LOCAL, "from": verifier.group_key}), seconds))
            verifier.follow([row["certified"] for row in keys["successions"] if row.get("certified")])
            if not verifier._key.knows(offered):
                raise self._known.refusal(chain_id, offered.hex(), verifier.group_key, node.name)
        return verifier
