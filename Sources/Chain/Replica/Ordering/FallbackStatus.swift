// What a node reports about the asynchronous fallback (docs/spec/protocol/asynchrony.md).

import Consensus

/// The counts run from the node's start, across committees.
public struct FallbackStatus: Hashable, Sendable {
  /// Elections are possible: the committee has a coin.
  public var available: Bool = false
  /// This validator is in fallback (ASYNC-1), or this node's last final block was a candidate.
  public var active: Bool = false
  /// Elections that this validator joined.
  public var elections: UInt64 = 0
  /// Candidates that became final here, including those fetched from peers.
  public var finalised: UInt64 = 0
  /// Election messages and candidates that were dropped as invalid.
  public var invalidMessages: UInt64 = 0
  private var isLastBlockElected: Bool = false

  public init() {}

  /// `former` is the status at the end of the previous committee, and has noted the final blocks since.
  init(of consensus: borrowing Consensus, after former: FallbackStatus) {
    available = consensus.isFallbackAvailable
    isLastBlockElected = former.isLastBlockElected
    active = consensus.isInFallback || (available && isLastBlockElected)
    elections = former.elections &+ consensus.statistics.elections
    finalised = former.finalised
    invalidMessages = former.invalidMessages &+ consensus.statistics.invalidElectionMessages
  }

  /// Observers and nodes that catch up get their final blocks without `Consensus`, so it cannot count these.
  mutating func noteFinal(isElected: Bool) {
    isLastBlockElected = isElected
    if isElected { finalised &+= 1 }
  }
}
