"""What the exchange tells ccxt and its users about itself."""

from ._library import Structure, ccxt

TIMEFRAMES: tuple[str, ...] = ("1m", "5m", "15m", "30m", "1h", "4h", "1d")
# The most rows of a node's page, and the `limit` of a call that gives none.
PAGE_ROWS: int = 1000
CURRENCY: str = "USD"
# The smallest amount of money, to which costs and fees are exact.
CURRENCY_STEP: str = "0.000001"
# The most actions of one transaction.
BATCH_ORDERS_MAX: int = 1024

_SUPPORTED: str = """
    future option swap cancelAllOrders cancelAllOrdersAfter cancelOrder cancelOrderWithClientOrderId cancelOrders
    cancelOrdersForSymbols cancelOrdersWithClientOrderId createLimitBuyOrder createLimitSellOrder createMarketBuyOrder
    createMarketSellOrder createOrder createOrderWithTakeProfitAndStopLoss createOrders createPostOnlyOrder
    createReduceOnlyOrder createStopLimitOrder createStopLossOrder createStopMarketOrder createStopOrder
    createTakeProfitOrder createTriggerOrder editOrder editOrderWithClientOrderId editOrders fetchAllGreeks fetchBalance
    fetchBidsAsks fetchCanceledAndClosedOrders fetchCanceledOrders fetchClosedOrders fetchFundingHistory
    fetchFundingRate fetchFundingRateHistory fetchFundingRates fetchGreeks fetchIndexOHLCV fetchLedger
    fetchLeverageTiers fetchMarkOHLCV fetchMarkPrice fetchMarkPrices fetchMarketLeverageTiers fetchMarkets
    fetchMySettlementHistory fetchMyTrades fetchOHLCV fetchOpenInterest fetchOpenInterests fetchOpenOrders fetchOption
    fetchOptionChain fetchOrder fetchOrderBook fetchOrderTrades fetchOrderWithClientOrderId fetchOrders fetchPosition
    fetchPositions fetchSettlementHistory fetchStatus fetchTicker fetchTickers fetchTime fetchTrades fetchTradingFee
    fetchTradingFees
"""
_WATCHED: str = """
    ws watchBalance watchMyTrades watchOHLCV watchOrderBook watchOrders watchPositions watchTicker watchTickers
    watchTrades unWatchOHLCV unWatchOrderBook unWatchPositions unWatchTicker unWatchTickers unWatchTrades
"""
# An exchange has a sandbox only if its settings name one.
_UNSUPPORTED: str = "spot margin sandbox fetchCurrencies"


def description(*, can_watch: bool) -> Structure:
    return {
        "id": "novation",
        "name": "Novation",
        "countries": [],
        "version": "v1",
        "dex": True,
        "pro": can_watch,
        # The client's own default. It covers all attempts of a call, on all nodes.
        "timeout": 30_000,
        # One client's share of a trading listener. The client waits when a node says so, and needs no throttle.
        "rateLimit": 5,
        "precisionMode": ccxt.TICK_SIZE,
        "timeframes": {timeframe: timeframe for timeframe in TIMEFRAMES},
        "has": {
            **dict.fromkeys(_SUPPORTED.split(), True),
            **dict.fromkeys(_WATCHED.split(), can_watch),
            **dict.fromkeys(_UNSUPPORTED.split(), False),
        },
        "requiredCredentials": {"apiKey": False, "secret": False, "privateKey": True},
        "fees": {"trading": {"tierBased": True, "percentage": True}},
        "features": {kind: {"linear": _features()} for kind in ("future", "swap", "option")},
        "options": {"checkClientOrderIds": True},
    }


def _features() -> Structure:
    lookup = {"marginMode": False, "trigger": True, "trailing": False, "symbolRequired": False}
    # A node's history is limited by what it keeps, and not by a number of days.
    history = {**lookup, "trigger": False, "limit": PAGE_ROWS, "daysBack": 100_000, "untilDays": 100_000}
    return {
        "sandbox": False,
        "createOrder": {
            "marginMode": False,
            "triggerPrice": True,
            "triggerPriceType": {"mark": True, "index": True, "last": False},
            "triggerDirection": True,
            "stopLossPrice": True,
            "takeProfitPrice": True,
            "attachedStopLossTakeProfit": {
                "triggerPriceType": {"mark": True, "index": True, "last": False},
                "price": True,
            },
            "timeInForce": {"GTC": True, "IOC": True, "FOK": True, "PO": True, "GTD": False},
            "hedged": False,
            "trailing": False,
            "leverage": False,
            "marketBuyByCost": False,
            "marketBuyRequiresPrice": False,
            "selfTradePrevention": False,
            "iceberg": False,
        },
        "createOrders": {"max": BATCH_ORDERS_MAX},
        "fetchMyTrades": dict(history),
        "fetchOrder": dict(lookup),
        "fetchOpenOrders": {**lookup, "limit": None},
        "fetchOrders": dict(history),
        "fetchClosedOrders": {**history, "daysBackCanceled": 100_000},
        "fetchOHLCV": {"limit": PAGE_ROWS},
    }
