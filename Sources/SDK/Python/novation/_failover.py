"""Which node to try next, and when."""

import random
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from typing import Self, TypeVar

from ._documents import parse
from ._errors import InvalidInput, ProofError, ReadError, malformed_as
from ._known_nodes import KnownNodes
from ._node import Failure, Node
from ._release import check_release
from ._request import Request
from ._wire import hex32

T = TypeVar("T")

# Less than an envelope's lifetime, so that one can still go to another node when the first hangs.
_FIRST_PATIENCE_SECONDS: int = 3
_PAUSE_SECONDS_MIN: float = 0.1
_PAUSE_SECONDS_MAX: float = 2


class Pool:
    """The nodes of one network. Calls stay with a node until it fails. `known` is None if the network is pinned."""

    def __init__(self, nodes: Sequence[Node], chain_id: str | None, known: KnownNodes | None, timeout: float) -> None:
        self.chain_id: str | None = chain_id
        self.timeout: float = timeout
        # The names of the custody sources, on the word of the nodes whose chain has been checked.
        self.sources: list[str] = []
        # The highest that a node's status has shown, or 0 if none has.
        self.protocol_version: int = 0
        self._known: KnownNodes | None = known
        self._nodes: list[Node] = list(nodes)
        self._checked: set[Node] = set()

    @property
    def nodes(self) -> list[Node]:
        """The preferred one first."""
        return list(self._nodes)

    def demote(self, node: Node) -> None:
        self._nodes = [other for other in self._nodes if other is not node] + [node]

    def note_version(self, protocol_version: int) -> None:
        self.protocol_version = max(self.protocol_version, protocol_version)

    async def sleep(self, seconds: float) -> None:
        await self._nodes[0].sleep(seconds)

    async def check_chain(self, node: Node, seconds: float, *, again: bool = False) -> None:
        """Before a node's first use. Without a pinned chain ID, the first node that answers sets it."""
        if node in self._checked and not again:
            return
        try:
            with malformed_as(ReadError, f"{node.name}: the genesis"):
                genesis = parse(await node.fetch(Request("/v1/genesis", {"consistency": "local"}), seconds))
                chain_id = hex32(genesis["chainId"], "chainId").hex()
                sources = list(map(str, (genesis.get("custody") or {}).get("sources", ())))
            if self._known and node.is_remote and self.chain_id in (None, chain_id):
                self._known.admit(chain_id, node.name)
        except ReadError as error:
            raise Failure(str(error), error.code, is_temporary=False, is_unsent=True) from None
        except Failure as failure:
            # This answer says nothing about the request that was to follow.
            raise replace(failure, is_unsent=True, status=0, hint=None, error={}) from None
        self.chain_id = self.chain_id or chain_id
        if chain_id != self.chain_id:
            self._checked.discard(node)
            message = f"{node.name} serves the chain {chain_id}, not {self.chain_id}"
            raise Failure(message, "wrongChain", is_temporary=False, is_unsent=True)
        if node not in self._checked:
            self.note_version(await check_release(node, seconds))
        self._checked.add(node)
        # A network only adds sources, so a shorter list is from a node that is behind.
        self.sources = max(self.sources, sources, key=len)


class Attempts:
    """The attempts of one call: every node in turn, then a growing pause, until the timeout.

    Unless `waits_for_nodes`, a node that is down gets only one attempt.
    """

    def __init__(self, pool: Pool, *, waits_for_nodes: bool = True) -> None:
        self._pool: Pool = pool
        self._waits_for_nodes: bool = waits_for_nodes
        self._deadline: float = time.monotonic() + pool.timeout
        self._round: int = 0
        # When each node may be tried again. One that cannot help is removed.
        self._ready: dict[Node, float] = dict.fromkeys(pool.nodes, 0)
        # The nodes whose turn in this round is still to come.
        self._turns: list[Node] = list(self._ready)
        # A node's word that it lacks what is read. It makes this round the last.
        self._missing: ReadError | None = None
        self.last_failure: Failure = Failure("no time was left to ask a node", "unreachable", True, is_unsent=True)

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Node:
        while True:
            while self._turns:
                node = self._turns.pop(0)
                if self._ready.get(node, self._deadline) <= time.monotonic() < self._deadline:
                    return node
            backoff = min(_PAUSE_SECONDS_MIN * 2 ** min(self._round, 6), _PAUSE_SECONDS_MAX) * random.uniform(0.5, 1)
            resume = max(time.monotonic() + backoff, min(self._ready.values(), default=self._deadline))
            if self._missing or resume >= self._deadline:
                raise StopAsyncIteration
            await self._pool.sleep(max(0, resume - time.monotonic()))
            self._round += 1
            self._turns = list(self._ready)

    @property
    def patience(self) -> int:
        """The seconds that a node gets for this attempt. It doubles in each round, so slow requests succeed too."""
        return max(1, min(_FIRST_PATIENCE_SECONDS << min(self._round, 6), round(self._deadline - time.monotonic())))

    def failed(self, node: Node, failure: Failure) -> None:
        self.last_failure = failure
        self._pool.demote(node)
        is_down = failure.code == "unreachable" and not failure.is_silent
        if failure.is_temporary and (self._waits_for_nodes or not is_down):
            self._ready[node] = time.monotonic() + failure.retry_after
        else:
            self._ready.pop(node, None)

    async def read(self, ask: Callable[[Node, float], Awaitable[T]], *, is_prunable: bool = False) -> T:
        """The first answer that `ask` gets from a node within the given seconds, and accepts.

        `is_prunable`: if a node does not find it, the rest of the round's nodes are still asked.
        """
        unproven: ProofError | None = None
        async for node in self:
            try:
                await self._pool.check_chain(node, self.patience + 1)
                with malformed_as(ReadError, f"{node.name}: the answer"):
                    return await ask(node, self.patience + 1)
            except ProofError as error:
                unproven = error
                self.failed(node, Failure(str(error), "badResponse", is_temporary=False))
            except ReadError as error:
                self.failed(node, Failure(str(error), error.code, is_temporary=False))
            except Failure as failure:
                if failure.code == "badParameter" and failure.hint is not None:
                    raise InvalidInput(failure.message) from None
                if failure.hint is None or (failure.status != 400 and failure.code != "notFound"):
                    self.failed(node, failure)
                elif is_prunable and failure.code == "notFound":
                    self._missing = ReadError(failure.message, failure.code)
                else:
                    # Every node would say the same.
                    raise ReadError(failure.message, failure.code) from None
        raise self._missing or unproven or ReadError(self.last_failure.message, self.last_failure.code)
