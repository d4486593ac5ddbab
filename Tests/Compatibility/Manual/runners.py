"""Which of today's tests run the examples in each file of a manual."""

# The beginning of a Swift test's name, or `FILE.py NAME` for a test in Tests/EndToEnd/Python or Tests/EndToEnd/Vault.
RUNNERS: dict[str, tuple[str, ...]] = {
    "README.md": ("theReadmeShowsTheReceiptThatItsTradePrints",),
    "docs/api-and-proofs.md": ("theAPIPageSubmitsReadsAndVerifies",),
    "docs/ccxt.md": ("test_ccxt_examples.py test_the_page_can_be_followed",),
    "docs/governance.md": ("theManualChangesEverythingAndOldReceiptsStillVerify",),
    "docs/links.md": ("theLinksPageMovesCashAndACallSpread",),
    "docs/live-prices.md": (
        "theManualsThirdUnderlyingIsPricedByEveryVenue",
        "theManualsFurtherFeederLeavesKrakenAndGeminiAlone",
    ),
    "docs/private-books.md": ("thePageCommitsATradeAndClaimsFromAClosedBook",),
    "docs/python.md": ("test_manual.py test_the_page_can_be_followed",),
    "docs/quick-start.md": ("theQuickStartTradesVerifiesAndSurvivesAKill",),
    "docs/recovery.md": (
        "`RESUME-8 Nothing is paid twice",
        "`SHARE-1 and SHARE-7 two of four are restored",
        "aNodeThatIsIllIsMended",
        "aNodeWaitsForRoom",
    ),
    "docs/reliability.md": ("theReliabilityPageReportsOnANetworkAndAnAccount",),
    "docs/remote-trading.md": ("theRemoteTradingPageTradesThroughAURL",),
    "docs/replay.md": ("theReplayPageInfersUnitsAndTrades",),
    "docs/running-a-market.md": ("theMarketPageRunsAHousesDay",),
    "docs/running-a-node.md": ("fourValidatorsWithEncryptedKeysReachAFill", "aNodeRunsWithTheManualsSettings"),
    "docs/sealed-orders.md": ("theSealedOrdersPageFillsAndCancelsInEnvelopes",),
    "docs/shards.md": ("thePageForcesAWithdrawalAndExitsFromAHaltedShard",),
    "docs/stress-tests.md": ("theManualStressesAndBacktests",),
    "docs/swaps.md": ("`SWAP-2 Both directions",),
    "docs/trading.md": ("theTradingPageTradesASpread",),
    "docs/upgrades.md": ("operatorsUpgradeTheProtocolByTheBook",),
    "docs/validator-changes.md": (
        "operatorsChangeTheValidatorsByTheBook",
        "aStandbyTakesThePlaceOfTheDeadAndARogueIsBarred",
    ),
    "docs/vault.md": ("test_network_manual.py test_the_manual_s_commands",),
    # The pages run the other programs of docs/examples.
    "docs/examples/market_maker.py": ("itStopsSellingAtItsLimitAndCancelsOnExit",),
    "docs/examples/verify.py": ("aStrangersProgramVerifiesOverThreeEpochs",),
}

# Its only example is a make target, which needs a whole checkout of the release.
PAGES_LEFT_OUT: tuple[str, ...] = ("docs/benchmarks.md",)
