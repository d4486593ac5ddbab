// Every bound of the engine in one place; rule 31 lists what a trader can meet. They are chosen so that no sum or product
// of accepted values leaves Int64: price per lot <= 1e9, lots of one account <= 1e9, so a value is at most 1e18 and a
// scenario value at most 6e18.

public import Primitives

public enum Limits {
  /// Lots in one contract.
  public static let lotsPerContract: Int64 = 1_000
  /// Every price is a multiple of this, so that a premium is a whole number of 1e-6 USD: price per lot = price / this.
  public static let pricePerLot: Price = 1_000
  /// Highest price, strike, index or forward: 1,000,000 USD.
  public static let maxPrice: Price = 1_000_000_000_000
  /// Largest order.
  public static let maxOrderQuantity: Quantity = 100_000_000
  /// Largest sum of an account's positions and open orders, in lots over all instruments.
  public static let maxAccountLots: Quantity = 1_000_000_000
  /// Largest single deposit, withdrawal or transfer.
  public static let maxTransfer: Amount = 1_000_000_000_000_000_000
  /// Largest sum of all deposits.
  public static let maxDeposits: Amount = 1_000_000_000_000_000_000
  /// No cash balance goes beyond this in either direction.
  public static let maxCash: Amount = 4_000_000_000_000_000_000
  /// SETTLE-2: a block books one expired position for each such time since its parent, within this range.
  public static let timePerPayoff: Int64 = 50_000
  public static let payoffsPerBlock: ClosedRange<Int> = 64...4_096

  /// Work of one block that one owner may have taken back, by orders, transactions and transfers that want all or nothing, and
  /// by positions in liquidation that its margin does not carry, since nobody pays for it: orders and positions whose margin has
  /// to be added up anew, and `eventWork` for each event.
  public static let maxTakenBack = 100_000
  public static let eventWork = 32
  public static let maxActions = 1_024
  public static let maxUnderlyings = NetworkLimits.maxUnderlyings
  /// Unexpired instruments at a time.
  public static let maxInstruments = 20_000
  public static let maxListingsPerAction = 1_024
  public static let maxExpiriesPerUnderlying = 64
  /// LIST-4: instruments that rules list in one block.
  public static let maxListedByRule = 256
  public static let maxAccounts = 4_000_000
  /// SHARD-5: at this many records a shard takes no new orders or accounts, and at twice as many only its validators'
  /// deliveries.
  public static let maxShardRecords: Int = 500_000
  /// SHARD-5: after this much `BlockResult.work`, a shard's block refuses all further actions.
  public static let maxShardWork: Int = 16_000_000
  public static let maxOpenOrders = 20_000
  /// Holdings, triggers and, by side, orders that the cancels of one transaction look at: a cancel has three bytes, and goes
  /// through all that the account has.
  public static let maxLooks = 32_768
  /// So many orders of one holding or book are cancelled together (`Gaps`).
  public static let manyOrders = 32
  /// W3: instruments and open orders of a fully collateralised account.
  public static let maxCollateralisedItems = 64
  /// X4: open orders of an owner that follow volatilities, and of all owners.
  public static let maxVolatilityOrdersOfOwner = 128
  public static let maxVolatilityOrders = 16_384
  /// Rule 29: places for resting orders in the market. A side of a book has a hundredth of those that are free, from
  /// `minBookOrders` to `maxBookOrders`. So the sides that are filled first leave room for the others, and the market has never
  /// more orders than its places and the least of every side.
  public static let maxOrders = 1_048_576
  public static let minBookOrders = 64
  public static let maxBookOrders = 10_000
  public static func bookOrders(besides orders: Int) -> Int {
    min(maxBookOrders, max(minBookOrders, (maxOrders - orders) / 100))
  }
  /// How many of the worst orders of a side are looked at for one that makes room.
  public static let worstBookOrders = 64
  /// Rule 15: fills of one order; what is left after them is cancelled. Its receipt names as many own orders that gave way.
  public static let maxFillsPerOrder = 500
  /// M4: times that an arriving order is shared in vain; then it goes by time.
  public static let maxVainShares = 16
  public static let maxPositionsPerAccount = 4_096
  public static let maxValidators = NetworkLimits.maxValidators
  public static let maxSurfacesPerObservation = 64
  public static let maxDestination = 128
  /// Keys that an account lets sign for it.
  public static let maxDelegations = 16
  /// The leases of one account. A revoked key keeps its lease until that fires, so they can outnumber its keys (Q3).
  public static let maxLeases: Int = 2 * maxDelegations
  public static let maxPendingWithdrawals = 100_000
  /// CUSTODY-5: of all accounts of one owner.
  public static let maxWithdrawalsOfOwner: UInt32 = 16
  /// Deposits that wait for their credit. Another that would have to wait is refused (CUSTODY-13).
  public static let maxWaitingDeposits = 1_024
  /// CUSTODY-2: how long a validator's word about money elsewhere counts. Real time.
  public static let attestationLifetime: Timestamp = 24 * Duration64.hour
  /// Highest number of a sub-account.
  public static let maxSubAccounts: SubAccountNumber = 32
  /// Positions of one transfer; transfers that one account waits for, and the longest time it does. Real time.
  public static let maxMovedPositions = 32
  public static let maxAcceptances = 8
  public static let maxAcceptanceTime: Timestamp = 24 * Duration64.hour
  /// A nonce is accepted from this long before the block's time ...
  public static let nonceLifetime: Timestamp = 180 * Duration64.second
  /// ... to this long after it.
  public static let nonceAhead: Timestamp = 30 * Duration64.second
  public static let maxTradesKept = 200
  /// Two-sided quotes of one transaction.
  public static let maxQuotes = 512
  /// Longest window and freeze of a protection, and longest lease.
  public static let maxProtectionTime: Timestamp = Duration64.hour
  public static let maxLease: Timestamp = 24 * Duration64.hour

