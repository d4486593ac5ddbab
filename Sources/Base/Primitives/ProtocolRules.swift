// Everything in which protocol versions differ, as one value (VER-1 of docs/spec/protocol/versions.md).
//
// Code asks for a named rule, never for a version number. A rule that a released version has is never changed: replaying that
// version's blocks must give the same state.

/// Counts protocol versions from 1: what blocks mean, and what nodes say to each other.
public typealias ProtocolVersion = UInt32

/// The newest version that this program runs. It runs all earlier ones as well.
public let newestProtocolVersion: ProtocolVersion = 7

/// The behaviour of one protocol version.
@frozen public struct ProtocolRules: Hashable, Sendable {
  public let version: ProtocolVersion

  @inlinable public init(version: ProtocolVersion) { self.version = version }

  @inlinable public static var newest: ProtocolRules { ProtocolRules(version: newestProtocolVersion) }

  /// Whether this version has an action, table, parameter or message that `first` introduced.
  ///
  /// `rule` is the name of the flag that asks. Only the checked build looks at it.
  @inlinable @inline(__always)
  public func includes(_ first: ProtocolVersion, rule: StaticString = #function) -> Bool {
    #if MUTANTS
      if Self.inverted != nil, Self.isInverted(rule) { return version < first }
    #endif
    return version >= first
  }

  #if MUTANTS
    /// The name of the one flag that gives the wrong answer, so that a test can show that something depends on it. Like
    /// `Mutant.active`, it is set by the one test that runs.
    nonisolated(unsafe) public static var inverted: String?

    @usableFromInline @inline(never)
    static func isInverted(_ rule: StaticString) -> Bool { inverted == rule.description }
  #endif

  // MARK: Consensus

  /// VER-4: a header states its version in the extension slot.
  @inlinable public var marksHeaders: Bool { includes(2) }
  /// VER-5: what a leader's signature on a header begins with.
  public var proposalDomain: String { includes(2) ? "novation/propose/v2" : "novation/propose/v1" }
  /// VER-5: what first and fallback votes begin with.
  public var ballotDomain: String { includes(2) ? "novation/vote/v2" : "novation/vote/v1" }
  /// VER-5: what Finalize and Attest votes begin with. Proofs contain these votes, so released verifiers depend on it.
  public var stateVoteDomain: String { "novation/vote/v1" }

  /// ASYNC-10: void blocks order nothing and may name the last block's root at any distance. Read from the rules in force after
  /// that block, so it covers the block that activates version 2.
  @inlinable public var voidBlocksAreUnlimited: Bool { includes(2) }

  /// CONS-16: a certificate for a block is sent only to validators that turn out to need it.
  @inlinable public var relaysCertificatesOnDemand: Bool { includes(2) }
  /// CONS-17: a block that is known to be final gets an Attest, which is not journaled. A version 1 node would remind its
  /// sender of it, and so cause amnesia.
  @inlinable public var attestsFinalBlocks: Bool { includes(2) }
  /// ASYNC-1 to ASYNC-8: when views keep failing, everybody proposes and a coin names the leader afterwards.
  @inlinable public var electsLeaders: Bool { includes(2) }

  // MARK: Dissemination

  /// BOUND-1: a block that is too large to fetch is invalid.
  @inlinable public var boundsBlockSize: Bool { includes(2) }

  /// PACE-1: price observations wait briefly for the rest of their round. A version 1 voter would not wait for such a leader.
  @inlinable public var gathersObservations: Bool { includes(2) }

  /// DSR-1: the engine skips probes. Under version 1 the same bytes are a malformed transaction, which gets a receipt.
  @inlinable public var skipsProbes: Bool { includes(2) }

  // MARK: Ledger

  /// STORE-7: most blocks of a busy network are stored with the votes of a later one.
  @inlinable public var sharesStoredVotes: Bool { includes(5) }
  /// STORE-8: a stored block has no signing plan, which the version 4 program demands of its peers, and no unused path.
  @inlinable public var omitsSpentData: Bool { includes(5) }

