// One random market on three engines, which differ only in what their caches have been through.

import Audits
import Clearing
import Ledger
import Primitives
import Reference

public struct CacheAudit {
  /// An engine with the state tree that follows its changes.
  private struct Engine {
    var house: ClearingHouse
    var tree = StateTree()
    var result = BlockResult()

    mutating func apply(_ block: BlockInput) {
      house.apply(block, into: &result)
      tree.update(result.changes)
    }

    mutating func rollBack() {
      var changes: [RecordChange] = []
      house.rollbackBlock(into: &changes)
      tree.update(changes)
    }

    func difference(from other: Engine) -> String? {
      if result.events != other.result.events { return "events" }
      if result.outcomes != other.result.outcomes || result.work != other.result.work { return "outcomes" }
      return tree.root == other.tree.root ? nil : "state roots"
    }
  }

  private static let depthMax = 4

  /// It never rebuilds or rolls back a block.
  private var plain: Engine
  /// It derives everything again before each transaction.
  private var rebuilt: Engine
  /// It never rebuilds, but rolls back a rival block and some earlier ones before each block.
  private var rewound: Engine
  private var unreleased: [BlockInput] = []
  /// Only the generator reads it.
  private var model: Model
  private var generator: Generator
  private var detours: SeededRandom
  public private(set) var trades: Int = 0

  public init(seed: UInt64, regime: Generator.Regime = .ordinary, losesSurfaces: Bool = false) {
    let (genesis, chain, cast) = Generator.market(seed: seed, regime: regime)
    generator = Generator(seed: seed, cast: cast, regime: regime)
    if seed % 3 == 1 { generator.sealer = Sealer(seed: seed) }
    if losesSurfaces { generator.surfaceOutages = SurfaceOutages(seed: seed) }
    generator.isGoverned = seed % 3 == 2
    detours = SeededRandom(seed: seed).stream(2)
    let version = Generator.firstVersion(seed: seed)
    model = Model(genesis: genesis, chain: chain, version: version)
    plain = Engine(house: ClearingHouse(genesis: genesis, chain: chain, version: version))
    var changes: [RecordChange] = []
    plain.house.sealGenesis(into: &changes)
    plain.tree.update(changes)
    (rebuilt, rewound) = (plain, plain)
    rebuilt.house.rebuildsBeforeTransactions = true
  }

  /// WATCH-3: lets a block review only so many accounts by their cover.
  public mutating func limitReviews(to count: Int) {
    let limits = WorkLimits(reviewsPerBlock: count...count)
    plain.house.workLimits = limits
    rebuilt.house.workLimits = limits
    rewound.house.workLimits = limits
    model.reviewsPerBlock = count...count
  }

  /// How many accounts blocks have left waiting for a review, added up over the blocks.
  public var accountsLeftWaiting: Int { model.accountsLeftWaiting }

  /// The first difference, with its block.
  public mutating func run(blocks: Int) -> String? {
    for height in 1...blocks { if let difference = step() { return "block \(height): \(difference)" } }
    return nil
  }

  private mutating func step() -> String? {
    if let difference = rewind() { return difference }
    let block = generator.block(on: model)
    _ = model.apply(block)
    plain.apply(block)
    plain.house.releaseBlock()
    rebuilt.apply(block)
    rebuilt.house.releaseBlock()
    rewound.apply(block)
    unreleased.append(block)
    if unreleased.count > Self.depthMax {
      unreleased.removeFirst()
      rewound.house.releaseBlock()
    }
    for case .trade in plain.result.events.map(\.kind) { trades += 1 }
    return rebuilt.difference(from: plain).map { "\($0) differ with rebuilt caches" }
      ?? rewound.difference(from: plain).map { "\($0) differ after a rollback" }
  }

  private mutating func rewind() -> String? {
    var rival = generator
    rival.random = SeededRandom(seed: detours.next())
    rewound.apply(rival.block(on: model))
    rewound.rollBack()
    let depth = detours.below(2) == 0 ? 0 : Int(detours.below(UInt64(unreleased.count + 1)))
    for _ in 0..<depth { rewound.rollBack() }
    if let broken = rewound.house.checkInvariants().first {
      return "INV-\(broken.invariant) after a rollback: \(broken.detail)"
    }
    for block in unreleased.suffix(depth) { rewound.apply(block) }
    if depth > 0, let what = rewound.difference(from: plain) { return "\(what) differ when a block is applied again" }
    return rewound.tree.root == plain.tree.root ? nil : "a rollback left another state root"
  }
}
