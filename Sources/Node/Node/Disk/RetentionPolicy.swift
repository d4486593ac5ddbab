// How much history a configuration keeps. Arithmetic only: `LedgerWriter` and `Prune` do the pruning.

public import Primitives
public import Storage

/// Limits on the history; the tightest one decides. All are nil for a full history.
public struct RetentionPolicy: Sendable, Equatable {
  /// Kept whatever the limits say. The newest block carries the quorum's signature on the state.
  public static let blocksMin: Height = 100
  /// Upper bound on the pages that a few commits in a row rewrite.
  private static let rewrittenMax: Double = Double(256 << 20)

  public var blocks: UInt64?
  /// Nanoseconds before the newest block, as `BlockAges` counts them, so that a halt or a jump in time loses nothing.
  public var age: Int64?
  /// Of the ledger's file.
  public var bytes: Int64?

  public init(blocks: UInt64? = nil, age: Int64? = nil, bytes: Int64? = nil) {
    self.blocks = blocks
    self.age = age
    self.bytes = bytes
  }

  /// `init` writes the default of `keep_blocks` into every file, so that value gives way to an age or a size.
  public init(_ settings: NodeConfiguration.Ledger) {
    guard settings.history == .pruned else { return }
    age = settings.keepAge
    bytes = settings.keepSize
    let isDefault: Bool = settings.keepBlocks == NodeConfiguration().ledger.keepBlocks
    blocks = isDefault && (age != nil || bytes != nil) ? nil : UInt64(clamping: settings.keepBlocks)
  }

  /// The share of the present history, by size, that fits `bytes`: 0 if the state alone is too large, over 1 if there is
  /// room for more. Nil without a size limit.
  ///
  /// The file also holds free pages. LMDB copies each page that it changes and reuses the original two commits later, so
  /// room is left for three copies of the index and one of the state. A quarter of the file is left for fragmentation and
  /// for readers, which delay reuse.
  public func fittingShare(of footprint: LedgerFootprint) -> Double? {
    guard let bytes else { return nil }
    let state: Double = Double(footprint.state)
    let history: Double = Double(max(1, footprint.history))
    let room: Double = 0.75 * Double(bytes) - state
    return max(0, (room - state) / (history + 3 * Double(footprint.index)), (room - Self.rewrittenMax) / history)
  }

  /// Bytes of history beyond the size limit.
  public func excess(of footprint: LedgerFootprint) -> Int {
    Int(Double(footprint.history) * (1 - min(1, fittingShare(of: footprint) ?? 1)))
  }

  /// Whether blocks that a peer needs may stay although they exceed the size limit: they get half of the spare quarter.
  public func mayDelayPruning(_ footprint: LedgerFootprint) -> Bool {
    RetentionPolicy(bytes: bytes.map { $0 + $0 / 6 }).excess(of: footprint) == 0
  }

  /// No block at or above this height is pruned from a ledger that ends at `head`.
  public static func protectedHeight(head: Height) -> Height { head.subtracting(blocksMin - 1) ?? 0 }
}
