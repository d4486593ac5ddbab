"""VAULT-9: compares the vault's tokens with what the network's books say that it holds."""

from ._contract import PAID, Contract, Report
from ._ethereum import Block
from ._ledger import Books, ledger_of
from ._payable import dollars


def surplus(first: Report, paid_open: int, books: Books, last: Report) -> int:
    """In millionths of a dollar. Below zero it is a shortfall.

    `paid_open` is the sum of the open withdrawals that were paid by the block of `first`. `last` lists the deposits
    from `books.next_deposit` on.
    """
    credited = sum(amount for index, amount in enumerate(last.deposits) if books.executed >> index & 1)
    uncredited = last.deposited_since - credited
    paid_meanwhile = last.paid_total - first.paid_total
    return last.token_balance - uncredited + paid_meanwhile + paid_open - books.held


def discrepancy(first: Report, paid_open: int, books: Books, last: Report) -> str | None:
    """What shows that somebody has cheated, if anything does. The arguments are those of `surplus`."""
    if (spare := surplus(first, paid_open, books, last)) < 0:
        return f"the vault holds {dollars(-spare)} less than the books say"
    # A number that was attested with the amount 0 is no shortfall, but the real deposit that gets it is never credited.
    if books.last_deposit > last.deposit_count:
        return f"the books have used deposit {books.last_deposit}, but the vault has only {last.deposit_count}"
    return None


def read_discrepancy(contract: Contract, node: str, block: Block, first: Report) -> tuple[str | None, Report]:
    """Also returns the vault's newest report. Nothing is compared once the funds have moved to a successor.

    `first` is the report after `block`. The two chains cannot be read at one instant, but in this order whatever
    happens between two reads can only raise the surplus:

    1. A payment up to `block` is either still in the list of open withdrawals, or has left the books before they are
       read. One that closes in between counts twice.
    2. A later payment is added back in full, whether or not the books have it.
    3. The last block is later than the books, so it has every deposit that they have.
    """
    with ledger_of(node, first.terms.network.chain_id) as ledger:
        withdrawals = ledger.open_withdrawals(first.terms.source)
        progress = contract.progress([withdrawal.id for withdrawal in withdrawals], block)
        paid_open = sum(row.amount for row, state in zip(withdrawals, progress, strict=True) if state == PAID)
        books = ledger.books(first.terms.source)
    last_block = contract.ethereum.block()
    contract.ethereum.require_recent(last_block, books.time)
    last = contract.report(last_block, books.next_deposit)
    if last.successor or last.terms.network.chain_id != first.terms.network.chain_id:
        return None, last
    return discrepancy(first, paid_open, books, last), last
