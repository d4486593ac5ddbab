// The options clearing engine: a pure, deterministic transition from (state, block) to (state, events), in integers.
//
// It wires the parts that docs/architecture.md shows, and Phases.swift orders a block. It sees no clock, no key and no signature:
// time and the verdict on signatures come with the block. No transaction and no price makes it trap: what does not fit is refused,
// see `Limits`.

@_exported public import ClearingModel
@_exported public import Defaults
public import Governance
public import Ledger
public import Primitives

public struct ClearingHouse: Sendable {
  public let genesis: MarketGenesis
  /// What a quorum can change is read from here, never from the genesis. Derived from the tables.
  public internal(set) var terms: MarketTerms
  /// The chain that transactions must be signed for.
  public let chain: Digest
  public internal(set) var tables = ClearingTables()
  /// V8: whoever owns the engine knows whether new shares can be made.
  public var canChangeValidators = true
  /// An audit of all caches: derives everything from the tables again before each transaction, and checks every account in each
  /// round. No result may differ.
  public var rebuildsBeforeTransactions: Bool = false

  /// Never read. An existential makes the compiler pass the whole struct by address instead of copying it for calls that only read.
  /// It still copies it where an argument of such a call has a condition, or reads the house: take that into a constant first.
  private let byAddress: any Sendable = 0

  var portfolios: Portfolios {
    @_transparent _read { yield tables.portfolios }
    @_transparent _modify { yield &tables.portfolios }
  }
  var marks: Marks {
    @_transparent _read { yield tables.portfolios.marks }
    @_transparent _modify { yield &tables.portfolios.marks }
  }
  // Derived from the tables: see Reload.swift.
  var orderBooks: OrderBooks = OrderBooks()
  var live: LiveState = LiveState()
  var totals = TotalsRecord()

  var block: BlockContext = BlockContext()
  var transaction: TransactionContext = TransactionContext()

  // Buffers for the order that is being matched. Each is cleared before it is filled.
  /// Resting orders of its own account that the newest order cancelled, for the receipt; at most
  /// `Limits.maxFillsPerOrder`.
  var prevented: [OrderOutcome] = []
  /// SPREAD-5: of orders of a combo's legs, what they give the newest order at most; where one stands twice, the last
  /// counts.
  var comboLimits: [OrderLimit] = []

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
    tables.governance = ValidatorGovernance(initialParameters: parameters)
    self.genesis = genesis
    self.chain = chain
    terms = MarketTerms(genesis)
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
    portfolios.recordGapDebts()
    recordSolvency()
    tables.sealBlock(into: &changes)
  }

  /// The oldest applied block is final: what it would take to roll it back is forgotten.
  public mutating func releaseBlock() {
    invariant(!block.isOpen, "a block released while another is open")
    tables.releaseBlock()
  }

  mutating func emit(_ kind: consuming EventKind) {
    // A damaged state may claim version 0, so events of version 1 always pass.
    invariant(kind.tag.since <= max(rules.version, 1), "event emitted before its protocol version")
    block.events.append(Event(sequence: totals.nextEvent, kind: kind))
    totals.nextEvent &+= 1
  }

  /// Opens it if it does not exist.
  @discardableResult mutating func openAccount(_ id: AccountID) -> AccountIndex {
    if let known = portfolios.find(id) { return known }
    totals.nextAccount &+= 1
    emit(.accountOpened(id))
    return portfolios.open(id)
  }

  mutating func admitAccount(_ id: AccountID) throws(Rejection) -> AccountIndex {
    guard totals.nextAccount < Limits.maxAccounts || portfolios.find(id) != nil else { throw Rejection(.limitReached) }
    return openAccount(id)
  }

  /// With the state in which it trades, which a measure can make stricter than the stored one (HALT-5, HALT-6).
  @inline(__always)
  func record(of number: InstrumentIndex) -> InstrumentRecord {
    var record = tables.instruments[slot: marks[number].slot]
    if terms.controls.restrictsAny {
      record.state = terms.controls.state(record.state, in: marks[number].id.underlying)
    }
    return record
  }

  private mutating func found(_ validators: [Validator], version: ProtocolVersion) {
    for account in SystemAccount.allCases { openAccount(account.id) }
    // Those who act for the market have accounts, so that their commands have nonces.
    for id in [genesis.custodian, genesis.listingAuthority].map(AccountID.init) where !id.isReserved { openAccount(id) }
    apply(tables.governance.found(validators, version: version))
    refreshRates()
    for funded in genesis.accounts { credit(openAccount(funded.account), funded.amount) }
    credit(.insurance, genesis.liquidation.insurance)
    credit(.houseCapital, genesis.liquidation.houseCapital)
    for listing in genesis.listings { try? list(listing) }
    for rule in genesis.listingRules { try? setListingRule(rule) }
    block.events.removeAll()
    totals.nextEvent = 1
    totals.timestamp = genesis.time
  }

  private mutating func credit(_ number: AccountIndex, _ amount: Amount) {
    portfolios.move(amount, from: .external, to: number)
    totals.deposits &+= amount
  }
}
