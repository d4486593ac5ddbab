"""An account's fills and orders as the signal to read its balance and its positions again.

It has a stream of its own. Sharing that of `watch_my_trades` would fix where that one starts, and a program that has
been restarted could then no longer ask for the fills which it has missed.
"""

from .._client import AsyncClient
from ._feed import Feed
from ._snapshots import Snapshots


class AccountSignals:
    def __init__(self, client: AsyncClient, account: str) -> None:
        self._feed: Feed = Feed(self._follow)
        self.snapshots: Snapshots = Snapshots(self._feed)
        self._client: AsyncClient = client
        self._account: str = account

    @property
    def is_idle(self) -> bool:
        return self.snapshots.is_idle

    async def close(self) -> None:
        await self._feed.close()

    async def _follow(self) -> None:
        async with self._client.stream("account", account=self._account) as events:
            async for event in events:
                self.snapshots.note(str(event.document.get("instrument")))
                self._feed.notify()