  // MARK: Keys

  /// TSS-11 to TSS-13: a busy network signs only some of its blocks. A version 4 node could not ask for more.
  @inlinable public var signsBlocksSparsely: Bool { includes(5) }

  /// A validator that a resharing left out may deal from a repaired share.
  @inlinable public var dealsFromRepairedShares: Bool { includes(2) }

  /// EPOCH-1: an epoch has a minimum length in time.
  @inlinable public var epochsHaveMinimumLength: Bool { includes(2) }
  /// REKEY-1 to REKEY-3: a group key that is lost is replaced.
  @inlinable public var replacesLostGroupKey: Bool { includes(2) }
  /// ASYNC-9: a committee can make threshold keys of its own, beside the group key.
  @inlinable public var makesCommitteeKeys: Bool { includes(2) }
  /// TSS-14: a phase of a key generation waits for a minimum of time, however fast blocks come.
  @inlinable public var keyGenerationHasMinimumTime: Bool { includes(7) }
  /// REKEY-4 to REKEY-6: a set that a key has left makes a fresh group key, and the old key certifies the succession.
  @inlinable public var retiresGroupKeys: Bool { includes(7) }

  // MARK: Validators

  /// CHANGE-2 to CHANGE-7: changes of the validators go one at a time, each as soon as it is approved.
  @inlinable public var changesValidatorsPromptly: Bool { includes(5) }
  /// CHANGE-9: a member of a new set that could not vote says why, and the outcome of the change repeats it.
  @inlinable public var recordsSeatRefusals: Bool { includes(6) }
  /// CHANGE-10, CHANGE-11: a hand-over goes on without members that stay and are silent, in the same attempt.
  @inlinable public var sparesSilentHolders: Bool { includes(6) }
  /// HEAL-1, HEAL-2: a rule gives a seat to the standby that concentrates the set least.
  @inlinable public var healsWithoutConcentrating: Bool { includes(5) }
  /// UPGRADE-1 to UPGRADE-3: an upgrade names a time in place of a height, and waits until a quorum runs its version.
  @inlinable public var schedulesUpgradesByTime: Bool { includes(7) }
  /// VOTE-1: whatever has not found a quorum within a week lapses.
  @inlinable public var lapsesOpenVotes: Bool { includes(7) }
  /// VOTE-2: a validator can take its approval back.
  @inlinable public var withdrawsApprovals: Bool { includes(7) }

  // MARK: Clearing

  /// MARK-1: in the settlement window an expiry is marked on its expected settlement price.
  @inlinable public var marksFollowSettlementMean: Bool { includes(2) }
  /// SURF-1 and the rules after it: surfaces follow steep smiles, and one that admits arbitrage is repaired rather than frozen.
  @inlinable public var repairsSurfaces: Bool { includes(2) }
  /// AUCTION-1: a volatility auction is followed by a time in which no order calls another.
  @inlinable public var coolsDownAfterAuctions: Bool { includes(2) }
  /// OUTFLOW-1: splitting a withdrawal across accounts does not avoid its delay.
  @inlinable public var delaysWithdrawalsAcrossAccounts: Bool { includes(2) }
  /// DSR-5 to DSR-8: gaps between index rounds are recorded, and recurring outages add to the margin for new risk.
  @inlinable public var chargesForOutages: Bool { includes(2) }
  /// SEAL-1 to SEAL-12: orders can be sealed. Under version 1 a share bundle is a malformed transaction, which gets a receipt.
  @inlinable public var allowsSealedOrders: Bool { includes(2) }
  /// SWAP-1, LINK-1 and SHARD-1 with the rules after them: swaps, links and shards exist.
  @inlinable public var connectsNetworks: Bool { includes(2) }
  /// QUOTE-1, QUOTE-2: both sides of a quote are replaced together, and keep their order numbers.
  @inlinable public var replacesQuotesTogether: Bool { includes(3) }
  /// CUSTODY-10: withdrawals can have limits and a delay without funding sources.
  @inlinable public var limitsLoneCustodian: Bool { includes(4) }
  /// CUSTODY-11: a deposit to an account that has never signed can be reversed.
  @inlinable public var reversesDeposits: Bool { includes(4) }
  /// CORRECT-1 to CORRECT-4: a quorum can correct a booking of the custodian, so attested deposits are recorded too.
  @inlinable public var correctsBookings: Bool { includes(5) }
  /// KEY-2: the state knows which delegated key an order is from.
  @inlinable public var recordsOrderSigners: Bool { includes(4) }
  /// REDUCE-2 to REDUCE-6: a stop or take-profit guards a position, stays until it has traded, and ends with that position.
  @inlinable public var guardsPositions: Bool { includes(7) }
  /// Q3: a dead man's switch belongs to the key that set it, and cancels only that key's orders.
  @inlinable public var leasesBelongToKeys: Bool { includes(7) }
  /// AMEND-2: an amendment changes only what it names, and can name a trigger.
  @inlinable public var amendsNamedTerms: Bool { includes(7) }
  /// SPREAD-1, SPREAD-7: a combo needs no leg with the ratio 1, and its orders can be reduce-only.
  @inlinable public var extendsCombos: Bool { includes(7) }
  /// CUSTODY-13: deposits above a daily amount wait, so that a quorum can stop them.
  @inlinable public var delaysLargeDeposits: Bool { includes(7) }

