// The clearing engine: a pure, deterministic transition from (state, block) to (state, events), in integers.
//
// Purpose. The house runs the phases of a block in their order (Blocks/), hands each action of a transaction to the
// part that is responsible for it, and takes the savepoints that make a transaction atomic (Transactions/). It owns no
// table. It sees no clock and no secret key: the time and the verdict on each signature come with the block.
//
// The parts. Each is a module, which alone can write its tables, and whose main file opens with an overview. A part
// uses only those above it in this list, and gets them as ordinary parameters.
//
//   Portfolios    Every account's cash, positions and margin, and the marks that they are valued at.
//   EventLog      Events, and the counters that number orders, trades and withdrawals.
//   Rulebook      The genesis, the terms that quorums have changed since, the protocol version and the validators.
//   Oracle        Validators' price observations, and the rounds and volatility surfaces that they yield.
//   MarketState   The four above in one value, with nonces, delegated keys and the checks that need several of them.
//   Trading       Instruments, orders, stop orders, quotes, combos, auctions and fees.
//   Defaults      Margin calls, liquidation, the waterfall and the default fund.
//   Custody       Deposits, withdrawals and cash transfers.
//   Settlement    Expiry and the payment of payoffs.
//
// Invariants. No transaction and no price makes the engine trap: what does not fit `Limits` is refused. All replicated
// state is in tables, and everything else is derived from them, so a restarted node gives the same results.
//
// Example. A block has a deposit of 5,000 USD, an observation that completes a price round, and a limit order. The
// house gives the deposit to `Custody` and the observation to `Oracle`. It then takes the completed round from
// `Oracle`, has the marks refreshed, and asks `Defaults` to check margins. Only then does `Trading` get the order, which
// therefore meets the new prices.

@_exported public import Custody
@_exported public import Defaults
public import Governance
public import Ledger
@_exported public import MarketState
@_exported public import Oracle
public import Primitives
@_exported public import Settlement
@_exported public import Trading

public struct ClearingHouse: Sendable {
  public internal(set) var market: MarketState
  public internal(set) var trading: Trading = Trading()
  public internal(set) var defaults: DefaultManagement = DefaultManagement()
  public internal(set) var custody: Custody = Custody()
  public internal(set) var settlement: Settlement = Settlement()
  package internal(set) var progress: BlockProgress = BlockProgress()

  /// An audit of all caches: derives everything from the tables again before each transaction, and checks every account in each
  /// round. No result may differ.
  public var rebuildsBeforeTransactions: Bool = false
  /// Only tests change them.
  public var workLimits: WorkLimits = WorkLimits()

  /// Never read. An existential makes the compiler pass the whole struct by address instead of copying it for calls that only read.
  /// It still copies it where an argument of such a call has a condition, or reads the house: take that into a constant first.
  private let byAddress: any Sendable = 0

  /// The state at genesis. Then call `sealGenesis`.
  ///
  /// `validators`: the first committee with names and addresses; its keys are those of the genesis.
  public init(
    genesis: MarketGenesis, chain: Digest, validators: [Validator]? = nil,
    version: ProtocolVersion = newestProtocolVersion, parameters: [ParameterValue] = []
  ) {
    self.init(restoring: genesis, chain: chain, parameters: parameters)
    let first: [Validator] =
      validators
      ?? genesis.validators.enumerated().map { Validator(name: "validator \($0)", key: $1, host: "", port: 0) }
    found(first, version: version)
  }

  /// No state: for restart. Load every record through `visitTables`, then call `rebuildIndices`.
  public init(restoring genesis: MarketGenesis, chain: Digest, parameters: [ParameterValue] = []) {
    precondition(genesis.fault() == nil, "check the genesis before it starts an engine")
    self.init(checked: genesis, chain: chain, parameters: parameters)
  }

  /// For a genesis that an engine runs on already.
  init(checked genesis: MarketGenesis, chain: Digest, parameters: [ParameterValue] = []) {
    market = MarketState(rulebook: Rulebook(genesis: genesis, chain: chain, parameters: parameters))
  }

  /// Whether a block has left reviews, turns or payoffs to later ones, which an idle network should then make (PACE-3).
  public var hasDeferredWork: Bool {
    defaults.hasReviewBacklog || defaults.hasUsedUpTurns || market.portfolios.unpaidCount > 0
  }

  /// Whether the validator set may change. Only the engine's host knows whether new key shares can be made (V8).
  public var canChangeValidators: Bool {
    get { market.rulebook.canChangeValidators }
    set { market.rulebook.canChangeValidators = newValue }
  }

  /// Opens the accounts, books the funds and lists the instruments that the genesis names.
  private mutating func found(_ validators: [Validator], version: ProtocolVersion) {
    let genesis = market.genesis
    let start = market.log.position
    for account in SystemAccount.allCases { market.openAccount(account.id) }
    // Those who act for the market have accounts, so that their commands have nonces.
    for id in [genesis.custodian, genesis.listingAuthority].map(AccountID.init) where !id.isReserved {
      market.openAccount(id)
    }
    let effects = market.rulebook.governance.found(validators, version: version)
    ValidatorActions.apply(effects, in: &market)
    market.refreshRates()

    func credit(_ account: AccountIndex, _ amount: Amount) {
      market.portfolios.move(amount, from: .external, to: account)
      market.log.countDeposit(amount)
    }
    for funded in genesis.accounts { credit(market.openAccount(funded.account), funded.amount) }
    credit(.insurance, genesis.liquidation.insurance)
    credit(.houseCapital, genesis.liquidation.houseCapital)

    for listing in genesis.listings { try? trading.list(listing, in: &market) }
    for rule in genesis.listingRules { try? trading.setListingRule(rule, in: market) }
    // The genesis is no block, and has no events.
    market.log.discardEvents(after: start)
    market.log.setClock(height: 0, time: genesis.time)
  }

  /// Continues a lost chain with new validators, numbered as the next committee, and appends what changed (V9).
  ///
  /// Call it after all records of the former chain were loaded and the indices rebuilt. What the former validators had
  /// begun about the committee, whom they let stand by, their health, and what they said of prices in the round under
  /// way, is void. Sealed envelopes are refunded (SEAL-11). Everything else stays as it is.
  ///
  /// `height` is that of the block that stands for the new genesis, and `attempt` is as the genesis has it (RESUME-5).
  public mutating func resume(
    with validators: [Validator], at height: Height, attempt: UInt8? = nil, into changes: inout [RecordChange]
  ) {
    if let attempt { custody.beginHold(attempt: attempt, in: &market) }
    let start = market.log.position
    let now = market.now
    let effects = market.rulebook.governance.resume(with: validators, at: height, time: now)
    ValidatorActions.apply(effects, in: &market)
    SealedOrders.refundAll(in: &market)
    market.log.discardEvents(after: start)
    market.log.setClock(height: height, time: now)
    market.block.parent = height
    sealGenesis(into: &changes)
    rebuildIndices()
  }

  /// Call it after the records of the former chain were loaded, and before `resume`. It returns false if the amendments
  /// contradict the new genesis (GOV-9).
  public mutating func resumeAmendments() -> Bool { market.rulebook.resumeAmendments() }
}
