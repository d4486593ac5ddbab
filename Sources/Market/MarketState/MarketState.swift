// The market's state: the lower parts of the engine in one value, which the upper parts get as one parameter.
//
// Purpose. Trading, default management, custody and settlement all need the same things: the terms, the time, the
// prices, the accounts and a log to report to. They take them as `in market: inout MarketState`. This module also has
// the checks that need several of these parts at once, such as "are all prices of this account fresh?".
//
// Terms. The *mark* is the price at which the house values an instrument. *Equity* is an account's cash plus its
// positions at the marks. The *initial margin* is the equity that an account needs to add risk or to withdraw, and the
// account is *covered* while it has that much. The *maintenance margin* is the lower amount that it needs to avoid a
// margin call. A price is *usable* for a purpose if it is young enough and not in doubt (`PriceUse`). Amounts and
// prices are in millionths of a USD.
//
// What it may touch. Each stored property below keeps its own tables, and changes them only through its operations.
// Nothing here knows an order book, a liquidation or a withdrawal. This module does not re-export `Oracle`, so a part
// that does not import that module can read prices but cannot change them.
//
// Invariants. The cash of all accounts, with the account that stands for the outside world, sums to zero (INV-1). The
// marks are a function of the oracle's records and the terms, so a restarted node derives the same ones.
//
// Example. A trader with 10,000 USD of equity and 6,000 USD of initial margin asks to withdraw 5,000 USD. Custody asks
// `requireMargin`, which finds the account's prices fresh but only 4,000 USD above the margin, and refuses.
//
// It is large. Pass it `inout` or as a plain parameter, and never keep a copy while the original changes: the next
// write would copy whole tables. An initializer owns its parameters, so there it has to be `borrowing`.

@_exported public import EventLog
public import Governance
public import Ledger
public import Oracle
@_exported public import Portfolios
public import Primitives
@_exported public import Rulebook
public import SealQueue

public struct MarketState: StateTables {
  public var rulebook: Rulebook
  public var log: EventLog = EventLog()
  public var oracle: Oracle = Oracle()
  /// Every account's cash, positions and margin, and the marks that they are valued at.
  public var portfolios: Portfolios = Portfolios()
  /// The nonces and client ids that have been used.
  public var commands: CommandMemory = CommandMemory()
  /// The keys that may act for other accounts.
  public var delegations: Delegations = Delegations()
  /// The relief that earlier rules granted to accounts that another's default had hit. Today's rules grant none.
  public var reliefs: Reliefs = Reliefs()
  /// What accounts owe after a chain was resumed. Custody books it, and it stops every payment out of the account.
  public var payoutDebts: PayoutDebts = PayoutDebts()
  /// The funding total and the running period of each perpetual.
  public var funding: FundingRecords = FundingRecords()
  /// The sealed orders that wait to be opened.
  public var seals: EnvelopeQueue = EnvelopeQueue()

  public var block: BlockContext = BlockContext()
  public var transaction: TransactionContext = TransactionContext()
  var findings: PriceFindings = PriceFindings()
  /// What the marks were last derived from. Nil before the first time.
  var markedAt: PriceStamp?
  /// Never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  public init(rulebook: Rulebook) { self.rulebook = rulebook }

  public mutating func list(_ visitor: inout some TableVisitor) {
    log.list(&visitor)
    portfolios.list(&visitor)
    commands.list(&visitor)
    oracle.list(&visitor)
    delegations.list(&visitor)
    rulebook.list(&visitor)
    reliefs.list(&visitor)
    seals.list(&visitor)
    payoutDebts.list(&visitor)
    funding.list(&visitor)
  }

  // MARK: Short paths to what every part reads

  public var marks: Marks {
    @_transparent _read { yield portfolios.marks }
    @_transparent _modify { yield &portfolios.marks }
  }
  public var terms: MarketTerms { @_transparent _read { yield rulebook.terms } }
  public var genesis: MarketGenesis { @_transparent _read { yield rulebook.genesis } }
  public var totals: TotalsRecord { @_transparent _read { yield log.totals } }
  /// The rules that apply now.
  @_transparent public var era: Era { portfolios.marks.era }
  @_transparent public var chain: Digest { rulebook.chain }
  @_transparent public var isShard: Bool { rulebook.isShard }

  public func parameter(_ parameter: Parameter) -> Int64 { rulebook.parameter(parameter) }

  // MARK: Time

  /// The real time at which the engine acts. While a sealed batch executes, it is that of the block that closed it.
  @_transparent public var now: Timestamp { log.totals.timestamp }
  /// The height at which the engine acts, in the same sense.
  @_transparent public var height: Height { log.totals.height }
  public var currentRound: Round { rulebook.round(at: now) }
  public var marketNow: Timestamp { rulebook.marketTime(at: now) }

  public func round(at time: Timestamp) -> Round { rulebook.round(at: time) }
  public func marketTime(at time: Timestamp) -> Timestamp { rulebook.marketTime(at: time) }

  /// The last block in which orders could trade or end. Blocks that wait for a sealed batch do not count (SEAL-8).
  public var tradingHeight: Height { seals.lock?.height ?? height }

  // MARK: The block

  public mutating func openBlock(height: Height, time: Timestamp, sealingKey: PublicKey?) {
    block.open(height: height, time: time, after: log.totals, sealingKey: sealingKey)
    log.beginBlock()
    delegations.beginBlock()
    portfolios.beginBlock()
    findings = PriceFindings()
  }

  /// What the block has cost so far, in the units of rolled-back work (SHARD-5).
  public var blockWork: Int { block.workBesideEvents + Limits.eventWork * log.events.count }

  public mutating func emit(_ kind: consuming EventKind) {
    // A damaged state may claim version 0, so events of version 1 always pass.
    invariant(kind.tag.since <= max(rulebook.rules.version, 1), "event emitted before its protocol version")
    log.append(kind)
  }
}
