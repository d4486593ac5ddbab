"""How soon a validator whose links become slow is passed over, and how soon it leads again (TUNE-9 to TUNE-11)."""

import asyncio
import contextlib
import json
import re
import time
from collections.abc import AsyncIterator

from cancel_parts import APART, NEAR
from distant_links import DistantLinks
from novation import Cancel
from pacing import paced, wait_for
from population import Population, encode
from systems import BenchError

CANCELS_PER_SECOND: float = 20.3
PATIENCE_SECONDS: int = 120
# Before each change of the links. No whole number, so that the changes fall differently between two echoes.
HOLD_SECONDS: float = 4.37


async def leader_order(house: Population) -> list[int]:
    """The validators in the order in which they lead, as the latest blocks show it."""
    node, count = house.nodes[0], len(house.nodes)
    leaders: dict[int, int] = {}
    for height in range((await node.read("/v1/status"))["height"], 0, -1):
        block = await node.read(f"/v1/blocks/{height}")
        leaders.setdefault(block["view"] % count, block["leader"])
        if len(leaders) == count:
            return [leaders[turn] for turn in range(count)]
    raise BenchError("not every validator has led a block")


async def views_passed_over(house: Population) -> float:
    """Since the nodes started, by the one that counts the most."""
    texts = [(await node.fetch("/metrics")).decode() for node in house.nodes]
    counts = [found[1] for text in texts if (found := re.search(r"(?m)^novation_views_passed_over_total (\S+)", text))]
    if len(counts) < len(texts):
        raise BenchError("this executable does not count the views that it passes over")
    return max(map(float, counts))


class SlowLeader:
    def __init__(self, house: Population, links: DistantLinks) -> None:
        self._house: Population = house
        self._links: DistantLinks = links

    @contextlib.asynccontextmanager
    async def loaded(self) -> AsyncIterator[None]:
        house, actions, is_running = self._house, encode(Cancel(all=True)), True

        async def cancel(number: int) -> None:
            await house.send(house.keys["bob"], actions, number % len(house.nodes))

        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(paced(CANCELS_PER_SECOND, cancel, lambda _: is_running))
            yield
            is_running = False

    async def measure(self) -> dict[str, float]:
        await asyncio.sleep(HOLD_SECONDS)
        if any(await self._verdicts()):
            raise BenchError("a validator is passed over before its links are slow")
        self._links.delay()
        slowed = time.monotonic()
        await self._await_verdict(is_passed_over=True)
        pass_seconds = time.monotonic() - slowed

        await asyncio.sleep(HOLD_SECONDS)
        if not all(await self._verdicts()):
            raise BenchError("a validator is no longer passed over, although its links are still slow")
        self._links.recover()
        recovered = time.monotonic()
        await self._await_verdict(is_passed_over=False)
        await self._await_block()
        return {"passSeconds": pass_seconds, "leadSeconds": time.monotonic() - recovered}

    async def _verdicts(self) -> list[bool]:
        """Whether each of the others passes it over."""
        reports = [json.loads(await self._house.nodes[node].fetch("/v1/tuning")) for node in NEAR]
        return [report["leaders"][APART]["passedOver"] for report in reports]

    async def _await_verdict(self, is_passed_over: bool) -> None:
        async def missing() -> str:
            is_agreed = set(await self._verdicts()) == {is_passed_over}
            return "" if is_agreed else f"node{APART} is {'not' if is_passed_over else 'still'} passed over"

        await wait_for(missing, PATIENCE_SECONDS)

    async def _await_block(self) -> None:
        """Until a block that it proposes from now on is final."""
        node = self._house.nodes[NEAR[0]]
        height: int = (await node.read("/v1/status"))["height"] + 1

        async def missing() -> str:
            nonlocal height
            while (reply := await node.request(f"/v1/blocks/{height}?consistency=local"))[0] == 200:
                if json.loads(reply[1])["leader"] == APART:
                    return ""
                height += 1
            return f"node{APART} has led no block below height {height}"

        await wait_for(missing, PATIENCE_SECONDS)
