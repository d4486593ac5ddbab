// The options clearing engine: a pure, deterministic transition from (state, block) to (state, events), in integers.
//
// It holds replicated state in `tables` and everything else derived from them in `live`. It sees no clock, no key and
// no signature: time and the verdict on signatures come with the block. No transaction and no price makes it trap: what
// does not fit is refused, see `Limits`.

public import Ledger
public import Primitives

public struct ClearingHouse: Sendable {
  public let genesis: MarketGenesis
  /// The chain that transactions must be signed for.
  public let chain: Digest
  public internal(set) var tables = ClearingTables()
  /// VER-1: of the open block, or of the last one. Derived from the tables.
  public internal(set) var rules = ProtocolRules(version: 1)
  /// VER-8: where the genesis differs from the parameters' initial values.
  let initialParameters: [ParameterValue]

  /// Never read. An existential makes the compiler handle the whole struct by address; without one it copies all 4,700
  /// bytes for most calls of a function that only reads: most of the sixth of an order's time that went into copying.
  /// It still copies it where an argument of such a call reads or changes the house: take the argument into a constant first.
  private let byAddress: any Sendable = 0
  var live: LiveState
  var totals = TotalsRecord()
  /// Work of the open block that was taken back, by owner.
  var takenBack: [Int32: Int] = [:]
  /// Delegations before the open block, of accounts that changed them in it (R3).
  var earlierDelegations: [AccountID: [Delegation]] = [:]
  /// Of the open block.
  var events: [Event] = []
  var outcome = TransactionOutcome(hash: .zero, input: 0)
  /// Resting orders of its own account that the newest order cancelled, for the receipt; at most
  /// `Limits.maxFillsPerOrder`.
  var prevented: [OrderOutcome] = []
  /// C5: of orders of a combo's legs, what they give the newest order at most; where one stands twice, the last counts.
  var comboLimits: [OrderLimit] = []
  var commands = BlockCommands()
  var touchedFeeds: [FeedKey] = []
  /// What the insurance fund paid to bidders in this block.
  var drawn: Amount = 0
  /// L13: no share may leave the default fund in this block.
  var isFundHeld = false
  /// Bids on auctions that it still takes, and how many each owner has made.
  var bids = 0
  var bidders: [Int32: Int] = [:]
  /// Positions that may still change hands in it by bids and the backstop.
  var moves = 0
  /// Quotes that the open transaction may still send.
  var quotesLeft = 0
  /// Firm quotes that may stand in its next actions; below zero those of the present one are too many.
  var firmQuotesLeft = 0
  /// Holdings and triggers that its cancels may still look at.
  var looksLeft = 0
  /// Height of the block before.
  var parent: Height = 0
  /// Sequence of the first event after those of time and liquidation, which come before all commands of a block.
  var firstOfCommands: UInt64 = 0
  /// The present committee.
  var committee = Members()
  var quorum: Int { committee.quorum }
  /// Of the open transaction (J2).
  var openVerdict: EvidenceVerdict?
  var seats = Seats()
  /// V8: whoever owns the engine knows whether new shares can be made.
  public var canChangeValidators = true
  /// H1: the open block says what it shows of the validators.
  var isWatched = false

  /// The state at genesis. Then call `sealGenesis`.
  ///
  /// `validators`: the first committee with names and addresses; its keys are those of the genesis.
  public init(
    genesis: MarketGenesis, chain: Digest, validators: [Validator]? = nil,
    version: ProtocolVersion = newestProtocolVersion, parameters: [ParameterValue] = []
  ) {
    self.init(restoring: genesis, chain: chain, parameters: parameters)
    foundVersion(version)
    foundCommittee(
      validators
        ?? genesis.validators.enumerated().map { Validator(name: "validator \($0)", key: $1, host: "", port: 0) })
    found()
  }

  /// No state: for restart. Load every record through `visitTables`, then call `rebuildIndices`.
  public init(restoring genesis: MarketGenesis, chain: Digest, parameters: [ParameterValue] = []) {
    precondition(genesis.fault() == nil, "check the genesis before it starts an engine")
    self.init(checked: genesis, chain: chain, parameters: parameters)
  }

  /// For a genesis that an engine runs on already.
  init(checked genesis: MarketGenesis, chain: Digest, parameters: [ParameterValue] = []) {
    initialParameters = parameters
    self.genesis = genesis
    self.chain = chain
    live = LiveState(underlyings: genesis.underlyings.count)
  }

  /// Every table, in ascending order of number.
  public mutating func visitTables(_ visitor: inout some TableVisitor) { tables.visit(&visitor) }

  /// The records of genesis, for the state tree and the store; they cannot be rolled back.
  public mutating func sealGenesis(into changes: inout [RecordChange]) {
    seal(into: &changes)
    releaseBlock()
  }

  mutating func seal(into changes: inout [RecordChange]) {
    tables.totals.put(totals, for: SingletonKey())
    sumBalances()
    tables.sealBlock(into: &changes)
  }

  /// Takes the newest applied block back and reports the changes that undo it.
  public mutating func rollbackBlock(into changes: inout [RecordChange]) {
    let first = changes.count
    tables.rollbackBlock(into: &changes)
    var balances = SumTree()
    swap(&balances, &live.balances)
    rebuildIndices()
    restore(&balances, after: changes[first...])
  }

  /// The oldest applied block is final: what it would take to roll it back is forgotten.
  public mutating func releaseBlock() {
    tables.releaseBlock()
  }

  mutating func emit(_ kind: EventKind) {
    invariant(rules.includes(kind.tag.since), "event emitted before its protocol version")
    events.append(Event(sequence: totals.nextEvent, kind: kind))
    totals.nextEvent &+= 1
  }

  private mutating func found() {
    for account in SystemAccount.allCases { openAccount(account.id) }
    // Those who act for the market have accounts, so that their commands have nonces.
    for key in [genesis.custodian, genesis.listingAuthority]
    where accountNumber(AccountID(key)) == nil && !SystemAccount.isReserved(AccountID(key)) {
      openAccount(AccountID(key))
    }
    openMemberAccounts()
    for funded in genesis.accounts {
      let number = accountNumber(funded.account) ?? openAccount(funded.account)
      credit(number, funded.amount)
    }
    credit(number(of: .insurance), genesis.liquidation.insurance)
    credit(number(of: .houseCapital), genesis.liquidation.houseCapital)
    for listing in genesis.listings { try? list(listing) }
    events.removeAll()
    totals.nextEvent = 1
    totals.timestamp = genesis.time
  }

  private mutating func credit(_ number: Int32, _ amount: Amount) {
    move(amount, from: SystemAccount.external, to: number)
    totals.deposits &+= amount
  }
}
