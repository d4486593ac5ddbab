"""The features that interfaces.sh times, and how each interface asks for them.

In a text, a name in braces is one of `Caller.names`. In a Python function, `c` is the caller.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from interface_networks import OPTION, QUANTITY
from novation import Action, Amend, Cancel, MassQuote, Place, Quote, Stop, Transfer
from population import CLOCK_START, FUTURE

if TYPE_CHECKING:
    from interface_callers import Caller

# An action for the Python package, and the same as `novation submit` reads it.
Write = tuple[Action, dict[str, Any]]

SYMBOL: str = "BTC/USD:USD-260422"
SWAP: str = "BTC/USD:USD"
BATCH: int = 20


@dataclass(frozen=True)
class Feature:
    name: str
    # The words after `novation`.
    command: str | None = None
    # The path after /v1/. A body after a space makes it a POST.
    http: str | None = None
    # The arguments of `novation-lab bench library`.
    swift: str | None = None
    python: Callable[["Caller"], object] | None = None
    ccxt: Callable[["Caller"], object] | None = None
    # What HTTP, Swift and Python submit for a write. The signer then has one open order, named `resting`.
    writes: Callable[["Caller"], list[Write]] | None = None


def bid(price: int) -> Write:
    members = {"type": "place", "instrument": FUTURE, "side": "buy", "quantity": QUANTITY, "price": str(price)}
    return Place(FUTURE, "buy", QUANTITY, price), members


def amendment(c: "Caller") -> list[Write]:
    members = {"type": "amend", "order": c.names["resting"], "price": str(c.lower)}
    return [(Amend(order=int(c.names["resting"]), price=c.lower), members)]


def quote(c: "Caller") -> list[Write]:
    sides = {"bidPrice": str(c.low), "bidQuantity": QUANTITY, "askPrice": str(c.high), "askQuantity": QUANTITY}
    members = {"type": "quote", "quotes": [{"instrument": FUTURE, **sides}]}
    return [(MassQuote([Quote(FUTURE, (c.low, QUANTITY), (c.high, QUANTITY))]), members)]


def stop(c: "Caller") -> list[Write]:
    trigger = {"when": "atOrAbove", "level": str(c.high)}
    members = bid(c.higher)[1] | {"type": "trigger", "reduceOnly": False, "trigger": trigger}
    return [(Stop(Place(FUTURE, "buy", QUANTITY, c.higher, reduce_only=False), c.high), members)]


def transfer(c: "Caller") -> list[Write]:
    return [(Transfer(c.names["payee"], 1), {"type": "transfer", "to": c.names["payee"], "amount": "1"})]


def ccxt_bid(price: int) -> dict[str, Any]:
    return {"symbol": SYMBOL, "type": "limit", "side": "buy", "amount": float(QUANTITY), "price": price}


PLACE: str = f"order place --key={{key}} --instrument={FUTURE} --side=buy --quantity={QUANTITY}"
WRITES: tuple[Feature, ...] = (
    Feature(
        "order",
        f"{PLACE} --price={{low}}",
        ccxt=lambda c: c.exchange.create_order(**ccxt_bid(c.low)),
        writes=lambda c: [bid(c.low)],
    ),
    Feature(
        "sealed order",
        f"{PLACE} --price={{low}} --sealed",
        python=lambda c: c.pinned_trader.submit(bid(c.low)[0], sealed=True),
    ),
    Feature(
        "amendment",
        "order amend {resting} --key={key} --price={lower}",
        ccxt=lambda c: c.exchange.edit_order(c.names["resting"], SYMBOL, "limit", "buy", price=c.lower),
        writes=amendment,
    ),
    Feature(
        "cancel",
        "order cancel {resting} --key={key}",
        ccxt=lambda c: c.exchange.cancel_order(c.names["resting"], SYMBOL),
        writes=lambda c: [(Cancel(order=int(c.names["resting"])), {"type": "cancel", "order": c.names["resting"]})],
    ),
    Feature(
        "mass cancel",
        "order cancel --key={key} --all",
        ccxt=lambda c: c.exchange.cancel_all_orders(),
        writes=lambda _: [(Cancel(all=True), {"type": "cancel", "all": True})],
    ),
    Feature(
        f"batch of {BATCH}",
        "submit --key={key} {actions}",
        ccxt=lambda c: c.exchange.create_orders([ccxt_bid(c.low)] * BATCH),
        writes=lambda c: [bid(c.low)] * BATCH,
    ),
    Feature(
        "quote",
        f"quote set --key={{key}} --instrument={FUTURE} --bid={{low}} --ask={{high}} "
        f"--bid-quantity={QUANTITY} --ask-quantity={QUANTITY}",
        writes=quote,
    ),
    Feature(
        "stop",
        f"{PLACE} --price={{higher}} --stop={{high}}",
        ccxt=lambda c: c.exchange.create_order(**ccxt_bid(c.higher), params={"triggerPrice": c.high}),
        writes=stop,
    ),
    Feature("transfer", "transfer --key={key} --to={payee} --amount=1", writes=transfer),
)

# Each of these is timed for the idle account, and for the active one.
ACCOUNT_HISTORY: tuple[Feature, ...] = (
    Feature("statement", "export statement --account={account}"),
    Feature("own trades", "export trades --account={account}", ccxt=lambda c: c.exchange.fetch_my_trades()),
    Feature("ledger", ccxt=lambda c: c.exchange.fetch_ledger()),
    Feature("own settlements", ccxt=lambda c: c.exchange.fetch_my_settlement_history()),
    Feature(
        "own events",
        http="events?from=1&account={account}",
        python=lambda c: c.client.events(from_=1, account=c.account),
    ),
    Feature(
        "order history",
        "order history {account}",
        "accounts/{account}/orders",
        python=lambda c: c.client.orders(c.account),
        ccxt=lambda c: c.exchange.fetch_orders(),
    ),
    Feature("P&L", "pnl {account}", "accounts/{account}/pnl", python=lambda c: c.client.pnl(c.account)),
    Feature(
        "P&L of a period",
        f"pnl {{account}} --from={CLOCK_START}",
        f"accounts/{{account}}/pnl?since={CLOCK_START}",
        "pnl {account}",
        lambda c: c.client.pnl(c.account, since=CLOCK_START),
    ),
    Feature(
        "funding payments",
        http="accounts/{account}/funding",
        swift="fundingPayments {account}",
        python=lambda c: c.client.account_funding(c.account),
        ccxt=lambda c: c.exchange.fetch_funding_history(),
    ),
)

ACCOUNT_STATE: tuple[Feature, ...] = (
    Feature(
        "account",
        "query account {account}",
        "accounts/{account}",
        "account {account}",
        lambda c: c.client.account(c.account),
        lambda c: c.exchange.fetch_balance(),
    ),
    Feature(
        "account with proof",
        "query account {account} --proof --json",
        "accounts/{account}?proof=true",
        "accountProof {account}",
        lambda c: c.client.account(c.account, proof=True),
    ),
    Feature("check of a proof", "verify {proof} --chain={chain} --group-key={groupKey}"),
    Feature("positions", "query position {account}", ccxt=lambda c: c.exchange.fetch_positions()),
    Feature("open orders", "order list {account}", ccxt=lambda c: c.exchange.fetch_open_orders()),
    Feature(
        "past order",
        "order show {order}",
        "orders/{order}/history",
        python=lambda c: c.client.order(c.network.order),
        ccxt=lambda c: c.exchange.fetch_order(c.names["order"]),
    ),
    Feature("an order's trades", ccxt=lambda c: c.exchange.fetch_order_trades(c.names["order"])),
    Feature("risk", http="accounts/{account}/risk", python=lambda c: c.client.account_risk(c.account)),
    Feature(
        "margin",
        "query margin {account}",
        'margin/what-if {{"account":"{account}"}}',
        python=lambda c: c.client.what_if(c.account),
    ),
    Feature(
        "portfolio Greeks",
        "query greeks {account}",
        "accounts/{account}/greeks",
        "greeks {account}",
        lambda c: c.client.account_greeks(c.account),
    ),
    Feature(
        "survival",
        "query survival {account}",
        "accounts/{account}/survival",
        python=lambda c: c.client.survival(c.account),
    ),
    Feature(
        "subscription",
        http="stream?topics=account&account={account}",
        swift="events {account}",
        python=lambda c: c.client.stream("account", account=c.account).close(),
    ),
    Feature(
        "receipt",
        "query transaction {transaction}",
        "transactions/{transaction}",
        "receipt {transaction}",
        lambda c: c.client.receipt(c.network.transaction),
    ),
    Feature(
        "receipt with proof",
        "query transaction {transaction} --proof --json",
        "transactions/{transaction}?proof=true",
        "receiptProof {transaction}",
        lambda c: c.client.receipt(c.network.transaction, proof=True),
    ),
)

MARKET: tuple[Feature, ...] = (
    Feature(
        "instruments",
        "query instrument",
        "instruments",
        "instruments",
        lambda c: c.client.instruments(),
        lambda c: c.exchange.fetch_markets(),
    ),
    Feature(
        "mark",
        f"query instrument {FUTURE}",
        f"instruments/{FUTURE}",
        f"instrument {FUTURE}",
        lambda c: c.client.instrument(FUTURE),
        lambda c: c.exchange.fetch_mark_price(SYMBOL),
    ),
    Feature(
        "book",
        f"book {FUTURE}",
        f"books/{FUTURE}",
        f"book {FUTURE}",
        lambda c: c.client.book(FUTURE),
        lambda c: c.exchange.fetch_order_book(SYMBOL),
    ),
    Feature(
        "ticker",
        f"query ticker {FUTURE}",
        f"ticker/{FUTURE}",
        python=lambda c: c.client.ticker(FUTURE),
        ccxt=lambda c: c.exchange.fetch_ticker(SYMBOL),
    ),
    Feature("all tickers", ccxt=lambda c: c.exchange.fetch_tickers()),
    Feature("option chain", "chain BTC", ccxt=lambda c: c.exchange.fetch_option_chain("BTC")),
    Feature(
        "Greeks",
        f"query greeks {OPTION}",
        f"instruments/{OPTION}/greeks",
        python=lambda c: c.client.greeks(OPTION),
        ccxt=lambda c: c.exchange.fetch_greeks(f"{SYMBOL}-100000-C"),
    ),
    Feature("all Greeks", ccxt=lambda c: c.exchange.fetch_all_greeks()),
    # The new network has no more in the future.
    Feature(
        "50 trades",
        f"trades {FUTURE} --limit=50",
        f"trades/{FUTURE}?limit=50",
        python=lambda c: c.client.trades(FUTURE, limit=50),
        ccxt=lambda c: c.exchange.fetch_trades(SYMBOL, limit=50),
    ),
    Feature(
        "candles",
        "query candles BTC --interval=1h",
        "candles/BTC?interval=1h",
        "markCandles BTC-PERP",
        lambda c: c.client.candles("BTC", "1h"),
        lambda c: c.exchange.fetch_mark_ohlcv(SWAP, "1h"),
    ),
    Feature(
        "funding",
        http="funding",
        swift="funding",
        python=lambda c: c.client.funding(),
        ccxt=lambda c: c.exchange.fetch_funding_rates(),
    ),
    Feature(
        "funding history",
        http="instruments/BTC-PERP/funding",
        swift="fundingHistory BTC-PERP",
        python=lambda c: c.client.funding_history("BTC-PERP"),
        ccxt=lambda c: c.exchange.fetch_funding_rate_history(SWAP),
    ),
    Feature(
        "settlement prices", "query settlement BTC", "settlements/BTC", python=lambda c: c.client.settlements("BTC")
    ),
    Feature("index prices", "query oracle", "oracle", python=lambda c: c.client.oracle()),
    Feature("liquidations", "query liquidations", "liquidations", python=lambda c: c.client.liquidations()),
    Feature("withdrawals", "query withdrawal", "withdrawals", python=lambda c: c.client.withdrawals()),
    Feature("status", "status", "status", python=lambda c: c.client.status(), ccxt=lambda c: c.exchange.fetch_status()),
    Feature("block", "query block", "blocks/latest", python=lambda c: c.client.block()),
    Feature("certificate", "query certificate", "certificates/latest", python=lambda c: c.client.certificate()),
    Feature("parameters", "query parameters", "parameters", python=lambda c: c.client.parameters()),
    Feature("reliability", "reliability", "reliability", python=lambda c: c.client.reliability()),
)

# These are about all accounts, so they may cost more on the large network.
WHOLE_HOUSE: tuple[Feature, ...] = (
    Feature("list of accounts", "query account", "accounts"),
    Feature("page of all events", http="events?from=1", python=lambda c: c.client.events(from_=1)),
    Feature("stress test", "risk stress", "risk/stress {{}}"),
    Feature("export trades", "export trades"),
    Feature("export fees", "export fees"),
    Feature("export settlements", "export settlements"),
    Feature("daily report", "report daily --config={config} --into={output} --cut-off=now"),
    Feature("doctor", "doctor --config={config}"),
    Feature("snapshot", "snapshot --config={config} --to={output}"),
    Feature("backup", "backup --config={config} --to={output}"),
)

# Each feature's title, and whose account it is about.
CASES: tuple[tuple[str, Feature, str], ...] = (
    *((f"{feature.name}, {who}", feature, who) for feature in ACCOUNT_HISTORY for who in ("idle", "active")),
    *((feature.name, feature, "active") for feature in (*ACCOUNT_STATE, *MARKET)),
    *((feature.name, feature, "signer") for feature in WRITES),
    *((feature.name, feature, "active") for feature in WHOLE_HOUSE),
)
