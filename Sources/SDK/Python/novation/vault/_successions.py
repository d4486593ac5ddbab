"""VAULT-12: compares the vault's group key, and the successions that a freeze can still roll back, with the ledger.

A key that has just been retired can name a false successor to a vault that has not heard of the true one. The truth is
the ledger's record of each key's successor. It exists before the old key certifies it, so no true succession can reach
the vault earlier. A vault that merely lags is never frozen, because a freeze would not give it the present key.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ._contract import Contract, Network, Succession
from ._disputes import Disputes
from ._ethereum import Block
from ._health import Health
from ._ledger import Ledger, ledger_of

# A payer needs a few blocks.
LAG_SECONDS_MAX: int = 300


@dataclass(frozen=True)
class HeldKey:
    """The vault's group key. It has no dispute period of its own, so it gets one from when the watcher first saw it."""

    key: str
    ready_at: int

    @property
    def name(self) -> str:
        return f"the vault's group key {self.key}"


KeyClaim = Succession | HeldKey


def compare(ledger: Ledger, claims: Sequence[KeyClaim], is_local: bool) -> tuple[dict[KeyClaim, str], int]:
    """The `compare` of `Disputes`."""
    old_keys = [claim.old_key for claim in claims if isinstance(claim, Succession)]
    # The chain of keys comes first, so that a key which takes over between the two reads is in the second.
    held = next((claim.key for claim in claims if isinstance(claim, HeldKey)), None)
    keys = ledger.key_chain(held, is_local=is_local)
    named, ledger_time = ledger.next_keys([*old_keys, *filter(None, [keys.present])], is_local=is_local)
    faults: dict[KeyClaim, str] = {}
    for claim in claims:
        if isinstance(claim, Succession) and named.get(claim.old_key) != claim.new_key:
            faults[claim] = "the ledger has no such succession"
        elif isinstance(claim, HeldKey) and not keys.has(claim.key) and claim.key not in named.values():
            faults[claim] = "the ledger has no such key"
    return faults, ledger_time


class SuccessionCheck:
    """`freeze` takes the reason, and the succession that the freeze must roll back, if there is one."""

    def __init__(
        self, contract: Contract, node: str, health: Health, freeze: Callable[[str, Succession | None], None]
    ) -> None:
        self._contract: Contract = contract
        self._node: str = node
        self._health: Health = health
        self._freeze: Callable[[str, Succession | None], None] = freeze
        self._disputes: Disputes[KeyClaim] = Disputes(contract, node, health, "succession in dispute", compare)
        # The vault's network, and its key until the ledger has confirmed it. A ledger never forgets a key.
        self._network: Network | None = None
        self._held: HeldKey | None = None
        # The retired key that the vault has, and Ethereum's time when it was first seen to be retired.
        self._lag: tuple[str, int] | None = None

    def make_pass(self) -> None:
        try:
            block = self._disputes.latest_block()
            network = self._contract.network(block)
            if network != self._network:
                self._network, self._held = network, HeldKey(network.group_key, block.time + self._disputes.period)
            self._judge(network.chain_id, [*self._contract.disputed_successions(block), *filter(None, [self._held])])
            self._disputes.note_all_judged()
        finally:
            self._disputes.note_deadline()
        self._note_lag(network.chain_id, network.group_key, block)

    def _judge(self, chain_id: str, claims: list[KeyClaim]) -> None:
        forged: set[KeyClaim] = set()

        def convict(faults: dict[KeyClaim, str], _ledger_time: int) -> None:
            forged.update(faults)
            self._freeze_if_still_there(faults)

        if claims:
            self._disputes.judge(chain_id, claims, convict)
        if self._held not in forged:
            self._held = None

    def _freeze_if_still_there(self, faults: dict[KeyClaim, str]) -> None:
        """A frozen vault still follows successions, so a false one needs another freeze. A false key alone does not."""
        block = self._contract.ethereum.block()
        for succession in self._contract.disputed_successions(block):
            if succession in faults:
                self._freeze(f"{succession.name} {faults[succession]}", succession)
                return
        if (held := self._held) not in faults or self._contract.is_frozen(block):
            return
        if self._contract.network(block).group_key == held.key:
            self._freeze(f"{held.name} {faults[held]}", None)

    def _note_lag(self, chain_id: str, key: str, block: Block) -> None:
        with ledger_of(self._node, chain_id) as ledger:
            keys = ledger.key_chain(key, is_local=True)
        if key not in keys.successors:
            self._lag = None
        elif self._lag is None or self._lag[0] != key:
            self._lag = key, block.time
        if self._lag is None or (seconds := block.time - self._lag[1]) < LAG_SECONDS_MAX:
            self._health.clear("group key")
        elif keys.certified_after(key) and self._contract.release().follows:
            problem = (
                f"the vault has trusted a retired key for {seconds} s: check the payer, or `novation vault status`"
            )
            self._health.note("group key", "deadline", problem)
        else:
            self._health.note(
                "group key", "external", "the vault has a retired key, and only its guardian can change it"
            )