  // MARK: Risk

  /// MARGIN-1 and the rules after it: margin also covers the losses between scenarios.
  @inlinable public var marginsBetweenScenarios: Bool { includes(3) }

  /// DEFAULT-1 and the rules after it: a default takes the cheapest way out, at a bounded cost, and spares hedged accounts.
  @inlinable public var boundsDefaultCosts: Bool { includes(3) }

  /// COVER-1 and the rules after it: one solvency check judges every change to an account.
  @inlinable public var hasOneSolvencyCheck: Bool { includes(4) }
  /// STOP-1 and CHARGE-1 with the rules after them, in place of the DEFAULT rules: a stop level, one price limit and one charge.
  @inlinable public var curesAtStopLevel: Bool { includes(4) }
  /// GAP-1 and the rules after it: each underlying has an allowance for the debts that a gap would leave.
  @inlinable public var boundsGapLosses: Bool { includes(4) }
  /// COIN-1, COIN-2: confidence is measured before rounding, and an underlying has a contract size.
  @inlinable public var pricesCheapCoins: Bool { includes(4) }
  /// SAFE-1, SAFE-2: parameters stay within the ranges that the risk rules need.
  @inlinable public var requiresSafeTerms: Bool { includes(4) }
  /// HALT-1 and the rules after it: measures for an underlying, and halts that also bind takeovers, shards and private books.
  @inlinable public var hasRiskControls: Bool { includes(4) }
  /// SETTLE-2: an expiry's price is fixed at once, and its payments are spread over blocks.
  @inlinable public var spreadsSettlement: Bool { includes(4) }

  /// GAP-4, GAP-5, CHARGE-7, CHARGE-8, STOP-10 to STOP-14 and HALT-11: a default spares those who did not cause it. After an
  /// upgrade these rules can begin a little later than the version, so the engine asks `MarketState.protectsBystanders`.
  @inlinable public var protectsBystanders: Bool { includes(5) }
  /// RESUME-10: a resumed chain takes a debt out of the debtor's held withdrawals before it authorises any of them.
  @inlinable public var collectsFromHeldWithdrawals: Bool { includes(5) }
  /// CARRY-1 to CARRY-6: an expiry that gets no new surface keeps its last one, on the live index.
  @inlinable public var carriesSurfaces: Bool { includes(5) }

  // After an upgrade the next five groups of rules begin together, and perhaps a little later than the version. So the engine
  // asks its era for them (MARGIN-9).