  /// Firm quotes that one transaction uses.
  public static let maxFirmQuotes = 8

  /// Combos at a time, legs of one, and their largest ratio.
  public static let maxCombos = 1_000
  public static let maxComboLegs = 8
  public static let maxComboRatio: Int64 = 10
  /// Orders that one trade takes from the book of one leg.
  public static let maxComboMakers = 8
  /// SPREAD-5: how often an order for a combo finds that one for a leg gives less than it shows. Each time all of them
  /// are gone through again.
  public static let maxComboLimits = 8
  /// Attempts of resting combos at the books of their legs in one block, and combos that have all of theirs in it whatever
  /// the others do.
  public static let maxComboSweeps = 500
  public static let combosSwept = maxComboSweeps / (2 * (maxComboLimits + 1))
  /// A combo without orders stays this long after the latest one. Real time.
  public static let comboLifetime: Timestamp = Duration64.hour

  /// Longest call auction.
  public static let maxAuction: Timestamp = Duration64.hour
  /// Orders in the books of auctions that end in one block; one more auction may exceed it.
  public static let maxAuctionOrders = 20_000
  /// Prices of one auction: more than one only where orders fell out.
  public static let maxAuctionPasses = 8

  /// Triggers of all accounts of one owner, of all owners, and those that fire in one block; others wait for the next.
  public static let maxTriggersOfAccount = 256
  public static let maxTriggers = 50_000
  public static let maxTriggersFired = 1_024
  /// Fired stops and take-profits that make an attempt in one block, beside the triggers that fire in it (REDUCE-2).
  public static let maxStopRetries = 1_024
  /// Once refused attempts have cost a block so much work, exits that were refused before wait for the next round (REDUCE-2).
  public static let maxRefusedExitWork: Int = 16_384
  /// Resting orders that are ranked at a time, to find those that give way to an exit (REDUCE-1).
  public static let rankedOrdersPerExit = 64
  /// Slices that an iceberg shows one after the other.
  public static let maxIcebergSlices: Int64 = 100

  /// Liquidation, in one block: turns, of which an account takes one for each position and one more, up to 16; trades on the
  /// book; open orders and triggers taken from the accounts, at least all of one; and passes over all holdings.
  public static let maxLiquidationTurns = 512
  public static let maxLiquidationFills = 16_000
  public static let maxLiquidationCancels = maxOpenOrders + maxTriggersOfAccount
  public static let maxTearUps = 4
  /// Positions that change hands in one block by bids and the backstop; one more account may exceed it.
  public static let maxLiquidationMoves = 32_768
  public static let maxBids = 64
  /// Bids of all accounts of one owner, so that nobody keeps the others out.
  public static let maxBidsOfOwner = 8
  /// Of one account in one turn: positions looked at for the book, slices traded, and instruments torn up.
  public static let maxSliceCandidates = 16
  public static let maxSlices = 4
  public static let maxTornInstruments = 64
  /// Members of the default fund, and of the backstop.
  public static let maxFundMembers = 256
  public static let maxBackstops = 64
  /// Claims paid in one block.
  public static let maxClaimsPaid = 256

  /// Oracle: length of a round.
  public static let roundLength: Timestamp = Duration64.second
  /// Oldest price on which anything trades.
  public static let freshFor: Timestamp = 3 * Duration64.second
  /// A longer wait for an index is an outage. Before version 7, a position could be closed on a price of up to this age.
  public static let cancelOnlyAfter: Timestamp = 10 * Duration64.second
  /// From this age on it is halted.
  public static let haltAfter: Timestamp = 60 * Duration64.second
  /// Market time over which the settlement price is averaged.
  public static let settlementWindow: Timestamp = 30 * Duration64.minute
  /// Rounds that the settlement mean takes at least, where so many exist.
  public static let settlementRounds = 30
  /// After more rounds without a price nothing from before them is part of the mean, if there is a newer price.
  public static let settlementGap: Round = 1_800
  /// A settled instrument stays visible this long in market time.
  public static let pruneAfter: Timestamp = 24 * Duration64.hour
}
