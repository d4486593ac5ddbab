// The rulebook: which rules and terms are in force.
//
// Purpose. Almost every decision of the engine depends on something that a quorum of validators can change: a fee, a
// margin rate, the custodian's key, the protocol version. The rulebook stores those decisions, and derives from them
// the one set of values that all other parts read.
//
// Terms. The *genesis* has the values that the network began with. *Amendments* are what quorums have changed since,
// or have announced for later. *Risk controls* are the measures against one underlying, such as a halt. The *terms* are
// the genesis with the amendments and controls applied. The *rules* are the behaviour of the protocol version in force.
// A *notice* is the time that traders get before a higher margin can cause a margin call. The `era` tells today's rules
// from those that old blocks replay under, and is derived in the folder `Earlier`.
//
// What it may touch. Its own five tables, and validator governance, which keeps its own. It knows no account, price or
// order, and emits no event. `MarketChanges` in the module `Clearing` brings the other parts into line with new terms.
//
// Invariants. In a running engine the terms equal `storedTerms`, except in the middle of a change. They never change
// inside a transaction that can be rolled back, so a savepoint need not restore them.
//
// Example. The genesis sets a price range of 15 %. On Monday at 09:00 a quorum raises it to 20 %, and the notice is a
// day. The amendments now hold an announced setting, and the terms still say 15 %. The first block from Tuesday 09:00
// enacts the setting, and from then on the terms say 20 %.

public import ClearingModel
public import Governance
public import Ledger
public import Primitives

public struct Rulebook: StateTables {
  public struct Tables: StateTables {
    public internal(set) var amendments: Table<SingletonKey, MarketAmendments> = Table(
      id: ClearingTable.amendments, limit: 1, since: 3)
    public internal(set) var marginNotice: Table<SingletonKey, MarginNoticeRecord> = Table(
      id: TableID(46), limit: 1, since: 3)
    public internal(set) var controls: Table<SingletonKey, RiskControls> = Table(
      id: ClearingTable.controls, limit: 1, since: 4)
    public internal(set) var stopNotice: Table<SingletonKey, MarginNoticeRecord> = Table(
      id: TableID(92), limit: 1, since: 4)
    /// When the risk rules of version 5 began. They raise no margin, so their notice is over at once.
    public internal(set) var bystanderRules: Table<SingletonKey, MarginNoticeRecord> = Table(
      id: TableID(107), limit: 1, since: 5)
    /// When the risk rules of version 6 began, and the notice of the margin for smile shapes.
    public internal(set) var smileNotice: Table<SingletonKey, MarginNoticeRecord> = Table(
      id: TableID(128), limit: 1, since: 6)
    /// When the order rules of version 7 began.
    public internal(set) var exitRules: Table<SingletonKey, MarginNoticeRecord> = Table(
      id: TableID(150), limit: 1, since: 7)

    public mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (
        visitor.list(&amendments), visitor.list(&marginNotice), visitor.list(&controls), visitor.list(&stopNotice),
        visitor.list(&bystanderRules), visitor.list(&smileNotice), visitor.list(&exitRules)
      )
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  public let genesis: MarketGenesis
  /// The chain that transactions must be signed for.
  public let chain: Digest
  /// What a quorum can change is read from here, never from the genesis.
  public internal(set) var terms: MarketTerms
  public internal(set) var tables: Tables = Tables()
  /// The validator set, its proposals, bonds and offences, and the protocol version.
  public var governance: ValidatorGovernance
  /// Whether the validator set may change. Only the engine's host knows whether new key shares can be made (V8).
  public var canChangeValidators: Bool = true
  /// Never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  public init(genesis: MarketGenesis, chain: Digest, parameters: [ParameterValue] = []) {
    self.genesis = genesis
    self.chain = chain
    terms = MarketTerms(genesis)
    // The first value of a parameter counts, so the genesis comes before the defaults.
    let defaults = genesis.network == "test" ? Parameter.testNetworkValues : []
    governance = ValidatorGovernance(initialParameters: parameters + defaults)
  }

  public mutating func list(_ visitor: inout some TableVisitor) {
    governance.list(&visitor)
    tables.list(&visitor)
  }

  /// Derives the rules and terms from the tables, after a restart or the rollback of a block.
  public mutating func load() {
    governance.rebuild()
    terms = storedTerms
  }