  /// MARGIN-8: each expiry's smile also changes its shape by itself.
  @inlinable public var marginsSmileShapes: Bool { includes(6) }
  /// GAP-6: only the fees that a change pays let it add to a gap debt where the allowance is full.
  @inlinable public var boundsExposureByFees: Bool { includes(6) }
  /// STOP-16: whoever loses a hedge in a tear-up gets its former risk back, and no doubted option is traded for that.
  @inlinable public var restoresFormerRisk: Bool { includes(6) }
  /// REDUCE-1: a reduce-only order that can trade now wins over the account's resting orders.
  @inlinable public var prefersExits: Bool { includes(6) }
  /// REDUCE-2: a stop without a limit of the trader's own lasts until its position is closed.
  @inlinable public var retriesStops: Bool { includes(6) }

  /// BASIS-1: an expiry's basis moves by a bounded amount in a round.
  @inlinable public var boundsBasisMoves: Bool { includes(6) }
  /// HALT-12: a measure can put an underlying's price in doubt.
  @inlinable public var doubtsPricesOnRequest: Bool { includes(6) }
  /// AMEND-1: an amendment can give an order's new total.
  @inlinable public var amendsToTotal: Bool { includes(6) }

  /// Rule 19: nothing trades on an index that is stale or in doubt, so no gain has to be set aside for such trades.
  @inlinable public var tradesOnlyOnUsablePrices: Bool { includes(7) }
  /// BASIS-1: a forward follows the index through a gap, whatever forward the feeders report.
  @inlinable public var forwardsFollowGaps: Bool { includes(7) }
  /// CORRECT-3: a correction judges an account by its last marks, even if they are old.
  @inlinable public var correctsAtLastMarks: Bool { includes(7) }
  /// PERP-1 to PERP-9: perpetual futures can be listed, and a quorum governs them.
  @inlinable public var hasPerpetuals: Bool { includes(7) }

  /// SETTLE-1: a settlement price averages no round from long before the settlement window.
  @inlinable public var settlesWithinWindow: Bool { includes(3) }
  /// EXIT-1: at a shard's exit, default fund contributions absorb a shortfall before customers do.
  @inlinable public var subordinatesFundAtExit: Bool { includes(3) }

  // MARK: Where systems meet

  /// CUSTODY-9: a withdrawal that verifies as authorised at a header's time can no longer be deferred or cancelled.
  @inlinable public var withdrawalsFollowHeaderTime: Bool { includes(3) }
  /// DOUBT-1 and the rules after it: doubt about a price is a state of its own, in which nothing irreversible happens.
  @inlinable public var separatesDoubtFromAge: Bool { includes(3) }
  /// DUTY-1: the stake or fee of a timed duty can be paid without fresh prices.
  @inlinable public var paysDutiesWithoutPrices: Bool { includes(3) }
  /// SHARD-12: a shard takes what depends on the history of prices from its anchor.
  @inlinable public var shardsTakeAnchorHistory: Bool { includes(3) }
  /// LINK-12: a pin can follow committees that it missed.
  @inlinable public var provesMissedCommittees: Bool { includes(3) }
  /// CLOCK-2: an expiry that falls into a gap between two blocks waits out a grace period.
  @inlinable public var expiriesAwaitGrace: Bool { includes(3) }
  /// PERIOD-1: a safety period that is counted in blocks also has a minimum in time.
  @inlinable public var safetyPeriodsHaveMinimumTime: Bool { includes(3) }
  /// PERIOD-2 to PERIOD-4: an outage prolongs the time to react, and an idle network's heartbeat is no outage.
  @inlinable public var pausesPeriods: Bool { includes(4) }
  /// WORK-1: what a request makes the house do through its port is charged or bounded.
  @inlinable public var chargesPortWork: Bool { includes(3) }
  /// ZK-15: a book's deadlines run only while its member can meet them.
  @inlinable public var pausesBlockedBooks: Bool { includes(3) }
  /// GOV-1 to GOV-9, KEY-1: a quorum changes the market, and delegated keys can end at a time.
  @inlinable public var governsMarket: Bool { includes(3) }
  /// LIST-1: a genesis can have listing rules.
  @inlinable public var foundsWithListingRules: Bool { includes(3) }
}
