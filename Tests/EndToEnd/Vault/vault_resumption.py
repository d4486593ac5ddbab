"""The steps of "After a resumption" in docs/spec/networks/vault.md, numbered as they are there."""

from decimal import Decimal
from typing import Any

from network import require
from vault_network import VaultNetwork
from vault_processes import Member, Service, eventually


class Resumption:
    """Creating one stops the network for good, and starts a new chain from the ledger of the stopped `survivor`."""

    def __init__(self, net: VaultNetwork, survivor: Member) -> None:
        self._net: VaultNetwork = net
        # Step 1.
        net.freeze()
        for member in net.house.validators:
            net.dismiss(member)
        self.export: Any = net.house.resume(survivor)

    def announce(self) -> None:
        """Steps 2 and 3. Returns once the attesters have done their part."""
        net = self._net
        net.vault.announce(net.house.identity())
        for member in net.house.validators:
            net.enlist(member)

        def has_caught_up() -> bool:
            status = net.status()
            return not Decimal(status["depositsUnderWay"]) and not Decimal(status["payoutsUnderWay"])

        net.wait_for_attesters()
        eventually("the attesters to catch up with the vault", has_caught_up)

    def book_payouts(self) -> list[Any]:
        """Step 4. Returns the payouts that the chain had forgotten."""
        first = self.export["resumption"]["nextWithdrawal"]
        payouts = list(self._net.vault_program.ask("payouts", "--from-number", first, *self._net.options())["payouts"])
        for payout in payouts:
            terms = [payout["number"], "--account", payout["account"], "--amount", payout["amount"]]
            for member in self._net.house.quorum():
                member.vote("reconcile", "payout", *terms)
        return payouts

    def finish(self) -> None:
        """Step 5."""
        status = self._net.status()
        is_settled = Decimal(status["surplus"]) >= 0 and not Decimal(status["payoutsUnderWay"])
        require(is_settled, f"the books are not reconciled: {status}")
        for member in self._net.house.quorum():
            member.vote("reconcile", "finish")

    def reopen(self) -> tuple[Service, Service]:
        """Step 6. Returns a new watcher and a new payer."""
        services = self._net.start_watcher(), self._net.start_payer()
        self._net.vault.enact()
        self._net.vault.thaw()
        return services
