// The schedules of all purposes, which a state keeps and rolls back together.

public import Primitives
public import Sodium

public struct CommitteeKeySchedules: Sendable {
  private var sealing: CommitteeKeySchedule
  private var coin: CommitteeKeySchedule

  public init(chain: Digest, scheme: SignatureScheme) {
    sealing = CommitteeKeySchedule(purpose: .sealing, chain: chain, scheme: scheme)
    coin = CommitteeKeySchedule(purpose: .coin, chain: chain, scheme: scheme)
  }

  public subscript(purpose: KeyPurpose) -> CommitteeKeySchedule {
    switch purpose {
    case .sealing: sealing
    case .coin: coin
    }
  }

  /// Applies a block to one purpose's schedule, and writes what changed.
  public mutating func advance(_ purpose: KeyPurpose, by block: CommitteeKeyBlock, in tables: inout CommitteeKeyTables)
  {
    switch purpose {
    case .sealing: sealing.advance(block)
    case .coin: coin.advance(block)
    }
    tables.store(self[purpose])
  }

  /// After a restart or a state sync.
  public mutating func load(from tables: CommitteeKeyTables) {
    tables.load(into: &sealing)
    tables.load(into: &coin)
  }
}