  /// The rulebook of a scratch engine: enough to value an account, and without validators or parameters.
  public var excerpt: Rulebook {
    let key = SingletonKey()
    var excerpt = Rulebook(genesis: genesis, chain: chain)
    if let version = governance.protocolState.versionRecord { excerpt.governance.load(version) }
    if let record = tables.amendments[key] { excerpt.tables.amendments.load(record, for: key) }
    if let record = tables.controls[key] { excerpt.tables.controls.load(record, for: key) }
    if let record = tables.marginNotice[key] { excerpt.tables.marginNotice.load(record, for: key) }
    if let record = tables.stopNotice[key] { excerpt.tables.stopNotice.load(record, for: key) }
    if let record = tables.bystanderRules[key] { excerpt.tables.bystanderRules.load(record, for: key) }
    if let record = tables.smileNotice[key] { excerpt.tables.smileNotice.load(record, for: key) }
    if let record = tables.exitRules[key] { excerpt.tables.exitRules.load(record, for: key) }
    return excerpt
  }

  // MARK: The protocol

  /// The rules of the open block, or else of the last one (VER-1).
  @inlinable public var rules: ProtocolRules { governance.protocolState.rules }

  /// A shard takes its instruments, prices and terms from another network, its anchor.
  @inlinable public var isShard: Bool { genesis.anchor != nil }

  /// The present value. Before a migration has stored the parameter, it is the value that the migration will store.
  public func parameter(_ parameter: Parameter) -> Int64 { governance.protocolState.value(of: parameter) }

  // MARK: The validators

  public var committee: Members { governance.committee }
  /// The present committee, in its order.
  public var validators: [Validator] { committee.validators }
  public var quorum: Int { committee.quorum }
  /// The committee with each validator's voting key in place of its identity key (OPERATOR-1).
  public var voters: Members { governance.voters }

  // MARK: The clocks

  /// The price round of a real time, which is the number of whole seconds since genesis.
  public func round(at time: Timestamp) -> Round { UInt64(max(0, time - genesis.time) / Limits.roundLength) }

  /// The market time at a real time. Expiries are in market time, which a test network can run faster.
  public func marketTime(at time: Timestamp) -> Timestamp { genesis.marketTime(atRealTime: time) }

  /// The market time between two rounds.
  public var roundSpan: Timestamp { genesis.clockRate * Limits.roundLength }

  /// The least number of rounds in a settlement price, which are those of 30 seconds of market time (SETTLE-1).
  ///
  /// `lockHeight` is the block that closed a batch of sealed orders, if one waits. That batch executes on the marks of
  /// its close, also on a node that restarts after a new version has changed the number (SEAL-9).
  public func settlementRounds(lockedAt lockHeight: Height?) -> Int {
    guard era.rules.settlesWithinWindow, !Mutant.has(.settlementReachesBack) else { return Limits.settlementRounds }
    var rounds = (Limits.settlementRounds - 1) / Int(genesis.clockRate) + 1
    // This step only serves a batch that was closed before the upgrade which brought this rule.
    EarlierRules.keepSettlementRounds(&rounds, ofBatchLockedAt: lockHeight, under: self)
    return rounds
  }
}

extension Rulebook.Tables {
  /// Empty tables. It stands in an extension, with an unused parameter, so that Swift still writes the memberwise one.
  public init(_: Void = ()) { self.init() }
}

extension MarketGenesis {
  public func marketTime(atRealTime now: Timestamp) -> Timestamp {
    guard let passed = max(0, now - time).multiplied(by: clockRate) else { return Limits.latestTime }
    return min(clockStart.saturatingAdding(passed), Limits.latestTime)
  }
}

extension Limits {
  /// No time in the engine is later, so that differences and small sums of times fit into 64 bits.
  @inlinable public static var latestTime: Timestamp { 1 << 62 }
  /// The prices that an index or a forward may have.
  public static var observedPrices: ClosedRange<Price> { pricePerLot...maxPrice }
  /// The volatilities that a surface or an order may have, in 1e-6: from 1 % to 2,000 %.
  @inlinable public static var observedVolatilities: ClosedRange<Int64> { 10_000...20_000_000 }
}
