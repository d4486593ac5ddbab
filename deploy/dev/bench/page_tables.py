"""The tables of the benchmark page, and the README's. A figure's name is the one that loads.py gives it."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from page_cells import Cell, Figure, Ratio, Total, percent_off, rounded


@dataclass(frozen=True)
class Table:
    """In a title, `{baseline}` stands for the name of the system "previous"."""

    headings: tuple[str, ...]
    rows: Mapping[str, tuple[Cell, ...]]
    # What each sample is.
    counted: str = "Runs"


def single_column(heading: str, rows: Mapping[str, str | Cell], result: str = "Result") -> Table:
    cells = {title: (Figure(cell) if isinstance(cell, str) else cell,) for title, cell in rows.items()}
    return Table((heading, result), cells)


def columns(headings: tuple[str, ...], rows: Mapping[str, tuple[str, ...]]) -> Table:
    return Table(headings, {title: tuple(map(Figure, names)) for title, names in rows.items()})


def both_houses(heading: str, rows: Mapping[str, str]) -> Table:
    figures = {title: (f"house.{figure}", f"million.{figure}") for title, figure in rows.items()}
    return columns((heading, "100,000 accounts", "A million"), figures)


def growth(name: str, orders_per_second: int) -> tuple[Cell, ...]:
    return Figure(f"{name}.stored"), Figure(f"{name}.stored", scale=orders_per_second * 86_400 / 1e9)


def following(load: str) -> tuple[Cell, ...]:
    return tuple(Ratio(f"shard.{load}{work}", f"shard.{load}Span", show=rounded) for work in ("Execute", "Follow"))


def prediction(links: str) -> tuple[Cell, ...]:
    return tuple(Figure(f"predicted.{links}.{name}", show=percent_off) for name in ("p50", "p90"))


def against_baseline(name: str) -> Cell:
    return Ratio(name, name, "previous")


def against_new_network(name: str) -> Cell:
    return Ratio(f"{name}.large", f"{name}.new", show=rounded)


def side_by_side(heading: str, prefixes: Mapping[str, str], rows: Mapping[str, Callable[[str], Cell]]) -> Table:
    """Each column has the figures of cancels.sh whose names begin with its prefix."""
    cells = {title: tuple(cell(f"cancels.{prefix}") for prefix in prefixes.values()) for title, cell in rows.items()}
    return Table((heading, *prefixes), cells)


EVEN_NETWORKS: dict[str, str] = {"Three continents": "continents.", "One site": "site."}
CANCEL_TABLES: dict[str, Table] = {
    "bystanders": side_by_side(
        "A plain cancel",
        EVEN_NETWORKS,
        {
            "Median without envelopes, ms": lambda part: Figure(f"{part}plainP50"),
            "p99 without envelopes, ms": lambda part: Figure(f"{part}plainP99"),
            "Median with envelopes, against none": lambda part: Ratio(f"{part}sealedP50", f"{part}plainP50"),
            "p99 with envelopes, against none": lambda part: Ratio(f"{part}sealedP99", f"{part}plainP99"),
        },
    ),
    "distant-leader": side_by_side(
        "A cancel",
        {"At a near validator": "distant.near", "At the distant one": "distant.far"},
        {
            "Median, ms": lambda client: Figure(f"{client}P50"),
            "p99, ms": lambda client: Figure(f"{client}P99"),
            "Median, against {baseline}": lambda client: against_baseline(f"{client}P50"),
            "p99, against {baseline}": lambda client: against_baseline(f"{client}P99"),
        },
    ),
    "slow-leader": single_column(
        "A validator's links slow down, and recover",
        {"Until it is passed over": "cancels.slow.passSeconds", "Until it leads again": "cancels.slow.leadSeconds"},
        "Seconds",
    ),
    "even-leaders": side_by_side(
        "No slow validator",
        EVEN_NETWORKS,
        {
            "A cancel's median, against {baseline}": lambda part: against_baseline(f"{part}plainP50"),
            "Its p99, against {baseline}": lambda part: against_baseline(f"{part}plainP99"),
            "Views passed over, in all runs": lambda part: Total(f"{part}passedOver"),
        },
    ),
}

AGAINST_SEPARATE_PUTS: Cell = Ratio("single", "separatePuts", "etcd")
AGAINST_SHARED_PUTS: Cell = Ratio("single", "sharedPuts", "etcd")

TABLES: dict[str, Table] = {
    "headlines": single_column(
        "Measure",
        {
            "Single orders a second, from 128 keys": "single",
            "As a multiple of etcd's writes, with a gRPC connection for each client": AGAINST_SEPARATE_PUTS,
            "As a multiple of etcd's writes, with shared gRPC connections": AGAINST_SHARED_PUTS,
            "Single orders a second, from 10,000 keys": "signersSingle",
            "Orders a second, 64 in a transaction": "batch",
            "Median finality at 100 orders a second, ms": "p50At100",
            "Median finality across three continents, ms": "distant.finalityP50",
            "A cancel's p99 on a busy venue, through an observer, ms": "observerP99",
            "A cancel's p99 on one validator that liquidates a tenth of 100,000 accounts, ms": "house.fallP99",
        },
        "Median (range)",
    ),
    "throughput": single_column(
        "Four validators",
        {
            "Single orders a second, from 128 keys": "single",
            "etcd's writes a second, with a connection for each client": Figure("separatePuts", "etcd"),
            "The same with one shared connection for each member": Figure("sharedPuts", "etcd"),
            "Single orders as a multiple of the former": AGAINST_SEPARATE_PUTS,
            "Single orders as a multiple of the latter": AGAINST_SHARED_PUTS,
            "Single orders a second, from 10,000 keys": "signersSingle",
            "Orders a second, 64 in a transaction": "batch",
            "Local reads a second, for each core": "reads",
        },
    ),
    "finality": single_column(
        "Finality",
        {
            "Four validators at 100 orders a second, median": "p50At100",
            "Four validators at 1,000 orders a second, median": "p50At1000",
            "The same, p99": "p99At1000",
            "Thirteen validators at 100 orders a second, median": "p50Of13",
        },
        "Milliseconds",
    ),
    "processor": single_column(
        "Processor time of all four validators for one order",
        {
            "At 100 orders a second": "processorAt100",
            "Saturated, from 128 keys": "processorSaturated",
            "Saturated, from 10,000 keys": "signersProcessor",
            "Saturated, on the replicas' threads alone": "loopSaturated",
        },
        "Microseconds",
    ),
    "signatures": single_column(
        "Signatures verified in batches of 64",
        {
            "From keys that sign often": Ratio("known", "libsodium", show=rounded),
            "From keys that were never seen": Ratio("unknown", "libsodium", show=rounded),
        },
        "Multiple of libsodium's speed",
    ),
    "interfaces": single_column(
        "Through the clients",
        {
            "Orders from one `asyncio` process, against single orders": Ratio("asyncioOrders", "single"),
            "Rows of `export trades`, against single orders": Ratio("exportedRows", "storedSingle", show=rounded),
            "A backup's speed, against the single orders in it": Ratio("backedUpOrders", "storedSingle", show=rounded),
            "An idle account's statement, large network against new": against_new_network("statement"),
            "Its own trades, through ccxt": against_new_network("ownTrades"),
            "Its ledger, through ccxt": against_new_network("ledger"),
        },
        "Ratio",
    ),
    "faults": single_column(
        "At 200 orders a second",
        {
            "The stall when one validator is killed": "killStall",
            "Median finality before an attack": "unattackedP50",
            "Median finality while one validator and 50 untrusted peers attack": "attackedP50",
            "The same, p99": "attackedP99",
        },
        "Milliseconds",
    ),
    "replacement": columns(
        ("The old validator is", "Seconds until the newcomer votes", "Finality meanwhile, p99.9, ms"),
        {name.capitalize(): (f"replaced.{name}Seconds", f"replaced.{name}Wait") for name in ("alive", "dead")},
    ),
    "sealed": single_column(
        "Four validators",
        {
            "Sealed single orders a second": "sealedSingle",
            "Sealed orders a second, 64 in an envelope": "sealedBatch",
            "Median finality of a sealed order on an idle network, ms": "sealedIdle",
        },
    ),
    **CANCEL_TABLES,
    "fallback": single_column(
        "With the fallback, against without it",
        {
            "Single orders a second": Ratio("singleOn", "singleNoFallback"),
            "Median finality at 1,000 orders a second": Ratio("p50On", "p50NoFallback"),
            "The same, p99": Ratio("p99On", "p99NoFallback"),
        },
        "Ratio",
    ),
    "continents": columns(
        ("Three continents", "Median", "p99"),
        {
            "Finality, ms": ("distant.finalityP50", "distant.finalityP99"),
            "Finality, in round trips to a quorum": ("distant.roundTripsP50", "distant.roundTripsP99"),
            "A local read, ms": ("distant.readP50", "distant.readP99"),
        },
    ),
    "venue": single_column(
        "A busy venue",
        {
            "A cancel through the observer, median, ms": "observerP50",
            "The same, p99": "observerP99",
            "Lists of all instruments for each processor-second of the observer": "instruments",
            "Quote updates for each processor-second of a validator": "quotes",
        },
    ),
    "pages": single_column(
        "One validator and an observer",
        {
            "A cancel's p99 without pages, ms": "pages.unwatchedP99",
            "The same with 100 pages": "pages.watchedP99",
            "Seconds between two updates of a page": "pages.updateSeconds",
        },
    ),
    "house": both_houses(
        "One validator",
        {
            "Steady prices: a cancel's median, ms": "steadyP50",
            "Steady prices: its p99": "steadyP99",
            "Liquidations: a cancel's median, ms": "fallP50",
            "Liquidations: its p99": "fallP99",
            "Liquidations: seconds until the last one ends": "fallSeconds",
            "Liquidations: the oldest price, s": "fallPriceAge",
            "Expiry: a cancel's median, ms": "expiryP50",
            "Expiry: its p99": "expiryP99",
            "Expiry: seconds until the last account is paid": "expirySeconds",
            "Expiry: the oldest price, s": "expiryPriceAge",
        },
    ),
    "hardware": both_houses(
        "One validator",
        {
            "Cores while prices are steady": "steadyCores",
            "Memory after the liquidations, MB": "fallMegabytes",
            "Disk once the accounts are open, MB": "diskMegabytes",
            "A restart, s": "restartSeconds",
        },
    ),
    "disk": Table(
        ("Four validators", "Bytes for an order", "GB a day"),
        {
            "100 orders a second": growth("light", 100),
            "The same with a minimum block interval of 25 ms": growth("interval", 100),
            "1,000 orders a second": growth("busy", 1000),
        },
    ),
    "idle": single_column("Four validators", {"Without orders": Figure("idleGrowth", scale=1e-3)}, "GB a day"),
    "interval": single_column(
        "100 orders a second, with an interval of 25 ms",
        {
            "Median finality, ms": "interval.p50",
            "Processor time, against no interval": Ratio("interval.processor", "light.processor"),
        },
    ),
    "relayer": single_column(
        "With a relayer and two proofs a second, against neither",
        {
            "Disk": Ratio("relayed.stored", "unrelayed.stored"),
            "The validators' processor time": Ratio("relayed.processor", "unrelayed.processor"),
        },
        "Ratio",
    ),
    "links": single_column(
        "Cash packets",
        {
            "One at a time, median time to settle, ms": "link.aloneP50",
            "Settled a second, of 500 offered": "link.settled",
            "Median time to settle at that rate, ms": "link.loadedP50",
            "The same, p99": "link.loadedP99",
        },
    ),
    "following": Table(
        ("A shard's load", "Cores to execute it", "Cores to follow it"),
        {
            "4,000 single orders a second": following("single"),
            "32,000 orders a second, 64 in a transaction": following("batch"),
        },
    ),
    "replay": single_column(
        "The largest replay",
        {
            "Seconds until the verdict": "shard.replaySeconds",
            "The longest gap between a trader's transactions on the anchor meanwhile, ms": "shard.replayGap",
        },
    ),
    "proofs": single_column(
        "Proofs",
        {
            "Proving a batch of 32 clients on all cores, s": "bookProve",
            "Verifying it on one core, s": "bookVerify",
            "Peak memory, MB": "bookMemory",
            "Proving one value of 64 bits, in signature verifications": "proveUnits",
            "Verifying it": "verifyUnits",
        },
    ),
    "books": columns(
        ("Finality at 200 orders a second", "Median, ms", "p99, ms"),
        {"Without batches": ("p50Quiet", "p99Quiet"), "With a batch every four seconds": ("p50Books", "p99Books")},
    ),
    "gas": columns(
        ("Step", "Gas today", "Gas as scheduled"),
        {
            "Deployment": ("vault.deployment", "vault.deploymentScheduled"),
            "A deposit": ("vault.deposit", "vault.depositScheduled"),
            "A vault's first deposit": ("vault.firstDeposit", "vault.firstDepositScheduled"),
            "A payout, which is its request and its payment": ("vault.payout", "vault.payoutScheduled"),
            "A vault's first payout": ("vault.firstPayout", "vault.firstPayoutScheduled"),
            "A succession": ("vault.succession", "vault.successionScheduled"),
            "A freeze that rolls successions back": ("vault.freeze", "vault.freezeScheduled"),
        },
    ),
    "attester": Table(
        ("An attester", "Result"),
        {"Percent of a core": (Figure("vault.attesterPercent"),), "Memory, MB": (Figure("vault.attesterMegabytes"),)},
        counted="Half minutes",
    ),
    "predictions": Table(
        ("Links", "Error of the median", "Error of the p90"),
        {"Three continents": prediction("distant"), "One host": prediction("near")},
        counted="Validators",
    ),
    "stress": single_column(
        "32 moves over 100,000 accounts",
        {"In all": "stressSeconds", "On the replica's thread": "stressLoopSeconds"},
        "Seconds",
    ),
}
