"""The group key that a client trusts, and which receipts need a proof under it."""

from ._documents import parse
from ._errors import ReadError
from ._failover import Attempts, Pool
from ._known_nodes import KnownNodes
from ._node import Node, Request
from ._verifier import Verifier
from ._wire import hex32

PROOF_OVERRIDE: str = "proof=False takes the node's word"


class Pin:
    """The key is the given one, or else the first that a remote node of this chain has shown to this user."""

    def __init__(self, pool: Pool, known: KnownNodes, given_key: str | None, proof: bool | None) -> None:
        self._pool: Pool = pool
        self._known: KnownNodes = known
        self._is_remote: bool = any(node.is_remote for node in pool.nodes)
        self._proves_by_default: bool = self._is_remote if proof is None else proof
        # A remembered key cannot expose a node that has lied from the start.
        self.is_given: bool = given_key is not None
        self.group_key: str | None = given_key
        self.verifier: Verifier | None = None

    async def connect(self) -> None:
        """Once the pool knows its chain."""
        if self.group_key is None and self._is_remote and self._proves_by_default:
            self.group_key = await Attempts(self._pool).read(self._remembered_key)
        self._make_verifier()

    async def needs_proof(self, proof: bool | None) -> bool:
        """What a call's `proof` means. Raises `ReadError` if it needs one that no key could verify."""
        is_needed = self._proves_by_default if proof is None else proof
        if is_needed:
            await self.required_verifier()
        return is_needed

    async def required_verifier(self) -> Verifier | None:
        """None only for local nodes without a given key. Raises `ReadError` if a remote node shows no key."""
        if self._is_remote and self.verifier is None:
            self.group_key = await Attempts(self._pool).read(self._remembered_key)
            self._make_verifier()
            if self.verifier is None:
                reason = "the node shows no group key, so its receipts cannot be verified"
                raise ReadError(f"{reason}: a new network has one within seconds; {PROOF_OVERRIDE}", "unproven")
        return self.verifier

    async def _remembered_key(self, node: Node, seconds: float) -> str | None:
        shown = parse(await node.fetch(Request("/v1/keys", {"consistency": "local"}), seconds))["groupKey"]
        offered = None if shown is None else hex32(shown, "groupKey").hex()
        return self._known.group_key(self._pool.chain_id or "", offered, node.name)

    def _make_verifier(self) -> None:
        if self.group_key is not None:
            self.verifier = Verifier(self._pool.chain_id or "", self.group_key)
