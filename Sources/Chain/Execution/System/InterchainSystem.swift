// Swaps, links, shards and private books as one part of the replicated state, with the running clock that they share.

public import Books
public import Clearing
public import Interchain
public import Ledger
public import Primitives
public import Shards
public import Sodium
public import Threshold

public struct InterchainSystem: StateTables {
  private var clock: Table<SingletonKey, RunningClock> = Table(id: RunningClock.table, limit: 1, since: 2)
  public private(set) var swaps: SwapLocks = SwapLocks()
  public private(set) var links: LinkRegistry = LinkRegistry()
  public private(set) var shards: ShardRegistry = ShardRegistry()
  public private(set) var home: HomeLink = HomeLink()
  public private(set) var books: PrivateBooks = PrivateBooks()

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(&clock), visitor.list(&swaps), visitor.list(&links), visitor.list(&shards), visitor.list(&home),
      visitor.list(&books)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  /// False until the first swap, link, shard or book action has executed.
  public var isInUse: Bool { clock.count > 0 }

  /// For the engine's time after the last block.
  public func runningTime(at blockTime: Timestamp) -> Timestamp {
    clock[SingletonKey()]?.runningTime(at: blockTime) ?? blockTime
  }

  /// What `AccountID.escrow` must hold.
  public var escrowed: Int128 { swaps.escrowed + links.escrowed + shards.escrowed }

  /// The first contradiction among the records of swaps, links and an anchor's shards. It scans their tables, so only tests and
  /// simulations ask. `home` and `books` have audits of their own.
  public var inconsistency: String? { swaps.inconsistency ?? links.inconsistency ?? shards.inconsistency }

  public mutating func perform(
    _ step: PortStep, _ house: inout HousePort, groupKey: PublicKey?, successions: [ActivatedSuccession] = [],
    scheme: SignatureScheme, judge: BatchJudge
  )
    throws(Rejection)
  {
    func context(_ house: borrowing HousePort, hasResumed: Bool = false) -> InterchainContext {
      InterchainContext(
        groupKey: groupKey, successions: successions, scheme: scheme, runningTime: runningTime(at: house.time),
        hasResumed: hasResumed)
    }
    switch step {
    case .begin:
      guard var record = clock[SingletonKey()] else { return }
      let hasResumed: Bool = record.chain != house.chain
      record.chain = house.chain
      record.pause(for: house.outage)
      links.postponeRaises(house: house)
      if record != clock[SingletonKey()] { clock.put(record, for: SingletonKey()) }
      // Links stop, shards close and pending batches are voided before the new chain's first transaction.
      if hasResumed { endBlock(in: context(house, hasResumed: true), judge: judge, house: &house) }
    case .request(let request, let sender):
      let marks: TableMarks = mark()
      do {
        try run(request, from: sender, in: context(house), house: &house)
      } catch {
        rollback(to: marks)
        throw error
      }
      if !isInUse { clock.put(RunningClock(chain: house.chain), for: SingletonKey()) }
    case .end:
      if isInUse { endBlock(in: context(house), judge: judge, house: &house) }
    }
  }

  private mutating func run(
    _ request: PortRequest, from sender: PortSender, in context: InterchainContext, house: inout HousePort
  ) throws(Rejection) {
    switch request.system {
    case .swap: try swaps.run(request, from: sender, in: context, house: &house)
    case .link: try links.run(request, from: sender, in: context, house: &house)
    case .shard where !house.isShard: try shards.run(request, from: sender, in: context, house: &house)
    case .shard, .delivery: try home.run(request, from: sender, in: context, house: &house)
    case .book: try books.run(request, from: sender, in: context, house: &house)
    }
  }

  private mutating func endBlock(in context: InterchainContext, judge: BatchJudge, house: inout HousePort) {
    guard !house.isShard else { return home.endBlock(in: context, house: &house) }
    links.endBlock(in: context, house: &house)
    shards.endBlock(in: context, house: &house)
    books.endBlock(in: context, judge: judge, house: &house)
  }
}

extension InterchainSystem {
  /// Empty tables. Declared in an extension, and with an unused parameter, so that Swift still synthesizes its initializers.
  public init(_: Void = ()) { self.init() }
}
